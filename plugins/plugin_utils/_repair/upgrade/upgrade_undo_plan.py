"""Repair upgrade_undo: when a stopped upgrade may be taken back, and which manifests that changes."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from typing import TypedDict

from ..._diagnose.etcd.etcd_sources import Source, is_restore_asked, sources
from ..._diagnose.upgrade.going_back import earlier_tags, not_started, why_too_late
from ..._diagnose.upgrade.progress import (
    FINISH,
    GO_BACK,
    Upgrade,
    facts_about,
    image_tag,
    image_version,
    upgrade_of,
)
from ..._diagnose.views.leases import kubelet_version
from ..._diagnose.views.static_pods import own_manifests
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.text.versions import numbers_of
from ..._inspect.upgrade.upgrade import BACKUP, STAGED
from ...model import Cluster, Finding, Node, facts_of
from ..file_change import FileChange, moved_away
from ..guards.last_keys import refuse_if_last_keys
from ..primitives.restart_component.restart_args import kubelet_reset_args
from ..prompts.alternatives import of_consent
from ..registry import KINDS, Case, Planned, Refuse, Restarts, StepKind, Undoing
from .ways_out import UNFINISHED, is_chosen_back, refuse_for_installer, way_back

__all__ = ["SavedManifest", "UndoArgs", "refuse_without_keys"]

_NEVER_STARTED = "kubelet.upgrade_undo"  # the consent to go back from versions that have never run
_RESTORE = "etcd_quorum_restore"
_ENCRYPTS = re.compile(r"(?m)^[^#\n]*--encryption-provider-config(?![\w-])")


def _is_to_go_back(finding: Finding, node: Node, cluster: Cluster) -> bool:
    return is_chosen_back(cluster) or (FINISH not in cluster.allow and bool(not_started(node, cluster)))


class SavedManifest(TypedDict):
    """A manifest that the upgrade has replaced, and kubeadm's backup of it."""

    component: str
    path: str
    new_image: str
    source: str
    old_image: str
    # The component may be running in the new version.
    may_run: bool


class UndoArgs(TypedDict):
    """The arguments of upgrade_undo."""

    # In the order in which they go back.
    manifests: list[SavedManifest]
    # The directories with the manifests that kubeadm has not installed.
    staged: list[str]
    # As in kubelet_reset_args.
    may_reset: str


