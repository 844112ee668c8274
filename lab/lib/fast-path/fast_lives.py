"""These trials show that the fast path breaks nothing while connections, containers and agents come and go."""

import contextlib
import functools
import socket
import time

from fast_bpf import dropping_by_tcx
from fast_flows import Tcp, Udp, after_a_lease, drain, waiting
from fast_lab import BOX_A, BOX_B, HAS_TCX, A, B, add_container, claim, scenario, soon
from fast_protections import sends_after_leave

FOUR_DAYS = 4 * 86400


def all_tracked(flow: Tcp, state: str, least: int = 0, most: int = 10 * FOUR_DAYS) -> bool:
    def fits(found: tuple[str, int]) -> bool:
        return found[0] == state and least <= found[1] <= most

    return soon(lambda: fits(flow.tracked(A)) and fits(flow.tracked(B)), 0.3)


def tracking() -> None:
    for host in (A, B):
        host.nft("table ip strict { chain c { type filter hook forward priority 0; ct state invalid counter drop; }; }")
    flow = Tcp()
    flow.fast()
    flow.stream(8)
    claim("an idle connection has the full timeout", all_tracked(flow, "ESTABLISHED", FOUR_DAYS))
    flow.fast()
    flow.client.close()
    flow.server.recv(1)
    flow.server.close()
    claim("FIN ends its entries", all_tracked(flow, "TIME_WAIT", most=120))

    flow = Tcp()
    flow.fast()
    flow.stream(2200)
    all_tracked(flow, "ESTABLISHED", FOUR_DAYS)
    flow.reset()
    try:
        flow.server.settimeout(10)
        arrives = not flow.server.recv(1)
    except OSError as error:
        arrives = isinstance(error, ConnectionResetError)
    claim("a reset after 2.2 GB arrives, and ends the entries", arrives and all_tracked(flow, "CLOSE"))
    invalid = [host.counter("table ip strict") for host in (A, B)]
    claim("no packet was invalid", invalid == [0, 0], invalid)

    flow = Tcp()
    flow.fast()
    after_a_lease(lambda: B.run("conntrack -F"))()
    claim("a connection survives 'conntrack -F', and is fast again", flow.becomes_fast())
    for host in (A, B):
        host.nft("delete table ip strict")


def changes() -> None:
    flow = Udp()
    flow.fast()
    B.ip("address add 192.0.2.22/24 dev eth0")
    with B.capture() as wire, flow.busy():
        after_a_lease(lambda: A.ip(f"route add {BOX_B.address} via 192.0.2.22 dev tunl0 onlink"))()
        waiting(wire)
        after_a_lease(lambda: None)()
        targets = {packet[19] for packet in waiting(wire) if packet[42:44] == flow.port.to_bytes(2, "big")}
    claim("packets follow a new route after one lease, without loss", targets == {22}, targets)
    passes = flow.passes_after(after_a_lease(lambda: A.ip(f"route replace blackhole {BOX_B.address}")))
    claim("the user's route that drops packets holds after one lease", not passes)
    A.ip(f"route del {BOX_B.address}")
    B.ip("address del 192.0.2.22/24 dev eth0")

    first = add_container(B, "first", "10.42.2.7")
    B.has_programs_for(2)
    flow = Udp(BOX_A, first)
    claim("a new container becomes fast", flow.becomes_fast())
    B.ip("link del first")
    B.has_programs_for(1)
    flow.server = add_container(B, "heir", "10.42.2.7").open(socket.AF_INET, socket.SOCK_DGRAM)
    flow.server.bind(("", flow.port))
    # Like the announcement of a runtime, this packet renews the host's neighbour entry.
    after_a_lease(lambda: flow.server.sendto(b"", ("10.42.2.1", 9)))()
    claim("so does another container with its address", B.has_programs_for(2) and flow.becomes_fast())
    B.ip("link del heir")


def other_programs() -> None:
    flow = Udp()
    flow.fast()
    with A.capture("tunl0") as tunnel, A.capture() as uplink, BOX_A.capture() as inside:
        flow.exchange(100)
        port = flow.port.to_bytes(2, "big")
        seen = [sum(port in packet[20:44] for packet in waiting(tap)) for tap in (tunnel, uplink, inside)]
    claim(
        "tcpdump sees fast packets on the uplink and in the container, but not on tunl0",
        seen[0] < 100 and min(seen[1:]) >= 200,
        seen,
    )

    A.share_uplink()
    B.share_uplink()
    for host, side, preference in ((A, "egress", ""), (A, "egress", "pref 1"), (B, "ingress", "")):
        command = (
            f"tc filter add dev eth0 {side} {preference} protocol ip u32 match u16 {flow.port} 0xffff at 42 action drop"
        )
        passes = flow.passes_after(functools.partial(host.run, command))
        claim(f"another filter on the uplink's {side} drops fast packets at once", not passes)
        host.run(f"tc filter del dev eth0 {side} {preference or 'pref ' + ('49152' if side == 'egress' else '65113')}")

    B.run("tc qdisc add dev box root tbf rate 8kbit burst 1600 limit 1600")
    claim("status names a container with a bandwidth limit", B.says("not for box, where another program uses tc"))
    flow.send(times=200)
    arrived = len(drain(flow.server))
    claim("the limit holds", arrived < 100, arrived)
    B.run("tc qdisc del dev box root")
    drain(flow.server)
    claim("without the limit, the container is fast again", B.has_programs_for(1) and flow.becomes_fast())

    add_container(B, "shaped", "10.42.2.8")
    # The plugin may be slow, so the agent sees the veth first.
    time.sleep(2)
    B.run("tc qdisc add dev shaped ingress")
    claim("a CNI plugin can add its qdisc to a new veth", B.says("not for shaped"))
    B.ip("link del shaped")

    if HAS_TCX:
        other_tcx()

    flow.hosts = (B,)
    for link, qdisc, cause in (
        ("mybr0", "root tbf rate 1gbit burst 1m limit 1m", "uses tc on mybr0"),
        ("eth0", "ingress", "has the qdisc ingress"),
    ):
        B.run(
            "tc -batch -", ("qdisc del dev eth0 clsact\n" if link == "eth0" else "") + f"qdisc add dev {link} {qdisc}\n"
        )
        claim(f"status names the qdisc on {link}", B.says(f"fast path is not in use: .*{cause}"))
        claim("packets take the normal path", flow.becomes_normal())
        B.run(f"tc qdisc del dev {link} {qdisc.split()[0]}")
        claim("without that qdisc, they are fast again", B.has_programs_for(1) and flow.becomes_fast())


