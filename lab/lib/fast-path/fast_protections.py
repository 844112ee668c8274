"""These trials show that the fast path weakens no protection."""

import functools
import socket
import struct

from fast_flows import PORTS, Flow, Tcp, Udp, after_a_lease, drain, ip_packet, waiting
from fast_lab import (
    BOX_A,
    BOX_B,
    BOX_C,
    ROUTER,
    A,
    B,
    C,
    Place,
    add_container,
    begin,
    claim,
    finish,
    plain_cards,
    scenario,
    soon,
)

# These values are from linux/netlink.h, linux/xfrm.h and linux/netfilter/nfnetlink.h.
NETLINK_XFRM, XFRMNLGRP_POLICY = 6, 4
NETLINK_NETFILTER, NFNLGRP_NFTABLES = 12, 7


def forgery_arrives(flow: Udp, outer_source: str = C.address) -> bool:
    """The router sends plain IPIP with the headers of a flow from C's container to A's, while that flow goes on."""
    datagram = struct.pack("!4H", flow.seen_as[1], flow.port, 14, 0) + b"forged"
    packet = ip_packet((outer_source, A.address), 4, ip_packet((BOX_C.address, BOX_A.address), 17, datagram))
    frame = A.mac + C.mac + b"\x08\x00" + packet
    with ROUTER.open(socket.AF_PACKET, socket.SOCK_RAW) as sender:
        for _ in range(10):
            flow.send(times=20)
            sender.sendto(frame, ("port-a", 0))
    return b"forged" in drain(flow.server)


def guard() -> None:
    flow = Udp(BOX_C, BOX_A, (A,))
    flow.fast()
    before = A.through_tunnel()[0]
    claim("a handmade packet with the peer's address arrives", forgery_arrives(flow))
    claim("it uses the lease", A.through_tunnel()[0] < before + 100)
    # A peer's first probes count too, if they have come before its gossip.
    before = A.counter("counter ip onlink stranger")
    claim("with another outer source, it does not arrive", not forgery_arrives(flow, "192.0.2.9"))
    after = A.counter("counter ip onlink stranger")
    claim("the guard counts it", after - before == 10, f"from {before} to {after}")


def firewall() -> None:
    flow = Udp()
    for host, hook, rule in (
        (A, "forward", f"udp dport {flow.port}"),
        (B, "input", f"ip protocol 4 @nh,336,16 {flow.port}"),
    ):
        table = f"table ip user {{ chain user {{ type filter hook {hook} priority 0; {rule} drop; }}; }}"
        passes = flow.passes_after(after_a_lease(functools.partial(host.nft, table)))
        claim(f"the user's rule in the hook {hook} holds after one lease", not passes)
        host.nft("delete table ip user")

    with A.rule("forward priority 0", f"udp dport {flow.port} counter"):
        flow.fast()
        before = A.counter("table ip user")
        flow.exchange(200)
        seen = A.counter("table ip user") - before
        claim("a rule that counts sees only samples", seen < 100, seen)
    with A.rule("forward priority 0", f"udp dport {flow.port} meta priority set 1:1"):
        flow.hosts = (A,)
        claim("a packet with the user's tc class takes the normal path", soon(lambda: flow.normal_share()[1] >= 1))

    with A.rule("forward priority 0", "meta mark set 0xffffffff ct mark set 0xffffffff"):
        stream = Tcp(hosts=(A,))
        stream.exchange(50, 20000)
        claim("marks neither stall a connection nor slow it down", stream.becomes_fast())

    saved = A.run("nft list ruleset")
    A.nft("flush ruleset\n" + saved)
    claim("a saved ruleset loads, and flows are fast again", Udp().becomes_fast())
    A.nft("flush ruleset")
    claim(
        "after 'flush ruleset', the agent restores its rules, and flows are fast again",
        soon(lambda: "fast_busy" in A.run("nft list ruleset")) and Udp().becomes_fast(),
    )


