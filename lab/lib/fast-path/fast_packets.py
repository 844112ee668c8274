"""These trials compare fast packets with those of the normal path."""

import socket
import struct
import time

from fast_flows import (
    IP_MTU,
    IP_MTU_DISCOVER,
    UDP_SEGMENT,
    Tcp,
    Udp,
    after_a_lease,
    waiting,
)
from fast_lab import (
    BOX_A,
    BOX_B,
    BOX_C,
    A,
    B,
    C,
    Place,
    claim,
    plain_cards,
    scenario,
    soon,
)


def flows() -> None:
    datagrams, stream = Udp(), Tcp()
    claim("UDP becomes fast on both hosts, in both directions", datagrams.becomes_fast())
    claim("so does TCP", stream.becomes_fast())
    claim("status says so", A.says(r"fast +in use on eth0 for 1 container; [1-9]\d+ packets sent"))
    claim("explain says so", "in use for busy connections" in A.page(f"v1/explain/{BOX_B.address}"))
    stream.client.close()
    stream.server.close()
    began, before = time.monotonic(), A.metrics()
    datagrams.exchange(1000, 972)
    added = {name: value - before.get(name, 0) for name, value in A.metrics().items()}
    # The counters also count the probes of two peers.
    most = 1010 + 8 * (time.monotonic() - began)
    for way in ("receive", "transmit"):
        series = {
            f"onlink_tunnel_{way}_%s_total": 1000,
            f'onlink_carrier_%s_total{{carrier="ipip",direction="{way}"}}': 1000,
            f'onlink_peer_{way}_%s_total{{peer="b"}}': 1020,
        }
        seen = [(added[name % "packets"], added[name % "bytes"] / size) for name, size in series.items()]
        claim(f"tunnel, carrier and peer {way} 1,000 packets", all(1000 <= n < most for two in seen for n in two), seen)
        fast = added[f'onlink_fast_path_packets_total{{direction="{way}"}}']
        claim("most of them count as fast", 500 < fast < 1000, fast)


def without_ids(packet: bytes, headers: int) -> bytes:
    return b"".join(
        packet[at : at + 4] + packet[at + 6 : at + 10] + packet[at + 12 : at + 20] for at in (0, 20)[:headers]
    )


def headers() -> None:
    flow = Udp(BOX_A, BOX_C, (A,))
    flow.fast()
    port = flow.port.to_bytes(2, "big")
    for tos, ttl, discovery in ((0x10, 64, 2), (0xB8, 9, 2), (0x02, 64, 0), (0x29, 200, 2), (0x03, 64, 2)):
        for end in (flow.client, flow.server):
            for option, value in ((socket.IP_TOS, tos), (socket.IP_TTL, ttl), (IP_MTU_DISCOVER, discovery)):
                end.setsockopt(socket.IPPROTO_IP, option, value)
        with C.capture() as wire, BOX_A.capture() as inside:
            fast = flow.becomes_fast()
            sent = {without_ids(packet, 2) for packet in waiting(wire) if packet[42:44] == port}
            received = {without_ids(packet, 1) for packet in waiting(inside) if packet[20:22] == port}
        claim(
            f"fast and normal packets are equal with TOS {tos:#x} and TTL {ttl}",
            fast and len(sent) == len(received) == 1,
        )

    flow.server.setsockopt(socket.IPPROTO_IP, socket.IP_TOS, 2)
    flow.fast()
    with C.rule("postrouting priority 0", "ip protocol 4 ip ecn set ce"), BOX_A.capture() as inside:
        flow.fast()
        marks = {packet[1] for packet in waiting(inside) if packet[20:22] == port}
    claim("a congestion mark on the outer header reaches the container", marks == {3}, marks)
    with BOX_A.capture() as inside:
        expires = flow.passes_after(lambda: flow.client.setsockopt(socket.IPPROTO_IP, socket.IP_TTL, 1))
        errors = [packet for packet in waiting(inside) if packet[9] == 1 and packet[20] == 11]
    claim('a packet with TTL 1 gets "time exceeded"', errors and not expires)


