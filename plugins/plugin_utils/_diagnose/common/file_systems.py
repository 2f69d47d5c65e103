"""Find the file system of a path, and the components that a corrupted file system has stopped."""

from __future__ import annotations

import re

from ..._inspect.host.host import Disk
from ..._inspect.host.kernel import KernelFacts
from ..._inspect.text.paths import is_below
from ...model import Node
from .failure_rules import matching

__all__ = ["FSCK", "disk_lines", "disk_with", "stopped_by_corruption"]

FSCK = "unmount it and run fsck (xfs_repair for XFS); for the root file system, reboot with fsck.mode=force"


def disk_with(node: Node, path: str) -> Disk | None:
    """Return the disk that this path is on, or None if unknown."""
    disks = node.host.disks if node.host is not None and path else ()
    return max((d for d in disks if is_below(path, d.mount)), key=lambda d: len(d.mount), default=None)


def disk_lines(kernel: KernelFacts, disk: Disk, *rows: str, within: float = float("inf")) -> list[str]:
    """Return the kernel's lines that have one of these rows of the table, and name a device of the disk."""
    lines = matching((line.text for line in kernel.log if line.age <= within), *rows)
    return [line for line in lines if any(re.search(rf"\b{re.escape(name)}\b", line) for name in disk.devices)]


def stopped_by_corruption(node: Node) -> dict[str, str]:
    """Map each failing component (kubelet, runtime, etcd) to its last log line about a corrupted file system.

    Inactive units are skipped: they may have logged the line before a reboot.
    """
    logs = {
        name: facts.log_tail
        for name, facts in (("kubelet", node.kubelet), ("runtime", node.runtime))
        if facts is not None and facts.active in ("activating", "failed")
    }
    if node.etcd is not None and not node.etcd.listening and node.kubelet is not None and node.kubelet.healthy:
        logs["etcd"] = node.etcd.log_tail
    return {name: line for name, log in logs.items() for line in matching(log, "file_system_corrupted")}
