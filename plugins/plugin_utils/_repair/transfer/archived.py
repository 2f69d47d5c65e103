"""Reads from this run's backup: small files into memory, large ones onto a node."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from ansible.errors import AnsibleError

from ..._backup.archive import Unpacker, blob_of
from ..._backup.errors import BackupError
from ..._backup.store import located, opened
from ..._inspect.backup import Backup, Blob, Entry
from ..work import StepRefused, Work

__all__ = [
    "WORK",
    "archived",
    "archived_entry",
    "archived_manifest",
    "place_for",
    "reopened",
    "stage",
    "unpacked",
    "workplace",
]

WORK = "backup_work.sh"


@contextmanager
def unpacked(work: Work) -> Iterator[Unpacker]:
    """Open the run's backup. Refuse if there is none, or if it is no longer the archive that the run opened."""
    backup = work.store.backup()
    if backup is None:
        raise StepRefused("no_backup", "this run has no backup: set kuberevive_backup and kuberevive_backup_key")
    try:
        with reopened(backup) as unpacker:
            yield unpacker
    except BackupError as error:
        raise StepRefused("backup", str(error)) from None


@contextmanager
def reopened(backup: Backup) -> Iterator[Unpacker]:
    """Open the archive again. Raise BackupError if it is damaged, or has another index by now."""
    with opened(located(backup.location, backup.endpoint)[0], backup.name, backup.key) as unpacker:
        if unpacker.index != backup.index:
            raise BackupError(f"{backup.name} was replaced after it was opened: run again")
        yield unpacker


def archived_entry(work: Work, host: str, path: str) -> Entry | None:
    """Return the index entry of a host's file in the run's backup, or None if the file is missing or empty."""
    backup = work.store.backup()
    machine = backup.index.machine(host) if backup is not None else None
    entry = machine.file(path) if machine is not None else None
    return entry if entry is not None and entry.size else None


def archived(work: Work, host: str, path: str) -> bytes:
    """Return the content of a host's file from the run's backup. Refuse if the backup lacks the file."""
    entry = archived_entry(work, host, path)
    if entry is None:
        raise StepRefused("no_source", f"the backup has no {path} of {host}")
    with unpacked(work) as unpacker:
        return b"".join(unpacker.member(blob_of(host, entry)))


def archived_manifest(work: Work, path: str) -> bytes:
    """Return a manifest of the step's host from the run's backup. Refuse one with which etcd would drop its peers."""
    content = archived(work, work.host, path)
    if re.search(rb"(?m)^[^#\n]*--force-new-cluster(?!=false)", content):
        raise StepRefused("no_source", f"{path} in the backup has --force-new-cluster: restore the manifest manually")
    return content


def place_for(work: Work, purpose: str) -> str:
    """Return the path of this run's temporary directory on a node. Inspections ignore it."""
    return f"/var/lib/kuberevive/.{purpose}-{work.store.run_id}"


@contextmanager
def workplace(work: Work, host: str, purpose: str) -> Iterator[str]:
    """Create a temporary directory on the host for a repair, and yield its path."""
    place = place_for(work, purpose)
    if why := work.outcome(work.pipe(WORK, {"do": "begin", "place": place}, at=host), f"create {place}").failed:
        raise AnsibleError(why)
    try:
        yield place
    finally:
        with suppress(AnsibleError):  # the next use cleans up
            work.pipe(WORK, {"do": "end", "place": place}, at=host)


def stage(work: Work, unpacker: Unpacker, blob: Blob, path: str, host: str = "") -> None:
    """Copy an archive member to a path on a host. Raise AnsibleError, StepRefused or BackupError on failure."""
    if not work.streams(host):
        raise AnsibleError(f"the connection to {host or work.host} cannot stream {blob.name}: use ssh or paramiko")
    args = {"do": "take", "path": blob.name, "number": 0, "staged": path, "size": blob.size, "upto": blob.size}
    if why := work.outcome(work.pipe("file_copy.sh", args, 120, at=host, feed=unpacker.member(blob)), "copy").failed:
        raise AnsibleError(why)
