"""Give a node the images that it lacks, and restore those that are damaged there."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import chain

from ..._diagnose.runtime.runtime_data import PAUSE
from ...model import Step
from ..pods.pod_needs_plan import ImageCopyArgs
from ..runtime.image_transfer import BY_HAND, copy_image, copy_needed, listed, restore, try_pause_image
from ..step_report import StepResult
from ..transfer.image_args import ImageArgs
from ..work import StepRefused, Work

__all__ = ["apply"]


def apply(work: Work, step: Step[ImageCopyArgs]) -> Iterator[StepResult]:
    """Copy the damaged and missing images, then restart the kubelet, which would wait up to five minutes to retry.

    An image that cannot be copied is only refused at the end: other pods need the other images.
    """
    copied, refusals = False, list[StepRefused]()
    if step.args.get("keeps_kubelet"):  # for the next boot
        yield from (copy_image(work, step, image, is_only=True) for image in step.args["images"])
        return
    for part in chain(_copy_named(work, step, refusals), copy_needed(work, step)):
        copied = copied or part.changed
        yield part
    if copied:
        yield work.outcome(work.pipe("kubelet_again.sh", {"healthz": step.args["healthz"]}), step.title)
    elif not (step.args["images"] or step.args["damaged"] or listed(work, step, "pause")):
        raise StepRefused("no_image", f"no other node has a pause image: {BY_HAND}")
    if refusals:
        raise StepRefused(refusals[0].code, "; ".join(map(str, refusals)))


def _copy_named(work: Work, step: Step[ImageCopyArgs], refusals: list[StepRefused]) -> Iterator[StepResult]:
    """Copy the images that the findings name, and add a refusal for each one that cannot be copied."""
    for image in dict.fromkeys((*step.args["damaged"], *step.args["images"])):
        is_damaged = image in step.args["damaged"]
        try:
            if image == PAUSE:
                yield from _replace_pause(work, step)
            else:
                yield from restore(work, step, image) if is_damaged else [copy_image(work, step, image)]
        except StepRefused as refusal:
            if image == PAUSE or "/pause" in image:  # without that one, no pod starts
                raise
            refusals.append(refusal)


def _replace_pause(work: Work, step: Step[ImageArgs]) -> Iterator[StepResult]:
    """Replace the pause images that do not run. Refuse only if none was replaced: no peer may have an old one."""
    broken = [
        image for image in listed(work, step, "pause") if not try_pause_image(work, step, image).values.get("runs")
    ]
    refusals = []
    for image in broken:
        try:
            yield from restore(work, step, image)
        except StepRefused as refusal:
            refusals.append(refusal)
    if len(refusals) == len(broken):
        raise refusals[-1] if refusals else StepRefused("no_pause", "no pause image was found that does not run")
