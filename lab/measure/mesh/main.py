"""Measures Onlink, serf, BIRD with BFD and Atomix's SWIM in network namespaces. The table goes to stdout, progress to stderr.
The table marks each figure that is a fifth worse than with an earlier release or another build.
The exit status is 1 if an agent exited or a mesh was incomplete. With --waits as the first option, it measures
starts and broken paths next to nebula instead."""

import argparse
import contextlib
import os
import re
import shutil
import signal
import sys
import tempfile
from collections.abc import Callable, Collection
from math import inf
from pathlib import Path
from statistics import median

from figures import FIGURES, RESTORE_SECONDS, Mesh
from hosts import Failure, create_hosts
from routes import Routes
from systems import Atomix, Bird, Onlink, Release, Serf

Results = dict[str, dict[str, list[float]]]  # by figure and system

ONLINK = os.environ["ONLINK"]
DEFAULT_SYSTEMS = {"onlink": Onlink(ONLINK), "onlink-auto": Onlink(ONLINK, auto=True), "serf": Serf(), "bird": Bird()}
SYSTEMS = {**DEFAULT_SYSTEMS, "atomix": Atomix()}
# compare passes a line "VERSION COMMIT LAUNCHER" for each release, and builds the selected releases.
RELEASES = {
    version + suffix: Release(commit, launcher, auto=bool(suffix))
    for version, commit, launcher in sorted(line.split(" ", 2) for line in os.environ["LAB_RELEASES"].splitlines())
    for suffix in ("", "-auto")
}
WORSE = 1.2


def between(low: int, high: int) -> Callable[[str], int]:
    def parse(text: str) -> int:
        if not text.isdecimal() or not low <= int(text) <= high:
            raise argparse.ArgumentTypeError(f"'{text}' is not a number from {low} to {high}")
        return int(text)

    return parse


def some_of(names: Collection[str], further: Collection[str] = ()) -> Callable[[str], list[str]]:
    def parse(text: str) -> list[str]:
        if text == "all":
            return list(names)
        for name in text.split(","):
            if name not in names and name not in further:
                known = ",".join([*names, *further])
                raise argparse.ArgumentTypeError(f"'{name}' is unknown; use 'all' or some of {known}")
        return text.split(",")

    return parse


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="lab/measure/compare", description=__doc__, allow_abbrev=False)
    add = parser.add_argument
    add("--nodes", type=between(3, 250), default=10, help="default: 10")
    add("--runs", type=between(1, 99), default=3, help="default: 3")
    add(
        "--systems",
        type=some_of(SYSTEMS, RELEASES),
        default=DEFAULT_SYSTEMS,
        help=f"'all' or some of {','.join(SYSTEMS)}; default: all except atomix. "
        "A number, such as 0.8.0 or 0.8.0-auto, selects that release",
    )
    add(
        "--also",
        action="append",
        default=[],
        metavar="NAME=LAUNCHER",
        help="another build of Onlink, with subnet: auto if NAME ends in -auto; may be repeated",
    )
    add(
        "--figures",
        type=some_of(FIGURES),
        default=set(FIGURES) - {"reboot", "late", "frozen"},
        help=f"'all' or some of {','.join(FIGURES)}; default: all except reboot, late and frozen",
    )
    add(
        "--late",
        type=between(0, 1440),
        nargs="+",
        metavar="MINUTE",
        help="adds the figure late: idle CPU and RSS at these times; its default: 2",
    )
    add(
        "--timeout",
        type=between(1, 3600),
        default=120,
        metavar="SECONDS",
        help="limit for cold, join, silent and frozen; default: 120",
    )
    add("--logs", type=Path, metavar="DIRECTORY", help="keep the agents' logs as DIRECTORY/SYSTEM-RUN/HOST.log")
    add("--print-systems", action="store_true", help=argparse.SUPPRESS)  # tells compare what to install
    options = parser.parse_args()
    if options.late:
        options.figures = {*options.figures, "late"}
    options.late = sorted(set(options.late or [2]))
    options.systems = {name: (SYSTEMS | RELEASES)[name] for name in options.systems}
    for text in options.also:
        name, _, launcher = text.partition("=")
        if not re.fullmatch(r"[\w.-]+", name) or not (path := shutil.which(launcher)):
            parser.error(
                f"--also {text}: use NAME=LAUNCHER with a one-word name and the path of an executable bin/onlink"
            )
        if name in SYSTEMS or name in options.systems:
            parser.error(f"--also {text}: the name {name} is taken; choose another")
        options.systems[name] = Onlink(path, auto=name.endswith("-auto"))
    if options.logs:
        try:
            options.logs.mkdir(parents=True, exist_ok=True)
        except OSError as error:
            parser.error(f"--logs {options.logs}: {error.strerror}; choose a writable directory")
    return options


