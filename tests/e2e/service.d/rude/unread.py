"""usage: unread.py HOST:PORT PID PROTOCOL COUNT IDLE DIGEST [CA]

COUNT clients that ask for a large blob and read nothing of it; those of HTTP/2 (h2) ask 32 times each.
Checks that the server closes them after IDLE seconds. If IDLE is `never`, checks instead that its
memory is bounded and that it serves others meanwhile."""

import hashlib
import sys
import time

import frames
from server import SOURCES, Server, check, request, until

# KiB of the server for each client. HTTP/1.1 hands files to the socket, or with TLS holds what is
# encrypted already and what follows; HTTP/2 has two small buffers for each request.
EACH = {"plain": 64, "tls": 512, "h2": 2048}
STREAMS = 32


def open_all(server, protocol, count, path):
    held = []
    for n in range(count):
        # what is not read waits for the most part in the server's buffers
        one = server.connect(SOURCES[n % len(SOURCES)], receive=4096, protocol=protocol)
        if protocol == "h2":
            asked = (frames.head(2 * n + 1, "GET", path) for n in range(STREAMS))
            one.sendall(frames.begin() + b"".join(asked))
        else:
            one.sendall(request("GET", path))
        held.append(one)
    return held


def check_held(server, protocol, count, path):
    before = server.memory()
    held = open_all(server, protocol, count, path)
    last = [0]

    def settled():
        time.sleep(0.2)
        last.append(server.memory())
        return last[-1] == last[-2] and server.files("/blobs/") > 0

    until("their answers have begun, and wait", 60, settled)
    memory = server.memory()
    print(f"{count} clients: {before} KiB became {memory}, {(memory - before) / count:.1f} each")
    each = EACH["h2" if protocol == "h2" else "tls" if server.ca else "plain"]
    check(memory - before <= each * count, f"at most {each} KiB each")

    other = server.ask("GET", path)
    check(path.endswith(hashlib.sha256(other.body).hexdigest()), "another gets the blob")
    print(f"another got {len(other.body) / 1e6:.0f} MB meanwhile, in {other.seconds:.1f} s")
    check(server.established() >= count, "all are still connected")
    del held


def check_closed(server, protocol, count, idle, path):
    began = time.monotonic()
    held = open_all(server, protocol, count, path)
    # The timeout starts only once the server has filled the buffers of a connection.
    until("all are ended", idle + 20, lambda: server.established() == 0)
    gone = time.monotonic() - began
    check(gone >= idle, f"none is ended before its time: {gone:.1f} s")
    until("their files are closed", 5, lambda: server.files("/blobs/") == 0)
    print(f"all were ended after {gone:.1f} s")
    del held


def main(at, pid, protocol, count, idle, digest, ca=None):
    server = Server(at, pid, ca)
    path = f"/v2/large/file/blobs/{digest}"
    if idle == "never":
        check_held(server, protocol, int(count), path)
    else:
        check_closed(server, protocol, int(count), float(idle), path)


main(*sys.argv[1:])
