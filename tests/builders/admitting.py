"""Nodes whose pods were read for the gate of kubelets."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.admission import (
    Admission,
    BoundPod,
    LocalPod,
    Objects,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

__all__ = ["NOTEBOOK", "RELABELLED", "UNTESTED", "admission_of", "with_admission"]

NOTEBOOK = BoundPod("1-a", "research/notebook", phase="Running", selector={"pool": "fast"})


def admission_of(*pods: BoundPod, **node) -> Admission:
    """These pods run, each with an emptyDir. node: the fields of its Node."""
    local = tuple(LocalPod(pod.uid, pod.name, is_running=True, has_empty_dir=True) for pod in pods)
    return Admission(pods=local, objects=Objects("w1", pods=pods, **node))


def with_admission(cluster: Cluster, admission: Admission, *hosts: str) -> Cluster:
    """The cluster after that was read on these hosts, by default on w1."""
    nodes = (replace(node, admission=admission) if node.name in (hosts or ("w1",)) else node for node in cluster.nodes)
    return replace(cluster, nodes=tuple(nodes))


RELABELLED = admission_of(NOTEBOOK, labels={"pool": "ssd"})
UNTESTED = replace(RELABELLED, objects=None, objects_unread="no API server is running")
