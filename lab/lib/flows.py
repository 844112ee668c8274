"""TCP and UDP between network namespaces, from one process: processes are expensive in User-Mode Linux.

flows.py table FILE              serves and tries what the lines of FILE say; prints a result for each try
flows.py until NS FROM TO PORT   sends one UDP flow until it is answered; an empty FROM means any address
flows.py serve NS ADDRESS PORT   answers until it is killed
flows.py cable NS NAME NS NAME   copies frames between two new taps, with their offload header, as a hypervisor does

Lines of FILE, with fields separated by |:
  serve|NS|ADDRESS|PORT
  try|TEXT|NS|FROM|MTU|TO|PORT|SEEN   SEEN is the source that the server must see, "any", or "none" if nothing may arrive
"""

import contextlib
import ctypes
import fcntl
import os
import select
import socket
import struct
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

TUNSETIFF = 0x400454CA
TUNSETOFFLOAD = 0x400454D0
TAP_WITH_VNET_HEADER = 0x5002
CHECKSUM_AND_TSO = 7
TOKEN_BYTES = 8
TCP_BYTES = 40_000
# The source that a server has seen for each token.
arrived: dict[bytes, str] = {}


def enter(namespace: str) -> None:
    with open(namespace, "rb") as file:
        if ctypes.CDLL(None).setns(file.fileno(), 0):
            sys.exit("cannot enter " + namespace)


def new_socket(namespace: str, address: str, kind: int) -> socket.socket:
    enter(namespace)
    return socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind)


def receive_all(connection: socket.socket) -> bytes:
    with connection.makefile("rb") as stream:
        return stream.read(TCP_BYTES)


def echo_tcp(connection: socket.socket, source: str) -> None:
    with connection, contextlib.suppress(OSError):
        data = receive_all(connection)
        arrived[data[:TOKEN_BYTES]] = source
        connection.sendall(data)


def serve(namespace: str, address: str, port: str) -> None:
    tcp, udp = (new_socket(namespace, address, kind) for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM))
    for one in tcp, udp:
        one.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        one.bind((address, int(port)))
    tcp.listen()

    def answer() -> None:
        while True:
            for ready in select.select([tcp, udp], [], [])[0]:
                with contextlib.suppress(OSError):
                    if ready is tcp:
                        connection, peer = tcp.accept()
                        threading.Thread(target=echo_tcp, args=(connection, peer[0]), daemon=True).start()
                    else:
                        data, peer = udp.recvfrom(65535)
                        arrived[data[:TOKEN_BYTES]] = peer[0]
                        udp.sendto(data, peer)

    threading.Thread(target=answer, daemon=True).start()


def is_echoed(client: socket.socket, target: tuple[str, int], data: bytes, attempts: int) -> bool:
    """A datagram is repeated: the first large one in each direction may only teach its sender the path MTU."""
    for _ in range(attempts):
        try:
            if client.type == socket.SOCK_STREAM:
                client.settimeout(attempts)
                client.connect(target)
                client.sendall(data)
                return receive_all(client) == data
            client.settimeout(1)
            client.connect(target)
            client.send(data)
            return client.recv(65535) == data
        except TimeoutError:
            if client.type == socket.SOCK_STREAM:
                return False
        except OSError:
            time.sleep(0.2)
    return False


def attempt(row: list[str], name: str) -> str:
    """What is wrong with one kind of flow; empty if nothing is."""
    _, namespace, source, mtu, target, port, seen = row
    size = {"TCP": TCP_BYTES, "UDP": 100}.get(name, int(mtu) - (48 if ":" in target else 28))
    token = os.urandom(TOKEN_BYTES)
    with new_socket(namespace, target, socket.SOCK_STREAM if name == "TCP" else socket.SOCK_DGRAM) as client:
        client.bind((source, 0))
        echoed = is_echoed(client, (target, int(port)), token.ljust(size, b"x"), 2 if seen == "none" else 8)
    found = arrived.get(token, "none")
    if echoed == (seen == "none") or seen not in ("any", found):
        return f"{name} {'answered' if echoed else 'unanswered'}, seen as {found}"
    return ""


def table(file: str) -> None:
    lines = [line.split("|") for line in Path(file).read_text().splitlines()]
    for line in lines:
        if line[0] == "serve":
            serve(*line[1:])
    rows = [line[1:] for line in lines if line[0] == "try"]
    with ThreadPoolExecutor(8) as threads:
        # TCP comes first, so that it has no use of a path MTU that a datagram has found.
        results = [list(threads.map(attempt, rows, [name] * len(rows))) for name in ("TCP", "UDP", "full-size UDP")]
    for row, *faults in zip(rows, *results, strict=True):
        print(f"wrong {row[0]}: {'; '.join(filter(None, faults))}" if any(faults) else f"ok {row[0]}")


def until(namespace: str, source: str, target: str, port: str) -> None:
    with new_socket(namespace, target, socket.SOCK_DGRAM) as client:
        client.bind((source, 0))
        while not is_echoed(client, (target, int(port)), b"flow", 1):
            print("unanswered", flush=True)
    print("passes")


def tap(namespace: str, name: str) -> int:
    enter(namespace)
    descriptor = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(descriptor, TUNSETIFF, struct.pack("16sH22x", name.encode(), TAP_WITH_VNET_HEADER))
    fcntl.ioctl(descriptor, TUNSETOFFLOAD, CHECKSUM_AND_TSO)
    return descriptor


def cable(*ends: str) -> None:
    host, guest = tap(*ends[:2]), tap(*ends[2:])
    while True:
        for ready in select.select([host, guest], [], [])[0]:
            with contextlib.suppress(OSError):
                os.write(guest if ready == host else host, os.read(ready, 1 << 17))


match sys.argv[1:]:
    case ["table", file]:
        table(file)
    case ["until", *flow]:
        until(*flow)
    case ["cable", *ends]:
        cable(*ends)
    case ["serve", *place]:
        serve(*place)
        threading.Event().wait()
    case _:
        sys.exit(__doc__)
