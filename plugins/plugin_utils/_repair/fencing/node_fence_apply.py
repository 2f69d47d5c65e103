"""Applies node_fence."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..step_report import StepResult
from ..work import Work
from .fencing import FenceArgs
from .taints import taint_nodes

__all__ = ["apply"]


def apply(work: Work, step: Step[FenceArgs]) -> Iterator[StepResult]:
    """Free the pods and volumes of the silent nodes."""
    yield from taint_nodes(work, step)
