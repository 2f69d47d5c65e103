"""Ask each node which containers of applications run, while the API cannot tell."""

from __future__ import annotations

from collections.abc import Iterator

from ...._diagnose.applications.containers import why_api_cannot_tell
from ...._diagnose.edits.components import RUNTIME, is_running
from ...._inspect.applications.containers import LABELS, NodeContainers, parse
from ...._inspect.excerpt import excerpt
from ...._inspect.kubelet.kubelet import KubeletFacts
from ..read import Known, NodeRead, Reader
from ..sections import MOST_NODES, ask_script

__all__: list[str] = []

_LIMIT = 60  # seconds


def _due(known: Known) -> Iterator[tuple[str, None]]:
    cluster = known.observed
    # No check needs this read, and the report of an archive without it says that the applications are unknown.
    if not known.scope.is_shown or cluster.asks_next_boot or cluster.is_from_archive:
        return
    if not why_api_cannot_tell(cluster):
        return
    nodes = [node for node in cluster.nodes if node.reachable and not node.distribution]
    if not known.scope.is_verdict:  # repairs must not wait for hundreds of nodes
        nodes = nodes[:MOST_NODES]
    yield from ((node.name, None) for node in nodes if node.containers is None)


def _read(work: Reader, known: Known, host: str, __: None) -> NodeContainers:
    node = known.observed.node(host)
    runtime = node.runtime
    args = {
        "root": (node.kubelet or KubeletFacts()).root,
        "labels": LABELS,
        "runtime": runtime.kind if runtime else "",
        "socket": runtime.socket if runtime else "",
        "runtime_runs": runtime.answers if runtime and runtime.answers is not None else is_running(node, RUNTIME),
    }
    answer = ask_script(work, host, "containers.sh", args, _LIMIT)
    return NodeContainers(excerpt(answer.unfinished, 200)) if answer.unfinished else parse(answer.rest)


NodeRead("containers", 39, "the containers of the applications", _due, _read).register()
