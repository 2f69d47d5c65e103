"""Repairs upgrade_finish and upgrade_undo: the two ways out of an upgrade that has stopped."""

from __future__ import annotations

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
    has_kubeadm_for,
    image_tag,
    image_version,
    next_command,
    upgrade_of,
)
from ..._diagnose.views.leases import kubelet_version
from ..._diagnose.views.static_pods import own_manifests, tag_of
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.text.versions import numbers_of
from ..._inspect.upgrade.upgrade import BACKUP, STAGED
from ...model import Choice, Cluster, Finding, Node, facts_of
from ..clients.api_access import own_url
from ..file_change import FileChange
from ..guards.last_keys import refuse_if_last_keys
from ..primitives.restart_component.restart_args import kubelet_reset_args
from ..prompts.alternatives import of_consent
from ..registry import KINDS, Case, Conditions, Planned, Refuse, Restarts, StepKind, Undoing

__all__ = ["FinishArgs"]

_UNFINISHED = "kubelet.upgrade_unfinished"
_NEVER_STARTED = "kubelet.upgrade_undo"  # the consent to go back from versions that have never run
_RESTORE = "etcd_quorum_restore"
_LOCAL_API_SERVER = (1, 33)  # from here on, kubeadm points the kubelet at its own API server, and restarts it
_INSTANCE_CONFIG = "/var/lib/kubelet/instance-config.yaml"
_WRITES_INSTANCE_CONFIG = (1, 34)  # the first such kubeadm


class FinishArgs(Conditions):
    """The arguments of upgrade_finish."""

    # The target, such as v1.34.3.
    version: str
    # What kubeadm may restart, and the files that it writes.
    components: list[str]
    paths: list[str]


