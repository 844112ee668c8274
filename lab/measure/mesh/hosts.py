"""Hosts as network namespaces on one bridge, each with one agent. Host N has the address 172.31.0.N.
Its subnet is 10.42.N.0/24, unless its agent chooses another /24 in 10.42.0.0/16."""

import contextlib
import ctypes
import os
import re
import signal
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import TextIO

Command = list[str | Path]

LIBC = ctypes.CDLL(None, use_errno=True)
SYSCTLS = {
    "ipv6/conf/default/disable_ipv6": 1,
    "ipv4/ip_forward": 1,
    "ipv4/conf/all/rp_filter": 0,
    "ipv4/conf/default/rp_filter": 0,
}


class Failure(Exception):
    """The run cannot continue."""


def run(*command: str | Path, stdin: str = "") -> str:
    result = subprocess.run(command, input=stdin, text=True, capture_output=True, check=False)
    if result.returncode:
        raise Failure(
            f"{' '.join(map(str, command))}: exit status {result.returncode}: {result.stderr or result.stdout}"
        )
    return result.stdout


def setns(file: TextIO) -> None:
    if LIBC.setns(file.fileno(), 0):
        raise OSError(ctypes.get_errno(), f"cannot enter {file.name}")


class Namespace:
    """Exists until the ExitStack `cleanup` closes."""

    def __init__(self, name: str, cleanup: contextlib.ExitStack) -> None:
        self.name = name
        self.netns = f"onlink-compare-{os.getpid()}-{name}"
        run("ip", "netns", "add", self.netns)
        cleanup.callback(run, "ip", "netns", "delete", self.netns)
        with self.entered():
            for key, value in SYSCTLS.items():
                with contextlib.suppress(FileNotFoundError):  # a kernel without IPv6
                    Path("/proc/sys/net", key).write_text(str(value))

    @contextlib.contextmanager
    def entered(self) -> Iterator[None]:
        with open("/proc/thread-self/ns/net") as outside, open(f"/run/netns/{self.netns}") as inside:
            try:
                setns(inside)
                yield
            finally:
                setns(outside)

    def ip(self, *commands: str) -> str:
        return run("ip", "-n", self.netns, "-batch", "-", stdin="\n".join(commands) + "\n")


class Host(Namespace):
    def __init__(self, number: int, switch: Namespace, work: Path, cleanup: contextlib.ExitStack) -> None:
        super().__init__(f"h{number}", cleanup)
        self.number, self.switch = number, switch
        self.agent: subprocess.Popen[bytes] | None = None
        self.address, self.mac = f"172.31.0.{number}", f"02:6d:62:00:00:{number:02x}"
        self.subnet_number = number  # Routes keeps it current
        self.ports = [self.name]
        self.peers: list[Host] = []
        self.directory = work / self.name
        self.directory.mkdir(mode=0o700)
        self.log = work / f"{self.name}.log"
        switch.ip(f"link add {self.name} up master br0 type veth peer name eth0 address {self.mac} netns {self.netns}")
        self.ip(
            "link set lo up",
            "link set eth0 up",
            f"address add {self.address}/16 dev eth0",
            "link add cni0 up type veth peer name pod0",
            "link set pod0 up",
            f"address add 10.42.{number}.1/24 dev cni0",
        )

    @property
    def subnet(self) -> str:
        return f"10.42.{self.subnet_number}.0/24"

    def add_neighbours(self, link: str) -> None:
        """All namespaces share one neighbour table, which 100 hosts would overflow. This also keeps ARP out of the byte counts."""
        self.ip(*(f"neighbour add {peer.address} lladdr {peer.mac} dev {link} nud permanent" for peer in self.peers))

    def add_tunnel(self) -> None:
        """Without ipip in the kernel, tunl0 is a veth on a second bridge. It accepts the same routes and delivers the probes."""
        if "tunl0" not in self.ip("link show"):
            self.ports.append(f"t{self.number}")
            self.switch.ip(
                f"link add t{self.number} up master br1 type veth peer name tunl0 address {self.mac} netns {self.netns}"
            )
            self.ip("link set tunl0 up")
            self.add_neighbours("tunl0")
        self.ip(f"address add {self.address}/32 dev tunl0", "link set tunl0 up")

    def unplug(self) -> None:
        """The link stays up, so no host is notified."""
        self.switch.ip(*(f"link set {port} nomaster" for port in self.ports))

    def start(self, command: Command) -> None:
        with self.log.open("w") as log:
            self.agent = subprocess.Popen(
                ["ip", "netns", "exec", self.netns, *command],
                cwd=self.directory,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def kill(self, sent: signal.Signals = signal.SIGKILL) -> None:
        if self.agent and self.agent.poll() is None:
            os.killpg(self.agent.pid, sent)

    def check_running(self) -> int:
        """Returns the process id of the agent."""
        assert self.agent
        if self.agent.poll() is not None:
            tail = self.log.read_text(errors="replace").splitlines()[-10:]
            raise Failure("\n".join([f"the agent of {self.name} exited with status {self.agent.returncode}", *tail]))
        return self.agent.pid

    def proc(self, file: str) -> str:
        return Path(f"/proc/{self.check_running()}/{file}").read_text()

    def cpu_seconds(self) -> float:
        """CPU time of the agent, its launcher and the children that have exited."""
        children = self.proc("stat").rsplit(")", 1)[1].split()[13:15]
        clock = (~self.check_running() << 3) | 2  # as clock_getcpuclockid(3)
        return time.clock_gettime(clock) + sum(map(int, children)) / os.sysconf("SC_CLK_TCK")

    def memory_mib(self, field: str) -> float:
        return int(re.findall(rf"^{field}: +(\d+)", self.proc("smaps_rollup"), re.MULTILINE)[0]) / 1024

    def bytes_sent(self) -> int:
        links = ["eth0", "tunl0"][: len(self.ports)]
        return sum(int(self.proc("net/dev").split(f"{link}:")[1].split()[8]) for link in links)


def stop_agents(hosts: list[Host]) -> None:
    for host in hosts:
        host.kill()
    for host in hosts:
        if host.agent:
            host.agent.wait()


def create_hosts(count: int, work: Path, cleanup: contextlib.ExitStack) -> list[Host]:
    switch = Namespace("switch", cleanup)
    switch.ip(*(f"link add {bridge} up type bridge mcast_snooping 0" for bridge in ("br0", "br1")))
    hosts = [Host(number, switch, work, cleanup) for number in range(1, count + 1)]
    for host in hosts:
        host.peers = [peer for peer in hosts if peer is not host]
        host.add_neighbours("eth0")
    cleanup.callback(stop_agents, hosts)
    return hosts