def exceptions() -> None:
    """Some flows need the normal path for each packet, although no rule drops them."""
    B.share_uplink()
    flow = Udp(hosts=(B,))
    with B.rule("forward priority 0", "meta mark 7 drop"):
        # The filter marks only datagrams of five bytes, so the other datagrams keep the lease alive.
        marking = "u32 match u16 13 0xffff at 44 action skbedit mark 7 continue"
        B.run(f"tc filter add dev eth0 ingress pref 9 protocol ip {marking}")
        claim("a rule sees each packet that another filter has marked", not flow.passes_after(lambda: None))
        B.run("tc filter del dev eth0 ingress pref 9")

    helped, proxied = next(PORTS), next(PORTS)
    B.nft(f"""table ip special {{
        ct helper ftp {{ type "ftp" protocol tcp; }}
        chain raw {{ type filter hook prerouting priority -300; tcp dport {proxied} tcp flags syn notrack; }}
        chain helper {{ type filter hook prerouting priority 0; tcp dport {helped} ct helper set "ftp"; }}
        chain proxy {{ type filter hook forward priority 0
            tcp dport {proxied} ct state invalid,untracked synproxy mss 1400; }}; }}""")
    B.sysctl("netfilter/nf_conntrack_tcp_loose", 0)
    with_helper, with_proxy, plain = (Tcp(hosts=(B,), port=port) for port in (helped, proxied, next(PORTS)))

    def becomes_fast_beside_them(other: Flow) -> bool:
        """The flows take turns, because the tunnel's counters cannot tell their packets apart."""

        def is_fast() -> bool:
            with_helper.exchange(100)
            with_proxy.exchange(100)
            return max(other.normal_share()) < 0.5

        return soon(is_fast)

    claim("ordinary flows become fast", becomes_fast_beside_them(plain) and becomes_fast_beside_them(Udp(hosts=(B,))))
    claim("a connection with a helper takes the normal path", with_helper.is_normal())
    claim("so does one through SYNPROXY", with_proxy.is_normal())
    B.sysctl("netfilter/nf_conntrack_tcp_loose", 1)
    B.nft("delete table ip special")

    busy = "inet onlink-nat fast_watched"
    others = ", ".join(f"203.0.113.1 . 203.0.113.2 . tcp . 1 . {port}" for port in range(1, 32769))
    plain.fast()
    after_a_lease(lambda: B.nft(f"flush set {busy}\nadd element {busy} {{ {others} }}"))()
    claim("so does one that the agent cannot watch, because the set is full", plain.is_normal())
    B.nft(f"flush set {busy}")
    claim("with room in the set, it is fast again", plain.becomes_fast())


