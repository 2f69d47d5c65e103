"""The pages of a bbolt file, whether its tree still leads to them or not.

A page begins with its own number, its kind, its count of entries, and the count of further pages that it takes. Only
the two meta pages have a checksum, so damage shows in what does not fit together.
"""

from __future__ import annotations

import struct
import zlib
from collections.abc import Callable, Collection
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from .stream import Stream, Unsalvageable, Value
from .wire import Malformed, number, parse_message, part

__all__ = [
    "BRANCH",
    "HEAD",
    "LEAF",
    "MAGIC",
    "META",
    "Branch",
    "Leaf",
    "Pages",
    "See",
    "Version",
    "fnv",
    "inline",
    "revision_of",
    "scan",
]

MAGIC = 0xED0CDAED
BRANCH, LEAF = 1, 2
HEAD = struct.Struct("<QHHI")
# magic, version, page size, flags, root, sequence, free list, pages in use, transaction
META = struct.Struct("<IIIIQQQQQ")
_SIZES = (4096, 8192, 16384, 32768, 65536)
_LARGEST = 1 << 26  # bytes of a node: a few values of the largest size that etcd takes
_SMALL = 1 << 18  # bytes of a node of the other buckets
_SECTOR = 512
# These values are mostly zeros, and kube-apiserver rebuilds them from the Services.
_BITMAPS = (b"/ranges/serviceips", b"/ranges/secondaryserviceips", b"/ranges/servicenodeports")
# Is called with the key, the place and the bytes of each value that a scan passes.
See = Callable[[bytes, Value, memoryview], None]


class Version(NamedTuple):
    """One change of one object."""

    # its key in the bucket: the revision
    place: bytes
    key: bytes
    # None: it was deleted
    value: Value | None
    # etcd's "version"
    writes: int = 0
    lease: int = 0

    @property
    def revision(self) -> int:
        """Return the revision of this change."""
        return revision_of(self.place)


@dataclass(frozen=True, slots=True)
class Leaf:
    """A leaf node: versions of objects in the bucket "key", key-value pairs in any other."""

    pages: int
    # None: that entry is damaged
    versions: tuple[Version | None, ...] = ()
    # key, value, and where the value lies
    pairs: tuple[tuple[bytes, bytes, int], ...] = ()
    # the objects whose entry is damaged, where that is known
    lost: tuple[bytes, ...] = ()


@dataclass(frozen=True, slots=True)
class Branch:
    """A branch node: the first key and the page of each child."""

    pages: int
    children: tuple[tuple[bytes, int], ...]


@dataclass
class Pages:
    """All nodes of the file that look valid on their own, by page number."""

    # by the valid meta pages, the newest first
    roots: list[int] = field(default_factory=list)
    nodes: dict[int, Leaf | Branch] = field(default_factory=dict)

    def discard(self, values: Collection[Value | None]) -> None:
        """Mark the entries with these values as damaged."""
        for page, node in self.nodes.items():
            if isinstance(node, Leaf) and (bad := [v for v in node.versions if v and v.value and v.value in values]):
                versions = tuple(None if each in bad else each for each in node.versions)
                self.nodes[page] = replace(node, versions=versions, lost=(*node.lost, *(each.key for each in bad)))


def revision_of(place: bytes) -> int:
    """Return the main revision in a key of the bucket "key"."""
    return int.from_bytes(place[:8], "big")


def fnv(data: bytes) -> int:
    """Return the checksum of a meta page: FNV-1a."""
    found = 0xCBF29CE484222325
    for byte in data:
        found = (found ^ byte) * 0x100000001B3 & 0xFFFFFFFFFFFFFFFF
    return found


