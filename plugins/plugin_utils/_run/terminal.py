"""Lines for a terminal. What was read on a node cannot control it. Pure."""

from __future__ import annotations

import textwrap
from collections.abc import Callable, Iterable
from typing import Literal, NamedTuple

__all__ = ["WIDTH", "Line", "Paint", "Tone", "command", "plain", "printed", "wrapped"]

WIDTH = 80
_MARGIN = 3
Tone = Literal["", "critical", "warning", "info", "healthy", "command", "detail"]
Paint = Callable[[str, Tone], str]


class Line(NamedTuple):
    """One line, and what it is, for its colour."""

    text: str
    tone: Tone = ""


def plain(text: str) -> str:
    """The text with ? in place of each control character, line breaks included."""
    return text if text.isprintable() else "".join(c if c.isprintable() else "?" for c in text)


def printed(lines: Iterable[Line], paint: Paint | None = None) -> str:
    """The lines as one text. paint: gives a line the colour of its tone."""
    return "\n".join(paint(plain(text), tone) if paint and tone else plain(text) for text, tone in lines)


def wrapped(text: str, tone: Tone = "", *, first: str = "", most: int | None = None) -> list[Line]:
    """The text, indented, within 80 columns if its words allow it, and cut after that many lines.

    first: stands in the margin of the first line.
    """
    lines = textwrap.wrap(
        text,
        WIDTH,
        initial_indent=first.ljust(_MARGIN - 1) + " ",
        subsequent_indent=" " * _MARGIN,
        max_lines=most,
        placeholder=" …",
        break_long_words=False,
        break_on_hyphens=False,
    )
    return [Line(line, tone) for line in lines]


def command(words: Iterable[str]) -> list[Line]:
    """A command of the shell that can be copied as is, within 80 columns if its words allow it."""
    lines: list[str] = []
    for word in words:
        if lines and len(lines[-1]) + len(word) + 3 <= WIDTH:  # a space, and " \" at the end
            lines[-1] += f" {word}"
        else:
            lines.append(" " * (_MARGIN + 2 + 2 * bool(lines)) + word)
    return [Line(f"{line} \\", "command") for line in lines[:-1]] + [Line(line, "command") for line in lines[-1:]]
