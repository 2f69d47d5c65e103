"""Parse the output of kr_list (_sh/list.sh): the lines of each API list, and whether the list is complete."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

__all__ = ["Listed", "read_lists", "why_unread"]


@dataclass(frozen=True)
class Listed:
    """The API server's answer to a request for one list or one object."""

    # The HTTP status: 200 only if every page arrived whole, 0 for a failure that no status explains.
    code: int
    # Empty unless the status is 200: a partial list must never pass for a complete one.
    lines: tuple[str, ...] = ()
    # The error message of curl or the API server.
    said: str = ""

    @property
    def why(self) -> str:
        """Return why the list could not be read, or "" if it was read."""
        if self.code == 200:
            return ""
        if self.code:
            return f"it answers with HTTP {self.code}" + (f": {self.said}" if self.said else "")
        return self.said or "no answer"


def read_lists(text: str, count: int = 1) -> list[Listed]:
    """Parse the lists in request order. Pad with failed lists up to `count`, because the text may be cut off."""
    found: list[Listed] = []
    lines: list[str] = []
    said = ""
    for line in text.split("\n"):  # JSON may have other line breaks in its strings
        if line.startswith("@code="):
            code = int(line[6:]) if line[6:].isdecimal() else 0
            found.append(Listed(code, tuple(lines) if code == 200 else (), said))
            lines, said = [], ""
        elif line.startswith(("curl: ", "@why=")):
            said = line.removeprefix("@why=")
        elif line:
            lines.append(line)
    return found + [Listed(0, said="the list has no end")] * (count - len(found))


def why_unread(lists: Iterable[Listed]) -> str:
    """Return the error of the first list that could not be read, or "" if all were read."""
    return next((each.why for each in lists if each.why), "")
