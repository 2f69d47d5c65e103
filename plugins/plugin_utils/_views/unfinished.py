"""Repairs that were interrupted when their finding had already disappeared (kr_mark_unfinished in _sh/lib.sh). Pure."""

from __future__ import annotations

from collections.abc import Collection

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.host import Unfinished
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

__all__ = ["OF_ADDONS", "OF_IMAGES", "unfinished"]

OF_IMAGES = ("images",)
OF_ADDONS = {
    "coredns": "CoreDNS may have the default settings of kubeadm",
    "kube-proxy": "kube-proxy may have the default settings of kubeadm",
    "proxy-pods": "the pods of kube-proxy may still use the earlier API server",
}


def unfinished(node: Node, cluster: Cluster, names: Collection[str]) -> list[Unfinished]:
    """Those with these names, the newest first. A run that has the lock is still at work."""
    marks = node.host.unfinished if node.host is not None else ()
    running = cluster.locked_by.run if cluster.locked_by is not None else ""
    found = (each for each in marks if each.name in names and each.run != running)
    return sorted(found, key=lambda each: each.run, reverse=True)
