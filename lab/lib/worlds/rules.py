"""Access rules as docs/access.md describes them. This model shares no code with the agent."""

from dataclasses import dataclass
from fnmatch import fnmatchcase
from ipaddress import ip_address, ip_network
from random import Random

from .traffic import PORTS

RULED_PORTS = range(7001, 7005)
INTRUDER_PORT = 9999


@dataclass(frozen=True)
class End:
    host: str  # empty for a machine in a LAN
    address: str

    def fits(self, word: str) -> bool:
        if "/" in word:
            return ip_address(self.address) in ip_network(word)
        return bool(self.host) and fnmatchcase(self.host, word)


def pick(seed: str, lan: str) -> list[str]:
    """The list of all hosts. It admits the packets of the other checks, so that it hides none of their findings."""
    rules = [f"*:{port}{to}" for port in ("icmp", f"tcp/{PORTS[0]}-{PORTS[-1]}") for to in ("", f"@{lan}")]
    rules += [f"{anybody}:udp/{INTRUDER_PORT}" for anybody in ("0.0.0.0/0", "::/0")]
    dice = Random(f"{seed} rules")
    for _ in range(14):
        number, names = dice.randint(2, 6), ["*", *"abcde", "b*", "*c", "*d*"]
        prefixes = dice.choice([[f"10.50.{number}.2/32", "10.50.0.0/22", lan], [f"fd50:0:0:{number}00::/64"]])
        first, last = sorted(dice.choices(RULED_PORTS, k=2))
        ports = [f"{protocol}/{span}" for protocol in ("tcp", "udp") for span in (first, f"{first}-{last}")]
        source, target = dice.choice(names + prefixes), dice.choice(names + prefixes + ["", lan] * ("." in prefixes[0]))
        rules.append(f"{source}:{dice.choice(ports + ['all'] * (source != '*'))}{target and '@'}{target}")
    return rules


def allow(rules: list[str], sender: End, receiver: End, protocol: str, port: int) -> bool:
    for rule in rules:
        start, _, target = rule.partition("@")
        source, _, service = start.rpartition(":")
        kind, _, span = service.partition("/")
        served = kind == "all" or (kind == protocol and int(span.split("-")[0]) <= port <= int(span.split("-")[-1]))
        if served and sender.fits(source) and receiver.fits(target or "*"):
            return True
    return False
