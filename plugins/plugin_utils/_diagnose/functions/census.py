"""How many workloads are ready at the end of a run, and why the others are not. None of this is a finding. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass

from ..._inspect.functions.workloads import Counted, PodRow
from ...model import Cluster
from ..common.node_gates import briefly
from ..common.sizes import grouped
from ..views.leases import heartbeats

__all__ = ["Census", "Unready", "census", "to_explain"]

_LISTED = 50
_ENDED = ("Completed", "Evicted", "Terminating")  # such a pod has a successor, if one can be made
_REASONS = 2


@dataclass(frozen=True)
class Unready:
    """A workload that has fewer ready pods than it wants."""

    kind: str
    # NAMESPACE/NAME
    name: str
    ready: int
    wanted: int
    reason: str


@dataclass(frozen=True)
class Census:
    """The Deployments, StatefulSets and DaemonSets that want a pod."""

    total: int = 0
    ready: int = 0
    # Only the first of them: see to_explain.
    not_ready: tuple[Unready, ...] = ()
    # Why nothing is known.
    unread: str = ""

    @property
    def sentence(self) -> str:
        """Say how many workloads are ready."""
        if self.unread:
            return f"The workloads could not be read: {self.unread.rstrip('.')}"
        return f"{self.ready:,} of {self.total:,} workloads are ready"


def to_explain(workloads: Iterable[Counted]) -> list[Counted]:
    """Choose the unready workloads that are listed: those of kube-system first, then those without any ready pod."""
    unready = (each for each in workloads if each.ready < each.wanted)
    return sorted(unready, key=lambda w: (not w.name.startswith("kube-system/"), w.ready > 0, w.name))[:_LISTED]


def census(workloads: Collection[Counted], pods: Iterable[Sequence[PodRow] | None], cluster: Cluster) -> Census:
    """Count the workloads. `pods` has the pods of each one that to_explain has chosen."""
    unready = (
        Unready(each.kind, each.name, each.ready, each.wanted, _reason(each, own, cluster))
        for each, own in zip(to_explain(workloads), pods, strict=False)
    )
    return Census(len(workloads), sum(each.ready >= each.wanted for each in workloads), tuple(unready))


def _reason(workload: Counted, pods: Sequence[PodRow] | None, cluster: Cluster) -> str:
    if pods is None:
        return "its pods were not read"
    current = [pod for pod in pods if pod.status not in _ENDED]
    is_short = len(current) < workload.wanted
    nodes = grouped((why, pod.node) for pod in (pods if is_short else current) if (why := _why(pod, cluster)))
    frequent = sorted(nodes, key=lambda why: (why in _ENDED, -len(nodes[why])))[:_REASONS]
    said = [f"{why} on {briefly(sorted(set(nodes[why])))}" if all(nodes[why]) else why for why in frequent]
    return "; ".join(said) or ("pods are not created" if is_short else "its pods do not count as ready yet")


def _why(pod: PodRow, cluster: Cluster) -> str:
    """Return why the pod is not ready, mostly in the words of kubectl, or ""."""
    beats = heartbeats(cluster)
    if not pod.node:
        return "not scheduled"
    if beats is not None and not beats.is_healthy(pod.node):
        return "no kubelet reports"
    if pod.status == "Running":
        return "" if pod.are_containers_ready else "runs, but is not ready"
    return pod.status
