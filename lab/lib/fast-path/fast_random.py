"""These trials send seeded random traffic."""

import contextlib
import multiprocessing
import os
import random
import socket
import struct
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from multiprocessing.synchronize import Event

from fast_flows import DONT_FRAGMENT, Udp, checksum, ip_packet, waiting
from fast_lab import (
    BOX_A,
    BOX_B,
    BOX_C,
    A,
    B,
    Place,
    add_container,
    claim,
    scenario,
    soon,
)

SEED = 107
FIRST_PORT = 31000
SERVICE = "10.96.0.1"
SYN, PSH, ACK, URG, ECE = 0x02, 0x08, 0x10, 0x20, 0x40
MORE_FRAGMENTS = 0x2000
COMPARED = b"compare"


@dataclass
class RawFlow:
    """Both containers write this flow's packets by hand, so that two runs send exactly the same bytes."""

    port: int
    protocol: int
    target: str
    fields: dict[str, int]
    sequence: list[int] = field(default_factory=lambda: [1000, 5000])

    def packet(self, way: int, data: bytes, bits: int = ACK, **changed: int) -> bytes:
        ends = (BOX_B.address, BOX_A.address) if way else (BOX_A.address, self.target)
        if self.protocol == socket.IPPROTO_TCP:
            answered = self.sequence[1 - way] if bits & ACK else 0
            start = struct.pack("!2H2I2BH", self.port, self.port, self.sequence[way], answered, 0x50, bits, 65535)
            rest = bytes(2) + data
            self.sequence[way] += len(data) + bool(bits & SYN)
        else:
            start, rest = struct.pack("!3H", self.port, self.port, 8 + len(data)), data
        pseudo = b"".join(map(socket.inet_aton, ends)) + struct.pack("!2H", self.protocol, len(start + rest) + 2)
        return ip_packet(ends, self.protocol, start + checksum(pseudo + start + rest) + rest, **self.fields | changed)


def random_fields(chance: random.Random) -> dict[str, int]:
    return {
        "tos": chance.choice((0, 1, 2, 3, 0x10, 0xB8)),
        "ttl": chance.choice((3, 64, 255)),
        "flags": chance.choice((0, DONT_FRAGMENT)),
    }


def received_in_one_run(is_on: bool) -> list[bytes]:
    """Returns the packets that arrive in both containers. Their order is lost, but each one has a number."""
    chance = random.Random(SEED)
    for host in (A, B):
        host.run("conntrack -F")
    boxes = (BOX_A, BOX_B)
    senders = [box.open(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW) for box in boxes]
    flows = [
        RawFlow(FIRST_PORT + n, (6, 17)[n % 2], chance.choice((BOX_B.address, SERVICE)), random_fields(chance))
        for n in range(8)
    ]

    def send(way: int, packet: bytes) -> None:
        senders[way].sendto(packet, (socket.inet_ntoa(packet[16:20]), 0))

    def is_fast(flow: RawFlow) -> bool:
        before = sum(A.through_tunnel() + B.through_tunnel())
        for way in (0, 1) * 40:
            send(way, flow.packet(way, b""))
        return sum(A.through_tunnel() + B.through_tunnel()) < before + 20

    for flow in flows:
        for way, flags in ((0, SYN), (1, SYN | ACK), (0, ACK)):
            send(way, flow.packet(way, b"", flags))
            # The next packet must not reach the other host before this one.
            time.sleep(0.05)
    if is_on and not soon(lambda: sum(map(is_fast, flows)) == len(flows)):
        raise OSError("the flows do not become fast")

    taps = [box.capture() for box in boxes]
    before = A.through_tunnel()
    for number in range(0, 2000, 50):
        flow, way = chance.choice(flows), chance.randrange(2)
        for i in range(50):
            odd = [random_fields(chance), {"options": 4}, {"ttl": 2}, {"flags": MORE_FRAGMENTS}]
            data = COMPARED + chance.randbytes(chance.choice((0, 1, 100, 700, 1400)))
            flags = ACK | chance.choice([0, PSH] * 10 + [URG, ECE])
            send(
                way,
                flow.packet(
                    way, data, flags, id=1 + number + i, **(chance.choice(odd) if chance.random() < 0.05 else {})
                ),
            )
        # TCP must stay within its window, which only connection tracking checks here.
        time.sleep(0.02)
        send(1 - way, flow.packet(1 - way, b""))
    time.sleep(0.5)
    normal = sum(A.through_tunnel()) - sum(before)
    claim(
        f"{'few' if is_on else 'all'} packets take the normal path", normal < 1000 if is_on else normal > 1900, normal
    )
    arrived = [(box, packet) for box, tap in zip(boxes, taps) for packet in waiting(tap)]
    return sorted(
        packet
        for box, packet in arrived
        if COMPARED in packet and packet[9] != 1 and packet[16:20] == socket.inet_aton(box.address)
    )


