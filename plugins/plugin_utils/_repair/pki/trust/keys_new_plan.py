"""Repair keys_new: moves the cluster to the keys that its control plane has now, and replaces lost ones."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TypedDict

from ...._diagnose.common.enumerations import briefly
from ...._diagnose.common.unfinished import NEW_KEYS, with_mark
from ...._diagnose.pki.certificates import authority_of, managed
from ...._diagnose.pki.identity import ca_of, dispute, keys_of, lost_ca
from ...._diagnose.pki.lost_keys import TO_NEW, TO_OLD, UNSEARCHED, trusted_cas
from ...._diagnose.pki.shared_keys import files_of
from ....codec import to_plain
from ....model import Cluster, Finding, Node
from ...file_change import FileChange
from ...guards.etcd_start import unheld, unheld_of_etcd
from ...phases import AFTER_KEYS
from ...registry import Case, Conditions, Planned, Refuse, StepKind, Undoing, Visits
from .key_readers import READERS
from .key_sources import beyond_restore

__all__ = ["NewKeysArgs"]

# The subjects that kubeadm gives to its CAs.
_SUBJECTS = {
    "ca": "CN=kubernetes",
    "front-proxy-ca": "CN=front-proxy-ca",
    "etcd-ca": "CN=etcd-ca",
}


class _NewKey(TypedDict):
    subject: str
    readers: list[str]
    # By host, each SharedFile as plain values.
    files: dict[str, list[dict[str, str]]]


class NewKeysArgs(Conditions):
    made: dict[str, _NewKey]


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[NewKeysArgs]:
    if TO_OLD in cluster.allow:
        raise Refuse(f"kuberevive_allow has both {TO_OLD} and {TO_NEW}: remove one of them")
    if any(each.outside for each in cluster.nodes):
        raise Refuse("all nodes have to move to the new keys: run this without --limit")
    if silent := [m.name for m in cluster.masters if m.pki is None]:
        raise Refuse(f"the keys of {briefly(silent)} could not be read, and may be those of the cluster")
    names = beyond_restore(node, cluster)
    if "etcd-ca" in names and cluster.etcd_only:
        raise Refuse("the CA of etcd is not replaced while etcd has machines of its own: restore it from one of them")
    if names and (unsearched := [m.name for m in cluster.masters if m.name not in cluster.found_keys]):
        raise Refuse(f"{briefly(unsearched)} could not be searched for copies of the lost keys: run this again")
    late = [f"{found[UNSEARCHED]} on {host}" for host, found in cluster.found_keys.items() if UNSEARCHED in found]
    if names and late:
        raise Refuse(
            f"the search for copies of the lost keys has not ended in {'; '.join(late)}: run this again, with "
            "-e kuberevive_time_factor=3 if that is large or slow, or unmount it if it hangs"
        )
    first = next(m for m in cluster.masters if m is node or beyond_restore(m, cluster))
    if first is not node:
        raise Refuse(f"{first.name} makes the new keys for all control plane nodes", later=True)
    if "ca" not in names and len({keys for m in cluster.masters if (keys := keys_of(m, "ca"))}) > 1:
        raise Refuse(
            "the control plane nodes have different new CAs: copy ca.crt and ca.key of one to the others first"
        )
    made: dict[str, _NewKey] = {
        name: {
            "subject": _subject(node, cluster, name),
            "readers": list(READERS[name]),
            "files": {m.name: to_plain(files_of(m, name)) for m in cluster.masters},
        }
        for name in names
    }
    loaded = [
        f"{component}|{file.path}"
        for name, components in READERS.items()
        for file in files_of(node, name)[:1]
        for component in (*components, *(["kube-scheduler"] if name == "ca" else []))
    ]
    args: NewKeysArgs = {"made": made, "unheld": unheld_of_etcd(node, cluster) or unheld(node, cluster)}
    sh = {"mark": NEW_KEYS, "loaded": loaded}
    new = f"make a new {' and '.join(names)}, and " if names else ""
    return Planned(f"{new}move all nodes to the keys of {node.name}", args, TO_NEW, sh=sh)


def _subject(node: Node, cluster: Cluster, name: str) -> str:
    """Return the lost CA's subject, by which later repairs recognize the certificates and copies to replace."""
    own = ca_of(node, name)
    issuers = (cert.issuer for cert in managed(node) if cert.state == "ok" and authority_of(cert) == name)
    trusted = (ca.subject for ca in trusted_cas(cluster).values() if name == "ca")
    return own.subject if own else [*issuers, *trusted, _SUBJECTS.get(name, "")][0]


def _is_due(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Return whether the move to new keys has consent and is the repair for this finding on a master."""
    if TO_NEW not in cluster.allow or not node.is_master:
        return False
    if finding.code == "pki.ca_differs":
        proof, lost = dispute(cluster, "ca"), lost_ca(cluster)
        return proof is not None and lost is not None and not proof.is_rotation
    return finding.code == "pki.account_key_lost" or bool(beyond_restore(node, cluster))


def _effect(node: Node, args: object) -> Node:
    """Predict only the mark: the effects of keys that do not exist yet are unknown."""
    return with_mark(node, NEW_KEYS)


def _files(args: NewKeysArgs) -> Iterator[FileChange]:
    for name, key in args["made"].items():
        for host, files in key["files"].items():
            yield from (FileChange(file["path"], f"gets a part of the new {name}", host=host) for file in files)


StepKind[NewKeysArgs](
    "keys_new",
    "pki_identity",
    5,
    _plan,
    _effect,
    answers=tuple(
        Case(code, when=_is_due)
        for code in ("pki.ca_differs", "pki.account_key_lost", "pki.shared_key_damaged", "pki.ca_missing")
    ),
    apply="keys_new_apply.py",
    limit=120,
    signs=True,
    visits=Visits(everyone=AFTER_KEYS),
    files=_files,
    undo=Undoing("never", "the nodes and pods have certificates and tokens from the new keys"),
    doc="""Move the cluster to new CAs and service account keys.

For keys that were made anew on all control plane nodes, or that are lost everywhere. A lost one is generated in the
memory of the control machine, and given to all control plane nodes. What is left of the earlier files is saved on
the node.

Later phases give all nodes of the inventory the CA, issue certificates for the components and the kubelets, and renew
the tokens of pods. M(kuberevive.cluster.addon_follow) ends the move. Until then, a mark on the node lets each run
continue it.

Needs the consent C(pki.new_keys). Refused with C(--limit), and if the keys of a control plane node could not be read.
Kubeconfigs and tokens outside the nodes stop working.
""",
).register()
