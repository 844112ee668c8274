"""Runs the matrix. The arguments are numbers of set-ups, and a pattern for the names of cases."""

import os
import re
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from itertools import product
from pathlib import Path
from threading import Lock

from worlds.system import Stop

from . import firewalls, managers, routes
from .pair import Pair, SetUp
from .user import expect, is_healthy

SUBNETS = (("auto", "auto"), ("own", "own"), ("auto", "own"), ("own", "auto"))
UNDERLAYS = list(product(("nic", "second-nic", "loopback"), ("direct", "ipv4-gateway", "ipv6-gateway")))
# Three set-ups with the same subnets share the cases for firewalls. Each set-up runs all cases for routes.
SHARES = 3
SET_UPS = [
    SetUp(SUBNETS[number % len(SUBNETS)], *UNDERLAYS[number % len(UNDERLAYS)], ipv6=number % 5 < 2)
    for number in range(len(SUBNETS) * SHARES)
]
# All agents share one processor, so only one pair starts at a time.
STARTING = Lock()
AT_ONCE = 6
# ufw and firewalld have time limits that the load of the other cases would exceed.
MANAGERS = "--managers" in sys.argv
PATTERN = "|".join(word for word in sys.argv[1:] if not word.isdigit() and word != "--managers")


def cases(number: int) -> list[tuple[str, Callable[[Pair], str]]]:
    """The share moves on with each chain, so that no set-up gets only one kind of rule."""
    share = number // len(SUBNETS)
    own = [one for at, one in enumerate(firewalls.CASES.items()) if (at + at // SHARES) % SHARES == share]
    last = list(firewalls.LAST.items())[(number + share) % len(firewalls.LAST)]
    chosen = managers.CASES.items() if MANAGERS else (*own, *routes.CASES.items(), last)
    return [one for one in chosen if re.search(PATTERN, one[0])]


def report(word: str, text: str) -> None:
    sys.stdout.write(f"{word} {' '.join(text.split())}\n")
    sys.stdout.flush()


def try_all(number: int, title: str) -> None:
    with ExitStack() as at_end:
        with STARTING:
            pair = Pair(SET_UPS[number], Path(os.environ["LAB_RUN"], str(number)), at_end)
        for name, case in cases(number):
            expect(f"the mesh is not healthy before '{name}'", pair, lambda: is_healthy(pair))
            try:
                report("ok", f"{title}: {name}: {case(pair)}")
            except Stop as error:
                report("wrong", f"{title}: {name}: {error}")
            firewalls.remove_firewall(pair)
            routes.restore_routes(pair)


def try_set_up(number: int) -> None:
    title = f"{number} {SET_UPS[number]}"
    try:
        try_all(number, title)
    except Stop as error:
        report("wrong", f"{title}: {error}")


def main() -> None:
    numbers = [int(word) for word in sys.argv[1:] if word.isdigit()] or range(len(SET_UPS))
    # A case mostly waits for the agent's next check, so several set-ups run at the same time.
    with ThreadPoolExecutor(AT_ONCE) as threads:
        list(threads.map(try_set_up, numbers))


main()
