"""Removes etcd members that will not come back from the flags of kube-apiserver, in the manifest and in kubeadm's configuration."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.kubeadm_stored import edit_stored
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.work import Work
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.etcd_servers import without_servers
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import Part
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

__all__ = ["apply"]


def apply(work: Work, step: Step) -> Iterator[Part]:
    """First the manifest of this node; once its API server is ready again, the ConfigMap kubeadm-config."""

    def edit(old: str) -> str:
        new = without_servers(old, step.args["gone"])
        return "" if new == old else new

    yield work.outcome(work.pipe("api.sh apiserver_manifest.sh", step.args), step.title)
    why = " in the same way, so that the next kubeadm upgrade keeps it"
    yield edit_stored(work, {**step.args, "why": why}, step.title, "ClusterConfiguration", edit)
