"""The cases for firewalls: three kinds of blocking rule, in each hook and table of both programs."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from itertools import product

from worlds.system import Stop

from .pair import FORBIDDEN, OUTSIDE, Pair, connection, exchange
from .user import expect, explain, follow, is_healthy, mend, run

HOOKS = ("prerouting", "input", "forward", "output", "postrouting")
TABLES = {
    "raw": ("prerouting", "output"),
    "mangle": HOOKS,
    "filter": ("input", "forward", "output"),
    "security": ("input", "forward", "output"),
}
RESOLVER = "169.254.114.53"

# Each rule is given for iptables and for nft. A rule with "ip" or "ip6" is only for that family.
RULES = {
    "closed": [],
    "stateful": [
        ("-m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT", "ct state related,established accept"),
        ("-p tcp --dport 22 -j ACCEPT", "tcp dport 22 accept"),
        ("-p udp --sport 123 -j ACCEPT", "udp sport 123 accept"),
        ("-j DROP", "drop"),
    ],
    "private sources": [
        ("-s 10.0.0.0/8,172.16.0.0/12 -j DROP", "ip saddr { 10.0.0.0/8, 172.16.0.0/12 } drop"),
        ("-s fc00::/7 -j DROP", "ip6 saddr fc00::/7 drop"),
    ],
}
FIRST = [
    ("-p ipv6-icmp -j ACCEPT", "meta l4proto ipv6-icmp accept"),
    (f"-d {FORBIDDEN} -j DROP", f"ip daddr {FORBIDDEN} drop"),
]


@dataclass(frozen=True)
class Chain:
    """With the program nft, a table of the family ip has the names that iptables-restore-translate writes."""

    program: str
    family: str
    table: str
    hook: str
    priority: int = 0

    @property
    def name(self) -> str:
        return self.hook.upper() if self.family == "ip" else self.hook

    def __str__(self) -> str:
        return f"{self.program}: {self.family} {self.table} {self.name}"

    def load(self, pair: Pair, kind: str) -> None:
        rules, policy = FIRST + RULES[kind], "drop" if kind == "closed" else "accept"
        if self.program == "nft":
            lines = "; ".join(rule for _, rule in rules if self.family == "inet" or not rule.startswith("ip6 "))
            head = f"type filter hook {self.hook} priority {self.priority}; policy {policy}"
            # A set shows that nft has written the table.
            marker = "tcp dport { 23, 25 } drop"
            pair.a.net.nft(
                f"table {self.family} {self.table} {{ chain {self.name} {{ {head}; {marker}; {lines}; }}; }}"
            )
            return
        for program, other in (("iptables", "ip6 "), ("ip6tables", "ip "))[: 1 + pair.set_up.ipv6]:
            added = "".join(f"-A {self.name} {rule}\n" for rule, nft in rules if not nft.startswith(other))
            text = f"*{self.table}\n:{self.name} {policy.upper()}\n{added}COMMIT\n"
            pair.a.net.run(f"{program}-restore", "--noflush", text=text)

    def check_saved(self, pair: Pair) -> None:
        """The program that manages the table must still be able to save it."""
        if self.program == "iptables":
            pair.a.net.run("iptables", "-t", self.table, "-S")
        elif "xt " in (listed := pair.a.net.run("nft", "list", "table", self.family, self.table)):
            raise Stop(f"nft cannot save the table: {listed}")


def remove_firewall(pair: Pair) -> None:
    tables = [f"{family} {name}" for family in ("ip", "ip6", "inet") for name in (*TABLES, "nat", "own", "early")]
    pair.a.net.nft("\n".join(f"table {table}; delete table {table}" for table in tables))


CHAINS = [
    *(Chain("iptables", "ip", table, hook) for table, hooks in TABLES.items() for hook in hooks),
    *(Chain("nft", "inet", "own", hook) for hook in HOOKS),
    *(Chain("nft", "inet", "early", hook, -300) for hook in TABLES["raw"]),
    *(Chain("nft", "ip", "filter", hook) for hook in TABLES["filter"]),
]


def blocked(chain: Chain, kind: str) -> Callable[[Pair], str]:
    def case(pair: Pair) -> str:
        chain.load(pair, kind)
        inbound = chain.hook in ("prerouting", "input")
        before = pair.strangers(inbound)
        # After routing, no rule of iptables can tell the packets of peers from those of strangers.
        result = (explain if chain.hook == "postrouting" else mend)(pair, f"{chain.table} {chain.name}")
        if (after := pair.strangers(inbound)) != before:
            raise Stop(f"the commands change other connections: {after ^ before}")
        chain.check_saved(pair)
        return result

    return case


def masquerade(program: str) -> Callable[[Pair], str]:
    def case(pair: Pair) -> str:
        subnet = pair.a.subnets[0]
        if program == "iptables":
            pair.a.net.run("iptables", "-t", "nat", "-A", "POSTROUTING", "-s", subnet, "-j", "MASQUERADE")
        else:
            rule = f"type nat hook postrouting priority 100; iifname {pair.a.bridge} ip saddr {subnet} masquerade"
            pair.a.net.nft(f"table ip own {{ chain out {{ {rule}; }}; }}")
        if pair.a.kind == "auto":
            expect("Onlink's masquerading does not keep the sources", pair, lambda: is_healthy(pair))
            return "no problem"
        result = mend(pair, "replaces them")
        if connection(pair.a.box, pair.router, OUTSIDE) != "172.16.0.1":
            raise Stop("the command has ended the masquerading to the outside")
        return result

    return case


def docker(pair: Pair) -> str:
    """Docker 28 writes these rules for a network with the node's subnet."""
    bridge = pair.a.bridge
    rules = f"""*filter
:DOCKER-USER -
:DOCKER -
-A FORWARD -j DOCKER-USER
-A FORWARD -o {bridge} -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A FORWARD -o {bridge} -j DOCKER
-A DOCKER ! -i {bridge} -o {bridge} -j DROP
COMMIT
"""
    programs = ("iptables", "ip6tables")[: 1 + pair.set_up.ipv6]
    for program in programs:
        pair.a.net.run(f"{program}-restore", "--noflush", text=rules)
    result = mend(pair, "filter DOCKER")
    if not all("tunl0" in pair.a.net.run(program, "-S", "DOCKER-USER") for program in programs):
        raise Stop("the new rules are not in DOCKER-USER, so a restart of Docker would put its own before them")
    if "to the workload" in pair.strangers(inbound=False):
        raise Stop("the commands admit strangers")
    return result


