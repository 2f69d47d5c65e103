"""Tell whether the present version of an add-on is ready in other pods, so that it is not why one pod fails. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from ..._inspect.addons.addon_facts import ApiObject, dig
from ..._inspect.text.logs import moment
from ...model import Cluster
from ..workloads.workloads import Addon, changed_at, revision_number
from .suspects import pod_paths

__all__ = ["has_proven_map", "has_proven_template", "may_work_elsewhere"]

# Without a readiness probe, a container that keeps exiting is ready in between. If its last run was shorter than
# _BRIEF, the present one has to outlast that run by _LONGER.
_BRIEF, _LONGER = timedelta(minutes=10), timedelta(seconds=15)


def has_proven_template(addon: Addon, cluster: Cluster) -> bool:
    """Tell whether a pod of the workload's present revision is ready."""
    current = max(addon.revisions, key=revision_number, default={})
    label = "pod-template-hash" if addon.resource == "deployments" else "controller-revision-hash"
    own = dig(current, "metadata", "labels", label)
    if own and addon.pods_path in pod_paths(cluster, addon) and addon.facts.objects.get(addon.pods_path):
        return any(dig(pod, "metadata", "labels", label) == own for pod in _ready(addon, cluster))
    if addon.resource == "deployments":
        return bool(dig(current, "status", "readyReplicas") if current else addon.counts[0])
    # Too many pods to read. Without a pod of the present revision, that revision is no cause either.
    status = addon.whole.get("status", {})
    updated = status.get("updatedNumberScheduled", 0)
    earlier = status.get("currentNumberScheduled", addon.counts[1]) - updated
    return addon.counts[0] > (earlier if updated else 0)


def has_proven_map(addon: Addon, path: str, cluster: Cluster) -> bool:
    """Tell whether a pod is ready that has started with the present content of this ConfigMap.

    A pod that is older proves nothing: it may still run with what it read at its start.
    """
    changed = next(map(changed_at, addon.facts.objects.get(path, ())), None)
    starts = (min(map(_started, _containers(pod))) for pod in _ready(addon, cluster))
    return changed is not None and any(start >= changed for start in starts)


def may_work_elsewhere(addon: Addon, cluster: Cluster) -> bool:
    """Tell whether any pod is ready, unless all pods were read and each ready one is only between two exits."""
    if addon.pods_path in pod_paths(cluster, addon) and addon.facts.objects.get(addon.pods_path):
        return any(_ready(addon, cluster))
    return addon.counts[0] > 0


def _ready(addon: Addon, cluster: Cluster) -> Iterator[ApiObject]:
    """Yield the pods that were read, and that are ready and stay so."""
    for pod in (each for path in pod_paths(cluster, addon) for each in addon.facts.objects.get(path, ())):
        if _containers(pod) and all(_stays_ready(each, cluster.now) for each in _containers(pod)):
            yield pod


def _containers(pod: ApiObject) -> list[ApiObject]:
    return list(dig(pod, "status", "containerStatuses") or ())


def _started(status: ApiObject) -> datetime:
    return datetime.fromisoformat(status["state"]["running"]["startedAt"])


def _stays_ready(status: ApiObject, now: datetime) -> bool:
    if not status.get("ready") or not dig(status, "state", "running", "startedAt"):
        return False
    began, ended = (moment(dig(status, "lastState", "terminated", key) or "") for key in ("startedAt", "finishedAt"))
    return not (began and ended) or ended - began > _BRIEF or now - _started(status) > ended - began + _LONGER
