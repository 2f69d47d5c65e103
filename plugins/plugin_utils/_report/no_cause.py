"""The one screen about symptoms that no repair is left for: what fails, what is known, and the evidence. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from .._diagnose.common.clues import Clues, NewLine, Part
from .._diagnose.common.grouping import grouped
from .._diagnose.inquiry import Inquiry
from .data.shapes import CauseData, Joined, NoCauseData
from .node_ranges import NodeNames
from .terminal import Line, filled, plain

__all__ = ["SCREEN", "NoCause", "Row", "as_data", "as_screen", "described"]

SCREEN = 24  # lines
_MARGIN = 15
_NEW = "new lines"
# The most lines on the screen for one text, and for all texts with one label.
_ROOM = {
    "fails": (2, 3),
    "cause": (3, 4),
    "narrowed to": (3, 4),
    "ruled out": (2, 3),
    "differs": (2, 4),
    "not tried": (2, 2),
}
_FOR_NEW_LINES = 5  # lines that the other rows leave
_OF_A_MESSAGE, _OF_SEVERAL = 4, 8  # lines for a message of one line, and of several


class Row(NamedTuple):
    """The texts with one label."""

    label: str
    texts: tuple[str, ...]


class NoCause(NamedTuple):
    """An inquiry in words."""

    title: str
    rows: tuple[Row, ...]
    # The archive that the run saves, or "".
    evidence: str


def described(found: Inquiry, names: NodeNames, evidence: str) -> NoCause:
    """Put the inquiry into words, without a limit on their length."""
    clues = found.clues
    fails = (
        # The list of problems has the summary of a root cause.
        f"{code} on {names.short([finding.place for finding in same])}{same[0].cause and f': {same[0].summary}'}"
        for code, same in grouped((finding.code, finding) for finding in found.symptoms).items()
    )
    rows = (
        Row("fails", tuple(fails)),
        Row("cause", _causes(found, names)),
        Row("narrowed to", _sentences(clues.failing)),
        Row("ruled out", _sentences(clues.ruled_out)),
        Row("differs", _sentences(clues.differences)),
        Row("not tried", clues.untried),
        Row(_NEW, tuple(_quoted(line, names) for line in clues.new_lines) or ("none were found",)),
    )
    return NoCause(_title(found), tuple(row for row in rows if row.texts), evidence)


def _title(found: Inquiry) -> str:
    if found.is_starting and any(found.causes):
        return "The cluster is still starting, so these errors may pass"
    if all(found.causes):
        return "The likely cause, and what else is known"
    if any(found.causes):
        return "Only some of these failures have a known cause"
    return "No cause is known yet; the cluster is still starting" if found.is_starting else "No cause was found"


def _causes(found: Inquiry, names: NodeNames) -> tuple[str, ...]:
    """Return each cause once. With several symptoms, say where it holds."""
    pairs = zip(found.causes, found.symptoms, strict=True)
    places = grouped((cause, symptom.place) for cause, symptom in pairs if cause)
    if len(found.symptoms) == 1:
        return tuple(places)
    return tuple(f"{names.short(list(dict.fromkeys(on)))}: {cause}" for cause, on in places.items())


def as_data(found: Inquiry | None, evidence: str) -> Joined[Clues, NoCauseData] | None:
    """Return the inquiry for report.json."""
    if found is None:
        return None
    ids = list(dict.fromkeys(finding.id for finding in found.symptoms))
    causes: list[CauseData] = [
        {"symptom": symptom.id, "object": symptom.object, "text": cause}
        for symptom, cause in zip(found.symptoms, found.causes, strict=True)
        if cause
    ]
    more: NoCauseData = {"symptoms": ids, "causes": causes, "is_starting": found.is_starting, "evidence": evidence}
    return Joined(found.clues, more)


def _sentences(parts: Iterable[Part]) -> tuple[str, ...]:
    return tuple(f"{part.name} {part.result}" for part in parts)


def _quoted(line: NewLine, names: NodeNames) -> str:
    since = f" {'since' if line.count > 1 else 'at'} {line.first:%H:%M:%S}" if line.first else ""
    times = "once" if line.count == 1 else f"{line.count} times"
    return f"{line.program.rpartition('/')[2]} on {names.short(line.hosts)}, {times}{since}: {line.text}"


def as_screen(known: NoCause, columns: int, *, full: bool = False) -> list[Line]:
    """Return at most SCREEN lines, unless all is wanted in `full`. The new lines get the room that is left."""
    where = [f"   {'evidence':{_MARGIN - 3}}{plain(known.evidence)}"] if known.evidence else []
    lines = filled(f"{known.title}{'' if full else ' (-v shows all)'}:", columns)
    for row in known.rows:
        room = SCREEN - len(lines) - len(where)
        if row.label in _ROOM:
            room = min(_ROOM[row.label][1], room - _FOR_NEW_LINES)
        lines += _row(row, columns, None if full else room)
    return [Line(""), Line(lines[0], "critical"), *map(Line, (*lines[1:], *where))]


def _row(row: Row, columns: int, room: int | None) -> Iterator[str]:
    """Yield the lines of the row's texts, until one has no room."""
    is_log = row.label == _NEW
    first, rest = ("    - ", " " * 6) if is_log else (f"   {row.label:{_MARGIN - 3}}", " " * (_MARGIN + 2))
    lines = filled(f"{row.label}, the most telling first (UTC):", columns, "   ", "   ") if is_log else []
    for text in row.texts:
        most = (_OF_SEVERAL if "\n" in text else _OF_A_MESSAGE) if is_log else _ROOM[row.label][0]
        if room is not None and room - len(lines) < min(most, 3, len(filled(text, columns, first, rest))):
            break
        lines += _fitted(text, columns, (first, rest), None if room is None else min(most, room - len(lines)))
        first = first if is_log else " " * _MARGIN
    yield from lines


def _fitted(text: str, columns: int, margins: tuple[str, str], most: int | None) -> list[str]:
    """Wrap the text. If that takes too many lines, leave words out of its middle: an error ends with its cause."""
    words = text.replace("\n", " | ").split(" ")
    lines, kept = filled(" ".join(words), columns, *margins), min(len(words), columns * (most or 0) // 2)
    while most is not None and len(lines) > most and (kept := kept - 1) > 1:
        head = kept // 2
        lines = filled(" ".join((*words[:head], "[...]", *words[head - kept :])), columns, *margins)
    return lines[:most]
