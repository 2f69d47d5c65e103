"""Starts the container runtime without its corrupted database, and brings the images of kube-system back from another node."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.image_copy import copy_needed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import Part
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

__all__ = ["apply"]


def apply(work: StepBase, step: Step) -> Iterator[Part]:
    """The kubelet is started later in the run. It pulls what else is missing, if the node reaches a registry."""
    args = {key: value for key, value in step.args.items() if key not in ("also", "peers")}
    yield work.outcome(work.pipe("runtime_lib.sh kubelet_lib.sh runtime_database.sh", args), step.title)
    yield from copy_needed(work, step)
