"""Follow failed connections: ask both ends, and a node on which the same connection works."""

from __future__ import annotations

from collections.abc import Iterator

from ..._diagnose.network.failed import to_ask
from ..._inspect.network import traces
from ..._inspect.network.traces import Connection, Traces
from .read import Known, NodeRead, Reader
from .sections import ask_sections

__all__: list[str] = []


def _due(known: Known) -> Iterator[tuple[str, tuple[Connection, ...]]]:
    """Yield each host that was not asked about all of its connections since it was last inspected."""
    for host, connections in to_ask(known.cluster).items():
        followed = known.cluster.node(host).traces
        if followed is None or not set(connections) <= set(followed.asked):
            yield host, connections


def _read(work: Reader, known: Known, host: str, connections: tuple[Connection, ...]) -> Traces:
    given = {"CONNECTIONS": traces.rows(host, connections)}
    return traces.parse(connections, ask_sections(work, known.cluster, host, traces.PARSERS, given))


# After the add-ons, whose logs may name further connections.
NodeRead("traces", 90, "the way of the failed connections", _due, _read).register()
