"""Acts as an operator who runs each command that Onlink prints."""

import json
import os
from collections.abc import Callable
from pathlib import Path

from worlds.system import Stop, within

from .pair import PATIENCE, Pair, Problem

# These are the codes of the problems whose commands change the firewall, routes or sysctls.
CODES = ("firewall_input", "firewall_forward", "source", "rp_filter", "shadowed", "forwarding", "route_conflict")


def expect(text: str, pair: Pair, condition: Callable[[], object]) -> None:
    if not within(PATIENCE, condition, 1):
        raise Stop(f"{text}; a has {json.dumps(pair.a.problems())}; b has {json.dumps(pair.b.problems())}")


def findings(pair: Pair) -> list[Problem]:
    return [one for one in pair.a.problems() if one["code"] in CODES]


def is_healthy(pair: Pair) -> bool:
    errors = [one for host in (pair.a, pair.b) for one in host.problems() if one["severity"] == "error"]
    return not errors and not findings(pair) and pair.workloads_talk()


def run(pair: Pair, problems: list[Problem], done: list[str]) -> None:
    """Runs each command that is not in the list yet. The status repeats a command until its next check.

    Doctor comes last, because it fails while another problem remains.
    """
    path = f"{Path(os.environ['ONLINK']).parent}:{os.environ['PATH']}"
    for command in sorted((one["command"] for one in problems), key=lambda line: line.startswith("onlink doctor")):
        if command and command not in done:
            done.append(command)
            result = pair.a.net.attempt(
                "sh", "-ec", command, env={"PATH": path, "ONLINK_RUN_DIR": f"{pair.a.work}/run"}
            )
            # A loop hides the exit status of its commands. Only Onlink itself writes notes to standard error.
            if result.returncode or (result.stderr and not command.startswith("onlink ")):
                raise Stop(f"the command '{command}' fails: {result.stdout}{result.stderr}")


def follow(pair: Pair, done: list[str]) -> None:
    """Runs the commands of the status until the mesh is healthy."""

    def cured() -> bool:
        run(pair, findings(pair), done)
        return is_healthy(pair)

    try:
        expect("the commands do not cure it", pair, cured)
    except Stop as error:
        raise Stop(f"{error}; the commands were {done}") from error


def mend(pair: Pair, named: str) -> str:
    """The status must name the cause, and its commands must cure it."""
    done: list[str] = []
    expect(f"the status does not name '{named}'", pair, lambda: any(named in one["text"] for one in findings(pair)))
    follow(pair, done)
    return f"cured by {len(done)}"


def explain(pair: Pair, named: str, cut_off: bool = True) -> str:
    """After all commands, an error without a command names the cause. A fallback may keep the workloads talking."""
    done: list[str] = []

    def explained() -> bool:
        found = findings(pair)
        run(pair, found, done)
        left = [one for one in found if one["severity"] == "error"]
        final = [one for one in left if not one["command"] and "ask again" not in one["advice"]]
        return bool(left) and left == final and all(named in one["text"] + one["advice"] for one in left)

    expect(f"no error without a command names '{named}'", pair, explained)
    if cut_off and pair.workloads_talk():
        raise Stop("the status has an error, but the workloads talk")
    return "named without a command"
