"""What can happen to a mesh. A new event is one class here; its name in lower case is its word."""

import re
import shutil
import signal
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from itertools import product
from string import ascii_lowercase

from . import firewalls, servers
from .host import Host
from .mesh import Mesh
from .model import Model, Node
from .network import Packet
from .system import Namespace, Stop, read, within
from .traffic import MARK, Flow
from .world import FILTER_FORM, FILTERS

EVENTS: dict[str, type["Event"]] = {}
HOLD_SECONDS = 60
# A path with traffic has its verdict within 15 s, and the host's own routes are read every 30 s.
VERDICT_SECONDS = 40


class Event:
    """`fits` and `change` see only the model, so a plan needs no run. `run` comes after `change`."""

    form = "HOST"
    weight = 1.0  # how often a seed picks it where it fits
    harmless = False  # True: it may cost no packet, not even of its own hosts
    exits: tuple[int, ...] = ()  # statuses with which the agent of its host may end

    def __init_subclass__(cls, listed: bool = True) -> None:
        if listed:
            EVENTS[cls.__name__.lower()] = cls

    def __init__(self, *arguments: str) -> None:
        self.arguments = arguments
        self.a, self.b, *_ = (*arguments, "", "")

    def __str__(self) -> str:
        return ":".join([type(self).__name__.lower(), *self.arguments])

    @classmethod
    def usage(cls) -> str:
        return str(cls(*cls.form.split()))

    @classmethod
    def candidates(cls, model: Model) -> Iterator["Event"]:
        values = {"HOST": list(model.nodes), "BY": list(model.nodes), "FILTER": list(FILTERS)}
        events = (cls(*words) for words in product(*(values.get(part, []) for part in cls.form.split())))
        return (event for event in events if event.well_formed(model))

    def well_formed(self, model: Model) -> bool:
        host = f"[{''.join(model.nodes)}]"
        forms = {"HOST": host, "BY": host, "HOSTS": host + "+", "FILTER": FILTER_FORM, "FAMILY": "[46]"}
        forms |= {"PAIRS": f"{host}{host}(,{host}{host})*"} | dict.fromkeys(("SECONDS", "MTU", "HERTZ"), r"\d+")
        form = "\n".join(forms.get(part, ".+") for part in self.form.split())
        return bool(re.fullmatch(form, "\n".join(self.arguments))) and not (self.a and self.a == self.b)

    def fits(self, model: Model) -> bool:
        nodes = [model.nodes[word] for word in self.arguments if word in model.nodes]
        return all(node.live and not node.stopped for node in nodes) and bool(self.needs(model))

    def needs(self, model: Model) -> object:
        """What must be true besides that the agents of its hosts run."""
        return True

    def change(self, model: Model) -> None:
        """Its lasting effect."""

    def run(self, mesh: Mesh) -> None:
        mesh.network.update()

    def disturbs(self, flow: Flow) -> bool:
        """Whether the flow may lose packets."""
        return not self.harmless and (self.a in flow.hosts or not self.form.startswith("HOST"))

    def observation(self) -> int:
        """For how many seconds to watch before the checks begin."""
        return 3 if self.harmless else 1


class Setup(Event, listed=False):
    form = ""

    def run(self, mesh: Mesh) -> None:
        mesh.network.update()
        mesh.init(mesh.add_host())
        for name, node in list(mesh.model.nodes.items())[1:]:
            inviter = mesh.hosts[mesh.model.inviters(name)[0]]
            inviter.attach()
            for mate in mesh.live():
                if mate is not inviter and mate.node.site == node.site and mesh.model.needs_fresh_invitation(name):
                    self.await_known(mesh, mate.name, inviter.name)
            mesh.join(mesh.add_host())

    @staticmethod
    def await_known(mesh: Mesh, name: str, inviter: str) -> None:
        """An invitation names only the private networks and gateways that the inviter knows."""
        mesh.hosts[name].attach()
        within(60, lambda: inviter in mesh.routes_to(mesh.hosts[name]))


class Wait(Event):
    """nothing happens"""

    form, weight, harmless = "SECONDS", 0, True

    def observation(self) -> int:
        return int(self.a)


class Rate(Event):
    """each flow gets that many pings a second from now on; the default is 5"""

    form, weight, harmless = "HERTZ", 0, True

    def run(self, mesh: Mesh) -> None:
        mesh.traffic.rate = max(1, int(self.a))

    def observation(self) -> int:
        return 0


def expect(mesh: Mesh, text: str, condition: Callable[[], object], seconds: float = 60) -> None:
    if not within(seconds, condition):
        mesh.fault("event", f"not within {seconds} s: {text}")


# ---- The network


class Oneway(Event):
    """packets from the first host to the second are cut off"""

    form = "HOST HOST"

    def needs(self, model: Model) -> object:
        return model.adjacent(self.a, self.b)

    def change(self, model: Model) -> None:
        model.cuts.add(self.a + self.b)

    def disturbs(self, flow: Flow) -> bool:
        return {self.a, self.b} <= flow.hosts


class Cut(Oneway):
    """the same in both directions"""

    weight = 4

    def change(self, model: Model) -> None:
        model.cuts |= {self.a + self.b, self.b + self.a}


