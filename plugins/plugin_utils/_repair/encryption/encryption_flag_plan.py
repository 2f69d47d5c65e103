"""Repair encryption_flag: when it is possible, and how it would change the manifest."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, TypedDict

from ..._diagnose.encryption.encryption import encryption_of, meaning, proven_for
from ..._inspect.apiserver.apiserver import ApiserverFacts
from ..._inspect.encryption.encryption import Candidate
from ..._inspect.text.manifests import pod_of
from ..._inspect.text.mounts import path_on_node
from ...codec import to_plain
from ...model import Cluster, Finding, Node, facts_of
from ..apiserver.apiserver_manifest import replaced_files, replacing_args, rewritable
from ..file_change import FileChange
from ..primitives.change_lines.manifest_edit import ManifestError, mount_file, set_flags
from ..registry import Case, Planned, Refuse, Restarts, StepKind, Undoing

__all__ = ["FLAG", "FlagArgs"]

FLAG = "encryption-provider-config"
_CONSENT = "apiserver.encryption_flag"
# Saved files are deleted after a while, and so are those of an upgrade.
_PASSING = ("/kuberevive/", "/tmp/")


class FlagArgs(TypedDict):
    """The arguments of encryption_flag."""

    # Of the configuration on the node, which is also its path in the container.
    path: str
    # The Candidate to copy there, as plain values; empty if the node has the file.
    copied: dict[str, Any]
    is_mounted_anew: bool
    # All control plane nodes have the configuration at this path, so kubeadm may give the flag to each.
    is_shared: bool


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[FlagArgs]:
    found, api = proven_for(node, cluster), facts_of(node, ApiserverFacts)
    if (proven := found.candidate) is None:
        raise Refuse(f"the right encryption configuration could not be determined: {found.why}")
    by_hand = f"give kube-apiserver --{FLAG} with {proven.path} of {proven.host}"
    if api.unit:
        raise Refuse(f"the flags of the unit {api.unit} are not changed: {by_hand}")
    if any(provider.kind == "kms" for rule in proven.rules for provider in rule.providers):
        raise Refuse(f"it also needs the socket of the KMS plugin: mount that, and {by_hand}")
    manifest = rewritable(node, cluster, f"--{FLAG}")
    own = _paths_on(node.name, proven, cluster)
    path = own[0] if own else proven.path if proven.current else f"{node.layout.pki_dir}/encryption-config.yaml"
    is_mounted = path_on_node(pod_of(manifest.content), path) == path
    try:
        text = set_flags(manifest.content, add={FLAG: path})
        text = text if is_mounted else mount_file(text, FLAG, path)
    except ManifestError as error:
        raise Refuse(f"{manifest.path} cannot be changed: {error}") from None
    if path_on_node(pod_of(text), path) != path:
        raise Refuse(f"{manifest.path} has another volume with the name {FLAG}: {by_hand}")
    copy = "" if own else f"copy {proven.path} of {proven.host} to {path}, "
    title = f"{copy}give kube-apiserver --{FLAG}={path}, and restart it"
    if _CONSENT not in cluster.allow:
        diff = (manifest.path, f"+ --{FLAG}={path}", *([] if is_mounted else [f"+ a volume with the file {path}"]))
        raise Refuse(f"{title}: this needs consent", _CONSENT, diff=diff)
    is_shared = all(path in _paths_on(each.name, proven, cluster) for each in cluster.masters if each is not node)
    args = FlagArgs(
        path=path,
        copied={} if own else to_plain(proven),
        is_mounted_anew=not is_mounted,
        is_shared=is_shared and not any(each.is_master for each in cluster.unseen),
    )
    lasting = f"--{FLAG} stays, because Secrets may have been encrypted with it: add it to kubeadm-config, too"
    return Planned(title, args, _CONSENT, sh={**replacing_args(node, cluster, manifest, text), "lasting": lasting})


def _paths_on(host: str, proven: Candidate, cluster: Cluster) -> list[str]:
    """Return the lasting files of the host that mean the same as the proven one, the best name first."""
    candidates = cluster.encryption.candidates if cluster.encryption is not None else ()
    same = (each.path for each in candidates if each.host == host and meaning(each.rules) == meaning(proven.rules))
    lasting = (path for path in same if not any(word in path for word in _PASSING))
    return sorted(lasting, key=lambda path: (not (proven.current and path == proven.path), len(path)))


def _files(args: FlagArgs) -> Iterator[FileChange]:
    if source := args["copied"]:
        yield FileChange(args["path"], f"gets the keys of {source['path']} of {source['host']}")
    yield from replaced_files(args)


StepKind[FlagArgs](
    "encryption_flag",
    "apiserver_encryption",
    8,
    _plan,
    answers=(Case("apiserver.encryption_key_differs", when=lambda finding, node, cluster: not encryption_of(node)),),
    apply="encryption_flag_apply.py",
    limit=900,
    alone=True,
    restarts=Restarts("kube-apiserver"),
    files=_files,
    undo=Undoing("never", "an API server without the flag could not decrypt the records"),
    doc="""Give an API server C(--encryption-provider-config) back, which an upgrade with kubeadm may have dropped.

The flag names the file on the node whose keys decrypt all encrypted records in etcd. If only another control plane node
has that file, it is copied first, through memory only. If the new kube-apiserver does not answer within 180 seconds,
the old manifest is restored. One that answers keeps the flag even if it is not ready: it may have encrypted Secrets.

If all control plane nodes have the file at that path, the flag is added to C(kubeadm-config), too, so that the next
upgrade keeps it.

Needs the consent C(apiserver.encryption_flag).
""",
).register()
