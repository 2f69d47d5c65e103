"""Plan of the repair network_revert."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from ..._diagnose.addons.faults import network_fault
from ..._inspect.health_tests.pod_requests import CANARY
from ...model import Cluster, Finding, Node
from ..clients.api_access import admin_args
from ..file_change import FileChange, moved_away, new_text
from ..primitives.change_lines.hand_written import CONSENT
from ..primitives.replace_pods.replace_args import NetworkPodArgs, able_to_replace
from ..registry import Case, Planned, Refuse, StepKind, Undoing

__all__ = ["RevertArgs"]

_REPLACE = "network.replace_pods"


class RevertArgs(NetworkPodArgs):
    """The arguments of network_revert."""

    path: str
    # Empty if the file is moved away.
    content: str
    # NAMESPACE/NAME of the pods that got their network from the file.
    pods: list[str]


def _is_repairable(finding: Finding, node: Node, cluster: Cluster) -> bool:
    fault = network_fault(node, cluster)
    return fault is not None and fault.is_repairable


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[RevertArgs]:
    fault = network_fault(node, cluster)
    if fault is None:
        raise Refuse("the CNI files of this node were not read", later=True)
    title = f"correct {fault.path}" if fault.content else f"move {fault.path} away"
    pods = [each for each in node.addons.cni_pods if not each.startswith(CANARY)] if node.addons else []
    args = RevertArgs(path=fault.path, content=fault.content, pods=pods, master="", working="yes")
    planned = Planned(title, args, CONSENT)
    if pods and (_REPLACE in cluster.allow or CONSENT not in cluster.allow):
        with suppress(Refuse):  # the pods are then only named
            master, name = able_to_replace(node, cluster)
            args["master"], args["replaces"] = master.name, {"what": "named", "node": name, "names": pods}
            planned = Planned(f"{title}, and replace its pods", args, f"{CONSENT} {_REPLACE}", sh=admin_args(master))
    if CONSENT not in cluster.allow:
        diff = fault.diff if fault.content else ("- the whole file",)
        raise Refuse(f"{planned.title}: this needs consent", planned.consent, diff=(fault.path, *diff))
    return planned


def _files(args: RevertArgs) -> Iterator[FileChange]:
    if args["content"]:
        yield new_text(args["path"], args["content"])
    else:
        yield from moved_away([args["path"]])


StepKind[RevertArgs](
    "network_revert",
    "controllers",
    34,
    _plan,
    answers=tuple(Case(f"network.{name}", when=_is_repairable) for name in ("config_wrong", "plugin_removed")),
    apply="network_revert_apply.py",
    moves=lambda node, args: [args["path"]],
    precheck_at=lambda args: args["master"],
    alone=True,
    files=_files,
    undo=Undoing("if_named", "new pods would get no working network"),
    doc="""Correct the CNI file that the container runtime uses, or move it away so that the next one is used.

The right content is the one with which earlier pods got their network, or that of another node with the subnet of
this one. The file is saved on the node, and restored unless pods work better without it.

Needs the consent C(config.revert); the question shows the diff. Pods that got their network from the wrong file are
replaced with the consent C(network.replace_pods), and otherwise named.
""",
).register()
