"""Measures one agent among played peers. The table goes to stdout, progress to stderr.
The exit status is 1 if the agent of this checkout has ended or had wrong routes."""

import argparse
import contextlib
import math
import os
import shutil
import signal
import sys
import time
from collections import defaultdict
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from statistics import median

import trials
from host import Failure, Host


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="lab/measure/scale", description=__doc__, allow_abbrev=False)
    add = parser.add_argument
    add("--peers", type=int, nargs="+", default=[9, 99, 999, 4999], help="5 to 15000; default: 9 99 999 4999")
    add("--runs", type=int, default=3, help="default: 3")
    add("--jobs", type=int, default=1, help="runs at a time; most of a run is waiting; default: 1")
    add("--encrypt", choices=["off", "require"], default="off", help="require needs ESP: use lab/run")
    add("--trials", choices=trials.TRIALS, nargs="*", default=trials.TRIALS, help="after the start; default: all")
    add("--soak", type=int, default=0, metavar="MINUTES", help="at the end, a join or a death each second")
    add("--also", action="append", default=[], metavar="NAME=LAUNCHER", help="another build; may be repeated")
    add("--logs", type=Path, metavar="DIRECTORY", help="keep the agents' logs")
    options = parser.parse_args()
    if not all(5 <= peers <= 15000 for peers in options.peers) or min(options.runs, options.jobs) < 1:
        parser.error("--peers must be 5 to 15000, and --runs and --jobs at least 1")
    return options


def measure(options: argparse.Namespace, build: str, launcher: str, peers: int) -> tuple[dict[str, float], bool]:
    """The figures of one run, and whether it came to its end."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    figures: dict[str, float] = {}
    with contextlib.ExitStack() as stack:
        host = Host(stack, launcher, peers, options.encrypt)
        if options.logs:
            options.logs.mkdir(parents=True, exist_ok=True)
            stack.callback(shutil.copy, host.log, options.logs / f"{build}-{peers}-{host.name}.log")
        steps = [trials.start(host), *(trial(host) for name, trial in trials.TRIALS.items() if name in options.trials)]
        try:
            for step in [*steps, *([trials.soak(host, options.soak)] if options.soak else [])]:
                for title, value in step:
                    figures[title] = value
                    print(f"{build}, {peers} peers: {title}: {number(value)}", file=sys.stderr)
        except Failure as failure:
            print(f"{build}, {peers} peers: failed: {failure}", file=sys.stderr)
            return figures, False
    return figures, True


def number(value: float) -> str:
    return "over 30" if value == math.inf else f"{value:.0f}" if value >= 100 else f"{value:.3g}"


def cell(values: list[float], runs: int) -> str:
    if not values:
        return "failed before"
    spread = f" ({number(min(values))}–{number(max(values))})" if min(values) != max(values) else ""
    return number(median(values)) + spread + ("" if len(values) == runs else f", {runs - len(values)} failed before")


def main() -> int:
    options = parse_options()
    builds = {"onlink": os.environ["ONLINK"], **dict(also.split("=", 1) for also in options.also)}
    columns = [(build, peers) for peers in options.peers for build in builds]
    rows: dict[str, dict[tuple[str, int], list[float]]] = defaultdict(lambda: defaultdict(list))
    good = True
    with ProcessPoolExecutor(options.jobs) as pool:
        runs = []
        for build, peers in columns * options.runs:
            runs.append(((build, peers), pool.submit(measure, options, build, builds[build], peers)))
            # Starts that fall together would slow each other down.
            time.sleep(5 if len(runs) < options.jobs else 0)
        for column, future in runs:
            figures, complete = future.result()
            good &= complete or column[0] != "onlink"
            for title, value in figures.items():
                rows[title][column].append(value)
    print("| |", " | ".join(f"{build}, {peers} peers" for build, peers in columns), "|")
    print("|---" * (1 + len(columns)) + "|")
    for title, row in rows.items():
        print(f"| {title} |", " | ".join(cell(row[column], options.runs) for column in columns), "|")
    return 0 if good else 1


if __name__ == "__main__":
    sys.exit(main())
