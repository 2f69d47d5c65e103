"""Checks for the edits by hand that `kubeadm upgrade` has dropped from manifests and from the kubelet's files."""

from __future__ import annotations

import json
from datetime import datetime, timezone

from ...model import Cluster, Node
from ..common.advice import Advice
from ..common.checklist import Found, NotApplicable, Ok, Verdict, check
from ..common.enumerations import briefly
from .dropped_edits import OF_KUBELET, OF_MANIFESTS, Dropped, dropped
from .dropped_lasting import how_to_keep
from .dropped_obstacles import obstacles, restorable
from .hand_edits import Edit
from .signs import at_work

__all__: list[str] = []

_ADVICE = Advice(
    "compare the file with kubeadm's copy, and put back what you need; if you need nothing, touch {file}",
    "diff {copy} {file}",
)
_RUNBOOKS = ("an-upgrade-has-dropped-edits",)


@check(
    OF_MANIFESTS,
    headline="an upgrade has dropped edits from a manifest",
    on="masters",
    needs=("kubelet",),
    at_boot="stays",
    runbooks=_RUNBOOKS,
    advice=_ADVICE,
)
def manifest_edits_dropped(node: Node, cluster: Cluster) -> list[Verdict]:
    """In the last 30 days, `kubeadm upgrade` has dropped flags, mounts, variables or probes that were edited into a
    manifest, and nobody has changed the manifest since.

    Repair: `manifest_edits`, with consent.
    """
    return _verdicts(node, cluster, OF_MANIFESTS)


@check(
    OF_KUBELET,
    headline="an upgrade has dropped settings of the kubelet",
    needs=("kubelet",),
    at_boot="stays",
    runbooks=_RUNBOOKS,
    advice=_ADVICE,
)
def settings_dropped(node: Node, cluster: Cluster) -> list[Verdict]:
    """In the last 30 days, `kubeadm upgrade` has dropped settings from the kubelet's `config.yaml` or flags from
    `kubeadm-flags.env`, and nobody has changed the file since.

    Repair: `kubelet_edits`, with consent.
    """
    return _verdicts(node, cluster, OF_KUBELET)


def _verdicts(node: Node, cluster: Cluster, code: str) -> list[Verdict]:
    if at_work(cluster):
        return [NotApplicable("kubeadm is upgrading the cluster")]
    return [_found(lost, node, cluster) for lost in dropped(cluster, node.name) if lost.code == code] or [Ok()]


def _found(lost: Dropped, node: Node, cluster: Cluster) -> Found:
    hindered = obstacles(cluster, node.name, lost.file.path)
    wanted = [edit for edit in lost.edits if edit.name not in hindered or not hindered[edit.name].is_obsolete]
    day = datetime.fromtimestamp(lost.copy.replaced, timezone.utc)
    names = briefly([edit.name for edit in wanted or lost.edits])
    evidence = [f"the earlier file: {lost.copy.path}"]
    for edit in lost.edits:
        why_not = f" (is not put back: {hindered[edit.name].why})" if edit.name in hindered else ""
        evidence.append(f"dropped: {_described(edit)}{why_not}")
    return Found(
        "warning" if wanted else "info",
        f"the upgrade of {day:%Y-%m-%d} has dropped {names} from {lost.file.path}",
        (*evidence, *how_to_keep(lost, restorable(cluster, node, lost), node, cluster)),
        cause=f"{lost.code}@{node.name}",
        about=lost.component,
        fault=lost.file.path,
        values={"file": lost.file.path, "copy": lost.copy.path},
    )


def _described(edit: Edit) -> str:
    if edit.value is None:
        return f"the removal of {edit.name}"
    if edit.kind == "flag":
        return " ".join(edit.value)
    if edit.kind == "item":
        return f"{edit.value} in --{edit.path[0]}"
    if edit.kind in ("probe", "container", "setting"):
        return f"{edit.name}: {json.dumps(edit.value, default=str)}"
    return edit.name
