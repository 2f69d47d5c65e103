"""Fills in what a run did not record for its undo: which files it created, and what it wrote. Pure.

0.1.0 kept no checksums of what it wrote, and a later run may have been killed before it could. A file without one
counts as the run's if it was last modified while the run was changing it.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import datetime, timezone

from .undo import CERTIFICATES, FileChange

__all__ = ["completed"]

_STAGED = 300  # seconds for which new content may wait beside its place, for example until the kubelet has stopped
_RENEWING = 600  # seconds from the backup of the certificates until kubeadm has renewed the last one


@dataclass(frozen=True)
class _Line:
    # Seconds since the epoch, by the clock of the node.
    time: int
    kind: str
    # backup or put
    word: str


def completed(
    journal: str, files: Mapping[str, FileChange], modified: Mapping[str, int], ended: int
) -> tuple[str, dict[str, FileChange]]:
    """Return the journal and the files, completed with what the run did not record.

    `modified` has the mtime of each existing file. `ended` is the mtime of the run's directory, which is not before its
    last step.
    """
    lines: dict[str, list[_Line]] = {}
    rows = journal.splitlines()
    for number, row in enumerate(rows):
        fields = row.split("\t", 2)
        word, __, path = fields[-1].partition(" ")
        if len(fields) == 3 and word in ("backup", "put") and (time := _seconds(fields[0])) is not None:
            if word == "backup" and path in lines:  # its first backup is of what the run has put there
                rows[number] = "\t".join([*fields[:2], f"created {path}"])
            lines.setdefault(path, []).append(_Line(time, fields[1].partition("@")[0], word))
    unchanged = {
        path: replace(file, written=file.now)
        for path, file in files.items()
        if not file.written and path in modified and _is_during(modified[path], lines.get(path, []), ended)
    }
    return "\n".join(rows), {**files, **unchanged}


def _is_during(modified: int, lines: list[_Line], ended: int) -> bool:
    """Return whether a file's mtime falls into the time in which the run was changing the file."""
    # kubeadm overwrites certificates itself, so only their backup is in the journal. Any other file without a put was
    # removed.
    ends = [line.time for line in lines if line.word == "put"]
    ends += [min(line.time + _RENEWING, max(line.time, ended)) for line in lines if line.kind == CERTIFICATES]
    if not ends:
        return False
    # The clock for files can be a moment behind that of the journal.
    began = lines[0].time - (1 if lines[0].word == "backup" else _STAGED)
    return began <= modified <= max(ends)


def _seconds(text: str) -> int | None:
    """Return a UTC timestamp as seconds since the epoch, or None if it does not parse."""
    try:
        return int(datetime.strptime(text, "%Y-%m-%dT%H:%M:%SZ").replace(tzinfo=timezone.utc).timestamp())
    except ValueError:  # a line that a power cut has damaged
        return None
