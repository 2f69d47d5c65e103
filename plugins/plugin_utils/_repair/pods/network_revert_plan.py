"""Plan of the repair network_revert."""

from __future__ import annotations

from typing import TypedDict

from ..._diagnose.addons.faults import network_fault
from ...model import Cluster, Finding, Node
from ..edits.hand_written import CONSENT
from ..registry import Case, Planned, Refuse, StepKind, Undoing

__all__ = ["RevertArgs"]


class RevertArgs(TypedDict):
    """The arguments of network_revert."""

    path: str
    # Empty if the file is moved away.
    content: str


def _is_repairable(finding: Finding, node: Node, cluster: Cluster) -> bool:
    fault = network_fault(node, cluster)
    return fault is not None and fault.is_repairable


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[RevertArgs]:
    fault = network_fault(node, cluster)
    if fault is None:
        raise Refuse("the CNI files of this node were not read", later=True)
    title = f"correct {fault.path}" if fault.content else f"move {fault.path} away"
    planned = Planned(title, RevertArgs(path=fault.path, content=fault.content), CONSENT)
    if CONSENT not in cluster.allow:
        diff = fault.diff if fault.content else ("- the whole file",)
        raise Refuse(f"{title}: this needs consent", CONSENT, diff=(fault.path, *diff))
    return planned


StepKind[RevertArgs](
    "network_revert",
    "controllers",
    34,
    _plan,
    answers=tuple(Case(f"network.{name}", when=_is_repairable) for name in ("config_wrong", "plugin_removed")),
    moves=lambda node, args: [args["path"]],
    alone=True,
    undo=Undoing("if_named", "new pods would get no working network"),
    doc="""Correct the CNI file that the container runtime uses, or move it away so that the next one is used.

The right content is the one with which earlier pods got their network, or that of another node with the subnet of
this one. The file is backed up, and restored unless pods work better without it. Running pods keep their network.

Needs the consent C(config.revert); the question shows the diff.
""",
).register()
