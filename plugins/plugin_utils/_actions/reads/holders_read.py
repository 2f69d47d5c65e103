"""Read who holds the ports, locks and paths that the errors of a node name as taken."""

from __future__ import annotations

from collections.abc import Iterator

from ..._diagnose.edits.components import RUNTIME, is_running
from ..._diagnose.holders.claims import claims
from ..._inspect.holders.holders import ResourceHolder, parse
from .read import Known, NodeRead, Reader
from .sections import ask_script

__all__: list[str] = []

_LIMIT = 90  # seconds
_MOST = 10  # resources of one node


def _due(known: Known) -> Iterator[tuple[str, tuple[str, ...]]]:
    for node in known.cluster.hosts:
        resources = tuple(claim.resource for claim in claims(known.cluster, node.name))[:_MOST]
        read = {resource for resource, holder in (node.holders or {}).items() if not holder.unread}
        if not read.issuperset(resources):
            yield node.name, resources


def _read(work: Reader, known: Known, host: str, resources: tuple[str, ...]) -> dict[str, ResourceHolder]:
    node = known.cluster.node(host)
    args = {
        "resources": list(resources),
        "runtime": node.runtime.kind if node.runtime is not None else "",
        "socket": node.runtime.socket if node.runtime is not None else "",
        "runtime_runs": is_running(node, RUNTIME),
    }
    answer = ask_script(work, host, "holders.sh", args, _LIMIT)
    if answer.unfinished:
        return dict.fromkeys(resources, ResourceHolder(unread=answer.unfinished))
    return parse(resources, answer.values)


NodeRead("holders", 82, "the holders of the ports, locks and paths that are taken", _due, _read).register()
