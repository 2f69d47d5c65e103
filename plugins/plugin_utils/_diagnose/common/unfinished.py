"""Find repairs that were interrupted after their finding had disappeared (kr_mark_unfinished in _sh/lib.sh). Pure."""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import replace

from ..._inspect.host.host import Unfinished
from ...model import Cluster, Node, once

__all__ = [
    "CA_RENEWED",
    "MOVED",
    "NEW_KEYS",
    "OF_ADDONS",
    "OF_IMAGES",
    "OLD_KEYS",
    "is_rekeyed",
    "kind_on_trial",
    "marks",
    "open_trials",
    "outdated_pods",
    "trial_name",
    "unfinished",
    "with_mark",
]

# Marks for control plane changes that other nodes, objects and pods have to follow. MOVED is followed by OLD-NEW, two
# IPv4 addresses.
CA_RENEWED, OLD_KEYS, NEW_KEYS, MOVED = "ca-renewed", "keys-old", "keys-new", "moved-"
# Only pods still have to follow: those of that scope (pod_choice.py) that started before these epoch seconds.
_PODS = re.compile(r"pods-(proxy|ca|keys)-([0-9]{1,12})")
_TRIAL = re.compile(r"trial-([0-9]{1,20})-([a-z-]+)")  # see trial_name
OF_IMAGES = ("images",)
OF_ADDONS = {
    "coredns": "CoreDNS may have the default settings of kubeadm",
    "kube-proxy": "kube-proxy may have the default settings of kubeadm",
    "proxy-pods": "the pods of kube-proxy may still use the earlier API server",
}


def unfinished(node: Node, cluster: Cluster, names: Collection[str]) -> list[Unfinished]:
    """Return the node's unfinished repairs with these names, newest first, except those of a run still at work."""
    marks = node.host.unfinished if node.host is not None else ()
    running = cluster.locked_by.run if cluster.locked_by is not None else ""
    found = (each for each in marks if each.name in names and each.run != running)
    return sorted(found, key=lambda each: each.run, reverse=True)


def trial_name(kind: str, began: int) -> str:
    """Return the name of the mark for a trial of this kind of repair. `began` puts the trials of a run in order."""
    return f"trial-{began}-{kind.replace('_', '-')}"


def open_trials(node: Node, cluster: Cluster) -> list[Unfinished]:
    """Return the marks of the trials that have not ended on the node, the newest first."""
    names = [each.name for each in node.host.unfinished if _TRIAL.fullmatch(each.name)] if node.host else []
    return sorted(unfinished(node, cluster, names), key=lambda mark: (mark.run, mark.name), reverse=True)


def kind_on_trial(mark: Unfinished) -> str:
    """Return the kind of repair whose trial has left the mark."""
    return _TRIAL.sub(r"\2", mark.name).replace("-", "_")


def marks(node: Node) -> list[Unfinished]:
    """Return the node's marks for control plane changes that other nodes, objects or pods still have to follow."""
    found = node.host.unfinished if node.host is not None else ()
    of_keys = (CA_RENEWED, OLD_KEYS, NEW_KEYS)
    return [each for each in found if each.name in of_keys or each.name.startswith(MOVED) or _PODS.fullmatch(each.name)]


def outdated_pods(mark: str) -> tuple[str, int]:
    """Return the scope of the pods that must follow the mark, and their latest start: 0 until the objects follow."""
    if found := _PODS.fullmatch(mark):
        return found[1], int(found[2])
    return "proxy" if mark.startswith(MOVED) else "keys" if mark == NEW_KEYS else "ca", 0


@once
def is_rekeyed(cluster: Cluster) -> bool:
    """Tell whether a run began, with consent, to move all nodes to the control plane's new keys and did not finish."""
    return any(each.name == NEW_KEYS for master in cluster.masters for each in marks(master))


def with_mark(node: Node, name: str) -> Node:
    """Return the node as mark.sh would leave it, with this mark added. An empty name adds nothing."""
    if node.host is None or not name:
        return node
    return replace(node, host=replace(node.host, unfinished=(*node.host.unfinished, Unfinished("", "", name))))
