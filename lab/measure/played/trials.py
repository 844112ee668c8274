"""The figures of lab/measure/scale, in the order in which they are taken. CPU time is that of the agent's process."""

import contextlib
import json
import math
import re
import sys
import time
from collections.abc import Callable, Iterator
from statistics import median

from host import Failure, Host

Figures = Iterator[tuple[str, float]]

SETTLE_SECONDS, IDLE_SECONDS, BUSY_SECONDS, EVENTS = 25, 60, 30, 7
# An event costs until the agent has written its state files.
AFTERMATH_SECONDS = 5.5
NEWER_PAGES = ["/targets", "/v1/members", "/v1/members.json", "/v1/paths/all", "/v1/paths.json/all"]
PAGES = ["/metrics", "/readyz", "/v1/status", "/v1/status.json", "/v1/paths", "/v1/paths.json", *NEWER_PAGES]
# Five packets a second to worker-00001. Without ipip, a raw socket adds the tunnel's outer packets.
TRAFFIC = """\
import socket, sys, time
inner, outer = socket.socket(type=socket.SOCK_DGRAM), socket.socket(type=socket.SOCK_RAW, proto=4)
while True:
    inner.sendto(b"traffic", ("10.64.1.2", 9))
    if sys.argv[1] == "False":
        outer.sendto(b"\\x45\\x00\\x00\\x14" + bytes(16), ("172.20.0.2", 0))
    time.sleep(0.2)
"""


def start(host: Host) -> Figures:
    """The agent starts as after a reboot: it remembers all peers, and the kernel has nothing."""
    host.await_routes(600)
    yield "start until all routes exist, CPU s", host.cpu()
    if host.encrypt == "require":
        if not host.until(lambda: host.tell("encrypted") == [str(host.peers)], 40 + host.peers / 4, 1):
            raise Failure(f"only {host.tell('encrypted')[0]} pairs encrypt")
        yield "start until all pairs encrypt, CPU s", host.cpu()
    host.wait(SETTLE_SECONDS)