class Heal(Event):
    """the cut ends"""

    form, weight, harmless = "HOST HOST", 2, True

    def needs(self, model: Model) -> object:
        return self.a + self.b in model.cuts

    def change(self, model: Model) -> None:
        model.cuts -= {self.a + self.b, self.b + self.a}


class Net(Event):
    """the router drops other protocols; see the dimension"""

    form, weight = "FILTER", 1.5

    def needs(self, model: Model) -> object:
        return self.a != model.filter

    def change(self, model: Model) -> None:
        model.filter = self.a

    def disturbs(self, flow: Flow) -> bool:
        return self.a != "open"

    def observation(self) -> int:
        return 12  # ESP is tested again every 10 s.


class Flap(Event):
    """its uplink is down for 8 s"""

    def run(self, mesh: Mesh) -> None:
        mesh.hosts[self.a].net.ip("link set eth0 down")
        time.sleep(8)
        mesh.hosts[self.a].net.ip(*mesh.network.uplink(self.a))


class Netem(Event):
    """for that time, the packets of all hosts pass netem with these words"""

    form, weight = "SECONDS WORDS", 0

    def run(self, mesh: Mesh) -> None:
        for host in mesh.live():
            host.net.run("tc", "qdisc", "add", "dev", "eth0", "root", "netem", *self.b.split())
        time.sleep(int(self.a))
        for host in mesh.live():
            host.net.run("tc", "qdisc", "del", "dev", "eth0", "root")

    def observation(self) -> int:
        return 5


class Mtu(Event):
    """its uplink has that MTU, until tunl0 has followed"""

    form, weight = "HOST MTU", 0

    def run(self, mesh: Mesh) -> None:
        host = mesh.hosts[self.a]

        def change(mtu: int) -> None:
            host.net.ip(f"link set eth0 mtu {mtu}")
            expect(mesh, f"tunl0 follows the MTU {mtu}", lambda: f" mtu {mtu - 20} " in host.net.ip("link show tunl0"))

        change(int(self.b))
        change(mesh.world.site_mtu(host.node.site))


class Cable(Event):
    """with direct=1: a second cable connects the two, until they use it; then their routes lead through the router again"""

    form, weight, harmless = "HOST HOST", 0, True

    def run(self, mesh: Mesh) -> None:
        a, b, address = mesh.hosts[self.a], mesh.hosts[self.b], mesh.network.address
        ways = [(self.a, self.b), (self.b, self.a)]

        def links() -> set[str]:
            return {mesh.links()[host + peer][0] for host, peer in ways}

        a.net.ip(f"link add eth2 up type veth peer name eth2 netns {b.net.path}")
        b.net.ip("link set eth2 up")
        for host, peer in ways:
            mesh.hosts[host].net.ip(f"route add {address(peer)} dev eth2 src {address(host)}")
        expect(mesh, "both use the cable", lambda: links() == {"eth2"})
        for host, peer in ways:
            mesh.hosts[host].net.ip(f"route del {address(peer)}")
        expect(mesh, "both leave the cable", lambda: "eth2" not in links())
        a.net.ip("link del eth2")


class Unplug(Event):
    """a gateway loses its cable to the LAN, until it says so and a standby has taken over"""

    weight = 0

    def needs(self, model: Model) -> object:
        return self.a in model.world.lan and len(model.world.lan) > 1 and not model.world.onecard

    def run(self, mesh: Mesh) -> None:
        mesh.network.lan.ip(f"link set port-{self.a} down")
        began = time.monotonic()
        expect(mesh, "its status says why", lambda: "does not offer" in mesh.hosts[self.a].ask("/v1/status")[1])
        expect(mesh, "a standby takes over", lambda: not mesh.traffic.silent(began))
        mesh.network.lan.ip(f"link set port-{self.a} up")


class Readdress(Event):
    """it gets another node IP"""

    exits = (69,)

    def needs(self, model: Model) -> object:
        # docs/nat.md: homes cannot follow their only public host.
        homes = [name for name in model.live() if model.at_home(name) and not model.at_home(self.a)]
        needed = any(set(model.inviters(name)) <= {self.a} for name in homes)
        node = model.nodes[self.a]
        return not (model.world.grants or node.public_card or model.in_lan(self.a) or needed)

    def change(self, model: Model) -> None:
        model.nodes[self.a].address_changes += 1

    def run(self, mesh: Mesh) -> None:
        mesh.hosts[self.a].net.ip("addr flush dev eth0 scope global")
        mesh.network.update()
        mesh.network.forget_translations(self.a)
        mesh.hosts[self.a].net.ip(*mesh.network.uplink(self.a))
        # WireGuard follows the address at once, so packets may pass before the agent has noticed.
        expect(mesh, "its agent ends", lambda: mesh.hosts[self.a].exits)


