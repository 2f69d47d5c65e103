"""Plan of the repair shutdown_end."""

from __future__ import annotations

from dataclasses import replace

from ..._diagnose.host.armed_shutdown import armed_hosts
from ..._inspect.host.host import HostFacts
from ...model import Cluster, Finding, Node, facts_of
from ..registry import Planned, StepKind, Undoing

__all__: list[str] = []


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    runs = list(armed_hosts(cluster)[node.name].runs)
    return Planned("end the shutdown that has lost its controller", sh={"runs": runs})


def _effect(node: Node, args: object) -> Node:
    return replace(node, host=replace(facts_of(node, HostFacts), armed_shutdown=None))


StepKind(
    "shutdown_end",
    "shutdown",
    10,
    _plan,
    _effect,
    answers=("host.shutdown_waiting",),
    free="ends only Kuberevive's own unit, of a shutdown that nobody conducts any more",
    scripts="shutdown_end.sh",
    limit=60,
    touches=("host",),
    undo=Undoing("needless"),
    doc="""End the steps of a shutdown that has lost its controller, so that the node stays on.

A shutdown that has a deadline or a controller is left to finish. No other repair runs while a node has such steps.
""",
).register()
