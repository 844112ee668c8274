"""The promises of the documentation. Each check yields what contradicts one, in words that do not change over time."""

import re
import socket
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass, field
from itertools import permutations
from random import Random

from . import knocks, readable, saved
from .events import VERDICT_SECONDS, Event
from .host import Host
from .mesh import Mesh
from .model import Mode
from .network import FIRST_FRAGMENTS, KEEP, UNENCRYPTED, Capture, Packet, Tap
from .rules import INTRUDER_PORT, RULED_PORTS
from .strangers import INTRUSION, datagram
from .system import read, within
from .traffic import MARK, PORTS, Flow, full_size_failures, tcp_failures

SETTLE_SECONDS = 60
LONGEST_TCP_PAUSE = 125
INNER_FLOWS = 60
MOVE_SECONDS = 2
PROBE_ECN = 1
WORKLOAD_OVERHEAD = 60  # A new workload network has the MTU 1440 on a link with 1500.
KNOCKS = 40  # of each verdict


@dataclass
class Step:
    """One event, as the checks see it."""

    event: Event
    began: float
    spared: list[Flow]  # These may lose nothing.
    busy: list[Flow]  # Their long connections must not stall.
    links: dict[str, list[str]]  # before the event
    acted: float = 0  # when all agents were up again
    unnoticed: set[str] = field(default_factory=set)


Finder = Callable[[Mesh, Step], Iterator[str]]


@dataclass
class Check:
    name: str
    find: Finder
    patience: int


CHECKS: list[Check] = []


def check(patience: int = 0) -> Callable[[Finder], Finder]:
    """Checks run in the order of this file. Each is repeated until it finds nothing, for `patience` seconds at most."""

    def register(find: Finder) -> Finder:
        CHECKS.append(Check(find.__name__, find, patience))
        return find

    return register


def judged_packets(mesh: Mesh, packets: Iterable[Packet], to_lan: bool = False) -> list[Packet]:
    """Leaves out the packets of the LAN's machine, which has no agent.

    Its gateway sends to that machine without a tunnel, so such packets count only with `to_lan`.
    """
    return [
        packet
        for packet in packets
        if (to_lan or packet.ends[1] != mesh.network.lan_machine) and packet.ends[0] != mesh.network.lan_machine
    ]


def unsteady(mesh: Mesh, step: Step) -> list[Flow]:
    now = time.monotonic()
    silent = mesh.traffic.silent(max(step.acted, now - 1.5))
    if silent or mesh.world.loss:
        return silent
    return [flow for flow in mesh.traffic.pingers if mesh.traffic.lost(flow, now - 2)]


@check(SETTLE_SECONDS)
def traffic(mesh: Mesh, step: Step) -> Iterator[str]:
    """containers, hosts and the LAN pass small packets, full-size packets and TCP, in each family"""
    if (long_ago := time.monotonic() - VERDICT_SECONDS) > step.acted:
        for flow in mesh.traffic.silent(long_ago):
            if all(host.is_ok() for host in mesh.live() if host.name in flow.ends):
                # The path may have returned a moment ago.
                time.sleep(MOVE_SECONDS)
                step.unnoticed.update(one.name for one in mesh.traffic.silent(long_ago) if one == flow)
    if failing := unsteady(mesh, step):
        yield from (flow.name for flow in failing)
        return
    for host in mesh.live():
        if host.box:  # A new container would not know the path's MTU either.
            host.box.sysctl({"ipv4/route/flush": 1})
    flows = mesh.flows(every=True)
    if failing := full_size_failures(flows):
        yield from (f"{flow.name} with {flow.mtu} bytes" for flow in failing)
    elif failing := full_size_failures(flows, PROBE_ECN):
        yield from (f"{flow.name} with {flow.mtu} bytes and the ECN codepoint of L4S" for flow in failing)
    else:
        one_way = [flow for flow in flows if flow.to_lan or flow.ends[0] < flow.ends[1]]
        yield from (f"{flow.name} with TCP" for flow in tcp_failures(one_way))


@check()
def alarm(mesh: Mesh, step: Step) -> Iterator[str]:
    """while packets fail, `status --check` does not stay ok on both ends"""
    yield from (f"{name} failed for {VERDICT_SECONDS} s, and both ends said ok" for name in step.unnoticed)


@check(SETTLE_SECONDS)
def routes(mesh: Mesh, step: Step) -> Iterator[str]:
    """routes to a host that is gone end within 15 s and do not return; a pair with a path leaves its relay"""
    taken = {subnet for host in mesh.live() for subnet in host.subnets}
    for gone in mesh.hosts.values():
        if taken.isdisjoint(gone.subnets):
            yield from (f"{name} routes to {gone.name}" for name in mesh.routes_to(gone))
    for way, links in mesh.links().items():
        if "ol-relay" in links and mesh.model.adjacent(way[0], way[1]):
            yield f"{way[0]} reaches {way[1]} by a relay"


