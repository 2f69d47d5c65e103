"""The pods that are not ready, for the checks that look for their causes. Pure."""

from __future__ import annotations

from ..._inspect.applications.applications import Pod
from ...model import Cluster, once
from .silence import host_of, silent_nodes

__all__ = ["siblings_of", "unready_pods"]


@once
def unready_pods(cluster: Cluster) -> tuple[Pod, ...]:
    """Return the pods that were read, are not ready and have not ended, on nodes that report.

    A pod that is being deleted ends before its volumes are released, so it counts until it is gone.
    """
    workloads = cluster.applications.workloads if cluster.applications else ()
    read = (pod for workload in workloads for pod in workload.pods)
    pods = (pod for pod in read if pod.deleted or pod.phase not in ("Failed", "Succeeded"))
    return tuple(pod for pod in pods if pod.node and pod.node not in silent_nodes(cluster))


def siblings_of(pod: Pod, cluster: Cluster) -> dict[str, str]:
    """Map the pod, and each unready one of its controller, to its host. Only a few pods of a workload are read."""
    host = host_of(pod.node, cluster)
    others = _by_owner(cluster).get((pod.name.partition("/")[0], pod.owner), {})
    return {pod.name: host.name if host else "", **others}


@once
def _by_owner(cluster: Cluster) -> dict[tuple[str, str], dict[str, str]]:
    found: dict[tuple[str, str], dict[str, str]] = {}
    for node in cluster.nodes:
        for pod in node.kubelet.needs.pods.waiting if node.kubelet else ():
            if pod.owner:
                found.setdefault((pod.name.partition("/")[0], pod.owner), {})[pod.name] = node.name
    return found
