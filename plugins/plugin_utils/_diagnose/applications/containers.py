"""Which workloads have running containers, by what the nodes say while the API cannot tell. Pure.

This gives no finding: a container that runs may not serve, and one that has stopped may be meant to.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal, NamedTuple

from ..._inspect.applications.containers import LocalContainer, LocalPod
from ...model import Cluster, once
from ..common.grouping import grouped
from .required import required_workloads
from .silence import why_stale

__all__ = ["ContainerCensus", "PodState", "PodsOfWorkload", "container_census", "why_api_cannot_tell"]

State = Literal["runs", "down", "unknown", "ended"]
# Kubernetes generates names without vowels: the hash of a template, or the minute of a CronJob, and five characters.
_GENERATED = re.compile(r"(-[b-df-hj-np-tv-z0-9]{6,10})?-[b-df-hj-np-tv-xz24-9]{5}$")
_ORDINAL = re.compile(r"-\d+$")
# The kinds that always have pods, and give them their own name.
_NAMING = ("deployment", "statefulset", "daemonset", "replicaset", "pod")
_RESTARTS = 3  # from which on a young container is taken for one in a crash loop
_YOUNG = 60  # seconds
_BACK_OFF = 360  # seconds between two starts of a crash loop, at most


@dataclass(frozen=True)
class PodState:
    """A pod of which a container does not run, or may not."""

    # NAMESPACE/NAME
    name: str
    host: str
    reason: str


@dataclass(frozen=True)
class PodsOfWorkload:
    """The pods whose names only differ in the part that a controller generates."""

    # NAMESPACE/NAME
    name: str
    # The number of pods of which all containers run.
    running: int
    down: tuple[PodState, ...] = ()
    unknown: tuple[PodState, ...] = ()


@dataclass(frozen=True)
class ContainerCensus:
    """The containers of the applications on all nodes."""

    # Why the API cannot tell.
    why: str
    # Required workloads come first, and add-ons last.
    workloads: tuple[PodsOfWorkload, ...]
    # The workloads whose pods have all ended for good, as tasks do.
    ended: tuple[str, ...]
    # The required workloads whose names no pod has.
    not_found: tuple[str, ...]
    # Host -> why nothing is known about its containers.
    unread: dict[str, str]


class _Seen(NamedTuple):
    host: str
    pod: LocalPod
    state: State
    reason: str


def why_api_cannot_tell(cluster: Cluster) -> str:
    """Return why the API does not show which workloads run, or ""."""
    return why_stale(cluster) or (cluster.applications.unread if cluster.applications else "")


@once
def container_census(cluster: Cluster) -> ContainerCensus | None:
    """Return None if the API can tell, if no node was asked, or if the cluster is a prediction."""
    asked = {node.name: node.containers for node in cluster.nodes if node.containers is not None}
    why = why_api_cannot_tell(cluster)
    if not asked or not why or cluster.predicted or cluster.asks_next_boot:
        return None
    unread = {}
    for node in (*cluster.nodes, *cluster.unseen):
        if node.containers is None and not node.is_etcd_only:
            unread[node.name] = "not asked" if node.reachable else "not reached"
        elif node.containers is not None and node.containers.unread:
            unread[node.name] = node.containers.unread
    seen = (_Seen(host, pod, *_state(pod, facts.now)) for host, facts in asked.items() for pod in facts.pods)
    by_name = grouped((_workload_of(one.pod.name), one) for one in seen)
    names = {*by_name, *(one.pod.name for pods in by_name.values() for one in pods)}
    typed = [name.split("/") for name in required_workloads(cluster.settings)]
    required = {"/".join(words[-2:]) for words in typed}
    expected = dict.fromkeys("/".join(words[-2:]) for words in typed if len(words) == 2 or words[0] in _NAMING)
    order = sorted(by_name, key=lambda name: (name not in required, name.startswith("kube-system/"), name))
    counted = [_counted(name, by_name[name]) for name in order]
    return ContainerCensus(
        why,
        workloads=tuple(workload for workload in counted if _has_pods(workload)),
        ended=tuple(workload.name for workload in counted if not _has_pods(workload)),
        not_found=tuple(name for name in expected if name not in names),
        unread=unread,
    )


def _workload_of(pod: str) -> str:
    """Return NAMESPACE/NAME without the end that a controller gives the names of its pods."""
    if "/" not in pod:  # a UID
        return pod
    return _GENERATED.sub("", pod) if _GENERATED.search(pod) else _ORDINAL.sub("", pod)


def _has_pods(workload: PodsOfWorkload) -> bool:
    return bool(workload.running or workload.down or workload.unknown)


def _counted(name: str, pods: Sequence[_Seen]) -> PodsOfWorkload:
    """Count the pods of one workload. A pod that has ended for good only counts while it has no successor."""
    kept = {one.pod.name for one in pods if not one.pod.is_released}

    def has_successor(pod: LocalPod) -> bool:
        return pod.name in kept or bool(kept and _GENERATED.search(pod.name))

    present = [one for one in pods if not (one.pod.is_released and has_successor(one.pod))]

    def in_state(state: State) -> tuple[PodState, ...]:
        return tuple(PodState(one.pod.name, one.host, one.reason) for one in present if one.state == state)

    return PodsOfWorkload(name, len(in_state("runs")), in_state("down"), in_state("unknown"))


def _state(pod: LocalPod, now: int) -> tuple[State, str]:
    """Return whether all containers of the pod run, and otherwise the reason."""
    is_active = pod.has_process or any(container.is_running for container in pod.containers)
    if pod.purpose == "task":  # its containers are meant to end
        return "runs" if is_active else "ended", ""
    if not is_active:
        return _without_process(pod)
    lasting = [container for container in pod.containers if not _is_completed_init(container, pod)]
    for container in lasting:
        if container.exit_code is not None:
            return "down", _exit_of(container)
        if _keeps_restarting(container, now):
            return "down", f"the container {container.name} keeps restarting ({container.restarts} times so far)"
    if len(lasting) == 1 and lasting[0].is_running is None:  # the process can only be that of this container
        return "runs", ""
    if not lasting or not all(container.is_running for container in lasting):
        return "unknown", "it has a process, but the runtime does not tell the state of each container"
    return "runs", ""


def _without_process(pod: LocalPod) -> tuple[State, str]:
    if pod.is_released and not pod.purpose:
        return "unknown", "it has ended, and the runtime does not tell whether it was a task"
    if pod.is_released and pod.purpose == "other" and all(container.exit_code == 0 for container in pod.containers):
        return "ended", ""
    exited = [container for container in pod.containers if container.exit_code is not None]
    last = max(exited, key=lambda container: (container.exit_code != 0, container.started), default=None)
    return "down", _exit_of(last) if last else "it has no process"


def _is_completed_init(container: LocalContainer, pod: LocalPod) -> bool:
    """Tell whether the container has succeeded before another one started. No runtime marks init containers."""
    others = (other for other in pod.containers if other is not container)
    return container.exit_code == 0 and any(other.started >= container.ended for other in others)


def _keeps_restarting(container: LocalContainer, now: int) -> bool:
    is_young = now - container.started < _YOUNG
    return container.restarts >= _RESTARTS and is_young and container.started - container.started_before < _BACK_OFF


def _exit_of(container: LocalContainer) -> str:
    return f"the container {container.name} has exited with code {container.exit_code}"
