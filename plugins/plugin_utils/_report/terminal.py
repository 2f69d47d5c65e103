"""Format lines for a terminal, so that text from a node cannot control it. Pure except for width()."""

from __future__ import annotations

import os
import re
import shutil
import textwrap
from collections.abc import Callable, Iterable, Sequence
from typing import Literal, NamedTuple

from .._diagnose.common.log_lines import tidy

__all__ = [
    "WIDTH",
    "Line",
    "Paint",
    "Tone",
    "aligned",
    "command",
    "filled",
    "has_command",
    "plain",
    "printed",
    "width",
    "wrapped",
]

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
    """One line of output, with the tone that decides its colour."""

    text: str
    tone: Tone = ""


def aligned(rows: Sequence[Sequence[str]], right: int | None = None) -> list[str]:
    """Return the rows of a table with padded columns. The column `right` is aligned to the right."""
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return [
        "  ".join(
            cell.rjust(widths[at]) if at == right else cell.ljust(widths[at]) for at, cell in enumerate(row)
        ).rstrip()
        for row in rows
    ]


def width() -> int:
    """Return the output width: COLUMNS if it is set, else the terminal's, and at least 40."""
    named = os.environ.get("COLUMNS", "")
    return max(_NARROWEST, (int(named) if named.isdecimal() else 0) or _AT_START)


def plain(text: str) -> str:
    """Replace each unprintable character, including line breaks, with "?"."""
    return text if text.isprintable() else "".join(c if c.isprintable() else "?" for c in text)


def printed(lines: Iterable[Line], paint: Paint | None = None) -> str:
    """Join the lines into one printable text, coloured by `paint` if given."""
    return "\n".join(paint(plain(text), tone) if paint and tone else plain(text) for text, tone in lines)


def has_command(text: str) -> bool:
    """Tell whether the text contains a shell command that the operator may want to copy."""
    return _COMMAND.search(text) is not None


def filled(text: str, columns: int, first: str = "", rest: str = "  ") -> list[str]:
    """Tidy the text and wrap it to the columns, keeping each command on one line so that it can be copied.

    `first` is the prefix of the first line, and `rest` that of the others.
    """
    glued = _COMMAND.sub(lambda found: found[0].replace(" ", "\0"), plain(tidy(text)))
    lines = textwrap.wrap(
        glued, columns, initial_indent=first, subsequent_indent=rest, break_long_words=False, break_on_hyphens=False
    )
    return [line.replace("\0", " ") for line in lines]


def wrapped(text: str, tone: Tone = "", *, first: str = "", columns: int = WIDTH) -> list[Line]:
    """Wrap and indent the text as an entry of a section, with `first` in the margin of its first line."""
    return [Line(line, tone) for line in filled(text, columns, first.ljust(_MARGIN - 1) + " ", " " * (_MARGIN + 2))]


def command(words: Iterable[str], columns: int = WIDTH) -> list[Line]:
    """Wrap a shell command with backslashes, so that it can be copied as it is."""
    lines: list[str] = []
    for word in words:
        if lines and len(lines[-1]) + len(word) + 3 <= columns:  # a space, and " \" at the end
            lines[-1] += f" {word}"
        else:
            lines.append(" " * (_MARGIN + 2 + 2 * bool(lines)) + word)
    return [Line(f"{line} \\", "command") for line in lines[:-1]] + [Line(line, "command") for line in lines[-1:]]
