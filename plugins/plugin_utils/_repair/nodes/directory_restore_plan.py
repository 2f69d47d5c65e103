"""Repair directory_restore: the manifests of a master that has lost /etc/kubernetes."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator
from typing import TypedDict

from ..._diagnose.edits.mirror_manifest import manifest_of
from ..._diagnose.nodes.lost_directory import ca_key_holders, has_lost_directory
from ..._diagnose.pki.lost_keys import TO_NEW
from ..._diagnose.upgrade.fitting import oldest_versions, why_backup_too_old
from ..._diagnose.views.backups import describe_backup, restore_consent, saved, saved_file
from ..._diagnose.views.leases import kubelet_version
from ..._diagnose.views.node_names import owns_address
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.text.manifests import CONTROL_PLANE
from ...model import Choice, Cluster, Finding, Node, facts_of
from ..file_change import FileChange, new_text
from ..phases import PHASES
from ..predict import uninspected
from ..registry import Case, Planned, Refuse, StepKind, Undoing, Visits

__all__ = ["DirectoryArgs"]

# Consents.
_GENERATED, _ADMIN = "kubelet.manifest_generated", "pki.admin_conf_missing"
_CONSEQUENCES = ("apiserver.manifest_broken", "etcd.manifest_broken", "kubelet.named_file_missing")


class _Manifest(TypedDict):
    path: str
    text: str


class DirectoryArgs(TypedDict):
    manifests: list[_Manifest]
    source: str
    # The result of oldest_versions.
    oldest: dict[str, str]


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[DirectoryArgs]:
    kubelet, archived = facts_of(node, KubeletFacts), _archived(node, cluster)
    texts = dict.fromkeys(archived, "") or _mirrored(node, cluster)
    source = describe_backup(cluster) if archived else "the mirror pods in the data of etcd"
    if _GENERATED not in cluster.allow:
        reason, consents = f"the manifests can come from {source}, and admin.conf is made again", [_GENERATED, _ADMIN]
        if ca_key_holders(cluster) == [] and saved(node, cluster) is None:
            reason = f"the keys of the cluster are lost, but its data is not; {reason}"
            consents.insert(0, TO_NEW)
        missing = " ".join(each for each in consents if each not in cluster.allow)
        raise Refuse(
            reason,
            missing,
            wants_backup=TO_NEW in consents,
            covers=[restore_consent(cluster) if archived else "mirror pods"],
        )
    there = {pod.path for pod in kubelet.pods}
    # etcd comes first, because its data may be refused. The finding stays until kube-apiserver has its manifest.
    paths = sorted(texts.keys() - there, key=lambda path: ("/kube-apiserver." in path, "/etcd." not in path, path))
    manifests = [_Manifest(path=path, text=texts[path]) for path in paths]
    args = DirectoryArgs(manifests=manifests, source=source, oldest=oldest_versions(node, cluster))
    return Planned(f"restore the manifests of {node.name} from {source}", args, _GENERATED)


def _archived(node: Node, cluster: Cluster) -> list[str]:
    """Return the paths of the manifests in the backup, unless the node has moved or was upgraded since."""
    machine = saved(node, cluster)
    if machine is None or not owns_address(node, *(each[1] for each in machine.addresses)):
        return []
    # The kubelet is upgraded last, so its version alone does not tell.
    if not machine.has_kubelet(kubelet_version(node, cluster)) or why_backup_too_old(machine, node, cluster):
        return []
    real, entries = machine.resolved(machine.manifests_dir), (posixpath.split(each.path) for each in machine.entries)
    # The kubelet follows links, and ignores names that begin with a dot.
    paths = (f"{machine.manifests_dir}/{name}" for at, name in entries if at == real and not name.startswith("."))
    return [path for path in paths if saved_file(node, cluster, path)]


def _mirrored(node: Node, cluster: Cluster) -> dict[str, str]:
    """Return by path the manifests with which the components were last ready. Refuse if one is not known in full."""
    searched = node.history.stored if node.history is not None else None
    if searched is not None and searched.unread:
        raise Refuse(f"the data of etcd could not be searched for the mirror pods ({searched.unread}): run this again")
    stored = searched.pods if searched is not None else {}
    ways = [f"put your own copy of {node.layout.conf_dir} back, then run again"]
    if ca_key_holders(cluster):
        ways.append(f"run kubeadm reset on {node.name}, then run again to rebuild it like another node")
    instead = tuple(Choice(each, is_preferred=True) for each in ways)
    texts = {}
    for name in CONTROL_PLANE:
        if name == "etcd" and node.etcd is not None and node.etcd.unit:
            continue
        if name not in stored:
            raise Refuse(
                f"no mirror pod of {name} was found in the data of etcd on this node",
                wants_backup=True,
                choices=instead,
            )
        text = manifest_of(stored[name][0], name, "")
        if "blanked" in text or "--force-new-cluster" in text:
            raise Refuse(
                f"the mirror pod of {name} has a value that may be secret, or starts a new cluster",
                wants_backup=True,
                choices=instead,
            )
        texts[f"{facts_of(node, KubeletFacts).manifests}/{name}.yaml"] = text
    return texts


def _files(args: DirectoryArgs) -> Iterator[FileChange]:
    for manifest in args["manifests"]:
        if manifest["text"]:
            yield new_text(manifest["path"], manifest["text"])
        else:
            yield FileChange(manifest["path"], f"is restored from {args['source']}")


StepKind[DirectoryArgs](
    "directory_restore",
    "rebuild",
    20,
    _plan,
    lambda node, args: uninspected(node, "its manifests would be restored"),
    answers=(
        "host.directory_lost",
        *(Case(code, when=lambda finding, node, cluster: has_lost_directory(node)) for code in _CONSEQUENCES),
    ),
    apply="put_back_apply.py",
    visits=Visits(everyone=PHASES[1:]),
    files=_files,
    undo=Undoing("never", "the kubelet would stop the control plane"),
    doc="""Give a control plane node whose /etc/kubernetes was deleted its manifests again.

They come from the backup. Without one, those of etcd and the control plane are made of their mirror pods, which are
read from the files of etcd on that node. Other static pods, and fields that kubeadm does not write, are then lost.

A backup from before an upgrade is not used. Refused if etcd or the API server would get an older minor version than the
one that has written the data.

Nothing is stopped, and etcd keeps its data. Later phases restore what the manifests name. The keys come from another
node, a copy or the backup, or are made anew with the consent C(pki.new_keys).

Needs the consent C(kubelet.manifest_generated).
""",
).register()
