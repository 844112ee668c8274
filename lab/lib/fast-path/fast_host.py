"""These trials show that the fast path respects what the user has set up on the host."""

import contextlib
import os
import re
import socket
import struct
import time
from collections.abc import Iterator
from pathlib import Path

from fast_flows import Tcp, Udp, after_a_lease, checksum, drain, ip_packet, waiting
from fast_lab import (
    BOX_A,
    BOX_B,
    ROUTER,
    A,
    B,
    C,
    Place,
    claim,
    plain_cards,
    scenario,
    soon,
)
from fast_lives import FOUR_DAYS, all_tracked

MANUAL = Path(__file__).parents[3] / "docs/throughput.md"


def send_numbers(flow: Udp, bursts: int, each: int, pause: float) -> list[int]:
    """Sends numbered datagrams, and returns the numbers in the order of their arrival."""
    for first in range(0, bursts * each, each):
        for number in range(first, first + each):
            flow.client.send(struct.pack("I96x", number) + b"mine")
        time.sleep(pause)
    return [struct.unpack_from("I", data)[0] for data in drain(flow.server)]


def mirror() -> None:
    """C stands in for the sensor, so it must not forward the copies."""
    with C.rule("prerouting priority -500", f"iifname eth0 ip daddr != {C.address} drop"):
        mirror_to_c()


def mirror_to_c() -> None:
    A.run(f"ping -c 1 {C.address}")
    for hook, packets in (("postrouting", "oifname eth0 ip protocol 4"), ("forward", "iifname mybr0")):
        flow = Udp(hosts=(A,))
        flow.fast()
        with C.capture() as sensor, A.rule(f"{hook} priority 200", f"{packets} dup to {C.address} device eth0"):
            after_a_lease(lambda: None)()
            arrived = len(send_numbers(flow, 500, 1, 0.002))
            copied = sum(packet.endswith(b"mine") for packet in waiting(sensor))
        claim(f"a mirror in {hook} leaves peer and sensor all packets", arrived == copied == 500, (arrived, copied))
        claim("without the mirror, the flow is fast again", flow.becomes_fast())


@contextlib.contextmanager
def one_processor() -> Iterator[None]:
    """A sender that moves to another processor reorders its own packets."""
    allowed = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {min(allowed)})
    try:
        yield
    finally:
        os.sched_setaffinity(0, allowed)


def order() -> None:
    """The router delivers bursts, in which fast packets would overtake those that renew the lease."""
    rules = re.findall(r"^    a# nft '(.*l4proto udp.*)'$", MANUAL.read_text(), re.MULTILINE)
    for host in (A, B):
        host.nft(rules[0])
    flow = Udp()
    claim("the manual's rule keeps UDP on the normal path", flow.stays_normal())
    claim("TCP is still fast", Tcp().becomes_fast())
    ROUTER.run("tc qdisc add dev port-b root netem slot 30ms 30ms limit 10000")
    with plain_cards(B), one_processor():
        numbers = send_numbers(flow, 15, 200, 0.03)
    ROUTER.run("tc qdisc del dev port-b root")
    claim("bursts keep their order", len(numbers) > 1000 and numbers == sorted(numbers), len(numbers))
    for host in (A, B):
        host.nft("delete table ip keep-order")


def tunnel_offloads() -> None:
    flow = Udp(hosts=(B,))
    for offload in ("tx", "tso"):
        flow.fast()
        B.run(f"ethtool -K tunl0 {offload} off")
        claim(f"status names '{offload} off'", B.says("fast path is not in use: an offload of tunl0 is off"))
        claim("packets take the normal path", flow.becomes_normal())
        B.run(f"ethtool -K tunl0 {offload} on")
        with plain_cards(B):
            claim("with that setting on the uplink, they are fast", B.has_programs_for(1) and flow.becomes_fast())


def stray_segment_arrives(flow: Tcp) -> bool:
    """Sends a segment that lies 1 GiB outside the window."""
    with BOX_A.capture() as tap:
        flow.exchange()
        last = [packet for packet in waiting(tap) if packet[22:24] == flow.port.to_bytes(2, "big")][-1]
    ports, sequence, acknowledged = struct.unpack_from("!4sII", last, 20)
    segment = struct.pack("!4sIIHH4x", ports, (sequence + 2**30) % 2**32, acknowledged, 0x5010, 500) + b"stray!"
    pseudo_header = last[12:20] + struct.pack("!HH", socket.IPPROTO_TCP, len(segment))
    segment = segment[:16] + checksum(pseudo_header + segment) + segment[18:]
    with BOX_B.capture() as tap, BOX_A.open(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW) as sender:
        sender.sendto(ip_packet((BOX_A.address, BOX_B.address), socket.IPPROTO_TCP, segment), (BOX_B.address, 0))
        flow.exchange(10)
        return any(packet.endswith(b"stray!") for packet in waiting(tap))


def window() -> None:
    with B.rule("forward priority 0", "ct state invalid drop"):
        flow = Tcp(hosts=(B,))
        flow.fast()
        claim("a fast connection has no check of its window", stray_segment_arrives(flow))
    with B.rule("forward priority 0", "ct state invalid drop; meta priority set 1:1"):
        flow = Tcp(hosts=(B,))
        claim("one with the user's class keeps that check", flow.stays_normal() and not stray_segment_arrives(flow))


def reused_index() -> None:
    heir = Place("heir-of-index", "10.42.2.8")
    scenario(f"add_netns {heir.name}")
    veth = f"index 701 up mtu 1480 master mybr0 type veth peer name eth0 netns {heir.namespace}"
    B.ip(f"link add one {veth}")
    B.has_programs_for(2)
    B.ip("link del one", f"link add two {veth}")
    heir.ip("link set eth0 up", f"address add {heir.address}/24 dev eth0", "route add default via 10.42.2.1")
    claim("a veth with the index of a deleted one becomes fast", Udp(BOX_A, heir, (B,)).becomes_fast())
    B.ip("link del two")


def quiet() -> None:
    """The agent reads the set fast_busy once a second, and the set fast_watched only twice a minute."""
    flow = Tcp()
    flow.fast()

    def is_busy() -> bool:
        flow.exchange()
        return f". {flow.port} " in B.run("nft list set inet onlink-nat fast_busy")

    claim("a connection with a request now and then is not busy", soon(lambda: not is_busy(), 1))
    # This packet gives the connection a short timeout, as unseen acknowledgments would.
    B.sysctl("netfilter/nf_conntrack_tcp_timeout_established", 200)
    after_a_lease(lambda: None)()
    flow.exchange()
    after_a_lease(lambda: None)()
    shortened = flow.tracked(B)[1] <= 200
    B.sysctl("netfilter/nf_conntrack_tcp_timeout_established", 432_000)
    claim("the agent still corrects its timeout", shortened and all_tracked(flow, "ESTABLISHED", FOUR_DAYS))
    claim("it becomes fast again", flow.becomes_fast())

    def streams_busily() -> bool:
        flow.stream(8)
        return is_busy()

    claim("a bulk transfer makes it busy again", soon(streams_busily))
