"""Repairs the kubelet's probes of kube-apiserver, in the manifest and in kubeadm's configuration."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..rbac.kubeadm_stored import keep_apiserver_flags
from ..step_report import StepResult
from ..work import Work
from .health_probes_plan import ProbesArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[ProbesArgs]) -> Iterator[StepResult]:
    """Change the node's manifest and, once its API server is ready again, the ConfigMap kubeadm-config."""
    args, kubeadm = step.args, step.args["kubeadm"]
    yield work.outcome(work.pipe("apiserver_manifest.sh", args), step.title)
    if kubeadm["remove"] or kubeadm["add"]:
        volume = ("authentication-config", kubeadm["mount"])
        yield keep_apiserver_flags(work, args, step.title, tuple(kubeadm["remove"]), dict(kubeadm["add"]), volume)
    yield StepResult.leaving(*args["to_do"])
