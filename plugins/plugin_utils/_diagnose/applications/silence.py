"""Which status in the API nobody keeps up to date. Such a status proves nothing. Pure."""

from __future__ import annotations

from ...model import Cluster, Node, once
from ..common.node_gates import expected_down
from ..views.leases import heartbeats, names_of, unelected
from ..views.node_names import hosts_named

__all__ = ["host_of", "off_on_purpose", "silent_nodes", "why_stale"]

_MANAGER = "kube-controller-manager"
_MISSED = 25  # seconds: a kubelet has missed two renewals


def host_of(node: str, cluster: Cluster) -> Node | None:
    """Return the host that is the named Node, or None."""
    hosts = hosts_named(node, cluster) if node else []
    return next((host for host in hosts if node in names_of(host)), next(iter(hosts), None))


@once
def silent_nodes(cluster: Cluster) -> dict[str, int]:
    """Map each Node whose kubelet does not report to the time of its last report, or to 0."""
    if (beats := heartbeats(cluster)) is None:
        return {}
    silent = {}
    for name in beats.names:
        pulse, host = beats.pulses.get(("kube-node-lease", name)), host_of(name, cluster)
        if pulse is None or pulse.age is None or pulse.lease.renewed is None:
            silent[name] = 0
        elif not pulse.fresh or (host is not None and _has_just_stopped(host, pulse.age)):
            silent[name] = int(pulse.lease.renewed.timestamp())
    return silent


def _has_just_stopped(host: Node, age: float) -> bool:
    return (host.kubelet is not None and not host.kubelet.running) or (not host.reachable and age > _MISSED)


def off_on_purpose(cluster: Cluster) -> frozenset[str]:
    """Return the silent Nodes of the hosts that the operator expects to be down."""
    hosts = {name: host_of(name, cluster) for name in silent_nodes(cluster)}
    return frozenset(name for name, host in hosts.items() if host and host.name in expected_down(cluster.settings))


def why_stale(cluster: Cluster) -> str:
    """Return why the status of workloads says nothing about their pods, or ""."""
    if (beats := heartbeats(cluster)) is None:
        return "no API server answers"
    managers = [master.controllers.controller(_MANAGER) if master.controllers else None for master in cluster.masters]
    is_stopped = all(manager is not None and not manager.started for manager in managers)
    pulse = beats.component(_MANAGER)
    has_leader = _MANAGER in unelected(cluster) or (pulse is not None and pulse.fresh)
    return "" if has_leader and not is_stopped else "no kube-controller-manager updates their status"
