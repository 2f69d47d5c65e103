"""Through which control plane nodes the objects of the cluster can be read. Pure."""

from __future__ import annotations

from ..model import Cluster, Node, once
from .etcd.etcd_membership import runs_alone

__all__ = ["disregarded", "witnesses"]


@once
def disregarded(cluster: Cluster) -> dict[str, str]:
    """By reachable node, why its answers do not count. An emptied first one shows a cluster that lacks all objects."""
    alone = (node for node in cluster.masters if node.reachable and runs_alone(node, cluster))
    return {node.name: "its etcd member runs as a cluster of its own" for node in alone}


@once
def witnesses(cluster: Cluster) -> tuple[Node, ...]:
    """The other reachable ones."""
    return tuple(node for node in cluster.masters if node.reachable and node.name not in disregarded(cluster))
