"""How CrashLoopBackOff is told without an API: what ended under the running kubelet and was not started again."""

from __future__ import annotations

from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node

__all__ = ["backing_off", "etcd_overdue"]

_SOON = 20  # seconds in which kubelet starts its static pods where nothing keeps it from that

# kubelet's first waits are 10 and 20 s; from the third on it pays to reset them. After many it waits for minutes at once.
_FEW = 2
_SHORT = 25
_MANY = 6
_SHORTER = 12
# Beyond its longest wait of 300 s something else keeps kubelet from starting it.
_LONGEST = 330


def backing_off(now: int, started: int, kubelet_started: int, log_written: int, restarts: int) -> int | None:
    """Seconds since a container's last word where kubelet holds it back, else None (times are epoch seconds of the node).

    The back-off lives in the kubelet's memory: a container that ended before this kubelet began is in none.
    """
    if started or not kubelet_started or restarts < _FEW or log_written <= kubelet_started:
        return None
    since = now - log_written
    shortest = _SHORTER if restarts >= _MANY else _SHORT
    return since if shortest <= since <= _LONGEST else None


def etcd_overdue(node: Node) -> bool:
    """Whether kubelet owes etcd a start: an API server that has outlived its etcd and the kubelet before answers none of the
    questions that kubelet asks first, and for minutes etcd's own last log lines of how its data is are not to be had.
    """
    etcd, api, kubelet = node.etcd, node.apiserver, node.kubelet
    if etcd is None or api is None or kubelet is None or etcd.manifest is None or etcd.manifest_held or api.unit:
        return False
    silent = bool(etcd.asked_with) and etcd.listening is False
    outlived = (
        0 < api.started < api.kubelet_started and etcd.log_mtime <= api.kubelet_started + 1
    )  # times waver by a second
    return silent and outlived and kubelet.healthy and api.now - api.kubelet_started > _SOON
