"""Ends the trials that a run has left open."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..step_report import StepResult
from ..work import Work
from .trial_close_plan import CloseArgs
from .trial_end import end_trial

__all__ = ["apply"]


def apply(work: Work, step: Step[CloseArgs]) -> Iterator[StepResult]:
    """End one trial after the other."""
    for run, name in step.args["trials"]:
        yield from end_trial(work, step, run, name, may_take_back=step.args["may_take_back"])
