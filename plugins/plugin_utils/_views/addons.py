"""The add-ons that all pods need, and when they should be ready. Pure."""

from __future__ import annotations

from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

__all__ = ["ESSENTIAL", "awaited", "has_run_long"]

_STARTING = 300  # seconds in which pods may still be starting: the kubelet's maximum back-off
ESSENTIAL = {
    "coredns": "pods cannot resolve names",
    "kube-dns": "pods cannot resolve names",
    "kube-proxy": "services cannot be reached",
}


def has_run_long(cluster: Cluster) -> bool:
    """Whether every API server has been running for long enough that the pods of add-ons should be ready."""
    apis = [n.apiserver for n in cluster.masters if n.apiserver is not None]
    return all(api.started and api.now - api.started > _STARTING for api in apis)


def awaited(cluster: Cluster) -> list[str]:
    """API paths of the essential add-ons that a run waits for after its repairs: otherwise it would report them while they start."""
    if not has_run_long(cluster) or not all(node.reachable for node in cluster.nodes):
        return []
    workloads = (each for n in cluster.masters if n.controllers is not None for each in n.controllers.workloads or ())
    paths = {f"{each.kind.lower()}s/{each.name}" for each in workloads if each.wanted and each.name in ESSENTIAL}
    return [f"/apis/apps/v1/namespaces/kube-system/{path}" for path in sorted(paths)]
