"""Runs the events of a plan, and applies the checks after each."""

import os
import signal
import tempfile
import time
from itertools import takewhile
from pathlib import Path

from . import checks, servers
from .checks import CHECKS, Check, Step
from .choice import Plan
from .claims import Claim
from .events import Event, Setup, Wait
from .mesh import Mesh
from .system import Stop, hide_programs, say, within

# docs/internals/trust.md: for this long after a rotation, a new host needs a direct path to be believed.
DISTRUST_SECONDS = 60


class Trial:
    def __init__(self, plan: Plan) -> None:
        self.plan = plan
        self.mesh = Mesh(plan.world, Path(tempfile.mkdtemp()), Path(os.environ["LAB_OUT"]))
        # init and join ask these if this machine has them. That is slow, and they are no part of the world.
        hide_programs(self.mesh.work / "bin", "ufw", "firewall-cmd", "docker", "nmcli")
        self.failing: set[str] = set()  # checks that found something after the previous event
        self.reported: set[tuple[str, str]] = set()

    def apply(self, check: Check, step: Step) -> None:
        """A fault that lasts over several events is reported once, and waited for once."""
        began = time.monotonic()
        deadline = began + (min(check.patience, 5) if check.name in self.failing else check.patience)
        if check.find is checks.traffic:
            deadline = max(deadline, self.mesh.rotated_at + DISTRUST_SECONDS + check.patience)
        while True:
            servers.run_fixes(self.mesh)
            found = {(check.name, text) for text in check.find(self.mesh, step)}
            news = sorted(text for _, text in found - self.reported)
            if not news or time.monotonic() >= deadline:
                break
            time.sleep(0.5 if check.find is checks.traffic else 1)
        self.failing = self.failing | {check.name} if found else self.failing - {check.name}
        self.reported |= found
        if news:
            self.mesh.fault(check.name, "; ".join(news))

    def test(self, claim: Claim, step: Step) -> None:
        found: list[str] = []

        def holds() -> bool:
            found[:] = claim.find(self.mesh, step)
            return not found

        if not within(claim.patience, holds):
            self.mesh.fault("claim", f"{claim}: {'; '.join(found)}")

    def judge(self, step: Step) -> list[str]:
        """Returns the times of the slow checks."""
        times = []
        for check in CHECKS:
            began = time.monotonic()
            self.apply(check, step)
            if (seconds := time.monotonic() - began) >= 1:
                times.append(f"{check.name} {seconds:.0f} s")
            if check.find is checks.alarm and "traffic" in self.failing:
                raise Stop("the other checks and events need traffic")
        return times

    def play(self, event: Event, claims: list[Claim]) -> None:
        mesh, traffic = self.mesh, self.mesh.traffic
        say(" ".join(map(str, [mesh.step, event, *claims])))
        faults, began, flows = len(mesh.faults), time.monotonic(), mesh.flows()
        spared = [flow for flow in flows if not event.disturbs(flow)]
        # After an earlier outage, TCP may still be waiting to send again. Such a connection is judged later.
        busy = [flow for flow in spared if traffic.streams[flow].moved > began - 3]
        step = Step(event, began, spared, busy, mesh.links())
        # docs/lans.md: open connections end at each change of the gateway.
        traffic.disconnect(flow for flow in flows if flow.to_lan and flow not in spared)

        event.change(mesh.model)
        event.run(mesh)
        for host in mesh.live():
            if not host.node.stopped:
                host.attach()
        servers.set_up(mesh)
        traffic.follow(mesh.flows())
        step.acted = time.monotonic()
        time.sleep(event.observation())
        for claim in claims:
            self.test(claim, step)

        times = [f"event {step.acted - began:.0f} s", *self.judge(step)]
        if not within(checks.SETTLE_SECONDS, traffic.connect, 0.1):
            raise Stop("a long connection cannot be opened")
        mesh.back_up()
        ways = [f"{way}={'+'.join(dict.fromkeys(links))}" for way, links in mesh.links().items() if way[0] < way[1]]
        wrong = len(mesh.faults) > faults or self.failing
        say(f"  {'WRONG' if wrong else 'right'}: {', '.join(times)}; {' '.join(ways)}")

    def apply_only(self, step: Step, *finders: checks.Finder) -> None:
        for check in CHECKS:
            if check.find in finders:
                self.apply(check, step)

    def finish(self) -> None:
        mesh, now = self.mesh, time.monotonic()
        say("cleanup")
        step = Step(Wait("0"), now, [], mesh.flows(), mesh.links())
        self.apply_only(step, checks.connections)
        mesh.traffic.follow([])
        for host in mesh.live():
            host.stop()
        self.apply_only(step, checks.plain, checks.agents)
        for host in mesh.live():
            mesh.clean_up(host)

    def run(self) -> bool:
        mesh, began, played = self.mesh, time.monotonic(), 0
        say(self.plan.command())
        try:
            events = [Setup(), *self.plan.events]
            for number, event in enumerate(events):
                if not isinstance(event, Claim):
                    following = takewhile(lambda one: isinstance(one, Claim), events[number + 1 :])
                    claims = [one for one in following if isinstance(one, Claim)]
                    mesh.step, played = mesh.step + bool(number), number + len(claims)
                    self.play(event, claims)
            self.finish()
        except Stop as reason:
            mesh.fault("stop", str(reason))
        finally:
            for host in mesh.hosts.values():
                host.stop(signal.SIGKILL)
        took = f"{time.monotonic() - began:.0f} s, with {time.process_time():.0f} s of CPU time for the tester"
        if mesh.faults:
            say(f"FAILED ({', '.join(dict.fromkeys(mesh.faults))}) after {took}. To repeat it:")
            print(self.plan.command(played))
        else:
            say(f"All is right after {took}.")
        return not mesh.faults
