"""The runs that changed the nodes, as a table for a terminal. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .._diagnose.common.sizes import human
from .node_ranges import NodeNames
from .terminal import Line, filled, plain

__all__ = ["runs_table"]

_HEADS = ("NODES", "UNDO", "REPAIR")
_STARTED = re.compile(r"(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)\d\dZ-")
_NARROWEST = 30  # columns for the repair; with fewer, it gets lines of its own


def runs_table(by_host: Mapping[str, Sequence[Mapping[str, Any]]], columns: int) -> list[Line]:
    """Render a table of repairs for each run, the oldest first. by_host holds the `runs` that run_info returns."""
    names = NodeNames(by_host)
    runs: dict[str, dict[str, Mapping[str, Any]]] = {}
    for host, found in by_host.items():
        for run in found:
            runs.setdefault(run["run"], {})[host] = run
    if not runs:
        return [Line(line) for line in filled(f"No run has left a journal on {names.short(by_host)}.", columns)]
    tables = {run: _rows(hosts, names) for run, hosts in sorted(runs.items())}
    widths = [max(len(row[n]) for rows in tables.values() for row in (_HEADS, *rows)) for n in (0, 1)]
    lines: list[Line] = []
    for name, rows in tables.items():
        size = human(1024 * sum(run["kib"] for run in runs[name].values()))
        at = _STARTED.match(name)
        started = "started {}-{}-{} {}:{} UTC, ".format(*at.groups()) if at else ""
        lines += [Line(""), *map(Line, filled(f"Run {name}: {started}saved files {size}", columns))]
        lines += [line for row in (_HEADS, *rows) for line in _lines(row, widths, columns)]
    return lines


def _rows(hosts: Mapping[str, Mapping[str, Any]], names: NodeNames) -> list[tuple[str, ...]]:
    """Return one run's rows: the hosts, whether the repair can be undone, and the repair."""
    repairs: dict[tuple[str, str], list[str]] = {}
    for host, run in hosts.items():
        for repair, undo in (run["undo"] or {"no repair": "nothing to undo"}).items():
            repairs.setdefault((undo, repair), []).append(host)
    return [(plain(names.short(on)), *what) for what, on in sorted(repairs.items())]


def _lines(row: Sequence[str], widths: Sequence[int], columns: int) -> Iterator[Line]:
    first = f"  {row[0].ljust(widths[0])}  {row[1].ljust(widths[1])}  "
    if columns - len(first) >= _NARROWEST:
        yield from map(Line, filled(row[2], columns, first, " " * len(first)))
    elif row != _HEADS:
        yield from map(Line, filled(f"{row[0]}: {row[2]} ({row[1]})", columns, "  ", "    "))
