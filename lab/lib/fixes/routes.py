"""The cases for routes, rules and sysctls."""

from collections.abc import Callable

from worlds.system import Namespace, Stop

from .pair import OUTSIDE, Pair, connection
from .user import expect, explain, findings, mend, run

# The router has this network, and a VPN takes its packets.
OFFICE = "10.9.0.0/16"


def restore_routes(pair: Pair) -> None:
    a = pair.a.net
    for ip in "-4", "-6":
        lines = [f"rule del pref {line.split(':')[0]}" for line in a.run("ip", ip, "rule").splitlines()[1:]]
        a.run("ip", ip, "-batch", "-", text="".join(f"{line}\n" for line in lines if int(line.split()[-1]) < 32766))
    a.ip(pair.route())
    a.sysctl({f"ipv4/conf/{link}/rp_filter": 0 for link in ("lo", "eth0", "eth1")})


def other_source(options: str = "") -> Callable[[Pair], str]:
    """A host route cannot stand in for a route with an IPv6 gateway, or with one of these options."""

    def case(pair: Pair) -> str:
        pair.a.net.ip(pair.route(f"src {pair.network(pair.other_nic)}.1 {options}"))
        if options or pair.set_up.peer == "ipv6-gateway":
            return explain(pair, f"ip route get fibmatch {pair.b.node_ip}", cut_off=False)
        return mend(pair, "not the node IP")

    return case


def two_paths(pair: Pair) -> str:
    gateway = f"nexthop via {pair.network(pair.nic)}.254 dev {pair.nic}"
    pair.a.net.ip(f"route replace {pair.b.node_ip} src {pair.network(pair.other_nic)}.1 {gateway} {gateway} weight 2")
    return explain(pair, f"ip route get fibmatch {pair.b.node_ip}", cut_off=False)


def through_other_nic(pair: Pair, options: str = "") -> None:
    pair.a.net.ip(f"route replace {pair.b.node_ip} via {pair.network(pair.other_nic)}.254 {options}")


def other_nic(pair: Pair) -> str:
    through_other_nic(pair)
    if pair.set_up.node_ip == "loopback":
        return mend(pair, "not the node IP")
    return explain(pair, f"through {pair.nic}", cut_off=False)


def strict_filter(pair: Pair) -> str:
    if pair.set_up.node_ip == "loopback":
        pair.a.net.sysctl({"ipv4/conf/lo/rp_filter": 1, f"ipv4/conf/{pair.nic}/rp_filter": 1})
        if blamed := [one for one in pair.a.doctor() if one["code"] == "rp_filter"]:
            raise Stop(f"doctor blames a filter that drops nothing: {blamed}")
        return "no problem"
    through_other_nic(pair, f"src {pair.a.node_ip}")
    pair.a.net.sysctl({f"ipv4/conf/{pair.nic}/rp_filter": 1})
    return mend(pair, "rp_filter is strict")


def vpn(selector: Callable[[Pair], str]) -> Callable[[Pair], str]:
    def case(pair: Pair) -> str:
        a, words = pair.a.net, selector(pair)
        a.attempt("ip", "link", "add", "vpn", "up", "type", "dummy")
        a.ip("route replace default dev vpn table 7", f"route replace {OFFICE} via 172.16.0.254")
        a.ip(f"rule add pref 100 {words} table 7", f"rule add pref 101 to {OFFICE} table 7")
        if pair.set_up.ipv6 and words.startswith("iif"):
            a.run("ip", "-6", "-batch", "-", text=f"route replace default dev vpn table 7\nrule add {words} table 7\n")
        result = mend(pair, "another route or rule has priority")
        if "dev vpn" not in a.ip(f"route get {OFFICE.partition('/')[0]}"):
            raise Stop("the command takes other packets out of the VPN")
        return result

    return case


def table_for_node_ip(pair: Pair) -> str:
    """The rule also takes the host's answers to its own workloads, which makes it an error and not a note."""
    a = pair.a
    a.net.ip(f"route replace default via {pair.network(pair.nic)}.254 table 8", f"rule add from {a.node_ip} table 8")
    expect("no error names the rule", pair, lambda: any(one["severity"] == "error" for one in findings(pair)))
    result = mend(pair, "packets from the node IP to this host's subnet")
    if not connection(a.box, a.net, a.node_ip):
        raise Stop("the workload does not reach the node IP")
    return result


def conflict(pair: Pair) -> str:
    pair.a.net.ip(f"route replace {pair.b.subnets[0]} dev eth0")
    return mend(pair, "another program has a route")


def forwarding(pair: Pair) -> str:
    """An agent that enables forwarding itself forwards only for the mesh."""
    a = pair.a.net
    if pair.a.kind == "own":
        a.sysctl({"ipv4/ip_forward": 0})
        result = mend(pair, "ip_forward is 0")
        a.sysctl({"ipv4/conf/tunl0/forwarding": 0})
        mend(pair, "tunl0.forwarding is 0")
        return result
    lan = Namespace()
    a.ip(f"link add lan up type veth peer name eth0 netns {lan.path}", "address add 192.168.7.1/24 dev lan")
    lan.ip("link set eth0 up", "address add 192.168.7.2/24 dev eth0", "route add default via 192.168.7.1")
    pair.router.ip("route add 192.168.7.0/24 via 172.16.0.1")
    done: list[str] = []

    def routes() -> bool:
        run(pair, [one for one in pair.a.problems() if one["code"] == "transit"], done)
        return bool(connection(lan, pair.router, OUTSIDE) and done)

    expect("the host does not become a router", pair, routes)
    return f"cured by {len(done)}"


CASES: dict[str, Callable[[Pair], str]] = {
    "a route with another source": other_source(),
    "the same from BGP": other_source("proto bgp"),
    "the same with an MTU": other_source("mtu 1492"),
    "the same with two paths": two_paths,
    "a route through the other NIC": other_nic,
    "strict rp_filter": strict_filter,
    "a VPN for 10.0.0.0/8": vpn(lambda pair: "to 10.0.0.0/8"),
    "a VPN for the bridge": vpn(lambda pair: f"iif {pair.a.bridge}"),
    "a VPN for the subnet": vpn(lambda pair: f"from {pair.a.subnets[0]}"),
    "a table for the node IP": table_for_node_ip,
    "another program's route": conflict,
    "forwarding": forwarding,
}