def talks_through(pair: Pair, link: str) -> bool:
    return pair.uses(link) and pair.workloads_talk()


def ports(chains: tuple[Chain, Chain], kind: str) -> Callable[[Pair], str]:
    """Doctor's commands must open the ports that traffic does not need yet, in both directions."""

    def case(pair: Pair) -> str:
        a, b, done = pair.a, pair.b, list[str]()
        for chain in chains:
            chain.load(pair, kind)
        flags = ["--http=node-ip:5125", *(["--bridge=mybr0", "--dns=true", "--dhcp=true"] if a.kind == "auto" else [])]
        run(pair, [one for one in a.doctor(*flags) if one["code"].startswith("firewall")], done)
        follow(pair, done)
        passing = {"metrics": bool(connection(pair.router, a.net, a.node_ip, port=5125))}
        if a.kind == "auto":
            a.net.ip(f"address replace {RESOLVER} dev lo")
            own, peer = (host.address(host.subnets[0], 0) for host in (a, b))
            passing |= {
                "DNS from a workload": exchange(a.box, a.net, RESOLVER, 53),
                "DNS from the peer": exchange(b.net, a.net, own, 53),
                "DNS to the peer": kind == "closed" or exchange(a.net, b.net, peer, 53),
                "DHCP": exchange(a.box, a.net, a.address(a.subnets[0], 1), 67, 68),
            }
        if closed := [name for name, passes in passing.items() if not passes]:
            raise Stop(f"still closed after {done}: {closed}")
        for link, dropped in ("ol-u", "ip protocol 4"), ("ol-wg", "udp dport 5117"):
            b.net.nft(
                f"table ip network {{ chain path {{ type filter hook prerouting priority -400; {dropped} drop; }}; }}"
            )
            expect(f"the pair does not move to {link}", pair, partial(talks_through, pair, link))
        b.net.nft("delete table ip network")
        return f"cured by {len(done)}"

    return case


CASES = {f"{chain}, {kind}": blocked(chain, kind) for chain, kind in product(CHAINS, RULES)}
CASES |= {f"{program}: masquerading": masquerade(program) for program in ("iptables", "nft")}
CASES["Docker 28"] = docker
# These come last, because the pair returns to IPIP only after minutes.
LAST = {
    f"{program}: all ports, {kind}": ports((Chain(program, *names, "input"), Chain(program, *names, "output")), kind)
    for program, names in (("iptables", ("ip", "filter")), ("nft", ("inet", "own")))
    for kind in ("closed", "stateful")
}
