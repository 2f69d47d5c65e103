"""Start the container runtime without its bad records or its corrupted database, and copy lost images from a peer."""

from __future__ import annotations

from collections.abc import Generator, Iterator
from dataclasses import replace

from ..._diagnose.runtime.runtime_data import Corruption, corruption_in
from ..._inspect.runtime.runtime import Crash
from ..._transport.answer import Answer
from ...model import Step
from ..step_report import StepResult
from ..transfer.image_args import DatabaseArgs
from ..work import StepRefused, Work
from .image_transfer import copy_needed, copy_of_pods, load_own, own_images

__all__ = ["apply"]

_SCRIPTS = "runtime_database.sh"
_ROUNDS = 10  # some errors name one record at a time
_LOSS = "runtime.database_corrupted"  # a consent


def apply(work: Work, step: Step[DatabaseArgs]) -> Iterator[StepResult]:
    """Start the runtime without the corrupted data, and restore its images.

    The kubelet is started later in the run. It pulls what else is missing, if the node reaches a registry.
    """
    if step.args.get("records"):
        is_settled = yield from _remove_records(work, step)
        if is_settled:
            return
        step = replace(step, args={**step.args, "records": False})
    with own_images(work, step) as saved:
        yield from _move_databases_away(work, step)
        yield from load_own(work, step, saved)
    yield from copy_needed(work, step)
    yield from copy_of_pods(work, step)


def _remove_records(work: Work, step: Step[DatabaseArgs]) -> Generator[StepResult, None, bool]:
    """Remove records while containerd names further ones. Return False if it has to start with new databases.

    That always needs consent, because the images are still whole.
    """
    for number in range(1, _ROUNDS + 1):
        answer = work.pipe(_SCRIPTS, step.args)
        result = work.outcome(answer, step.title)
        found = corruption_in(Crash("containerd", answer.values.get("crash", "").strip()))
        has_removed = bool(answer.values.get("removed", "").strip())
        if found is None or (has_removed and number == _ROUNDS):
            yield result
            return True
        yield replace(result, failed="")
        if not has_removed:
            break
    if not step.args["shared"]:
        reason = (
            "no record is left that could be removed, and containerd still exits. With new databases, it loses each "
            "image that no other node and no registry has, and the containers that are not those of Kubernetes: "
            "make sure that this node reaches a registry"
        )
        raise StepRefused("no_record", reason, _LOSS)
    return False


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
