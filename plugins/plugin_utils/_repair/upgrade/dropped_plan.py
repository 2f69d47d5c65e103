"""Plan manifest_edits and kubelet_edits: put back the edits by hand that an upgrade has dropped."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import partial

from ..._diagnose.common.enumerations import briefly
from ..._diagnose.edits.components import failed_component
from ..._diagnose.upgrade.dropped_edits import (
    BREAKS,
    KUBELET,
    OF_KUBELET,
    OF_MANIFESTS,
    Dropped,
    dropped,
    edits_behind,
    text_with,
)
from ..._diagnose.upgrade.dropped_lasting import how_to_keep
from ..._diagnose.upgrade.dropped_obstacles import obstacles, restorable
from ..._diagnose.views.working_apiservers import serving
from ..._inspect.edits.history import ConfigFile
from ...model import Cluster, Finding, Node
from ..binding import hunks_of
from ..file_change import FileChange
from ..guards.quorum_args import Quorum, quorum_args
from ..primitives.change_lines.component_change import API, ComponentRevert, check_start, on_node, reverted_files
from ..primitives.change_lines.single_change import single_change
from ..primitives.restart_component.restart_args import works
from ..primitives.restart_component.restart_guards import MANAGER, check_apiserver_restart, why_no_new_leader
from ..registry import Case, Conditions, Planned, Refuse, Restarts, StepKind, Undoing, Visits

__all__ = ["EditsArgs", "FileEdits"]

_CONSENT = "upgrade.put_back"
_PHASES = {"etcd": "etcd", API: "apiserver"}
# Their own repairs still have work to do when the edit is back, or come in an earlier phase.
_WITH_OWN_REPAIR = ("etcd.no_space", "host.swap_on")


class FileEdits(ComponentRevert):
    """The change of one file. Its hunks and its diff have no secrets, so the step makes the real ones."""

    path: str
    # kubeadm's copy, and its checksum.
    source: str
    source_sha256: str
    # The names of the edits to put back.
    edits: list[str]
    # Only for an etcd member that serves.
    quorum: Quorum | None
    to_do: list[str]


class EditsArgs(Conditions):
    changes: list[FileEdits]
    # Path -> the text without secrets that the kubelet will start with, for the gate of kubelets.
    kubelet_files: dict[str, str]


def _can_put_back(finding: Finding, node: Node, cluster: Cluster) -> bool:
    own = (lost for lost in dropped(cluster, node.name) if lost.file.path == finding.fault)
    return any(restorable(cluster, node, lost) for lost in own)


def _is_cured(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Tell whether the allowed step ends this consequence. Its own repair would change the same file again."""
    if _CONSENT not in cluster.allow:
        return False
    behind = edits_behind(finding, node, cluster)
    return any(edit in restorable(cluster, node, lost) for lost, edit in behind)


def _answers(code: str) -> tuple[Case, ...]:
    is_of_kubelet = code == OF_KUBELET
    broken = (name for name, (component, __) in BREAKS.items() if (component == KUBELET) == is_of_kubelet)
    consequences = (Case(name, _is_cured, _CONSENT, _is_cured) for name in broken if name not in _WITH_OWN_REPAIR)
    return (Case(code, when=_can_put_back), *consequences)


