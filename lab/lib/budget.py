"""The CPU times in lab/rows.md, and the budgets of the tiers.

usage: budget.py check TABLE                        fail if a tier exceeds its budget, or if a row has only an estimate
       budget.py compare|record TABLE LOGS ROW...   print what these rows have used; record also writes it into the table
"""

import re
import statistics
import sys
from pathlib import Path

# The table is for a machine on which the reference job of timed.py takes this CPU time, in seconds.
REFERENCE = 0.35
ROW = re.compile(
    r"^\| `(?P<name>[^`]+)` *\| *(?P<tier>\w+) *\|[^|]*\|"
    r"(?P<times> *~?(?P<wall>\d+) *\| *~?(?P<cpu>\d+) *)\|",
    re.MULTILINE,
)


def faults(table: str) -> list[str]:
    rows = list(ROW.finditer(table))
    found = [
        f"the row {row['name']} has only an estimate; run: lab/all --record {row['name']}"
        for row in rows
        if "~" in row["times"]
    ]
    for tier in sorted({row["tier"] for row in rows}):
        used = sum(int(row["cpu"]) for row in rows if row["tier"] == tier)
        budget = re.search(rf"^\| {tier} \| (\d+) \|$", table, re.MULTILINE)
        if not budget:
            found.append(f"the tier {tier} has no budget")
        elif used > int(budget[1]):
            found.append(
                f"the tier {tier} needs {used} s of CPU time, and its budget is {budget[1]} s; "
                "let a test share a set-up, or replace another test"
            )
    return found


def measured(logs: Path, names: list[str]) -> dict[str, int]:
    """The CPU time of each row, converted to the machine of the table."""
    times = {name: [float(word) for word in (logs / name / "times").read_text().split()] for name in names}
    slowness = statistics.median(job for figures in times.values() for job in figures[2:]) / REFERENCE
    print(f"The reference job takes {slowness:.2f} times as long as on the machine of the table.")
    return {name: max(1, round(figures[1] / slowness)) for name, figures in times.items()}


def recorded(row: re.Match[str], used: dict[str, int]) -> str:
    """The row keeps the time for which it waits, because other rows lengthen the measured wall time."""
    if row["name"] not in used:
        return row[0]
    cpu, old_cpu, old_wall = used[row["name"]], int(row["cpu"]), int(row["wall"])
    wall = old_wall - old_cpu + cpu if old_wall >= old_cpu else max(1, old_wall * cpu // old_cpu)
    return row[0].replace(row["times"], f" {wall} | {cpu} ")


def main(action: str, file: str, logs: str = "", *names: str) -> None:
    table = Path(file).read_text()
    if action == "check":
        sys.exit("\n".join(f"failed: {fault}" for fault in faults(table)) or None)
    used = measured(Path(logs), list(names))
    before = sum(int(row["cpu"]) for row in ROW.finditer(table) if row["name"] in used)
    print(f"There, the rows that passed would use {sum(used.values())} s of CPU time. The table has {before} s.")
    if action == "record":
        Path(file).write_text(ROW.sub(lambda row: recorded(row, used), table))


if __name__ == "__main__":
    main(*sys.argv[1:])
