"""The underlay: a switch for each site, one router between them, a LAN, a cafe, and taps that see all their packets."""

import ctypes
import mmap
import socket
import struct
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass

from .model import Model
from .strangers import Stranger
from .system import Namespace
from .world import FILTERS

PRIVATE = "172.31.0.0/16"
NAT_GATEWAY = "203.0.113.254"
ETH_P_ALL, ETH_P_IP, ETH_P_IPV6, SO_ATTACH_FILTER, SO_RCVBUFFORCE = 3, 0x800, 0x86DD, 26, 33
SOL_PACKET, PACKET_RX_RING, PACKET_STATISTICS, PACKET_VERSION, TPACKET_V2, TP_STATUS_USER = 263, 5, 6, 10, 1, 1
# linux/if_packet.h: status, captured length and offset of tpacket2_hdr; protocol, link and sender of sockaddr_ll.
FRAME, FRAME_BYTES = struct.Struct("=I4xI2xH16x2xHi4x6s"), 512
ROUTER6 = "fe80::1"

# Classic BPF: operation, steps to skip if true and if false, operand. It keeps most packets from the slow tester.
Program = list[tuple[int, int, int, int]]
LOAD_HALF, LOAD_BYTE, IF_EQUAL, IF_ANY_BIT, RETURN = 0x28, 0x30, 0x15, 0x45, 0x06
SKIP, KEEP = (RETURN, 0, 0, 0), (RETURN, 0, 0, 256)
PROTOCOL, PACKET_TYPE = 0xFFFFF000, 0xFFFFF004  # A load from these offsets yields what the kernel knows of a frame.


def skip_if(load: int, offset: int, test: int, value: int) -> Program:
    return [(load, 0, 0, offset), (test, 0, 1, value), SKIP]


NO_LATER_FRAGMENTS = skip_if(LOAD_HALF, 6, IF_ANY_BIT, 0x1FFF)
FIRST_FRAGMENTS = [*NO_LATER_FRAGMENTS, (IF_ANY_BIT, 1, 0, 0x2000), SKIP, KEEP]
UNENCRYPTED = [
    *NO_LATER_FRAGMENTS,
    *skip_if(LOAD_BYTE, 9, IF_EQUAL, socket.IPPROTO_ESP),
    *[step for offset in (20, 22) for port in (5114, 5118) for step in skip_if(LOAD_HALF, offset, IF_EQUAL, port)],
    KEEP,
]
# All that a host sends, except ESP, WireGuard and gossip. IPv6 must be from or to fd50::/16, which has the overlay.
SENT_UNENCRYPTED = [
    *skip_if(LOAD_HALF, PACKET_TYPE, IF_EQUAL, socket.PACKET_OUTGOING),
    (LOAD_HALF, 0, 0, PROTOCOL),
    (IF_EQUAL, 0, 7, ETH_P_IPV6),
    *[step for offset in (8, 24) for step in ((LOAD_HALF, 0, 0, offset), (IF_EQUAL, 0, 1, 0xFD50), KEEP)],
    SKIP,
    *UNENCRYPTED,
]
# To 10.50.0.0/16, which is the overlay, to a placeholder, or to 192.168.0.0/16, which has the LAN.
FOR_THE_MESH = [
    (LOAD_HALF, 0, 0, 16),
    *[step for network in (0x0A32, 0xC613, 0xC0A8) for step in ((IF_EQUAL, 0, 1, network), KEEP)],
    SKIP,
]
CAFE = "198.18.99"


@dataclass(frozen=True)
class Packet:
    """The beginning of an IP packet."""

    data: bytes
    mac: str = ""  # of its sender

    @property
    def is_ipv6(self) -> bool:
        return self.data[0] >> 4 == 6

    @property
    def ends(self) -> tuple[str, str]:
        if self.is_ipv6:
            source, target = (socket.inet_ntop(socket.AF_INET6, self.data[at : at + 16]) for at in (8, 24))
            return source, target
        return socket.inet_ntoa(self.data[12:16]), socket.inet_ntoa(self.data[16:20])

    @property
    def kind(self) -> str:
        if self.is_ipv6:
            return "ICMPv6" if self.data[6] == socket.IPPROTO_ICMPV6 else "IPv6"
        if self.data[9] == socket.IPPROTO_UDP:
            return f"UDP {int.from_bytes(self.data[22:24], 'big')}"
        return {1: "ICMP", 4: "IPIP", 6: "TCP", 41: "sit", 47: "GRE", 50: "ESP"}.get(self.data[9], "other")

    def __str__(self) -> str:
        return f"{self.kind} {'>'.join(self.ends)}"


