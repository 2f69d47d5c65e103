"""Removes entries without a host from the etcd member list."""

from __future__ import annotations

from collections.abc import Iterator

from ....model import Step
from ...clients.etcd_args import MemberArgs
from ...step_report import StepResult
from ...work import Work
from .etcd_members import EtcdMembers

__all__ = ["apply"]


def apply(work: Work, step: Step[MemberArgs]) -> Iterator[StepResult]:
    """Remove the stale entries through the step's peer."""
    yield from EtcdMembers(work, step.args).remove_stale()
