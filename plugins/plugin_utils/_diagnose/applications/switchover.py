"""Whether an operator is moving work from one of its pods to another, as in a switchover. Pure."""

from __future__ import annotations

from collections.abc import Iterable

from ..._inspect.applications.applications import Container, Pod, Workload
from ..._inspect.applications.tables import BUILT_IN
from ...model import Cluster
from .outages import Outage, dated_outages
from .recorded import shutdown_and_outages
from .silence import silent_nodes

__all__ = ["is_switching_over"]

_SWITCHOVER = 300  # seconds that it may take
_AT_ONCE = 10  # seconds after its start in which a pod that has never been ready gets its conditions


def is_switching_over(workload: Workload, cluster: Cluster) -> bool:
    """Tell whether the workload serves, and its other pods have only just stepped back, in order and in no outage."""
    if workload.kind in BUILT_IN or not workload.ready or not workload.is_examined:
        return False
    if not workload.pods:  # after an outage, an operator may need as long to notice what is missing
        return _is_recent(workload.unavailable_since, shutdown_and_outages(cluster), _SWITCHOVER, cluster)
    return all(_has_stepped_back(pod, cluster) for pod in workload.pods)


def _is_recent(time: int, earlier: Iterable[Outage], distance: int, cluster: Cluster) -> bool:
    """Tell whether the time is in the last minutes, and that many seconds after these outages."""
    is_clear = all(outage.ended + distance < time for outage in earlier)
    return is_clear and time > cluster.now.timestamp() - _SWITCHOVER


def _has_stepped_back(pod: Pod, cluster: Cluster) -> bool:
    if pod.phase != "Running" or pod.node in silent_nodes(cluster):
        return False
    was_ready = pod.unready_since > pod.accepted + _AT_ONCE
    is_orderly = all(container.is_ready or _is_orderly(container, pod) for container in pod.containers)
    # A pod that was ready after the boots has survived the shutdown before them, so that shutdown does not count.
    return was_ready and is_orderly and _is_recent(pod.unready_since, dated_outages(cluster), 0, cluster)


def _is_orderly(container: Container, pod: Pod) -> bool:
    """Tell whether the container has run on since the pod was ready, or has ended without an error."""
    if container.waits not in ("", "CrashLoopBackOff") or container.is_on_probation:  # any restart may be delayed
        return False
    if 0 < container.running_since < pod.unready_since:
        return True
    return container.ending is not None and container.ending.is_orderly