def describe(packet: bytes) -> str:
    """Returns the packet's number, its protocol and the first 14 bytes after its IP header."""
    after_header = packet[(packet[0] & 0xF) * 4 :]
    return f"{int.from_bytes(packet[4:6], 'big')}/{packet[9]}/{after_header[:14].hex()}"


def same_packets() -> None:
    A.nft(
        f"""table ip service {{ chain in {{ type nat hook prerouting priority -100
        ip daddr {SERVICE} dnat to {BOX_B.address}; }}; }}"""
    )
    # The kernels of the containers know nothing of these flows, and must not answer.
    deaf = ("prerouting priority -500", f"th dport {FIRST_PORT}-{FIRST_PORT + 99} drop")
    with BOX_A.rule(*deaf), BOX_B.rule(*deaf):
        fast = received_in_one_run(True)
        scenario("FAST=false restart a b")
        normal = received_in_one_run(False)
    A.nft("delete table ip service")
    claim(
        "the containers get the same packets with the setting on and off",
        len(normal) > 1800 and fast == normal,
        (len(fast), len(normal), sorted(map(describe, set(fast) ^ set(normal)))[:10]),
    )
    scenario("restart a b")


def flood(flows: list[tuple[Udp, Place]], processor: int, ended: Event) -> None:
    """Each datagram names its container and its port."""
    os.sched_setaffinity(0, {processor % len(os.sched_getaffinity(0))})
    for flow, _ in flows:
        flow.client.setblocking(False)
    while not ended.is_set():
        for flow, box in flows:
            flow.send(b"for" + socket.inet_aton(box.address) + flow.port.to_bytes(2, "big"), 20)


def right_container() -> None:
    chance = random.Random(SEED)
    boxes = [BOX_B, add_container(B, "second", "10.42.2.3"), BOX_C]
    B.has_programs_for(2)
    flows = [(Udp(BOX_A, box, (A,) if box == BOX_C else (A, B)), box) for box in boxes * 4]
    soon(lambda: max(share for flow, _ in flows for share in flow.normal_share()) < 0.5)
    taps = {box: box.capture() for box in boxes}
    right, wrong = 0, 0

    def count() -> None:
        nonlocal right, wrong
        for box, tap in taps.items():
            tap.setblocking(False)
            with contextlib.suppress(BlockingIOError):
                for _ in range(3000):
                    packet, (_, _, kind, _, _) = tap.recvfrom(100)
                    # A bridge floods a packet whose MAC address it does not know. That copy is for another host.
                    if kind == socket.PACKET_HOST and packet[28:31] == b"for":
                        named = socket.inet_aton(box.address) + packet[22:24]
                        fits = packet[31:37] == named and packet[16:20] == named[:4]
                        right, wrong = right + fits, wrong + (not fits)

    def with_rule() -> None:
        with chance.choice((A, B)).rule("forward priority 0", f"udp dport {chance.choice(flows)[0].port} drop"):
            count()

    def with_route() -> None:
        A.ip(f"route add {BOX_B.address} via 192.0.2.{chance.choice((2, 3))} dev tunl0 onlink")
        count()
        A.ip(f"route del {BOX_B.address}")

    changes: list[Callable[[], object]] = [
        with_rule,
        with_route,
        lambda: B.ip("link set mybr0 type bridge fdb_flush"),
        lambda: A.ip("route del 10.42.2.0/24 dev tunl0") if "tunl0" in A.run("ip route show 10.42.2.0/24") else None,
    ]
    ended = multiprocessing.Event()
    senders = [multiprocessing.Process(target=flood, args=(flows[n::2], n, ended)) for n in (0, 1)]
    before = A.metrics()['onlink_fast_path_packets_total{direction="transmit"}']
    for sender in senders:
        sender.start()
    try:
        for setting in ("prefer", "off"):
            scenario(f"stop_agent c && start c --encrypt {setting}")
            for _ in range(8):
                chance.choice(changes)()
                count()
            scenario("connect c")
    finally:
        ended.set()
        for sender in senders:
            sender.join()
    count()
    fast = A.metrics()['onlink_fast_path_packets_total{direction="transmit"}'] - before
    claim(
        "no packet reaches the wrong container while routes, rules and encryption change",
        fast > 1000 and right > 1000 and not wrong,
        f"{fast:.0f} fast, {right} right, {wrong} wrong",
    )
    B.ip("link del second")
