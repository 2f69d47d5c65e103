"""Set the clock of a node."""

from __future__ import annotations

import time
from collections.abc import Iterator

from ...model import Step
from ..step_report import Part
from ..work import Work
from .clock_set_plan import ClockArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[ClockArgs]) -> Iterator[Part]:
    """Run the script with the controller's time, which is taken as late as possible."""
    yield work.outcome(work.pipe("clock_set.sh", {**step.args, "now": round(time.time())}), step.title)
