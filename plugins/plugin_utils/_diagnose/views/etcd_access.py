"""Explains why a running etcd could not be queried. Pure."""

from __future__ import annotations

from ...model import Cluster

__all__ = ["closed", "no_reference"]


def closed(cluster: Cluster) -> str:
    """Return why members that answer cannot be queried, or ""."""
    return next((node.etcd.closed for node in cluster.etcd_hosts if node.etcd is not None and node.etcd.closed), "")


def no_reference(cluster: Cluster) -> str:
    """Return why no member was seen to read with a quorum. A member that cannot be queried may well have one."""
    return closed(cluster) or "no etcd member reaches a quorum"
