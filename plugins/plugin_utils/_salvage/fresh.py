"""Writes a bbolt file sequentially, so that it can be streamed to a node. Like a snapshot, it ends with its SHA-256."""

from __future__ import annotations

import hashlib
import struct
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import chain, islice

from .pages import BRANCH, HEAD, LEAF, MAGIC, META, fnv

__all__ = ["FreshDatabase"]

_PAGE = 4096  # bbolt takes the size from the file, on any machine
_FIRST = 3  # after two meta pages and the empty list of free pages
_FREE_LIST, _META, _IS_BUCKET = 0x10, 4, 1


class _Bucket:
    """The layout of a bucket: consecutive leaves, then branches. sizes has each key and its value's maximum size."""

    def __init__(self, sizes: Sequence[tuple[bytes, int]], page: int, flags: int = 0) -> None:
        self._keys, self._flags = [key for key, __ in sizes], flags
        self._leaves: list[tuple[int, int, int]] = []  # first page, pages, entries
        self._branches: list[bytes] = []
        level, at = [], 0
        for count, size in _groups([len(key) + size for key, size in sizes], 1):
            self._leaves.append((page, _pages(size), count))
            level.append((self._keys[at] if count else b"", page))
            page, at = page + _pages(size), at + count
        while len(level) > 1:
            children, level, at = level, [], 0
            for count, size in _groups([len(key) for key, __ in children], 2):
                self._branches.append(_branch(page, _pages(size), children[at : at + count]))
                level.append((children[at][0], page))
                page, at = page + _pages(size), at + count
        self.root, self.end = level[0][1], page

    def data(self, values: Iterable[bytes]) -> Iterator[bytes]:
        """Yield the bucket's pages, given the values in the order of the keys."""
        pairs = zip(self._keys, values, strict=True)
        for page, pages, count in self._leaves:
            own, heads, after = list(islice(pairs, count)), [], 0
            for number, (key, value) in enumerate(own):
                heads.append(
                    struct.pack("<IIII", self._flags, HEAD.size * (count - number) + after, len(key), len(value))
                )
                after += len(key) + len(value)
            yield _node(page, pages, LEAF, heads, chain.from_iterable(own))
        yield from self._branches


def _pages(size: int) -> int:
    """Return how many pages `size` bytes need."""
    return -(-size // _PAGE)


def _groups(sizes: Sequence[int], least: int) -> list[tuple[int, int]]:
    """Pack entries into nodes; return the count and bytes of each. bbolt needs at least two children in a branch."""
    found = [(0, HEAD.size)]
    for number, size in enumerate(sizes):
        count, used = found[-1]
        if count >= least and used + HEAD.size + size > _PAGE and len(sizes) - number >= least:
            found.append((1, 2 * HEAD.size + size))
        else:
            found[-1] = (count + 1, used + HEAD.size + size)
    return found


def _node(page: int, pages: int, kind: int, heads: Sequence[bytes], bodies: Iterable[bytes]) -> bytes:
    """Encode a page header, element headers and their data, padded to `pages` pages."""
    return b"".join((HEAD.pack(page, kind, len(heads), pages - 1), *heads, *bodies)).ljust(pages * _PAGE, b"\0")


def _branch(page: int, pages: int, children: Sequence[tuple[bytes, int]]) -> bytes:
    """Encode a branch page from the key and page number of each child."""
    heads, after = [], 0
    for number, (key, child) in enumerate(children):
        heads.append(struct.pack("<IIQ", HEAD.size * (len(children) - number) + after, len(key), child))
        after += len(key)
    return _node(page, pages, BRANCH, heads, (key for key, __ in children))


class FreshDatabase:
    """A new database whose layout and size are known before its values are read.

    versions has the sorted keys of the bucket "key", each with its value's maximum size. buckets has all others.
    """

    def __init__(self, versions: Sequence[tuple[bytes, int]], buckets: Mapping[bytes, Mapping[bytes, bytes]]) -> None:
        self._small = {name: dict(sorted(pairs.items())) for name, pairs in buckets.items()}
        self._buckets = {b"key": _Bucket(versions, _FIRST)}
        page = self._buckets[b"key"].end
        for name, pairs in self._small.items():
            self._buckets[name] = _Bucket([(key, len(value)) for key, value in pairs.items()], page)
            page = self._buckets[name].end
        self._top = _Bucket([(name, 16) for name in sorted(self._buckets)], page, _IS_BUCKET)
        self.size = self._top.end * _PAGE + hashlib.sha256().digest_size

    def data(self, versions: Iterable[bytes]) -> Iterator[bytes]:
        """Yield the file in chunks, with its checksum, given the values of the bucket "key"."""
        digest, waiting = hashlib.sha256(), bytearray()
        for part in self._parts(versions):
            waiting += part
            if len(waiting) >= 1 << 20:
                digest.update(waiting)
                yield bytes(waiting)
                waiting.clear()
        digest.update(waiting)
        yield bytes(waiting) + digest.digest()

    def _parts(self, versions: Iterable[bytes]) -> Iterator[bytes]:
        """Yield the file's pages in order: meta pages, free list, buckets, root bucket."""
        for page in (0, 1):
            meta = META.pack(MAGIC, 2, _PAGE, 0, self._top.root, 0, 2, self._top.end, page)
            yield _node(page, 1, _META, (), (meta, struct.pack("<Q", fnv(meta))))
        yield _node(2, 1, _FREE_LIST, (), ())
        yield from self._buckets[b"key"].data(versions)
        for name, pairs in self._small.items():
            yield from self._buckets[name].data(pairs.values())
        yield from self._top.data(struct.pack("<QQ", self._buckets[name].root, 0) for name in sorted(self._buckets))
