"""Distinguish a component that is still starting from one that exits whenever it is started. Pure."""

from __future__ import annotations

from .._inspect.host.units import Unit
from ..model import Cluster, Node, once
from .addons.addons import STARTING
from .edits.failure import COMPONENTS, RUNTIME, Failure, broken, failure_of

__all__ = ["exits", "is_restarted_in_vain", "is_starting"]

_API = "kube-apiserver"
_BETWEEN = 60  # seconds for which a component that has stopped may be between two containers


def exits(cluster: Cluster, node: Node, component: str) -> Failure | None:
    """Return the component's failure if it would recur at the next start, else None."""
    failure = failure_of(cluster, node, component)
    return failure if failure is not None and failure.is_own else None


def is_restarted_in_vain(node: Node, component: str) -> bool:
    """Tell whether the runtime or the kubelet keeps failing although systemd has restarted it more than once."""
    unit = _unit(node, component)
    if unit is None or unit.restarts <= 1:
        return False
    # At each start the kubelet's unit is active for a moment, even if its program cannot be run at all.
    is_gone = component == "kubelet" and node.kubelet is not None and not node.kubelet.running
    return (unit.active == "activating" and unit.result != "success") or (unit.active == "active" and is_gone)


def is_starting(cluster: Cluster, node: Node) -> bool:
    """Tell whether a component started within the last minutes, on this node or on the control plane."""
    return _has_started(cluster, node) or _control_plane_has_started(cluster)


@once
def _control_plane_has_started(cluster: Cluster) -> bool:
    return any(_has_started(cluster, each) for each in cluster.control_plane)


def _has_started(cluster: Cluster, node: Node) -> bool:
    """Tell whether a component on the node is starting, has just started, or may be between two containers."""
    if not node.reachable:
        return False
    if node.kubelet is not None and node.kubelet.running and node.kubelet.active_for is None:
        return True  # the kubelet's age is unknown, so it may have just started
    units = (_unit(node, name) for name in (RUNTIME, "kubelet"))
    if any(unit is not None and (unit.active, unit.result) == ("activating", "success") for unit in units):
        return True
    if any(age is not None and age < STARTING for age in (_age(node, name) for name in COMPONENTS)):
        return True
    stopped = (_silent_for(node, name) for name in broken(cluster, node))
    return any(since is not None and since < _BETWEEN for since in stopped)


def _unit(node: Node, component: str) -> Unit | None:
    if node.host is None:
        return None
    return node.host.unit(node.host.runtime_unit if component == RUNTIME else component)


def _age(node: Node, component: str) -> int | None:
    """Return the seconds for which the component has run, or None if it is stopped or its start is unknown."""
    if component == "kubelet":
        return node.kubelet.active_for if node.kubelet is not None and node.kubelet.running else None
    if component == "etcd":
        container = node.runtime.container("etcd") if node.runtime is not None else None
        return _ago(node, container.created if container is not None and container.running else 0)
    facts = node.apiserver if component == _API else node.controllers and node.controllers.controller(component)
    return _ago(node, facts.started if facts else 0)


def _silent_for(node: Node, component: str) -> int | None:
    """Return the seconds since a control plane component's last log line, or None if unknown."""
    if component == "etcd":
        return _ago(node, node.etcd.log_mtime if node.etcd is not None else 0)
    facts = node.apiserver if component == _API else node.controllers and node.controllers.controller(component)
    return _ago(node, facts.log_written if facts else 0)


def _ago(node: Node, moment: int) -> int | None:
    """Return the seconds since an epoch time by the node's own clock, or None if either is unknown."""
    return node.apiserver.now - moment if moment and node.apiserver is not None else None
