"""Choose the control plane nodes whose view of the cluster's objects can be trusted. Pure."""

from __future__ import annotations

from ...model import Cluster, Node, once
from .etcd_membership import runs_alone

__all__ = ["disregarded", "witnesses"]


@once
def disregarded(cluster: Cluster) -> dict[str, str]:
    """Map each reachable master whose API answers do not count to the reason.

    A master whose etcd restarted empty, as a cluster of its own, reports every object as missing.
    """
    alone = (node for node in cluster.masters if node.reachable and runs_alone(node, cluster))
    return {node.name: "its etcd member runs as a cluster of its own" for node in alone}


@once
def witnesses(cluster: Cluster) -> tuple[Node, ...]:
    """Return the reachable masters whose API answers count."""
    return tuple(node for node in cluster.masters if node.reachable and node.name not in disregarded(cluster))
