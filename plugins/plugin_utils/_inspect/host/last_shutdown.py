"""What a node knows about the deliberate stop before its boot."""

from __future__ import annotations

import json
from dataclasses import dataclass

from ...codec import from_plain
from ..records import Section
from ..shutdown import Record

__all__ = ["LastShutdown", "parse"]

_LINGER = 600  # seconds for which a pod may have outlived the last step of the shutdown


@dataclass(frozen=True)
class LastShutdown:
    """A node's record of the last shutdown."""

    record: Record
    # What did not stop cleanly.
    problems: tuple[str, ...] = ()
    # A pod has logged between that shutdown and this boot, so the cluster has been started before.
    is_over: bool = False


def parse(section: Section, booted: float) -> LastShutdown | None:
    """Return the record, or None if there is none that this release can read. No verdict depends on having it."""
    try:
        record = from_plain(Record, json.loads(section.value("shutdown")))
    except (ValueError, TypeError, KeyError, AttributeError):
        return None
    if record.format != Record.format:
        return None
    ended = max(_times(section, "shutdown_ended"), default=record.began.timestamp())
    steps = (line.partition(" problem ") for line in section.text("shutdown_problems").splitlines())
    return LastShutdown(
        record,
        tuple(problem for __, __, problem in steps if problem),
        any(ended + _LINGER < written < booted for written in _times(section, "pod_logs")),
    )


def _times(section: Section, name: str) -> list[int]:
    """Return the times that stat has printed, even if it has missed a file."""
    output = section.outputs.get(name)
    return [int(line) for line in output.text.splitlines() if line.isdigit()] if output else []
