"""Turn the first failing hop of a path into a check's verdict."""

from __future__ import annotations

from ...model import Cluster, Node
from ..common.checklist import Found, NotApplicable, Verdict
from .paths import broken_at

__all__ = ["hop_verdict"]

# After these hops the connection is on its way to a wrong address, so later hops say nothing.
_MISLEADING = ("name", "resolver")
_SHOWN = 3  # connections in the evidence


def hop_verdict(node: Node, cluster: Cluster, code: str) -> Verdict:
    """Report the hops with this code at which connections end on the node."""
    found = broken_at(cluster, node.name, code)
    if not found:
        return NotApplicable("no failed connection was followed to such a hop on this node")
    first = found[0][1]
    lines = []
    # One rule or route may stop many connections.
    faults = [(hop.origin or hop.says, hop.command) for __, hop in found]
    for __, hop in (found[faults.index(each)] for each in dict.fromkeys(faults)):
        lines += [hop.says if hop.says != first.says else "", hop.origin, hop.compared]
        if hop.command:
            lines.append(f"to {hop.advice or 'repair it'} by hand: {hop.command}")
    later = (hop for path, own in found for hop in path.hops if hop.state == "fails" and hop.code and hop is not own)
    lines += [f"later on the path, on {hop.host}: {hop.says}" for hop in later if first.kind not in _MISLEADING][:1]
    lines += [f"{path.title}: {path.connection.error}" for path, __ in found[:_SHOWN]]
    return Found("critical", first.says, tuple(dict.fromkeys(filter(None, lines))))
