"""Which hosts a planned reboot concerns. Pure."""

from __future__ import annotations

from ...model import Cluster, once
from ..common.node_gates import expected_down

__all__ = ["limit_of"]


@once
def limit_of(cluster: Cluster) -> frozenset[str]:
    """Return the hosts of --limit, or none if it excludes no host."""
    down = expected_down(cluster.settings)
    is_limited = any(node.outside for node in cluster.hosts) or any(node.name not in down for node in cluster.unseen)
    return frozenset(node.name for node in cluster.hosts if is_limited and not node.outside)
