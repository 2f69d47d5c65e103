"""What could be freed on a file system, as _sh/reclaimable.sh lists it."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

__all__ = ["Candidate", "candidates"]


@dataclass(frozen=True)
class Candidate:
    """A large file that could be emptied or deleted."""

    # bytes
    size: int
    mount: str
    path: str
    # See Freeable.
    rung: str = "system"
    # NAME[PID] of a program that has the file open and is no logger.
    holder: str = ""


def candidates(lines: Iterable[str]) -> tuple[Candidate, ...]:
    """Parse the lines of kr_ladder_largest, which has sorted them by size."""
    rows = (fields for fields in (line.split(" ", 4) for line in lines) if len(fields) == 5 and fields[1].isdecimal())
    return tuple(Candidate(int(size), mount, path, rung, by.removeprefix("-")) for rung, size, by, mount, path in rows)
