"""Replaces a lost etcd member: removes it, adds it as a learner, starts it without data, and promotes it."""

from __future__ import annotations

from collections.abc import Iterator

from ....model import Step
from ...clients.etcd_args import MEMBER_SCRIPTS
from ...clients.etcd_client import snapshot
from ...runtime.image_transfer import copy_held
from ...step_report import StepResult
from ...work import StepRefused, Work
from ..etcd_plan import ReplaceMemberArgs
from ..restore.etcd_history import same_history
from .etcd_members import EtcdMembers

__all__ = ["apply"]


def apply(work: Work, step: Step[ReplaceMemberArgs]) -> Iterator[StepResult]:
    """Replace the member. Each part checks the current state, so that a run continues after an interrupted one."""
    if why := step.args.get("cannot_join"):  # its learner would keep every other member from being replaced
        raise StepRefused("certificate", f"a new member could not join, because {why}: repair that first")
    etcd = EtcdMembers(work, step.args)

    def own(do: str, **more: str) -> StepResult:
        """Run one action of the member scripts on this node."""
        return work.outcome(work.pipe(MEMBER_SCRIPTS, {**step.args, "do": do, **more}), step.title)

    yield from copy_held(work, step)
    if not etcd.is_promoted():  # one of two voters would not pass the gate, and nothing is to be removed any more
        etcd.gate()
        if history := step.args.get("history"):
            yield same_history(etcd, **history)
        yield own("room", db_size=str(etcd.db_size()))
        yield snapshot(work, step.args)
        yield from etcd.readd()
    yield own("start", **etcd.added())
    yield etcd.promote()
    # Verify before the last part: after a failure, the next run finds the replacement unfinished and verifies again.
    yield etcd.prove()
    yield own("finish")
