"""Set the clock of a node."""

from __future__ import annotations

import time
from collections.abc import Iterator

from ...model import Step
from ..step_report import StepResult
from ..work import Work
from .clock_set_plan import ClockArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[ClockArgs]) -> Iterator[StepResult]:
    """Ask a time server if that is needed, and then set the controller's time, which is taken as late as possible."""
    # The node itself is asked in any case, because only it can tell whether its clock is synchronized.
    asked = {step.host: "", step.args["asked"]: step.args["doubt"]}
    for host, doubt in asked.items():
        answer = work.pipe("clock_witness.sh", {**step.args, "doubt": doubt, "now": round(time.time())}, at=host)
        yield (part := work.outcome(answer, step.title))
        if part.failed:
            return
    yield work.outcome(work.pipe("clock_set.sh", {**step.args, "now": round(time.time())}), step.title)
