"""Follow each failed connection the way that its client goes. Pure."""

from __future__ import annotations

from ..._inspect.network.traces import Connection
from ...model import Cluster, once
from .failed import failed_connections
from .hops import Hop, Path

__all__ = ["broken_at", "paths"]


@once
def paths(cluster: Cluster) -> tuple[Path, ...]:
    """Return the path of each failed connection that the second look has followed."""
    followed = (c for c in failed_connections(cluster) if (t := cluster.node(c.host).traces) and c in t.asked)
    return tuple(Path(each, _in_kernel(cluster, each)) for each in followed)


def broken_at(cluster: Cluster, host: str, code: str) -> list[tuple[Path, Hop]]:
    """Return the paths whose first failing hop is on the host and has this code, each with that hop."""
    return [(path, hop) for path in paths(cluster) if (hop := path.broken) and (hop.host, hop.code) == (host, code)]


def _in_kernel(cluster: Cluster, connection: Connection) -> tuple[Hop, ...]:
    return (Hop("network", connection.host, "unread", "routes and rules were not read"),)
