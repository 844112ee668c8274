"""Test traffic between the lab's network namespaces, from one process: processes are expensive in User-Mode Linux.

traffic.py ping HERTZ NAMESPACE,ADDRESS...         pings until SIGTERM; prints SENT SECONDS, and a line with LOST for each path
traffic.py reach BYTES NAMESPACE,ADDRESS...        one ping of that size each, without fragments; fails if one has no answer in 5 s
traffic.py transfer FROM TO ADDRESS MEGABYTES      sends a known text over TCP; prints Mbit/s
traffic.py stream FROM TO ADDRESS                  the same slowly, on one connection until SIGTERM; prints the bytes
traffic.py echo FROM TO ADDRESS BYTES              UDP datagrams in packets of that size until SIGTERM; prints SENT LOST
traffic.py inject FROM TO CARRIER NODE_IP SRC DST  sends 10 unencrypted tunnel packets; prints how many arrive
"""

import contextlib
import ctypes
import math
import os
import select
import signal
import socket
import struct
import sys
import threading
import time
from collections.abc import Callable
from datetime import UTC, datetime

PORT = 7777
FOU_PORT = 5117
IP_XFRM_POLICY = 17
IP_MTU_DISCOVER = 10
IP_PMTUDISC_DO = 2
SO_RCVBUFFORCE = 33


def socket_in(namespace: str, *arguments: int) -> socket.socket:
    with open("/run/netns/" + namespace) as file:
        if ctypes.CDLL(None).setns(file.fileno(), 0):
            sys.exit("cannot enter " + namespace)
    return socket.socket(*arguments)


def family(address: str) -> int:
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def with_checksum(data: bytes, offset: int, pseudo_header: bytes = b"") -> bytes:
    total = int.from_bytes(pseudo_header + data, "big") % 0xFFFF
    return data[:offset] + struct.pack("!H", 0xFFFF - total) + data[offset + 2 :]


def ping(hertz: str, *paths: str) -> None:
    sockets = []
    for namespace, address in (path.split(",") for path in paths):
        sockets.append((socket_in(namespace, socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP), address))
        # A busy kernel delivers replies in bursts.
        sockets[-1][0].setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 64 << 20)
    answered: dict[str, set[bytes]] = {address + str(one.fileno()): set() for one, address in sockets}
    identifier = struct.pack("!H", os.getpid() & 0xFFFF)
    stop: list[bool] = []
    signal.signal(signal.SIGTERM, lambda *_: stop.append(True))

    def receive(until: float) -> None:
        while ready := select.select([one for one, _ in sockets], [], [], max(0, until - time.monotonic()))[0]:
            for one in ready:
                packet, (source, _) = one.recvfrom(100)
                if packet[20] == 0 and packet[24:26] == identifier:  # an echo reply for this process
                    answered.get(source + str(one.fileno()), set()).add(packet[28:32])

    print("started", flush=True)
    sent = 0
    times = []
    start = time.monotonic()
    while not (stop and sent):
        sent += 1
        times.append(time.time())
        for one, address in sockets:
            try:
                request = struct.pack("!BBH2sHI", 8, 0, 0, identifier, 0, sent)
                one.sendto(with_checksum(request, 2), socket.MSG_DONTWAIT, (address, 0))
            except OSError:
                pass  # counts as lost
        # On a busy machine the rate falls. Catching up would leave no CPU to the agents.
        receive(max(start + sent / int(hertz), time.monotonic() + 0.8 / int(hertz)))
    seconds = time.monotonic() - start
    receive(time.monotonic() + 1)
    print(sent, math.ceil(seconds))
    print(*(sent - len(replies) for replies in answered.values()))
    for path, replies in zip(paths, answered.values(), strict=True):
        if lost := [number for number in range(1, sent + 1) if struct.pack("!I", number) not in replies]:
            when = datetime.fromtimestamp(times[lost[0] - 1], UTC).isoformat(timespec="milliseconds")
            print(f"   {path}: the first lost ping is number {lost[0]}, sent at {when}", file=sys.stderr)


def reach(size: str, *paths: str) -> None:
    request = with_checksum(struct.pack("!BBHHH", 8, 0, 0, 2, 0).ljust(int(size) - 20, b"x"), 2)
    for namespace, address in (path.split(",") for path in paths):
        with socket_in(namespace, socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP) as one:
            one.setsockopt(socket.IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_DO)
            one.settimeout(5)
            one.connect((address, 0))
            one.send(request)
            while (reply := one.recv(int(size)))[20] != 0 or reply[24:] != request[4:]:
                pass


def connect(sender: str, receiver: str, address: str) -> tuple[socket.socket, socket.socket]:
    server = socket_in(receiver, family(address))
    server.bind((address, 0))
    server.listen()
    client = socket_in(sender, family(address))
    client.connect(server.getsockname())
    return client, server.accept()[0]


