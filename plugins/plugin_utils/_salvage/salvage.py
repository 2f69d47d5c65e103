"""Runs a salvage: examines what is left of a member's files, and writes a fresh database from that."""

from __future__ import annotations

import struct
import zlib
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field

from .._diagnose.etcd.salvage_text import applications_first
from .._inspect.etcd.salvage import Salvage
from . import log as wal
from . import tree as trees
from .cipher import Keys
from .fresh import FreshDatabase
from .objects import Protection, kind_of, name_of, protection
from .pages import Pages, See, scan
from .replay import Item, State, replayed
from .sieve import Sieve
from .stream import Files, ReadFailed, Stream, Unsalvageable, Value
from .tree import END, Gaps, Tree
from .wire import coded

__all__ = ["Remains", "blank", "examine", "newest"]

_LISTED = 200
_TRANSIENT = ("", "events", "leases", "masterleases", "peerserverleases")  # kinds whose loss matters to nobody
_OPAQUE = ("secrets/", "configmaps/")  # listed first: any bytes are valid content of these
_EMPTY = (b"alarm", b"members", b"members_removed")  # the restore writes the members
_KEPT = (b"auth", b"authRoles", b"authUsers", b"cluster")
# Each attempt at an earlier version of a damaged value reads the files once more.
_ATTEMPTS = 4
# The TTL in seconds for a lease whose own TTL is lost.
_HOUR = 3600


