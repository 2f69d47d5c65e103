"""The wording of what changed: a sentence and a short diff for each file. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from .._diagnose.common.sizes import counted
from .entries import Entry, Section
from .node_ranges import NodeNames
from .what_changed import ChangedFile, NodeChanges

__all__ = ["as_section", "diff_of"]

_FEW = 3  # packages or files that are named in one sentence
_ENTRIES = 8  # in a terminal
_DIFFERENCES = 8  # of one file in a terminal


def diff_of(file: ChangedFile, most: int | None = None) -> tuple[str, ...]:
    """Format up to `most` differences of a file, each with - or + and its current line number."""
    shown = file.differences[:most]
    if len(shown) < len(file.differences) and all(each.new is None for each in file.differences):
        return (f"{counted(file.differences, 'line')} are missing",)
    digits = len(str(max((each.line for each in shown), default=0)))
    lines = [
        f"{sign} {each.line:{digits}}  {text.replace(chr(9), '<tab>')}"
        for each in shown
        for sign, text in (("-", each.old), ("+", each.new))
        if text is not None
    ]
    rest = file.differences[len(shown) :]
    return (*lines, *([f"and {counted(rest, 'more line')} in report.json"] if rest else []))


def as_section(nodes: Iterable[NodeChanges], names: NodeNames, is_brief: bool = True) -> Section | None:
    """Return the "What changed" section, one entry per change across nodes, or None. A boot alone is not listed."""
    alike: dict[tuple[object, ...], tuple[Entry, list[str]]] = {}
    for node in nodes:
        for what, entry in _entries(node, _DIFFERENCES if is_brief else None):
            alike.setdefault(what, (entry, []))[1].append(node.host)
    entries = [entry._replace(text=f"{names.short(hosts)}: {entry.text}") for entry, hosts in alike.values()]
    if is_brief and len(entries) > _ENTRIES:
        entries.sort(key=lambda entry: not entry.diff)
        entries[_ENTRIES:] = [Entry(f"and {len(entries) - _ENTRIES} more in report.html")]
    return Section("What changed (- before, + now; times are UTC):", entries) if entries else None


def _entries(node: NodeChanges, most: int | None) -> Iterator[tuple[tuple[object, ...], Entry]]:
    """Yield (key, entry) for each change on the node. The same change has the same key on every node."""
    if node.unread:
        yield (node.unread,), Entry(f"its configuration could not be read: {node.unread}")
    said = {event.subject: event.text for event in node.events if event.kind == "file"}
    # A file rewritten without a difference is listed with those of which only the time of change is known.
    files = [file for file in node.files if file.differences or not file.source]
    for file in files:
        what = (
            f"{said.get(file.path, file.path)} at {file.changed:%Y-%m-%d %H:%M}"
            if file.changed
            else f"{file.path} was not changed lately"
        )
        diff = diff_of(file, most)
        yield (file.path, diff), Entry(f"{what}; {file.comparison}{':' if diff else ''}", diff=diff)
    compared = {file.path for file in files}
    for kind in ("file", "package"):
        if events := [e for e in reversed(node.events) if e.kind == kind and e.subject not in compared]:
            rest = f", and {counted(events[_FEW:], f'more {kind}')}" if events[_FEW:] else ""
            text = "; ".join(event.text for event in events[:_FEW]) + rest
            yield (text,), Entry(f"{events[0].at:%Y-%m-%d %H:%M}: {text}")
    times = [event.at for event in node.events if event.kind in ("file", "package")]
    if boots := [event.at for event in node.events if event.kind == "reboot" and times and event.at > times[0]]:
        when = "since then" if boots[-1] > times[-1] else "between these changes"
        yield ("reboot", when), Entry(f"booted {when}, at {boots[-1]:%Y-%m-%d %H:%M}")
