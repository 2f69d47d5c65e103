"""The outages that the facts show: boots, silent nodes, and starts of what all pods of a node or cluster need. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ..._inspect.applications.applications import Boot, NodeRuns
from ...model import Cluster, Node, once
from .silence import host_of, silent_nodes

__all__ = ["DAY", "Outage", "boots_of", "has_had_outage", "kubelet_started", "outages"]

DAY = 86400
_AFTER = 120  # seconds in which the failures that an outage causes begin
_EVICTED = 360  # seconds after which the pods of a silent node get successors, by default
_BEFORE = 10  # seconds for which a program that was started again has certainly been away


@dataclass(frozen=True)
class Outage:
    """A time in which a failure that begins is no coincidence."""

    began: int
    ended: int
    # "the boot of w1"
    name: str
    # The Node on which it was.
    node: str = ""
    # False if it only concerns the pods of that node.
    spreads: bool = True


def kubelet_started(host: Node) -> int:
    """Return when the host's running kubelet has started, or 0."""
    if host.host is None or host.kubelet is None or host.kubelet.active_for is None:
        return 0
    return int(host.host.node_time) - host.kubelet.active_for


def boots_of(runs: NodeRuns | None) -> list[Boot]:
    """Return the last boot, and those of the day before it: a second reboot does not make a failure an old one."""
    boots = runs.boots if runs else ()
    return [boot for boot in boots if boot.began > boots[-1].began - DAY]


@once
def outages(cluster: Cluster) -> tuple[Outage, ...]:
    """Return all known outages, the gravest kind first."""
    silent = (
        Outage(last - _BEFORE, last + _EVICTED + _AFTER, f"the loss of {node}", node)
        for node, last in silent_nodes(cluster).items()
        if last
    )
    return (*silent, *_boots(cluster), *_starts(cluster))


def has_had_outage(cluster: Cluster, within: int) -> bool:
    """Tell whether an outage has ended within these seconds."""
    return any(outage.ended > cluster.now.timestamp() - within for outage in outages(cluster))


def _boots(cluster: Cluster) -> Iterator[Outage]:
    for node, runs in (cluster.applications.nodes if cluster.applications else {}).items():
        for boot in boots_of(runs):
            if boot.after:  # otherwise it is the node's first boot
                yield Outage(boot.after, boot.began + _AFTER, f"the boot of {node}", node)


def _starts(cluster: Cluster) -> Iterator[Outage]:
    for master in cluster.masters:
        if master.apiserver is not None and (started := master.apiserver.started):
            yield Outage(started - _BEFORE, started + _AFTER, f"the start of the API server on {master.name}")
    for node in cluster.applications.nodes if cluster.applications else ():
        if (host := host_of(node, cluster)) and (started := kubelet_started(host)):
            yield Outage(started - _BEFORE, started + _AFTER, f"the start of the kubelet on {node}", node, False)