def scan(stream: Stream, size: int, see: See | None = None) -> Pages:
    """Read every page of the database, and collect the valid nodes and roots. Raises Unsalvageable."""
    head = stream.get(0, min(size, 1 << 22))
    page = _page_size(head)
    metas = sorted(filter(None, (_meta(head, at) for at in (0, page))), key=lambda meta: -meta[8])
    found, budget = Pages([meta[4] for meta in metas]), 16 * size
    for place in range(2, size // page):
        own, kind, count, more = HEAD.unpack(stream.get(place * page, HEAD.size))
        length = min((1 + more) * page, size - place * page)
        if own != place or kind not in (BRANCH, LEAF) or HEAD.size * (1 + count) > length or length > _LARGEST:
            continue
        if (budget := budget - length) < 0:
            raise Unsalvageable("its pages overlap as those of no database do")
        data = stream.get(place * page, length)
        node = _branch(data, count, 1 + more) if kind == BRANCH else _leaf(data, count, place * page, page)
        if node is not None:
            found.nodes[place] = node
        for version in node.versions if see and isinstance(node, Leaf) else ():
            if see and version and (value := version.value):
                see(version.key, value, memoryview(data)[value.at - place * page :][: value.size])
    return found


def inline(bucket: bytes, at: int) -> Leaf | None:
    """Parse the leaf that a small bucket stores after its header, or return None. at is the bucket's file offset."""
    if len(bucket) < 32 or HEAD.unpack_from(bucket, 16)[1] != LEAF:
        return None
    count = HEAD.unpack_from(bucket, 16)[2]
    return _leaf(bucket[16:], count, at + 16, len(bucket)) if HEAD.size * (2 + count) <= len(bucket) else None


def _meta(head: bytes, at: int) -> tuple[int, ...] | None:
    """Return the fields of the meta page at offset `at`, or None if it is invalid."""
    body = head[at + HEAD.size :][: META.size + 8]
    if len(body) < META.size + 8 or int.from_bytes(body[-8:], "little") != fnv(body[:-8]):
        return None
    found = META.unpack_from(body)
    return found if found[0] == MAGIC and found[2] in _SIZES and at in (0, found[2]) else None


def _page_size(head: bytes) -> int:
    """Return the page size from a meta page, else the size with which most pages begin with their own number."""
    if meta := next(filter(None, (_meta(head, at) for at in (0, *_SIZES))), None):
        return meta[2]
    fits = {size: sum(HEAD.unpack_from(head, n * size)[0] == n for n in range(2, len(head) // size)) for size in _SIZES}
    if not any(fits.values()):
        raise Unsalvageable("it is no database of etcd, or nothing of its beginning is left")
    return max(fits, key=lambda size: fits[size])


def _branch(data: bytes, count: int, pages: int) -> Branch | None:
    """Parse a branch page, or return None if its layout or key order is invalid."""
    children, end = [], HEAD.size * (1 + count)
    for at in range(HEAD.size, HEAD.size * (1 + count), HEAD.size):
        start, length, child = struct.unpack_from("<IIQ", data, at)
        if at + start != end or not length or end + length > len(data):
            return None
        children.append((data[end : end + length], child))
        end += length
    keys = [key for key, __ in children]
    return Branch(pages, tuple(children)) if keys and keys == sorted(set(keys)) else None


def _leaf(data: bytes, count: int, base: int, page: int) -> Leaf | None:
    """Parse the leaf at file offset base; return None unless its entries follow each other without a gap."""
    entries, end = [], HEAD.size * (1 + count)
    for at in range(HEAD.size, HEAD.size * (1 + count), HEAD.size):
        __, start, key, value = struct.unpack_from("<IIII", data, at)
        if at + start != end or not key or value > _LARGEST:
            return None
        entries.append((end, end + key, end + key + value))
        end += key + value
    pages = -(-len(data) // page)
    if not entries or not _is_place(data[entries[0][0] : entries[0][1]]):
        pairs = tuple((data[a:b], data[b:c], base + b) for a, b, c in entries)
        return Leaf(pages, pairs=pairs) if end <= min(len(data), _SMALL) else None
    foreign = [at for at in range(page, len(data) - HEAD.size, page) if _is_head(data, at, (base + at) // page)]
    # What follows the head of another node may be that node's.
    whole = min([len(data), *foreign])
    versions = [_version(data, *each, base) if each[2] <= whole else None for each in entries]
    lost = (
        _key(data, each[1], min(each[2], whole)) for each, version in zip(entries, versions, strict=True) if not version
    )
    return Leaf(pages, tuple(versions), lost=tuple(filter(None, lost)))


def _is_place(key: bytes) -> bool:
    """Return whether the key has the form of a revision, with or without the tombstone mark."""
    return key[8:9] == b"_" and key[17:] in (b"", b"t") and len(key) >= 17


def _is_head(data: bytes, at: int, place: int) -> bool:
    """Return whether offset `at` has the header of a branch, leaf or free list page with the number `place`."""
    own, kind, __, __ = HEAD.unpack_from(data, at)
    return own == place and kind in (BRANCH, LEAF, 0x10)


def _key(data: bytes, start: int, end: int) -> bytes:
    """Return the object's key from a damaged entry if its beginning is intact, else b""."""
    key = data[start + 2 : start + 2 + data[start + 1]] if start + 2 < end and data[start] == 0x0A else b""
    return key if start + 2 + len(key) <= end and key.startswith(b"/") and b"\0" not in key else b""


def _version(data: bytes, start: int, middle: int, end: int, base: int) -> Version | None:
    """Parse an entry, a mvccpb.KeyValue; return None if it is damaged."""
    place = data[start:middle]
    try:
        message = parse_message(data, (middle, end))
        key, (begin, stop) = data[slice(*part(message, 1))], part(message, 5)
        if not key or not _is_place(place):
            return None
        if place[17:]:
            return Version(place, key, None)
        is_bitmap = key.endswith(_BITMAPS)
        if number(message, 3) != revision_of(place) or (not is_bitmap and _has_hole(data, begin, stop, base)):
            return None
        value = Value(base + begin, stop - begin, zlib.crc32(memoryview(data)[begin:stop]))
        return Version(place, key, value, number(message, 4), number(message, 6))
    except Malformed:
        return None


def _has_hole(data: bytes, begin: int, end: int, base: int) -> bool:
    """Return whether a part of the value was never written.

    Text and encrypted data have no sector of zeros; other values may have a few.
    """
    unit = _SECTOR if data.startswith((b"{", b"k8s:enc:"), begin) else _SIZES[0]
    zeros = bytes(unit)
    for at in range(begin + -(base + begin) % unit, end, unit):
        if data[at] == 0 and data.startswith(zeros, at):  # also the one in which the value ends, with what follows it
            return end - at > 16 or data.startswith((b"{", b"k8s"), begin)
    return False