def sizes() -> None:
    flow = Udp()
    claim("packets of the full MTU are fast", flow.becomes_fast(1452))
    flow.exchange(3, 5000)
    claim("fragments of the same flow arrive, and the flow stays fast", flow.becomes_fast())
    after_a_lease(lambda: A.ip("route add 10.42.2.2 via 192.0.2.2 dev tunl0 onlink mtu lock 1300"))()
    flow.fast()
    flow.exchange(3)
    flow.client.send(bytes(1452))
    learnt = soon(lambda: flow.client.getsockopt(socket.IPPROTO_IP, IP_MTU) == 1300)
    claim('a packet above the MTU gets "too big" despite a lease', learnt)
    A.ip("route del 10.42.2.2")
    BOX_A.ip("route flush cache")


def bulk_is_fast(flow: Tcp) -> bool:
    """Returns whether large segments arrive intact, and whether few of them take the normal path."""
    return flow.becomes_fast() and flow.becomes_fast(20000)


def offloads() -> None:
    flow = Tcp(BOX_A, BOX_C, (A,))
    claim("TCP with offloads is fast, with the kernel's ipip at the other end", bulk_is_fast(flow))
    with plain_cards(A, B, C):
        claim("the same with segments and checksums in software, and with GRO", bulk_is_fast(flow))
        flow = Tcp()
        flow.fast()
        flow.stream(32)
        claim("renewals hardly disturb a stream", flow.retransmitted() < 0.02, flow.retransmitted())

        datagrams, numbers = Udp(), []
        datagrams.fast()
        datagrams.client.setsockopt(socket.IPPROTO_UDP, UDP_SEGMENT, 100)
        before = A.through_tunnel()[1]
        # These packets lack the flag DF. So they need a new lease, for which only one in 16 gets a ticket.
        for first in range(0, 8000, 20):
            datagrams.client.send(b"".join(struct.pack("I96x", first + i) for i in range(20)))
            numbers += sorted(struct.unpack("I96x", datagrams.server.recv(200))[0] for _ in range(20))
        normal = A.through_tunnel()[1] - before
        claim("UDP with segmentation offload is complete", numbers == list(range(8000)))
        claim("most of its 400 packets are fast", normal < 200, normal)
        forwarding_container()


def forwarding_container() -> None:
    """An old kernel leaves the state of a tunnel on an unwrapped packet, which matters if that packet travels on."""
    far = Place("far", "198.51.100.2")
    scenario("add_netns far")
    BOX_B.ip(f"link add out type veth peer name out netns {far.namespace}")
    for n, place in enumerate((BOX_B, far), 1):
        place.ip(
            "link set out up",
            f"address add 198.51.100.{n}/24 dev out",
            f"link add inner up type gre local 198.51.100.{n} remote 198.51.100.{3 - n}",
            f"address add 203.0.113.{n}/24 dev inner",
        )
    BOX_B.sysctl("ipv4/ip_forward", 1)
    BOX_B.run("ethtool -K out tx off")
    for address, way in ((far.address, "to a link without offloads"), ("203.0.113.2", "into another tunnel")):
        BOX_B.nft(f"""table ip nat {{
            chain in {{ type nat hook prerouting priority -100; iifname eth0 ip protocol tcp dnat to {address}; }}
            chain out {{ type nat hook postrouting priority 100; masquerade; }}; }}""")
        flow = Tcp(BOX_A, far, address=BOX_B.address)
        claim(f"a container forwards large fast packets {way}", bulk_is_fast(flow) and flow.retransmitted() < 0.02)
        flow.reset()
        BOX_B.nft("delete table ip nat")
    BOX_B.ip("link del inner", "link del out", "route flush cache")
    BOX_A.ip("route flush cache")


def translation() -> None:
    A.nft("""table ip service {
        chain in { type nat hook prerouting priority -100; ip daddr 10.96.0.1 dnat to 10.42.2.1; }
        chain out { type nat hook postrouting priority 80; ct status dnat masquerade random; }; }""")
    B.nft("""table ip service {
        chain in { type nat hook prerouting priority -100
            ip daddr 10.42.2.1 th dport 5000-30000 dnat to 10.42.2.2; }; }""")
    with plain_cards(A, B):
        for filtered in (1, 0):
            for host in (A, B):
                host.sysctl("bridge/bridge-nf-call-iptables", filtered)
            stream, datagrams = Tcp(address="10.96.0.1"), Udp(address="10.96.0.1")
            claim(
                f"a service address, masquerading and a published port are fast; bridge-nf-call-iptables={filtered}",
                bulk_is_fast(stream) and datagrams.becomes_fast() and datagrams.seen_as[0] == "10.42.1.0",
            )
    for host in (A, B):
        host.nft("delete table ip service")