def idle(host: Host) -> Figures:
    """With encryption, each pair changes its keys once an hour."""
    cpu, sent, began = host.cpu(), host.bytes_sent(), time.monotonic()
    for change in range(host.peers * IDLE_SECONDS // 3600 if host.encrypt == "require" else 0):
        host.wait(began + change * 3600 / host.peers - time.monotonic())
        host.tell("rekey", change)
    host.wait(began + IDLE_SECONDS - time.monotonic())
    yield "idle, % of a core", 100 * (host.cpu() - cpu) / IDLE_SECONDS
    yield "sent when idle, B/s", (host.bytes_sent() - sent) / IDLE_SECONDS
    yield "RSS when idle, MiB", host.memory("VmRSS")


def events(host: Host) -> Figures:
    """The median of seven, because a resync or a full collection falls into some. It includes all that the agent does in
    these seconds, less a quiet second's cost for each."""

    def second() -> float:
        cpu = host.cpu()
        host.wait(1)
        return host.cpu() - cpu

    quiet = median(second() for _ in range(7))

    def cost(event: Callable[[], object]) -> float:
        cpu, began = host.cpu(), time.monotonic()
        event()
        host.await_routes()
        host.wait(AFTERMATH_SECONDS)
        return 1000 * (host.cpu() - cpu - quiet * (time.monotonic() - began))

    kinds: dict[str, Callable[[], object]] = {
        "join": lambda: host.tell("join", 1),
        "repaired route": lambda: host.ip("route delete 10.64.0.0/24"),
        # Deaths come last, because the agent asks each dead host for ten minutes.
        "death": lambda: host.tell("kill", 1),
    }
    for kind, event in kinds.items():
        yield f"one {kind}, CPU ms", median(cost(event) for _ in range(EVENTS))


def share(host: Host, seconds: float, times: int, change: Callable[[int], object]) -> float:
    """Makes so many changes at even intervals, and returns the agent's share of a core in percent."""
    cpu, began = host.cpu(), time.monotonic()
    for number in range(times):
        change(number)
        host.wait(began + (number + 1) * seconds / times - time.monotonic())
    return 100 * (host.cpu() - cpu) / (time.monotonic() - began)


def busy(host: Host) -> Figures:
    """Other programs change routes and start containers. One container stays, so that the bridge keeps its carrier."""

    def container(number: int) -> None:
        port = f"link add c{number} mtu 1440 up master mybr0 type veth peer name d{number} netns {host.far}"
        host.ip(port + (f"\nlink del c{number - 1}" if number > 0 else ""))
        host.ip(f"link set d{number} up", host.far)

    container(-1)
    host.wait(5)
    yield "before other programs run, % of a core", share(host, BUSY_SECONDS, 1, lambda _: None)
    routes = host.process(host.name, "ip", "-batch", "-", pipes=True)

    def route(number: int) -> None:
        print(f"route replace 100.64.0.0/24 via 172.31.9.{2 + number % 2}", file=routes.stdin, flush=True)

    yield "23 foreign routes a second, % of a core", share(host, BUSY_SECONDS, 23 * BUSY_SECONDS, route)
    yield "a container start a second, % of a core", share(host, BUSY_SECONDS, BUSY_SECONDS, container)


def questions(host: Host) -> Figures:
    """The median of 21 requests for a page that is about one peer or none."""

    def cost(path: str) -> float:
        cpu = host.cpu()
        if not host.page(path):
            raise Failure(f"the agent does not serve {path}")
        return 1000 * (host.cpu() - cpu)

    for path in "/readyz", "/v1/ip/worker-00000", "/v1/ping/worker-00000":
        yield f"{path.removesuffix('/worker-00000')}, CPU ms", median(cost(path) for _ in range(21))


def churn(host: Host) -> Figures:
    """A join or a death each second. A death counts from the host's end until its route is deleted."""
    events: dict[str, dict[str, float]] = {"join": {}, "kill": {}}

    def change(number: int) -> None:
        command = "kill" if number % 2 else "join"
        began = time.time()
        events[command][host.tell(command, 1)[0]] = began

    with host.route_changes() as changes:
        share(host, BUSY_SECONDS, BUSY_SECONDS, change)
        yield "a join or a death each second, % of a core", share(host, 2 * BUSY_SECONDS, 2 * BUSY_SECONDS, change)
        host.await_routes(30)
        host.wait(1)
    times = {(deleted, subnet): at for at, deleted, subnet in reversed(changes)}
    joins = [times[False, subnet] - at for subnet, at in events["join"].items() if subnet not in events["kill"]]
    deaths = [times[True, subnet] - at for subnet, at in events["kill"].items() if (True, subnet) in times]
    yield "a join in that stream, worst, s", max(joins)
    yield "a death in that stream, median, s", median(deaths)


def verdict(host: Host) -> Figures:
    def bad() -> bool:
        paths = json.loads(host.page("/v1/paths.json"))
        return any(path["peer"] == "worker-00001" and path["verdict"] not in ("ok", "not_probed") for path in paths)

    sender = host.process(host.name, sys.executable, "-c", TRAFFIC, str(host.ipip))
    host.wait(10)
    began = time.monotonic()
    host.tell("break", 1)
    yield "a path with traffic breaks: verdict, s", time.monotonic() - began if host.until(bad, 30, 0.5) else math.inf
    sender.kill()


def deaths(host: Host) -> Figures:
    with host.deletions() as deleted:
        host.wait(0.5)
        began = time.monotonic()
        killed = set(host.tell("kill", max(1, host.peers // 10)))
        host.await_routes()
        yield "a tenth of the hosts die: routes gone, s", time.monotonic() - began
        host.wait(5)
    if deleted != killed:
        raise Failure(f"the deaths of {len(killed)} hosts have removed {len(deleted)} routes")


def pages(host: Host) -> Figures:
    """Ten scrapes, and each page once. Then 60 clients at once ask for the largest pages, and do not read them."""
    host.page("/metrics")
    cpu = host.cpu()
    for _ in range(10):
        host.page("/metrics")
    yield "one scrape, CPU ms", 100 * (host.cpu() - cpu)
    for path in PAGES:
        if not host.page(path) and path not in NEWER_PAGES:
            raise Failure(f"the agent does not serve {path}")
    yield "highest RSS until all pages are read, MiB", host.memory("VmHWM")
    with contextlib.ExitStack() as clients:
        for path in ["/targets", "/v1/status.json", "/v1/paths.json", "/v1/members.json"] * 15:
            clients.callback(host.request(path).close)
        host.wait(6)
    if not host.until(lambda: bool(host.page("/v1/status.json")), 120, 1):
        raise Failure("the agent serves no status after many clients")


def isolated(host: Host) -> Figures:
    """First while the agent runs, then after its restart. No route may go."""
    host.ip("rule add pref 1 blackhole", host.far)
    for title, settle in ("cut off from all peers", 10), ("the same after a restart", 50):
        host.wait(settle)
        cpu = host.cpu()
        host.wait(IDLE_SECONDS / 2)
        yield f"{title}, % of a core", 200 * (host.cpu() - cpu) / IDLE_SECONDS
        host.await_routes(0)
        host.restart()


def soak(host: Host, minutes: int) -> Figures:
    """A join or a death each second, a scrape every 15 s, and status and members each minute."""
    killed: set[str] = set()
    with host.deletions() as deleted:
        began = time.monotonic()
        for second in range(1, 60 * minutes + 1):
            changed = host.tell("join" if second % 2 else "kill", 1)
            killed.update([] if second % 2 else changed)
            metrics = host.page("/metrics") if second % 15 == 0 else ""
            if second % 60 == 0 and not (host.page("/v1/status.json") and host.page("/v1/members")):
                raise Failure("the agent refuses status or members")
            if second % (12 * minutes) == 0:
                heap = r'jvm_memory_pool_collection_used_bytes\{pool="Tenured Gen"\} (\S+)'
                used = float(re.findall(heap, metrics or host.page("/metrics"))[0])
                yield f"heap after collection at {second} s, MiB", used / 2**20
            host.wait(began + second - time.monotonic())
        host.await_routes(30)
        host.wait(1)
    if deleted != killed:
        raise Failure(f"the deaths of {len(killed)} hosts have removed {len(deleted)} routes")
    yield "CPU during the soak, % of a core", 100 * host.cpu() / (time.monotonic() - began)
    yield "highest RSS of the soak, MiB", host.memory("VmHWM")


TRIALS = {trial.__name__: trial for trial in (idle, questions, busy, events, churn, verdict, deaths, pages, isolated)}
