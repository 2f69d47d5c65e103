"""Parse the sections pod_runs and pod_logs."""

from __future__ import annotations

import re
from datetime import datetime, timezone

from ..records import Section
from ..text.logs import Line, lines
from .applications import Boot, NodeRuns

__all__ = ["parse", "parse_logs"]

_TIME = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d")


def parse(section: Section | str) -> NodeRuns:
    """Parse the section pod_runs. A text is the reason why there is none."""
    if isinstance(section, str):
        return NodeRuns(unread=section)
    rows = re.findall(r"(?m)^(\S+/\S+)((?: \d+)+)$", section.text("starts"))
    starts = {name: tuple(map(int, times.split())) for name, times in rows}
    alive = max(map(int, re.findall(r"(?m)^\d+$", section.text("alive"))), default=0)
    return NodeRuns(boots=_boots(section, alive), starts=starts)


def parse_logs(section: Section | str) -> dict[str, tuple[Line, ...]]:
    """Parse the section pod_logs into the value of NodeRuns.words."""
    if isinstance(section, str):
        return {}
    return {name: said for name, output in section.outputs.items() if (said := lines(output.text))}


def _boots(section: Section, alive: int) -> tuple[Boot, ...]:
    """Return the boots of the journal. The last one is that of the running systemd."""
    if not (booted := section.number("booted")):
        return ()
    spans = [[_utc(time) for time in _TIME.findall(line)] for line in section.all("boot")]
    earlier = [span for span in spans if len(span) == 2 and span[1] < booted]
    ends = [0, *(span[1] for span in earlier)]
    return (*(Boot(span[0], end) for span, end in zip(earlier, ends, strict=False)), Boot(booted, max(alive, ends[-1])))


def _utc(text: str) -> int:
    return int(datetime.fromisoformat(text).replace(tzinfo=timezone.utc).timestamp())
