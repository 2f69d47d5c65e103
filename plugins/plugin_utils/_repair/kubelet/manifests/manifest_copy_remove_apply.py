"""Moves copies of the manifests of the control plane out of the manifests directory."""

from __future__ import annotations

from collections.abc import Iterator

from ....model import Step
from ...guards.etcd_quorum import keeps_quorum
from ...step_report import StepResult
from ...work import Work
from .manifest_copy_plan import ShadowArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[ShadowArgs]) -> Iterator[StepResult]:
    """Move the copies away for one component after the other, etcd first."""
    for each in step.args["pods"]:
        args = {**step.args, **each}
        if each["component"] == "etcd" and not keeps_quorum(work, each["quorum"]):
            args["voter"] = ""
        yield work.outcome(work.pipe("manifest_copy_remove.sh", args), step.title)