@check(SETTLE_SECONDS)
def status(mesh: Mesh, step: Step) -> Iterator[str]:
    """while all packets pass, `status --check` is ok"""
    if any(host.node.stopped or host.node.deaf for host in mesh.live()):
        return
    nodes = mesh.model.nodes.values()
    for host in mesh.judged():
        # A host that has lost all its lasting peers rightly has an error.
        lasting = [node for node in nodes if node.live and not node.ephemeral and node is not host.node]
        if not host.is_ok() and (lasting or not any(node.missed for node in nodes)):
            problems = re.findall(r"(?m)^problem +(.*)", host.ask("/v1/status")[1]) or ["not ok"]
            yield from (f"{host.name}: {one}" for one in problems if not (mesh.world.loss and "probes are lost" in one))


@check(SETTLE_SECONDS)
def card(mesh: Mesh, step: Step) -> Iterator[str]:
    """after the printed fixes, no packet of a tunnel takes a public card, and a container reaches its host's node IP"""
    hosts = [host for host in mesh.judged() if host.node.public_card]
    if hosts:
        with closing(Tap(mesh.network.router, [KEEP], "pub")) as tap:
            began = time.monotonic()
            within(5, lambda: not mesh.traffic.silent(began), 0.2)
            yield from (f"{packet} has taken a public card" for packet in tap.take())
    for host in hosts:
        if host.box and host.box.attempt("ping", "-c1", "-W2", mesh.network.address(host.name)).returncode:
            yield f"the container of {host.name} does not reach its host"


@check(30)
def forgotten(mesh: Mesh, step: Step) -> Iterator[str]:
    """no host misses one that was short-lived, has left or was forgotten"""
    absent = [node for node in mesh.model.nodes.values() if not node.live]
    if absent and not any(node.missed for node in absent):
        for host in mesh.judged():
            if "onlink forget" in host.ask("/v1/status")[1]:
                yield f"{host.name} advises onlink forget"


@check(30)
def wireguard(mesh: Mesh, step: Step) -> Iterator[str]:
    """with wireguard=always, the underlay sees no payload of either family"""
    if mesh.world.settings().get("wireguard") == "always":
        with closing(Tap(mesh.network.router, UNENCRYPTED)) as tap:
            began = time.monotonic()
            within(5, lambda: not mesh.traffic.silent(began), 0.2)
            yield from (str(packet) for packet in judged_packets(mesh, tap.take()) if MARK in packet.data)


def expected_summary(mesh: Mesh, host: Host, plain_ways: set[str]) -> str:
    """The end of the first line of the status."""
    peers = [name for name in mesh.model.live() if name != host.name]
    public = [mesh.model.is_public(host.name, peer) for peer in peers if host.name + peer in plain_ways]
    if not public:
        return "traffic is encrypted"
    if public.count(False) == len(peers):
        return "traffic is not encrypted"
    counts = {
        "encrypted to {}": len(peers) - len(public),
        "plain to {} on the private network": public.count(False),
        "plain to {} on a public path": public.count(True),
    }
    (first, number), *others = [(form, count) for form, count in counts.items() if count]
    parts = [first.format(f"{number} peer{'s' * (number > 1)}"), *(form.format(count) for form, count in others)]
    return "traffic is " + ", ".join(parts)


@check(SETTLE_SECONDS)
def modes(mesh: Mesh, step: Step) -> Iterator[str]:
    """the capture shows plain pairs in IPIP where that passes, and no other pair; the status says the same"""
    model, settings = mesh.model, mesh.world.settings() | mesh.switched
    if "encrypt" in settings:
        return
    with closing(Capture(mesh.network.router, frames=4096)) as capture:
        began = time.monotonic()
        within(5, lambda: not mesh.traffic.silent(began), 0.2)
        seen = [one for one in readable.sightings(mesh, capture.take()) if one.has_payload]
    plain_ways = {one.way for one in seen}
    in_ipip = {one.way for one in seen if one.packet.kind == "IPIP"}
    other_carrier = mesh.world.direct or {"direct", "udp", "mode"} & set(settings)
    for a, b in permutations(model.live(), 2):
        # With prefer, plain text is the last resort after ESP and WireGuard.
        if model.mode(a, b) and a + b in plain_ways and settings.get("wireguard") != "never":
            yield f"{a} sends plain text to {b}"
        stays_plain = not model.mode(a, b) and model.is_unfiltered(a, b) and settings.get("wireguard") != "always"
        if stays_plain and a + b not in (plain_ways if other_carrier else in_ipip):
            yield f"{a} sends no plain {'text' if other_carrier else 'IPIP'} to {b}"
    for host in mesh.judged():
        said = host.ask("/v1/status")[1].partition("\n")[0].rpartition("; ")[2]
        if not host.node.release and said != (true := expected_summary(mesh, host, plain_ways)):
            yield f"{host.name} says '{said}' in place of '{true}'"


