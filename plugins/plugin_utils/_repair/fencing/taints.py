"""Frees the pods and volumes of silent nodes, one node after the other."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..step_report import StepResult
from ..work import Work
from .fencing import FenceArgs

__all__ = ["taint_nodes"]


def taint_nodes(work: Work, step: Step[FenceArgs]) -> Iterator[StepResult]:
    """Taint each node, unless it shows a sign of life by now."""
    for fence in step.args["fences"]:
        yield work.outcome(work.pipe("node_fence.sh", {**step.args, **fence}, 420), step.title)
