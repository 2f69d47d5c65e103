"""How each scenario and other lab test last ended in `make test-all`. The file is committed, unlike the cache."""

from __future__ import annotations

import csv
import fcntl
import time
from collections.abc import Mapping
from pathlib import Path

from scenarios.story import ROOT

__all__ = ["RESULTS", "append_row", "new_try", "record", "recorded_as_passed"]

# Not in tests/scenarios: a change there makes memory.py forget what has passed.
RESULTS = ROOT / "tests" / "results"
_TABLE = RESULTS / "scenarios.csv"


def record(scenario: str, commit: str, seconds: float, *, has_passed: bool) -> None:
    """Add its row, or replace it. Other threads and processes may do so at the same time."""
    new = [scenario, "passed" if has_passed else "FAILED", time.strftime("%F"), commit, f"{seconds:.0f}"]
    with _TABLE.open("r+", encoding="utf-8", newline="") as table:
        fcntl.flock(table, fcntl.LOCK_EX)
        head, *rows = csv.reader(table)
        others = [row for row in rows if row and row[0] != scenario]
        table.seek(0)
        csv.writer(table, lineterminator="\n").writerows([head, *sorted([*others, new])])
        table.truncate()


def append_row(path: Path, row: Mapping[str, str]) -> None:
    """Add a run to the table of a random series, which keeps each try. The row has the columns of the table's head."""
    with path.open("r+", encoding="utf-8", newline="") as table:
        fcntl.flock(table, fcntl.LOCK_EX)
        head, *_ = csv.reader(table)
        csv.DictWriter(table, head, lineterminator="\n").writerow(row)


def new_try(name: str) -> str:
    """Return the name for a further try, whose output does not replace that of an earlier one."""
    attempt = 1
    while (ROOT / "tests" / "output" / f"{name}-{attempt}").exists():
        attempt += 1
    return f"{name}-{attempt}"


def recorded_as_passed() -> dict[str, str]:
    """The scenarios that passed the last time, each with its commit."""
    with _TABLE.open(encoding="utf-8", newline="") as table:
        return {row["scenario"]: row["commit"] for row in csv.DictReader(table) if row["result"] == "passed"}