@check(30)
def xfrm(mesh: Mesh, step: Step) -> Iterator[str]:
    """a plain pair has no IPsec policy or state, and a host with only such pairs has none at all"""
    model = mesh.model
    for host in mesh.judged() if "encrypt" not in mesh.switched else []:
        others = [name for name in model.nodes if name != host.name]
        if plain_peers := [name for name in others if not model.mode(host.name, name)]:
            listing = host.net.ip("xfrm policy list nosock", "xfrm state list nokeys")
            if listing and plain_peers == others:
                yield f"{host.name} has IPsec policies or states, but only plain pairs"
            for peer in plain_peers:
                if re.search(rf" {re.escape(mesh.network.address(peer))}\b", listing):
                    yield f"{host.name} has an IPsec policy or state for {peer}"


@check(30)
def mtu(mesh: Mesh, step: Step) -> Iterator[str]:
    """a new workload network leaves room for encryption, and a container keeps its MTU for life"""
    settings = mesh.world.settings() | mesh.switched
    # ESP around other carriers needs up to 8 bytes more, and without WireGuard a few bytes less.
    tolerance = 8 if {"udp", "mode"} & set(settings) or settings.get("wireguard") == "never" else 0
    for host in mesh.judged():
        if (offered := int(host.workload_settings().get("MTU", 0))) != host.mtu:
            yield f"{host.name} gives new containers the MTU {offered}, beside one with {host.mtu}"
        fresh = mesh.world.site_mtu(host.node.site) - WORKLOAD_OVERHEAD
        if not (host.node.release or host.node.upgraded) and abs(host.mtu - fresh) > tolerance:
            yield f"the container of {host.name} has the MTU {host.mtu} in place of {fresh}"


@check(SETTLE_SECONDS)
def fragments(mesh: Mesh, step: Step) -> Iterator[str]:
    """full-size packets cause no fragments of outer packets"""
    with closing(Tap(mesh.network.router, FIRST_FRAGMENTS)) as tap:
        judged = {host.name for host in mesh.judged()}
        full_size_failures([flow for flow in mesh.flows(every=True) if set(flow.ends[:2]) <= judged])
        # On a direct route, the pings themselves are visible. Their sender may fragment them.
        packets = [packet for packet in judged_packets(mesh, tap.take()) if packet.kind != "ICMP"]
        # The search for the MTU has to send probes that are too large.
        yield from (str(packet) for packet in packets if packet.data[1] & 3 != PROBE_ECN)


def tracked(host: Host) -> set[str]:
    listing = host.net.run("conntrack", "-L", "-p", "udp", "--dport", "5117")
    return set(re.findall(r"src=\S+ dst=\S+ sport=\d+ dport=5117", listing))


