"""usage: idle.py HOST:PORT PID COUNT IDLE MANIFEST [CA]

Opens COUNT idle connections, half of them after a request, and checks that the server closes them
after IDLE seconds. If IDLE is `never`, checks instead that its memory is bounded and that it serves
MANIFEST quickly while all are open."""

import concurrent.futures
import sys
import time

from server import SOURCES, Server, check, request, until

# KiB of the server for each. Without TLS about 15, with TLS about 21.
EACH = 32
# Opened at once: handshakes take both sides some time.
THREADS = 4


def opened(server, n):
    one = server.connect(SOURCES[n % len(SOURCES)])
    if n % 2:
        one.sendall(request("HEAD", "/v2/"))
        check(one.recv(4096).startswith(b"HTTP/1.1 200"), "a request is answered")
    return one


def open_all(server, count):
    with concurrent.futures.ThreadPoolExecutor(THREADS) as threads:
        return list(threads.map(lambda n: opened(server, n), range(count)))


def check_held(server, count, manifest):
    before = server.memory()
    began = time.monotonic()
    held = open_all(server, count)
    took = time.monotonic() - began
    memory = server.memory()
    check(server.established() >= count, f"{count} are open, not {server.established()}")
    print(f"{count} connections in {took:.1f} s: {before} KiB became {memory}, {(memory - before) / count:.1f} each")
    check(memory - before <= EACH * count, f"at most {EACH} KiB each")

    answers = [server.ask("HEAD", manifest) for _ in range(100)]
    check(all(answer.status == 200 for answer in answers), "the manifest is there")
    seconds = sorted(answer.seconds for answer in answers)
    print(f"a manifest meanwhile: {seconds[50] * 1000:.1f} ms, at most {seconds[-1] * 1000:.1f}")
    check(seconds[50] < 0.1, "a manifest is there quickly")
    del held


def check_closed(server, count, idle, manifest):
    held = open_all(server, count - 1)
    began = time.monotonic()
    held.append(opened(server, 1))
    until("none is left", idle + 5, lambda: server.established() == 0)
    gone = time.monotonic() - began
    check(gone >= idle, f"none is closed before its time: {gone:.1f} s")
    print(f"all were closed after {gone:.1f} s")
    check(server.ask("HEAD", manifest).status == 200, "and others are taken again")
    del held


def main(at, pid, count, idle, manifest, ca=None):
    server = Server(at, pid, ca)
    if idle == "never":
        check_held(server, int(count), manifest)
    else:
        check_closed(server, int(count), float(idle), manifest)


main(*sys.argv[1:])