class Redial(Event):
    """its home router gets another public address"""

    weight = 3

    def needs(self, model: Model) -> object:
        return model.at_home(self.a)

    def change(self, model: Model) -> None:
        model.nodes[self.a].public_changes += 1
        self.home = {name for name, node in model.nodes.items() if node.site == model.nodes[self.a].site}

    def run(self, mesh: Mesh) -> None:
        mesh.network.update()
        for name in self.home:
            mesh.network.router.attempt("conntrack", "-D", "--orig-src", mesh.network.address(name))

    def disturbs(self, flow: Flow) -> bool:
        return bool(self.home & flow.hosts)


def expect_health(mesh: Mesh, when: str) -> None:
    def all_pass() -> bool:
        return not mesh.traffic.silent(max(began, time.monotonic() - 1.5))

    began = time.monotonic()
    expect(mesh, f"all packets pass {when}", all_pass, 90)
    expect(mesh, f"each status is ok {when}", lambda: all(host.is_ok() for host in mesh.judged()))


class AtHome(Event, listed=False):
    """Its host is a laptop behind a home router."""

    weight = 3

    def needs(self, model: Model) -> object:
        all_run = not any(node.stopped or node.deaf for node in model.nodes.values())
        return model.at_home(self.a) and all_run and self.a not in model.world.lan


class Move(AtHome):
    """it visits a cafe with the same range, until all packets pass; strangers have the addresses that its neighbours use"""

    exits = (69,)

    def needs(self, model: Model) -> object:
        return super().needs(model) and not model.world.grants

    def run(self, mesh: Mesh) -> None:
        host, network = mesh.hosts[self.a], mesh.network
        site, base = host.node.site, network.base(host.node.site)
        neighbours = [network.address(one.name) for one in mesh.live() if one is not host and one.node.site == site]
        away = f"{base}.{host.node.number + 225}"

        def plug(switch: str, address: str) -> None:
            host.net.ip("link set eth0 down", "addr flush dev eth0 scope global")
            network.router.ip(f"link set port-{self.a} master {switch}")
            time.sleep(3)
            host.net.ip("link set eth0 up", f"addr add {address}/24 dev eth0", f"route add default via {base}.1")
            expect(mesh, f"its node IP is {address}", lambda: f"({address}," in host.ask("/v1/status")[1])

        with network.cafe(site) as guest:
            guest.borrow(*neighbours)
            network.strangers[site].borrow(away)
            plug("cafe", away)
            expect_health(mesh, "in the cafe")
            for one in mesh.judged():
                for line in one.ask("/v1/status")[1].splitlines():
                    # A peer in another network lacks the setting. That advice follows a cut path.
                    apart = [other.name for other in mesh.live() if other.node.site != one.node.site]
                    if "private-network" in line and not any(f"if {name} is in" in line for name in apart):
                        mesh.fault("event", f"{one.name} asks for a setting that the hosts have: {line}")
            plug(f"site{site}", network.address(self.a))
            for packet in {str(Packet(data)) for data in guest.received() if MARK in data}:
                mesh.fault("leak", f"the stranger in the cafe has read {packet}")
        network.strangers[site].borrow()


class Card(AtHome):
    """a cable beside its Wi-Fi takes its routes, until all packets pass and each status is ok"""

    def needs(self, model: Model) -> object:
        world = model.world
        # These firewalls are open on eth0 only, and cuts name the first card.
        return super().needs(model) and not (world.strict or model.cuts or world.firewall in ("stateful", "firewalld"))

    def run(self, mesh: Mesh) -> None:
        host, network = mesh.hosts[self.a], mesh.network
        site, base = host.node.site, network.base(host.node.site)
        address, size = f"{base}.{host.node.number + 225}", f"mtu {mesh.world.site_mtu(site)}"
        network.router.ip(
            f"link add port-2{self.a} up {size} master site{site} type veth peer name eth3 {size} netns {host.net.path}"
        )
        host.net.ip(
            "link set eth3 up gso_max_segs 1",
            f"addr add {address}/24 dev eth3 noprefixroute",
            f"route prepend {base}.0/24 dev eth3 src {address}",
            f"route prepend default via {base}.1 dev eth3 src {address}",
        )
        time.sleep(6)  # The agent checks the host every 5 s.
        expect_health(mesh, "with two cards")
        host.net.ip("link del eth3")


class Proxy(AtHome):
    """its agent restarts while the default route has the address of a proxy tool's link; the node IP stays"""

    weight = 1

    def run(self, mesh: Mesh) -> None:
        host, network = mesh.hosts[self.a], mesh.network
        own, proxy = network.address(self.a), f"100.64.0.{host.node.number}"
        network.router.ip(f"route add {proxy} via {own}")
        default = f"default via {network.base(host.node.site)}.1 dev eth0 src {proxy}"
        host.net.ip("link add proxy up type dummy", f"addr add {proxy}/32 dev proxy", f"route prepend {default}")
        host.stop()
        host.start()
        expect(mesh, "it is ready", host.is_ready)
        if f"({own}," not in (text := host.ask("/v1/status")[1]):
            mesh.fault("event", f"its node IP is not {own}: {text}")
        expect_health(mesh, "beside the proxy")
        host.onlink("doctor")
        host.net.ip(f"route del {default}", "link del proxy")
        network.router.ip(f"route del {proxy}")


