"""The newest state of each object: that of the database, and what the log adds behind its end and in its gaps.

The log has requests, also those that failed, and no revisions. Kubernetes names the revision that it replaces in each
request, so the first request that names one has succeeded, and any other has failed. That needs no count of revisions,
which one lost object would throw off.
"""

from __future__ import annotations

import json
from bisect import bisect_left
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import NamedTuple

from .log import Alarm, Compare, Delete, Lease, Log, Put, Request, Txn, Unknown
from .pages import Version
from .stream import Value
from .tree import END, Gaps, Tree
from .wire import Malformed, number, parse_message

__all__ = ["Item", "State", "replayed"]

_RANGES = 100  # requests that delete a range: each goes through all objects, and Kubernetes makes none


class Item(NamedTuple):
    """An object, or its deletion."""

    value: Value | None
    writes: int
    lease: int
    # for an item from the log, a lower bound
    revision: int
    is_logged: bool = False
    # for an item from the log: it was written at a time of which the database has lost changes
    is_sure: bool = True


@dataclass
class State:
    """The objects and leases after the replay, and what is still missing."""

    # the objects that exist
    items: dict[bytes, Item]
    # the TTL of each lease in seconds, by ID
    leases: dict[int, int] = field(default_factory=dict)
    # those that the log does not cover
    gaps: Gaps = field(default_factory=Gaps)
    # the approximate last revision
    revision: int = 0
    # objects that the log has written or deleted
    changes: int = 0
    # requests that are not known to be committed, or are not understood
    left_out: int = 0
    # the log goes on from the last change of the database, without a hole
    has_end: bool = False
    # Values of the database that differ from their copy in the log, which has checksums.
    altered: set[Value] = field(default_factory=set)
    # The checksums of the values in the log, by key and size.
    sums: dict[tuple[bytes, int], set[int]] = field(default_factory=dict)

    def is_verified(self, key: bytes) -> bool:
        """Return whether the log has a copy of the object's value."""
        value = self.items[key].value
        return value is not None and value.checksum in self.sums.get((key, value.size), ())


def replayed(tree: Tree, log: Log) -> State:
    """Apply the log's committed requests to the database's state. Takes linear time, except for sorting."""
    last = END if _is_alone(tree) else max(log.commit, tree.applied or 0)
    entries = [each for each in log.entries if each[0] <= last]
    anchors = _anchors(tree.versions, entries)
    applied = tree.applied if tree.applied is not None else END if tree.versions else 0
    holes = [at for at in range(len(entries)) if not at or entries[at][0] != entries[at - 1][0] + 1]
    # The log has no hole from this position on.
    unbroken = holes[-1] if holes else 0
    is_cut = bool(entries) and (entries[unbroken][0] > applied + 1 or entries[-1][0] < log.commit)
    gaps = Gaps((*tree.gaps.ranges, *([(tree.revision + 1, END)] if is_cut else [])))
    machine, following = _Machine(tree, gaps), 0
    for at, (index, request) in enumerate(entries):
        while following < len(anchors) and anchors[following][0] <= at:
            machine.floor, following = anchors[following][1], following + 1
        machine.ceiling = anchors[following][1] - 1 if following < len(anchors) else END
        if index > applied and following == len(anchors):
            machine.leave_database()
        if request is not None:
            machine.apply(request)
    covered = next((revision for at, revision in anchors if at >= unbroken), END)
    has_end = bool(entries) and not is_cut and (covered < END or entries[-1][0] >= applied)
    # A log that ends before the database does says nothing about the revisions after its last anchor.
    reach = anchors[-1][1] if anchors and entries[-1][0] < applied else END
    unlogged = Gaps(
        [(0, covered), *([(reach + 1, END)] if reach < tree.revision else []), *([(END, END)] if is_cut else [])]
    )
    sums = _sums(entries)
    return State(
        items=dict(machine.objects()),
        leases=machine.leases,
        gaps=Gaps(each for each in gaps.ranges if unlogged.meets(*each)),
        revision=tree.revision + machine.later,
        changes=machine.changes(),
        left_out=machine.unknown + sum(index > last and bool(any(_changes(request))) for index, request in log.entries),
        has_end=has_end,
        altered=_altered([each for each in tree.versions if covered < each.revision <= reach], sums),
        sums=sums,
    )


