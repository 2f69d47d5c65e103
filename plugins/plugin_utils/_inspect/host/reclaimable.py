"""What could be freed on a file system, as _sh/reclaimable.sh lists it."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass

__all__ = ["Candidate", "candidates"]

_ROW = re.compile(r"(\w+) ([0-9]+) (-?[0-9]+) (\S+) (\S+) (.+)")


@dataclass(frozen=True)
class Candidate:
    """A file that could be emptied or deleted."""

    # bytes
    size: int
    mount: str
    path: str
    # See Freeable.
    rung: str = "system"  # the cleanup level; evidence archives store it under this name
    # NAME[PID] of a program that has the file open and is no logger.
    holder: str = ""
    # epoch seconds of the last write
    written: int = 0

    @property
    def is_live(self) -> bool:
        """Tell whether the file is a log that is still written, and so can only be emptied."""
        return self.rung in ("container", "system", "security")


def candidates(lines: Iterable[str]) -> tuple[Candidate, ...]:
    """Parse the lines of kr_freeable_oldest and kr_freeable_largest, the largest file first. A later line wins."""
    found = {
        row[6]: Candidate(int(row[2]), row[5], row[6], row[1], row[4].removeprefix("-"), int(row[3]))
        for row in map(_ROW.fullmatch, lines)
        if row
    }
    return tuple(sorted(found.values(), key=lambda file: (-file.size, file.path)))