def expect_alarm(mesh: Mesh, name: str, cause: str) -> None:
    """While the packets of this host's container fail, its status must not stay ok."""

    def agrees() -> bool:
        now = time.monotonic()
        failing = any(name in flow.ends for flow in mesh.traffic.silent(now - 2))
        return not mesh.hosts[name].is_ok() if failing else now > began + 4

    began = time.monotonic()
    if not within(VERDICT_SECONDS, agrees, 1):
        mesh.fault("status", f"{name} says ok, although its packets have failed for {VERDICT_SECONDS} s: {cause}")


class Block(Event):
    """only gossip reaches its network, until its status says so"""

    weight = 0.7

    def needs(self, model: Model) -> object:
        return [model.nodes[name].site for name in model.live()].count(model.nodes[self.a].site) == 1

    def run(self, mesh: Mesh) -> None:
        gossip = [f"meta l4proto {{ tcp, udp }} th {port} 5114 accept" for port in ("sport", "dport")]
        site = mesh.model.nodes[self.a].site
        mesh.network.update(*gossip, f"iifname site{site} drop", f"oifname site{site} drop")
        expect_alarm(mesh, self.a, "only gossip passes")
        mesh.network.update()


class Lease(Event):
    """its DHCP lease ends, and it has a link-local address for 20 s; its status has that one error"""

    def run(self, mesh: Mesh) -> None:
        host = mesh.hosts[self.a]
        host.net.ip(
            "addr flush dev eth0 scope global",
            "addr add 169.254.140.7/16 dev eth0",
            "route replace default dev eth0 src 169.254.140.7",
        )
        time.sleep(20)
        found = servers.errors(host)
        if [one["code"] for one in found] != ["node-ip"] or "DHCP" not in found[0]["advice"]:
            mesh.fault("status", f"{self.a} without a lease says: {[one['text'] for one in found]}")
        host.net.ip("addr flush dev eth0 scope global", *mesh.network.uplink(self.a))


class Twin(Event):
    """a short-lived host boots with its address, until a third host says so; then the twin is switched off"""

    weight = 0.7

    def needs(self, model: Model) -> object:
        node, world = model.nodes[self.a], model.world
        plain = not (world.grants or model.rotations or model.cuts or model.in_lan(self.a))
        return plain and node.site not in world.nat + world.homes and model.inviters(self.a)

    def run(self, mesh: Mesh) -> None:
        host, network = mesh.hosts[self.a], mesh.network
        observer = mesh.hosts[mesh.model.inviters(self.a)[0]]
        address, size = network.address(self.a), f"mtu {mesh.world.site_mtu(host.node.site)}"
        twin = Host(Node("z", host.node.site, ephemeral=True), network, mesh.work, mesh.out)
        shutil.rmtree(twin.disk, ignore_errors=True)
        twin.disk.mkdir()
        for name in "key", "onlink.yaml":
            shutil.copy(host.disk / name, twin.disk)
        twin.configure(twin.own_settings() | {"seed": network.public(observer.name) or network.address(observer.name)})
        twin.configure({"subnet": twin.own_settings()["subnet"] or "auto"})
        twin.net = Namespace()
        network.router.ip(
            f"link add twin up {size} master site{host.node.site} type veth peer name eth0 {size} netns {twin.net.path}"
        )
        twin.net.ip("link set lo up", *network.uplink(self.a))
        twin.start()

        def first_error() -> str:
            return "".join(one["text"] for one in servers.errors(observer)[:1])

        if not within(180, lambda: f"the same address {address}" in first_error(), 1):
            mesh.fault("status", f"{observer.name} does not name the address of the twins, but says: {first_error()}")
        network.router.ip("link del twin")
        twin.stop(signal.SIGKILL)
        for machine in network.router, *(one.net for one in mesh.live()):
            machine.ip(f"neigh flush to {address}")
        # docs/internals/failures.md: the error ends three minutes after gossip has given up on the twin.
        expect(mesh, "the error ends", lambda: "the same address" not in first_error(), 205)


# ---- Other programs on a host


class PublicCard(Event):
    """it gets what the dimension `public` says; the printed fixes are run"""

    weight = 0.5

    def needs(self, model: Model) -> object:
        node = model.nodes[self.a]
        return self.a in model.world.hosts() and model.world.allows_public_card(self.a) and not node.public_card

    def change(self, model: Model) -> None:
        model.nodes[self.a].public_card = True


class Stock(Event):
    """it gets what the dimension `stock` says, until its status says so; then the commands of doctor are run"""

    def needs(self, model: Model) -> object:
        return model.world.allows_stock(self.a) and not model.nodes[self.a].stock

    def change(self, model: Model) -> None:
        model.nodes[self.a].stock = True

    def run(self, mesh: Mesh) -> None:
        servers.load_stock_rules(mesh.hosts[self.a])
        expect_alarm(mesh, self.a, "its firewall rejects them")
        servers.follow_doctor(mesh, mesh.hosts[self.a])


