"""The workloads' packets. The tester holds both ends of each connection, so it needs no servers."""

import itertools
import select
import socket
import struct
import threading
import time
from collections.abc import Iterable
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass, field

from .system import Namespace, within

MARK = b"overlay-payload."
PORTS = range(10000, 20000)
NEXT_PORT = itertools.cycle(PORTS)
BULK_BYTES = 20000


@dataclass(frozen=True)
class Flow:
    name: str
    source: Namespace
    target: Namespace
    address: str
    mtu: int = field(compare=False)
    ends: str = field(compare=False)  # the sending host, then the receiving one or all gateways
    relays: str = field(compare=False)

    @property
    def family(self) -> int:
        return socket.AF_INET6 if ":" in self.address else socket.AF_INET

    @property
    def hosts(self) -> set[str]:
        return set(self.ends + self.relays)

    @property
    def to_lan(self) -> bool:
        return self.name.endswith("lan")


class Pinger:
    def __init__(self, flow: Flow, size: int = 100, ecn: int = 0) -> None:
        protocol, self.request, headers = (58, 128, 48) if flow.family == socket.AF_INET6 else (1, 8, 28)
        self.flow, self.payload = flow, (MARK * size)[: size - headers]
        self.socket = flow.source.open(flow.family, socket.SOCK_DGRAM, protocol)
        option = (socket.IPPROTO_IPV6, socket.IPV6_TCLASS) if protocol == 58 else (socket.IPPROTO_IP, socket.IP_TOS)
        self.socket.setsockopt(*option, ecn)
        self.number = 0
        self.unanswered: dict[int, float] = {}
        self.answered = 0.0  # when the newest ping with an answer was sent

    def fileno(self) -> int:
        return self.socket.fileno()

    def send(self, now: float) -> None:
        self.number = (self.number + 1) % 65536
        self.unanswered[self.number] = now
        with suppress(OSError):
            self.socket.sendto(struct.pack("!B5xH", self.request, self.number) + self.payload, (self.flow.address, 0))

    def receive(self) -> None:
        with suppress(OSError):
            number = int.from_bytes(self.socket.recv(8)[6:], "big")
            self.answered = max(self.answered, self.unanswered.pop(number, 0))

    def close(self) -> None:
        self.socket.close()


def collect(pingers: list[Pinger]) -> None:
    while ready := select.select(pingers, [], [], 0)[0]:
        for pinger in ready:
            pinger.receive()


class Stream:
    """A TCP connection. Neither end waits for the other, since a silent end would provoke no reset."""

    def __init__(self, flow: Flow, size: int = 0) -> None:
        self.flow = flow
        self.unsent = [(MARK * size)[:size]] * 2
        self.received = [0, 0]
        self.heard = [0.0, 0.0]
        self.error = ""
        port = next(NEXT_PORT)
        self.listener = flow.target.open(flow.family, socket.SOCK_STREAM)
        self.listener.bind(("", port))
        self.listener.listen()
        self.ends = [flow.source.open(flow.family, socket.SOCK_STREAM)]
        self.ends[0].connect_ex((flow.address, port))

    @property
    def moved(self) -> float:
        """Both ends have received data since then."""
        return min(self.heard)

    def advance(self, now: float, more: bytes = b"") -> None:
        try:
            if len(self.ends) == 1:
                self.ends.append(self.listener.accept()[0])
                self.ends[1].setblocking(False)
            for side, end in enumerate(self.ends):
                with suppress(BlockingIOError):
                    if data := self.unsent[side] + more:
                        self.unsent[side] = data[end.send(data) :]
                with suppress(BlockingIOError):
                    self.received[side] += len(self.ends[1 - side].recv(65536))
                    self.heard[side] = now
        except BlockingIOError:
            return
        except OSError as error:
            self.error = self.error or str(error)

    def close(self) -> None:
        """Leaves nothing that the kernel would send again later."""
        for end in self.ends:
            end.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            end.close()
        self.listener.close()


def full_size_failures(flows: list[Flow], ecn: int = 0) -> list[Flow]:
    """Each flow gets several tries, because both ends may first have to learn the path's MTU."""

    def all_answered() -> bool:
        collect(waiting)
        waiting[:] = [pinger for pinger in waiting if not pinger.answered]
        now = time.monotonic()
        for pinger in waiting:
            pinger.send(now)
        return not waiting

    with ExitStack() as stack:
        waiting = [stack.enter_context(closing(Pinger(flow, flow.mtu, ecn))) for flow in flows]
        within(4, all_answered, 0.15)
    return [pinger.flow for pinger in waiting]


def tcp_failures(flows: list[Flow]) -> list[Flow]:
    """Opens a connection on each flow, and sends more than two jumbo frames in each direction."""

    def all_done() -> bool:
        now = time.monotonic()
        for stream in waiting:
            stream.advance(now)
        waiting[:] = [stream for stream in waiting if min(stream.received) < BULK_BYTES]
        return not waiting

    with ExitStack() as stack:
        waiting = [stack.enter_context(closing(Stream(flow, BULK_BYTES))) for flow in flows]
        within(8, all_done, 0.1)
    return [stream.flow for stream in waiting]


class Traffic:
    """Pings and long connections that run in the background, also during the events."""

    def __init__(self) -> None:
        self.pingers: dict[Flow, Pinger] = {}
        self.streams: dict[Flow, Stream] = {}
        self.lock = threading.Lock()
        self.rate = 5  # pings a second
        threading.Thread(target=self.run, daemon=True).start()

    def run(self) -> None:
        for tick in itertools.count():
            with self.lock:
                now = time.monotonic()
                collect(list(self.pingers.values()))
                for pinger in self.pingers.values():
                    pinger.send(now)
                if tick % self.rate == 0:
                    for stream in self.streams.values():
                        stream.advance(now, MARK)
            time.sleep(1 / self.rate)

    def follow(self, flows: list[Flow]) -> None:
        """Pings these flows from now on, and ends all others."""
        self.disconnect(set(self.streams) - set(flows))
        with self.lock:
            for flow in set(self.pingers) - set(flows):
                self.pingers.pop(flow).close()
            self.pingers = {flow: self.pingers.get(flow) or Pinger(flow) for flow in flows}

    def connect(self) -> bool:
        """Gives each flow a long connection, and returns whether all are open."""
        with self.lock:
            for flow in self.pingers:
                if flow not in self.streams:
                    self.streams[flow] = Stream(flow)
                if not self.streams[flow].moved:
                    self.streams[flow].advance(time.monotonic(), MARK)
            return all(stream.moved for stream in self.streams.values())

    def disconnect(self, flows: Iterable[Flow]) -> None:
        with self.lock:
            for flow in set(flows) & set(self.streams):
                self.streams.pop(flow).close()

    def silent(self, since: float) -> list[Flow]:
        return [flow for flow, pinger in self.pingers.items() if pinger.answered < since]

    def lost(self, flow: Flow, since: float) -> list[float]:
        """When the pings were sent that a later one has overtaken."""
        with self.lock:
            pinger = self.pingers[flow]
            return [sent for sent in pinger.unanswered.values() if since <= sent < pinger.answered]
