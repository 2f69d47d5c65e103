"""Which images of a node may be damaged, judging by its pods, and which of them are. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ..._inspect.applications.applications import Container, Pod
from ..._inspect.runtime.layers import DamagedFiles
from ..._inspect.runtime.runtimes import abilities
from ...model import Cluster, Node, once
from ..applications.silence import host_of
from ..applications.unready import siblings_of, unready_pods
from ..common.failure_rules import matching
from ..workloads.pod_needs import image_donors
from .runtime_data import corruption, damaged_images, without_layer

__all__ = ["DamagedImage", "damaged_layers", "layer_donors", "steps_on", "suspects"]

_ON_ITS_WAY = ("ContainerCreating", "PodInitializing", "CreateContainerConfigError", "InvalidImageName")
_PEERS = 3
_STARTING = 60  # seconds for which a container may run without being ready


@dataclass(frozen=True)
class DamagedImage:
    """An image that is damaged on one node."""

    name: str
    # NAMESPACE/NAME of the pods that fail with it there.
    pods: tuple[str, ...]
    parts: tuple[DamagedFiles, ...]
    # The runtime's error, if it misses a layer or a blob.
    error: str = ""


@once
def suspects(cluster: Cluster) -> dict[str, dict[str, list[Pod]]]:
    """Map each host to the images with which its pods fail, and these to the pods that show the failure."""
    now = int(cluster.now.timestamp())
    found: dict[str, dict[str, list[Pod]]] = {}
    for pod in (pod for pod in unready_pods(cluster) if not pod.deleted):
        hosts = sorted(set(siblings_of(pod, cluster).values()) - {""})
        for image in dict.fromkeys(container.image for container in pod.containers if _fails(container, now)):
            for host in (host for host in hosts if _can_compare(cluster.node(host))):
                found.setdefault(host, {}).setdefault(image, []).append(pod)
    return found


def _fails(container: Container, now: int) -> bool:
    if container.is_ready or container.waits in _ON_ITS_WAY:
        return False
    return not container.running_since or bool(container.restarts) or now - container.running_since > _STARTING


def _can_compare(node: Node) -> bool:
    """Tell whether the node's runtime works as a whole. Otherwise another finding is about all its images."""
    if node.runtime is None or node.kubelet is None or not node.runtime.answers:
        return False
    return abilities(node.runtime.kind).handles_images and not corruption(node) and not without_layer(node)


def damaged_layers(node: Node, cluster: Cluster) -> Iterator[DamagedImage]:
    """Yield the images with which pods fail on the node, if their files or the runtime's errors prove damage."""
    for image, pods in suspects(cluster).get(node.name, {}).items():
        compared = cluster.image_damage.get((node.name, image))
        if compared is None or image in damaged_images(node):
            continue
        here = [pod for pod in pods if host_of(pod.node, cluster) is node]
        said = (container.message for pod in here for container in pod.containers if container.image == image)
        # A registry that lacks a blob says the same as a runtime that has lost one.
        errors = [error for error in matching(said, "image_damaged") if "pull" not in error]
        error = next(iter(errors), "") if compared.unread and compared.is_there else ""
        if compared.parts or error:
            yield DamagedImage(image, tuple(pod.name for pod in here or pods), compared.parts, error)


def layer_donors(node: Node, cluster: Cluster, image: str) -> list[str]:
    """Return the peers to compare an image with: first those on which a workload with that image is ready."""
    workloads = cluster.applications.workloads if cluster.applications else ()
    using = (w for w in workloads if any(c.image == image for pod in w.pods for c in pod.containers))
    ready = (host_of(name, cluster) for workload in using for names in workload.ready_on.values() for name in names)
    kind = node.runtime.kind if node.runtime else ""
    same = [host.name for host in ready if host and host.runtime and host.runtime.kind == kind and not host.outside]
    return [host for host in dict.fromkeys((*same[:_PEERS], *image_donors(node, cluster))) if host != node.name]


def steps_on(host: str, cluster: Cluster) -> int:
    """Count the kinds of steps with which this run has changed the images of the host."""
    return sum((kind, host) in cluster.attempts for kind in ("image_copy", "layer_restore", "runtime_database"))
