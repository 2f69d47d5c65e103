"""The paths of the failed connections, and which nodes reach which, for report.json and the page. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ..._diagnose.network.failed import failed_connections
from ..._diagnose.network.hops import Path
from ..._diagnose.paths.paths import paths
from ..._diagnose.views.connections import kubelets_tried
from ..._diagnose.views.leases import heartbeats
from ..._inspect.network.traces import Connection
from ...model import Cluster
from ..data.shapes import Joined, PathData

__all__ = ["Connections", "connections", "plain_paths"]

_PATHS, _ROWS, _COLUMNS = 8, 24, 12  # the most that the page shows; failures come first
_TARGETS = {"apiserver": "API server", "service": "a Service", "dns": "DNS", "webhook": "a webhook"}


@dataclass(frozen=True)
class Connections:
    """What the page draws."""

    paths: list[Path]
    # The number of failed connections that are not drawn.
    left_out: int
    targets: list[str]
    # Node -> for each target whether the node reaches it; None if that was not tried.
    reach: dict[str, list[bool | None]]


def plain_paths(cluster: Cluster) -> list[Joined[Connection, PathData]]:
    """Return the paths for report.json."""
    return [Joined(path.connection, {"hops": path.hops}) for path in paths(cluster)]


def connections(cluster: Cluster) -> Connections | None:
    """Return the drawing, or None if no connection was followed."""
    drawn = sorted(paths(cluster), key=lambda path: path.broken is None)[:_PATHS]
    if not drawn:
        return None
    cells = {(each.host, _target(each.server, each.to_host)): False for each in failed_connections(cluster)}
    cells |= {cell: True for cell in _working(cluster) if cell not in cells}
    hosts = sorted(list(dict.fromkeys(host for host, __ in cells))[:_ROWS])
    targets = sorted(list(dict.fromkeys(target for __, target in cells))[:_COLUMNS])
    reach = {host: [cells.get((host, target)) for target in targets] for host in hosts}
    return Connections(drawn, len(failed_connections(cluster)) - len(drawn), targets, reach)


def _target(server: str, host: str) -> str:
    return _TARGETS.get(server) or (f"{server} on {host}" if host else server)


def _working(cluster: Cluster) -> Iterator[tuple[str, str]]:
    """Yield each node with each target that it is known to reach."""
    beats = heartbeats(cluster)
    for node in cluster.nodes:
        if beats is not None and (pulse := beats.node(node)) and pulse.fresh:
            yield node.name, _TARGETS["apiserver"]
    for each in (q for asked in cluster.asked.values() for q in asked.questions if not q.has_failed):
        yield each.host, _target(each.function.removeprefix("pod_to_"), each.destination_host)
    for master in cluster.masters:
        facts = master.controllers
        if facts is not None and facts.kubelets and not facts.kubelets_unreached:
            yield from ((master.name, _target("kubelet", host)) for host in kubelets_tried(cluster))
