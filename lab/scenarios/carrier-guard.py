"""The packets of lab/scenarios/carrier-guard. Runs on host A. Arguments: NAMESPACE_PREFIX guarded|unguarded MATRIX...

A case expects "arrives", the reason under which A's metrics count the packet, or "lost" if the guard or the kernel may drop it.
"""

import ctypes
import http.client
import os
import re
import select
import socket
import struct
import sys
from collections.abc import Callable, Iterable, Iterator
from ipaddress import ip_address

Content = tuple[int, bytes]
Sending = tuple[str, str, bytes]
Case = tuple[str, Sending, str]

NODE_IP = {"a": "172.16.165.33", "b": "172.16.165.244", "d": "172.16.168.114"}
IN_A = {4: "10.42.1.1", 6: "fd42:1::1"}
IN_B = {4: "10.42.2.9", 6: "fd42:2::9"}
IN_C = {4: "10.42.3.9", 6: "fd42:3::9"}
BEHIND_A = {4: "192.168.50.1", 6: "fd50::1"}
ETHERTYPE = {4: 0x0800, 6: 0x86DD}
PORT, FOU_PORT = 7777, 5117
CLONE_NEWNET = 0x40000000


def checksum(data: bytes) -> bytes:
    return struct.pack("!H", 0xFFFF - int.from_bytes(data, "big") % 0xFFFF)