def other_tcx() -> None:
    """The other program drops datagrams of five bytes, which a lease would let pass."""
    A.free_uplink()
    flow = Udp(BOX_B, BOX_A)
    flow.fast()
    with dropping_by_tcx(A, "eth0", length=67):
        flow.hosts = (B,)
        noticed = A.says("fast path is not in use: another program uses tcx on eth0")
        claim("another tcx program on the uplink sees each packet", noticed and not flow.passes_after(lambda: None))
    with dropping_by_tcx(B, "box", length=47):
        flow.hosts = (A,)
        claim("so does one on a veth", B.says("not for box") and not flow.passes_after(lambda: None))
    B.has_programs_for(1)


def agents() -> None:
    stream, datagrams = Tcp(hosts=(B,)), Udp(hosts=(B,))
    for end, with_filters in (("stop_agent", False), ("kill_agent", False), ("kill_agent", True)):
        if with_filters:
            B.share_uplink()
        stream.fast()
        datagrams.fast()
        with stream.busy(), datagrams.busy():
            scenario(f"{end} b")
        claim(
            f"after {end}, traffic goes on, on the normal path", stream.becomes_normal() and datagrams.becomes_normal()
        )
        with stream.busy(), datagrams.busy():
            scenario("start b && connect b")
        claim("with the next agent, the same flows are fast again", stream.becomes_fast() and datagrams.becomes_fast())

    with stream.busy(), datagrams.busy():
        scenario("stop_agent b && start_without_bpf b && connect b")
    claim("status names a missing right", B.says("fast path is not in use: .*EPERM.*\n.*capability BPF"))
    claim("no packet is lost, and the old programs are idle", "onlink" not in B.run("tc filter show dev eth0 ingress"))
    scenario("restart b")


def busy_unless_lossy(datagrams: Udp) -> contextlib.AbstractContextManager[None]:
    """Without tcx, a link can drop a datagram at the moment when it gets or loses its qdisc."""
    return datagrams.busy() if HAS_TCX else contextlib.nullcontext()


def off() -> None:
    stream, datagrams = Tcp(), Udp()
    stream.fast()
    datagrams.fast()
    B.share_uplink()
    B.run("tc filter add dev eth0 ingress pref 7 protocol arp u32 match u8 0 0 action continue")
    with stream.busy(), busy_unless_lossy(datagrams):
        scenario("FAST=false restart a b")
    claim("with the setting off, the same flows go on", stream.becomes_normal() and datagrams.becomes_normal())
    claim("the rules are gone", soon(lambda: "fast_" not in A.run("nft list ruleset")))
    claim("so are the qdiscs", "clsact" not in A.run("tc qdisc"))
    left = B.run("tc filter show dev eth0 ingress")
    claim("another program's filter stays", "pref 7" in left and "onlink" not in left)
    claim("the idle connection has the full timeout", all_tracked(stream, "ESTABLISHED", FOUR_DAYS))


def removal() -> None:
    with busy_unless_lossy(Udp()):
        scenario("restart a b")
        claim("the setting is turned on again", A.has_programs_for(1) and B.has_programs_for(1))
    warned = "can lose a few packets" in A.page("v1/status")
    claim("status warns of lost packets only on a kernel without tcx", warned != HAS_TCX)
    A.share_uplink()
    B.share_uplink()
    flow = Tcp()
    flow.fast()
    with flow.busy():
        scenario("stop_agent a && with_release $LAST_RELEASE start a && connect a")
    claim("the last release takes over without loss, and attaches its programs", A.has_programs_for(1))
    scenario("stop_agent a && on a onlink cleanup --run-dir $LAB_RUN/a/run --state-dir $LAB_RUN/a/state >/dev/null")
    claim("cleanup removes the programs", "onlink" not in A.run("tc filter show dev eth0 ingress"))
    claim("the qdisc stays only if it is another program's", ("clsact" in A.run("tc qdisc")) == HAS_TCX)
    scenario("start a && connect a")
    datagrams = Udp(BOX_B, BOX_A)
    late = sends_after_leave(datagrams, B, B, A)
    claim("no packet takes the tunnel after the host has removed its routes to leave", not late)
    claim(
        "leave removes the programs too",
        "onlink" not in B.run("tc filter show dev eth0 ingress") and "clsact" not in B.run("tc qdisc show dev box"),
    )
