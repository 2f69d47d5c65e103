"""Copies missing programs of the network plugin from other nodes with the same processor."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.node_files import agreed, copied
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.work import Work
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import Part
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

__all__ = ["apply"]


def apply(work: Work, step: Step) -> Iterator[Part]:
    """One after the other. All sources are known before the first is copied."""
    machine = work.pipe("file_copy.sh", {"do": "seen", "path": "/bin/sh"}, 60).values.get("meta", "").rpartition(" ")[2]
    sources = [agreed(work, path, step.args["peers"], machine) for path in step.args["paths"]]
    for source in sources:
        yield copied(work, source, source.path, step.title)
