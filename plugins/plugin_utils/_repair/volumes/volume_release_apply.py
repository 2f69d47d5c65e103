"""Release the stuck volumes of a node, and replace the pods that still have a dead mount."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..primitives.replace_pods.pod_replacement import Replacer
from ..step_report import StepResult
from ..work import Work
from .volumes_plan import ReleaseArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[ReleaseArgs]) -> Iterator[StepResult]:
    """Replace no pod unless the node was changed."""
    released = work.outcome(work.pipe("volume_release.sh", step.args), step.title)
    yield released
    if released.changed and "replaces" in step.args:
        yield from Replacer(work, step.args, step.args["master"]).replace_all(step.args["replaces"])
