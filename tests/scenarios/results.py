"""The table of docs/scenarios.md: how each scenario last ended in `make test-all`. Unlike the cache, it outlives a machine."""

from __future__ import annotations

import fcntl
import re
import time

from scenarios.story import ROOT

__all__ = ["record", "recorded_as_passed"]

_TABLE = ROOT / "docs" / "scenarios.md"
_ROW = re.compile(r"^\| `([\w-]+)` \| (\w+) \|.*\n", re.MULTILINE)


def record(scenario: str, commit: str, seconds: float, *, has_passed: bool) -> None:
    """Add its row, or replace it. Other threads and processes may do so at the same time."""
    cells = (f"`{scenario}`", "passed" if has_passed else "FAILED", time.strftime("%F"), commit, f"{seconds:.0f}")
    with _TABLE.open("r+", encoding="utf-8") as table:
        fcntl.flock(table, fcntl.LOCK_EX)
        text = table.read()
        rows = {row[1]: row[0] for row in _ROW.finditer(text)} | {scenario: f"| {' | '.join(cells)} |\n"}
        table.seek(0)
        table.write(_ROW.sub("", text) + "".join(rows[name] for name in sorted(rows)))
        table.truncate()


def recorded_as_passed() -> set[str]:
    """The scenarios that passed the last time, on whichever commit."""
    return {name for name, result in _ROW.findall(_TABLE.read_text(encoding="utf-8")) if result == "passed"}