class Vpn(Event):
    """a VPN's default route takes the host's own subnet, until its status says so"""

    weight = 0.5

    def run(self, mesh: Mesh) -> None:
        host = mesh.hosts[self.a]
        exempt = ["128.0.0.0/1", *(str(peer.subnets[0]) for peer in mesh.live() if peer is not host)]
        host.net.ip(
            "link add vpn up type dummy",
            "route add default dev vpn table 52",
            *(f"route add throw {prefix} table 52" for prefix in exempt),
            "rule add pref 5270 table 52",
        )
        expect_alarm(mesh, self.a, "table 52 leads its subnet into a VPN")
        host.net.ip("rule del pref 5270", "link del vpn", *(f"route del throw {one} table 52" for one in exempt))


class NftFlush(Event):
    """its firewall is flushed and loaded again"""

    def run(self, mesh: Mesh) -> None:
        mesh.hosts[self.a].net.nft("flush ruleset")
        firewalls.load(mesh.world.firewall, mesh.hosts[self.a].net)


class XfrmFlush(Event):
    """its IPsec keys are flushed"""

    def needs(self, model: Model) -> object:
        return model.encrypts(self.a)

    def run(self, mesh: Mesh) -> None:
        mesh.hosts[self.a].net.ip("xfrm state flush")


class DelLink(Event):
    """the agent's links are deleted, and tunl0 goes down"""

    def run(self, mesh: Mesh) -> None:
        mesh.hosts[self.a].net.attempt("ip", "link", "del", "group", "114")
        mesh.hosts[self.a].net.ip("link set tunl0 down")


class Rename(Event):
    """tunl0 has another name, until its status says that the tunnel is down"""

    weight = 0

    def run(self, mesh: Mesh) -> None:
        host = mesh.hosts[self.a]
        # The agent would set the link up at once, and older kernels rename only a link that is down.
        host.send(signal.SIGSTOP)
        host.net.ip("link set tunl0 down", "link set tunl0 name old0")
        host.send(signal.SIGCONT)
        expect(mesh, "the tunnel counts as down", lambda: re.search(r"(?m)^tunnel +down", host.ask("/v1/status")[1]))
        host.net.ip("link set old0 name tunl0")


class Sysctl(Event):
    """another program sets this option under /proc/sys/net to 0, and the agent restores it"""

    form, weight = "HOST OPTION", 0

    def run(self, mesh: Mesh) -> None:
        net = mesh.hosts[self.a].net
        net.sysctl({self.b: 0})
        expect(mesh, f"{self.b} is restored", lambda: net.proc(f"sys/net/{self.b}") != "0\n")


class Deaf(Event):
    """its firewall closes the gossip port, or opens it again"""

    weight, harmless = 0, True

    def change(self, model: Model) -> None:
        model.nodes[self.a].deaf = not model.nodes[self.a].deaf

    def run(self, mesh: Mesh) -> None:
        chain = "chain in { type filter hook input priority 0; th dport 5114 drop; th sport 5114 drop; }"
        closed = mesh.model.nodes[self.a].deaf
        mesh.hosts[self.a].net.nft(f"table inet deaf {{ {chain}; }}" if closed else "delete table inet deaf")


class Ports(Event):
    """five containers come and go, which makes its agent reconcile"""

    harmless = True

    def run(self, mesh: Mesh) -> None:
        host = mesh.hosts[self.a]
        for _ in range(5):
            host.net.ip(f"link add guest up mtu {host.mtu} master mybr0 type veth")
            time.sleep(0.5)
            host.net.ip("link del guest")


class Clock(Event):
    """all clocks go back an hour; it takes three minutes until the sessions of WireGuard have expired"""

    form, weight = "", 0

    def run(self, mesh: Mesh) -> None:
        # WireGuard remembers a peer's clock only from a handshake which that peer has begun.
        for host in mesh.live():
            if "ol-wg" in host.routes().values():
                host.net.ip("link set ol-wg down", "link set ol-wg up")
                time.sleep(4)
                within(60, lambda: not mesh.traffic.silent(time.monotonic() - 1))
        time.clock_settime(time.CLOCK_REALTIME, time.time() - 3600)

    def observation(self) -> int:
        return 185


class Jump(Event):
    """all clocks jump an hour forward, two hours back and to the right time; no host is suspected"""

    form, weight, harmless = "", 0, True

    def run(self, mesh: Mesh) -> None:
        def suspicions() -> list[str]:
            pages = "".join(host.ask("/metrics")[1] for host in mesh.live())
            return re.findall(r"(?m)^onlink_gossip_(?:suspicions|lost)_total.*", pages)

        # A slow machine can cause one suspicion by chance.
        for _ in range(3):
            before = suspicions()
            for hours in 1, -2, 1:
                time.clock_settime(time.CLOCK_REALTIME, time.time() + hours * 3600)
                time.sleep(3)
            if before and suspicions() == before:
                return
        mesh.fault("event", "hosts were suspected in each of three tries")


# ---- Agents


class Restart(Event):
    """its agent restarts"""

    harmless = True

    def run(self, mesh: Mesh) -> None:
        mesh.hosts[self.a].stop()
        mesh.hosts[self.a].start()


class Kill(Event):
    """its agent is killed, and starts 5 s later"""

    harmless = True

    def run(self, mesh: Mesh) -> None:
        mesh.hosts[self.a].stop(signal.SIGKILL)
        time.sleep(5)
        mesh.hosts[self.a].start()


