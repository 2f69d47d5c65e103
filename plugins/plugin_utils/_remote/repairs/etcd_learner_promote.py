"""Promotes an etcd learner to a voting member."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.etcd_members import EtcdMembers
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.work import Work
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import Part
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

__all__ = ["apply"]


def apply(work: Work, step: Step) -> Iterator[Part]:
    """Through the step's peer."""
    yield EtcdMembers(work, step.args).promote()
