"""What changed on the nodes with a problem, for report.json: each node's events, and the lines that differ. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timezone

from .._diagnose.edits.changes import Changes, Difference, Event, Reference, changes_of
from .._diagnose.edits.failure import broken
from .._diagnose.edits.peers import troubled_hosts
from .._inspect.edits.history import History
from ..model import Cluster, Diagnosis, Finding, Node

__all__ = ["ChangedFile", "Happening", "NodeChanges", "what_changed"]

_SOURCES = {
    "mirror_pod": "the pod that was last ready",
    "container": "the container that still runs",
    "backup": "the backup {}",
    "archive": "the backup {}",
    "configmap": "the ConfigMap {}",
    "peer": "that of {}",
}


@dataclass(frozen=True)
class Happening:
    """An Event in the form that reports use."""

    # UTC, by the clock of the node.
    at: datetime
    kind: str
    subject: str
    text: str


@dataclass(frozen=True)
class ChangedFile:
    """A configuration file that changed recently, or that differs from a reference although it did not."""

    component: str
    path: str
    # None if the file did not change recently.
    changed: datetime | None
    # The source of the Reference that the file was compared with; empty if there is none.
    source: str
    where: str
    differences: tuple[Difference, ...]

    @property
    def comparison(self) -> str:
        """Say what the file was compared with, and whether it differs."""
        if not self.source:
            return "no earlier version was found"
        against = _SOURCES[self.source].format(self.where)
        return f"compared with {against}" if self.differences else f"no setting differs from {against}"


@dataclass(frozen=True)
class NodeChanges:
    """The recent events and changed files of one node."""

    host: str
    # The oldest first.
    events: tuple[Happening, ...]
    # The newest first.
    files: tuple[ChangedFile, ...]
    # Why nothing is known, or empty.
    unread: str = ""


def what_changed(diagnosis: Diagnosis, cluster: Cluster) -> list[NodeChanges]:
    """Return the recent changes of each node that has a problem now and had the follow-up read."""
    nodes = map(cluster.node, troubled_hosts(cluster, diagnosis.findings))
    hinted = [finding for finding in diagnosis.findings if finding.edited]
    return [_of_node(cluster, node, node.history, hinted) for node in nodes if node.history]


def _of_node(cluster: Cluster, node: Node, history: History, hinted: list[Finding]) -> NodeChanges:
    """Return the node's events, oldest first, and its changed files, newest first.

    An edit with which its component has worked since is only shown if one of the `hinted` findings names it.
    """
    down = broken(cluster, node)
    every = {name: changes_of(cluster, node, name) for name in history.files}
    hints = " ".join(
        text for finding in hinted if finding.host == node.name for text in (*finding.edited, *finding.quoted)
    )
    every |= {name: own.with_worked for name, own in every.items() if any(path in hints for path in own.worked)}
    # Leave out the starts and stops of components that work.
    events = {e: None for name, each in every.items() for e in each.events if name in down or e.subject != name}
    files = {f.path: f for name, each in every.items() for f in _files(name, each, name in down)}
    return NodeChanges(
        node.name,
        tuple(_happening(event, history) for event in sorted(events, key=lambda event: event.at)),
        tuple(sorted(files.values(), key=lambda f: -f.changed.timestamp() if f.changed else 0)),
        history.why,
    )


def _files(component: str, changes: Changes, is_broken: bool) -> Iterator[ChangedFile]:
    """Yield the component's recently changed files and, if it is broken, older ones that differ from a reference."""
    for file in (each for each in changes.files if each.form != "other" and each.path not in changes.worked):
        by = changes.best(file.path) or Reference("peer", "", (), ())
        found = tuple(each for each in by.differences if each.file == file.path)
        source = by.source if by.files else ""
        if file.path in changes.recent:
            yield ChangedFile(component, file.path, _utc(file.changed), source, by.where, found)
        elif is_broken and found and source != "backup":
            yield ChangedFile(component, file.path, None, source, by.where, found)


def _utc(second: int) -> datetime:
    return datetime.fromtimestamp(second, timezone.utc)


def _happening(event: Event, history: History) -> Happening:
    text = _words(event) + history.by_whom(event.subject, event.at)
    return Happening(_utc(event.at), event.kind, event.subject, text)


def _words(event: Event) -> str:
    """Describe the event in a short phrase."""
    return {
        "file": f"{event.subject} was {'removed' if event.detail == 'missing' else 'changed'}",
        "package": f"package {event.subject}: {event.detail}",
        "reboot": "the node booted",
        "worked": f"{event.subject} started, and worked",
        "stopped": f"{event.subject} stopped",
    }[event.kind]