class Freeze(Event):
    """its agent hangs, until all peers have found it silent"""

    harmless = True

    def run(self, mesh: Mesh) -> None:
        host, text = mesh.hosts[self.a], f" {self.a}: its agent is silent"
        before = {peer: read(peer.log).count(text) for peer in mesh.judged() if peer is not host}
        host.send(signal.SIGSTOP)
        expect(mesh, "its peers notice", lambda: all(read(peer.log).count(text) > n for peer, n in before.items()))
        host.send(signal.SIGCONT)


@contextmanager
def no_death(mesh: Mesh) -> Iterator[None]:
    before = {host: read(host.log).count(" died: ") for host in mesh.judged()}
    yield
    for host, count in before.items():
        if read(host.log).count(" died: ") > count:
            mesh.fault("event", f"{host.name} has removed the routes of a live host")


class Starve(Event):
    """for 20 s, its agent runs for 50 ms in every 2 s"""

    harmless = True

    def run(self, mesh: Mesh) -> None:
        with no_death(mesh):
            for _ in range(10):
                mesh.hosts[self.a].send(signal.SIGSTOP)
                time.sleep(2)
                mesh.hosts[self.a].send(signal.SIGCONT)
                time.sleep(0.05)


class Delay(Event):
    """for 12 s, each of its packets waits for 3 s; no host removes a route"""

    def run(self, mesh: Mesh) -> None:
        host = mesh.hosts[self.a]
        with no_death(mesh), host.netem("delay 3000ms limit 10000"):
            time.sleep(12)
            # The queue must be empty before it is deleted, or its packets are lost.
            host.net.run("tc", "qdisc", "change", "dev", "eth0", "root", "netem", "delay", "0ms", "limit", "10000")
            time.sleep(3)

    def observation(self) -> int:
        return 5


def checks_keys(host: Host) -> bool:
    """Whether its state still lists a deleted mesh key."""
    return len(re.findall(r"(?m)^[0-9a-f]{8}$", read(host.disk / "state" / "fingerprints"))) > 1


class Outage(Event):
    """its agent hangs, and its network fails until its peers have removed its routes; 15 s later they have them again"""

    def needs(self, model: Model) -> object:
        return not model.nodes[self.a].ephemeral

    def run(self, mesh: Mesh) -> None:
        host, model = mesh.hosts[self.a], mesh.model
        # A peer without another neighbour considers itself isolated, and removes no route.
        peers = {
            peer.name for peer in mesh.judged() if peer is not host and set(model.neighbours(peer.name)) - {self.a}
        }
        # While a host checks its peers after a rotation, no routes return there, because a kernel proves no key.
        expect(mesh, "the check of the new key ends", lambda: not any(map(checks_keys, mesh.judged())), 90)
        host.send(signal.SIGSTOP)
        with host.netem("loss 100%"):
            expect(mesh, "its peers remove its routes", lambda: peers.isdisjoint(mesh.routes_to(host)))
        expect(mesh, "its routes return without its agent", lambda: peers <= set(mesh.routes_to(host)), 15)
        host.send(signal.SIGCONT)


class LongStop(Event):
    """the agent of a LAN's gateway is down for longer than `hold`, while a standby waits"""

    form, weight, harmless = "", 2, True

    def needs(self, model: Model) -> object:
        running = {name for name in model.live() if not model.nodes[name].stopped}
        return len(model.world.lan) > 1 and set(model.world.lan) < running

    def run(self, mesh: Mesh) -> None:
        user = next(host for host in mesh.judged() if host.name not in mesh.world.lan)
        named = re.search(r"(?m)^lan .*gateway (\w)\b", user.ask("/v1/status")[1])
        if not named:
            raise Stop(f"the status of {user.name} names no gateway")
        mesh.hosts[named[1]].stop(signal.SIGKILL)
        # A shorter `hold` cannot save time: once it is set, it also ends the routes to such a host.
        time.sleep(HOLD_SECONDS + 10)
        mesh.hosts[named[1]].start()


class Down(Event):
    """its agent stops"""

    weight, harmless = 0, True

    def change(self, model: Model) -> None:
        model.nodes[self.a].stopped = True

    def run(self, mesh: Mesh) -> None:
        mesh.hosts[self.a].stop()


class Crash(Down):
    """the same with SIGKILL"""

    def run(self, mesh: Mesh) -> None:
        mesh.hosts[self.a].stop(signal.SIGKILL)


class Up(Event):
    """its stopped agent starts"""

    weight, harmless = 0, True

    def fits(self, model: Model) -> bool:
        return model.nodes[self.a].stopped

    def change(self, model: Model) -> None:
        model.nodes[self.a].stopped = False

    def run(self, mesh: Mesh) -> None:
        mesh.hosts[self.a].start()


class Set(Restart):
    """its agent restarts with another setting; the checks still follow the dimensions"""

    form, weight = "HOST KEY VALUE", 0

    def run(self, mesh: Mesh) -> None:
        mesh.hosts[self.a].configure({self.b: self.arguments[2]})
        super().run(mesh)


