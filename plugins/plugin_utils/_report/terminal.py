"""Lines for a terminal. What was read on a node cannot control it. Pure but for width()."""

from __future__ import annotations

import os
import re
import shutil
import textwrap
from collections.abc import Callable, Iterable
from typing import Literal, NamedTuple

from .._diagnose.log_lines import tidy

__all__ = ["WIDTH", "Line", "Paint", "Tone", "command", "filled", "has_command", "plain", "printed", "width", "wrapped"]

WIDTH = 80  # without a terminal
_NARROWEST = 40
_MARGIN = 3
_AT_START = shutil.get_terminal_size((WIDTH, 0)).columns  # Ansible's workers are detached from the terminal
# A command within a sentence, up to where the sentence goes on.
_COMMAND = re.compile(
    r"\b(?:(?:kubectl|systemctl|journalctl|etcdctl|crictl|ctr|chmod|chown|nft|iptables) |(?:mv|cp|rm) [-/]"
    r"|kubeadm (?:init|join|upgrade|token|reset|certs)\b|ip (?:address|link) |docker rm\b)"
    r".*?(?=[;,:] | \(|\)| (?:and|or|to|did|does|should|fails) |$)"
)
Tone = Literal["", "critical", "warning", "info", "healthy", "command", "detail"]
Paint = Callable[[str, Tone], str]


class Line(NamedTuple):
    """One line, and what it is, for its colour."""

    text: str
    tone: Tone = ""


def width() -> int:
    """Columns: COLUMNS if it is set, else those of the terminal."""
    named = os.environ.get("COLUMNS", "")
    return max(_NARROWEST, (int(named) if named.isdecimal() else 0) or _AT_START)


def plain(text: str) -> str:
    """The text with ? in place of each control character, line breaks included."""
    return text if text.isprintable() else "".join(c if c.isprintable() else "?" for c in text)


def printed(lines: Iterable[Line], paint: Paint | None = None) -> str:
    """The lines as one text. paint: gives a line the colour of its tone."""
    return "\n".join(paint(plain(text), tone) if paint and tone else plain(text) for text, tone in lines)


def has_command(text: str) -> bool:
    """Whether the operator may want to copy a part of it."""
    return _COMMAND.search(text) is not None


def filled(text: str, columns: int, first: str = "", rest: str = "  ") -> list[str]:
    """All of the text, within the columns if its words allow it. A command in it stays in one line, so that it can be copied.

    first, rest: what stands before the first line, and before the others.
    """
    glued = _COMMAND.sub(lambda found: found[0].replace(" ", "\0"), plain(tidy(text)))
    lines = textwrap.wrap(
        glued, columns, initial_indent=first, subsequent_indent=rest, break_long_words=False, break_on_hyphens=False
    )
    return [line.replace("\0", " ") for line in lines]


def wrapped(text: str, tone: Tone = "", *, first: str = "", columns: int = WIDTH) -> list[Line]:
    """The text as a part of a section. first: stands in the margin of the first line."""
    return [Line(line, tone) for line in filled(text, columns, first.ljust(_MARGIN - 1) + " ", " " * (_MARGIN + 2))]


def command(words: Iterable[str], columns: int = WIDTH) -> list[Line]:
    """A command of the shell that can be copied as is, within the columns if its words allow it."""
    lines: list[str] = []
    for word in words:
        if lines and len(lines[-1]) + len(word) + 3 <= columns:  # a space, and " \" at the end
            lines[-1] += f" {word}"
        else:
            lines.append(" " * (_MARGIN + 2 + 2 * bool(lines)) + word)
    return [Line(f"{line} \\", "command") for line in lines[:-1]] + [Line(line, "command") for line in lines[-1:]]