def _plan_undo(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[UndoArgs]:
    earlier, unstarted = earlier_tags(node, cluster), not_started(node, cluster)
    # No controller may be newer than its API server.
    manifests = [_saved(node, name, tag, may_run=name not in unstarted) for name, tag in reversed(earlier.items())]
    title = "move away the manifests that kubeadm has prepared for the upgrade"
    if earlier:
        title = f"restore the manifest of {' and '.join(earlier)} {min(earlier.values())} from the backup of kubeadm"
    if GO_BACK not in cluster.allow and _NEVER_STARTED not in cluster.allow:
        covers = [f"{saved['new_image']}|{saved['old_image']}|{saved['path']}" for saved in manifests]
        raise Refuse(f"the images of the upgrade are missing, so this would {title}", _NEVER_STARTED, covers=covers)
    consent = GO_BACK if GO_BACK in cluster.allow else _NEVER_STARTED
    if not unstarted:
        _refuse_unsafe(node, cluster)
    args = UndoArgs(
        manifests=manifests,
        staged=[f"{node.layout.conf_dir}/tmp/{directory.name}" for directory in facts_about(node).named(STAGED)],
        may_reset=kubelet_reset_args(node, cluster)["may_reset"],
    )
    return Planned(title, args, consent)


def _saved(node: Node, component: str, tag: str, *, may_run: bool) -> SavedManifest:
    """Return kubeadm's newest backup of the manifest that has this tag. Refuse if there is no usable one."""
    own, facts, place = own_manifests(node)[component], facts_about(node), f"{node.layout.conf_dir}/tmp"
    if facts.unread:
        raise Refuse(f"the backups of kubeadm in {place} could not be read: {facts.unread}")
    old_image = f"{own.image.rpartition(f':{image_tag(own.image)}')[0]}:{tag}"
    names = [directory.name for directory in facts.named(BACKUP) if directory.images.get(component) == old_image]
    if not names:
        raise Refuse(f"kubeadm has no backup of {component}.yaml with {old_image} in {place}")
    source = f"{place}/{names[0]}/{component}.yaml"
    # The inspection only has the texts of recent backups, so the step tests this again.
    for file in facts_of(node, KubeletFacts).replaced:
        for copy in file.copies:
            if (file.path, copy.path) == (own.path, source):
                refuse_without_keys(file.text, copy.text, source)
    return SavedManifest(
        component=component, path=own.path, new_image=own.image, source=source, old_image=old_image, may_run=may_run
    )


def refuse_without_keys(present: str, saved: str, source: str) -> None:
    """Refuse if the present manifest decrypts Secrets, and the saved one does not."""
    if _ENCRYPTS.search(present) and not _ENCRYPTS.search(saved):
        raise Refuse(f"{source} lacks --encryption-provider-config, so Secrets could not be read: finish the upgrade")


def _refuse_unsafe(node: Node, cluster: Cluster) -> None:
    """Refuse to go back if the old programs would meet newer data, or newer kubelets."""
    upgrade = upgrade_of(cluster)
    if upgrade is None or node.upgrade is None or node.upgrade.unread:
        raise Refuse(f"it is unknown which versions have run on {node.name}")
    refuse_for_installer(node)
    if "kube-apiserver" in earlier_tags(node, cluster):
        refuse_if_last_keys(node, cluster)
        for other in cluster.nodes:
            if numbers_of(version := kubelet_version(other, cluster))[:2] > upgrade.old[:2]:
                raise Refuse(f"the kubelet of {other.name} has {version}, and must not be newer than the API server")
    if not (why := why_too_late(node, cluster, upgrade)):
        return
    snapshot = next(iter(sources(cluster, snapshot_only=True)), None) if is_restore_asked(cluster) else None
    if snapshot is None or not _is_from_before(snapshot, cluster, upgrade):
        choices = (replace(of_consent(FINISH), is_preferred=True), *way_back(node, cluster, upgrade))
        raise Refuse(f"going back needs a snapshot of etcd that is older than the upgrade: {why}", choices=choices)
    # The restore follows in its own phase, and examines its source. No manifest goes back unless it is possible.
    asked = Finding("etcd.restore_asked", snapshot.node.name, "info", "")
    try:
        KINDS[_RESTORE].plan(snapshot.node, cluster, (asked,))
    except Refuse as no:
        raise no.after("etcd must be restored, too") from None


def _is_from_before(snapshot: Source, cluster: Cluster, upgrade: Upgrade) -> bool:
    """Tell whether the file was written before kubeadm saved the first old manifest of an API server, or refuse."""
    if unread := [master.name for master in cluster.masters if facts_about(master).unread]:
        raise Refuse(f"it is unknown when the upgrade began on {unread[0]}, whose versions could not be read")
    times = [
        master.host.node_time - max(directory.age, directory.apiserver_age)
        for master in cluster.masters
        for directory in facts_about(master).named(BACKUP)
        if master.host is not None and image_version(directory.images.get("kube-apiserver", "")) == upgrade.old
    ]
    return bool(times) and 0 < snapshot.written <= min(times)


def _effect_undo(node: Node, args: UndoArgs) -> Node:
    kubelet = facts_of(node, KubeletFacts)
    images = {saved["new_image"]: saved["old_image"] for saved in args["manifests"]}
    pods = tuple(replace(pod, image=images.get(pod.image, pod.image)) for pod in kubelet.pods)
    node = replace(node, kubelet=replace(kubelet, pods=pods, needs=replace(kubelet.needs, errors=())))
    if node.upgrade is None:
        return node
    moved = {path.rpartition("/")[2] for path in args["staged"]}
    directories = tuple(directory for directory in node.upgrade.directories if directory.name not in moved)
    return replace(node, upgrade=replace(node.upgrade, directories=directories))


def _undo_files(args: UndoArgs) -> Iterator[FileChange]:
    for saved in args["manifests"]:
        images = f"{saved['old_image']} instead of {saved['new_image']}"
        yield FileChange(saved["path"], f"is replaced with {saved['source']}, which has the image {images}")
    yield from moved_away(args["staged"])


StepKind[UndoArgs](
    "upgrade_undo",
    "kubelet",
    3,
    _plan_undo,
    _effect_undo,
    answers=(Case(UNFINISHED, when=_is_to_go_back),),
    apply="upgrade_undo_apply.py",
    limit=900,
    alone=True,
    restarts=Restarts(lambda args: [saved["component"] for saved in args["manifests"] if saved["may_run"]]),
    files=_undo_files,
    undo=Undoing("if_named", "the upgrade would be half done again", stops=True),
    doc="""Take back an upgrade that has stopped.

Restores the manifests from the newest C(tmp/kubeadm-backup-manifests-*) that has the old version, and moves those that
kubeadm has prepared to the run directory. That is safe while no API server of a newer minor version has run, and
C(kubeadm-config) has the old version. Later, it is only done by C(restore-etcd.yml), with a snapshot from before the
upgrade and the consent to restore it. Refused if a kubelet would be newer than the API server.

An etcd that works keeps its new version. One that does not start only goes back if its data has the old version.

Needs the consent C(upgrade.go_back). If the new images are not on the node, so that the new version has never run
there, C(kubelet.upgrade_undo) allows it, too. That does not follow if other images of the control plane are missing.
""",
).register()