@dataclass
class Remains:
    """The surviving objects of a member, and where each lies in the files."""

    files: Files
    tree: Tree
    state: State
    protection: Protection = field(default_factory=Protection)
    keys: Keys = field(default_factory=Keys)
    # The keys of the values in which a wrong page would not be noticed.
    unverified: set[bytes] = field(default_factory=set)

    def summary(self) -> Salvage:
        """Summarize for the operator what is saved, lost and changed."""
        tree, state = self.tree, self.state
        open_gaps = state.gaps
        newer = {
            each.key
            for each in tree.hints
            if each.value and open_gaps.has(each.revision) and self._is_newer(each.key, each.revision)
        }
        named = newer | (tree.lost if open_gaps.ranges else set())
        doubtful = {
            each.key for each in tree.versions if each.place in tree.doubtful and self._is_used(each.key, each.revision)
        }
        later = [(low, high) for low, high in open_gaps.ranges if low > tree.compacted and high < END]
        return Salvage(
            revision=state.revision,
            kinds=dict(Counter(filter(None, map(kind_of, state.items))).most_common()),
            is_damaged=bool(tree.gaps.ranges or open_gaps.ranges or tree.hints),
            is_of_kubernetes=any(key.endswith(b"/namespaces/kube-system") for key in state.items),
            gaps=len(open_gaps.ranges),
            first_gap=open_gaps.ranges[0][0] if open_gaps.ranges else 0,
            lost_changes=sum(high - low + 1 for low, high in later),
            from_log=state.changes,
            has_log_end=state.has_end,
            left_out=state.left_out,
            lost=_some([*self.protection.lost, *_names(named - set(state.items))]),
            older=_some(_names(key for key in named if key in state.items and not self._is_of_log(key))),
            doubtful=_some(_names(doubtful)),
            unverified=_some(sorted(_names(self.unverified), key=lambda name: not name.startswith(_OPAQUE))),
            orphans=len(self.protection.orphans),
            volumes=_some(_names(self.protection.volumes)),
            retained=len(self.protection.retained),
            unread=self.protection.unread,
            closed=_some(sorted(map(name_of, self.protection.closed), key=_volumes_first)),
            key_problems=tuple(sorted(self.keys.problems)) if self.protection.closed else (),
            stranded=_some(_names(self.protection.stranded)),
        )

    def _is_of_log(self, key: bytes) -> bool:
        """Return whether the log has supplied the object, and nothing is lost after that."""
        item = self.state.items[key]
        return item.is_logged and not self.state.gaps.meets(item.revision + 1, END)

    def _is_newer(self, key: bytes, revision: int) -> bool:
        """Return whether this revision is newer than the salvaged state of the key, or there is no such state."""
        return key not in self.state.items or self.state.items[key].revision < revision

    def _is_used(self, key: bytes, revision: int) -> bool:
        """Return whether the salvage takes the key from this revision in the database."""
        item = self.state.items.get(key)
        return item is not None and not item.is_logged and item.revision == revision

    def values(self, stream: Stream) -> Iterator[tuple[bytes, bytes]]:
        """Yield key and value of each object in stream order. Raises ReadFailed if the files have changed."""
        for key, _item, value in self._ordered():
            data = stream.get(value.at, value.size) if value.size else b""
            if zlib.crc32(data) != value.checksum:
                raise ReadFailed("its files have changed while they were read")
            yield key, data

    def _ordered(self) -> list[tuple[bytes, Item, Value]]:
        """Return the key, item and value of each existing object, sorted by the value's offset."""
        return sorted(
            ((key, item, item.value) for key, item in self.state.items.items() if item.value),
            key=lambda each: each[2].at,
        )

    def write(self, above: int, take: Callable[[int, Iterator[bytes]], None]) -> None:
        """Hand the size and the bytes of a fresh database to take.

        Its objects get new revisions above that one, in the order in which they are read, so that nothing has to be
        sorted on a disk. Values do not contain their revision, and all earlier ones count as compacted: each client
        lists its objects again.
        """
        ordered, first = self._ordered(), max(above, self.state.revision) + 1
        heads = [
            (coded(1, key) + coded(2, at) + coded(3, at) + coded(4, item.writes or 1))
            for at, (key, item, _value) in enumerate(ordered, first)
        ]
        tails = [coded(6, item.lease) if item.lease else b"" for _key, item, _value in ordered]
        sizes = [
            (_revision_key(first + n), len(heads[n]) + 6 + self._room(key, value) + len(tails[n]))
            for n, (key, _item, value) in enumerate(ordered)
        ]
        fresh = FreshDatabase(sizes, self._buckets(first + len(ordered) - 1))

        def versions(stream: Stream) -> Iterator[bytes]:
            for head, (key, data), tail in zip(heads, self.values(stream), tails, strict=True):
                yield head + coded(5, self._protected(key, data)) + tail

        self.files.read(lambda stream: take(fresh.size, fresh.data(versions(stream))))

    def _room(self, key: bytes, value: Value) -> int:
        """Return the most bytes of the written value. A label, padding and another spelling of JSON may add some."""
        return 3 * value.size + 128 if self.protection.changes(key) else value.size

    def _protected(self, key: bytes, data: bytes) -> bytes:
        """Return the value with any protection against deletion applied, encrypted as it was."""
        if not self.protection.changes(key):
            return data
        opened = self.keys.open(key, data)
        return opened.seal(self.protection.applied(key, opened.plain))

    def _buckets(self, last: int) -> dict[bytes, dict[bytes, bytes]]:
        """Build all buckets except "key", for a database that is compacted up to the revision last."""
        old, used = self.tree.buckets, {item.lease for item in self.state.items.values()} - {0}
        meta = {
            key: value
            for key, value in old.get(b"meta", {}).items()
            if key in (b"confState", b"storageVersion", b"term")
        }
        meta |= {
            b"consistent_index": struct.pack(">Q", 1),
            b"finishedCompactRev": _revision_key(last),
            b"scheduledCompactRev": _revision_key(last),
        }
        leases = {
            struct.pack(">Q", each): coded(1, each) + coded(2, self.state.leases.get(each) or _HOUR) for each in used
        }
        return {
            **{name: {} for name in _EMPTY},
            **{name: old.get(name, {}) for name in _KEPT},
            b"meta": meta,
            b"lease": leases,
        }


def examine(files: Files, keys: Keys | None = None) -> Remains:
    """Find the newest intact version of each object in the files. Raises Unsalvageable.

    The files are read twice, and again after data keys were fetched or garbage was found.
    """
    found = _without_garbage(files, *_scanned(files), keys or Keys())
    if not found.state.items:
        raise Unsalvageable("no object is left in it")
    if found.state.revision >= 1 << 62:
        raise Unsalvageable("its revisions are higher than any of etcd")
    if not found.tree.gaps.ranges and not found.state.gaps.ranges:  # a missing owner was deleted on purpose then
        found.protection = Protection(closed=found.protection.closed)
    return found


