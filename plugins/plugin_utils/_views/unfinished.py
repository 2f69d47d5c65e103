"""Repairs that were interrupted when their finding had already disappeared (kr_mark_unfinished in _scripts/lib.sh). Pure."""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import dataclass

from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

__all__ = ["OF_ADDONS", "OF_IMAGES", "Unfinished", "unfinished"]

OF_IMAGES = ("images",)
OF_ADDONS = {
    "coredns": "CoreDNS may have the default settings of kubeadm",
    "kube-proxy": "kube-proxy may have the default settings of kubeadm",
    "proxy-pods": "the pods of kube-proxy may still use the earlier API server",
}
_MARK = re.compile(r"[\w/-]+/([\w-]+)/unfinished-([a-z-]+)")


@dataclass(frozen=True)
class Unfinished:
    """One such repair."""

    path: str  # of the file that marks it
    run: str
    name: str


def unfinished(node: Node, cluster: Cluster, names: Collection[str]) -> list[Unfinished]:
    """Those with these names, the newest first. A run that has the lock is still at work."""
    marks = map(_MARK.fullmatch, node.host.unfinished if node.host is not None else ())
    running = cluster.locked_by.run if cluster.locked_by is not None else ""
    found = (Unfinished(*mark.group(0, 1, 2)) for mark in marks if mark and mark[2] in names and mark[1] != running)
    return sorted(found, key=lambda each: each.run, reverse=True)