def _sums(entries: Sequence[tuple[int, Request | None]]) -> dict[tuple[bytes, int], set[int]]:
    sums: dict[tuple[bytes, int], set[int]] = {}
    for put in (each for __, request in entries for each in _changes(request) if isinstance(each, Put)):
        sums.setdefault((put.key, put.value.size), set()).add(put.value.checksum)
    return sums


def _altered(versions: Sequence[Version], sums: dict[tuple[bytes, int], set[int]]) -> set[Value]:
    """Return the values that the log has only with other bytes. versions: those whose requests must be in the log."""
    pairs = ((each.value, sums.get((each.key, each.value.size))) for each in versions if each.value)
    return {value for value, logged in pairs if logged and value.checksum not in logged}


def _is_alone(tree: Tree) -> bool:
    """Return whether the cluster has a single voter.

    That voter commits all that is in its log, and may have answered before it has noted the commit.
    """
    with suppress(ValueError, AttributeError, RecursionError):
        return sum(not json.loads(each).get("isLearner") for each in tree.buckets.get(b"members", {}).values()) == 1
    return False


def _changes(request: Request | None) -> Iterator[Put | Delete]:
    """Yield each put and delete that this request could apply."""
    if isinstance(request, Put | Delete):
        yield request
    elif isinstance(request, Txn):
        for each in (*request.then, *request.otherwise):
            yield from _changes(each)


def _anchors(versions: Sequence[Version], entries: Sequence[tuple[int, Request | None]]) -> list[tuple[int, int]]:
    """Match log positions to revisions, by puts of a value that the database has exactly once.

    The same value may have been sent at other times, so only the longest series counts in which the revisions rise.
    """
    known: dict[tuple[bytes, int, int], int] = {}
    for version, value in ((each, each.value) for each in versions if each.value):
        mark = (version.key, value.size, value.checksum)
        known[mark] = 0 if mark in known else version.revision
    ends: list[int] = []
    # the last anchor of the best series of each length, and the series before it
    chains: list[tuple[int, int, object]] = []
    for at, (__, request) in enumerate(entries):
        puts = (each for each in _changes(request) if isinstance(each, Put))
        if revision := next(filter(None, (known.get((p.key, p.value.size, p.value.checksum)) for p in puts)), 0):
            length = bisect_left(ends, revision)
            ends[length : length + 1] = [revision]
            chains[length : length + 1] = [(at, revision, chains[length - 1] if length else None)]
    found, link = [], chains[-1] if chains else None
    while isinstance(link, tuple):
        found.append((link[0], link[1]))
        link = link[2]  # type: ignore[assignment]  # a recursive type
    return found[::-1]


