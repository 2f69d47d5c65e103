"""Plan of the repair clock_set."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import TypedDict

from ..._diagnose.node_gates import briefly, max_skew, right_clocks
from ...model import Cluster, Finding, Node
from ..registry import Case, Planned, Refuse, StepKind, Undoing

__all__ = ["ClockArgs"]

_CONSENT = "host.clock_set"


class ClockArgs(TypedDict):
    """The arguments of clock_set."""

    # The seconds by which the node's clock may differ from the controller's.
    tolerance: int


def _differs_from_controller(finding: Finding, node: Node, cluster: Cluster) -> bool:
    return abs(node.clock_skew or 0) > max_skew(cluster)


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[ClockArgs]:
    witnesses = [each.name for each in right_clocks(cluster)]
    if not witnesses:
        raise Refuse("no other node confirms the controller's clock: set the clock that is wrong manually")
    if _CONSENT not in cluster.allow:
        times = (cluster.now + timedelta(seconds=node.clock_skew or 0), cluster.now)
        own, right = (f"{each:%Y-%m-%d %H:%M:%S} UTC" for each in times)
        reason = f"this would set the clock from {own} to {right}, the time of the controller and of"
        raise Refuse(f"{reason} {briefly(witnesses)}", _CONSENT)
    return Planned("set the clock and the hardware clock", ClockArgs(tolerance=int(max_skew(cluster))), _CONSENT)


StepKind[ClockArgs](
    "clock_set",
    "host",
    1,
    _plan,
    lambda node, args: replace(node, clock_skew=0.0),
    answers=(Case("host.clock_wrong", when=_differs_from_controller),),
    precheck="clock_set.sh",
    limit=60,
    undo=Undoing("never", "the clock would be wrong again"),
    doc="""Set the clock of a node, and its hardware clock, to the time of the controller.

Needs the consent C(host.clock_set); the question shows both times. Refused unless the clock of another node agrees with
the controller's, and in a container, whose clock belongs to its host.

With a dead battery, the clock is wrong again after the next power cut, unless a time server answers.
""",
).register()
