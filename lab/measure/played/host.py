"""One agent in a network namespace, and the process that plays its peers in a second one."""

import contextlib
import http.client
import os
import re
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from datetime import datetime
from pathlib import Path

NODE_IP, SEED = "172.31.9.1", "172.20.0.1"
# A host with a fixed subnet and these flags does what one with an automatic subnet does, also in the last release.
SETTINGS = "--bridge mybr0 --masquerade --overlay-unreachable --wireguard auto --relay auto --accept-keys"

# The kernel handles the peers' TCP. All other packets go to the TUN device.
PEERS_NETWORK = """\
link set lo up
link set eth0 up
address add 172.31.9.2/24 dev eth0
tuntap add wire mode tun
link set wire up txqueuelen 20000
route add local 172.20.0.0/16 dev lo
route add default dev wire table 7
rule add pref 100 lookup local
rule delete pref 0
rule add pref 10 ipproto tcp goto 100
rule add pref 20 iif eth0 to 172.20.0.0/16 lookup 7
rule add pref 30 to 10.64.0.0/10 lookup 7
"""


class Failure(Exception):
    """The agent has ended, or its routes are wrong."""


def run(*command: str, text: str = "") -> str:
    return subprocess.run(command, input=text, check=True, stdout=subprocess.PIPE, text=True).stdout


