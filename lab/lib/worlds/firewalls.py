"""The hosts' own firewalls, opened as docs/firewalls.md says."""

from .system import Namespace
from .traffic import PORTS

MESH_LINKS = ("tunl0", "ol-*", "mybr0")


def from_mesh(rule: str) -> str:
    return "\n".join(f'iifname "{link}" {rule}' for link in MESH_LINKS)


def openings(states: str) -> str:
    return f"""
        ct state established,related accept
        ct state invalid counter drop
        iifname "lo" accept
        meta l4proto {{ icmp, ipv6-icmp }} accept
        iifname "eth0" tcp dport 5114 ct state {states} accept
        iifname "eth0" udp dport {{ 5114, 5117, 5118 }} ct state {states} accept
        iifname "eth0" meta l4proto {{ 4, 41, 47, 50 }} ct state {states} accept
        {from_mesh(f"udp dport {{ 5116, 5119 }} ct state {states} accept")}
        tcp dport {PORTS[0]}-{PORTS[-1]} accept"""


RULES = {
    # Plain nftables with the names of iptables, as iptables-restore-translate writes them.
    "nft": """
        table ip filter { chain FORWARD { type filter hook forward priority 0; policy drop; }; }
        table ip6 filter { chain FORWARD { type filter hook forward priority 0; policy drop; }; }""",
    # It accepts no packet that connection tracking has skipped.
    "stateful": f"""
        table inet host {{
            chain input {{
                type filter hook input priority 0; policy drop;
                {openings("new")}
                {from_mesh("tcp dport 5114 accept")}
            }}
        }}""",
    # The effect of firewalld's defaults after --open-firewall.
    "firewalld": f"""
        table inet firewalld {{
            chain filter_PREROUTING {{
                type filter hook prerouting priority 10;
                icmpv6 type {{ nd-router-advert, nd-neighbor-solicit }} accept
                meta nfproto ipv6 fib saddr . mark . iif oif missing counter drop
            }}
            chain filter_INPUT {{
                type filter hook input priority 10;
                {openings("new,untracked")}
                counter reject with icmpx admin-prohibited
            }}
            chain filter_FORWARD {{
                type filter hook forward priority 10;
                ct state established,related accept
                ct status dnat accept
                ct state invalid counter drop
                {from_mesh("accept")}
                counter reject with icmpx admin-prohibited
            }}
        }}""",
}


def load(kind: str, host: Namespace) -> None:
    if kind == "iptables":  # Docker's policy
        for program in "iptables-nft", "ip6tables-nft":
            host.run(program, "-N", "DOCKER-USER")
            host.run(program, "-P", "FORWARD", "DROP")
    elif kind:
        host.nft(RULES[kind])