def filtered_socket(router: Namespace, program: Program) -> socket.socket:
    """A packet socket on all links of the router."""
    opened = router.open(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETH_P_ALL))
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in program))
    opened.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", len(program), ctypes.addressof(code)))
    return opened


class Tap:
    def __init__(self, router: Namespace, program: Program, links: str = "port") -> None:
        """The links of the hosts' cables begin with "port". Those on which the router itself receives begin with "site"."""
        self.links = links
        self.socket = filtered_socket(router, program)
        self.socket.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 8 << 20)
        list(self.take())  # These came before the filter.

    def take(self) -> Iterator[Packet]:
        """The packets on its links since the last call."""
        with suppress(BlockingIOError):
            while True:
                data, (link, protocol, *_) = self.socket.recvfrom(256)
                if link.startswith(self.links) and protocol == ETH_P_IP:
                    yield Packet(data)

    def close(self) -> None:
        self.socket.close()


class Capture(Tap):
    """All that the hosts send without encryption, in both families and on any NIC towards the router.

    It copies each packet into a ring. A queue would share the packet's memory with the receiving host, which may write
    an Ethernet header over the tunnel's header.
    """

    def __init__(self, router: Namespace, frames: int = 1 << 17) -> None:
        self.router = router
        self.earlier: list[Packet] = []
        self.socket = filtered_socket(router, SENT_UNENCRYPTED)
        size = frames * FRAME_BYTES
        self.socket.setsockopt(SOL_PACKET, PACKET_VERSION, TPACKET_V2)
        self.socket.setsockopt(SOL_PACKET, PACKET_RX_RING, struct.pack("4I", 4096, size // 4096, FRAME_BYTES, frames))
        self.ring, self.position = mmap.mmap(self.socket.fileno(), size), 0

    def discard(self, unwanted: Callable[[Packet], bool]) -> None:
        """Forgets these packets among those that have come so far."""
        self.earlier = [packet for packet in self.take() if not unwanted(packet)]

    def take(self) -> Iterator[Packet]:
        earlier, self.earlier = self.earlier, []
        yield from earlier
        # This lists the links to ignore, because a packet may be from a link that vanished when its host lost power.
        with self.router.entered():
            others = {index for index, name in socket.if_nameindex() if not name.startswith(("port", "pub"))}
        while True:
            at = self.position
            status, length, start, protocol, link, mac = FRAME.unpack_from(self.ring, at)
            if not status & TP_STATUS_USER:
                return
            data = self.ring[at + start : at + start + length]
            self.ring[at : at + 4], self.position = bytes(4), (at + FRAME_BYTES) % len(self.ring)
            if link not in others and socket.ntohs(protocol) in (ETH_P_IP, ETH_P_IPV6):
                yield Packet(data, mac.hex(":"))

    def missed(self) -> int:
        """How many packets have found the ring full since the last call."""
        return int(struct.unpack("II", self.socket.getsockopt(SOL_PACKET, PACKET_STATISTICS, 8))[1])

    def close(self) -> None:
        self.ring.close()
        super().close()


class Network:
    def __init__(self, model: Model) -> None:
        self.model, self.world = model, model.world
        self.router, self.lan = Namespace(), Namespace()
        self.plugged: set[str] = set()
        self.switch_cuts: set[str] = set()
        lan_site = model.nodes[self.world.lan[0]].site if self.world.onecard else ""
        self.lan_base = self.base(lan_site) if lan_site else "192.168.75"
        self.lan_prefix, self.lan_machine = f"{self.lan_base}.0/24", f"{self.lan_base}.250"

        self.router.sysctl({"ipv4/ip_forward": 1, "bridge/bridge-nf-call-iptables": 0})
        lines = ["link set lo up", "route add blackhole default"]
        for site in sorted(set(self.world.sites)):
            mtu = self.world.site_mtu(site)
            lines += [
                f"link add site{site} up address 02:00:00:00:01:0{site} mtu {mtu} type bridge",
                f"addr add {self.base(site)}.1/24 dev site{site} noprefixroute",
                f"addr add {ROUTER6}/64 dev site{site}",
                f"route add {self.base(site)}.0/24 dev site{site} mtu lock {min(mtu, int(self.world.transit or mtu))}",
            ]
        self.router.ip(*lines)
        self.strangers = {
            site: Stranger(self.router, f"site{site}", self.world.site_mtu(site)) for site in set(self.world.sites)
        }
        self.lan.ip("link add lan up address 02:00:00:00:02:00 type bridge", f"addr add {self.lan_machine}/24 dev lan")
        if lan_site:
            size = f"mtu {self.world.site_mtu(lan_site)}"
            self.router.ip(
                f"link add lan up {size} master site{lan_site} type veth peer name eth0 {size} netns {self.lan.path}"
            )
            self.lan.ip("link set eth0 up master lan")

    @contextmanager
    def cafe(self, site: str) -> Iterator[Stranger]:
        """The switch "cafe" has the addresses of that home, a stranger, and a NAT router of its own."""
        gateway, mtu = Namespace(), self.world.site_mtu(site)
        self.router.ip(
            # The router has the address of the cafe's gateway too, and must not answer for it.
            f"link add cafe up arp off mtu {mtu} type bridge",
            f"link add to-gateway up mtu {mtu} master cafe type veth peer name lan mtu {mtu} netns {gateway.path}",
            f"link add site-cafe up type veth peer name eth0 netns {gateway.path}",
            f"addr add {CAFE}.1/24 dev site-cafe",
        )
        gateway.ip(
            *(f"link set {link} up" for link in ("lan", "eth0")),
            f"addr add {self.base(site)}.1/24 dev lan",
            f"addr add {CAFE}.2/24 dev eth0",
            f"route add default via {CAFE}.1",
        )
        gateway.sysctl({"ipv4/ip_forward": 1})
        gateway.nft(
            "table ip nat { chain out { type nat hook postrouting priority 100; oifname eth0 masquerade; };"
            " chain in { type filter hook input priority 0; iifname eth0 drop; }; }"
        )
        yield Stranger(self.router, "cafe", mtu)
        self.router.ip(*(f"link del {link}" for link in ("site-cafe", "to-gateway", "to-cafe", "cafe")))

    def base(self, site: str) -> str:
        if site in self.world.internal:
            return f"172.20.{site}"
        return ("172.31." if site in self.world.nat + self.world.homes else "198.18.") + site

    def address(self, name: str) -> str:
        node = self.model.nodes[name]
        return f"{self.base(node.site)}.{node.number + node.address_changes % 8 * 30}"

    def public(self, name: str) -> str:
        """Empty unless the host is behind 1:1 NAT."""
        node = self.model.nodes[name]
        return f"203.0.113.{node.number + node.public_changes % 8 * 30}" if self.model.has_public_ip(name) else ""

    def possible_addresses(self, name: str) -> list[str]:
        """All that events can give the host, on a NIC or by 1:1 NAT."""
        node = self.model.nodes[name]
        bases = [self.base(node.site), *(["203.0.113"] if self.model.has_public_ip(name) else [])]
        return [f"{base}.{node.number + offset}" for base in bases for offset in (*range(0, 240, 30), 225)]

    def home_address(self, site: str) -> str:
        changes = sum(node.public_changes for node in self.model.nodes.values() if node.site == site)
        return f"198.51.100.{int(site) + changes % 20 * 10}"

    def mac(self, name: str, card: int = 0) -> str:
        return f"02:00:00:0{card}:00:{self.model.nodes[name].number:02}"

    def uplink(self, name: str) -> list[str]:
        """The lines for `ip` that configure the host's card. Without segmentation offload, packets have real sizes."""
        return [
            "link set eth0 up gso_max_segs 1",
            f"addr replace {self.address(name)}/24 dev eth0",
            f"route replace default via {self.base(self.model.nodes[name].site)}.1",
            # Without this route, no IPv6 packet of the overlay could go astray.
            *([f"route replace ::/0 via {ROUTER6} dev eth0"] if self.world.ipv6 else []),
        ]

    def has_second_card(self, name: str) -> bool:
        return name in self.world.lan and not self.world.onecard

    def plug(self, name: str, host: Namespace) -> None:
        node = self.model.nodes[name]
        mtu = self.world.site_mtu(node.site)
        self.router.ip(
            f"link add port-{name} up mtu {mtu} master site{node.site} type veth"
            f" peer name eth0 address {self.mac(name)} mtu {mtu} netns {host.path}"
        )
        self.plugged.add(name)
        self.update_switches()
        host.ip("link set lo up", *self.uplink(name))
        if self.has_second_card(name):
            self.lan.ip(
                f"link add port-{name} up master lan type veth"
                f" peer name eth1 address {self.mac(name, 1)} netns {host.path}"
            )
            host.ip("link set eth1 up", f"addr add {self.lan_base}.{node.number}/24 dev eth1")

    def unplug(self, name: str) -> None:
        self.plugged.remove(name)
        self.switch_cuts = {way for way in self.switch_cuts if way[0] != name}
        # A host that loses power must not go on sending through its public NIC.
        self.router.attempt("ip", "link", "del", f"pub-{name}")
        self.router.ip(f"link del port-{name}")
        if self.has_second_card(name):
            self.lan.ip(f"link del port-{name}")

    def update_switches(self) -> None:
        nodes = self.model.nodes
        cuts = {way for way in self.model.cuts if way[0] in self.plugged and nodes[way[0]].site == nodes[way[1]].site}
        lines = ""
        for way in sorted(cuts ^ self.switch_cuts):
            place = f"dev port-{way[0]} ingress protocol ip pref {nodes[way[1]].number}"
            if way in cuts:
                lines += f"qdisc replace dev port-{way[0]} clsact\n"
                lines += f"filter add {place} flower dst_mac {self.mac(way[1])} action drop\n"
            else:
                lines += f"filter del {place}\n"
        if lines:
            self.router.run("tc", "-batch", "-", text=lines)
        self.switch_cuts = cuts

    def forward_rules(self) -> Iterator[str]:
        for way in sorted(self.model.cuts):
            yield f"ip saddr {self.address(way[0])} ip daddr {self.address(way[1])} {self.world.cutby}"
        yield 'iifname "pub-*" drop'
        for home in self.world.homes:
            yield f"iifname site{home} ip protocol != {{ 1, 6, 17 }} drop"
        kind, _, site = self.model.filter.partition("@")
        if FILTERS[kind]:
            yield from (f'{side} "site{site or "*"}" {FILTERS[kind]} drop' for side in ("iifname", "oifname"))
        if self.world.loss:
            yield f"numgen random mod 100 < {self.world.loss} drop"

    def update(self, *more_forward_rules: str) -> None:
        """Makes router and switches follow the model."""
        # Other networks cannot use private addresses, and a cloud does not translate between its own hosts.
        early, inward, outward = [f"ip daddr {PRIVATE} drop"], [], []
        for name, node in self.model.nodes.items():
            if public := self.public(name):
                early.append(f"iifname site{node.site} ip daddr {public} drop")
                inward.append(f"ip daddr {public} dnat to {self.address(name)}")
                outward.append(f"ip saddr {self.address(name)} snat to {public}")
            elif name in self.world.private:
                outward.append(f"ip saddr {self.address(name)} snat to {NAT_GATEWAY}")
        for site in self.world.homes:
            outward.append(f"iifname site{site} snat to {self.home_address(site)} fully-random")
        chains = {
            "filter hook prerouting priority -300": early,
            "nat hook prerouting priority -100": inward,
            "filter hook forward priority 0": [*self.forward_rules(), *more_forward_rules],
            "nat hook postrouting priority 100": outward,
            "filter hook output priority 0": ["ip protocol icmp drop"] if self.world.icmp == "0" else [],
        }
        lines = ["flush ruleset", "table ip lab {"]
        for number, (hook, rules) in enumerate(chains.items()):
            lines += [f"chain c{number} {{ type {hook};", *rules, "}"]
        self.router.nft("\n".join([*lines, "}"]))
        if self.world.homes:
            self.router.sysctl({f"netfilter/nf_conntrack_udp_timeout{kind}": 30 for kind in ("", "_stream")})
        self.update_switches()

    def forget_translations(self, name: str) -> None:
        """A cloud's 1:1 NAT has no state. This router has, and would keep using the former address."""
        if public := self.public(name):
            for direction in "orig", "reply":
                self.router.attempt("conntrack", "-D", f"--{direction}-dst", public)
                self.router.attempt("conntrack", "-D", f"--{direction}-src", self.address(name))
