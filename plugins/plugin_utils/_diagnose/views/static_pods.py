"""Which files the kubelet runs the control plane from, and in which versions. Pure."""

from __future__ import annotations

import re
from dataclasses import dataclass

from ..._inspect.kubelet.static_pods import StaticPod
from ..._inspect.text.manifests import CONTROL_PLANE
from ..._inspect.text.versions import numbers_of
from ...model import Cluster, Node

__all__ = ["STRAY", "Shadow", "not_started", "own_manifests", "running", "shadows", "tag_of", "upgraded", "versions"]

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


def upgraded(node: Node, cluster: Cluster) -> dict[str, tuple[str, str]]:
    """Map each component that an unfinished upgrade of this node has reached to its old and new image tag.

    kubeadm begins with etcd, which has versions of its own. etcd counts if all other masters differ only in an older
    etcd, and the new image is missing: a node that a later kubeadm has joined has a newer etcd, too.
    """
    own, found = own_manifests(node), versions(node)
    if len(set(found.values())) > 1:
        old = own[min(found, key=found.__getitem__)]
        return {name: (_tag(old), _tag(own[name])) for name, version in found.items() if version > _version(old)}
    peers = [m for m in cluster.masters if m is not node]
    members = [own_manifests(m).get("etcd") for m in peers if set(versions(m).values()) == set(found.values())]
    older = [pod for pod in members if pod and "etcd" in own and () < _version(pod) < _version(own["etcd"])]
    ahead = {"etcd": (_tag(older[0]), _tag(own["etcd"]))} if older and len(older) == len(peers) else {}
    return ahead if _has_never_run(node, ahead) else {}


def _has_never_run(node: Node, newer: dict[str, tuple[str, str]]) -> bool:
    """Return whether the node lacks the new images and no others. If it lost others too, the new ones may have run."""
    own = own_manifests(node)
    if {name for name in own if _lacks_image(node, name)} != set(newer):
        return False
    return not any(_is_unlisted(node, name, old) for name, (old, __) in newer.items())


def _is_unlisted(node: Node, component: str, tag: str) -> bool:
    """Return whether the runtime's image list proves that tag missing. The list omits digests and other image names."""
    pod, listed = own_manifests(node)[component], node.runtime.plane_images if node.runtime is not None else None
    would_be_listed = pod.image.rpartition("/")[2] == f"{component}:{_tag(pod)}"
    return listed is not None and would_be_listed and f"{component}:{tag}" not in listed


def _lacks_image(node: Node, component: str) -> bool:
    pod = own_manifests(node)[component]
    if node.kubelet is not None and pod.image in node.kubelet.needs.missing_images:
        return True
    if {"etcd": node.etcd, "kube-apiserver": node.apiserver}.get(component, node.controllers) is None:
        return False
    is_ending = component == "kube-apiserver" and node.apiserver is not None and not node.apiserver.listening
    is_down = is_ending or component not in running(node)
    return is_down and _is_unlisted(node, component, _tag(pod))


def tag_of(version: tuple[int, ...]) -> str:
    """Format a version as an image tag, such as v1.36.3."""
    return "v" + ".".join(map(str, version))


def not_started(node: Node, cluster: Cluster) -> tuple[str, ...]:
    """Return the upgraded components if none of them has run in its new version, else ()."""
    newer = upgraded(node, cluster)
    return tuple(newer) if _has_never_run(node, newer) else ()


def running(node: Node) -> frozenset[str]:
    """Return the names of the node's components that are running."""
    found = {
        "kubelet": node.kubelet is not None and node.kubelet.running,
        "etcd": node.etcd is not None and node.etcd.listening,
        "kube-apiserver": node.apiserver is not None and node.apiserver.started,
        **{each.name: each.started for each in (node.controllers.controllers if node.controllers is not None else ())},
    }
    return frozenset(name for name, runs in found.items() if runs)
