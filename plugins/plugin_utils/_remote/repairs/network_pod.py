"""Replaces the pod of the network plugin on a node, through the API server of a control plane node."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.pod_replacement import Replacer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.work import Work
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import Part
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

__all__ = ["apply"]


def apply(work: Work, step: Step) -> Iterator[Part]:
    """On the node itself, only a backup is made."""
    yield work.outcome(work.pipe("network_keep.sh", {}, 60), step.title)
    yield from Replacer(work, step.args, step.args["master"]).replace_all()
