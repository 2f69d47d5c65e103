"""Reads the run's backup to its end. One reading both verifies it and finds the pods and volumes of its snapshot."""

from __future__ import annotations

from collections.abc import Callable

from ansible.errors import AnsibleError

from ...._backup.errors import BackupError
from ...._inspect.backup import Backup
from ...._inspect.etcd.placed import Placed
from ...._salvage.placement import placement
from ...._salvage.stream import Files, Stream, Unsalvageable
from ...transfer.archived import reopened
from ...work import StepStopped, Work
from .salvage_keys import keys_of

__all__ = ["placed_in_backup", "verify_backup"]

_BLOCK = 4096  # bytes; a snapshot's checksum follows its last block
_WHOLE = "backup-whole"  # the note of the backup that was verified
_PLACED = "backup-placed"  # the note of a backup, and of the pods and volumes in its snapshot


def verify_backup(work: Work, backup: Backup) -> None:
    """Verify all members of the archive, unless this run has done that. Raises BackupError."""
    if work.store.note(_WHOLE) != backup:
        with reopened(backup) as unpacker:
            unpacker.verify()
        work.store.put_note(_WHOLE, backup)


def placed_in_backup(work: Work, backup: Backup) -> Placed:
    """Return the pods and volumes in the backup's snapshot. Only a success is kept: a KMS plugin may start later."""
    noted: tuple[Backup, Placed] | None = work.store.note(_PLACED)
    if noted is not None and noted[0] == backup:
        return noted[1]

    def read(use: Callable[[Stream], None]) -> None:
        with reopened(backup) as unpacker:
            use(Stream(unpacker.member(unpacker.index.snapshot)))
            unpacker.verify()
        work.store.put_note(_WHOLE, backup)

    try:
        placed = placement(Files(backup.index.snapshot.size // _BLOCK * _BLOCK, (), read), keys_of(work))
    except (AnsibleError, BackupError, StepStopped, Unsalvageable) as error:
        return Placed(str(error) or "the backup could not be read")
    if not placed.unread:
        work.store.put_note(_PLACED, (backup, placed))
    return placed
