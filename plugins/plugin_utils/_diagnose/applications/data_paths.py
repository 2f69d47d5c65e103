"""Where the volumes of a pod are on its node: nobody can exec into a container that crashes. Pure."""

from __future__ import annotations

from dataclasses import dataclass

from ..._inspect.applications.applications import Applications, Mount, Pod
from ...model import Cluster
from ..common.failure_rules import search
from .accounts import Account
from .silence import host_of

__all__ = ["DataPath", "data_paths", "has_damaged_data"]

_MOST = 4  # volumes of one pod
# The kinds of volume, besides those of CSI drivers, that the kubelet mounts below the directory of the pod.
_MOUNTED_FOR_POD = ("nfs", "iscsi", "fc", "rbd", "cephfs")


@dataclass(frozen=True)
class DataPath:
    """One volume that a pod can write to."""

    # Its path in the container, and on the node.
    mount: str
    path: str
    node: str
    # NAMESPACE/NAME; empty for a hostPath of the pod itself.
    claim: str = ""
    # True if the volume is only at this path while the pod exists.
    is_temporary: bool = False

    @property
    def line(self) -> str:
        """Say where the volume is."""
        remark = ", as long as the pod exists" if self.is_temporary else ""
        return f"its volume at {self.mount} is {self.path} on {self.node}{remark}"


def has_damaged_data(account: Account) -> bool:
    """Tell whether the application says that a file of its own is in the way, or damaged."""
    return account.error.is_logged and bool(search(account.error.text, "data_damaged"))


def data_paths(pod: Pod | None, cluster: Cluster) -> tuple[DataPath, ...]:
    """Return the pod's first volumes whose paths are known, those of claims first."""
    if pod is None or not pod.node:
        return ()
    mounts = sorted(pod.mounts, key=lambda mount: not mount.claim)
    return tuple(filter(None, (_of_mount(mount, pod, cluster) for mount in mounts)))[:_MOST]


def _of_mount(mount: Mount, pod: Pod, cluster: Cluster) -> DataPath | None:
    facts = cluster.applications or Applications()
    claim = facts.claims.get(mount.claim)
    volume = facts.volumes.get(claim.volume) if claim else None
    lasting = mount.host_path or (volume.path if volume else "")
    path = lasting
    if claim and volume and not lasting:
        host = host_of(pod.node, cluster)
        root = (host.kubelet.root if host and host.kubelet else "") or "/var/lib/kubelet"
        if volume.handle:
            path = f"{root}/pods/{pod.uid}/volumes/kubernetes.io~csi/{claim.volume}/mount"
        elif volume.driver in _MOUNTED_FOR_POD:
            path = f"{root}/pods/{pod.uid}/volumes/kubernetes.io~{volume.driver}/{claim.volume}"
    if not path:
        return None
    whole = f"{path.rstrip('/')}/{mount.sub_path}" if mount.sub_path else path
    return DataPath(mount.path, whole, pod.node, mount.claim, is_temporary=not lasting)
