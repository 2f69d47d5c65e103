"""The question about the workloads, and the two ways to ask the API server."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from ..addons.addon_facts import ApiObject
from ..lists import Listed, why_unread
from ..shutdown import Ran
from .tables import Row, rows_of

__all__ = ["EXAMINED", "Api", "Objects", "Query", "Unread"]

EXAMINED = 200  # the most workloads, or pods of one sort, that are read whole
Objects = Mapping[str, Sequence[ApiObject]]


@dataclass(frozen=True)
class Query:
    """What the reader has to know about the cluster, and what it is to read in any case."""

    # The nodes whose kubelets do not report, and those of them that are off on purpose.
    silent: Collection[str] = ()
    expected_down: Collection[str] = ()
    # The names, without kind and namespace, of workloads that are wanted even if they run. None stands for all.
    names: Collection[str] | None = ()
    # NAMESPACE/NAME of each pod that may only be ready between two crashes -> when its kubelet started.
    restarted: Mapping[str, int] = field(default_factory=dict)
    now: int = 0
    # The bare pods, and the controllers of other kinds than Kubernetes' own, that ran until a recent shutdown.
    ran: Collection[Ran] = ()


class Unread(Exception):
    """A table is missing, so the workloads cannot be counted."""


@dataclass(frozen=True)
class Api:
    """The two ways to ask the API server. Neither is called without a path."""

    # Returns a table for each path.
    tables: Callable[[Sequence[str]], list[Listed]]
    # Maps each path that could be read to its whole objects; to none if the object does not exist.
    objects: Callable[[Sequence[str]], Objects]
    _read: dict[str, Sequence[ApiObject]] = field(default_factory=dict)

    def rows(self, wanted: Sequence[tuple[str, str]]) -> list[list[Row]]:
        """Return the rows of each kind and path, or raise Unread."""
        lists = self._lists(wanted)
        if why := why_unread(lists.values()):
            raise Unread(why)
        parsed = {path: list(rows_of(kind, lists[path])) for kind, path in dict.fromkeys(wanted)}
        return [parsed[path] for __, path in wanted]

    def readable_rows(self, wanted: Sequence[tuple[str, str]]) -> dict[str, list[Row]]:
        """Map each path that could be read to its rows."""
        lists = self._lists(wanted)
        return {path: list(rows_of(kind, lists[path])) for kind, path in wanted if not why_unread([lists[path]])}

    def wholes(self, paths: Iterable[str]) -> Objects:
        """Return the whole objects of these paths, and of all earlier ones. No path is read twice."""
        if new := [path for path in dict.fromkeys(paths) if path not in self._read]:
            self._read.update(self.objects(new))
        return self._read

    def _lists(self, wanted: Sequence[tuple[str, str]]) -> dict[str, Listed]:
        paths = list(dict.fromkeys(path for __, path in wanted))
        return dict(zip(paths, self.tables(paths) if paths else (), strict=False))
