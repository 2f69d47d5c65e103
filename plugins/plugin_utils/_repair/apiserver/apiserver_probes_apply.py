"""Repairs the kubelet's probes of kube-apiserver, in the manifest and in kubeadm's configuration."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..kubelet.manifests.manifest_edit import ManifestError, edit_cluster_configuration
from ..rbac.kubeadm_stored import edit_stored
from ..step_report import Part
from ..work import Work
from .health_probes_plan import KubeadmChange, ProbesArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[ProbesArgs]) -> Iterator[Part]:
    """Change the node's manifest and, once its API server is ready again, the ConfigMap kubeadm-config."""
    args, kubeadm = step.args, step.args["kubeadm"]
    yield work.outcome(work.pipe("api.sh apiserver_manifest.sh", args), step.title)
    if kubeadm["remove"] or kubeadm["add"]:
        yield _update_kubeadm(work, args, kubeadm, step.title)


def _update_kubeadm(work: Work, args: ProbesArgs, kubeadm: KubeadmChange, title: str) -> Part:
    """Make the same change to the ClusterConfiguration in kubeadm-config, so that an upgrade keeps it."""

    def edit(old: str) -> str:
        new = edit_cluster_configuration(old, tuple(kubeadm["remove"]), dict(kubeadm["add"]), kubeadm["mount"])
        return "" if new == edit_cluster_configuration(old) else new

    why = " in the same way, so that the next kubeadm upgrade keeps it"
    try:
        return edit_stored(work, {**args, "why": why}, title, "ClusterConfiguration", edit)
    except ManifestError as error:
        return Part(lines=(f"the ClusterConfiguration in kubeadm-config was not changed: {error}",))
