"""Writes the manifests of a master that has lost /etc/kubernetes."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.etcd import wal_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.etcd_gateway import coded
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.archived import archived
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.work import Work
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import Part
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

__all__ = ["apply"]


def apply(work: Work, step: Step) -> Iterator[Part]:
    """Write each manifest in the order of the plan. One without a text comes from the backup."""
    for each in step.args["manifests"]:
        text = each["text"] or archived(work, step.host, each["path"]).decode()
        wal = wal_of(text) if "--initial-advertise-peer-urls" in text else ""
        args = {"path": each["path"], "content": coded(text), "wal": wal, "peer": step.args["source"]}
        yield work.outcome(work.pipe("manifest_restore.sh", {**args, "size": 0, "guessed": True}), step.title)
