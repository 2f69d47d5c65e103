"""The file systems of a node: which one has a path, and which component does not run because one is corrupted."""

from __future__ import annotations

import re

from ..._inspect.host.host import Disk
from ...model import Node

__all__ = ["FSCK", "disk_with", "stopped_by_corruption"]

FSCK = "unmount it and run fsck (xfs_repair for XFS); for the root file system, reboot with fsck.mode=force"
_CORRUPTED = re.compile(
    r"structure needs cleaning|/\S+: bad message", re.IGNORECASE
)  # EUCLEAN; EBADMSG for a wrong checksum


def disk_with(node: Node, path: str) -> Disk | None:
    """The disk that this path is on; None: unknown."""
    disks = node.host.disks if node.host is not None and path else ()
    return max(
        (d for d in disks if f"{path}/".startswith(f"{d.mount.rstrip('/')}/")), key=lambda d: len(d.mount), default=None
    )


def stopped_by_corruption(node: Node) -> dict[str, str]:
    """kubelet, runtime or etcd -> its last log line that says so. A unit that is inactive may have logged it before a reboot."""
    logs = {
        name: facts.log_tail
        for name, facts in (("kubelet", node.kubelet), ("runtime", node.runtime))
        if facts is not None and facts.active in ("activating", "failed")
    }
    if node.etcd is not None and not node.etcd.listening and node.kubelet is not None and node.kubelet.healthy:
        logs["etcd"] = node.etcd.log_tail
    return {name: line for name, log in logs.items() for line in log if _CORRUPTED.search(line)}
