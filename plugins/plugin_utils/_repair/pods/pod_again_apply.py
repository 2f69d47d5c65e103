"""Make failed pods again, one at a time."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..step_report import StepResult
from ..work import StepRefused, Work
from .pod_again_plan import PodAgainArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[PodAgainArgs]) -> Iterator[StepResult]:
    """Go on after a pod that is refused, and refuse at the end. Stop after one that was deleted and not made."""
    marked = [{"pod": name, "mark": mark} for name, mark in step.args["marks"].items()]
    failed = [{"pod": name, "uid": uid} for name, uid in step.args["uids"].items()]
    refusals = []
    for which in (*marked, *failed):
        try:
            yield work.outcome(work.pipe("pod_again.sh", {**step.args, **which}), step.title)
        except StepRefused as refusal:
            refusals.append(refusal)
    if refusals:
        raise StepRefused(refusals[0].code, "; ".join(map(str, refusals)))
