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
    """Ask the witness if one is needed, and then set the controller's time, which is taken as late as possible."""
    if step.args["skew"]:
        answer = work.pipe("clock_witness.sh", {**step.args, "now": round(time.time())}, at=step.args["asked"])
        part = work.outcome(answer, step.title)
        yield part
        if part.failed:
            return
    yield work.outcome(work.pipe("clock_set.sh", {**step.args, "now": round(time.time())}), step.title)
