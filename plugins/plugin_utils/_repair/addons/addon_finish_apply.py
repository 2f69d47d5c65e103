"""Finishes an interrupted repair of CoreDNS or kube-proxy."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..primitives.replace_pods.pod_replacement import Replacer
from ..step_report import StepResult
from ..work import Work
from .addons_plan import FinishArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[FinishArgs]) -> Iterator[StepResult]:
    """Put the objects back first, so that new pods of kube-proxy read them."""
    yield work.outcome(work.pipe("addon_finish.sh", step.args), step.title)
    if "replaces" in step.args:
        yield from Replacer(work, step.args).replace_all(step.args["replaces"])
        yield work.outcome(work.pipe("mark.sh", {"finished": step.args["pod_marks"]}), step.title)
