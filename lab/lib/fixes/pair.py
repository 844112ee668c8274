"""A mesh of two hosts with one workload each, behind a router that also stands for the rest of the world."""

import json
import os
import select
import socket
import subprocess
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from ipaddress import ip_address, ip_network
from pathlib import Path
from typing import Any

from worlds.system import Namespace, Stop, within

PATIENCE = 120
# These addresses belong to the router. A firewall keeps the workloads from the second one.
OUTSIDE, FORBIDDEN = "198.51.100.1", "198.51.100.2"
Problem = dict[str, Any]


@dataclass(frozen=True)
class SetUp:
    """The subnets are "auto" or "own", which is a fixed subnet on the user's bridge. The first is that of host a."""

    subnets: tuple[str, str]
    node_ip: str  # nic, second-nic or loopback
    peer: str  # direct, ipv4-gateway or ipv6-gateway
    ipv6: bool

    def __str__(self) -> str:
        return f"{'+'.join(self.subnets)} {self.node_ip} {self.peer}{' dual-stack' * self.ipv6}"


def family(address: str) -> int:
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def is_readable(one: socket.socket, seconds: float) -> bool:
    poll = select.poll()
    poll.register(one, select.POLLIN)
    return bool(poll.poll(seconds * 1000))


def connection(client: Namespace, server: Namespace, address: str, source_port: int = 0, port: int = 0) -> str:
    """Opens a new TCP connection. Returns the source that the server sees, or "" if the handshake fails."""
    with (
        server.open(family(address), socket.SOCK_STREAM) as listener,
        client.open(family(address), socket.SOCK_STREAM) as caller,
    ):
        listener.bind((address, port))
        listener.listen()
        caller.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        caller.bind(("", source_port))
        caller.connect_ex(listener.getsockname())
        if not is_readable(listener, 0.9):
            return ""
        accepted, source = listener.accept()
        accepted.close()
        return str(source[0])


def exchange(client: Namespace, server: Namespace, address: str, port: int, source_port: int = 0) -> bool:
    """Returns whether a UDP request arrives at that port, and its answer returns."""
    with (
        server.open(socket.AF_INET, socket.SOCK_DGRAM) as listener,
        client.open(socket.AF_INET, socket.SOCK_DGRAM) as caller,
        suppress(OSError),
    ):
        listener.bind((address, port))
        caller.bind(("", source_port))
        caller.sendto(b"request", (address, port))
        if is_readable(listener, 0.9):
            listener.sendto(*listener.recvfrom(64))
            return is_readable(caller, 0.9)
    return False


class Host:
    def __init__(self, name: str, kind: str, node_ip: str, ipv6: bool, work: Path) -> None:
        self.name, self.kind, self.node_ip, self.work = name, kind, node_ip, work / name
        self.net, self.box = Namespace(), Namespace()
        self.bridge = "mybr0" if kind == "auto" else "br0"
        number = 1 + "ab".index(name)
        self.subnets = [f"10.50.{number}.0/24", f"fd50:0:0:{number}::/64"][: 1 + ipv6]
        self.work.mkdir(parents=True)
        self.flags = [f"--node-name={name}", f"--node-ip={node_ip}", f"--key-file={os.environ['LAB_RUN']}/key"]
        self.flags += [f"--run-dir={self.work}/run", f"--state-dir={self.work}/state", "--config=/dev/null"]
        self.flags += ["--overlay-cidr=10.50.0.0/16,fd50::/48"] * ipv6
        self.net.ip("link set lo up")
        self.net.sysctl({f"bridge/bridge-nf-call-{ip}tables": 0 for ip in ("ip", "ip6")})
        self.net.sysctl({"ipv4/ip_forward": int(kind == "own"), "ipv6/conf/all/forwarding": int(kind == "own")})
        if kind == "own":
            self.flags += [f"--subnet={','.join(self.subnets)}", "--ip-forward=false"]
            gateways = [f"{self.address(one, 1)}/{ip_network(one).prefixlen}" for one in self.subnets]
            self.net.ip("link add br0 up type bridge", *(f"address add {one} dev br0" for one in gateways))

    @staticmethod
    def address(subnet: str, number: int) -> str:
        return str(ip_network(subnet)[number])

    def start(self, seed: str, log: Path, at_end: ExitStack) -> None:
        self.flags.append(f"--seed={seed}")
        with self.net.entered(), log.open("a") as out:
            command = [os.environ["ONLINK"], "agent", *self.flags]
            agent = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=out, stderr=out)
        at_end.callback(agent.wait)
        at_end.callback(agent.kill)

    def page(self, path: str) -> str:
        with socket.socket(socket.AF_UNIX) as agent, suppress(FileNotFoundError, ConnectionError):
            agent.settimeout(PATIENCE)
            agent.connect(f"{self.work}/run/onlink.sock")
            agent.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
            with agent.makefile() as answer:
                return answer.read().partition("\n\n")[2]
        return ""

    def problems(self) -> list[Problem]:
        if not (status := self.page("/v1/status.json")):
            raise Stop(f"the agent of {self.name} does not answer")
        return list(json.loads(status)["problems"])

    def doctor(self, *flags: str) -> list[Problem]:
        result = self.net.attempt(os.environ["ONLINK"], "doctor", "--json", *self.flags, *flags)
        if result.returncode > 1:
            raise Stop(f"doctor ends with {result.returncode}: {result.stderr}")
        return list(json.loads(result.stdout))

    def has_subnets(self) -> bool:
        routes = [self.net.attempt("ip", ip, "route", "show", "dev", self.bridge).stdout for ip in ("-4", "-6")]
        found = [line.split()[0] for line in "".join(routes).splitlines() if line.startswith(("10.50", "fd50"))]
        if len(found) == len(self.subnets):
            self.subnets = found
        return self.subnets == found

    def add_workload(self) -> None:
        if not within(PATIENCE, lambda: self.page("/v1/status") and self.has_subnets(), 2):
            raise Stop(f"{self.name} gets no subnet: {self.page('/v1/status')}")
        link = f"link add box up mtu 1400 master {self.bridge} type veth peer name eth0 mtu 1400 netns {self.box.path}"
        self.net.ip(link)
        self.box.ip("link set eth0 up")
        for subnet in self.subnets:
            self.box.ip(
                f"address add {self.address(subnet, 2)}/{ip_network(subnet).prefixlen} dev eth0",
                f"route add default via {self.address(subnet, 1)}",
            )

    def workloads(self) -> list[str]:
        return [self.address(subnet, 2) for subnet in self.subnets]


