"""Delete stale VolumeAttachments, each right after its node has shown that it does not use the volume."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.volumes.volume_state import parse
from ...model import Step
from ..step_report import StepResult
from ..work import StepRefused, Work
from .volumes_plan import AttachArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[AttachArgs]) -> Iterator[StepResult]:
    """Refuse a volume that the node has begun to use: a detach would take its device away."""
    for stale in step.args["stale"]:
        question = {**step.args, "volumes": [f"{stale['volume']} {stale['digest']}"], "drivers": []}
        if stale["volume"] not in parse((), work.pipe("volume_state.sh", question, 30).rest).free:
            raise StepRefused("in_use", f"{step.host} may use {stale['volume']} now, so it stays attached")
        yield work.outcome(work.pipe("volume_attach.sh", {**step.args, **stale}, at=step.args["master"]), step.title)
