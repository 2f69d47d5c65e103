"""What ran until the last shutdown, by its record. Pure."""

from __future__ import annotations

from collections import Counter

from ..._inspect.applications.tables import BUILT_IN, Owner
from ..._inspect.shutdown import Ran
from ...model import Cluster, once
from ..views.last_shutdown import last_shutdown, ran_before
from .outages import DAY, Outage, dated_outages

__all__ = ["last_boot", "recorded", "recorded_owners", "shutdown_and_outages"]

# The record lists the built-in workloads and those of ReplicaSets themselves, and a Job ends.
_KNOWN_OTHERWISE = (*BUILT_IN, "ReplicaSet", "Job", "Node")
_RESUMED = 300  # seconds after the last boot in which controllers notice what a shutdown has ended


@once
def recorded(cluster: Cluster) -> dict[str, Ran]:
    """Map kind/NAMESPACE/NAME to each workload that ran until the last shutdown."""
    return ran_before(cluster) | {f"{ran.kind.lower()}/{ran.name}": ran for ran in recorded_owners(cluster)}


def recorded_owners(cluster: Cluster) -> list[Ran]:
    """Return the bare pods and the other controllers that had running pods, for a day after the cluster's start.

    These do not say how many pods they want, so an older record would take each later change for a failure.
    """
    stop = last_shutdown(cluster)
    if stop is None or last_boot(cluster) < cluster.now.timestamp() - DAY:
        return []
    records = (node.host.shutdown.record for node in cluster.hosts if node.host and node.host.shutdown)
    controllers: dict[str, str] = {}
    versions: dict[str, str] = {}
    for record in (record for record in records if record.began == stop.began):
        controllers |= record.controllers
        versions |= record.api_versions
    counts: Counter[tuple[str, Owner]] = Counter()
    for pod, controller in controllers.items():
        space, __, own_name = pod.partition("/")
        kind, __, name = (controller or f"Pod/{own_name}").partition("/")
        owner = Owner(versions.get(pod, ""), kind, name)
        if kind not in _KNOWN_OTHERWISE and not owner.runs_tasks:
            counts[space, owner] += 1
    return [
        Ran(owner.kind, f"{space}/{owner.name}", count, count, owner.api_version)
        for (space, owner), count in counts.items()
    ]


@once
def shutdown_and_outages(cluster: Cluster) -> tuple[Outage, ...]:
    """Return the last shutdown, and the other outages whose beginning is known."""
    dated = dated_outages(cluster)
    if (stop := last_shutdown(cluster)) is None:
        return dated
    return (Outage(int(stop.began.timestamp()), int(last_boot(cluster)) + _RESUMED, "the shutdown"), *dated)


def last_boot(cluster: Cluster) -> float:
    """Return when the last of the hosts with a record of the shutdown has booted."""
    uptimes = (node.host.uptime for node in cluster.hosts if node.host and node.host.shutdown)
    return cluster.now.timestamp() - min(uptimes, default=0)
