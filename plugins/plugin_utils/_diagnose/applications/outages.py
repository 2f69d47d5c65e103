"""The outages that the facts show: boots, silent nodes, and starts of what all pods of a node or cluster need. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ..._inspect.applications.applications import Boot, NodeRuns
from ...model import Cluster, Node, once
from .silence import host_of, silent_nodes

__all__ = [
    "DAY",
    "Outage",
    "api_back_at",
    "api_lost_at",
    "api_started",
    "boots_of",
    "dated_outages",
    "has_had_outage",
    "kubelet_started",
    "outages",
]

DAY = 86400
_AFTER = 120  # seconds in which the failures that an outage causes begin
_EVICTED = 360  # seconds after which the pods of a silent node get successors, by default
_OF_THE_API = ("apiserver", "apiserver-etcd-client")  # certificates
_GOING = 3600  # seconds for which a node may have run after its last sign of life, and its pods were moved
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
    # False for the start of a program, which may have been away long before `began`.
    is_dated: bool = True


def kubelet_started(host: Node) -> int:
    """Return when the host's running kubelet has started, or 0."""
    if host.host is None or host.kubelet is None or host.kubelet.active_for is None:
        return 0
    return int(host.host.node_time) - host.kubelet.active_for


def api_lost_at(cluster: Cluster) -> int:
    """Return when the API servers have failed, by the last lines of their logs or by a certificate; otherwise 0."""
    servers = [master.apiserver for master in cluster.masters if master.apiserver is not None]
    stopped = [max(server.log_written for server in servers)] if servers and not any(s.started for s in servers) else []
    certs = (master.pki.cert(name) for master in cluster.masters if master.pki for name in _OF_THE_API)
    expired = [
        int(cert.not_after.timestamp()) for cert in certs if cert and cert.not_after and cert.expired(cluster.now)
    ]
    return min(filter(None, (*stopped, *expired)), default=0)


def api_started(cluster: Cluster) -> int:
    """Return when the oldest of the running API servers has started, or 0."""
    starts = (master.apiserver.started for master in cluster.masters if master.apiserver is not None)
    return min(filter(None, starts), default=0)


def api_back_at(cluster: Cluster) -> int:
    """Return since when an API server has run, if nobody knows how long all were away before that; otherwise 0."""
    lost, seen = cluster.applications.api_away if cluster.applications else (0, 0)
    started = api_started(cluster)
    return 0 if lost or 0 < seen < started else started


def boots_of(runs: NodeRuns | None) -> list[Boot]:
    """Return the last boot, and those of the day before it: a second reboot does not make a failure an old one."""
    boots = runs.boots if runs else ()
    return [boot for boot in boots if boot.began > boots[-1].began - DAY]


@once
def outages(cluster: Cluster) -> tuple[Outage, ...]:
    """Return all known outages, the gravest kind first. Of the boots, the latest is first."""
    silent = (
        Outage(last - _BEFORE, last + _EVICTED + _AFTER, f"the loss of {node}", node)
        for node, last in silent_nodes(cluster).items()
        if last
    )
    boots = sorted(_boots(cluster), key=lambda boot: -boot.began)
    return (*silent, *boots, *_starts(cluster))


@once
def dated_outages(cluster: Cluster) -> tuple[Outage, ...]:
    """Return the outages whose beginning is known."""
    return tuple(outage for outage in outages(cluster) if outage.is_dated)


def has_had_outage(cluster: Cluster, within: int) -> bool:
    """Tell whether an outage has ended within these seconds."""
    return any(outage.ended > cluster.now.timestamp() - within for outage in outages(cluster))


def _boots(cluster: Cluster) -> Iterator[Outage]:
    for node, runs in (cluster.applications.nodes if cluster.applications else {}).items():
        for boot in boots_of(runs):
            if not boot.after:  # the node's first boot
                continue
            # Of a node that was off for weeks, only the going and the coming disturb the others.
            name, ended = f"the boot of {node}", boot.began + _AFTER
            yield Outage(boot.after, min(boot.after + _GOING, ended), name, node)
            if boot.after + _GOING < ended:
                yield Outage(boot.began - _BEFORE, ended, name, node)


def _starts(cluster: Cluster) -> Iterator[Outage]:
    lost, back = cluster.applications.api_away if cluster.applications else (0, 0)
    if lost:
        yield Outage(lost - _BEFORE, back + _AFTER, "the outage of the control plane")
    for master in cluster.masters:
        if master.apiserver is not None and (started := master.apiserver.started):
            name = f"the start of the API server on {master.name}"
            yield Outage(started - _BEFORE, started + _AFTER, name, is_dated=False)
    for node in cluster.applications.nodes if cluster.applications else ():
        if (host := host_of(node, cluster)) and (started := kubelet_started(host)):
            name = f"the start of the kubelet on {node}"
            yield Outage(started - _BEFORE, started + _AFTER, name, node, spreads=False, is_dated=False)