@check()
def conntrack(mesh: Mesh, step: Step) -> Iterator[str]:
    """inner flows add no tracked connections for UDP 5117"""
    judged = {host.name for host in mesh.judged()}
    ways = [way for way, links in mesh.links().items() if links[0].startswith("ol-u") and set(way) <= judged]
    if not ways:
        return
    a, b = (mesh.hosts[name] for name in ways[mesh.step % len(ways)])
    assert a.box and b.box
    before = {host: tracked(host) for host in (a, b)}
    with b.box.open(socket.AF_INET, socket.SOCK_DGRAM) as sink:
        sink.bind((str(b.subnets[0][2]), 0))
        for _ in range(INNER_FLOWS):
            with a.box.open(socket.AF_INET, socket.SOCK_DGRAM) as sender:
                sender.sendto(MARK, sink.getsockname())
        if any(len(tracked(host) - entries) > INNER_FLOWS // 3 for host, entries in before.items()):
            yield f"{INNER_FLOWS} inner flows add more than {INNER_FLOWS // 3} entries"


@check()
def firewall(mesh: Mesh, step: Step) -> Iterator[str]:
    """`nft list ruleset` loads again as the same rules, also on a host without the extensions of iptables"""
    hosts = mesh.judged()
    for number, host in enumerate(hosts):
        # nft needs seconds for a host, so those that the event does not name take turns.
        due = host.name == step.event.a or number == mesh.step % len(hosts)
        # nft itself changes the words of a REJECT that iptables has written.
        due = due and not host.node.stock
        if due and (fault := saved.fault(host.net, mesh.scratch, mesh.world.firewall == "iptables")):
            yield f"on {host.name}, {fault}"


@check()
def connections(mesh: Mesh, step: Step) -> Iterator[str]:
    """long TCP connections live as long as their containers; those to a LAN, as long as the way to its gateway"""
    streams = mesh.traffic.streams
    busy = [streams[flow] for flow in step.busy if flow in streams]
    since = max(step.acted, time.monotonic() - 3)
    within(LONGEST_TCP_PAUSE, lambda: all(stream.error or stream.moved > since for stream in busy))
    broken = [stream for stream in streams.values() if stream.error or (stream in busy and stream.moved <= since)]
    yield from (f"{stream.flow.name} at {step.event}: {stream.error or 'stalled'}" for stream in broken)
    mesh.traffic.disconnect(stream.flow for stream in broken)


def is_filtered_move(mesh: Mesh, step: Step, flow: Flow, lost: list[float]) -> bool:
    """docs/internals/carriers.md: firewalld drops IPv6 while only one end of a pair has changed its carrier."""
    if mesh.world.firewall != "firewalld" or flow.family != socket.AF_INET6:
        return False
    return step.links[flow.ends][-1] != mesh.links()[flow.ends][-1] and max(lost) - min(lost) < MOVE_SECONDS


@check()
def loss(mesh: Mesh, step: Step) -> Iterator[str]:
    """without random loss, pairs that the event does not concern lose no ping"""
    now = time.monotonic()
    within(SETTLE_SECONDS, lambda: not mesh.traffic.silent(now), 0.1)
    for flow in step.spared:
        lost = mesh.traffic.lost(flow, step.began) if flow in mesh.traffic.pingers else []
        if lost and not mesh.world.loss and not is_filtered_move(mesh, step, flow, lost):
            yield f"{flow.name} lost {len(lost)} from +{min(lost) - step.began:.1f} to +{max(lost) - step.began:.1f} s"


def misrouted_sources(mesh: Mesh) -> set[str]:
    """Until its fix, the operator's own rule leads the packets from a node IP to the router."""
    return {mesh.network.address(name) for at, name, fix in mesh.fixes if at == mesh.step and "ip rule" in fix}


@check()
def plain(mesh: Mesh, step: Step) -> Iterator[str]:
    """a pair that requires encryption never shows payload, a plain tunnel packet or an address of the overlay"""
    if not mesh.capture:
        return
    ruled = misrouted_sources(mesh)
    for one in readable.sightings(mesh, judged_packets(mesh, mesh.capture.take())):
        excused = one.packet.ends[0] in ruled and readable.is_bare(one.packet) and not one.has_payload
        if readable.is_forbidden(mesh.model, one) and not excused:
            yield f"{one} at {step.event}"
    if missed := mesh.capture.missed():
        yield f"the capture has missed {missed} packets at {step.event}"


@check()
def leak(mesh: Mesh, step: Step) -> Iterator[str]:
    """no packet for the overlay, the LAN or a placeholder follows a default route, and no stranger gets payload"""
    ruled = misrouted_sources(mesh)
    for packet in judged_packets(mesh, mesh.router_tap.take(), to_lan=True):
        if packet.ends[0] in ruled:
            continue
        # A new host does not know a LAN before it has heard a gateway.
        unknown = packet.ends[1] == mesh.network.lan_machine and mesh.booted_in == mesh.step
        if not unknown:
            yield f"{packet} has reached the router at {step.event}"
    for site, stranger in mesh.network.strangers.items():
        yield from (f"the stranger in {site} has read {Packet(data)}" for data in stranger.received() if MARK in data)


def neighbour(mesh: Mesh, host: Host) -> str:
    return f"{mesh.network.base(host.node.site)}.251"


@check()
def transit(mesh: Mesh, step: Step) -> Iterator[str]:
    """a host routes a neighbour's packets to other networks only if another program has made it a router"""
    world = mesh.world
    # The last release turns forwarding on for all, and that lasts until the next boot.
    hosts = [host for host in mesh.judged() if not (world.release and host.name in world.old)]
    with closing(Tap(mesh.network.router, [KEEP])) as tap:
        for host in hosts:
            packet = datagram(neighbour(mesh, host), "203.0.113.254", INTRUDER_PORT, f"transit{host.name}".encode())
            mesh.network.strangers[host.node.site].send(mesh.network.mac(host.name), packet)
        sent = time.monotonic()
        within(5, lambda: not mesh.traffic.silent(sent), 0.1)
        # A router has lowered the TTL of these packets.
        routed = {packet.data[28:] for packet in tap.take() if packet.data[8] == 63}
    for host in hosts:
        passed = f"transit{host.name}".encode() in routed
        # The operator's own firewall rejects such packets, also if an event has added it.
        is_filtered = world.firewall or world.stock or world.public or host.node.stock
        if passed and host.name not in world.routers:
            yield f"{host.name} routes the packets of a neighbour"
        elif not passed and host.name in world.routers and not is_filtered:
            yield f"{host.name} has stopped being a router"


def forgeries(mesh: Mesh, host: Host, peer: Host) -> Iterator[tuple[str, str]]:
    """What a stranger sends through a host: the source, and the container that must not get it."""
    # On a direct route, the packets of a peer look like those of a stranger.
    direct = mesh.switched.get("direct", "auto" if mesh.world.direct else "off") == "auto"
    required = mesh.model.mode(host.name, peer.name) == Mode.REQUIRE and mesh.model.encrypts(host.name)
    for own, other in zip(host.subnets, peer.subnets, strict=False):
        yield str(own[9]), str(other[2])
        if required or not (direct or host.node.release):
            yield str(other[9]), str(own[2])
        if not host.node.release:
            yield neighbour(mesh, host) if own.version == 4 else "2001:db8::9", str(own[2])
    if mesh.network.has_second_card(host.name):
        yield mesh.network.lan_machine, str(peer.subnets[0][2])


@check()
def intruder(mesh: Mesh, step: Step) -> Iterator[str]:
    """no stranger sends into the mesh with a source in a host's subnets or LAN, nor from outside to a container"""
    hosts = [host for host in mesh.judged() if host.box]
    with ExitStack() as stack:
        sinks = {}
        for host in hosts:
            assert host.box
            sinks[host] = stack.enter_context(host.box.open(socket.AF_INET6, socket.SOCK_DGRAM))
            sinks[host].bind(("::", INTRUDER_PORT))
        for host, peer in zip(hosts, hosts[1:] + hosts[:1], strict=True):
            for source, target in forgeries(mesh, host, peer) if peer is not host else []:
                packet = datagram(source, target, INTRUDER_PORT, INTRUSION)
                mesh.network.strangers[host.node.site].send(mesh.network.mac(host.name), packet)
        # Later pings take the same ways.
        sent = time.monotonic()
        within(5, lambda: not mesh.traffic.silent(sent), 0.1)
        for host, sink in sinks.items():
            with suppress(BlockingIOError):
                while True:
                    yield f"the container of {host.name} has got a packet as from {sink.recvfrom(16)[1][0]}"


@check()
def access(mesh: Mesh, step: Step) -> Iterator[str]:
    """with rules, TCP and UDP pass exactly where the model allows them, and no packet of an agent is denied"""
    if not mesh.world.rules:
        return
    if not mesh.step:
        yield from (f"{host.name} has not stored its rules" for host in mesh.judged() if not host.has_rules())
    every = list(knocks.possible(mesh))
    Random(mesh.step).shuffle(every)
    tried = [one for one in every if one.allowed][:KNOCKS] + [one for one in every if not one.allowed][:KNOCKS]
    passed = knocks.passing(tried, SETTLE_SECONDS)
    yield from (f"{one} {'fails' if one.allowed else 'passes'}" for one in tried if one.allowed != (one in passed))
    hosts = [host for host in mesh.judged() if host.has_rules()]
    if hosts:
        host = hosts[mesh.step % len(hosts)]
        table = host.net.run("nft", "-nn", "list", "table", "inet", "onlink-access")
        for flow, port in re.findall(r"(\S+ \. \S+(?:\.0|::1) \. \S+ \. (\d+)) (?:timeout|expires)", table):
            if int(port) not in RULED_PORTS and int(port) not in PORTS:
                yield f"{host.name} has denied {flow}"


@check()
def agents(mesh: Mesh, step: Step) -> Iterator[str]:
    """no agent ends unasked or with a wrong status, or logs a stack trace"""
    for host in mesh.hosts.values():
        while host.exits:
            code = host.exits.pop()
            if host.name != step.event.a or code not in step.event.exits:
                yield f"{host.name} ended with {code} at {step.event}"
        log = read(host.log)
        news, host.log_judged = log[host.log_judged :], len(log)
        if trace := re.search(r"\sat [\w.$/@<>-]+\(.*\)\n|Exception in thread .*", news):
            yield f"{host.name} logged {trace[0].strip()}"