def stream(sender: str, receiver: str, address: str) -> None:
    socket.setdefaulttimeout(200)
    client, connection = connect(sender, receiver, address)
    block = b"TOP-SECRET" * 1000
    stop = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stop.set())
    sent: list[int] = []

    def send() -> None:
        with client:
            while not stop.wait(0.2):
                client.sendall(block)
                sent.append(len(block))

    threading.Thread(target=send, daemon=True).start()
    print("started", flush=True)
    received = bytearray()
    while data := connection.recv(1 << 16):
        received += data
    if not stop.is_set() or received != block * len(sent):
        sys.exit(f"{len(received)} of {sum(sent)} bytes arrived, or not as they were sent")
    print(len(received))


def transfer(sender: str, receiver: str, address: str, megabytes: str) -> None:
    socket.setdefaulttimeout(60)
    client, connection = connect(sender, receiver, address)
    megabyte = b"TOP-SECRET" * 100_000

    def send() -> None:
        with client:
            for _ in range(int(megabytes)):
                client.sendall(megabyte)

    start = time.monotonic()
    threading.Thread(target=send, daemon=True).start()
    buffer = bytearray(1 << 20)
    received = 0
    while length := connection.recv_into(buffer):
        received += length
    if received != int(megabytes) * len(megabyte):
        sys.exit(f"only {received} bytes arrived")
    print(round(received * 8 / 1e6 / (time.monotonic() - start)))


def echo(sender: str, receiver: str, address: str, size: str) -> None:
    """Sends up to 100 numbered datagrams a second. A datagram is lost unless the receiver's copy returns."""
    server = socket_in(receiver, family(address), socket.SOCK_DGRAM)
    server.bind((address, 0))
    client = socket_in(sender, family(address), socket.SOCK_DGRAM)
    for one in server, client:
        one.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 64 << 20)
    payload = int(size) - (48 if family(address) == socket.AF_INET6 else 28)
    answered: set[int] = set()
    stop: list[bool] = []
    signal.signal(signal.SIGTERM, lambda *_: stop.append(True))

    def send(one: socket.socket, data: bytes, to: tuple[str, int]) -> None:
        with contextlib.suppress(OSError):
            one.sendto(data, socket.MSG_DONTWAIT, to)

    def receive(seconds: float) -> None:
        until = time.monotonic() + seconds
        while ready := select.select([server, client], [], [], max(0, until - time.monotonic()))[0]:
            if server in ready:
                send(server, *server.recvfrom(payload))
            if client in ready:
                answered.add(int(client.recv(payload)))

    print("started", flush=True)
    times: list[float] = []
    while not (stop and times):
        send(client, str(len(times)).encode().ljust(payload), server.getsockname())
        times.append(time.time())
        receive(0.01)
    receive(1)
    print(len(times), len(times) - len(answered))
    if lost := [sent for number, sent in enumerate(times) if number not in answered]:
        when = datetime.fromtimestamp(lost[0], UTC).isoformat(timespec="milliseconds")
        print(f"   {address}: the first lost datagram was sent at {when}", file=sys.stderr)


def inject(sender: str, receiver: str, carrier: str, node_ip: str, source: str, destination: str) -> None:
    ipv6 = family(source) == socket.AF_INET6
    addresses = b"".join(socket.inet_pton(family(source), address) for address in (source, destination))
    udp = with_checksum(struct.pack("!HHHH", PORT, PORT, 8, 0), 6, addresses + struct.pack("!HH", 17, 8))
    if ipv6:
        inner = struct.pack("!IHBB", 6 << 28, 8, 17, 64) + addresses + udp
    else:
        inner = with_checksum(struct.pack("!BBHIBBH", 0x45, 0, 28, 0, 64, 17, 0) + addresses, 10) + udp
    protocol, header = {
        "ipip": (4, b""),
        "sit": (41, b""),
        "gre": (47, struct.pack("!HH", 0, 0x86DD if ipv6 else 0x0800)),
        "fou": (17, struct.pack("!HHHH", PORT, FOU_PORT, 8 + len(inner), 0)),
    }[carrier]
    listener = socket_in(receiver, family(source), socket.SOCK_DGRAM)
    listener.bind((destination, PORT))
    raw = socket_in(sender, socket.AF_INET, socket.SOCK_RAW, protocol)
    # A struct xfrm_userpolicy_info with direction "out" and no template: this socket does not encrypt.
    raw.setsockopt(socket.IPPROTO_IP, IP_XFRM_POLICY, struct.pack("40xH118xB7x", socket.AF_INET, 1))
    for _ in range(10):
        raw.sendto(header + inner, (node_ip, 0))
    arrived = 0
    while select.select([listener], [], [], 0.5)[0]:
        listener.recv(1)
        arrived += 1
    print(arrived)


COMMANDS: dict[str, Callable[..., None]] = {
    "ping": ping,
    "reach": reach,
    "transfer": transfer,
    "stream": stream,
    "echo": echo,
    "inject": inject,
}
COMMANDS[sys.argv[1]](*sys.argv[2:])
