"""Detects CrashLoopBackOff without an API: containers that exited under the running kubelet and were not restarted."""

from __future__ import annotations

from ..model import Node

__all__ = ["backing_off", "etcd_overdue"]

_SOON = 20  # seconds in which kubelet starts its static pods if nothing keeps it from that

# kubelet's first waits are 10 and 20 s; from the third on it pays to reset them. After many it waits for minutes at once.
_FEW = 2
_SHORT = 25
_MANY = 6
_SHORTER = 12
# Beyond its longest wait of 300 s something else keeps kubelet from starting it.
_LONGEST = 330


def backing_off(now: int, started: int, kubelet_started: int, log_written: int, restarts: int) -> int | None:
    """Seconds since a container's last log line if it is in back-off, else None (times are epoch seconds of the node).

    The kubelet keeps the back-off in memory: a container that exited before it started has none.
    """
    if started or not kubelet_started or restarts < _FEW or log_written <= kubelet_started:
        return None
    since = now - log_written
    shortest = _SHORTER if restarts >= _MANY else _SHORT
    return since if shortest <= since <= _LONGEST else None


def etcd_overdue(node: Node) -> bool:
    """Whether etcd's start is overdue: an API server that outlasted its etcd and the previous kubelet answers none of the
    kubelet's first requests, so for minutes there are no etcd log lines about the state of its data.
    """
    etcd, api, kubelet = node.etcd, node.apiserver, node.kubelet
    if etcd is None or api is None or kubelet is None or etcd.manifest is None or etcd.manifest_held or api.unit:
        return False
    silent = bool(etcd.asked_with) and etcd.listening is False
    outlived = (
        0 < api.started < api.kubelet_started and etcd.log_mtime <= api.kubelet_started + 1
    )  # times vary by a second
    return silent and outlived and kubelet.healthy and api.now - api.kubelet_started > _SOON
