"""usage: lab/worlds [--plan] SEED [events=10] [KEY=VALUE...]   a seed picks the world and the events
       lab/worlds [--plan] KEY=VALUE... EVENT...             both by hand; claims can follow each event
       lab/worlds [--plan] NAME                              a world of lab/fixed-worlds

Runs real agents in User-Mode Linux, and checks after each event what the documentation promises. Needs root on Debian.
--plan prints the world and its events, and runs nothing. Exit status: 0 right, 1 fault, 64 wrong arguments.

Environment:
  ONLINK       the launcher under test; default: that of this checkout, built if it is outdated
  LAB_OUT      directory for logs and the state at each fault; default: target/lab/world-*
  LAB_TIMEOUT  time limit in seconds; default: by the number of events
"""

import sys
from dataclasses import fields
from pathlib import Path
from zlib import crc32

from .checks import CHECKS
from .choice import make_plan
from .claims import Claim
from .events import EVENTS
from .trial import Trial
from .world import World


def usage() -> str:
    lines = [__doc__, "Dimensions, with their defaults and [what a seed picks]:"]
    for one in fields(World):
        values = " ".join(dict.fromkeys(one.metadata["values"]))
        lines.append(f"  {f'{one.name}={one.default}':15}{one.metadata['text']} [{values}]")
    lines += ["", "Events; no seed picks those with *:"]
    claims = [kind for kind in EVENTS.values() if issubclass(kind, Claim)]
    events = [kind for kind in EVENTS.values() if kind not in claims]
    lines += [f"  {kind.usage() + ('' if kind.weight else ' *'):26}{kind.__doc__}" for kind in events]
    lines += ["", "Claims:"]
    lines += [f"  {kind.usage():26}{kind.__doc__}" for kind in claims]
    lines += ["", "Checks:"]
    lines += [f"  {check.name:13}{check.find.__doc__}" for check in CHECKS]
    return "\n".join(lines)


def main(arguments: list[str]) -> int:
    words = [word for word in arguments if word not in ("--plan", "--needs")]
    if "--help" in words or "-h" in words:
        print(usage())
        return 0
    if not words:
        print(usage(), file=sys.stderr)
        return 64
    try:
        plan = make_plan(words)
    except ValueError as error:
        print(f"failed: {error}; see lab/worlds --help", file=sys.stderr)
        return 64
    if "--plan" in arguments:
        print(plan.command())
    elif "--needs" in arguments:
        seconds = 600 + sum(150 + event.observation() for event in plan.events)
        print(plan.name or f"{crc32(plan.command().encode()):08x}", seconds, plan.world.release)
    elif "User Mode Linux" in Path("/proc/cpuinfo").read_text():
        return 0 if Trial(plan).run() else 1
    else:
        sys.exit("failed: a world can set the clock, so it runs in User-Mode Linux only; use lab/worlds")
    return 0


sys.exit(main(sys.argv[1:]))
