"""The CPU times in lab/rows.md, and the budget of the tier commit.

usage: budget.py check TABLE                        fail if that tier exceeds its budget, or a row has only an estimate
       budget.py compare|record TABLE LOGS ROW...   print what these rows have used; record also writes it into the table
"""

import re
import statistics
import sys
from pathlib import Path
from typing import NamedTuple

# The table is for a machine on which the reference job of timed.py takes this CPU time, in seconds.
REFERENCE = 0.35
ROW = re.compile(
    r"^\| `(?P<name>[^`]+)` *\| *(?P<tier>\w+) *\|[^|]*\|"
    r"(?P<times> *~?(?P<wall>\d+) *\| *~?(?P<cpu>\d+) *)\|",
    re.MULTILINE,
)


def budget(table: str, tier: str) -> int | None:
    """Returns the CPU time that the table allows for the tier, in seconds."""
    line = re.search(rf"^\| {tier} \| (\d+) \|$", table, re.MULTILINE)
    return int(line[1]) if line else None


def faults(table: str) -> list[str]:
    rows = list(ROW.finditer(table))
    found = [
        f"the row {row['name']} has only an estimate; run: lab/all --record {row['name']}"
        for row in rows
        if "~" in row["times"]
    ]
    used = sum(int(row["cpu"]) for row in rows if row["tier"] == "commit")
    limit = budget(table, "commit")
    if limit is None:
        found.append("the tier commit has no budget")
    elif used > limit:
        found.append(
            f"the tier commit needs {used} s of CPU time, and its budget is {limit} s; "
            "let a test share a set-up, or move another test to the tier release"
        )
    return found


class Time(NamedTuple):
    """The CPU time of a row in seconds, on this machine and converted to the machine of the table."""

    here: int
    converted: int


def measured(logs: Path, names: list[str]) -> dict[str, Time]:
    times = {name: [float(word) for word in (logs / name / "times").read_text().split()] for name in names}
    slowness = statistics.median(job for figures in times.values() for job in figures[2:]) / REFERENCE
    print(f"The reference job takes {slowness:.2f} times as long as on the machine of the table.")
    return {name: Time(round(figures[1]), max(1, round(figures[1] / slowness))) for name, figures in times.items()}


def print_tier(table: str, tier: str, used: dict[str, Time]) -> None:
    rows = [row for row in ROW.finditer(table) if row["tier"] == tier]
    passed = [row for row in rows if row["name"] in used]
    if not passed:
        return
    here = sum(used[row["name"]].here for row in passed)
    converted = sum(used[row["name"]].converted for row in passed)
    limit = budget(table, tier)
    print(
        f"Tier {tier}, {len(passed)} of {len(rows)} rows: {here} s of CPU time here, and {converted} s converted. "
        f"The table has {sum(int(row['cpu']) for row in passed)} s. "
        + ("The tier has no budget." if limit is None else f"The tier's budget is {limit} s.")
    )


def recorded(row: re.Match[str], used: dict[str, Time]) -> str:
    """The row keeps the time for which it waits, because other rows lengthen the measured wall time."""
    if row["name"] not in used:
        return row[0]
    cpu, old_cpu, old_wall = used[row["name"]].converted, int(row["cpu"]), int(row["wall"])
    wall = old_wall - old_cpu + cpu if old_wall >= old_cpu else max(1, old_wall * cpu // old_cpu)
    return row[0].replace(row["times"], f" {wall} | {cpu} ")


def main(action: str, file: str, logs: str = "", *names: str) -> None:
    table = Path(file).read_text()
    if action == "check":
        sys.exit("\n".join(f"failed: {fault}" for fault in faults(table)) or None)
    used = measured(Path(logs), list(names))
    for tier in "commit", "release":
        print_tier(table, tier, used)
    if action == "record":
        Path(file).write_text(ROW.sub(lambda row: recorded(row, used), table))


if __name__ == "__main__":
    main(*sys.argv[1:])
