"""What changed on each node with a problem, as a timeline. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ..changes_text import diff_of
from ..node_ranges import NodeNames
from ..what_changed import NodeChanges

__all__ = ["Moment", "Past", "change_timelines"]

_DIFFERENCES = 60  # the most differences to show for one file


class Moment(NamedTuple):
    """One point of a timeline."""

    when: str
    # See Event.kind; empty if the moment has no time.
    kind: str
    text: str
    diff: tuple[str, ...] = ()


class Past(NamedTuple):
    """The timeline of the nodes on which the same has happened, with the times of the first of them."""

    nodes: str
    moments: list[Moment]


def change_timelines(nodes: Iterable[NodeChanges], names: NodeNames) -> list[Past]:
    """Return one timeline per group of nodes with the same changes, leaving out nodes without any."""
    alike: dict[tuple[object, ...], tuple[list[Moment], list[str]]] = {}
    for node in nodes:
        if moments := list(_moments(node)):
            alike.setdefault(tuple(moment[1:] for moment in moments), (moments, []))[1].append(node.host)
    return [
        Past(names.short(hosts) + (f" (times of {hosts[0]})" if hosts[1:] else ""), moments)
        for moments, hosts in alike.values()
    ]


def _moments(node: NodeChanges) -> Iterator[Moment]:
    """Yield the node's history: what could not be read, the undated changes, then the events."""
    if node.unread:
        yield Moment("unknown", "", f"its configuration could not be read: {node.unread}")
    for file in (each for each in node.files if each.changed is None):
        yield Moment("earlier", "", f"{file.path}, {file.comparison}", diff_of(file, _DIFFERENCES))
    files = {file.path: file for file in node.files if file.changed}
    for event in node.events:
        when = f"{event.at:%Y-%m-%d %H:%M:%S}"
        if edited := files.get(event.subject):
            yield Moment(when, event.kind, f"{event.text}; {edited.comparison}", diff_of(edited, _DIFFERENCES))
        else:
            yield Moment(when, event.kind, event.text)
