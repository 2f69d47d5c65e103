"""Which files the kubelet runs the control plane from, and in which versions. Pure."""

from __future__ import annotations

import re
from dataclasses import dataclass

from ..._inspect.kubelet.static_pods import StaticPod
from ..._inspect.text.manifests import CONTROL_PLANE
from ..._inspect.text.versions import numbers_of
from ...model import Node

__all__ = ["STRAY", "Shadow", "own_manifests", "running", "shadows", "tag_of", "versions"]

# What editors, package managers and Ansible call their backups.
STRAY = re.compile(r"(~|\.(bak|orig|old|save|backup|rpmsave|rpmnew|dpkg-\w+|sw[op]|\d{4}-\d\d-\d\d\S*))$")


@dataclass(frozen=True)
class Shadow:
    """A manifest of which the kubelet runs a copy."""

    component: str
    manifest: StaticPod
    # Other files that define the same pod. The kubelet runs the last one.
    copies: tuple[StaticPod, ...]


def own_manifests(node: Node) -> dict[str, StaticPod]:
    """Map each control plane component to its readable manifest, if that has the name that kubeadm gives it."""
    pods = {pod.path.rpartition("/")[2]: pod for pod in (node.kubelet.pods if node.kubelet else ()) if not pod.problem}
    return {name: pods[f"{name}.yaml"] for name in CONTROL_PLANE if f"{name}.yaml" in pods}


def shadows(node: Node) -> tuple[Shadow, ...]:
    """Return the manifests that the kubelet ignores in favour of a copy, whose name sorts later.

    A copy counts if it is a backup that differs from the manifest, or if its kube-apiserver has exited.
    """
    api, found = node.apiserver, []
    has_exited = api is not None and not api.listening and not api.started and 0 < api.kubelet_started < api.log_written
    for name, own in own_manifests(node).items():
        pods = node.kubelet.pods if node.kubelet is not None else ()
        copies = sorted((pod for pod in pods if pod.pod == own.pod and pod is not own), key=lambda pod: pod.path)
        if not copies or copies[-1].path < own.path:
            continue
        is_backup = STRAY.search(copies[-1].path) or copies[-1].path.startswith(own.path.removesuffix(".yaml"))
        if (copies[-1].digest != own.digest and is_backup) or (name == "kube-apiserver" and has_exited):
            found.append(Shadow(name, own, tuple(copies)))
    return tuple(found)


def versions(node: Node) -> dict[str, tuple[int, ...]]:
    """Map each control plane component except etcd to the version in the tag of its image."""
    found = {
        name: _version(pod) for name, pod in own_manifests(node).items() if name != "etcd" and _tag(pod).startswith("v")
    }
    return {name: version for name, version in found.items() if version}


def _tag(pod: StaticPod) -> str:
    return pod.image.rpartition("/")[2].partition("@")[0].partition(":")[2]


def _version(pod: StaticPod) -> tuple[int, ...]:
    """Return the version in the pod's image tag without a vendor's suffix, or () if the tag is no version."""
    numbers = numbers_of(_tag(pod))[:3]
    return numbers if len(numbers) == 3 else ()


def tag_of(version: tuple[int, ...]) -> str:
    """Format a version as an image tag, such as v1.36.3."""
    return "v" + ".".join(map(str, version))


def running(node: Node) -> frozenset[str]:
    """Return the names of the node's components that are running."""
    found = {
        "kubelet": node.kubelet is not None and node.kubelet.running,
        "etcd": node.etcd is not None and node.etcd.listening,
        "kube-apiserver": node.apiserver is not None and node.apiserver.started,
        **{each.name: each.started for each in (node.controllers.controllers if node.controllers is not None else ())},
    }
    return frozenset(name for name, runs in found.items() if runs)
