"""Copies damaged files of systemd units from the other nodes."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.node_files import agreed, copied
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import Part
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

__all__ = ["apply"]


def apply(work: StepBase, step: Step) -> Iterator[Part]:
    """They are encrypted on the way, because a drop-in may have the password of a proxy."""
    sources = [agreed(work, path, step.args["peers"]) for path in step.args["paths"]]
    if step.args["useless"]:  # first: with whole files, the next run would not know that it runs without its flags
        yield work.outcome(work.pipe("kubelet_lib.sh kubelet_stop.sh", {}), step.title)
    for source in sources:
        yield copied(work, source, source.path, step.title, secret=True, cut=source.path in step.args["cut"])
