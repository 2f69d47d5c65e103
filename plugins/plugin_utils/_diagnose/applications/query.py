"""What the reader of the workloads has to know about the nodes. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ..._inspect.applications.gathering import Query
from ...model import Cluster
from .outages import DAY, api_started, kubelet_started, outages
from .recorded import recorded_owners, shutdown_and_outages
from .required import required_workloads
from .silence import host_of, off_on_purpose, silent_nodes

__all__ = ["query_about"]

_ADOPTED = 15  # seconds after its start within which a kubelet finds the containers that a boot has ended
_STARTED = 300  # seconds after the start of a kubelet in which the outage of its node may last


def query_about(cluster: Cluster, names: Collection[str] | None) -> Query:
    """Return the question for this cluster. `names` is as in Query."""
    ran, now = recorded_owners(cluster), int(cluster.now.timestamp())
    if names is not None:
        names = {*names, *(one.name.partition("/")[2] for one in ran)}
    return Query(
        silent_nodes(cluster),
        off_on_purpose(cluster),
        names,
        dict(_restarted(cluster)),
        now,
        ran,
        required_workloads(cluster.settings),
        _outages_between(cluster, now),
        api_started(cluster),
    )


def _outages_between(cluster: Cluster, now: int) -> tuple[int, int]:
    """Return when the outages of the last day may have begun, and when the last of all has ended.

    The boots are not known yet, but a kubelet has started after each.
    """
    known = (*shutdown_and_outages(cluster), *outages(cluster))
    earliest = min((now - DAY, *(outage.began for outage in known if outage.ended > now - DAY)))
    started = max(map(kubelet_started, cluster.nodes), default=0)
    return earliest, max((started + _STARTED, *(outage.ended for outage in known)))


def _restarted(cluster: Cluster) -> Iterator[tuple[str, int]]:
    """Yield each pod that has crashed lately, by the last read or by its node's list, with the start of its kubelet."""
    for workload in cluster.applications.workloads if cluster.applications else ():
        for pod in workload.pods:
            started = kubelet_started(host) if (host := host_of(pod.node, cluster)) else 0
            if started and any(c.ending and c.ending.began >= started for c in pod.containers):
                yield pod.name, started
    for node in cluster.nodes:
        if node.kubelet is not None and (started := kubelet_started(node)):
            oldest = (node.kubelet.active_for or 0) - _ADOPTED
            yield from ((name, started) for name, ago in node.kubelet.needs.pods.restarted.items() if ago < oldest)