class _Machine:
    """Applies the log's requests. The revision of the current request is above floor, and at most ceiling."""

    def __init__(self, tree: Tree, gaps: Gaps) -> None:
        self._tree, self._gaps = tree, gaps
        self._stored = {each.key: Item(each.value, each.writes, each.lease, each.revision) for each in tree.versions}
        self._logged: dict[bytes, Item] = {}
        self._attached: dict[int, set[bytes]] = {}
        for key, item in self._stored.items():
            self._attached.setdefault(item.lease, set()).add(key)
        self._revoked: set[int] = set()
        self._alarms: set[tuple[int, int]] = set()
        self._is_behind_database = False
        self._ranges = 0
        self.leases = {
            int.from_bytes(key, "big"): _numbers(value)[1] for key, value in tree.buckets.get(b"lease", {}).items()
        }
        self.floor, self.ceiling, self.later, self.unknown = 0, END, 0, 0

    def leave_database(self) -> None:
        """Note that all further requests are newer than the database, and take over its alarms."""
        if not self._is_behind_database:
            self._alarms = {_numbers(key) for key in self._tree.buckets.get(b"alarm", {})}
        self._is_behind_database, self.floor = True, max(self.floor, self._tree.revision)

    def objects(self) -> Iterator[tuple[bytes, Item]]:
        """Return the objects that exist after the replay."""
        items = self._stored | {key: item for key, item in self._logged.items() if item.is_sure}
        return ((key, item) for key, item in items.items() if item.value is not None)

    def changes(self) -> int:
        """Count the objects that the log has written or deleted."""
        sure = ((key, item) for key, item in self._logged.items() if item.is_sure)
        return sum(bool(item.value or (key in self._stored and self._stored[key].value)) for key, item in sure)

    def apply(self, request: Request) -> None:
        """Apply the request of one log entry."""
        if isinstance(request, Unknown):
            self.unknown += self._is_missing()
        elif isinstance(request, Alarm):
            (self._alarms.add if request.is_raised else self._alarms.discard)(request.which)
        elif isinstance(request, Lease):
            self._lease(request)
        elif not (self._alarms and any(isinstance(each, Put) for each in _changes(request))):
            self._write(list(self._chosen(request)), request)

    def _lease(self, request: Lease) -> None:
        """Replay the grant of a lease, or its revocation, which deletes the attached keys."""
        if request.seconds is not None:
            self.leases[request.id] = request.seconds
            self._revoked.discard(request.id)
        elif request.id:
            self._revoked.add(request.id)
            own = [
                key
                for key in self._attached.get(request.id, ())
                if (item := self._item(key)) and item.lease == request.id
            ]
            self._attached[request.id] = self._attached.get(request.id, set()) - set(own)
            self._write([Delete(key, b"") for key in own], request)

    def _is_missing(self) -> bool:
        """Return whether the database may lack the current request's change.

        If nothing of this time is lost, a request whose change is not in the database has failed.
        """
        return self.floor >= self._tree.revision or self._gaps.meets(self.floor + 1, self.ceiling)

    def _item(self, key: bytes) -> Item | None:
        """Return the key's current state, from the log or else from the database, or None."""
        return self._logged.get(key) or self._stored.get(key)

    def _chosen(self, request: Request) -> Iterator[Put | Delete]:
        """Yield the puts and single deletes that the request makes in the current state."""
        if isinstance(request, Txn):
            for each in request.then if all(map(self._holds, request.compares)) else request.otherwise:
                yield from self._chosen(each)
        elif isinstance(request, Delete) and request.end and self._is_missing() and self._ranges < _RANGES:
            self._ranges += 1
            keys = (key for key in (*self._stored, *self._logged) if request.key <= key)
            yield from [Delete(key, b"") for key in keys if request.end == b"\0" or key < request.end]
        elif isinstance(request, Put) or (isinstance(request, Delete) and not request.end):
            yield request
        else:
            self.unknown += self._is_missing()

    def _holds(self, compare: Compare) -> bool:
        """Return whether a transaction's comparison was true, as far as the surviving versions show."""
        item = self._item(compare.key)
        exists = item is not None and item.value is not None
        if not compare.number or compare.target == 0:
            return (item.writes if item and exists else 0) == compare.number
        if compare.target == 1:  # its first revision: only locks ask for that
            return exists
        if (
            item is not None
            and exists
            and (compare.number > item.revision if item.is_logged else compare.number == item.revision)
        ):
            return True
        # It names a version that is lost, or that was compacted before the database ended.
        is_compacted = item is None and not self._is_behind_database and compare.number <= self._tree.compacted
        return is_compacted or (self._gaps.has(compare.number) and compare.number > (item.revision if item else 0))

    def _write(self, changes: list[Put | Delete], request: Request) -> None:
        """Record the request's changes, except those that failed or that the database already reflects."""
        if any(isinstance(each, Put) and each.lease in self._revoked for each in changes):
            return
        compares = request.compares if isinstance(request, Txn) else ()
        named = {each.key: each.number for each in compares if each.target == 2}
        is_missing, has_written = self._is_missing(), False
        for change in changes:
            stored, before = self._stored.get(change.key), self._item(change.key)
            if stored is not None and (
                stored.revision > self.floor or not is_missing or _is_same(change, stored, before)
            ):
                continue
            exists = before is not None and before.value is not None
            revision = max(self.floor, named.get(change.key, 0), before.revision if before else 0)
            value, lease = (change.value, change.lease) if isinstance(change, Put) else (None, 0)
            self._logged[change.key] = Item(
                value, 1 + (before.writes if before and exists else 0), lease, revision, True, is_missing
            )
            self._attached.setdefault(lease, set()).add(change.key)
            has_written = has_written or exists or value is not None
        self.later += has_written and self.floor >= self._tree.revision


def _is_same(change: Put | Delete, stored: Item, before: Item | None) -> bool:
    """Return whether this change wrote the version that the database has."""
    return (
        before is stored
        and isinstance(change, Put)
        and stored.value is not None
        and change.value[1:] == stored.value[1:]
        and change.lease == stored.lease
    )


def _numbers(message: bytes) -> tuple[int, int]:
    """Return the numeric fields 1 and 2 of a protobuf message, or zeros if it is malformed."""
    with suppress(Malformed):
        found = parse_message(message, (0, len(message)))
        return number(found, 1), number(found, 2)
    return 0, 0
