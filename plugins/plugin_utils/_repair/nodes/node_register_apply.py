"""Lets a kubelet register its node again, after an API server has confirmed that the Node object is gone."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..step_report import StepResult
from ..work import Work
from .nodes_plan import RegisterArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[RegisterArgs]) -> Iterator[StepResult]:
    """Confirm that the Node object is gone, then restart the kubelet. A master asks: workers lack admin rights."""
    args = step.args
    asked = work.pipe("node_absent.sh", args["absent"], at=args["asker"])
    confirmed = work.outcome(asked, step.title)
    yield confirmed
    if confirmed.failed:
        return
    restarted = work.outcome(work.pipe("kubelet_again.sh", args), step.title)
    yield restarted
    if (marks := args.get("marks")) and not restarted.failed:
        yield work.outcome(work.pipe("node_mark.sh", marks), step.title)
