"""Detect CrashLoopBackOff without an API: containers that exited under the running kubelet and were not restarted."""

from __future__ import annotations

from ...model import Node

__all__ = ["backing_off", "etcd_overdue"]

_SOON = 20  # seconds within which an unhindered kubelet starts its static pods

# The kubelet's first back-offs last 10 and 20 s, so a reset pays only from the third on. After many restarts each one
# lasts minutes. _FEW and _MANY count restarts; _SHORT and _SHORTER are seconds of silence.
_FEW = 2
_SHORT = 25
_MANY = 6
_SHORTER = 12
# The longest back-off is 300 s. Beyond that, something else keeps the container from starting.
_LONGEST = 330


def backing_off(now: int, started: int, kubelet_started: int, log_written: int, restarts: int) -> int | None:
    """Return the seconds since a container's last log line if it is in back-off, else None.

    Times are the node's epoch seconds. The kubelet keeps back-offs in memory, so a container that exited before the
    kubelet started has none.
    """
    if started or not kubelet_started or restarts < _FEW or log_written <= kubelet_started:
        return None
    since = now - log_written
    shortest = _SHORTER if restarts >= _MANY else _SHORT
    return since if shortest <= since <= _LONGEST else None


def etcd_overdue(node: Node) -> bool:
    """Tell whether the kubelet is late starting etcd because it waits for a hung API server.

    An API server that outlived its etcd and the previous kubelet answers none of the new kubelet's first requests. For
    minutes, etcd then logs nothing about the state of its data.
    """
    etcd, api, kubelet = node.etcd, node.apiserver, node.kubelet
    if etcd is None or api is None or kubelet is None or etcd.manifest is None or etcd.manifest_held or api.unit:
        return False
    silent = bool(etcd.asked_with) and etcd.listening is False
    # Times vary by a second.
    outlived = 0 < api.started < api.kubelet_started and etcd.log_mtime <= api.kubelet_started + 1
    return silent and outlived and kubelet.healthy and api.now - api.kubelet_started > _SOON
