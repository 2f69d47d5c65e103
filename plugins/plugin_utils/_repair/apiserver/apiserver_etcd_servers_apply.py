"""Removes etcd members that will not come back from kube-apiserver's manifest and from kubeadm-config."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..rbac.kubeadm_stored import edit_stored
from ..step_report import StepResult
from ..work import Work
from .etcd_servers_plan import ServersArgs, without_servers

__all__ = ["apply"]


def apply(work: Work, step: Step[ServersArgs]) -> Iterator[StepResult]:
    """Change the node's manifest and, once its API server is ready again, the ConfigMap kubeadm-config."""

    def edit(old: str) -> str:
        new = without_servers(old, step.args["gone"])
        return "" if new == old else new

    yield work.outcome(work.pipe("apiserver_manifest.sh", step.args), step.title)
    why = " in the same way, so that the next kubeadm upgrade keeps it"
    yield edit_stored(work, {**step.args, "why": why}, step.title, "ClusterConfiguration", edit)