def newest(files: Files, see: See) -> Remains:
    """Find the newest version of each object, without testing its value. The files are read once."""
    return _best(files, *_scanned(files, see))


def _scanned(files: Files, see: See | None = None) -> tuple[Pages, wal.Log]:
    read: list[tuple[Pages, wal.Log]] = []
    files.read(lambda stream: read.append((scan(stream, files.database, see), wal.read(stream, files))))
    if not read:
        raise ReadFailed("its files could not be read")
    return read.pop()


def _without_garbage(files: Files, pages: Pages, log: wal.Log, keys: Keys) -> Remains:
    """Find the objects, and replace each value that does not parse with one from the log or an earlier version."""
    sieve, given_up, attempts = Sieve(keys), set[bytes](), Counter[bytes]()

    def check(stream: Stream) -> None:
        objects = sieve.sift(found.state.items, found.values(stream))
        found.protection = protection(objects, has_gaps=bool(found.state.gaps.ranges))

    while True:
        found = _best(files, pages, log)
        state, found.keys = found.state, keys
        if state.altered:
            pages.discard(state.altered)
            continue
        revisions = [state.items.pop(key).revision for key in given_up if key in state.items]
        state.gaps = Gaps((*state.gaps.ranges, *((each, each) for each in revisions)))
        found.tree.lost |= given_up
        files.read(check)
        if not keys.fetch() and not sieve.garbage:
            found.unverified = {key for key in sieve.spanning if not state.is_verified(key)}
            return found
        pages.discard({state.items[key].value for key in sieve.garbage})
        attempts.update(sieve.garbage)
        given_up |= {key for key in sieve.garbage if state.items[key].is_logged or attempts[key] >= _ATTEMPTS}


def blank(above: int, take: Callable[[int, Iterator[bytes]], None]) -> None:
    """Write an empty database as Remains.write does. It has one key, because etcd's tool takes none without."""
    nothing = Files(0, (), lambda use: use(Stream(iter(()))))
    Remains(nothing, Tree(), State({b"/kuberevive/started-empty": Item(Value(0, 0, 0), 1, 0, 0)})).write(above, take)


def _best(files: Files, pages: Pages, log: wal.Log) -> Remains:
    """Replay the log on the newest tree, or on the previous tree if that loses less.

    A disk may have stored the last meta page, and not the pages that it names. The previous tree is whole then.
    """
    tree = trees.read(pages, next(iter(pages.roots), None))
    found = Remains(files, tree, replayed(tree, log))
    if found.state.gaps.ranges and len(pages.roots) > 1:
        tree = trees.read(pages, pages.roots[1])
        earlier = Remains(files, tree, replayed(tree, log))
        # A log that ends early does not bring back the last transaction.
        earlier.state.gaps = Gaps((*earlier.state.gaps.ranges, (earlier.state.revision + 1, found.tree.revision)))
        is_as_new = earlier.state.has_end or (not found.tree.buckets and bool(tree.buckets))
        if is_as_new and (len(earlier.state.gaps.ranges) < len(found.state.gaps.ranges) or not found.tree.buckets):
            return earlier
    return found


def _revision_key(revision: int) -> bytes:
    """Encode a revision as a key of the bucket "key"."""
    return struct.pack(">Q", revision) + b"_" + bytes(8)


def _names(keys: Iterable[bytes]) -> list[str]:
    """Return the object names of the keys, those of applications first, without the transient kinds."""
    return sorted(sorted(name_of(key) for key in keys if kind_of(key) not in _TRANSIENT), key=applications_first)


def _volumes_first(name: str) -> tuple[bool, str]:
    return not name.startswith("persistentvolumes/"), name


def _some(names: list[str]) -> tuple[str, ...]:
    """Return the first _LISTED names, followed by a count of any others."""
    return (*names[:_LISTED], f"{len(names) - _LISTED} more") if len(names) > _LISTED else tuple(names)
