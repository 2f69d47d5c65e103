"""The backups of etcd on a node, and what etcd_restore.sh has noted about the files that it tried."""

from __future__ import annotations

from dataclasses import dataclass

from ..records import FileFact, Section

__all__ = ["Snapshot", "as_noted", "failed_to_restore", "snapshots"]


@dataclass(frozen=True)
class Snapshot:
    """A file that may be a backup of etcd."""

    path: str
    size: int  # bytes
    mtime: int  # epoch seconds
    revision: int = 0  # of its last change; 0: not reported


def snapshots(section: Section) -> tuple[Snapshot, ...]:
    """Those that are readable, not empty, and not known to be damaged."""
    reported = (line.partition(" ") for line in section.all("snapshot_revision"))
    revisions = {path: int(number) for number, __, path in reported if number.isdigit()}
    return tuple(
        Snapshot(path, file.size, file.mtime, revisions.get(path, 0))
        for path in section.all("snapshot")
        if (file := section.file(path)).state == "ok" and file.size and not failed_to_restore(section, file)
    )


def failed_to_restore(section: Section, file: FileFact) -> bool:
    """Whether a run failed to restore this exact file."""
    return as_noted(file) in section.all("damaged")


def as_noted(file: FileFact | Snapshot) -> str:
    """How etcd_restore.sh identifies a file."""
    return f"{file.size} {file.mtime} {file.path}"