class Pair:
    """Host a has the NICs eth0 and eth1, and gets the faults. Its default route is on eth0."""

    def __init__(self, set_up: SetUp, work: Path, at_end: ExitStack) -> None:
        self.set_up, self.router = set_up, Namespace()
        self.nic, self.other_nic = ("eth1", "eth0") if set_up.node_ip == "second-nic" else ("eth0", "eth1")
        own = "172.16.9.1" if set_up.node_ip == "loopback" else f"{self.network(self.nic)}.1"
        segment = self.nic if set_up.peer == "direct" else "eth2"
        self.a = Host("a", set_up.subnets[0], own, set_up.ipv6, work)
        self.b = Host("b", set_up.subnets[1], f"{self.network(segment)}.2", set_up.ipv6, work)
        self.router.sysctl({"ipv4/ip_forward": 1, "bridge/bridge-nf-call-iptables": 0})
        self.router.sysctl({"bridge/bridge-nf-call-ip6tables": 0})
        self.router.ip("link set lo up", f"address add {OUTSIDE} dev lo", f"address add {FORBIDDEN} dev lo")
        for nic in "eth0", "eth1", "eth2":
            self.router.ip(
                f"link add {nic} up type bridge",
                f"address add {self.network(nic)}.254/24 dev {nic}",
                f"address add fe80::fe/64 dev {nic}",
            )
        for host, nic, to in ((self.a, "eth0", "eth0"), (self.a, "eth1", "eth1"), (self.b, "eth0", segment)):
            self.router.ip(f"link add {host.name}-{nic} up master {to} type veth peer name {nic} netns {host.net.path}")
            host.net.ip(f"link set {nic} up", f"address add {self.network(to)}.{1 + (host is self.b)}/24 dev {nic}")
        self.b.net.ip(f"route add default via {self.network(segment)}.254")
        self.a.net.ip("route add default via 172.16.0.254", "address add 172.16.9.1 dev lo", self.route())
        self.router.ip("route add 172.16.9.1 via 172.16.0.1")
        self.b.start(self.b.node_ip, work / "log", at_end)
        self.a.start(self.b.node_ip, work / "log", at_end)
        self.a.add_workload()
        self.b.add_workload()
        self.router.ip(f"route add {self.a.subnets[0]} via 172.16.0.1")

    @staticmethod
    def network(nic: str) -> str:
        return f"172.16.{nic[-1]}"

    def route(self, options: str = "") -> str:
        """Returns the line for ip that gives host a its route to the peer."""
        ways = {"direct": "", "ipv4-gateway": f"via {self.network(self.nic)}.254", "ipv6-gateway": "via inet6 fe80::fe"}
        options = options or f"src {self.a.node_ip}"
        return f"route replace {self.b.node_ip} {ways[self.set_up.peer]} dev {self.nic} {options}"

    def uses(self, link: str) -> bool:
        return f"dev {link}" in self.a.net.attempt("ip", "route", "get", self.b.workloads()[0]).stdout

    def workloads_talk(self) -> bool:
        """Returns whether each workload can connect to the other, which sees its address."""
        return all(
            ip_address(connection(one.box, other.box, to) or "::") == ip_address(source)
            for one, other in ((self.a, self.b), (self.b, self.a))
            for source, to in zip(one.workloads(), other.workloads(), strict=True)
        )

    def strangers(self, inbound: bool) -> set[str]:
        """Returns which connections pass that are none of the mesh's. No fix may change that.

        Only an inbound rule can tell a client that has chosen the port 5114 from a peer's agent.
        """
        tries = {
            "to the host": (self.router, self.a.net, self.a.node_ip, 0),
            "to the host from a chosen port": (self.router, self.a.net, self.a.node_ip, 5114 * inbound),
            "to the workload": (self.router, self.a.box, self.a.workloads()[0], 0),
            "from the workload to the forbidden address": (self.a.box, self.router, FORBIDDEN, 0),
        }
        return {name for name, ends in tries.items() if connection(*ends)}
