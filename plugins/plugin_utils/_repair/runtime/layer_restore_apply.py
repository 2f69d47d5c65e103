"""Restore the damaged images of applications, in the same way as those of the control plane."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..step_report import StepResult
from ..work import StepRefused, Work
from .image_transfer import restore
from .layer_restore_plan import LayerArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[LayerArgs]) -> Iterator[StepResult]:
    """Restore each image, then restart the kubelet. An image without a copy is only refused at the end."""
    is_changed, refusals = False, list[str]()
    for image in step.args["damaged"]:
        try:
            for part in restore(work, step, image, is_own=True, may_replace=image in step.args["lost"]):
                is_changed = is_changed or part.changed
                yield part
        except StepRefused as refusal:
            refusals.append(str(refusal))
    if is_changed:
        yield work.outcome(work.pipe("kubelet_again.sh", {"healthz": step.args["healthz"]}), step.title)
    if refusals:
        raise StepRefused("no_image", "; ".join(refusals))
