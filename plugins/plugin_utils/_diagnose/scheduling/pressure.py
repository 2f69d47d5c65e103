"""Whether the cause of a node's DiskPressure is still there. Pure."""

from __future__ import annotations

from pathlib import PurePosixPath

from ..._inspect.host.host import Disk
from ..._inspect.pods.scheduling import OvergrownLog
from ...model import Node

__all__ = ["only_lingers", "pressing_logs"]

# The share of a disk from which logs count as the cause of the pressure.
_TO_BLAME = 0.25


def pressing_logs(node: Node, disk: Disk) -> tuple[OvergrownLog, ...]:
    """Return the logs that put the kubelet under DiskPressure on this disk, also if deleted images have made room."""
    if node.kubelet is None or node.host is None:
        return ()
    audit = node.host.audit_log.removesuffix(PurePosixPath(node.host.audit_log).suffix)
    here = (each for each in node.kubelet.needs.pods.placement.overgrown if each.mount == disk.mount)
    logs = tuple(each for each in here if not (audit and each.path.startswith(audit)))
    # Logs that exceed the used space have been emptied since they were listed.
    return logs if _TO_BLAME * disk.size < sum(each.size for each in logs) <= disk.size - disk.free else ()


def only_lingers(node: Node) -> bool:
    """Tell whether the node has DiskPressure without a cause: the kubelet keeps the condition for five more minutes."""
    if node.kubelet is None or node.host is None or not node.host.disks:
        return False
    has_room = all(
        disk.free > 0.15 * disk.size and disk.inodes_free >= 0.05 * disk.inodes and not pressing_logs(node, disk)
        for disk in node.host.disks
    )
    has_thresholds = {"evictionHard", "evictionSoft"} & set(node.kubelet.setting_names)
    return has_room and not has_thresholds and any(c.kind == "DiskPressure" for c in node.kubelet.needs.pods.conditions)
