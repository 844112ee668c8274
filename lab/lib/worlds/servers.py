"""Set-ups of real servers that break the mesh, and an operator who runs the fixes that Onlink prints for them."""

import json
from typing import Any

from .host import Host
from .mesh import Mesh
from .system import Stop, say, within
from .traffic import PORTS

TABLE = 101
MENDED = ("source", "shadowed", "firewall_input", "firewall_forward")
# Many cloud images have these rules. The tester's own ports stand for SSH.
STOCK = f"""*filter
-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A INPUT -p icmp -j ACCEPT
-A INPUT -i lo -j ACCEPT
-A INPUT -p tcp --dport {PORTS[0]}:{PORTS[-1]} -j ACCEPT
-A INPUT -j REJECT --reject-with icmp-host-prohibited
-A FORWARD -j REJECT --reject-with icmp-host-prohibited
COMMIT
"""


def errors(host: Host) -> list[dict[str, Any]]:
    """The errors in the host's status, the most important one first."""
    status, text = host.ask("/v1/status.json")
    return [one for one in json.loads(text)["problems"] if one["severity"] == "error"] if status == 200 else []


def public_network(host: Host) -> str:
    """Returns the first three bytes of the addresses on the host's public NIC."""
    return f"198.18.{100 + host.node.number}"


def add_public_card(mesh: Mesh, host: Host) -> None:
    """The default route takes a public card, which reaches no peer. The node IP gets a rule and a table."""
    network, public = mesh.network, public_network(host)
    own, base = network.address(host.name), network.base(host.node.site)
    if "pub:" not in host.net.proc("thread-self/net/dev"):
        host.configure({"node-ip": own})
        network.router.ip(f"link add pub-{host.name} up type veth peer name pub netns {host.net.path}")
        network.router.ip(f"addr add {public}.1/24 dev pub-{host.name}")
        host.net.ip("link set pub up", f"addr add {public}.2/24 dev pub", f"rule add pref 100 from {own} table {TABLE}")
        # A real server has its public address before its traffic begins, so the agent gets the time to see it.
        if not own.startswith("198.18."):
            within(10, lambda: f"{public}.2" in host.net.attempt("nft", "list", "table", "inet", "onlink-nics").stdout)
    host.net.ip(
        f"route replace {base}.0/24 dev eth0 table {TABLE}",
        f"route replace default via {base}.1 table {TABLE}",
        f"route replace default via {public}.1",
    )


def load_stock_rules(host: Host) -> None:
    host.net.run("iptables-nft-restore", "--noflush", text=STOCK)


def follow_doctor(mesh: Mesh, host: Host) -> None:
    """Runs all that doctor prints for the firewall, also in its notes."""
    found = host.net.attempt(host.launcher, "doctor", "--json", env={"ONLINK_CONFIG": str(host.config)})
    if found.returncode not in (0, 1):
        raise Stop(f"doctor on {host.name} ended with {found.returncode} behind a stock firewall: {found.stdout}")
    for problem in json.loads(found.stdout):
        run_fix(mesh, host, problem)


def run_fix(mesh: Mesh, host: Host, problem: dict[str, Any]) -> None:
    """Runs a command only once in a step. If it does not help, the checks fail."""
    attempt = (mesh.step, host.name, problem["command"])
    if problem["code"] in MENDED and problem["command"] and attempt not in mesh.fixes:
        mesh.fixes.add(attempt)
        say(f"  {host.name}# {problem['command']}")
        host.net.run("sh", "-ec", problem["command"])


def set_up(mesh: Mesh) -> None:
    """Gives the hosts what the model says, also after a boot or a flush."""
    for host in mesh.live():
        if host.node.public_card:
            add_public_card(mesh, host)
        if host.node.stock and "REJECT" not in host.net.run("iptables-nft", "-S", "INPUT"):
            load_stock_rules(host)
            follow_doctor(mesh, host)


def run_fixes(mesh: Mesh) -> None:
    """Runs the fixes that the status of each host prints for these set-ups."""
    for host in mesh.judged():
        for problem in errors(host) if host.node.public_card or host.node.stock else []:
            run_fix(mesh, host, problem)
