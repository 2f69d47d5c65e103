"""What a cluster can take from the backup that this run has opened, and when its last one was made. Pure."""

from __future__ import annotations

import hashlib
import shlex
from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime, timezone

from ..._inspect.backup import Backup, Entry, Machine
from ...model import Cluster, Node
from ..common.sizes import age

__all__ = [
    "RESTORE",
    "Traits",
    "authorities",
    "describe_backup",
    "last_backup",
    "or_backup",
    "other_backups",
    "restore_consent",
    "saved",
    "saved_file",
    "traits_of",
]

RESTORE = "backup.restore=TIME"  # a consent


@dataclass(frozen=True)
class Traits:
    """What tells the backups of a cluster from others in the same location."""

    authorities: Collection[str] = ()
    # The names of the control plane's hosts, and the fingerprints of those that could be inspected.
    hosts: Collection[str] = ()
    fingerprints: Collection[str] = ()
    # The time of the last proven backup that a node remembers.
    noted: datetime | None = None


def traits_of(cluster: Cluster) -> Traits:
    """Collect the traits that the nodes still show."""
    plane = (*cluster.control_plane, *(node for node in cluster.unseen if node.is_master))
    last, fingerprints = last_backup(cluster), set(map(_fingerprint, plane)) - {""}
    return Traits(authorities(cluster), [node.name for node in plane], fingerprints, last[0] if last else None)


def _fingerprint(node: Node) -> str:
    """Hash what survives a reboot, but differs on a clone or on a machine that was installed again."""
    if node.host is None:
        return ""
    machine_id = node.host.machine.rpartition(" ")[2]
    return hashlib.sha256(f"{node.name} {node.login} {machine_id} {node.host.hardware}".encode()).hexdigest()[:16]


def other_backups(backup: Backup | None) -> str:
    """Return the end of a sentence that names the other plausible backups, and how to choose one."""
    if backup is None:
        return ""
    text = ""
    for name, why in backup.alternatives.items():
        path = shlex.quote(f"{backup.location}/{name}")  # once for Ansible, and below for the shell
        text += f". Another backup {why}: add -e {shlex.quote(f'kuberevive_backup={path}')} to use it"
    return text


def saved(node: Node, cluster: Cluster) -> Machine | None:
    """Return the backup's record of the node, or None."""
    return cluster.backup.index.machine(node.name) if cluster.backup is not None else None


def saved_file(node: Node, cluster: Cluster, path: str) -> Entry | None:
    """Return the backup's entry for a file of the node, or None if it is missing or empty."""
    machine = saved(node, cluster)
    entry = machine.file(path) if machine is not None else None
    return entry if entry is not None and entry.size else None


def restore_consent(cluster: Cluster) -> str:
    """Return the consent that allows restoring exactly this backup, or "" without a backup."""
    return RESTORE.replace("TIME", cluster.backup.index.stamp) if cluster.backup is not None else ""


def describe_backup(cluster: Cluster) -> str:
    """Return "the backup from" and its time for a message, or "" without a backup."""
    return f"the backup from {age(cluster.backup.index.made, cluster.now)}" if cluster.backup is not None else ""


def or_backup(cluster: Cluster) -> str:
    """Return the suffix for a step's title that names the backup as a fallback, or "" without a backup."""
    return ", or else from the backup" if cluster.backup is not None else ""


def authorities(cluster: Cluster) -> set[str]:
    """Return the public key hashes of the Kubernetes CAs that any node still has."""
    cas = (node.pki.cert("ca") for node in cluster.nodes if node.pki is not None)
    found = {key for node in cluster.nodes if node.kubelet is not None for key in node.kubelet.ca_public}
    return (found | {ca.public_sha256 for ca in cas if ca is not None}) - {""}


def last_backup(cluster: Cluster) -> tuple[datetime, str] | None:
    """Return the time and location of the newest proven backup that a node or this run knows of, or None."""
    marks = (node.host.last_backup for node in cluster.hosts if node.host is not None)
    known = [(datetime.fromtimestamp(each.made, timezone.utc), each.location) for each in marks if each is not None]
    if cluster.backup is not None and not cluster.backup.index.proof.problems:
        known.append((cluster.backup.index.made, cluster.backup.location))
    return max(known, default=None)
