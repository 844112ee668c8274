"""Flows between containers, and packets that are made by hand."""

import contextlib
import itertools
import os
import socket
import struct
import threading
import time
from collections.abc import Callable, Iterator

from fast_lab import BOX_A, BOX_B, PATIENCE, A, B, Place, soon

IP_MTU_DISCOVER, IP_MTU, UDP_SEGMENT = 10, 14, 103
DONT_FRAGMENT = 0x4000
# A lease lasts 100 ms, by a clock that can be 10 ms late.
LEASE = 0.12
PORTS = itertools.count(5000 + os.getpid() % 200 * 100)


def checksum(data: bytes) -> bytes:
    """Returns the checksum of RFC 1071."""
    return (-int.from_bytes(data + bytes(len(data) % 2), "big") % 0xFFFF).to_bytes(2, "big")


def ip_packet(ends: tuple[str, str], protocol: int, payload: bytes, **fields: int) -> bytes:
    options = b"\1" * fields.get("options", 0)
    size = 20 + len(options)
    first = struct.pack("!BBHH", 0x40 + size // 4, fields.get("tos", 0), size + len(payload), fields.get("id", 1))
    first += struct.pack("!HBB", fields.get("flags", DONT_FRAGMENT), fields.get("ttl", 63), protocol)
    last = socket.inet_aton(ends[0]) + socket.inet_aton(ends[1]) + options
    return first + checksum(first + last) + last + payload


def drain(receiver: socket.socket) -> list[bytes]:
    """Returns what arrives until the socket has been quiet for a moment."""
    packets = []
    receiver.settimeout(0.2)
    with contextlib.suppress(TimeoutError):
        while True:
            packets.append(receiver.recv(65536))
    receiver.settimeout(PATIENCE)
    return packets


def waiting(tap: socket.socket) -> list[bytes]:
    """Returns the packets that a capture has now. The link is never quiet, because the agents use it too."""
    packets = []
    tap.setblocking(False)
    try:
        while True:
            packets.append(tap.recv(65536))
    except BlockingIOError:
        return packets


def after_a_lease(change: Callable[[], object]) -> Callable[[], None]:
    def change_and_wait() -> None:
        change()
        time.sleep(LEASE)

    return change_and_wait


class Flow:
    """A flow has a socket in each of two containers. The hosts are those on which the flow should become fast."""

    client: socket.socket
    server: socket.socket
    hosts: tuple[Place, ...]

    def exchange(self, times: int = 1, size: int = 100) -> None:
        raise NotImplementedError

    def normal_share(self, size: int = 100) -> list[float]:
        """Returns for each host and direction which share of 100 exchanges has passed the tunnel link."""
        before = [count for host in self.hosts for count in host.through_tunnel()]
        self.exchange(100, size)
        after = [count for host in self.hosts for count in host.through_tunnel()]
        return [(new - old) / 100 for old, new in zip(before, after)]

    def becomes_fast(self, size: int = 100) -> bool:
        return soon(lambda: max(self.normal_share(size)) < 0.5)

    def is_normal(self) -> bool:
        return all(min(self.normal_share()) >= 1 for _ in range(3))

    def becomes_normal(self) -> bool:
        return soon(lambda: min(self.normal_share()) >= 1)

    def stays_normal(self) -> bool:
        """A flow normally becomes fast in less than this time."""
        end = time.monotonic() + 4
        while min(self.normal_share()) >= 1:
            if time.monotonic() > end:
                return True
            time.sleep(0.05)
        return False

    def fast(self) -> None:
        if not self.becomes_fast():
            raise OSError(f"a flow does not become fast: {self.normal_share()}")

    @contextlib.contextmanager
    def busy(self, step: Callable[[], object] | None = None) -> Iterator[None]:
        """Keeps the flow's leases alive for a while. A lost exchange fails the trial."""
        ended = threading.Event()
        failures: list[OSError] = []

        def repeat() -> None:
            try:
                while not ended.wait(0.003):
                    (step or self.exchange)()
            except OSError as failure:
                failures.append(failure)

        thread = threading.Thread(target=repeat)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()
        if failures:
            raise failures[0]


class Udp(Flow):
    def __init__(
        self, one: Place = BOX_A, other: Place = BOX_B, hosts: tuple[Place, ...] = (A, B), address: str = ""
    ) -> None:
        self.hosts, self.port = hosts, next(PORTS)
        self.client, self.server = (box.open(socket.AF_INET, socket.SOCK_DGRAM) for box in (one, other))
        self.server.bind(("", self.port))
        self.client.connect((address or other.address, self.port))
        self.exchange()

    def exchange(self, times: int = 1, size: int = 100) -> None:
        for _ in range(times):
            self.client.send(data := os.urandom(size))
            request, self.seen_as = self.server.recvfrom(65536)
            self.server.sendto(request, self.seen_as)
            if self.client.recv(65536) != data:
                raise OSError("a datagram has changed")

    def send(self, data: bytes = bytes(100), times: int = 1) -> None:
        """Sends without waiting for answers. An ICMP error of an earlier datagram is ignored."""
        for _ in range(times):
            self.client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
            with contextlib.suppress(OSError):
                self.client.send(data)

    def passes_after(self, change: Callable[[], object], receiver: socket.socket | None = None) -> bool:
        """Makes a change while the flow is fast. Returns whether a datagram arrives that is sent just afterwards."""
        self.fast()
        with self.busy(self.send):
            change()
            self.send(b"later", 3)
        arrived = drain(receiver or self.server)
        drain(self.server)
        return any(packet.endswith(b"later") for packet in arrived)


class Tcp(Flow):
    def __init__(
        self,
        one: Place = BOX_A,
        other: Place = BOX_B,
        hosts: tuple[Place, ...] = (A, B),
        address: str = "",
        port: int = 0,
    ) -> None:
        self.hosts, self.port = hosts, port or next(PORTS)
        with other.open(socket.AF_INET, socket.SOCK_STREAM) as listener:
            listener.bind(("", self.port))
            listener.listen()
            self.client = one.open(socket.AF_INET, socket.SOCK_STREAM)
            self.client.connect((address or other.address, self.port))
            self.server = listener.accept()[0]
        self.server.settimeout(PATIENCE)
        for end in (self.client, self.server):
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def exchange(self, times: int = 1, size: int = 100) -> None:
        data = os.urandom(size)
        for sender, receiver in [(self.client, self.server), (self.server, self.client)] * times:
            sender.sendall(data)
            received = b""
            while len(received) < size and (part := receiver.recv(size)):
                received += part
            if received != data:
                raise OSError("the stream has changed")

    def stream(self, mebibytes: int) -> None:
        """Sends zeros in one direction, without copying them."""
        with open(os.memfd_create("zeros"), "r+b") as zeros:
            zeros.truncate(1 << 20)
            sender = threading.Thread(target=lambda: [self.client.sendfile(zeros, 0) for _ in range(mebibytes)])
            sender.start()
            left, unused = mebibytes << 20, bytearray(1 << 20)
            while left:
                left -= self.server.recv_into(unused, 0, socket.MSG_TRUNC)
            sender.join()

    def retransmitted(self) -> float:
        """Returns the share of the client's segments that were sent again, from struct tcp_info of linux/tcp.h."""
        again, sent = struct.unpack_from("100xI32xI", self.client.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 140))
        return round(float(again / sent), 4)

    def reset(self) -> None:
        self.client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.client.close()

    def tracked(self, host: Place) -> tuple[str, int]:
        """Returns the state and the timeout of the connection in the host's connection tracking."""
        fields = host.run(f"conntrack -L -p tcp --orig-port-dst {self.port}").split()
        return (fields[3], int(fields[2])) if fields else ("CLOSE", 0)