class Host:
    """Everything that it creates ends with the ExitStack."""

    def __init__(self, stack: contextlib.ExitStack, launcher: str, peers: int, encrypt: str) -> None:
        self.stack, self.launcher, self.peers, self.encrypt = stack, launcher, peers, encrypt
        self.directory = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="scale")))
        self.name, self.far = self.directory.name, self.directory.name + "-peers"
        self.log = self.directory / "log"
        self.ipip = self.create_network()
        (self.directory / "state").mkdir()
        (self.directory / "key").touch(0o600)
        (self.directory / "key").write_text(run(launcher, "keygen"))
        arguments = [str(peers), f"{self.directory}/key", f"{self.directory}/state", encrypt]
        self.played = self.process(
            self.far, *os.environ["PLAYED_MESH"].split("\n"), *arguments, "ipip" if self.ipip else "veth", pipes=True
        )
        self.answer()
        self.agent = self.start()

    def create_network(self) -> bool:
        """Returns whether the kernel has ipip. If not, a veth stands in for the tunnel."""
        for namespace in self.name, self.far:
            run("ip", "netns", "add", namespace)
            self.stack.callback(run, "ip", "netns", "delete", namespace)
            self.on(namespace, "sysctl", "-qw", "net.ipv4.conf.default.rp_filter=0", "net.ipv4.conf.all.rp_filter=0")
        self.on(self.far, "sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv4.conf.all.accept_local=1")
        self.ip(f"link add eth0 type veth peer name eth0 netns {self.far}\nlink set lo up\nlink set eth0 up")
        self.ip(f"address add {NODE_IP}/24 dev eth0\nroute add 172.20.0.0/16 via 172.31.9.2")
        self.ip(PEERS_NETWORK, self.far)
        ipip = "tunl0" in self.ip("link show")
        if not ipip:
            same = "address 02:00:00:00:00:01"
            self.ip(f"link add tunl0 {same} type veth peer name far {same} netns {self.far}")
            self.ip("link set tunl0 arp off addrgenmode none")
            self.ip("link set far up arp off\nroute add 10.42.1.0/24 dev far", self.far)
        return ipip

    def on(self, namespace: str, *command: str) -> str:
        return run("ip", "netns", "exec", namespace, *command)

    def ip(self, commands: str, namespace: str = "") -> str:
        return run("ip", "-n", namespace or self.name, "-batch", "-", text=commands + "\n")

    def process(self, namespace: str, *command: str, pipes: bool = False) -> subprocess.Popen[str]:
        """Without pipes, its output goes to the agent's log."""
        with self.log.open("a") as log:
            process = subprocess.Popen(
                ["nsenter", f"--net=/run/netns/{namespace}", *command],
                stdin=subprocess.PIPE if pipes else subprocess.DEVNULL,
                stdout=subprocess.PIPE if pipes else log,
                stderr=None if pipes else log,
                text=True,
            )
        self.stack.callback(process.wait)
        self.stack.callback(process.kill)
        return process

    def start(self) -> subprocess.Popen[str]:
        settings = f"--node-name me --node-ip {NODE_IP} --subnet 10.42.1.0/24 --seed {SEED} --encrypt {self.encrypt}"
        files = [f"--{flag}={self.directory}/{flag.split('-')[0]}" for flag in ("key-file", "run-dir", "state-dir")]
        mesh = [*SETTINGS.split(), "--config=/dev/null", "--overlay-cidr=10.0.0.0/8"]
        # A name server of this machine in 10.0.0.0/8 would leave the overlay without its unreachable route.
        no_dns = ["unshare", "--mount", "sh", "-c", 'mount --bind /dev/null /etc/resolv.conf; exec "$@"', "-"]
        return self.process(self.name, *no_dns, self.launcher, "agent", *mesh, *settings.split(), *files)

    def restart(self) -> None:
        self.agent.terminate()
        if self.agent.wait() != 128 + signal.SIGTERM:
            raise Failure(f"SIGTERM has ended the agent with the status {self.agent.returncode}")
        self.agent = self.start()

    def answer(self) -> list[str]:
        assert self.played.stdout
        line: str = self.played.stdout.readline()
        if not line:
            raise Failure("the process that plays the peers has ended")
        return line.split()

    def tell(self, command: str, number: int = 0) -> list[str]:
        """Gives the peers a command of PlayedMesh."""
        print(command, number, file=self.played.stdin, flush=True)
        return self.answer()

    def check(self) -> None:
        if self.agent.poll() is not None:
            raise Failure("the agent has ended: " + self.log.read_text().splitlines()[-1][:200])

    def wait(self, seconds: float) -> None:
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.agent.wait(max(0, seconds))
        self.check()

    def until(self, condition: Callable[[], bool], seconds: float, step: float = 0.1) -> bool:
        deadline = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > deadline:
                return False
            self.wait(step)
        return True

    def routes(self) -> set[str]:
        return {line.split()[0] for line in self.ip("route show proto 114").splitlines() if " via " in line}

    def await_routes(self, seconds: float = 120) -> None:
        """Waits until exactly the live peers have routes."""
        live = set(self.tell("live"))
        if not self.until(lambda: self.routes() == live, seconds, 0.05):
            routes = self.routes()
            raise Failure(f"{len(live - routes)} routes are missing, and {len(routes - live)} are left over")

    @contextlib.contextmanager
    def route_changes(self) -> Iterator[list[tuple[float, bool, str]]]:
        """Afterwards, the list has the time of each change, whether it was a deletion, and the destination."""
        changes: list[tuple[float, bool, str]] = []
        with tempfile.TemporaryFile("w+") as events:
            command = ["ip", "-n", self.name, "-4", "-tshort", "-rcvbuf", "8000000", "monitor", "route"]
            with subprocess.Popen(command, stdout=events) as monitor:
                try:
                    yield changes
                finally:
                    monitor.terminate()
            events.seek(0)
            for at, deleted, destination in re.findall(r"^\[(\S+)] (Deleted )?(\S+)", events.read(), re.MULTILINE):
                changes.append((datetime.fromisoformat(at).timestamp(), bool(deleted), destination))

    @contextlib.contextmanager
    def deletions(self) -> Iterator[set[str]]:
        """Afterwards, the set has the destinations of all routes that were deleted meanwhile."""
        deleted: set[str] = set()
        with self.route_changes() as changes:
            yield deleted
        deleted.update(destination for _, is_deletion, destination in changes if is_deletion)

    def cpu(self) -> float:
        """The agent's CPU time in seconds, from its clock_getcpuclockid(3)."""
        self.check()
        return time.clock_gettime(~self.agent.pid << 3 | 2)

    def memory(self, field: str) -> float:
        """A field of the agent's /proc/PID/status, in MiB."""
        self.check()
        return int(Path(f"/proc/{self.agent.pid}/status").read_text().split(field + ":")[1].split()[0]) / 1024

    def bytes_sent(self) -> int:
        lines = Path(f"/proc/{self.agent.pid}/net/dev").read_text().splitlines()
        links = ("eth0:",) if self.ipip else ("eth0:", "tunl0:")
        return sum(int(line.split()[9]) for line in lines if line.split()[0] in links)

    def request(self, path: str) -> http.client.HTTPConnection:
        """Asks for a page on the control socket."""
        connection = http.client.HTTPConnection("localhost")
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(60)
        connection.sock.connect(f"{self.directory}/run/onlink.sock")
        connection.request("GET", path)
        return connection

    def page(self, path: str) -> str:
        """Empty if the agent has no such page, refuses, or is too busy."""
        try:
            with contextlib.closing(self.request(path)) as connection:
                response = connection.getresponse()
                return response.read().decode() if response.status == 200 else ""
        except (OSError, http.client.HTTPException):
            self.wait(2)
            return ""
