"""Which component of a node does not run because it has hit a corrupted file system."""

from __future__ import annotations

import re

from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node

__all__ = ["FSCK", "stopped_by_corruption"]

FSCK = "unmount it and run fsck (xfs_repair for XFS); for the root file system, reboot with fsck.mode=force"
_CORRUPTED = re.compile(
    r"structure needs cleaning|/\S+: bad message", re.IGNORECASE
)  # EUCLEAN; EBADMSG for a wrong checksum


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
