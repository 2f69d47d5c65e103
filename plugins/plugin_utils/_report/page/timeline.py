"""Lay out the chart that shows when each step ran on which node, and what was waited for. Pure."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime

from ..._repair.step_report import StepReport, Wait
from ..progress import layer_of

__all__ = ["Bar", "Row", "Timeline", "timeline"]

_MOST = 60  # nodes in the drawing: those of the longest steps
_MARKS = (1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600)  # possible seconds between two axis ticks


@dataclass(frozen=True)
class Bar:
    """One step or wait. `left` and `width` are percentages of the chart's width."""

    left: float
    width: float
    # The step's layer, or "wait".
    layer: str
    text: str
    seconds: float
    failed: bool = False


@dataclass(frozen=True)
class Row:
    """The bars of one node."""

    host: str
    bars: tuple[Bar, ...]


@dataclass(frozen=True)
class Timeline:
    """The chart of a whole run."""

    seconds: float
    # The axis ticks: position, and time since the first step.
    marks: tuple[tuple[float, str], ...]
    rows: tuple[Row, ...]
    # The number of nodes that are not in the chart.
    left_out: int

    @property
    def layers(self) -> tuple[str, ...]:
        """Return the layers that appear in the chart, for its legend."""
        return tuple(dict.fromkeys(each.layer for row in self.rows for each in row.bars if each.layer))


def timeline(done: Collection[StepReport], waits: Collection[Wait]) -> Timeline | None:
    """Lay out the steps and waits as a chart, or return None if no timed step ran."""
    events = [
        (step.host, step.began, step.ended, layer_of(step.kind), f"{step.state}: {step.title}", step.undone)
        for step in done
        if step.began and step.ended and step.state != "would"
    ]
    if not events:
        return None
    events += [(wait.host, wait.began, wait.ended, "wait", wait.text, False) for wait in waits]
    first, last = min(event[1] for event in events), max(event[2] for event in events)
    whole = max((last - first).total_seconds(), 1.0)

    def place(moment: datetime) -> float:
        """Return the moment's position on the time axis, in percent."""
        return round(100 * (moment - first).total_seconds() / whole, 2)

    hosts: dict[str, list[Bar]] = {}
    for host, began, ended, layer, text, failed in sorted(events, key=lambda event: event[1]):
        width = max(round(place(ended) - place(began), 2), 0.4)
        drawn = Bar(min(place(began), 100 - width), width, layer, text, (ended - began).total_seconds(), failed)
        hosts.setdefault(host, []).append(drawn)
    shown = set(sorted(hosts, key=lambda host: -max(each.seconds for each in hosts[host]))[:_MOST])
    rows = tuple(Row(host, tuple(bars)) for host, bars in hosts.items() if host in shown)
    return Timeline(whole, _marks(whole), rows, len(hosts) - len(rows))


def _marks(whole: float) -> tuple[tuple[float, str], ...]:
    """Return the ticks of a time axis of that many seconds: the position in percent and an "m:ss" label."""
    apart = next((each for each in _MARKS if whole / each <= 8), _MARKS[-1])
    return tuple(
        (round(100 * at / whole, 2), f"{at // 60}:{at % 60:02}") for at in range(0, int(whole * 0.96) + 1, apart)
    )
