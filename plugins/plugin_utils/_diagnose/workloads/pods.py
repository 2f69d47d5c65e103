"""Which pods do not start because of their node, and not because of their own image, command or volumes. Pure."""

from __future__ import annotations

import re
from dataclasses import dataclass

from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.pods.pods import Pods, StartError, WaitingPod
from ...model import Cluster, Node, facts_of
from ..common.failure_rules import first_of, search
from ..common.log_lines import innermost
from ..views.runtime_programs import broken_program
from .addons import STARTING, unserved
from .roles import DNS, NETWORK, PROXY, role_of, workload_of

__all__ = [
    "Obstacle",
    "daemons_down",
    "essential_down",
    "essential_errors",
    "faltering",
    "obstacles",
    "pods_of",
    "unexplained",
    "unproven",
    "unregistered_drivers",
]

_ON_ITS_WAY = re.compile(r"Pending|ContainerCreating|PodInitializing|Init:\d+/\d+|(ContainerStatus)?Unknown|Running")
_RETRIED = 60  # seconds in which a container may fail once or twice, for example right after a boot


@dataclass(frozen=True)
class Obstacle:
    """One reason why pods do not start on a node."""

    # One for each pod.
    errors: tuple[StartError, ...]
    advice: str
    # False if a newer pod has started.
    stops_all: bool

    @property
    def said(self) -> str:
        """Return the kubelet's error message."""
        return innermost(self.errors[0].said)


def pods_of(node: Node) -> Pods:
    """Return the pod facts of a node whose kubelet was inspected."""
    return facts_of(node, KubeletFacts).needs.pods


def obstacles(node: Node, cluster: Cluster) -> list[Obstacle]:
    """Return the faults of the node that keep pods from starting, the gravest first.

    Every pod needs the same for its sandbox, so such an error is the node's unless a pod has started since. Containers
    and volumes differ, so that an unknown error must hit unrelated workloads alike. An image that cannot be pulled
    proves nothing.
    """
    canary = cluster.pod_canaries.get(node.name)
    if canary is not None and not canary.untried and not canary.not_started:
        return []
    pods = pods_of(node)
    alike: dict[tuple[str, str], list[StartError]] = {}
    for error in (each for each in pods.failing if not search(each.said, "storage_driver_missing")):
        if not pods.is_listed and search(error.said, "dial_fails"):
            continue  # the network plugin cannot reach the API server either, which has a finding of its own
        alike.setdefault((error.step, _general(error)), []).append(error)
    found = filter(None, (_obstacle(tuple(errors), pods) for errors in alike.values()))
    return sorted(found, key=lambda each: (not each.stops_all, -len(each.errors)))


def _obstacle(errors: tuple[StartError, ...], pods: Pods) -> Obstacle | None:
    """Return the fault of the node behind these similar errors, or None if the pods may be to blame."""
    step, said = errors[0].step, errors[0].said
    advice = known.rule.advice if (known := first_of(said, "node")) else ""
    advice = program.advice if (program := broken_program(said)) else advice
    waiting = [pod for pod in pods.waiting if any(pod.name == each.pod for each in errors)]
    is_shared = step != "image" and len({_workload(pod) for pod in waiting}) > 1
    if search(said, "pods_own_fault") and not (is_shared and any(map(_effect, waiting))):
        return None
    if not (advice or is_shared or step == "sandbox"):
        return None
    if _has_started(pods, within=min(each.first for each in errors)):
        return Obstacle(errors, advice, stops_all=False) if advice else None
    # The log only reaches back for minutes. A pod that has never started may have failed since it was created.
    ages = [pod.age for pod in waiting if pod.status == "ContainerCreating"]
    is_doubtful = not advice and len(ages) == len(errors) == 1 and _has_started(pods, within=ages[0])
    return Obstacle(errors, advice, stops_all=not is_doubtful)


def _has_started(pods: Pods, within: int) -> bool:
    """Return whether a pod younger than `within` seconds got its own address and has started."""
    return pods.newest is not None and pods.newest < within


def _general(error: StartError) -> str:
    """Return the error message without what differs from pod to pod: quoted names, and words with digits."""
    return re.sub(r'"[^"]*"|(?<![^\s"])[^\s\d]*\d\S*', "", error.said)


def _workload(pod: WaitingPod) -> str:
    """Return the name of the pod's workload without namespace and numbers: copies of it make the same mistakes."""
    kind, __, name = (pod.owner or pod.name).partition("/")
    return re.sub(r"-[^-]+$", "", name) if kind in ("ReplicaSet", "Job") else re.sub(r"-?\d+$", "", name)


def _waited(pod: WaitingPod, node: Node) -> int:
    """Return the seconds for which the running kubelet has had the pod."""
    return min(pod.age, facts_of(node, KubeletFacts).active_for or 0)


