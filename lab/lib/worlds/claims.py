"""What a fixed world expects of one event, besides the checks. A new claim is one class here."""

import re
import subprocess
import time
from collections.abc import Iterator
from contextlib import closing

from .checks import SETTLE_SECONDS, Step
from .events import Event
from .mesh import Mesh
from .model import Model
from .system import within
from .traffic import Flow, Pinger, collect


class Claim(Event, listed=False):
    """It follows an event, and is repeated until it finds nothing. The checks come after it, so they see what is lost meanwhile."""

    weight = 0
    patience = SETTLE_SECONDS

    def fits(self, model: Model) -> bool:
        return True

    def find(self, mesh: Mesh, step: Step) -> Iterator[str]:
        raise NotImplementedError


class Says(Claim):
    """that page of the control socket matches on each of the hosts"""

    form = "HOSTS PAGE PATTERN"

    def find(self, mesh: Mesh, step: Step) -> Iterator[str]:
        for name in self.a:
            if not re.search(self.arguments[2], text := mesh.hosts[name].ask("/" + self.b)[1], re.DOTALL):
                yield f"{name} says: {text[:3000]}"


class Ip(Claim):
    """the output of `ip` with these words matches on each of the hosts"""

    form = "HOSTS WORDS PATTERN"

    def find(self, mesh: Mesh, step: Step) -> Iterator[str]:
        for name in self.a:
            if not re.search(self.arguments[2], text := mesh.hosts[name].net.ip(self.b), re.DOTALL):
                yield f"{name} has: {text}"


class Uses(Claim):
    """the pairs, such as ab,ac, use these links in both directions, such as ol-u-%+ol-gre6; % is the peer"""

    form = "PAIRS LINKS"

    def find(self, mesh: Mesh, step: Step) -> Iterator[str]:
        links = mesh.links()
        for way in (way for pair in self.a.split(",") for way in (pair, pair[::-1])):
            if (used := "+".join(links[way])) != self.b.replace("%", way[1]):
                yield f"{way[0]} reaches {way[1]} by {used}"


class Wire(Claim):
    """pings from a to b in that family match the filter of tcpdump on the cable; that MTU passes, and one byte more does not"""

    form, patience = "FAMILY MTU PATTERN", 0

    def find(self, mesh: Mesh, step: Step) -> Iterator[str]:
        a, b, ipv6 = mesh.hosts["a"], mesh.hosts["b"], self.a == "6"
        address, size = str(b.subnets[ipv6][1]), int(self.b) - (48 if ipv6 else 28)
        for more in 0, 1:
            done = a.net.attempt("ping", "-c1", f"-W{1 if more else 5}", "-Mdo", f"-s{size + more}", address)
            if (done.returncode == 0) == bool(more):
                yield f"{int(self.b) + more} bytes {'pass' if more else 'do not pass'}"
        wanted = f"greater 700 and less 900 and ({self.arguments[2]})"
        with a.net.entered():
            capture = subprocess.Popen(
                ["tcpdump", "-Zroot", "-nieth0", "-Qout", "-c1", "--immediate-mode", wanted],
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
            )
        with closing(Pinger(Flow("", a.net, b.net, address, 0, "", ""), 728)) as pinger:

            def is_captured() -> bool:
                pinger.send(time.monotonic())
                return capture.poll() is not None

            within(30, is_captured, 0.2)
        capture.kill()
        if capture.wait():
            yield "no such packet is on the cable"


class Took(Claim):
    """the event has taken at most that long; a death lasts until all routes are gone"""

    form, patience = "SECONDS", 0

    def find(self, mesh: Mesh, step: Step) -> Iterator[str]:
        if step.acted - step.began > int(self.a):
            yield f"it took {step.acted - step.began:.1f} s"


class Watch(Claim):
    """each host has got routes; `steady` counts their changes from now on"""

    form, patience = "", 0

    def find(self, mesh: Mesh, step: Step) -> Iterator[str]:
        yield from (f"{host.name} has seen no change" for host in mesh.live() if not host.route_changes())


class Steady(Claim):
    """no host has changed an IPv4 route into the overlay"""

    form, patience = "", 0

    def find(self, mesh: Mesh, step: Step) -> Iterator[str]:
        yield from (f"{host.name} has changed {prefix}" for host in mesh.live() for prefix in host.route_changes())


class Sealed(Claim):
    """the LAN's machine reaches this gateway, but no container behind it, although it has a route"""

    patience = 0

    def find(self, mesh: Mesh, step: Step) -> Iterator[str]:
        lan, gateway = mesh.network.lan, f"{mesh.network.lan_base}.{mesh.model.nodes[self.a].number}"
        boxes = [str(host.subnets[0][2]) for host in mesh.live() if host.name != self.a]
        lan.ip(f"route add default via {gateway}")
        pingers = [Pinger(Flow(address, lan, lan, address, 0, "", "")) for address in (gateway, *boxes)]
        for _ in range(10):
            for pinger in pingers:
                pinger.send(time.monotonic())
            time.sleep(0.2)
            collect(pingers)
        lan.ip("route del default")
        for pinger in pingers:
            pinger.close()
        if (reached := [pinger.flow.name for pinger in pingers if pinger.answered]) != [gateway]:
            yield f"it reaches {reached}"
