"""Plan of the repair clock_set."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import TypedDict

from ..._diagnose.host.units import TIME_UNITS
from ..._diagnose.node_gates import briefly, max_skew, right_clocks
from ...model import Cluster, Finding, Node
from ..registry import Case, Planned, Refuse, StepKind, Undoing

__all__ = ["ClockArgs"]

_CONSENT = "host.clock_set"


class ClockArgs(TypedDict):
    """The arguments of clock_set."""

    # The seconds by which the node's clock may differ from the controller's.
    tolerance: int
    # The host that asks its time servers, and the skew of its clock. No skew: the controller's clock is confirmed.
    asked: str
    skew: str


def _differs_from_controller(finding: Finding, node: Node, cluster: Cluster) -> bool:
    return abs(node.clock_skew or 0) > max_skew(cluster)


def _with_time_service(node: Node, cluster: Cluster) -> Node:
    """Return the node that is most likely to reach a time server: one whose time service runs, this node first."""

    def lacks_service(other: Node) -> tuple[bool, bool]:
        units = [unit for unit in (other.host.units if other.host else ()) if unit.name in TIME_UNITS]
        return not any(u.active == "active" for u in units), not any(u.load == "loaded" for u in units)

    return min((node, *(n for n in cluster.hosts if n.clock_skew is not None and not n.outside)), key=lacks_service)


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[ClockArgs]:
    args = ClockArgs(tolerance=int(max_skew(cluster)), asked=node.name, skew="")
    if right := right_clocks(cluster):
        witness = briefly([each.name for each in right])
    elif cluster.is_clock_synchronized:
        witness = "its time server"
    else:
        asked = _with_time_service(node, cluster)
        witness = f"a time server of {asked.name}"
        args["asked"], args["skew"] = asked.name, str(round(asked.clock_skew or 0))
    if _CONSENT not in cluster.allow:
        times = (cluster.now + timedelta(seconds=node.clock_skew or 0), cluster.now)
        own, correct = (f"{each:%Y-%m-%d %H:%M:%S} UTC" for each in times)
        reason = f"this would set the clock from {own} to {correct}, the time of the controller and of"
        raise Refuse(f"{reason} {witness}", _CONSENT)
    return Planned("set the clock and the hardware clock", args, _CONSENT)


StepKind[ClockArgs](
    "clock_set",
    "host",
    1,
    _plan,
    lambda node, args: replace(node, clock_skew=0.0),
    answers=(Case("host.clock_wrong", when=_differs_from_controller),),
    precheck="clock_witness.sh clock_set.sh",
    precheck_at=lambda args: args["asked"],
    limit=60,
    undo=Undoing("never", "the clock would be wrong again"),
    doc="""Set the clock of a node, and its hardware clock, to the time of the controller.

Needs the consent C(host.clock_set); the question shows both times. Refused in a container, whose clock belongs to its
host, and unless a witness confirms the controller's clock: another node, the controller's own time service (Linux), or
a time server that chrony, ntpd or systemd-timesyncd of a node is configured to use.

With a dead battery, the clock is wrong again after the next power cut, unless a time server answers.
""",
).register()
