"""Whether a workload that does not run may come up by itself, and until when that is worth waiting for. Pure."""

from __future__ import annotations

from ..._inspect.applications.applications import Pod
from ...model import Cluster
from .accounts import Account
from .last_error import last_error
from .onset import LONGEST_BACK_OFF, back_off, failures_in_a_row
from .outages import outages
from .silence import silent_nodes

__all__ = ["next_try", "worth_waiting_until"]

_STARTING = 300  # seconds in which a pod without an error may become ready
_RETRIED = 130  # seconds in which the kubelet tries a volume again, and a controller a pod
_SLACK = 30  # seconds from the end of a back-off until the container runs


def next_try(pod: Pod, cluster: Cluster) -> int:
    """Return when the kubelet starts the pod's crashed container again, or 0 if none waits for that."""
    runs = cluster.applications.nodes.get(pod.node) if cluster.applications else None
    for container in pod.containers:
        if container.ending and not (container.is_ready or container.running_since) and pod.phase != "Failed":
            starts = runs.starts.get(f"{pod.uid}/{container.name}", ()) if runs else ()
            failed = failures_in_a_row(container, starts, runs.boots if runs else (), int(cluster.now.timestamp()))
            pause = back_off(len(failed) - 1 if starts else container.restarts)  # the first restart is immediate
            return container.ending.ended + pause if last_error(pod, runs, None).ending else 0
    return 0


def worth_waiting_until(account: Account, cluster: Cluster, changed: int = 0, asked: int = 0) -> int:
    """Return the time until which the workload may come up without a repair. It may be past.

    changed: when a repair or another workload last changed what it may need.
    asked: a container in back-off gets one try after this time, because what it lacked may have come since its last.
    """
    now = int(cluster.now.timestamp())
    changed = max((changed, *(min(outage.ended - _RETRIED, now) for outage in outages(cluster))))
    if not account.workload.pods:
        return changed + _RETRIED
    pods = (pod for pod in account.workload.pods if pod.node not in silent_nodes(cluster))
    return max((_until(pod, cluster, changed, max(changed, asked)) for pod in pods), default=0)


def _until(pod: Pod, cluster: Cluster, changed: int, asked: int) -> int:
    if pod.phase in ("Failed", "Succeeded"):
        return changed + _RETRIED if pod.owner else 0
    tried = max((container.ending.began for container in pod.containers if container.ending), default=0)
    if due := next_try(pod, cluster):
        return due + _SLACK if tried < asked else 0
    runs = cluster.applications.nodes.get(pod.node) if cluster.applications else None
    started = max((container.running_since for container in pod.containers), default=0)
    is_failing = not started and last_error(pod, runs, None).text
    is_pulling = any("ImagePull" in container.waits for container in pod.containers)
    patience = LONGEST_BACK_OFF if is_pulling else _RETRIED if is_failing else _STARTING
    return max(changed, pod.created, pod.accepted, started) + patience
