"""The stores that a changed mount hides from their running daemons, and what fails because of that. Pure."""

from __future__ import annotations

from dataclasses import dataclass

from ..._inspect.comparisons.held import HIDDEN_STATES
from ...model import Cluster, Node, once
from ..edits.components import RUNTIME
from ..views.comparisons import comparison_of

__all__ = ["FOLLOWS", "REOPEN", "STORE_HIDDEN", "HiddenStore", "hidden_stores", "pods_without_container"]

STORE_HIDDEN = "host.store_hidden"
REOPEN = "runtime_reopen"
# The findings that the hidden store of a component explains on its node.
FOLLOWS = {
    RUNTIME: (
        *("runtime.image_missing", "runtime.image_damaged", "runtime.layer_damaged", "runtime.copy_unfinished"),
        *("runtime.database_corrupted", "runtime.container_orphaned", "kubelet.pods_stuck"),
    ),
    "kubelet": (
        *("kubelet.config_missing", "kubelet.client_cert_empty", "kubelet.volume_stuck", "kubelet.pods_stuck"),
    ),
}
# The daemons of each runtime. A node may run others for other purposes.
_DAEMONS = {"containerd": ("containerd",), "docker": ("dockerd", "containerd"), "crio": ("crio",)}
_NO_CONTAINER = (
    *("ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "ImageInspectError"),
    *("CreateContainerError", "RunContainerError", "StartError"),
)


@dataclass(frozen=True)
class HiddenStore:
    """The directory of a running daemon, whose mount has changed since that daemon started."""

    # RUNTIME or "kubelet"
    component: str
    program: str
    # One of HIDDEN_STATES.
    state: str
    mount: str
    # The file or the volume that the daemon still has.
    path: str
    # NAMESPACE/NAME of the pods that run on the node.
    pods: tuple[str, ...]


@once
def hidden_stores(cluster: Cluster, host: str) -> tuple[HiddenStore, ...]:
    """Return the hidden stores of the host's kubelet and of that kubelet's runtime.

    Every inspection compares etcd's data directory: see etcd.data_not_kept.
    """
    if (made := comparison_of(cluster, "files", host)) is None:
        return ()
    runtime = cluster.node(host).runtime
    components = {"kubelet": "kubelet"}
    if runtime is not None and not cluster.would(REOPEN, host):
        components |= dict.fromkeys(_DAEMONS.get(runtime.kind, ()), RUNTIME)
    stores = []
    for difference in made.differences:
        program, __, path = difference.thing.partition(" ")
        if difference.other in HIDDEN_STATES and program in components:
            mount, *pods = made.notes[difference.thing].split(" ")
            state = difference.other or ""
            stores.append(
                HiddenStore(components[program], program, state, mount.replace("\\040", " "), path, tuple(pods))
            )
    return tuple(stores)


def pods_without_container(node: Node) -> tuple[str, ...]:
    """Return the node's pods for which the runtime finds no image, or makes no container."""
    waiting = node.kubelet.needs.pods.waiting if node.kubelet is not None else ()
    return tuple(pod.name for pod in waiting if pod.status.removeprefix("Init:") in _NO_CONTAINER)