class Switch(Event):
    """all agents restart in turn with these settings in place of the last switch's; b, d and f get SIGKILL"""

    form, weight, harmless = "KEY=VALUE,...", 0, True

    def run(self, mesh: Mesh) -> None:
        settings = dict(setting.split("=", 1) for setting in self.a.split(","))
        for host in mesh.judged():
            host.configure(dict.fromkeys(mesh.switched, "") | settings)
            host.stop(signal.SIGKILL if host.name in "bdf" else signal.SIGTERM)
            host.start()
            host.attach()
            expect(mesh, f"{host.name} is ready", host.is_up if host.node.deaf else host.is_ready)
        mesh.switched = settings


class Upgrade(Restart):
    """it gets the version under test"""

    weight = 4

    def needs(self, model: Model) -> object:
        return model.nodes[self.a].release

    def change(self, model: Model) -> None:
        model.nodes[self.a].release, model.nodes[self.a].upgraded = "", True

    def run(self, mesh: Mesh) -> None:
        host = mesh.hosts[self.a]
        host.stop()
        host.upgraded_since_boot = True
        host.start()
        if mesh.capture and mesh.world.encrypt == "auto":
            # The last release probes the plain tunnels, and has not stored what its peers ask for. So its successor
            # probes them too until it has heard those peers. Payload counts at all times.
            within(60, host.is_ready)
            mac = mesh.network.mac(self.a)
            mesh.capture.discard(lambda packet: packet.mac == mac and MARK not in packet.data)


class Wipe(Event):
    """its agent restarts without its state directory"""

    def needs(self, model: Model) -> object:
        return not (model.rotations or model.world.grants)

    def run(self, mesh: Mesh) -> None:
        host = mesh.hosts[self.a]
        host.stop()
        shutil.rmtree(host.disk / "state")
        host.wiped = True
        host.start()

    def observation(self) -> int:
        return 8  # Packets keep passing until the peers have taken its new node key.


# ---- Keys


class Rekey(Event):
    """it replaces its IPsec keys"""

    harmless = True

    def needs(self, model: Model) -> object:
        return model.encrypts(self.a)

    def run(self, mesh: Mesh) -> None:
        if not mesh.hosts[self.a].ask("/v1/rekey", "POST")[0]:
            raise Stop(f"the agent of {self.a} does not answer")


def can_rotate(model: Model) -> bool:
    return not any(node.stopped for node in model.nodes.values())


class Rotate(Event):
    """onlink key rotate"""

    form, weight, harmless = "BY", 1.5, True

    def needs(self, model: Model) -> object:
        return can_rotate(model)

    def change(self, model: Model) -> None:
        model.rotations += 1

    def run(self, mesh: Mesh) -> None:
        mesh.change_key(mesh.hosts[self.a], "key", "rotate")


# ---- Hosts that go and return


def can_join(model: Model, name: str) -> bool:
    return bool(model.inviters(name))


class Reboot(Event):
    """it loses power and boots"""

    weight = 1.5

    def run(self, mesh: Mesh) -> None:
        mesh.hosts[self.a].power_off()
        self.while_off(mesh)
        mesh.boot(mesh.hosts[self.a])

    def while_off(self, mesh: Mesh) -> None:
        pass


class Reinstall(Reboot):
    """it boots with an empty disk, and is invited"""

    weight = 1

    def needs(self, model: Model) -> object:
        return can_join(model, self.a)

    def while_off(self, mesh: Mesh) -> None:
        shutil.rmtree(mesh.hosts[self.a].disk)


class Restore(Reinstall):
    """it boots from its oldest backup, and is invited if that has a retired key"""

    def while_off(self, mesh: Mesh) -> None:
        super().while_off(mesh)
        host = mesh.hosts[self.a]
        shutil.copytree(host.backup, host.disk)
        host.key = host.backup_key


class NewPublic(Reboot):
    """it boots with another public address"""

    weight = 3

    def needs(self, model: Model) -> object:
        node = model.nodes[self.a]
        witness = any(model.nodes[name].site != node.site for name in model.inviters(self.a))
        return model.has_public_ip(self.a) and node.follows_public_ip and witness and not model.world.grants

    def change(self, model: Model) -> None:
        model.nodes[self.a].public_changes += 1

    def while_off(self, mesh: Mesh) -> None:
        mesh.network.update()
        mesh.network.forget_translations(self.a)


class Blackout(Event):
    """all hosts lose power and boot"""

    form, weight = "", 0.5

    def needs(self, model: Model) -> object:
        return not any(node.stopped for node in model.nodes.values())

    def run(self, mesh: Mesh) -> None:
        mesh.traffic.follow([])
        for host in mesh.live():
            host.stop(signal.SIGKILL)
        for host in mesh.live():
            host.power_off()
        for host in mesh.live():
            mesh.boot(host)


class Off(Event):
    """a lasting host dies"""

    weight = 2

    def needs(self, model: Model) -> object:
        return not model.nodes[self.a].ephemeral

    def change(self, model: Model) -> None:
        model.nodes[self.a].on, model.nodes[self.a].missed = False, True

    def run(self, mesh: Mesh) -> None:
        mesh.kill(mesh.hosts[self.a])