def passes_after_new_rules(flow: Udp, change: str) -> bool:
    """Returns whether a datagram arrives just after a line of shell has made B's agent change its access rules."""

    def wait_for_rules() -> None:
        with B.open(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as events:
            events.bind((0, 1 << (NFNLGRP_NFTABLES - 1)))
            begin(change)
            while b"onlink-access" not in events.recv(65536):
                pass

    passes = flow.passes_after(wait_for_rules)
    finish()
    return passes


def rule_ends() -> None:
    """B admits the host with the name c. Then that host gets another name, and keeps its address and its subnet."""
    scenario("RULES='c:udp/1024-65535' restart b")
    passes = passes_after_new_rules(Udp(BOX_C, BOX_B, (B,)), "NAME_PREFIX=new- restart c")
    claim("no packet passes after the agent has taken a host out of an access rule", not passes)
    scenario("restart c b")


def crash() -> None:
    """Without tcx, the programs of a killed agent still have leases when the next agent starts."""
    passes = passes_after_new_rules(Udp(), "kill_agent b && RULES='*:icmp' start b")
    claim("no packet passes after the next agent has removed an access rule", not passes)
    scenario("restart b")


def sends_after_leave(flow: Udp, sender: Place, leaving: Place, receiver: Place) -> bool:
    """Returns whether a datagram reaches the receiver's host just after the sender's host has lost its route there."""
    # /proc/net/route has the destination 10.42.N.0 as a little-endian number.
    route = f"tunl0\t000{receiver.address[-1]}2A0A\t"
    flow.fast()
    with receiver.capture() as wire:
        with flow.busy(flow.send):
            begin(f"page {leaving.name} v1/leave -X POST >/dev/null && agent_ends_with {leaving.name} 0")
            soon(lambda: route not in sender.table("route"), 0.001)
            flow.send(b"later", 3)
        finish()
        return any(packet[9] == 4 and packet.endswith(b"later") for packet in waiting(wire))


def peer_ends() -> None:
    late = sends_after_leave(Udp(BOX_A, BOX_C, (A,)), A, C, C)
    claim("no packet takes the tunnel after the agent has removed the peer's route", not late)
    scenario("start c && connect c")


def is_policy_for_sending(message: bytes) -> bool:
    """The message has a header of 16 bytes and a struct xfrm_userpolicy_info, whose direction 1 is "out"."""
    return message[16 + 44] == socket.IPPROTO_IPIP and message[16 + 160] == 1


def encryption() -> None:
    """C begins to prefer encryption, and A follows its wish."""
    outward, inward = Udp(BOX_A, BOX_C, (A,)), Udp(BOX_C, BOX_A, (A,))
    with plain_cards(A), C.capture() as wire:
        outward.fast()
        inward.fast()
        with outward.busy(outward.send), inward.busy(inward.send):
            start = len(A.log())
            with A.open(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_XFRM) as events:
                events.bind((0, 1 << (XFRMNLGRP_POLICY - 1)))
                begin("stop_agent c && start c --encrypt prefer")
                while not is_policy_for_sending(events.recv(65536)):
                    pass
                # The agent reports the pair later. With its next policy, it must have finished the previous one.
                events.recv(65536)
            outward.send(b"later", 3)
            soon(lambda: "traffic with c is encrypted" in A.log()[start:], 0.001)
            outward.send(b"later", 3)
        finish()
        claim(
            "no plain text leaves after the policy, or once the pair is reported as encrypted",
            not any(packet.endswith(b"later") for packet in waiting(wire)),
        )
        claim("the encrypted packets arrive", b"later" in drain(outward.server))
        drain(inward.server)
        soon(lambda: "dir in" in A.run(f"ip xfrm policy list src {C.address}/32 proto 4"))
        claim("an encrypted flow takes the normal path", inward.stays_normal())
        claim("forged plain text finds no lease of the decrypted packets", not forgery_arrives(inward))
        claim("explain says why", "only plain IPIP" in A.page(f"v1/explain/{BOX_C.address}"))
    scenario("restart c")
    claim("without encryption, the flow is fast again", outward.becomes_fast())

    policy = f"src {B.address} dst {A.address} proto 4 dir out"
    back = Udp(BOX_B, BOX_A)
    passes = back.passes_after(after_a_lease(lambda: B.ip(f"xfrm policy add {policy} action block")))
    B.ip(f"xfrm policy delete {policy}")
    claim("another program's IPsec policy holds after one lease", not passes)


def flooding() -> None:
    """Only the wrong container has the programs, and the bridge sends it a copy of each packet."""
    wrong = add_container(B, "wrong", "10.42.2.9")
    B.run("tc qdisc add dev box root tbf rate 1gbit burst 1m limit 1m")
    B.run("bridge link set dev box learning off")
    B.ip("link set mybr0 type bridge fdb_flush")
    B.says(r"for 1 container;.*\n.*not for box")
    flow = Udp(hosts=(B,))
    flow.client.settimeout(10)
    flow.server.settimeout(10)
    with wrong.capture() as tap:
        claim("a flooded packet gives no lease to another container", flow.stays_normal() and waiting(tap))
    B.ip("link del wrong")
    B.run("bridge link set dev box learning on")
    B.run("tc qdisc del dev box root")
    B.has_programs_for(1)
    flow.fast()


def gateway() -> None:
    """A's container sends through another container, which has a qdisc and so lacks the programs."""
    router = add_container(A, "router", "10.42.1.9")
    A.run("tc qdisc add dev router root tbf rate 1gbit burst 1m limit 1m")
    router.sysctl("ipv4/ip_forward", 1)
    BOX_A.ip(f"route add {BOX_B.address} via {router.address}")
    A.says("not for router")
    with router.rule("postrouting priority 0", "ip protocol icmp drop; ip protocol udp counter"):
        flow = Udp(hosts=(B,))
        flow.fast()
        before = router.counter("table ip user")
        flow.exchange(1000)
        seen = router.counter("table ip user") - before
    claim("a container that is a gateway sees each packet", seen == 1000, seen)
    BOX_A.ip(f"route del {BOX_B.address}")
    A.ip("link del router")
