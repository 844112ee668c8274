"""The mesh as the documentation describes it. Nothing here depends on the result of a run."""

from dataclasses import dataclass
from enum import IntEnum
from itertools import combinations
from string import ascii_lowercase

from .world import World


class Mode(IntEnum):
    """Whether a pair encrypts. A higher value is stricter."""

    PLAIN = 0
    PREFER = 1
    REQUIRE = 2


@dataclass
class Node:
    name: str
    site: str
    release: str = ""  # empty for the version under test
    ephemeral: bool = False
    upgraded: bool = False  # It has run that release.
    on: bool = True
    member: bool = True
    missed: bool = False  # dead, and not forgotten
    scrapped: bool = False  # never returns
    stopped: bool = False  # its agent
    deaf: bool = False  # its gossip port is closed
    public_card: bool = False  # See servers.py.
    stock: bool = False  # See servers.py.
    heir_of: int = 0  # the number of the dead host whose subnet it has
    follows_public_ip: bool = True
    address_changes: int = 0
    public_changes: int = 0

    @property
    def number(self) -> int:
        return ascii_lowercase.index(self.name) + 2

    @property
    def live(self) -> bool:
        return self.on and self.member


class Model:
    def __init__(self, world: World) -> None:
        self.world = world
        self.nodes: dict[str, Node] = {}
        for name, site in world.hosts().items():
            release = world.release if name in world.old else ""
            self.nodes[name] = Node(name, site, release, follows_public_ip=name != "a")
            self.nodes[name].public_card, self.nodes[name].stock = name in world.public, name in world.stock
        self.cuts = {way for pair in world.cuts.split(",") if pair for way in (pair, pair[::-1])}
        self.filter = world.net
        self.rotations = 0

    def add(self, site: str, ephemeral: bool) -> None:
        name = ascii_lowercase[len(self.nodes)]
        self.nodes[name] = Node(name, site, ephemeral=ephemeral)

    def live(self) -> list[str]:
        return [name for name, node in self.nodes.items() if node.live]

    def has_public_ip(self, name: str) -> bool:
        return self.nodes[name].site in self.world.nat and name not in self.world.private

    def at_home(self, name: str) -> bool:
        return self.nodes[name].site in self.world.homes

    def is_public(self, a: str, b: str) -> bool:
        """Whether either host has a public address on its NIC, or NAT lies between the two."""
        world, sites = self.world, {self.nodes[name].site for name in (a, b)}
        if sites - set(world.nat + world.homes + world.internal):
            return True
        return len(sites) > 1 and not sites.isdisjoint(world.nat + world.homes)

    def wish(self, name: str, public: bool) -> Mode:
        """The least that the host asks of a public or of a private pair."""
        node = self.nodes[name]
        if self.world.encrypt != "auto":
            return {"off": Mode.PLAIN, "prefer": Mode.PREFER, "require": Mode.REQUIRE}[self.world.encrypt]
        # The default of the last release is off.
        if node.release or not public:
            return Mode.PLAIN
        # An upgraded host soon requires encryption too, but a backup can take it back to the time before that.
        return Mode.PREFER if node.upgraded else Mode.REQUIRE

    def mode(self, a: str, b: str) -> Mode:
        return max(self.wish(name, self.is_public(a, b)) for name in (a, b))

    def encrypts(self, name: str) -> bool:
        """Whether the host has IPsec to do with a live peer."""
        unable = self.world.encrypt == "auto" and self.nodes[name].release
        return not unable and any(self.mode(name, peer) for peer in self.live() if peer != name)

    def is_unfiltered(self, a: str, b: str) -> bool:
        """Whether the path between the two passes every protocol."""
        sites = {self.nodes[name].site for name in (a, b)}
        kind, _, site = self.filter.partition("@")
        filtered = kind != "open" and (not site or site in sites)
        return self.adjacent(a, b) and (len(sites) == 1 or not (filtered or self.at_home(a) or self.at_home(b)))

    def in_lan(self, name: str) -> bool:
        """Whether the node IP is in the offered LAN."""
        return bool(self.world.onecard) and self.nodes[name].site == self.nodes[self.world.lan[0]].site

    def needs_fresh_invitation(self, name: str) -> bool:
        """It must name the host's private network, or the gateway of the LAN that the host is in."""
        return self.nodes[name].site in self.world.nat + self.world.homes or self.in_lan(name)

    def adjacent(self, a: str, b: str) -> bool:
        if a == b or {a + b, b + a} & self.cuts:
            return False
        if self.nodes[a].site == self.nodes[b].site:
            return True
        if self.at_home(a) or self.at_home(b):
            return not (self.at_home(a) and self.at_home(b))
        return not {a, b} & set(self.world.private)

    def neighbours(self, name: str) -> list[str]:
        return [other for other in self.live() if self.adjacent(name, other)]

    def inviters(self, name: str) -> list[str]:
        public = [other for other in self.neighbours(name) if not (other in self.world.private or self.at_home(other))]
        nodes = [self.nodes[other] for other in public]
        # docs/nat.md: a host learns of its NAT from a member with a public address.
        if self.nodes[name].site in self.world.nat + self.world.homes:
            nodes = [node for node in nodes if node.site not in self.world.internal]
        return [node.name for node in nodes if not (node.stopped or node.ephemeral)]

    def relays(self, a: str, b: str) -> list[str]:
        """The hosts that must be able to carry the traffic of this pair."""
        if self.adjacent(a, b):
            return []
        able = [name for name in self.neighbours(a) if not self.at_home(name)]
        return [name for name in able if self.adjacent(name, b)]

    def possible_relays(self, a: str, b: str) -> list[str]:
        """Those that may do so. WireGuard passes a NAT gateway, so a private host can have more neighbours."""
        if self.adjacent(a, b) or not self.world.private:
            return self.relays(a, b)
        others = [name for name in self.live() if name not in (a, b)]
        return [name for name in others if not {a + name, name + a, b + name, name + b} & self.cuts]

    def whole(self) -> bool:
        """Whether all live hosts must reach each other."""
        live = self.live()
        connected = all(self.adjacent(a, b) or self.relays(a, b) for a, b in combinations(live, 2))
        return len(live) > 1 and connected

    def can_form(self) -> bool:
        return self.whole() and all(any(by < name for by in self.inviters(name)) for name in self.live()[1:])
