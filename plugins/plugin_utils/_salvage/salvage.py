"""Puts the parts together: what is left of a member's files, and the database that is made of it."""

from __future__ import annotations

import struct
import zlib
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.salvage import Salvage
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage import log as wal
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage import tree as trees
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.fresh import Fresh
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.objects import (
    Protection,
    kind_of,
    name_of,
    protection,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.pages import Pages, scan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.replay import Item, State, replayed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.stream import Files, Hopeless, Stream, Value
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.tree import END, Tree
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.wire import coded

__all__ = ["Remains", "blank", "examine"]

_LISTED = 200
_PASSING = ("", "events", "leases", "masterleases", "peerserverleases")  # kinds whose loss matters to nobody
_EMPTY = (b"alarm", b"members", b"members_removed")  # the restore writes the members
_KEPT = (b"auth", b"authRoles", b"authUsers", b"cluster")
_HOUR = 3600  # seconds of a lease whose own are lost


@dataclass
class Remains:
    """Where each object lies in the files."""

    files: Files
    tree: Tree
    state: State
    protection: Protection = field(default_factory=Protection)

    def summary(self) -> Salvage:
        """For the operator."""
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
            older=_some(_names(named & set(state.items))),
            doubtful=_some(_names(doubtful)),
            orphans=len(self.protection.orphans),
            volumes=_some(_names(self.protection.volumes)),
            unread=self.protection.unread,
        )

    def _is_newer(self, key: bytes, revision: int) -> bool:
        return key not in self.state.items or self.state.items[key].revision < revision

    def _is_used(self, key: bytes, revision: int) -> bool:
        item = self.state.items.get(key)
        return item is not None and not item.is_logged and item.revision == revision

    def values(self, stream: Stream) -> Iterator[tuple[bytes, bytes]]:
        """Each object, in the order of the stream. Raises Hopeless if the files are no longer what they were."""
        for key, _item, value in self._ordered():
            data = stream.get(value.at, value.size) if value.size else b""
            if zlib.crc32(data) != value.checksum:
                raise Hopeless("its files have changed while they were read")
            yield key, data

    def _ordered(self) -> list[tuple[bytes, Item, Value]]:
        return sorted(
            ((key, item, item.value) for key, item in self.state.items.items() if item.value),
            key=lambda each: each[2].at,
        )

    def write(self, above: int, take: Callable[[int, Iterator[bytes]], None]) -> None:
        """Hands the size and the bytes of a fresh database to take.

        Its objects get new revisions above that one, in the order in which they are read, so that nothing has to be sorted on a disk.
        Values do not contain their revision, and all earlier ones count as compacted: each client lists its objects again.
        """
        ordered, first = self._ordered(), max(above, self.state.revision) + 1
        heads = [
            (coded(1, key) + coded(2, at) + coded(3, at) + coded(4, item.writes or 1))
            for at, (key, item, _value) in enumerate(ordered, first)
        ]
        tails = [coded(6, item.lease) if item.lease else b"" for _key, item, _value in ordered]
        sizes = [
            (_place(first + n), len(heads[n]) + 6 + value.size + len(tails[n]))
            for n, (_key, _item, value) in enumerate(ordered)
        ]
        fresh = Fresh(sizes, self._buckets(first + len(ordered) - 1))

        def versions(stream: Stream) -> Iterator[bytes]:
            for head, (key, data), tail in zip(heads, self.values(stream), tails, strict=True):
                yield head + coded(5, self.protection.applied(key, data)) + tail

        self.files.read(lambda stream: take(fresh.size, fresh.data(versions(stream))))

    def _buckets(self, last: int) -> dict[bytes, dict[bytes, bytes]]:
        old, used = self.tree.buckets, {item.lease for item in self.state.items.values()} - {0}
        meta = {
            key: value
            for key, value in old.get(b"meta", {}).items()
            if key in (b"confState", b"storageVersion", b"term")
        }
        meta |= {
            b"consistent_index": struct.pack(">Q", 1),
            b"finishedCompactRev": _place(last),
            b"scheduledCompactRev": _place(last),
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


def examine(files: Files) -> Remains:
    """Reads the files once, and once more if they are damaged. Raises Hopeless."""
    read: list[tuple[Pages, wal.Log]] = []
    files.read(lambda stream: read.append((scan(stream, files.database), wal.read(stream, files))))
    if not read:
        raise Hopeless("its files could not be read")
    found = _best(files, *read.pop())
    if not found.state.items:
        raise Hopeless("no object is left in it")
    if found.state.revision >= 1 << 62:
        raise Hopeless("its revisions are higher than any of etcd")
    if found.tree.gaps.ranges or found.state.gaps.ranges:
        files.read(lambda stream: setattr(found, "protection", protection(found.values(stream))))
    return found


def blank(above: int, take: Callable[[int, Iterator[bytes]], None]) -> None:
    """As Remains.write, for a cluster that begins anew. etcd's tool takes no database without a key."""
    nothing = Files(0, (), lambda use: use(Stream(iter(()))))
    Remains(nothing, Tree(), State({b"/kuberevive/started-empty": Item(Value(0, 0, 0), 1, 0, 0)})).write(above, take)


def _best(files: Files, pages: Pages, log: wal.Log) -> Remains:
    """A disk may have stored the last meta page, and not the pages that it names. The tree before it is whole then."""
    tree = trees.read(pages, next(iter(pages.roots), None))
    found = Remains(files, tree, replayed(tree, log))
    if found.state.gaps.ranges and len(pages.roots) > 1:
        tree = trees.read(pages, pages.roots[1])
        earlier = Remains(files, tree, replayed(tree, log))
        is_as_new = earlier.state.has_end or (not found.tree.buckets and bool(tree.buckets))
        if is_as_new and (len(earlier.state.gaps.ranges) < len(found.state.gaps.ranges) or not found.tree.buckets):
            return earlier
    return found


def _place(revision: int) -> bytes:
    return struct.pack(">Q", revision) + b"_" + bytes(8)


def _names(keys: Iterable[bytes]) -> list[str]:
    return sorted(name_of(key) for key in keys if kind_of(key) not in _PASSING)


def _some(names: list[str]) -> tuple[str, ...]:
    return (*names[:_LISTED], f"{len(names) - _LISTED} more") if len(names) > _LISTED else tuple(names)
