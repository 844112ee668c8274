"""The hosts of the scenario fast-path, and the conversation with that scenario, which has the claims and the agents."""

import contextlib
import ctypes
import os
import re
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

CLONE_NEWNET = 0x40000000
SO_RCVBUFFORCE = 33
ETH_P_ALL = 3
# This is the limit of all waits, in seconds. An emulated processor is slow.
PATIENCE = 120
HAS_TCX = tuple(map(int, re.findall(r"\d+", os.uname().release)[:2])) >= (6, 6)
LIBC = ctypes.CDLL(None, use_errno=True)


def tell(word: str, text: str) -> None:
    print(word, text.replace("\n", " "), flush=True)


def claim(text: str, holds: object, seen: object = "") -> None:
    tell("ok" if holds else "wrong", f"{text} [{seen}]" if seen != "" else text)


def begin(line: str) -> None:
    """Lets the scenario run a line of shell in the meantime. finish() waits for the end of that line."""
    tell("run", line)


def finish() -> None:
    if sys.stdin.readline() != "0\n":
        raise OSError("a command of the scenario has failed")


def scenario(line: str) -> None:
    begin(line)
    finish()


def soon(condition: Callable[[], object], pause: float = 0.05) -> bool:
    deadline = time.monotonic() + PATIENCE
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(pause)
    return True


@dataclass(frozen=True)
class Place:
    """A place is a network namespace: a host, a container or the router."""

    name: str
    address: str

    @property
    def namespace(self) -> str:
        return os.environ["LAB_PREFIX"] + self.name

    @contextlib.contextmanager
    def entered(self) -> Iterator[None]:
        with open("/proc/thread-self/ns/net") as home, open(f"/run/netns/{self.namespace}") as there:
            if LIBC.setns(there.fileno(), CLONE_NEWNET):
                raise OSError(ctypes.get_errno(), "setns")
            try:
                yield
            finally:
                LIBC.setns(home.fileno(), CLONE_NEWNET)

    def run(self, command: str, text: str = "") -> str:
        with self.entered():
            result = subprocess.run(command.split(), input=text, capture_output=True, text=True, check=False)
        if result.returncode:
            raise OSError(f"{self.name}: {command}: {result.stderr}")
        return result.stdout

    def ip(self, *lines: str) -> None:
        self.run("ip -batch -", "\n".join(lines) + "\n")

    def nft(self, text: str) -> None:
        self.run("nft -f -", text + "\n")

    @contextlib.contextmanager
    def rule(self, hook: str, rule: str) -> Iterator[None]:
        """Adds a firewall rule of the user for a while."""
        self.nft(f"table ip user {{ chain user {{ type filter hook {hook}; {rule} ; }}; }}")
        try:
            yield
        finally:
            self.nft("delete table ip user")

    def counter(self, what: str) -> int:
        return sum(map(int, re.findall(r"packets (\d+)", self.run("nft list " + what))))

    def sysctl(self, name: str, value: int) -> None:
        with self.entered():
            Path("/proc/sys/net", name).write_text(str(value))

    def open(self, family: int, kind: int, protocol: int = 0) -> socket.socket:
        with self.entered():
            opened = socket.socket(family, kind, protocol)
        opened.settimeout(PATIENCE)
        opened.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 1 << 24)
        return opened

    def capture(self, link: str = "eth0") -> socket.socket:
        """Returns a socket that gets the link's packets in both directions, without their Ethernet headers."""
        tap = self.open(socket.AF_PACKET, socket.SOCK_DGRAM)
        tap.bind((link, ETH_P_ALL))
        return tap

    def table(self, name: str) -> str:
        with self.entered():
            return Path("/proc/thread-self/net", name).read_text()

    def through_tunnel(self) -> tuple[int, int]:
        """Returns the packets that tunl0 has received and sent. Those have taken the normal path."""
        fields = self.table("dev").split("tunl0:")[1].split()
        return int(fields[1]), int(fields[9])

    def page(self, path: str) -> str:
        with socket.socket(socket.AF_UNIX) as control:
            control.settimeout(PATIENCE)
            control.connect(f"{os.environ['LAB_RUN']}/{self.name}/run/onlink.sock")
            control.sendall(f"GET /{path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n".encode())
            return control.makefile().read().partition("\n\n")[2]

    def says(self, pattern: str) -> bool:
        """Returns whether the status of the host's agent has the pattern soon."""
        return soon(lambda: re.search(pattern, self.page("v1/status")), 0.3)

    def has_programs_for(self, containers: int) -> bool:
        """Waits for that. Without tcx, a veth can drop a datagram at the moment when it gets the programs."""
        return self.says(rf"fast +in use on eth0 for {containers} container.*\n(?!fast +not)")

    def share_uplink(self) -> None:
        """Prepares the uplink for another program's filters, and waits until Onlink's programs are filters too."""
        if "clsact" not in self.run("tc qdisc show dev eth0"):
            self.run("tc qdisc add dev eth0 clsact")
        if not soon(lambda: "onlink" in self.run("tc filter show dev eth0 ingress"), 0.3):
            raise OSError("the programs do not become filters")

    def free_uplink(self) -> None:
        """Undoes share_uplink. Without tcx, the qdisc is Onlink's."""
        if HAS_TCX and "clsact" in self.run("tc qdisc show dev eth0"):
            self.run("tc qdisc del dev eth0 clsact")

    def metrics(self) -> dict[str, float]:
        lines = (line.rsplit(" ", 1) for line in self.page("metrics").splitlines() if line.startswith("onlink_"))
        return {name: float(value) for name, value in lines}

    def log(self) -> str:
        return Path(os.environ["LAB_RUN"], self.name, "log").read_text()

    @property
    def mac(self) -> bytes:
        with self.capture() as tap:
            return bytes(tap.getsockname()[4])


ROUTER = Place("r", "192.0.2.254")
A, B, C = (Place(name, f"192.0.2.{n}") for n, name in enumerate("abc", 1))
BOX_A, BOX_B, BOX_C = (Place(f"box-{name}", f"10.42.{n}.2") for n, name in enumerate("abc", 1))


def add_container(host: Place, veth: str, address: str) -> Place:
    box = Place(f"{veth}-{host.name}", address)
    scenario(f"add_netns {box.name}")
    host.ip(f"link add {veth} up mtu 1480 master mybr0 type veth peer name eth0 mtu 1480 netns {box.namespace}")
    gateway = address.rpartition(".")[0] + ".1"
    box.ip("link set eth0 up", f"address add {address}/24 dev eth0", f"route add default via {gateway}")
    return box


@contextlib.contextmanager
def plain_cards(*hosts: Place) -> Iterator[None]:
    """For a while, the hosts segment packets and compute checksums in software, and merge arriving packets (GRO)."""

    def offload(state: str, merging: str) -> None:
        for host in hosts:
            host.run(f"ethtool -K eth0 tx {state} gro {merging}")
            ROUTER.run(f"ethtool -K port-{host.name} tx {state}")

    offload("off", "on")
    try:
        yield
    finally:
        offload("on", "off")
