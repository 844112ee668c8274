"""Finds the readable packets in a capture, and the two hosts of each. Nothing here asks an agent."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from ipaddress import ip_address, ip_network

from .mesh import Mesh
from .model import Mode, Model
from .network import Packet
from .servers import public_network
from .strangers import INTRUSION
from .traffic import MARK

TUNNELS = ("IPIP", "GRE", "sit", "UDP 5117")
NAT_TEST = b"onlink NAT test"
PRIVATE_RANGES = [ip_network(one) for one in ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16")]


@dataclass(frozen=True)
class Sighting:
    packet: Packet
    sender: str  # empty if no host has that address
    receiver: str  # the same

    @property
    def way(self) -> str:
        return self.sender + self.receiver

    @property
    def has_payload(self) -> bool:
        return MARK in self.packet.data

    def __str__(self) -> str:
        content = f" ({Packet(self.packet.data[20:])})" if self.packet.kind == "IPIP" else ""
        payload = " with payload" if self.has_payload else ""
        return f"{self.sender or 'a host'} has sent {self.packet}{content}{payload}"


def is_bare(packet: Packet) -> bool:
    """Whether it is a packet of the overlay outside of any tunnel."""
    return any(end.startswith(("10.50.", "fd50:")) for end in packet.ends)


def is_readable(packet: Packet) -> bool:
    # A host's firewall may reject a stranger's datagram. That ICMP error shows only what the stranger has sent.
    rejection = packet.kind in ("ICMP", "ICMPv6") and packet.data.endswith(INTRUSION)
    return MARK in packet.data or packet.kind in TUNNELS or (is_bare(packet) and not rejection)


def owners(mesh: Mesh) -> dict[str, str]:
    """The host of each MAC address, of each underlay address that it can get, and of each subnet that it has had."""
    for host in mesh.hosts.values():
        mesh.subnet_owners |= {str(subnet[0]): host.name for subnet in host.subnets[:1]}
    found = dict(mesh.subnet_owners)
    for name in mesh.model.nodes:
        found |= dict.fromkeys([mesh.network.mac(name), *mesh.network.possible_addresses(name)], name)
    # The address on a public NIC stays without an owner for this version, so any plain text from it counts as a leak.
    found |= {f"{public_network(host)}.2": host.name for host in mesh.hosts.values() if host.node.release}
    return found


def sightings(mesh: Mesh, packets: Iterable[Packet]) -> Iterator[Sighting]:
    """One for each sort of readable packet."""
    known = owners(mesh)

    def owner(address: str) -> str:
        return known.get(address) or known.get(address.rpartition(".")[0] + ".0", "")

    readable = {(one.mac, one.ends, one.kind, MARK in one.data): one for one in packets if is_readable(one)}
    for packet in readable.values():
        yield Sighting(packet, known.get(packet.mac) or owner(packet.ends[0]), owner(packet.ends[1]))


def is_forbidden(model: Model, seen: Sighting) -> bool:
    """A packet that is not known to stay between two private addresses counts as public."""
    if model.world.encrypt == "auto" and seen.sender and model.nodes[seen.sender].release:
        # No peer can keep the last release from sending plain text. The check `modes` demands that it ends.
        return False
    if seen.sender and model.nodes[seen.sender].upgraded and seen.packet.data.endswith(NAT_TEST):
        # Until its upgrade ends, a member tests a joining host as the last release does. That packet has no traffic.
        return False
    # Direct routes carry only IPv4.
    if not (seen.sender and seen.receiver) or seen.packet.is_ipv6:
        return True
    target = ip_address(seen.packet.ends[1])
    public = model.is_public(seen.sender, seen.receiver) or not any(target in one for one in PRIVATE_RANGES)
    return Mode.REQUIRE in (model.wish(seen.sender, public), model.wish(seen.receiver, public))
