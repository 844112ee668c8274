"""Sends 20 pings a second. The exit status is 1 if it has no result after 90 s.

usage: answers.py first ADDRESS    ends with the first answer
       answers.py gap ADDRESS      prints the longest time between two answers, 5 s after an outage has ended
"""

import contextlib
import select
import socket
import sys
import time
from collections.abc import Iterator

ECHO_REQUEST = bytes.fromhex("0800f7ff00000000")
INTERVAL, OUTAGE, AFTERMATH, LIMIT = 0.05, 0.5, 5, 90


def answers(address: str) -> Iterator[float]:
    """The times at which echo replies arrive."""
    with socket.socket(type=socket.SOCK_RAW, proto=socket.IPPROTO_ICMP) as icmp:
        icmp.setblocking(False)
        print("started", flush=True)
        end = time.monotonic() + LIMIT
        while (sent := time.monotonic()) < end:
            with contextlib.suppress(OSError):  # no route yet
                icmp.sendto(ECHO_REQUEST, (address, 0))
            while select.select([icmp], [], [], max(0, sent + INTERVAL - time.monotonic()))[0]:
                packet, (source, _) = icmp.recvfrom(100)
                if source == address and packet[20] == 0:
                    yield time.monotonic()


def main(mode: str, address: str) -> int:
    last = returned = longest = 0.0
    for now in answers(address):
        if mode == "first":
            return 0
        if last and now - last > OUTAGE:
            longest, returned = max(longest, now - last), now
        if returned and now - returned > AFTERMATH:
            print(f"{longest:.1f}")
            return 0
        last = now
    return 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
