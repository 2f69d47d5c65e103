"""How many certificates expire when, as columns, and those that expire first. Pure."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from ..calendar.calendar import Row
from ..node_ranges import NodeNames

__all__ = ["Column", "Expiries", "expiries"]

# Each column's upper limit in days, and its label.
_COLUMNS = ((-1, "expired"), (7, "7 days"), (30, "30 days"), (90, "90 days"), (180, "180 days"), (366, "1 year"))
_LATER = "later"
_FIRST = 12  # rows in the table of the next expiries


@dataclass(frozen=True)
class Column:
    """A bar of the chart: the certificates that expire within its period, and not in an earlier one."""

    label: str
    count: int
    # Percent of the highest.
    height: float


@dataclass(frozen=True)
class Expiries:
    """The expiry chart and table of the certificates that the cluster relies on."""

    columns: tuple[Column, ...]
    # name, nodes, when, who renews it.
    first: tuple[tuple[str, str, str, str], ...]
    unreadable: int


def expiries(rows: Collection[Row], names: NodeNames) -> Expiries:
    """Summarise the calendar's rows that the cluster relies on: counts per period, and the first to expire."""
    known = [row for row in rows if row.relied_on and row.days_left is not None]
    counts = dict.fromkeys([label for __, label in _COLUMNS] + [_LATER], 0)
    for row in known:
        days = row.days_left or 0
        counts[next((label for most, label in _COLUMNS if days <= most), _LATER)] += 1
    highest = max(counts.values(), default=0) or 1
    same: dict[tuple[str, str, str], list[str]] = {}
    for row in sorted(known, key=lambda row: row.days_left or 0):
        ends = f"{row.not_after:%Y-%m-%d}" if row.not_after else ""
        same.setdefault((row.name, ends, row.renewed_by), []).append(row.node)
    return Expiries(
        tuple(Column(label, count, round(100 * count / highest, 1)) for label, count in counts.items()),
        tuple((name, names.short(hosts), ends, who) for (name, ends, who), hosts in list(same.items())[:_FIRST]),
        sum(row.relied_on and row.days_left is None for row in rows),
    )