def copy_logs(work: Path, target: Path) -> None:
    target.mkdir(exist_ok=True)
    for log in work.glob("*.log"):
        shutil.copy(log, target)


def measure(name: str, run: int, options: argparse.Namespace, results: Results) -> None:
    with contextlib.ExitStack() as cleanup:
        work = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="onlink-compare.")))
        if options.logs:
            cleanup.callback(copy_logs, work, options.logs / f"{name}-{run}")
        hosts = create_hosts(options.nodes + 1, work, cleanup)
        mesh = Mesh(options.systems[name], hosts, Routes(hosts, cleanup), options.timeout, options.late)
        for title, value in mesh.measure(options.figures):
            print(f"{name}, run {run}: {title}: {number(value)}", file=sys.stderr)
            results.setdefault(title, {}).setdefault(name, []).append(value)


def number(value: float) -> str:
    return (
        "timeout"
        if value == inf
        else f"{value:.{0 if value >= 100 else 1 if value >= 10 else 2 if value >= 0.1 else 3}f}"
    )


def cell(values: list[float] | None, runs: int) -> str:
    if not values:
        return "-"
    spread = f" ({number(min(values))}–{number(max(values))})" if min(values) < max(values) else ""
    return number(median(values)) + spread + (f", {len(values)} of {runs} runs" if len(values) < runs else "")


def ratio(ours: list[float] | None, theirs: list[float] | None) -> str:
    if ours and theirs and median(ours) < inf and 0 < median(theirs) < inf:
        return number(median(ours) / median(theirs))
    return "-"


def mark(ours: list[float] | None, theirs: list[float] | None) -> str:
    """A lower value is better in all figures."""
    worse = ours and theirs and median(ours) > median(theirs) and median(ours) >= WORSE * median(theirs)
    return " **worse**" if worse else ""


def print_table(results: Results, options: argparse.Namespace) -> None:
    names = list(options.systems)
    builds = [name for name in names if name not in SYSTEMS]
    pairs = [("onlink-auto" if name in builds and name.endswith("-auto") else "onlink", name) for name in names]
    pairs = [(ours, name) for ours, name in pairs if ours != name and ours in names]
    print(
        f"{options.nodes} nodes, {len(os.sched_getaffinity(0))} processors, Linux {os.uname().release}, runs: {options.runs}. "
        f"Median (minimum–maximum); ratios of medians. Timeout: {options.timeout} s, for a deleted route {RESTORE_SECONDS} s.\n"
    )
    head = ["figure", *names, *(f"{ours} ÷ {name}" for ours, name in pairs)]
    rows = [
        [
            title,
            *(cell(values.get(name), options.runs) for name in names),
            *(
                ratio(values.get(ours), values.get(name))
                + (mark(values.get(ours), values.get(name)) if name in builds else "")
                for ours, name in pairs
            ),
        ]
        for title, values in results.items()
    ]
    for row in [head, ["---"] * len(head), *rows]:
        print("|", " | ".join(row), "|")


def main() -> int:
    options = parse_options()
    if options.print_systems:
        print(*options.systems)
        return 0
    for stop in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(stop, lambda received, _: sys.exit(128 + received))
    results: Results = {}
    failures = []
    for run in range(1, options.runs + 1):
        for name in options.systems:
            try:
                measure(name, run, options, results)
            except Failure as failure:
                print(f"{name}, run {run}: failed: {failure}", file=sys.stderr)
                failures.append(f"{name}, run {run}")
    print_table(results, options)
    if failures:
        print(f"\nFailed: {'; '.join(failures)}.")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
