"""usage: tripwire.py PORT...

Prints a line for each connection to these loopback ports and for each DNS query, and refuses them.
"""

import select
import socket
import sys

RESPONSE_REFUSED = b"\x81\x85"

dns = socket.socket(type=socket.SOCK_DGRAM)
dns.bind(("127.0.0.1", 53))
listeners = [socket.create_server(("127.0.0.1", int(port))) for port in sys.argv[1:]]
print("listening", flush=True)

while True:
    for ready in select.select([dns, *listeners], [], [])[0]:
        if ready is dns:
            query, client = dns.recvfrom(512)
            print("request: DNS", query[12:], flush=True)
            dns.sendto(query[:2] + RESPONSE_REFUSED + query[4:], client)
        else:
            print("request: port", ready.getsockname()[1], flush=True)
            ready.accept()[0].close()
