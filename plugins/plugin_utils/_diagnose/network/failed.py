"""List the connections that fail although their server works, and choose the nodes that are asked about them. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.network.traces import Connection
from ...model import Cluster, once
from .connections import blocked, kubelets_tried

__all__ = ["failed_connections", "to_ask", "working_peer"]


@once
def failed_connections(cluster: Cluster) -> tuple[Connection, ...]:
    """Return the connections that are worth following."""
    return tuple(dict.fromkeys(_between_nodes(cluster)))


@once
def working_peer(cluster: Cluster, connection: Connection) -> str:
    """Return a node on which no such connection fails, one with the same role if possible, or ""."""
    kind = connection.client, connection.server
    failing = {each.host for each in failed_connections(cluster) if (each.client, each.server) == kind}
    others = [n for n in cluster.nodes if n.name not in failing and n.kubelet is not None and n.kubelet.healthy]
    is_master = cluster.node(connection.host).is_master
    return min(others, key=lambda n: n.is_master != is_master).name if others else ""


def to_ask(cluster: Cluster) -> dict[str, tuple[Connection, ...]]:
    """Map each node that gets the second look to the connections that it is asked about."""
    asked: dict[str, list[Connection]] = {}
    for each in failed_connections(cluster):
        for host in dict.fromkeys((each.host, each.to_host, working_peer(cluster, each))):
            if host and cluster.node(host).reachable:
                asked.setdefault(host, []).append(each)
    return {host: tuple(connections) for host, connections in asked.items()}


def _between_nodes(cluster: Cluster) -> Iterator[Connection]:
    """Yield the trial connections that failed although their server listens."""
    for host, failures in blocked(cluster).items():
        api = cluster.node(host).apiserver
        for each in failures:
            ends = ("kubelet", "apiserver") if api is not None and api.port == each.to.port else ("etcd", "etcd")
            yield Connection(each.by, *ends, each.to.address, each.to.port, to_host=host, error=each.to.how)
    for host, tried in kubelets_tried(cluster).items():
        if tried is not None:
            to = tried.to
            yield Connection(tried.by, "kube-apiserver", "kubelet", to.address, to.port, to_host=host, error=to.how)
