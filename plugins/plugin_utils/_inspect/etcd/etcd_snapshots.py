"""The backups of etcd on a node, and what etcd_restore.sh has noted about the files that it tried."""

from __future__ import annotations

from dataclasses import dataclass

from ..records import FileFact, Section

__all__ = ["Snapshot", "as_noted", "failed_to_restore", "snapshots"]


@dataclass(frozen=True)
class Snapshot:
    """A file that may be a backup of etcd."""

    path: str
    # bytes
    size: int
    # epoch seconds
    mtime: int
    # of its last change; 0: not reported
    revision: int = 0


def snapshots(section: Section) -> tuple[Snapshot, ...]:
    """Return the node's snapshots that are readable, not empty, and not known to be damaged."""
    reported = (line.partition(" ") for line in section.all("snapshot_revision"))
    revisions = {path: int(number) for number, __, path in reported if number.isdigit()}
    return tuple(
        Snapshot(path, file.size, file.mtime, revisions.get(path, 0))
        for path in section.all("snapshot")
        if (file := section.file(path)).state == "ok" and file.size and not failed_to_restore(section, file)
    )


def failed_to_restore(section: Section, file: FileFact) -> bool:
    """Return whether a run failed to restore this exact file."""
    return as_noted(file) in section.all("damaged")


def as_noted(file: FileFact | Snapshot) -> str:
    """Return "SIZE MTIME PATH", by which etcd_restore.sh identifies a file."""
    return f"{file.size} {file.mtime} {file.path}"
