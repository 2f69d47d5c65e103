"""Which layers of a node's last inspection have to be read again. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from datetime import datetime

from .._inspect.boot.boot import BOOT
from .._repair.registry import KINDS
from .._repair.step_report import StepReport
from ..model import LAYERS, Node

__all__ = ["IDLE", "changed_by", "has_just_failed", "is_recent"]

# The note that a run is between its plan and its verdict, that no step is planned, and that nothing is starting.
IDLE = "idle"


def is_recent(node: Node, layers: Iterable[str], now: datetime, max_age: float) -> bool:
    """Tell whether all these layers were read in full at most max_age seconds ago."""
    times = (node.seen(layer) if node.sections.get(layer) == "ok" else None for layer in layers)
    return node.reachable and all(at is not None and 0 <= (now - at).total_seconds() <= max_age for at in times)


def has_just_failed(node: Node, now: datetime, max_age: float) -> bool:
    """Tell whether an attempt to reach the node has failed at most max_age seconds ago."""
    return not node.reachable and node.seen_at is not None and 0 <= (now - node.seen_at).total_seconds() <= max_age


def changed_by(steps: Iterable[StepReport], host: str, masters: Collection[str]) -> set[str]:
    """Return the host's layers that these steps may have changed."""
    changed: set[str] = set()
    for step in steps:
        touches = KINDS[step.kind].touches if step.state == "done" and step.kind in KINDS else ()
        # Every node notices what happens to etcd or to an API server.
        if not touches or (step.host in masters and {"etcd", "apiserver"} & set(touches)):
            return {*LAYERS, BOOT}
        if step.host == host:
            changed.update((*touches, BOOT))
    return changed
