"""Reads what kr_list of _sh/list.sh prints: the lines of each list, and whether they are all."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

__all__ = ["Listed", "read_lists", "why_unread"]


@dataclass(frozen=True)
class Listed:
    """One list, or one object."""

    code: int  # 200 only if all its pages came whole; 0: no HTTP code explains why they did not
    lines: tuple[str, ...] = ()  # empty unless that is so: a part must never be taken for all
    said: str = ""  # by curl or the API server

    @property
    def why(self) -> str:
        """Why it is unread; empty: it was read."""
        if self.code == 200:
            return ""
        if self.code:
            return f"it answers with HTTP {self.code}" + (f": {self.said}" if self.said else "")
        return self.said or "no answer"


def read_lists(text: str, count: int = 1) -> list[Listed]:
    """In the order in which they were asked for; at least that many, because the text itself may be cut off."""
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
    """The reason of the first that is unread; empty: all were read."""
    return next((each.why for each in lists if each.why), "")
