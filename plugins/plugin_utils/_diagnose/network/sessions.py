"""Try Calico's sessions between two nodes whose pods do not reach each other: no dump shows a security group. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.network.traces import Connection
from ...model import Cluster
from .client_side import attempt_of, facts_on

__all__ = ["closed_session", "sessions_behind"]

_CLIENT = "calico-node"
_PORTS = (179, 5473)  # BGP and Typha


def sessions_behind(cluster: Cluster, connection: Connection) -> Iterator[Connection]:
    """Yield the sessions between the nodes of a pod's connection. A node without Calico tries none of them."""
    ends = connection.host, connection.to_host
    if (connection.client, connection.server) != ("pod", "pod") or ends[1] in ("", ends[0]):
        return
    for host, other in (ends, ends[::-1]):
        kubelet = cluster.node(other).kubelet
        own = (
            [at for device, at in kubelet.addresses if device != "lo" and at not in kubelet.floating] if kubelet else []
        )
        for address in own[:1]:  # by default, Calico takes the first one, too
            yield from (Connection(host, _CLIENT, "node", address, port, to_host=other) for port in _PORTS)


def closed_session(cluster: Cluster, host: str, port: int) -> Connection | None:
    """Return a session from or to the host that was tried in vain although its server listens, or None."""
    traces = cluster.node(host).traces
    for each in traces.asked if traces is not None else ():
        client, server = cluster.node(each.host).traces, facts_on(cluster, each.to_host)
        was_tried = (each.client, each.port) == (_CLIENT, port) and client is not None and each in client.asked
        if was_tried and server and port in server.ports and attempt_of(cluster, each).result in ("silent", "refused"):
            return each
    return None
