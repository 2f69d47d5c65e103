"""What changed before a component broke, and how its configuration differs from one that is known to work. Pure."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.history import BLANKED, ConfigFile
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

__all__ = ["Changes", "ConfigFile", "Difference", "Event", "Reference", "changes_of", "files_of"]

Source = Literal["mirror_pod", "container", "backup", "configmap", "peer"]


@dataclass(frozen=True)
class Event:
    """Something that happened on the node."""

    at: int  # epoch seconds on the node
    kind: Literal["file", "package", "reboot", "worked", "stopped"]
    subject: str = ""  # the path, or the name of the package
    detail: str = ""  # of a package: its old and its new version


@dataclass(frozen=True)
class Difference:
    """One line that differs. Comments, empty lines and values that each node has of its own never do.

    To take it back: replace the line with old, delete it (old is None), or insert old before it (new is None). Several
    that are inserted before the same line are listed in their order.
    """

    file: str
    line: int  # in the file as it is now, from 1
    key: str  # the flag (--etcd-servers), or the path of the setting (authentication.x509.clientCAFile)
    old: str | None  # the whole line of the reference, with this node's own names and addresses; None: it was added
    new: str | None  # the whole line as it is now, without secrets; None: it was removed

    @property
    def is_restorable(self) -> bool:
        """Whether the old line is known in full: it is not if it had a secret."""
        return BLANKED not in (self.old or "")


@dataclass(frozen=True)
class Reference:
    """A configuration that is known to work."""

    source: Source
    where: str  # the path of the backup, the name of the peer or of the object, or the ID of the container
    files: tuple[str, ...]  # paths of the component's files that it was compared with
    differences: tuple[Difference, ...]  # by file and line; none: these files are as in the reference
    at: int = 0  # when it was in use; 0: now, or unknown
    added: tuple[str, ...] = ()  # files that the reference does not have: all their lines are differences


@dataclass(frozen=True)
class Changes:
    """All that is known about the past of one component on one node. Empty if the node had no second look."""

    files: tuple[ConfigFile, ...] = ()  # its manifest or unit first
    events: tuple[Event, ...] = ()  # the oldest first
    references: tuple[Reference, ...] = ()  # the most reliable first: the node's own past before a peer
    recent: tuple[str, ...] = ()  # paths of the files that changed shortly before it broke, the newest first

    @property
    def suspects(self) -> tuple[tuple[Reference, Difference], ...]:
        """The differences in the files that changed recently: of each file those from the best reference that has it."""
        best = {path: next((each for each in self.references if path in each.files), None) for path in self.recent}
        return tuple((by, one) for path, by in best.items() if by for one in by.differences if one.file == path)


def files_of(node: Node, component: str) -> tuple[ConfigFile, ...]:
    """The files of one of COMPONENTS, without the cost of comparing them."""
    return node.history.files.get(component, ()) if node.history else ()


def changes_of(cluster: Cluster, node: Node, component: str) -> Changes:
    """component: one of COMPONENTS."""
    return Changes(files_of(cluster.node(node.name), component))
