"""Why nothing is known of an etcd that runs. Pure."""

from __future__ import annotations

from ...model import Cluster

__all__ = ["closed", "no_reference"]


def closed(cluster: Cluster) -> str:
    """Why members that answer cannot be queried, or empty."""
    return next((node.etcd.closed for node in cluster.etcd_hosts if node.etcd is not None and node.etcd.closed), "")


def no_reference(cluster: Cluster) -> str:
    """Why no member was seen to read with a quorum: one that cannot be asked may well have it."""
    return closed(cluster) or "no etcd member reaches a quorum"
