"""Start the container runtime without its corrupted database, and copy the images of kube-system from a peer."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ..._diagnose.runtime.runtime_data import Corruption, corruption_in
from ..._inspect.runtime.runtime import Crash
from ..._transport.answer import Answer
from ...model import Step
from ..step_report import StepResult
from ..transfer.image_args import DatabaseArgs
from ..work import Work
from .image_transfer import copy_needed, load_own, own_images

__all__ = ["apply"]

_SCRIPTS = "runtime_database.sh"


def apply(work: Work, step: Step[DatabaseArgs]) -> Iterator[StepResult]:
    """Start the runtime without the corrupted data, and restore its images.

    The kubelet is started later in the run. It pulls what else is missing, if the node reaches a registry.
    """
    with own_images(work, step) as saved:
        yield from _move_databases_away(work, step)
        yield from load_own(work, step, saved)
    yield from copy_needed(work, step)


def _move_databases_away(work: Work, step: Step[DatabaseArgs]) -> Iterator[StepResult]:
    """Move corrupted databases away, one after the other, until the runtime starts."""
    args = step.args
    moved = {args["part"]}
    answer = work.pipe(_SCRIPTS, args)
    # Docker reads its databases one after the other, so that a second corrupted one only shows now.
    while (found := _next_corruption(answer, step)) and found.part not in moved:
        yield replace(work.outcome(answer, step.title), failed="")
        moved.add(found.part)
        answer = work.pipe(_SCRIPTS, {**args, "daemon": "docker", "root": args["docker_root"], "part": found.part})
    yield work.outcome(answer, step.title)


def _next_corruption(answer: Answer, step: Step[DatabaseArgs]) -> Corruption | None:
    """Return Docker's next corrupted database, or None. As in the plan, its image list needs a peer or consent."""
    found = (
        corruption_in(Crash("docker", answer.values.get("crash", "").strip()))
        if step.args["unit"] == "docker"
        else None
    )
    return found if found and ("image" not in found.part or step.args["supplied"] or step.args["shared"]) else None