def _plan_finish(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[FinishArgs]:
    upgrade = upgrade_of(cluster)
    if upgrade is None:
        raise Refuse("the version that the upgrade was to install is not known: run kubeadm upgrade yourself")
    _refuse_for_installer(node)
    version, command = tag_of(upgrade.target), next_command(node, cluster, upgrade)
    back = tuple(_way_back(node, cluster, upgrade)) if node.name in upgrade.stopped else ()
    if why := _lack(node, cluster, upgrade):
        raise Refuse(f"{why}, then run again, or run {command} there", choices=back)
    if FINISH not in cluster.allow:
        raise Refuse(f"this would finish the upgrade to {version} with {command}", FINISH, choices=back)
    _refuse_out_of_turn(node, cluster, upgrade)
    refuse_if_last_keys(node, cluster)
    kubelet, own = facts_of(node, KubeletFacts), own_manifests(node)
    is_local = node.apiserver is not None and kubelet.kubeconfig_server == own_url(node.apiserver)
    args = FinishArgs(
        version=version,
        components=[*own, *([] if is_local or upgrade.target < _LOCAL_API_SERVER else ["kubelet"])],
        paths=[*(pod.path for pod in own.values()), *([kubelet.config.path] if kubelet.config else [])],
    )
    if upgrade.target >= _WRITES_INSTANCE_CONFIG:
        args["paths"].append(_INSTANCE_CONFIG)
    return Planned(f"finish the upgrade to {version} with {command}", args, FINISH)


def _refuse_for_installer(node: Node) -> None:
    if installer := facts_about(node).installer:
        raise Refuse(f"{installer} runs kubeadm with settings of its own: run the upgrade of {installer} again")


def _lack(node: Node, cluster: Cluster, upgrade: Upgrade) -> str:
    """Return what the operator has to do before kubeadm can go on at this node, or ""."""
    version, facts = tag_of(upgrade.target), facts_about(node)
    if facts.unread:
        return f"the versions on {node.name} could not be read ({facts.unread}): resolve that"
    if not has_kubeadm_for(node, upgrade.target):
        has, number = f"kubeadm v{facts.kubeadm}" if facts.kubeadm else "no kubeadm", version.removeprefix("v")
        commands = f"apt-get install --allow-change-held-packages kubeadm='{number}-*', or dnf install kubeadm-{number}"
        return f"{node.name} has {has}: install {version} ({commands})"
    if upgrade.configured > upgrade.target:
        return f"kubeadm-config has {tag_of(upgrade.configured)}, and no manifest has: correct its kubernetesVersion"
    if not_started(node, cluster):
        return f"{node.name} lacks the new images: run kubeadm config images pull --kubernetes-version {version}"
    return ""


def _refuse_out_of_turn(node: Node, cluster: Cluster, upgrade: Upgrade) -> None:
    """Refuse unless all masters are known, and this one is the next. One that only lacks its kubeadm is passed over."""
    unknown = [other.name for other in cluster.masters if other.kubelet is None]
    unknown += [other.name for other in cluster.unseen if other.is_master]
    if unknown:
        raise Refuse(f"{unknown[0]} could not be inspected, and kubeadm needs all control plane nodes")
    for host in upgrade.due:
        if host == node.name:
            return
        is_passed = host in upgrade.waiting and not has_kubeadm_for(cluster.node(host), upgrade.target)
        if not is_passed and not cluster.would("upgrade_finish", host):
            raise Refuse(f"the upgrade of {host} must be finished first", later=True)


def _way_back(node: Node, cluster: Cluster, upgrade: Upgrade) -> Iterator[Choice]:
    """Yield the choice to go back: as it is while that is safe, or else with a snapshot from before the upgrade."""
    choice = replace(of_consent(GO_BACK), does=f"go back to {tag_of(upgrade.old)}")
    if why := why_too_late(node, cluster, upgrade):
        choice = replace(
            choice,
            does=f"{choice.does} with a snapshot of etcd from before the upgrade, because {why}",
            loses=("every change in the cluster since that snapshot", *choice.loses),
            playbook="restore-etcd",
            variables={"kuberevive_etcd_snapshot": "PATH"},
        )
    yield choice


StepKind[FinishArgs](
    "upgrade_finish",
    "upgrade",
    0,
    _plan_finish,
    answers=tuple(
        Case(code, when=lambda finding, node, cluster: _is_to_finish(node, cluster))
        for code in (_UNFINISHED, "kubelet.manifests_outdated")
    ),
    apply="upgrade_finish_apply.py",
    limit=1200,
    alone=True,
    restarts=Restarts(lambda args: args["components"]),
    files=lambda args: (FileChange(path, "is written anew by kubeadm") for path in args["paths"]),
    undo=Undoing("never", "the newer programs have written to etcd"),
    doc="""Finish an upgrade that has stopped, with the node's own kubeadm.

Waits until all members of etcd and the control plane work, saves a verified snapshot of etcd, and checks that the disk
has room for kubeadm's copy of the data. It then runs C(kubeadm upgrade apply), or C(kubeadm upgrade node) if another
node has applied the upgrade. kubeadm runs as a unit of systemd, so it goes on if the connection is lost. Its output is
in the run directory.

What the node's manifests have beyond C(kubeadm-config), such as C(--encryption-provider-config), is given to kubeadm as
patches. Refused if a node that is upgraded already shows that the new version rejects one of these flags. The options
of the earlier call are not known, and are not repeated.

Control plane nodes are upgraded one at a time, first those on which kubeadm has stopped. No package is installed, no
node is drained, and no kubelet is upgraded. Refused if the node's kubeadm is not of the new version, or if an installer
such as Kubespray runs it.

Needs the consent C(upgrade.finish).
""",
).register()


def _is_to_finish(node: Node, cluster: Cluster) -> bool:
    """Tell whether kubeadm has begun the upgrade. Versions may also differ because an image was set by hand."""
    upgrade = upgrade_of(cluster)
    return upgrade is not None and upgrade.idle is not None and not _is_chosen_back(cluster)


def _is_chosen_back(cluster: Cluster) -> bool:
    return GO_BACK in cluster.allow and FINISH not in cluster.allow


def _is_to_go_back(finding: Finding, node: Node, cluster: Cluster) -> bool:
    return _is_chosen_back(cluster) or (FINISH not in cluster.allow and bool(not_started(node, cluster)))


class _UndoArgs(TypedDict):
    # NEW IMAGE|OLD IMAGE|MANIFEST
    rows: list[str]
    # The components among these that may be running in the new version.
    running: list[str]
    # The names of the directories with the manifests that kubeadm has not installed.
    staged: list[str]
    conf_dir: str


def _plan_undo(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[_UndoArgs]:
    own, earlier, unstarted = own_manifests(node), earlier_tags(node, cluster), not_started(node, cluster)
    rows = [
        f"{own[name].image}|{own[name].image.rpartition(f':{image_tag(own[name].image)}')[0]}:{old}|{own[name].path}"
        for name, old in reversed(earlier.items())  # no controller may be newer than its API server
    ]
    title = "move away the manifests that kubeadm has prepared for the upgrade"
    if earlier:
        title = f"restore the manifest of {' and '.join(earlier)} {min(earlier.values())} from the backup of kubeadm"
    if GO_BACK not in cluster.allow and _NEVER_STARTED not in cluster.allow:
        raise Refuse(f"the images of the upgrade are missing, so this would {title}", _NEVER_STARTED, covers=rows)
    consent = GO_BACK if GO_BACK in cluster.allow else _NEVER_STARTED
    if not unstarted:
        _refuse_unsafe(node, cluster)
    args = _UndoArgs(
        rows=rows,
        running=[name for name in earlier if name not in unstarted],
        staged=[directory.name for directory in facts_about(node).named(STAGED)],
        conf_dir=node.layout.conf_dir,
    )
    return Planned(title, args, consent, sh={**kubelet_reset_args(node, cluster)})


def _refuse_unsafe(node: Node, cluster: Cluster) -> None:
    """Refuse to go back if the old programs would meet newer data, or newer kubelets."""
    upgrade = upgrade_of(cluster)
    if upgrade is None or node.upgrade is None or node.upgrade.unread:
        raise Refuse(f"it is unknown which versions have run on {node.name}")
    _refuse_for_installer(node)
    if "kube-apiserver" in earlier_tags(node, cluster):
        refuse_if_last_keys(node, cluster)
        for other in cluster.nodes:
            if numbers_of(version := kubelet_version(other, cluster))[:2] > upgrade.old[:2]:
                raise Refuse(f"the kubelet of {other.name} has {version}, and must not be newer than the API server")
    if not (why := why_too_late(node, cluster, upgrade)):
        return
    snapshot = next(iter(sources(cluster, snapshot_only=True)), None) if is_restore_asked(cluster) else None
    if snapshot is None or not _is_from_before(snapshot, cluster, upgrade):
        choices = (replace(of_consent(FINISH), is_preferred=True), *_way_back(node, cluster, upgrade))
        raise Refuse(f"going back needs a snapshot of etcd that is older than the upgrade: {why}", choices=choices)
    # The restore follows in its own phase, and examines its source. No manifest goes back unless it is possible.
    asked = Finding("etcd.restore_asked", snapshot.node.name, "info", "")
    try:
        KINDS[_RESTORE].plan(snapshot.node, cluster, (asked,))
    except Refuse as no:
        raise no.after("etcd must be restored, too") from None


def _is_from_before(snapshot: Source, cluster: Cluster, upgrade: Upgrade) -> bool:
    """Tell whether the file was written before kubeadm saved the first old manifest of an API server."""
    times = [
        master.host.node_time - directory.age
        for master in cluster.masters
        for directory in facts_about(master).named(BACKUP)
        if master.host is not None and image_version(directory.images.get("kube-apiserver", "")) == upgrade.old
    ]
    return bool(times) and 0 < snapshot.written <= min(times)


def _effect_undo(node: Node, args: _UndoArgs) -> Node:
    kubelet, images = facts_of(node, KubeletFacts), dict(row.split("|")[:2] for row in args["rows"])
    pods = tuple(replace(pod, image=images.get(pod.image, pod.image)) for pod in kubelet.pods)
    node = replace(node, kubelet=replace(kubelet, pods=pods, needs=replace(kubelet.needs, errors=())))
    if node.upgrade is None:
        return node
    directories = tuple(directory for directory in node.upgrade.directories if directory.name not in args["staged"])
    return replace(node, upgrade=replace(node.upgrade, directories=directories))


def _undo_files(args: _UndoArgs) -> Iterator[FileChange]:
    for row in args["rows"]:
        new, old, path = row.split("|", 2)
        yield FileChange(path, f"is replaced with kubeadm's backup, which has the image {old} instead of {new}")
    for name in args["staged"]:
        yield FileChange(f"{args['conf_dir']}/tmp/{name}", "is moved to the run directory")


StepKind[_UndoArgs](
    "upgrade_undo",
    "kubelet",
    3,
    _plan_undo,
    _effect_undo,
    answers=(Case(_UNFINISHED, when=_is_to_go_back),),
    scripts="upgrade_undo.sh",
    precheck="upgrade_undo.sh",
    limit=900,
    alone=True,
    restarts=Restarts(lambda args: args["running"]),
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
