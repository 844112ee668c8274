"""The dimensions of a world. All values are text, and an empty one means "no"."""

import re
from dataclasses import dataclass, field, fields
from string import ascii_lowercase

FILTERS = {
    "open": "",
    "noipip": "ip protocol 4",
    "noesp": "ip protocol { 47, 50 }",
    "tcpudp": "ip protocol != { 6, 17 }",
}
FILTER_FORM = f"({'|'.join(FILTERS)})(@[1-9])?"


def dimension(text: str, share: float, values: str = "1", default: str = "", form: str = "") -> str:
    """A seed picks one of the values in that share of the worlds. By hand, all that matches `form` is valid too."""
    return field(default=default, metadata={"text": text, "share": share, "values": values.split(), "form": form})


@dataclass(frozen=True)
class World:
    """A seed picks in this order, and leaves out a value that does not fit the earlier ones."""

    sites: str = dimension("the network of each host a, b, ...", 0.7, "1123 1223 1122", "1234", "[1-9]{2,6}")
    release: str = dimension("the last release, which the hosts in `old` run", 0.3, "0.8.0")
    old: str = dimension("the hosts with that release", 0.5, "c d", "b", "[b-f]+")
    nat: str = dimension("the networks behind 1:1 NAT", 0.5, "1 2 12 23", form="[1-9]+")
    private: str = dimension("hosts there behind a NAT gateway, with public-ip: none", 0.9, "b c d", form="[b-f]+")
    mtu: str = dimension(
        "of the networks 1, 2, ...", 0.45, "9000,9000 1500,1450,9000 1460,9001,1400", form=r"\d{4}(,\d{4})*"
    )
    transit: str = dimension("the MTU between the networks", 0.2, "1500 1420", form=r"\d{4}")
    icmp: str = dimension("whether the router sends ICMP errors", 0.25, "0", "1")
    loss: str = dimension("the percentage of packets that the router loses", 0.15, "1 3 5", form=r"\d\d?")
    encrypt: str = dimension("the setting; no host names auto", 0.5, "off off prefer require require", "auto")
    homes: str = dimension("the networks behind a home router", 0.5, "2 3 23 34 234", form="[2-9]+")
    internal: str = dimension(
        "the networks with private addresses and no NAT", 0.8, "1 1 2 12 12 13 23 34 123 1234", form="[1-9]+"
    )
    ipv6: str = dimension("hosts have IPv6 subnets too", 0.6)
    net: str = dimension(
        "what the router drops, or only @NETWORK", 0.55, "noipip noesp tcpudp tcpudp@2", "open", FILTER_FORM
    )
    cuts: str = dimension("pairs without a path from the start", 0.25, "bc bd cd bd,cd", form="[a-f]{2}(,[a-f]{2})*")
    cutby: str = dimension("how the router cuts a path", 0.5, "reject", "drop")
    lan: str = dimension("the hosts that offer a LAN", 0.4, "c bd bd", form="[a-f]+")
    onecard: str = dimension("the LAN is the network of the gateway's only card", 0.5)
    direct: str = dimension("direct: auto", 0.5)
    firewall: str = dimension("the rules on each host; see firewalls.py", 0.75, "iptables nft firewalld stateful")
    strict: str = dimension("rp_filter 1 on all links, or only on tunl0", 0.4, form="tunl0")
    brnetfilter: str = dimension("bridged packets pass the firewall, as with Docker and Kubernetes", 0.4)
    grants: str = dimension("the mesh has an authority", 0.2)
    subnets: str = dimension("who chooses the subnets", 0.35, "auto", "fixed")
    flags: str = dimension(
        "more settings for all hosts",
        0.45,
        "wireguard=always wireguard=always udp=always links=per-peer links=per-peer,mode=gre",
        form="[a-z-]+=[^,]+(,[a-z-]+=[^,]+)*",
    )
    public: str = dimension(
        "hosts with the default route on a public card, and a table for the node IP", 0.15, "a b c", form="[a-f]+"
    )
    stock: str = dimension("hosts whose firewall rejects all but replies", 0.5, "a b c", form="[a-f]+")
    rules: str = dimension("enforced access rules; the seed of their list", 0.4, "1 2 3 4 5 6 7 8 9", form=r"\d+")
    routers: str = dimension("hosts that another program has made routers", 0.4, "a b bc", form="[a-f]+")

    def hosts(self) -> dict[str, str]:
        """The site of each host."""
        return dict(zip(ascii_lowercase, self.sites, strict=False))

    def settings(self) -> dict[str, str]:
        return dict(flag.split("=", 1) for flag in self.flags.split(",") if flag)

    def site_mtu(self, site: str) -> int:
        return int(dict(enumerate(self.mtu.split(","), 1)).get(int(site)) or 1500)

    def allows_public_card(self, name: str) -> bool:
        return not (self.direct or name in self.private + self.lan or self.hosts().get(name, "0") in self.homes)

    def allows_stock(self, name: str) -> bool:
        """The tester's model of the access rules knows no such firewall."""
        return not (self.firewall or self.direct or self.rules)

    def words(self) -> list[str]:
        return [
            f"{one.name}={getattr(self, one.name)}" for one in fields(self) if getattr(self, one.name) != one.default
        ]

    def objection(self) -> str | None:
        """Why the documentation promises nothing for this world."""
        for one in fields(self):
            value = getattr(self, one.name)
            known = value in (one.default, *one.metadata["values"])
            if not known and not (value and re.fullmatch(one.metadata["form"], value)):
                return f"{one.name} cannot be '{value}'"
        sites = self.hosts()
        named = self.old + self.private + self.lan + self.cuts + self.public + self.stock + self.routers
        if set(named) - {",", *sites}:
            return "a dimension names a host that `sites` lacks"
        public = {
            site for name, site in sites.items() if site not in self.homes + self.internal and name not in self.private
        }
        rules = {
            "a public card needs a plain host": not all(map(self.allows_public_card, self.public)),
            "a stock firewall must be the only one": not all(map(self.allows_stock, self.stock)),
            "old needs release": self.old != "b" and not self.release,
            "a private host needs nat": any(sites[name] not in self.nat for name in self.private),
            "a home needs a network of its own, without the first host": set(self.homes) - set(self.sites)
            or set(self.homes) & {*self.nat, self.sites[0]},
            "homes and private hosts may lack a common helper": self.homes and self.private,
            "an internal network has no NAT": set(self.internal) & set(self.nat + self.homes),
            "a NAT gateway does not lead to an internal network": self.internal and self.private,
            "NAT needs a first host with a public address": self.nat + self.homes and self.sites[0] in self.internal,
            "a host behind 1:1 NAT learns its address only from a public host in another network": any(
                site in self.nat and name not in "a" + self.private and public == {site} for name, site in sites.items()
            ),
            "accept-lans excludes direct": self.lan and self.direct,
            "onecard needs gateways in one network without NAT": self.onecard
            and (len({sites[name] for name in self.lan}) != 1 or sites[self.lan[0]] in self.nat + self.homes),
        }
        return next((text for text, broken in rules.items() if broken), None)
