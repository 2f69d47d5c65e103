"""Snapshots of etcd, written without etcd."""

from __future__ import annotations

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.fresh import FreshDatabase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.wire import coded

__all__ = ["snapshot_of"]


def snapshot_of(*objects: tuple[bytes, bytes]) -> bytes:
    """Return a snapshot with these keys and values."""
    values = [coded(1, key) + coded(2, n) + coded(3, n) + coded(5, value) for n, (key, value) in enumerate(objects, 2)]
    sizes = [(n.to_bytes(8, "big") + b"_" + bytes(8), len(value)) for n, value in enumerate(values, 2)]
    return b"".join(FreshDatabase(sizes, {b"meta": {}}).data(iter(values)))
