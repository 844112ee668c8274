"""The running world, and what an operator does in it."""

import re
import shutil
import time
from collections.abc import Callable
from itertools import combinations, permutations
from pathlib import Path

from .host import Host, flags
from .model import Model
from .network import FOR_THE_MESH, Capture, Network, Tap
from .system import Namespace, Stop, read, say, within
from .traffic import Flow, Traffic
from .world import World

OVERLAY, OVERLAY6 = "10.50.0.0/16", "fd50::/48"
# docs/internals/failures.md: 4 to 6 s, and more on an agent that is short of CPU time. The rest is for that and for the tester.
REMOVAL_SECONDS = 15
HOME_SECONDS = 7  # the same page: the wait for a host behind shared NAT


class Mesh:
    def __init__(self, world: World, work: Path, out: Path) -> None:
        self.world, self.work, self.out = world, work, out
        self.model = Model(world)
        self.network = Network(self.model)
        self.traffic = Traffic()
        self.hosts: dict[str, Host] = {}
        self.faults: list[str] = []
        self.step = 0
        self.switched: dict[str, str] = {}  # the settings of the last event `switch`
        self.rotated_at = float("-inf")
        self.authority = work / "authority"
        self.signed = [f"--authority={self.authority}"] if world.grants else []
        self.granted = {"a"}  # the names that have had a grant
        self.overlay = f"{OVERLAY},{OVERLAY6}" if world.ipv6 else OVERLAY
        self.capture = Capture(self.network.router) if world.encrypt in ("auto", "require") else None
        self.subnet_owners: dict[str, str] = {}  # See readable.py.
        self.router_tap = Tap(self.network.router, FOR_THE_MESH, "site")
        self.booted_in = 0  # the last step in which a host has booted or joined
        self.scratch = Namespace()
        self.fixes: set[tuple[int, str, str]] = set()  # step, host and command
        self.invitations: dict[tuple[object, ...], str] = {}

    def fault(self, kind: str, text: str) -> None:
        self.faults.append(kind)
        say(f"  FAULT {kind}: {text}")
        state = self.out / f"state-{self.step}.txt"
        if not state.exists():
            state.write_text("\n".join(self.hosts[name].describe() for name in sorted(self.network.plugged)))

    def live(self) -> list[Host]:
        return [host for host in self.hosts.values() if host.node.live]

    def judged(self) -> list[Host]:
        """The hosts whose faults count: those whose agents run."""
        return [host for host in self.live() if host.agent]

    def add_host(self) -> Host:
        """Boots the next host of the model."""
        node = list(self.model.nodes.values())[len(self.hosts)]
        host = self.hosts[node.name] = Host(node, self.network, self.work, self.out)
        host.power_on()
        return host

    def common_settings(self) -> dict[str, object]:
        return {
            "overlay-cidr": self.overlay,
            "encrypt": self.world.encrypt != "auto" and self.world.encrypt,
            "direct": self.world.direct and "auto",
            # The model expects a relay for every pair without a path, even if the pair has never had one.
            "relay": "auto",
            "wireguard": self.world.release and "auto",
            "forward-rules": self.world.firewall == "nft" and "true",
        }

    def init(self, host: Host) -> None:
        public = self.network.public(host.name)
        settings = host.own_settings() | self.common_settings() | self.world.settings()
        settings |= {"public-ip": public, "accept-lans": self.world.lan and self.network.lan_prefix}
        if self.world.grants:
            host.onlink("authority", "init", str(self.authority))
            claims = [f"--node-ip={address}" for address in (self.network.address(host.name), public) if address]
            claims += [f"--subnet={prefix}" for prefix in (*self.overlay.split(","), settings["lan"]) if prefix]
            grant = host.onlink("authority", "sign", str(self.authority), f"--name={host.name}", *claims)
            (host.disk / "grant").write_text(grant)
            settings["grant"] = host.disk / "grant"
            settings["authority"] = shutil.copy(self.authority / "authority.pub", host.disk)
        host.onlink("init", *flags(settings))
        host.start()

    def invitation(self, inviter: Host, host: Host) -> str:
        words = ["invite"]
        if self.world.grants:
            own, address = host.own_settings(), self.network.address(host.name)
            words += [host.name, self.network.public(host.name) or address, *self.signed]
            words += flags({"node-ip": address, "subnet": own["subnet"], "lan": own["lan"]})
            if host.name in self.granted:
                # A host of the last release that still has the mesh key would keep the node key that --replace revokes.
                keeps_keys = host.node.release and host.config.exists() and host.key == self.model.rotations
                words.append("--renew" if keeps_keys else "--replace")
            self.granted.add(host.name)
        # Hosts that join together share one, which saves starts of Java.
        key = (self.step, inviter.name, self.model.needs_fresh_invitation(host.name) and host.name, *words)
        if key not in self.invitations:
            self.invitations[key] = inviter.onlink(*words)
        return self.invitations[key]

    def hidden_network(self, host: Host) -> str:
        """docs/nat.md: join needs the name of its private network if it cannot ask the members there."""
        mates = [one for one in self.hosts.values() if one is not host and one.node.site == host.node.site]
        reached = [self.model.adjacent(host.name, mate.name) for mate in mates if mate.node.live]
        names = re.findall(r"(?m)^private-network: (\S+)", "".join(read(mate.config) for mate in mates))
        return str(names[0]) if names and not (reached and all(reached)) else ""

    def join(self, host: Host) -> None:
        self.booted_in = self.step
        inviter = self.hosts[self.model.inviters(host.name)[0]]
        settings = {} if host.config.exists() else host.own_settings() | self.world.settings()
        if settings:
            settings["private-network"] = self.hidden_network(host)
            settings["public-ip"] = host.name in self.world.private and "none"
            # An invitation of the last release leaves out off, which is its default.
            settings["encrypt"] = self.world.encrypt == "off" and inviter.node.release and "off"
        host.onlink("join", *flags(settings), text=self.invitation(inviter, host))
        host.key = self.model.rotations
        shutil.rmtree(host.backup, ignore_errors=True)
        host.start()

    def boot(self, host: Host) -> None:
        """Turns a host on, and invites it unless it has the mesh key."""
        self.booted_in = self.step
        host.power_on()
        if host.config.exists() and host.key == self.model.rotations:
            host.start()
        else:
            host.subnets = []
            self.join(host)

    def back_up(self) -> None:
        """Keeps the oldest disk of each host since it was invited."""
        for host in self.live():
            if not host.backup.exists():
                host.net.attempt("cp", "-a", str(host.disk), str(host.backup))
                host.backup_key = host.key

    def change_key(self, host: Host, *command: str) -> None:
        force = any(node.missed for node in self.model.nodes.values())
        host.onlink(*command, *self.signed, *(["--force"] if force else []))
        self.rotated_at = time.monotonic()
        for member in self.live():
            member.key = self.model.rotations

    def routes_to(self, gone: Host) -> list[str]:
        return [host.name for host in self.judged() if set(gone.subnets) & set(host.routes())]

    def await_removal(self, gone: Host) -> None:
        limit = REMOVAL_SECONDS + (HOME_SECONDS if self.model.at_home(gone.name) else 0)
        if not within(limit, lambda: not self.routes_to(gone)):
            self.fault("routes", f"{' '.join(self.routes_to(gone))} still route to {gone.name} after {limit} s")
            within(90, lambda: not self.routes_to(gone))

    def kill(self, host: Host) -> None:
        host.power_off()
        self.await_removal(host)

    def retire(self, host: Host, command: Callable[[], object]) -> None:
        """Runs a command that takes the host out. Its workloads end first, since nothing protects them afterwards."""
        self.traffic.follow(self.flows())
        command()
        self.await_removal(host)
        if not within(30, lambda: not host.agent):
            raise Stop(f"the agent of {host.name} has not ended with the status 0; its statuses: {host.exits}")
        host.exits.remove(0)
        self.clean_up(host)

    def clean_up(self, host: Host) -> None:
        if changes := host.clean_up():
            self.fault("cleanup", f"on {host.name} it {'; '.join(changes)}")

    def flows(self, every: bool = False) -> list[Flow]:
        """One for each pair of containers and family, and those to the LAN. `every` adds the ways back and the hosts."""
        flows = []
        for a, b in (permutations if every else combinations)(self.live(), 2):
            way = (a.mtu, a.name + b.name, "".join(self.model.possible_relays(a.name, b.name)))
            for subnet in b.subnets[: len(a.subnets)]:
                name = f"{a.name}>{b.name}{subnet.version}"
                if a.box and b.box:
                    flows.append(Flow(name, a.box, b.box, str(subnet[2]), *way))
                if every and a.name < b.name:
                    flows.append(Flow(f"host-{name}", a.net, b.net, str(subnet[1]), *way))
        gateways = [name for name in self.model.live() if name in self.world.lan]
        for a in self.live():
            if gateways and a.box and a.name not in gateways:
                relays = "".join(relay for gateway in gateways for relay in self.model.possible_relays(a.name, gateway))
                way = (a.mtu, a.name + self.world.lan, relays)
                flows.append(Flow(f"{a.name}>lan", a.box, self.network.lan, self.network.lan_machine, *way))
                if every:
                    flows.append(Flow(f"host-{a.name}>lan", a.net, self.network.lan, self.network.lan_machine, *way))
        return flows

    def links(self) -> dict[str, list[str]]:
        """For each direction, such as "ab", the link of each family."""
        routes = {host: host.routes() for host in self.live()}
        return {
            a.name + b.name: [routes[a].get(subnet, "none") for subnet in b.subnets[: len(a.subnets)]]
            for a, b in permutations(self.live(), 2)
        }
