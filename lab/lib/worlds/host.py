"""One host: its disk, its kernel, its agent and one container."""

import os
import re
import shutil
import signal
import socket
import struct
import subprocess
import threading
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from ipaddress import IPv4Network, IPv6Network, ip_network
from pathlib import Path

from . import firewalls, rules
from .model import Node
from .network import SO_RCVBUFFORCE, Network
from .system import Namespace, Stop, read, within

Subnet = IPv4Network | IPv6Network
RESTART_SECONDS = 5  # as in the systemd unit
RTF_REJECT = 0x200
RTMGRP_IPV4_ROUTE, RT_TABLE_MAIN, RTA_DST, RTA_PRIORITY = 0x40, 254, 1, 6  # linux/rtnetlink.h
TRIAL_METRIC = struct.pack("HHI", 8, RTA_PRIORITY, 2000)
SYSCTLS = ("ipv4/ip_forward", "ipv6/conf/all/forwarding", "ipv6/conf/eth0/accept_ra")


def flags(settings: Mapping[str, object]) -> list[str]:
    return [f"--{key}={value}" for key, value in settings.items() if value]


class Host:
    net: Namespace  # a new one at each boot
    monitor: socket.socket  # gets its changes of routes

    def __init__(self, node: Node, network: Network, work: Path, out: Path) -> None:
        self.node, self.name, self.network, self.world, self.out = node, node.name, network, network.world, out
        self.disk, self.run_dir, self.backup = (work / f"{self.name}-{part}" for part in ("disk", "run", "backup"))
        self.config, self.log = self.disk / "onlink.yaml", out / f"agent-{self.name}.log"
        self.box: Namespace | None = None
        self.mtu = 0  # of the container
        self.subnets: list[Subnet] = []
        self.agent: subprocess.Popen[bytes] | None = None
        self.lock = threading.RLock()
        self.exits: list[int] = []  # The exit statuses that no signal of the tester explains.
        self.last_ended: subprocess.Popen[bytes] | None = None  # The last agent that has ended on its own.
        self.key = self.backup_key = 0  # the number of rotations that the disk has seen
        self.at_boot: set[str] = set()
        self.wiped = False
        self.upgraded_since_boot = False
        self.log_judged = 0  # characters

    @property
    def launcher(self) -> str:
        return os.environ["OLD_LAUNCHER" if self.node.release else "ONLINK"]

    def power_on(self) -> None:
        self.net, self.wiped, self.upgraded_since_boot = Namespace(), False, False
        strict = {"": [], "1": ["all", "default"], "tunl0": ["tunl0"]}[self.world.strict]
        self.net.sysctl({f"ipv4/conf/{link}/rp_filter": int(link in strict) for link in ("all", "default", *strict)})
        self.net.sysctl({f"bridge/bridge-nf-call-{ip}tables": self.world.brnetfilter or 0 for ip in ("ip", "ip6")})
        self.net.sysctl({"ipv4/ip_forward": int(self.name in self.world.routers)})
        self.monitor = self.net.open(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
        self.monitor.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 8 << 20)
        self.monitor.bind((0, RTMGRP_IPV4_ROUTE))
        self.network.plug(self.name, self.net)
        firewalls.load(self.world.firewall, self.net)
        self.disk.mkdir(exist_ok=True)
        self.at_boot = self.inventory()

    def power_off(self) -> None:
        self.network.unplug(self.name)
        self.stop(signal.SIGKILL)
        self.box = None
        shutil.rmtree(self.run_dir, ignore_errors=True)

    def onlink(self, *words: str, text: str = "") -> str:
        began = time.strftime("%T")
        done = self.net.attempt(self.launcher, *words, text=text, env={"ONLINK_CONFIG": str(self.config)})
        output = ("" if words[0] == "invite" else done.stdout) + done.stderr
        with (self.out / "commands.log").open("a") as log:
            log.write(f"{began}-{time.strftime('%T')} {self.name}# onlink {' '.join(words)}\n{output}")
        if done.returncode:
            raise Stop(f"onlink {words[0]} on {self.name} ended with {done.returncode}: {output}")
        return done.stdout

    def own_settings(self) -> dict[str, object]:
        number = self.node.heir_of or self.node.number
        subnet = f"10.50.{number}.0/24"
        if self.world.ipv6:
            subnet += f",fd50:0:0:{number:x}00::/64"
        return {
            "node-name": self.name,
            "key-file": self.disk / "key",
            "state-dir": self.disk / "state",
            "run-dir": self.run_dir,
            "subnet": subnet if self.world.subnets == "fixed" else "",
            "lan": self.network.lan_prefix if self.name in self.world.lan else "",
            "ephemeral": "true" if self.node.ephemeral else "",
            "access": self.world.rules and "enforce",
            "allow": self.world.rules and ",".join(rules.pick(self.world.rules, self.network.lan_prefix)),
        }

    def has_rules(self) -> bool:
        return "enforce" in read(self.config)

    def configure(self, settings: Mapping[str, object]) -> None:
        lines = [line for line in read(self.config).splitlines() if line.partition(":")[0] not in settings]
        lines += [f'{key}: "{value}"' for key, value in settings.items() if value]
        self.config.write_text("\n".join(lines) + "\n")

    def start(self) -> None:
        with self.lock, self.net.entered(), self.log.open("a") as log:
            command = [self.launcher, "agent", "--config", str(self.config)]
            self.agent = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
            threading.Thread(target=self.supervise, args=[self.agent], daemon=True).start()

    def supervise(self, agent: subprocess.Popen[bytes]) -> None:
        status = agent.wait()
        with self.lock:
            if self.agent is not agent:
                return
            self.exits.append(status)
            self.last_ended = agent
            if status == 0:
                self.agent = None
        time.sleep(RESTART_SECONDS)
        with self.lock:
            if self.agent is agent:
                self.start()

    def stop(self, how: signal.Signals = signal.SIGTERM) -> None:
        """Ends the agent. If its exit status is not that of the signal, the check `agents` reports the status."""
        with self.lock:
            agent, self.agent = self.agent, None
        if agent and agent is not self.last_ended:
            agent.send_signal(how)
            if not within(30, lambda: agent.returncode is not None, 0.1):
                agent.kill()
                raise Stop(f"the agent of {self.name} still runs 30 s after {how.name}")
            # Python gives a negative status if the process has no handler for the signal, as early in Java's start.
            if agent.returncode not in (128 + how, -how):
                self.exits.append(agent.returncode)

    def send(self, how: int) -> None:
        assert self.agent
        self.agent.send_signal(how)

    @contextmanager
    def netem(self, words: str) -> Iterator[None]:
        """Meanwhile, the packets that leave by its uplink pass netem with these words."""
        self.net.run("tc", "qdisc", "add", "dev", "eth0", "root", "netem", *words.split())
        yield
        self.net.run("tc", "qdisc", "del", "dev", "eth0", "root")

    def ask(self, page: str, method: str = "GET") -> tuple[int, str]:
        """Status and text of a page of the control socket, which is much faster than a command; 0 without an agent."""
        with socket.socket(socket.AF_UNIX) as control:
            control.settimeout(15)
            try:
                control.connect(str(self.run_dir / "onlink.sock"))
                control.sendall(f"{method} {page} HTTP/1.0\r\nHost: localhost\r\nConnection: close\r\n\r\n".encode())
                reply = b"".join(iter(lambda: control.recv(65536), b"")).decode(errors="replace")
            except OSError as error:
                return 0, str(error)
        return int(reply[9:12] or 0), reply.partition("\r\n\r\n")[2]

    def is_ok(self) -> bool:
        """The verdict of `status --check`."""
        return self.ask("/v1/check")[0] == 200

    def is_ready(self) -> bool:
        return self.ask("/readyz")[0] == 200

    def routes(self) -> dict[Subnet, str]:
        """The link of the best route to each prefix, without unreachable routes."""
        found: list[tuple[int, str, str]] = []
        for line in self.net.proc("thread-self/net/route").splitlines()[1:]:
            link, base, _, bits, _, _, metric, mask, *_ = line.split()
            if not int(bits, 16) & RTF_REJECT:
                address = socket.inet_ntoa(bytes.fromhex(base)[::-1])
                found.append((int(metric), f"{address}/{int(mask, 16).bit_count()}", link))
        for line in self.net.proc("thread-self/net/ipv6_route").splitlines():
            base, length, _, _, _, metric, _, _, bits, *links = line.split()
            if base.startswith("fd") and not int(bits, 16) & RTF_REJECT:
                address = socket.inet_ntop(socket.AF_INET6, bytes.fromhex(base))
                found.append((int(metric, 16), f"{address}/{int(length, 16)}", "".join(links)))
        return {ip_network(prefix): link for _, prefix, link in sorted(found, reverse=True)}

    def route_changes(self) -> list[str]:
        """The prefixes of the overlay whose IPv4 routes were added, changed or deleted since the last call.

        A route for the trial of another carrier does not count, because the route in use hides it.
        """
        prefixes = []
        with suppress(BlockingIOError):
            while message := self.monitor.recv(65536):
                found = re.search(re.escape(struct.pack("HH", 8, RTA_DST)) + b"(\x0a\x32..)", message, re.DOTALL)
                if found and message[20] == RT_TABLE_MAIN and TRIAL_METRIC not in message:
                    prefixes.append(f"{socket.inet_ntoa(found[1])}/{message[17]}")
        return prefixes

    def workload_settings(self) -> dict[str, str]:
        return dict(re.findall(r"(?m)^MESH_(\w+)=(.+)$", read(self.run_dir / "subnet.env")))

    def is_up(self) -> bool:
        return (
            "SUBNET" in self.workload_settings()
            and "mybr0" in self.net.proc("thread-self/net/dev")
            and self.ask("/v1/status")[0] == 200
        )

    def attach(self) -> None:
        """Waits for the agent, and gives the host a container as subnet.env says."""
        if not within(120, self.is_up):
            raise Stop(f"{self.name} has no agent with a subnet after 120 s")
        settings = self.workload_settings()
        subnets = [ip_network(settings[key]) for key in ("SUBNET", "IPV6_SUBNET") if key in settings]
        if self.subnets and self.subnets != subnets:
            raise Stop(f"{self.name} had the subnets {self.subnets}, and now has {subnets}")
        if not self.box:
            self.box = Namespace()
            self.mtu = mtu = int(settings["MTU"])
            self.net.ip(f"link add box up mtu {mtu} master mybr0 type veth peer name eth0 netns {self.box.path}")
            lines = ["link set lo up", f"link set eth0 up mtu {mtu}"]
            for subnet in subnets:
                lines.append(f"addr add {subnet[2]}/{subnet.prefixlen} dev eth0")
                lines.append(f"route add {subnet.supernet(new_prefix=0)} via {subnet[1]}")
            self.box.ip(*lines)
        self.subnets = subnets

    def inventory(self) -> set[str]:
        """A line for each thing in the kernel that an agent could leave behind."""
        lists = "addr\nroute show table all\nrule\nnexthop\nxfrm state\nxfrm policy\nfou show\n"
        lines = self.net.run("ip", "-brief", "-oneline", "-batch", "-", text=lists).splitlines()
        # Events change the addresses of the cards.
        lines = [line for line in lines if not re.search(r"\beth\d", line) or re.search("proto (onlink|114)", line)]
        lines += self.net.run("nft", "--stateless", "list", "ruleset").splitlines()
        lines += re.findall(r"qdisc (?:clsact|ingress) .*", self.net.run("tc", "qdisc", "show"))
        options = os.listdir("/proc/sys/net/ipv4/conf/all")
        names = [f"ipv4/conf/{link}/{option}" for link in ("all", "default", "eth0", "tunl0") for option in options]
        lines += [f"sysctl {name} {self.net.proc('sys/net/' + name)}" for name in (*SYSCTLS, *names)]
        return {" ".join(line.split()) for line in lines} - {"", "}"}

    def clean_up(self) -> list[str]:
        """Runs `onlink cleanup`, and returns what differs from the state at the boot."""
        self.net.ip("link del box")
        self.box = None
        # The operator takes back the set-ups of servers.py, and the fixes for them.
        if self.node.public_card:
            self.net.ip("rule del pref 100", "rule del to 10.50.0.0/16", "route flush table 101", "link del pub")
        if self.node.stock:
            self.net.nft("delete table ip filter")
        said = self.onlink("cleanup")
        now = self.inventory()
        changes = [f"left {line}" for line in now - self.at_boot] + [f"took {line}" for line in self.at_boot - now]
        self.at_boot = now
        # The last release turns forwarding on as any other program does, so this version leaves it on, and says that.
        if self.upgraded_since_boot and "kept: forwarding" in said:
            changes = [one for one in changes if not re.search(r"sysctl \S+(forward|accept_redirects|accept_ra )", one)]
        # Only the state directory says which links and sysctls the agent has changed.
        excused = r"sysctl|mybr0|tunl0@\w+ +\w+$"
        return sorted(line for line in changes if not (self.wiped and re.search(excused, line)))

    def describe(self) -> str:
        parts = [self.ask(f"/v1/{page}")[1] for page in ("status", "paths", "history")]
        parts += [line for line in self.ask("/metrics")[1].splitlines() if line.startswith("onlink_gossip_")]
        parts += [read(self.config), self.net.ip("addr show up", "route show table all", "rule", "xfrm policy")]
        parts.append(self.net.attempt("nft", "list", "ruleset").stdout)
        parts.append(self.net.attempt("nstat", "--ignore", "--noupdate").stdout)
        return "\n".join([f"==== {self.name}", *parts])
