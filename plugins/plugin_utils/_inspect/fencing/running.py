"""The pods that a node really runs, and their volumes, as pods_running.sh reports them."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import NamedTuple

from ...codec import OPTIONAL

__all__ = ["NodePod", "PodVolume", "Running", "parse"]


class PodVolume(NamedTuple):
    """A volume whose data outlasts its pod."""

    # That of the PersistentVolume, or else that in the pod.
    name: str
    is_mounted: bool
    is_local: bool


class NodePod(NamedTuple):
    """A pod of the API for which the kubelet has a directory. The directory outlasts a boot."""

    uid: str
    # NAMESPACE/NAME, or the UID if the pod has never had a container.
    name: str
    # The pod has a process besides its sandbox.
    is_running: bool = False
    volumes: tuple[PodVolume, ...] = ()


@dataclass(frozen=True)
class Running:
    """What the kernel and the kubelet's directories show. Neither the API nor the runtime is asked."""

    # Why the node could not be read; all else is empty then.
    unread: str = ""
    boot: str = ""
    has_kubelet: bool = False
    pods: tuple[NodePod, ...] = ()
    # The mount points at which storage drivers have staged volumes.
    staged: tuple[str, ...] = ()
    # The IDs of the containers that have a process.
    containers: tuple[str, ...] = field(default=(), metadata=OPTIONAL)


def parse(lines: Iterable[str]) -> Running:
    """Parse the script's output."""
    rows = [line.split(" ") for line in lines]

    def of(kind: str, count: int) -> list[list[str]]:
        return [row[1:] for row in rows if row[0] == kind and len(row) == count + 1]

    logs = (directory.split("_") for (directory,) in of("log", 1))
    names = {parts[2]: f"{parts[0]}/{parts[1]}" for parts in logs if len(parts) == 3}
    running, mounted = {uid for (uid,) in of("runs", 1)}, {(uid, name) for uid, name in of("mount", 2)}
    volumes: dict[str, list[PodVolume]] = {}
    for uid, plugin, name in of("volume", 3):
        volumes.setdefault(uid, []).append(PodVolume(name, (uid, name) in mounted, plugin == "local-volume"))
    uids = sorted({uid for (uid,) in of("pod", 1)} | running)
    return Running(
        boot="".join(boot for (boot,) in of("boot", 1)),
        has_kubelet=bool(of("kubelet", 0)),
        pods=tuple(NodePod(uid, names.get(uid, uid), uid in running, tuple(volumes.get(uid, ()))) for uid in uids),
        staged=tuple(point for (point,) in of("staged", 1)),
        containers=tuple(container for (container,) in of("container", 1)),
    )