def unexplained(node: Node) -> list[WaitingPod]:
    """Return the pods that the kubelet has ignored for minutes while it started none, if several workloads are hit."""
    pods = pods_of(node)
    known = {each.pod for each in pods.errors}
    silent = [
        pod
        for pod in pods.waiting
        if pod.status in ("Pending", "Unknown") and pod.name not in known and _waited(pod, node) > STARTING
        if not _has_started(pods, within=_waited(pod, node))
    ]
    return silent if len(set(map(_workload, silent))) > 1 else []


def essential_down(node: Node) -> list[tuple[WaitingPod, str]]:
    """Return the pods of essential DaemonSets that should be ready by now, each with the consequence for the node."""
    return [(pod, effect) for pod in _overdue(node) if (effect := _effect(pod))]


def daemons_down(node: Node) -> list[WaitingPod]:
    """Return the pods of other DaemonSets, and of add-ons outside kube-system, that should be ready by now."""
    return [
        pod
        for pod in _overdue(node)
        if pod.owner.startswith("DaemonSet/") or (role_of(workload_of(pod)) and not pod.name.startswith("kube-system/"))
        if not _effect(pod)
    ]


def _overdue(node: Node) -> list[WaitingPod]:
    """Return the pods that should be ready by now."""
    return [pod for pod in faltering(node) if _waited(pod, node) > (_RETRIED if _has_failed(pod, node) else STARTING)]


def faltering(node: Node) -> list[WaitingPod]:
    """Return the pods that have failed, or are not ready after a minute."""
    waiting = (pod for pod in pods_of(node).waiting if pod.status != "Terminating")
    return [pod for pod in waiting if _waited(pod, node) > _RETRIED or _has_failed(pod, node)]


def _has_failed(pod: WaitingPod, node: Node) -> bool:
    """Return whether the pod's status or a repeated error of the kubelet shows a failure."""
    if not _ON_ITS_WAY.fullmatch(pod.status):
        return True
    return pod.status != "Running" and any(each.pod == pod.name and each.goes_on for each in pods_of(node).errors)


def unregistered_drivers(node: Node) -> dict[str, list[WaitingPod]]:
    """Map each CSI driver that the kubelet has lacked for a minute to the pods that wait to mount or unmount."""
    found: dict[str, list[WaitingPod]] = {}
    ending = {pod.name for pod in pods_of(node).waiting if pod.status == "Terminating"}
    for error in (*pods_of(node).failing, *(e for e in pods_of(node).errors if e.pod in ending and e.goes_on)):
        if error.first > _RETRIED and (named := search(error.said, "storage_driver_missing")):
            found.setdefault(named["subject"], []).extend(p for p in pods_of(node).waiting if p.name == error.pod)
    return found


def unproven(node: Node, cluster: Cluster) -> str:
    """Return a failure that may be the node's but is too young to be judged, unless a canary disproves it; else ""."""
    pods, canary = pods_of(node), cluster.pod_canaries.get(node.name)
    if (canary is not None and not canary.untried and not canary.not_started) or essential_down(node):
        return ""
    young = (each for each in pods.errors if each.step == "sandbox" and each.first < _RETRIED and not each.goes_on)
    errors = {e.pod: e for e in young if _obstacle((e,), pods) and not _has_started(pods, within=e.first)}
    for pod in pods.waiting:
        if _effect(pod) and not _ON_ITS_WAY.fullmatch(pod.status) and pod.status != "Terminating":
            return f"{pod.name} does not run yet ({pod.status})"
        if pod.name in errors and pod.status not in ("Running", "Terminating"):
            return f"{pod.name} has got no sandbox yet: {innermost(errors[pod.name].said)}"
    return ""


def essential_errors(node: Node, cluster: Cluster) -> tuple[str, ...]:
    """Return the kubelet's errors for essential pods that are down, and for CoreDNS if none of its pods is ready."""
    pods = pods_of(node)
    failing = {each.pod for each in pods.failing}
    # A pod that crashes may have got past an error that was not repeated.
    down = {pod.name for pod, __ in essential_down(node) if pod.name in failing or "CrashLoopBackOff" not in pod.status}
    system = (pod for pod in pods.waiting if pod.name in failing and pod.name.startswith("kube-system/"))
    down |= {pod.name for pod in system if _workload(pod) in unserved(cluster)}
    return tuple(each.said for each in pods.errors if each.pod in down)


def _effect(pod: WaitingPod) -> str:
    """Return what the node loses without this pod, or "" if the pod is not essential."""
    role = role_of(workload_of(pod)) if pod.owner.startswith("DaemonSet/") else None
    return f"its {role.effect}" if role and role in (DNS, PROXY, NETWORK) else ""
