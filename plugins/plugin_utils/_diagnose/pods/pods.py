"""Which pods do not start because of their node, and not because of their own image, command or volumes. Pure."""

from __future__ import annotations

import re
from dataclasses import dataclass

from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.pods.pods import Pods, StartError, WaitingPod
from ...model import Cluster, Node, facts_of
from ..addons.addons import STARTING, unserved
from ..log_lines import innermost
from ..runtime.runtime_programs import broken_program

__all__ = ["Obstacle", "essential_down", "essential_errors", "obstacles", "pods_of", "unexplained", "unproven"]

# Errors that are the pod's own fault, however many applications have them.
_OWN = re.compile(
    r"no runtime for |[Rr]untime(Class| handler)|[Nn]etwork-?[Aa]ttachment|(write|invalid) sysctl"
    r"|init: (open|write) /proc/sys/"
    r"|OOM-killed|memory limit|pod Hostname|sethostname|DNS label|FQDN|cannot open hostport|no command specified"
    r"|mounting .* to rootfs|failed to mkdir|mount source path|(seccomp|apparmor) profile|no users found"
    r"|unable to find user"
    r"|chdir to cwd|(configmap|secret|serviceaccount)s? \S+ not (found|registered)|object \S+ not registered"
    r"|non-existent"
)
# Errors that are the node's fault even if only one pod has them, each with advice. Other errors are judged by the pods
# that they hit.
_OF_NODE = {
    r'"cni0" already has': "delete the bridge, which has the addresses of an earlier network: ip link delete cni0",
    r"flannel/subnet\.env": "check the Flannel pod of this node, which has not written its configuration",
    r"getting ClusterInformation": "delete the calico-node pod of this node: the network plugin has an old token",
    r"failed to find plugin": "delete the pod of the network plugin on this node: it installs its programs again",
    r"connect to Cilium": "check the Cilium pod of this node, which does not answer",
    r"cni plugin not initialized": (
        "check the pod of the network plugin on this node, which has not written its configuration"
    ),
    r"netplugin failed|fork/exec \S*/cni/": (
        "install the program of the network plugin again, or copy it from another node"
    ),
    r"too many open files": "raise fs.inotify.max_user_instances",
    r"no space left on device": "check the free space and inodes of this node: df -h; df -i",
    r"read-only file system|input/output error": "check the disks of this node: dmesg",
    r"reserve sandbox name": "restart containerd, which has reserved the name of a sandbox that it no longer has",
    r"already in use by container": (
        "remove the exited containers whose names are in the log of the kubelet with docker rm"
    ),
    r"executable file not found|binary not installed|fork/exec ": (
        "install that program on this node, or correct its name"
    ),
    r"need a /sbin/mount": "install the mount helper of that file system on this node, such as nfs-common or nfs-utils",
    r"failed to stat parent|layer does not exist|blob not found": "the container runtime has lost layers of its images",
}
# DaemonSets without whose pod the other pods of a node do not work.
_ESSENTIAL = {
    r"kube-proxy": "its pods cannot reach services",
    r"node-?local-?dns": "its pods cannot resolve names",
    r"calico-node|canal|cilium|(kube-)?flannel(-ds.*)?|antrea-agent|kube-router|weave-net|kindnet|kube-ovn-cni"
    r"|ovnkube-node"
    r"|kube-multus-ds.*": "its pods may have no network",
}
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
    for error in pods.failing:
        if not pods.is_listed and "dial tcp" in error.said:
            continue  # the network plugin cannot reach the API server either, which has a finding of its own
        alike.setdefault((error.step, _general(error)), []).append(error)
    found = filter(None, (_obstacle(tuple(errors), pods) for errors in alike.values()))
    return sorted(found, key=lambda each: (not each.stops_all, -len(each.errors)))


def _obstacle(errors: tuple[StartError, ...], pods: Pods) -> Obstacle | None:
    """Return the fault of the node behind these similar errors, or None if the pods may be to blame."""
    step, said = errors[0].step, errors[0].said
    advice = next((text for words, text in _OF_NODE.items() if re.search(words, said)), "")
    advice = program.advice if (program := broken_program(said)) else advice
    waiting = [pod for pod in pods.waiting if any(pod.name == each.pod for each in errors)]
    is_shared = step != "image" and len({_workload(pod) for pod in waiting}) > 1
    if _OWN.search(said) and not (is_shared and any(map(_effect, waiting))):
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
    return re.sub(r'"[^"]*"|\S*\d\S*', "", error.said)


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
    failing = {each.pod for each in pods_of(node).failing}
    found = []
    for pod in pods_of(node).waiting:
        patience = STARTING if _ON_ITS_WAY.fullmatch(pod.status) and pod.name not in failing else _RETRIED
        if (effect := _effect(pod)) and pod.status != "Terminating" and _waited(pod, node) > patience:
            found.append((pod, effect))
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
    return next((text for name, text in _ESSENTIAL.items() if re.fullmatch(f"DaemonSet/({name})", pod.owner)), "")
