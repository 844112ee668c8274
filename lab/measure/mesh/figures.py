"""The measurements of one run, all on one mesh, in the order of FIGURES. Each yields pairs of row title and value.

A value is the median over the hosts unless stated otherwise. It is infinite if the time limit was reached.
"""

import random
import re
import signal
import socket
import time
from collections.abc import Callable, Collection, Iterator
from math import inf
from statistics import median

from hosts import Command, Failure, Host, run, stop_agents
from routes import Routes
from systems import Onlink, System

Rows = Iterator[tuple[str, float]]

FIGURES = ["cold", "reboot", "memory", "idle", "late", "status", "scrape", "join", "silent", "frozen", "restore"]
SETTLE_SECONDS, IDLE_SECONDS, RESTORE_SECONDS = 3, 30, 5
# Agents still exchange their state and probe their paths for some seconds after the last route.
START_SECONDS = 20
SCAN_SECONDS = 2  # the interval at which BIRD reads the routes of the kernel
STATE_SECONDS = 3  # agents save their peers 5 s after the last change, and SETTLE_SECONDS have passed


class Mesh:
    def __init__(
        self, system: System, hosts: list[Host], routes: Routes, timeout: float, late_minutes: list[int]
    ) -> None:
        self.system, self.routes, self.timeout = system, routes, timeout
        *self.members, self.newcomer = hosts
        self.late_minutes = late_minutes
        self.started_at = 0.0
        self.commands: dict[Host, Command] = {}

    def cold(self) -> Rows:
        """From the start of the first agent until the last host has all routes."""
        self.commands = {host: self.system.prepare(host, self.members) for host in self.members}
        start = time.monotonic()
        for host, command in self.commands.items():
            host.start(command)
        self.started_at = time.monotonic()
        yield "cold start until all routes exist, s", self.settle(start) - start
        yield "CPU time until then, s", median(host.cpu_seconds() for host in self.members)
        yield "sent until then, kB", median(host.bytes_sent() for host in self.members) / 1000

    def reboot(self) -> Rows:
        """All hosts lose their agents, routes and mesh addresses, and start again with their state."""
        if isinstance(self.system, Onlink):
            time.sleep(STATE_SECONDS)
            stop_agents(self.members)
            for host in self.members:
                routes = [f"route delete 10.42.{number}.0/24" for number in self.routes.peers[host].copy()]
                host.ip(*routes, "address flush dev tunl0 to 10.42.0.0/16", "link delete mybr0")
            start = time.monotonic()
            for host in self.members:
                host.start(self.commands[host])
            self.started_at = time.monotonic()
            yield "reboot until all routes exist, s", self.settle(start) - start
            yield "CPU time of the reboot, s", median(host.cpu_seconds() for host in self.members)

    def memory(self) -> Rows:
        """SETTLE_SECONDS after the cold start. PSS divides shared pages among all processes that use them."""
        yield "RSS, MiB", median(host.memory_mib("Rss") for host in self.members)
        yield "PSS, MiB", median(host.memory_mib("Pss") for host in self.members)

    def idle(self) -> Rows:
        """The first two rows have all that comes before the idle time. Bytes include the Ethernet headers."""
        self.finish_start()
        yield "CPU time of the whole start, s", median(host.cpu_seconds() for host in self.members)
        yield "sent in the whole start, kB", median(host.bytes_sent() for host in self.members) / 1000
        cpu, sent = self.idle_rates()
        yield "idle CPU, first half minute, ms/min", cpu
        yield "sent when idle, B/s", sent

    def late(self) -> Rows:
        """Idle CPU time falls as the JVM compiles the code that runs once a second."""
        for minute in self.late_minutes:
            time.sleep(max(0, self.started_at + 60 * minute - time.monotonic()))
            cpu, sent = self.idle_rates()
            yield f"idle CPU after {minute} min, ms/min", cpu
            yield f"sent when idle after {minute} min, B/s", sent
            yield f"RSS after {minute} min, MiB", median(host.memory_mib("Rss") for host in self.members)

    def status(self) -> Rows:
        """One call on each of up to five hosts."""
        if isinstance(self.system, Onlink):
            durations = []
            for host in self.members[:5]:
                with host.entered():
                    start = time.monotonic()
                    run(self.system.launcher, "status", "--run-dir", host.directory)
                    durations.append(time.monotonic() - start)
            yield "`onlink status`, s", median(durations)

    def scrape(self) -> Rows:
        """The first scrape loads the metrics libraries."""
        if isinstance(self.system, Onlink):
            deaths = 0.0
            for host in self.members:
                with socket.socket(socket.AF_UNIX) as control:
                    control.settimeout(self.timeout)
                    control.connect(str(host.directory / "onlink.sock"))
                    control.sendall(b"GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
                    counted = re.search(rb'member_events_total\{event="fail"\} (\S+)', control.makefile("rb").read())
                    if not counted:
                        raise Failure(f"no metrics from {host.name}")
                    deaths += float(counted[1])
            yield "deaths counted so far, by all hosts", deaths
            yield "RSS after a scrape, MiB", median(host.memory_mib("Rss") for host in self.members)
            time.sleep(SETTLE_SECONDS)

    def join(self) -> Rows:
        """From the start of one more agent, which then stays. Its view is full when it has a route to every member."""
        newcomer, others = self.newcomer, list(self.members)
        command = self.system.prepare(newcomer, others)
        self.system.admit(newcomer, others)
        start = time.monotonic()
        newcomer.start(command)
        self.members.append(newcomer)
        full = self.wait(lambda: len(self.routes.peers[newcomer]) == len(others), start + self.timeout)
        yield "CPU time of one start until its first full view, s", newcomer.cpu_seconds() if full else inf
        self.settle(start)
        yield "join seen by the others, s", self.delay([(host, newcomer) for host in others], True, start, self.timeout)

    def silent(self) -> Rows:
        """The last host of the cold start is unplugged before its agent is killed, so the peers get no FIN, RST or ICMP error."""
        lost = [host for host in self.members if host is not self.newcomer][-1]
        self.members.remove(lost)
        start = time.monotonic()
        lost.unplug()
        lost.kill()
        yield "silent host removed, s", self.delay([(host, lost) for host in self.members], False, start, self.timeout)

    def frozen(self) -> Rows:
        """One agent gets SIGSTOP, so its kernel still accepts connections. A peer has noticed when it removes the route,
        or when Onlink logs it: Onlink keeps the routes of a host that still carries traffic."""
        *others, stopped = self.members
        log_starts = {host: host.log.stat().st_size for host in others}
        message = f"{stopped.name}: its agent is silent".encode()
        delays = dict.fromkeys(others, inf)

        def noticed() -> bool:
            for host in others:
                if not self.routes.has(host, stopped) or message in host.log.read_bytes()[log_starts[host] :]:
                    delays[host] = min(delays[host], time.monotonic() - start)
            return inf not in delays.values()

        start = time.monotonic()
        stopped.kill(signal.SIGSTOP)
        self.wait(noticed, start + self.timeout, pause=0.05)
        yield "frozen agent noticed, s", median(delays.values())
        stopped.kill(signal.SIGCONT)
        time.sleep(SETTLE_SECONDS)  # the agent may remove routes as it wakes up
        self.wait(lambda: not self.missing_routes(), time.monotonic() + self.timeout, pause=0.1)

    def restore(self) -> Rows:
        """One route is deleted on each of up to nine hosts, one after another. Each time starts before its `ip route delete`."""
        self.finish_start()
        delays = []
        for host, peer in zip(self.members[:9], self.members[1:] + self.members[:1]):
            # Directly after a repair, a system that scans its routes would always need its whole interval.
            time.sleep(random.uniform(0, SCAN_SECONDS))
            start = time.monotonic()
            host.ip(f"route delete {peer.subnet}")
            delays.append(self.delay([(host, peer)], True, start, RESTORE_SECONDS))
            if inf in delays:
                break
        yield "deleted route restored, s", inf if inf in delays else median(delays)

    def finish_start(self) -> None:
        """Lets the agents of all systems reach the same age, however early they had their routes."""
        time.sleep(max(1, self.started_at + START_SECONDS - time.monotonic()))

    def idle_rates(self) -> tuple[float, float]:
        """Returns CPU time in ms/min and bytes sent per second."""
        start = time.monotonic()
        before = [(host, host.cpu_seconds(), host.bytes_sent()) for host in self.members]
        time.sleep(IDLE_SECONDS)
        seconds = time.monotonic() - start
        return (
            median(host.cpu_seconds() - cpu for host, cpu, _ in before) * 60_000 / seconds,
            median(host.bytes_sent() - sent for host, _, sent in before) / seconds,
        )

    def missing_routes(self) -> int:
        return sum(
            not self.routes.has(host, peer) for host in self.members for peer in self.members if peer is not host
        )

    def settle(self, start: float) -> float:
        """Waits until all routes exist and none has changed for SETTLE_SECONDS. Returns the time of the last change."""

        def settled() -> bool:
            return (
                all(len(self.routes.peers[host]) == len(self.members) - 1 for host in self.members)
                and time.monotonic() - self.routes.last_change >= SETTLE_SECONDS
            )

        return self.routes.last_change if self.wait(settled, start + self.timeout + SETTLE_SECONDS, pause=0.1) else inf

    def delay(self, pairs: list[tuple[Host, Host]], present: bool, start: float, limit: float) -> float:
        """Returns the median time from `start` until a host's route to its peer was added (`present`) or removed."""

        def delays() -> Iterator[float]:
            for host, peer in pairs:
                changed_at = self.routes.changed_at.get((host, peer.subnet_number), 0)
                yield changed_at - start if self.routes.has(host, peer) == present and changed_at >= start else inf

        self.wait(lambda: inf not in delays(), start + limit, pause=0.1)
        return median(delays())

    def wait(self, condition: Callable[[], bool], deadline: float, pause: float = 0.005) -> bool:
        while not condition():
            if time.monotonic() > deadline:
                return False
            for host in self.members:
                host.check_running()
            time.sleep(pause)
        return True

    def measure(self, wanted: Collection[str]) -> Rows:
        """The cold start is always measured, because the other figures need its mesh."""
        yield from self.cold()
        for figure in FIGURES[1:]:
            if missing := self.missing_routes():
                raise Failure(f"routes missing: {missing}; raise --timeout, or see the agents' logs with --logs")
            if figure in wanted:
                yield from getattr(self, figure)()
        self.routes.check_against_kernel()