class On(Event):
    """a dead host boots, and is invited if it has missed a rotation"""

    weight = 14

    def fits(self, model: Model) -> bool:
        node = model.nodes[self.a]
        return not (node.on or node.scrapped) and (not model.rotations or can_join(model, self.a))

    def change(self, model: Model) -> None:
        model.nodes[self.a].on, model.nodes[self.a].missed = True, False

    def run(self, mesh: Mesh) -> None:
        mesh.boot(mesh.hosts[self.a])


class Stranger(Off):
    """a host dies, and a machine without an agent takes its address; the routes stay for 30 s, and end after `hold`"""

    weight = 0

    def run(self, mesh: Mesh) -> None:
        host = mesh.hosts[self.a]
        mesh.traffic.follow(mesh.flows())
        host.stop(signal.SIGKILL)
        host.net.ip("link set tunl0 down", "address flush dev tunl0", "link del mybr0")
        host.net.nft("flush ruleset")
        if within(30, lambda: len(mesh.routes_to(host)) < len(mesh.judged())):
            mesh.fault("event", "a peer has removed the routes within 30 s")
        expect(mesh, "the routes end", lambda: not mesh.routes_to(host))
        host.power_off()


class Forget(Event):
    """onlink forget"""

    form, weight, harmless = "BY", 6, True

    def needs(self, model: Model) -> object:
        return any(node.missed for node in model.nodes.values())

    def change(self, model: Model) -> None:
        for node in model.nodes.values():
            node.missed = False

    def run(self, mesh: Mesh) -> None:
        mesh.hosts[self.a].onlink("forget", "--yes", *mesh.signed)


class Leave(Event):
    """onlink leave, and cleanup"""

    def needs(self, model: Model) -> object:
        return can_join(model, self.a)

    def change(self, model: Model) -> None:
        model.nodes[self.a].member = False

    def run(self, mesh: Mesh) -> None:
        mesh.retire(mesh.hosts[self.a], lambda: mesh.hosts[self.a].onlink("leave"))


class Remove(Leave):
    """onlink remove, and cleanup"""

    form = "HOST BY"

    def needs(self, model: Model) -> object:
        return can_join(model, self.a) and can_rotate(model)

    def change(self, model: Model) -> None:
        super().change(model)
        model.rotations += 1

    def run(self, mesh: Mesh) -> None:
        mesh.retire(mesh.hosts[self.a], lambda: mesh.change_key(mesh.hosts[self.b], "remove", self.a, "--yes"))


class Rejoin(Event):
    """a host that has left or was removed is invited"""

    weight = 14

    def fits(self, model: Model) -> bool:
        return not model.nodes[self.a].member and can_join(model, self.a)

    def change(self, model: Model) -> None:
        model.nodes[self.a].member = True

    def run(self, mesh: Mesh) -> None:
        mesh.hosts[self.a].subnets = []
        mesh.join(mesh.hosts[self.a])


class ScaleOut(Event):
    """a short-lived host with the next free letter joins in the network of this one"""

    harmless = True

    def needs(self, model: Model) -> object:
        room = len(model.live()) <= len(model.world.sites) and len(model.nodes) < len(ascii_lowercase)
        node = model.nodes[self.a]
        return room and not (node.ephemeral or model.in_lan(self.a) or self.a in model.world.private)

    def change(self, model: Model) -> None:
        model.add(model.nodes[self.a].site, ephemeral=True)

    def run(self, mesh: Mesh) -> None:
        mesh.network.update()
        mesh.join(mesh.add_host())


class ScaleIn(Off):
    """a short-lived host dies"""

    weight = 12

    def needs(self, model: Model) -> object:
        return model.nodes[self.a].ephemeral

    def change(self, model: Model) -> None:
        model.nodes[self.a].on, model.nodes[self.a].scrapped = False, True


class Heir(ScaleOut):
    """a host with the next free letter joins with the fixed subnet of this dead one"""

    weight = 0

    def fits(self, model: Model) -> bool:
        return not model.nodes[self.a].on and model.world.subnets == "fixed" and not model.world.grants

    def change(self, model: Model) -> None:
        model.nodes[self.a].scrapped = True
        model.add(model.nodes[self.a].site, ephemeral=False)
        list(model.nodes.values())[-1].heir_of = model.nodes[self.a].number


class Replace(ScaleOut):
    """the oldest host, which is a seed, dies for good; one with the next free letter joins in its network"""

    harmless = False

    def needs(self, model: Model) -> object:
        # The others must hold together until the new host is there.
        rest = [name for name in model.live() if name != self.a]
        needed = any(model.relays(a, b) == [self.a] for a, b in product(rest, rest) if a != b)
        return super().needs(model) and self.a == model.live()[0] and can_join(model, self.a) and not needed

    def change(self, model: Model) -> None:
        node = model.nodes[self.a]
        node.on, node.missed, node.scrapped = False, True, True
        model.add(node.site, ephemeral=False)

    def run(self, mesh: Mesh) -> None:
        mesh.kill(mesh.hosts[self.a])
        super().run(mesh)