def _plan(code: str, node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[EditsArgs]:
    """Plan the files whose components may restart now. A later phase or run plans the others."""
    if node.dropped is None or node.dropped.unread:
        why = node.dropped.unread if node.dropped else "not yet"
        raise Refuse(f"the programs were not asked whether they accept the edits: {why}", later=node.dropped is None)
    paths = {finding.fault for finding in findings}
    paths |= {lost.file.path for finding in findings for lost, __ in edits_behind(finding, node, cluster)}
    files = [lost for lost in dropped(cluster, node.name) if lost.code == code and lost.file.path in paths]
    changes = {lost.file.path: _change(lost, node, cluster) for lost in files if restorable(cluster, node, lost)}
    due, unheld, refusals = [], [], []
    for lost in files:
        if (change := changes.get(lost.file.path)) is None:
            continue
        try:
            unheld.append(_check_restart(lost.component, change, node, cluster))
            due.append(lost)
        except Refuse as refusal:
            refusals.append(refusal)
    if not due:
        raise refusals[0]
    if _CONSENT not in cluster.allow:
        diff = tuple(line for change in changes.values() for line in change["ways"][0]["diff"])
        # A diff is shortened, and its line numbers change with each other repair.
        covers = [*hunks_of(diff), *(f"{path} {name}" for path in changes for name in changes[path]["edits"])]
        raise Refuse(f"this would {_title(list(changes.values()))}", _CONSENT, diff=diff, covers=covers)
    planned = [changes[lost.file.path] for lost in due]
    args: EditsArgs = {
        "changes": planned,
        "kubelet_files": {lost.file.path: _text(lost, node, cluster) for lost in due if lost.component == KUBELET},
        "unheld": " ".join(filter(None, unheld)),
        "working": all(failed_component(cluster, node, lost.component) is None for lost in due),
    }
    return Planned(_title(planned), args, _CONSENT, _phase(due[0], node, cluster, findings))


def _phase(first: Dropped, node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> str:
    """Return the phase of the step. A kubelet that works restarts last, when an API server can list its pods."""
    if first.component != KUBELET:
        return _PHASES.get(first.component, "controllers")
    is_harmed = any(finding.code != OF_KUBELET for finding in findings)
    return "kubelet" if is_harmed or failed_component(cluster, node, KUBELET) is not None else "controllers"


def _title(changes: list[FileEdits]) -> str:
    return "; ".join(change["ways"][0]["title"] for change in changes)


def _text(lost: Dropped, node: Node, cluster: Cluster) -> str:
    return text_with(lost.file.path, lost.file.text, restorable(cluster, node, lost))


def _check_restart(component: str, change: FileEdits, node: Node, cluster: Cluster) -> str:
    """Refuse if the component must not restart now. Return the hosts whose etcd must be held first."""
    unheld = check_start(node, cluster, component)
    if component == API:
        check_apiserver_restart(node, cluster)
        if len(cluster.masters) > 1 and [master.name for master in serving(cluster)] == [node.name]:
            raise Refuse(f"only the API server of {node.name} works, so it is not restarted", later=True)
    elif component == MANAGER and (why := why_no_new_leader(cluster, ends_leader=True)):
        raise Refuse(why, later=True)
    elif component == "etcd" and failed_component(cluster, node, component) is None:
        if not works(node, cluster, component):
            raise Refuse("etcd has no quorum, so this member is not restarted", later=True)
        change["quorum"] = quorum_args(node, cluster, may_pause=True)["quorum"]
    return unheld


def _change(lost: Dropped, node: Node, cluster: Cluster) -> FileEdits:
    edits, file, text = restorable(cluster, node, lost), lost.file, _text(lost, node, cluster)
    program = "the kubelet" if lost.component == KUBELET else lost.component
    title = f"put {briefly([edit.name for edit in edits])} back into {file.path}, and restart {program}"
    present = ConfigFile(file.path, "other", sha256=file.sha256, text=file.text)
    change = single_change(title, {present: text}, on_node(node, cluster, lost.component), _port(lost.component, text))
    if lost.component == "etcd" and node.etcd is not None:
        change["etcd_manifest"], change["etcd_wal"] = file.path, node.etcd.wal_dir
    left_out = obstacles(cluster, node.name, file.path)
    to_do = [f"{name} was not put back into {file.path}: {obstacle.why}" for name, obstacle in left_out.items()]
    return {
        **change,
        "path": file.path,
        "source": lost.copy.path,
        "source_sha256": lost.copy.sha256,
        "edits": [edit.name for edit in edits],
        "quorum": None,
        "to_do": [*to_do, *how_to_keep(lost, edits, node, cluster)],
    }


def _port(component: str, text: str) -> int:
    """Return the port on which the component must listen with this manifest, or 0 if none is tested."""
    if component == API:
        return int(["6443", *re.findall(r"--secure-port=(\d+)", text)][-1])
    ports = re.findall(r"--listen-client-urls=[^\s,]+:(\d+)", text) if component == "etcd" else []
    return int(ports[-1]) if ports else 0


def _components(args: EditsArgs) -> list[str]:
    return [change["node"]["component"] for change in args["changes"]]


def _adds_path(args: EditsArgs, path: str) -> bool:
    """Tell whether the step mounts or names this file, which the component lacks."""
    mounts = (name.rpartition(" ")[2] for change in args["changes"] for name in change["edits"] if " /" in name)
    return any(path == mount or path.startswith(f"{mount}/") for mount in mounts)


def _files(args: EditsArgs) -> Iterator[FileChange]:
    return reverted_files(args["changes"])


StepKind[EditsArgs](
    "manifest_edits",
    "etcd",
    0,
    partial(_plan, OF_MANIFESTS),
    answers=_answers(OF_MANIFESTS),
    apply="dropped_apply.py",
    alone=True,
    restarts=Restarts(_components, repairs_path=_adds_path),
    visits=Visits(own=("apiserver", "controllers")),
    files=_files,
    undo=Undoing(
        "if_named",
        "the component would lose the edits again. The manifest of etcd is only restored while the other members have "
        "a quorum",
    ),
    doc="""Put the edits back that C(kubeadm upgrade) has dropped from the manifests of the control plane.

Flags, mounts, variables, probes, resources and further containers are taken from kubeadm's copy of the earlier
manifest, and are added to the new one. Needs the consent C(upgrade.put_back), which shows the lines that change.

An edit is left out if the new program rejects it, if it names a file that the node lacks, or if it says where etcd has
its data. Components restart one at a time, and one node at a time. If one does not stay up, its manifest is restored.
But C(--encryption-provider-config) and the mounts stay once the API server has listened with them, and no rollback
removes them: the Secrets that it has written could not be read.

The result says how to make the edits outlast the next upgrade.
""",
).register()
StepKind[EditsArgs](
    "kubelet_edits",
    "kubelet",
    0,
    partial(_plan, OF_KUBELET),
    answers=_answers(OF_KUBELET),
    apply="dropped_apply.py",
    alone=True,
    restarts=Restarts(KUBELET),
    visits=Visits(own=("etcd", "apiserver", "controllers")),
    files=_files,
    undo=Undoing("if_named", "the kubelet would lose the settings again"),
    doc="""Put the settings back that C(kubeadm upgrade) has dropped from the kubelet's files.

They are taken from kubeadm's copies of C(config.yaml) and C(kubeadm-flags.env), and are added to the new files. Needs
the consent C(upgrade.put_back), which shows the lines that change.

A feature gate or a flag is left out if the kubelet rejects it. The kubelet is restarted, one node at a time. If it does
not stay up, the file is restored.

The result says how to make the settings outlast the next upgrade.
""",
).register()
