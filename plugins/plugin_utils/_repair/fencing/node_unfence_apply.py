"""Removes the out-of-service taint that a run has set."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..step_report import StepResult
from ..work import Work
from .fencing_plan import UnfenceArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[UnfenceArgs]) -> Iterator[StepResult]:
    """Remove the taint through a master, because a kubelet may not change its taints."""
    yield work.outcome(work.pipe("node_unfence.sh", step.args["taint"], at=step.args["asker"]), step.title)
