"""How each system is configured and started. `prepare` writes a host's files and returns the command of its agent."""

import base64
import os
import subprocess
from pathlib import Path

from hosts import Command, Host, run

SEEDS = 3
REPO = Path(__file__).resolve().parents[3]


class System:
    def prepare(self, host: Host, members: list[Host]) -> Command:
        raise NotImplementedError

    def admit(self, newcomer: Host, members: list[Host]) -> None:
        """Does what an operator must do on the members before another host can join."""


class Onlink(System):
    """The settings of init. Without `auto`, the subnet is fixed, as it is in the other systems."""

    def __init__(self, launcher: str, auto: bool = False) -> None:
        self.launcher, self.auto = os.path.abspath(launcher), auto
        self.key = base64.b64encode(os.urandom(32))

    def settings(self) -> bytes:
        return (REPO / "deploy/onlink.yaml").read_bytes()

    def prepare(self, host: Host, members: list[Host]) -> Command:
        host.add_tunnel()
        host.ip("link delete cni0")  # the agent creates a bridge with that address
        key = host.directory / "key"
        key.touch(mode=0o600)
        key.write_bytes(self.key)
        (host.directory / "onlink.yaml").write_bytes(self.settings())
        return [
            self.launcher,
            "agent",
            f"--config={host.directory}/onlink.yaml",
            "--overlay-cidr=10.42.0.0/16",
            "--node-name",
            host.name,
            "--node-ip",
            host.address,
            "--subnet",
            "auto" if self.auto else host.subnet,
            "--seed",
            ",".join(seed.address for seed in members[:SEEDS]),
            "--key-file",
            key,
            "--run-dir",
            host.directory,
            "--state-dir",
            host.directory,
        ]


class Release(Onlink):
    """An earlier release, with its own example of the settings."""

    def __init__(self, commit: str, launcher: str, auto: bool) -> None:
        super().__init__(launcher, auto)
        self.commit = commit

    def settings(self) -> bytes:
        return subprocess.check_output(["git", "-C", REPO, "show", f"{self.commit}:deploy/onlink.yaml"])


class Atomix(System):
    """agent/src/rival/AtomixRoutes.java, unencrypted. The JVM has the collector, heap limit and compiler of Onlink's
    launcher, as a user would choose for a small daemon. It has no class archive and none of the finer options."""

    def prepare(self, host: Host, members: list[Host]) -> Command:
        return [
            "java",
            *("-XX:+UseSerialGC", "-Xmx192m", "-XX:TieredStopAtLevel=1"),
            "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED",  # for Kryo
            "-Djdk.net.hosts.file=/dev/null",  # Atomix looks up the name of each client, and must not wait for DNS
            f"--class-path={os.environ['ATOMIX']}:{os.environ['ATOMIX']}/*",
            *("AtomixRoutes", host.address, host.subnet, *(seed.address for seed in members[:SEEDS])),
        ]


class Serf(System):
    """The default LAN profile, unencrypted, with an event handler that writes one route for each member."""

    HANDLER = """#!/bin/sh
case $SERF_EVENT in member-join | member-update) action=replace ;; *) action=delete ;; esac
while read -r name address tags; do
  [ "$name" = "$SERF_SELF_NAME" ] || echo "route $action ${tags##*subnet=} via $address dev eth0 onlink"
done | ip -force -batch -
"""

    def prepare(self, host: Host, members: list[Host]) -> Command:
        handler = host.directory / "handler"
        handler.touch(mode=0o700)
        handler.write_text(self.HANDLER)
        return [
            "serf",
            "agent",
            f"-node={host.name}",
            f"-bind={host.address}",
            f"-tag=subnet={host.subnet}",
            "-retry-interval=1s",  # the default is 30 s, and a seed may start a moment later
            "-event-handler=member-join,member-update,member-leave,member-failed,member-reap=./handler",
            *(f"-retry-join={seed.address}" for seed in members[:SEEDS] if seed is not host),
        ]


class Bird(System):
    """A full iBGP mesh with Calico's timers, plus BFD with 3 x 300 ms."""

    CONFIG = """router id ADDRESS;
log stderr all;
protocol device { scan time 2; }
protocol direct { ipv4; interface "cni0", "eth0"; }
protocol kernel {
  learn; persist; scan time 2; merge paths on; graceful restart;
  ipv4 { import all; export where source = RTS_BGP; };
}
protocol bfd { multihop { interval 300 ms; multiplier 3; }; }
template bgp mesh {
  local ADDRESS as 64512; multihop; graceful restart; bfd on;
  connect delay time 2; connect retry time 5; error wait time 5,30;
  ipv4 { import all; export where net ~ 10.42.0.0/16 && source = RTS_DEVICE; gateway recursive; add paths on; };
}
"""

    def prepare(self, host: Host, members: list[Host]) -> Command:
        config = self.CONFIG.replace("ADDRESS", host.address)
        for peer in members:
            if peer is not host:
                passive = "on" if peer.number > host.number else "off"
                config += (
                    f"protocol bgp {peer.name} from mesh {{ neighbor {peer.address} as 64512; passive {passive}; }}\n"
                )
        (host.directory / "bird.conf").write_text(config)
        return ["bird", "-f", "-c", host.directory / "bird.conf", "-s", host.directory / "control"]

    def admit(self, newcomer: Host, members: list[Host]) -> None:
        for host in members:
            self.prepare(host, members + [newcomer])
            run("birdcl", "-s", host.directory / "control", "configure")
