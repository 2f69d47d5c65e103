"""Turn the first failing hop of a path into a check's verdict."""

from __future__ import annotations

from ...model import Cluster, Node
from ..engine import Found, NotApplicable, Verdict
from .paths import broken_at

__all__ = ["hop_verdict"]

_SHOWN = 3  # connections in the evidence


def hop_verdict(node: Node, cluster: Cluster, code: str) -> Verdict:
    """Report the hops with this code at which connections end on the node."""
    found = broken_at(cluster, node.name, code)
    if not found:
        return NotApplicable("no failed connection was followed to such a hop on this node")
    first = found[0][1]
    lines = []
    for __, hop in found:
        lines += [hop.says * (hop.says != first.says), hop.origin, hop.compared]
        lines += [f"to repair it by hand, on {hop.host}: {hop.command}"] * bool(hop.command)
    lines += [f"{path.title}: {path.connection.error}" for path, __ in found[:_SHOWN]]
    return Found("critical", first.says, tuple(dict.fromkeys(filter(None, lines))))
