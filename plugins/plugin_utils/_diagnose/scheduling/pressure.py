"""Whether the cause of a node's DiskPressure is still there. Pure."""

from __future__ import annotations

from ..._inspect.host.host import Disk, HostFacts
from ..._inspect.host.reclaimable import Candidate
from ...model import Node
from ..common.node_gates import is_low

__all__ = ["only_lingers", "pressing_logs"]

# The share of a disk from which logs count as the cause of the pressure.
_TO_BLAME = 0.25
# The kubelet's default limits for the free share of the disk with its images, and of inodes.
_IMAGE_ROOM = 0.15
_INODE_ROOM = 0.05


def pressing_logs(node: Node, disk: Disk) -> tuple[Candidate, ...]:
    """Return the logs that put the kubelet under DiskPressure on this disk, also if deleted images have made room.

    These are the largest ones, and only so many that the others are not to blame.
    """
    if node.kubelet is None or node.host is None or _has_other_cause(node.host, disk):
        return ()
    logs = [each for each in node.kubelet.needs.pods.placement.overgrown if each.mount == disk.mount]
    rest, blamed = sum(each.size for each in logs), []
    if rest > disk.size - disk.free:
        return ()  # they have been emptied since they were listed
    for each in sorted(logs, key=lambda log: -log.size):
        if rest > _TO_BLAME * disk.size:
            blamed.append(each)
            rest -= each.size
    return tuple(blamed)


def _has_other_cause(host: HostFacts, disk: Disk) -> bool:
    """Tell whether DiskPressure is not about this disk's bytes: inodes are short, or the images are on another disk."""
    if is_low(disk):
        return False
    is_apart = any(host.images in other.holds for other in host.disks if other != disk)
    return is_apart or (disk.free > _IMAGE_ROOM * disk.size and disk.inodes_free < _INODE_ROOM * disk.inodes)


def only_lingers(node: Node) -> bool:
    """Tell whether the node has DiskPressure without a cause: the kubelet keeps the condition for five more minutes."""
    if node.kubelet is None or node.host is None or not node.host.disks:
        return False
    has_room = all(
        disk.free > _IMAGE_ROOM * disk.size
        and disk.inodes_free >= _INODE_ROOM * disk.inodes
        and not pressing_logs(node, disk)
        for disk in node.host.disks
    )
    has_thresholds = {"evictionHard", "evictionSoft"} & set(node.kubelet.setting_names)
    return has_room and not has_thresholds and any(c.kind == "DiskPressure" for c in node.kubelet.needs.pods.conditions)
