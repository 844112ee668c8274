"""Saves a firewall as an operator does, and loads it again."""

import re
import socket
import struct
from functools import cache
from ipaddress import ip_network

from .system import Namespace

NETLINK_NETFILTER, NFT_MSG_GETGEN, NLM_F_REQUEST = 12, 0xA10, 1


def generation(net: Namespace) -> bytes:
    """Changes with each change of the rules."""
    with net.open(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as kernel:
        kernel.send(struct.pack("IHHII4x", 20, NFT_MSG_GETGEN, NLM_F_REQUEST, 1, 0))
        return kernel.recv(4096)[24:28]


def ruleset(net: Namespace, extensions: bool = True) -> str:
    text = net.run("nft", "list", "ruleset", env={} if extensions else {"XTABLES_LIBDIR": "/nonexistent"})
    return re.sub(r"packets \d+ bytes \d+", "packets 0 bytes 0", text)


def bounds(element: str) -> list[int]:
    """The first and last value of a number, an address, a prefix or a range."""
    first, last = element.split("-")[0], element.split("-")[-1]
    if "." in element or ":" in element:
        return [int(ip_network(first)[0]), int(ip_network(last)[-1])]
    return [int(first, 0), int(last, 0)]


def canonical(elements: str) -> str:
    """nft prints the elements of a set in any order and base, and may join adjacent ranges."""
    words = sorted(re.split(r",\s+", elements))
    try:
        ranges = sorted(map(bounds, words))
    except ValueError:
        return str(words)
    joined = ranges[:1]
    for first, last in ranges[1:]:
        if first == joined[-1][1] + 1:
            joined[-1][1] = last
        else:
            joined.append([first, last])
    return str(joined)


def statements(listing: str) -> set[str]:
    """Leaves out the elements that packets add to sets, since they come and go."""
    listing = re.sub(r"elements = \{[^{}]* (expires|timeout) [^{}]*\}", "", listing)
    listing = re.sub(r"\{ ([^{}]*) \}", lambda found: canonical(found[1]), listing)
    listing = listing.replace("related,established", "established,related")  # the order of iptables, and of nft
    return {line.strip() for line in listing.splitlines() if not line.strip().startswith("#")}


@cache
def reload_fault(scratch: Namespace, saved: str, meant: str) -> str:
    """Loads a saved ruleset where no link of the mesh exists, as at a boot."""
    done = scratch.attempt("nft", "-f", "-", text="flush ruleset\n" + saved)
    if done.returncode:
        return "does not load: " + " ".join(done.stderr.partition("Error:")[2].partition("^")[0].split())
    before, after = statements(meant), statements(ruleset(scratch))
    return "" if before == after else f"loads {sorted(after - before)} in place of {sorted(before - after)}"


@cache
def fault_at(host: Namespace, scratch: Namespace, _generation: bytes, uses_iptables: bool) -> str:
    """nft is slow, so each generation is judged once."""
    meant = ruleset(host)
    if wrong := reload_fault(scratch, meant, meant):
        return f"the saved ruleset {wrong}"
    if uses_iptables:
        listing = host.attempt("iptables-nft", "-S")
        return "" if "-P FORWARD DROP" in listing.stdout else "iptables cannot read its table"
    bare = ruleset(host, extensions=False)
    if statements(bare) != statements(meant) and (wrong := reload_fault(scratch, bare, meant)):
        return f"the ruleset that is saved without iptables {wrong}"
    return ""


def fault(host: Namespace, scratch: Namespace, uses_iptables: bool) -> str:
    """What is wrong with the host's saved firewall, if anything. Listings of different generations prove nothing."""
    for _ in range(10):
        before = generation(host)
        wrong = fault_at(host, scratch, before, uses_iptables)
        if not wrong or generation(host) == before:
            return wrong
    return "the rules keep changing"
