"""The deliberate stop that the cluster is starting from, and the machines that are late. Pure."""

from __future__ import annotations

from ..._inspect.host.last_shutdown import LastShutdown
from ..._inspect.shutdown import Ran, Record
from ...model import Cluster, Node, once
from ..common.node_gates import is_gone

__all__ = ["is_late", "last_shutdown", "ran_before", "unclean"]


@once
def last_shutdown(cluster: Cluster) -> Record | None:
    """Return the record of the newest shutdown, or None if the cluster has run between that and this boot."""
    known = _known(cluster).values()
    if not known or any(stop.is_over for stop in known):
        return None
    return max((stop.record for stop in known), key=lambda record: len(record.workloads or ()))


def is_late(node: Node, cluster: Cluster) -> bool:
    """Tell whether the last shutdown has switched the machine off, and it has not answered since."""
    record = last_shutdown(cluster)
    is_silent = not (node.reachable or node.is_bare or is_gone(node, cluster))
    return record is not None and node.name in record.hosts and is_silent


@once
def ran_before(cluster: Cluster) -> dict[str, Ran]:
    """Map kind/NAMESPACE/NAME to each workload that had a ready pod before that shutdown."""
    record = last_shutdown(cluster)
    return {f"{ran.kind.lower()}/{ran.name}": ran for ran in (record.workloads or () if record else ())}


def unclean(cluster: Cluster) -> list[tuple[str, str]]:
    """Return what did not stop cleanly in that shutdown, each with its host."""
    known = _known(cluster) if last_shutdown(cluster) else {}
    return [(host, problem) for host, stop in known.items() for problem in stop.problems]


def _known(cluster: Cluster) -> dict[str, LastShutdown]:
    """Return each host's record of the newest shutdown."""
    stops = {node.name: node.host.shutdown for node in cluster.hosts if node.host and node.host.shutdown}
    newest = max((stop.record.began for stop in stops.values()), default=None)
    return {host: stop for host, stop in stops.items() if stop.record.began == newest}
