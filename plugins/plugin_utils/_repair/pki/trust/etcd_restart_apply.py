"""Restarts one etcd member, and keeps the quorum."""

from __future__ import annotations

from collections.abc import Iterator

from ....model import Step
from ...guards.etcd_quorum import await_member, keeps_quorum
from ...guards.quorum_args import QuorumArgs
from ...step_report import StepResult
from ...work import Work

__all__ = ["apply"]


def apply(work: Work, step: Step[QuorumArgs]) -> Iterator[StepResult]:
    """Restart the etcd member and, if there was a quorum before, wait until it serves again."""
    quorum = step.args["quorum"]
    is_awaited = keeps_quorum(work, quorum)
    yield work.outcome(work.pipe("component_restart.sh", step.args), step.title)
    if is_awaited:
        await_member(work, quorum)