def ip(source: str, destination: str, protocol: int, payload: bytes, options: bytes = b"") -> bytes:
    addresses = ip_address(source).packed + ip_address(destination).packed
    if ":" in source:
        return struct.pack("!IHBB", 6 << 28, len(payload), protocol, 64) + addresses + payload
    start = struct.pack("!BBHIBB", 0x45 + len(options) // 4, 0, 20 + len(options) + len(payload), 0, 64, protocol)
    return start + checksum(start + addresses + options) + addresses + options + payload


def udp(source: str, destination: str) -> bytes:
    header = struct.pack("!3H", PORT, PORT, 8)
    pseudo_header = (
        ip_address(source).packed + ip_address(destination).packed + struct.pack("!2H", socket.IPPROTO_UDP, 8)
    )
    return ip(source, destination, socket.IPPROTO_UDP, header + checksum(pseudo_header + header))


def good(version: int) -> bytes:
    return udp(IN_B[version], IN_A[version])


def spoofed(version: int) -> bytes:
    return udp(IN_C[version], IN_A[version])


# Each encapsulation returns the outer packet's protocol and payload.
def ipip(inner: bytes) -> Content:
    return socket.IPPROTO_IPIP, inner


def sit(inner: bytes) -> Content:
    return socket.IPPROTO_IPV6, inner


def fou(inner: bytes) -> Content:
    return socket.IPPROTO_UDP, struct.pack("!4H", PORT, FOU_PORT, 8 + len(inner), 0) + inner


def gre(inner: bytes) -> Content:
    return socket.IPPROTO_GRE, struct.pack("!2H", 0, ETHERTYPE[inner[0] >> 4]) + inner


def keyed(inner: bytes, key: int = 5114) -> Content:
    return socket.IPPROTO_GRE, struct.pack("!2HI", 0x2000, ETHERTYPE[inner[0] >> 4], key) + inner


def nested(content: Content) -> bytes:
    return ip(IN_B[4], IN_A[4], *content)


# Each way of sending returns the sender, the address whose route it uses, and the packet.
def tunnelled(host: str, content: Content, options: bytes = b"") -> Sending:
    return host, NODE_IP["a"], ip(NODE_IP[host], NODE_IP["a"], *content, options)


def on_underlay(packet: bytes) -> Sending:
    return "b", NODE_IP["a"], packet


def routed(packet: bytes) -> Sending:
    return "b", IN_A[packet[0] >> 4], packet


def from_peer(send: Callable[[bytes], Sending], version: int, when_nested: str = "nested") -> Iterator[Case]:
    yield f"IPv{version} from B's subnet", send(good(version)), "arrives"
    yield f"IPv{version} from another subnet", send(spoofed(version)), "spoofed"
    yield f"IPv{version} to A's LAN", send(udp(IN_B[version], BEHIND_A[version])), "not_ours"
    if version == 4:
        yield "IPIP inside", send(nested(ipip(spoofed(4)))), when_nested


def shared(wrap: Callable[[bytes], Content], version: int) -> Iterator[Case]:
    yield from from_peer(lambda inner: tunnelled("b", wrap(inner)), version)
    yield "from D", tunnelled("d", wrap(good(version))), "stranger"
    yield "outer options", tunnelled("b", wrap(spoofed(version)), b"\1\1\1\1"), "malformed"
    yield "inside IPIP", tunnelled("b", ipip(nested(wrap(spoofed(version))))), "nested"


def per_peer(wrap: Callable[[bytes], Content], *versions: int) -> Iterator[Case]:
    for version in versions:
        yield from from_peer(lambda inner: tunnelled("b", wrap(inner)), version)
        yield f"IPv{version} from D", tunnelled("d", wrap(good(version))), "lost"
        yield f"IPv{version} outer options", tunnelled("b", wrap(spoofed(version)), b"\1\1\1\1"), "spoofed"
        yield f"IPv{version} inside IPIP", tunnelled("b", ipip(nested(wrap(spoofed(version))))), "lost"


def wireguard(when_nested: str) -> list[Case]:
    """WireGuard itself drops other sources, so no counter shows them."""
    cases = [case for version in (4, 6) for case in from_peer(routed, version, when_nested)]
    cases.append(("GRE inside", routed(nested(gre(spoofed(6)))), "lost"))
    return [(name, packet, "lost" if why == "spoofed" else why) for name, packet, why in cases]


MATRICES: dict[str, Iterable[Case]] = {
    "ipip": shared(ipip, 4),
    "udp": shared(fou, 4),
    "shared-gre": [
        *shared(gre, 6),
        ("with a key", tunnelled("b", keyed(good(6))), "malformed"),
        ("IPv4 inside", tunnelled("b", gre(good(4))), "malformed"),
        ("multicast", tunnelled("b", gre(udp("fe80::2", "ff02::1"))), "lost"),
    ],
    "other-gre": [
        (f"IPv{v} in A's own tunnel to D", tunnelled("d", keyed(udp(IN_C[v], BEHIND_A[v]), 7)), "arrives")
        for v in (4, 6)
    ],
    "gre": per_peer(gre, 4, 6),
    "gre-key": [*per_peer(keyed, 4, 6), ("with another key", tunnelled("b", keyed(good(6), 1)), "lost")],
    "sit": per_peer(sit, 6),
    "direct": [
        ("from B's subnet", on_underlay(good(4)), "arrives"),
        ("from C's subnet", on_underlay(spoofed(4)), "spoofed"),
        ("IPIP inside", on_underlay(nested(ipip(spoofed(4)))), "stranger"),
    ],
    "wireguard": wireguard("nested"),
    # The IPsec policies drop plain IPIP too.
    "wireguard-require": [*wireguard("lost"), ("without a tunnel", on_underlay(good(4)), "spoofed")],
    "vti": [*from_peer(routed, 4, when_nested="lost"), ("without a tunnel", on_underlay(good(4)), "spoofed")],
}


def enter(namespace: str) -> None:
    with open(f"/run/netns/{namespace}") as file:
        if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def send(prefix: str, host: str, towards: str, packet: bytes) -> None:
    enter(prefix + host)
    with socket.socket(
        socket.AF_INET6 if ":" in towards else socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW
    ) as raw:
        raw.sendto(packet, (towards, 0))
    enter(prefix + "a")


def drops() -> dict[str, float]:
    agent = http.client.HTTPConnection("127.0.0.1", 5115, timeout=60)
    agent.request("GET", "/metrics")
    page = agent.getresponse().read().decode()
    return {
        reason: float(n)
        for reason, n in re.findall(r'onlink_guard_dropped_packets_total{reason="(\w+)"\S* (\S+)', page)
    }


def arrives(listener: socket.socket, seconds: float) -> bool:
    return bool(select.select([listener], [], [], seconds)[0] and listener.recvfrom(1))


def main() -> None:
    prefix, guarded, failed = sys.argv[1], sys.argv[2] == "guarded", False
    listener = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
    listener.bind(("::", PORT))
    counters: Callable[[], dict[str, float]] = drops if guarded else dict
    before = counters()
    if guarded:
        print("drops so far:", {reason: n for reason, n in before.items() if n} or "none")
    for matrix in sys.argv[3:]:
        for name, packet, expected in MATRICES[matrix]:
            if not guarded:
                if expected == "lost":
                    continue
                expected = "arrives"
            send(prefix, *packet)
            seen = ["arrives"] if arrives(listener, 5 if expected == "arrives" else 0.3) else []
            after = counters()
            seen += [reason for reason in after if after[reason] > before[reason]]
            before = after
            right = "arrives" not in seen if expected == "lost" else seen == [expected]
            failed |= not right
            if guarded or not right:
                print(f"{matrix:18}{name:30}{', '.join(seen) or 'lost':10}", "" if right else f"EXPECTED {expected}")
    sys.exit(failed)


main()
