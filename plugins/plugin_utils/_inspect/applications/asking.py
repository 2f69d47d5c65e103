"""The question about the workloads, and the ways to ask the API server."""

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
    # The workloads that the operator requires, as kind/NAMESPACE/NAME or NAMESPACE/NAME.
    required: Collection[str] = ()
    # The times between which a recent outage may have been.
    outages_between: tuple[int, int] = (0, 0)
    # Since when an API server has run; 0 if that is not known.
    api_started: int = 0

    def may_be_in_outage(self, time: int) -> bool:
        """Tell whether the nodes have to be asked if this time lies in an outage."""
        earliest, latest = self.outages_between
        return earliest < time < latest


class Unread(Exception):
    """A table is missing, so the workloads cannot be counted."""


@dataclass(frozen=True)
class Api:
    """The ways to ask the API server. None is called without a path."""

    # Returns a table for each path.
    tables: Callable[[Sequence[str]], list[Listed]]
    # Maps each path that could be read to its whole objects; to none if the object does not exist.
    objects: Callable[[Sequence[str]], Objects]
    # Returns the states of the objects for each path; see states.py.
    states: Callable[[Sequence[str]], list[Listed]]
    _read: dict[str, Sequence[ApiObject]] = field(default_factory=dict)
    _states: dict[str, Listed] = field(default_factory=dict)

    def rows(self, wanted: Sequence[tuple[str, str]]) -> list[list[Row]]:
        """Return the rows of each kind and path, or raise Unread."""
        return self.rows_and_tables(wanted, ())[0]

    def rows_and_tables(
        self, wanted: Sequence[tuple[str, str]], further: Sequence[str]
    ) -> tuple[list[list[Row]], list[Listed]]:
        """Return the same, and the tables of further paths, which may be unread."""
        lists = self._lists([*wanted, *(("", path) for path in further)])
        if why := why_unread(lists[path] for __, path in wanted):
            raise Unread(why)
        parsed = {path: list(rows_of(kind, lists[path])) for kind, path in dict.fromkeys(wanted)}
        return [parsed[path] for __, path in wanted], [lists[path] for path in further]

    def readable_rows(self, wanted: Sequence[tuple[str, str]]) -> dict[str, list[Row]]:
        """Map each path that could be read to its rows."""
        lists = self._lists(wanted)
        return {path: list(rows_of(kind, lists[path])) for kind, path in wanted if not why_unread([lists[path]])}

    def wholes(self, paths: Iterable[str]) -> Objects:
        """Return the whole objects of these paths, and of all earlier ones. No path is read twice."""
        if new := [path for path in dict.fromkeys(paths) if path not in self._read]:
            self._read.update(self.objects(new))
        return self._read

    def state_lists(self, paths: Iterable[str]) -> Mapping[str, Listed]:
        """Return the lists of states of these paths, and of all earlier ones. No path is read twice."""
        if new := [path for path in dict.fromkeys(paths) if path not in self._states]:
            self._states.update(zip(new, self.states(new), strict=False))
        return self._states

    def has_states(self, path: str) -> bool:
        """Tell whether that list of states has been asked for."""
        return path in self._states

    def _lists(self, wanted: Sequence[tuple[str, str]]) -> dict[str, Listed]:
        paths = list(dict.fromkeys(path for __, path in wanted))
        return dict(zip(paths, self.tables(paths) if paths else (), strict=False))
