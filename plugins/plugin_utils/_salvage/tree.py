"""Walks the bbolt tree of one transaction, and finds the surviving versions and the missing revisions."""

from __future__ import annotations

import struct
from bisect import bisect_left
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from itertools import pairwise

from .pages import Branch, Leaf, Pages, Version, inline, revision_of

__all__ = ["END", "Gaps", "Tree", "read"]

END = 1 << 64  # beyond every revision
_DEEPEST = 32
_Range = tuple[int, int]  # of revisions, both included


class Gaps:
    """Ranges of revisions."""

    def __init__(self, ranges: Iterable[_Range] = ()) -> None:
        self.ranges: list[_Range] = []
        for low, high in sorted(each for each in ranges if each[0] <= each[1]):
            if self.ranges and low <= self.ranges[-1][1]:
                self.ranges[-1] = (self.ranges[-1][0], max(high, self.ranges[-1][1]))
            else:
                self.ranges.append((low, high))
        self._ends = [high for __, high in self.ranges]

    def meets(self, low: int, high: int) -> bool:
        """Return whether any revision from low to high is in a gap."""
        at = bisect_left(self._ends, low)
        return low <= high and at < len(self._ends) and self.ranges[at][0] <= high

    def has(self, revision: int) -> bool:
        """Return whether the revision is in a gap."""
        return self.meets(revision, revision)


@dataclass
class Tree:
    """The state of the database."""

    # by revision
    versions: list[Version] = field(default_factory=list)
    # the intact buckets other than "key"
    buckets: dict[bytes, dict[bytes, bytes]] = field(default_factory=dict)
    gaps: Gaps = field(default_factory=Gaps)
    # up to this revision, etcd has removed all but the newest version of each object
    compacted: int = END
    # places of versions that may be of deleted objects
    doubtful: set[bytes] = field(default_factory=set)
    # versions that may have been on a damaged page
    hints: list[Version] = field(default_factory=list)
    # objects of which a version was on a damaged page
    lost: set[bytes] = field(default_factory=set)

    @property
    def applied(self) -> int | None:
        """Return the index of the last log entry that the database has applied, or None."""
        value = self.buckets.get(b"meta", {}).get(b"consistent_index")
        return int.from_bytes(value, "big") if value else None

    @property
    def revision(self) -> int:
        """Return the highest known revision."""
        return max(self.versions[-1].revision if self.versions else 0, self.compacted % END)


@dataclass
class _Walk:
    """A walk through one bucket, which collects its leaves and its damaged key ranges."""

    pages: Pages
    seen: set[int]
    # each with its first key and that of the next
    leaves: list[tuple[Leaf, bytes, bytes]] = field(default_factory=list)
    # the same, and the depth
    damaged: list[tuple[bytes, bytes, int]] = field(default_factory=list)
    # of the leaves
    depth: int | None = None

    def down(self, page: int, low: bytes = b"", high: bytes = b"", depth: int = 0) -> None:
        """Collect the leaves below a page, or note its key range as damaged.

        A node that does not begin with the key that its parent names is left from an earlier transaction.
        """
        node = self.pages.nodes.get(page) if page not in self.seen and depth < _DEEPEST else None
        keys = _keys(node) if node is not None else []
        begins = not low or (isinstance(node, Leaf) and node.versions[:1] == (None,)) or keys[:1] == [low]
        if node is None or not begins or keys != sorted(set(keys)) or (high and keys and keys[-1] >= high):
            self.damaged.append((low, high, depth))
            return
        self.seen.update(range(page, page + min(node.pages, 1 << 14)))
        if isinstance(node, Leaf):
            self.leaves.append((node, low, high))
            self.depth = depth
            return
        for (key, child), end in zip(node.children, (*keys[1:], high), strict=True):
            self.down(child, key, end, depth + 1)


def _keys(node: Leaf | Branch) -> list[bytes]:
    if isinstance(node, Branch):
        return [key for key, __ in node.children]
    return [*(each.place for each in node.versions if each), *(each[0] for each in node.pairs)]


def read(pages: Pages, root: int | None) -> Tree:
    """Read the buckets and versions below a root page. root is None if both meta pages are destroyed."""
    tree, seen = Tree(), set[int]()
    top, walks = _Walk(pages, seen), dict[bytes, _Walk]()
    if root is not None:
        top.down(root)
    for name, value, at in (pair for each, __, __ in top.leaves for pair in each.pairs if len(pair[1]) >= 16):
        walks[name] = walk = _Walk(pages, seen)
        if page := struct.unpack_from("<Q", value)[0]:
            walk.down(page)
        elif leaf := inline(value, at):
            walk.leaves.append((leaf, b"", b""))
        if walk.leaves and not walk.damaged and name != b"key":
            tree.buckets[name] = {key: data for leaf, __, __ in walk.leaves for key, data, _at in leaf.pairs}
    if b"meta" in tree.buckets:
        marks = (tree.buckets[b"meta"].get(name, b"") for name in (b"finishedCompactRev", b"scheduledCompactRev"))
        tree.compacted = max(map(revision_of, marks))
    keys = walks.get(b"key")
    _fill(tree, keys if keys and (keys.leaves or keys.damaged) else _Walk(pages, seen, damaged=[(b"", b"", 0)]))
    return tree


def _range(low: bytes, high: bytes) -> _Range:
    """Convert a range of keys to revisions. One revision can have changes on both sides of a page border."""
    return revision_of(low), revision_of(high) - (not any(high[9:17])) if high else END


def _fill(tree: Tree, walk: _Walk) -> None:
    """Set the tree's versions and gaps from the walk, and fill gaps from leaves that the walk did not reach."""
    found = {each.place: each for leaf, __, __ in walk.leaves for each in leaf.versions if each}
    tree.lost = {key for leaf, __, __ in walk.leaves for key in leaf.lost}
    damaged = Gaps((*(_range(low, high) for low, high, __ in walk.damaged), *_within_leaves(walk)))
    # Below a damaged branch, whole leaves are left that cannot be told from freed ones.
    cut_off = Gaps(_range(low, high) for low, high, depth in walk.damaged if walk.depth is None or depth < walk.depth)
    loose = [node for page, node in walk.pages.nodes.items() if isinstance(node, Leaf) and page not in walk.seen]
    missing = Gaps((*damaged.ranges, *_missing(found.values(), tree.compacted)))
    for version in _not_compacted(loose, missing) if missing.ranges else ():
        if version.place in found:
            continue
        if version.revision > tree.compacted or cut_off.has(version.revision):
            found[version.place] = version
            tree.doubtful |= {version.place} if version.revision <= tree.compacted else set()
        else:
            tree.hints.append(version)
    tree.versions = [found[place] for place in sorted(found)]
    early = ((low, min(high, tree.compacted)) for low, high in damaged.ranges)
    last = [(tree.revision + 1, END)] if damaged.has(END) else []
    tree.gaps = Gaps((*early, *_missing(tree.versions, tree.compacted), *last))


def _within_leaves(walk: _Walk) -> Iterator[_Range]:
    """Yield the range of revisions around each damaged entry of a leaf."""
    for leaf, low, high in walk.leaves:
        if leaf.pairs:  # of another bucket
            yield _range(low, high)
        begin, is_open = _range(low, high)[0], False
        for version in leaf.versions:
            if version and is_open:
                yield begin, _range(b"", version.place)[1]
            begin, is_open = (version.revision + 1, False) if version else (begin, True)
        if is_open:
            yield begin, _range(low, high)[1]


def _missing(versions: Iterable[Version], compacted: int) -> list[_Range]:
    """Return the ranges of revisions after the last compaction that have no version. A new database begins at 2."""
    revisions = sorted({each.revision for each in versions if each.revision > compacted})
    return [(one + 1, other - 1) for one, other in pairwise((max(compacted, 1), *revisions)) if other > one + 1]


def _not_compacted(leaves: list[Leaf], wanted: Gaps) -> Iterator[Version]:
    """Return the versions in these leaves that fall into the gaps, and are not known to be compacted.

    No version is ever inserted between two others. So one that lies between two neighbours of any leaf was removed.
    """
    neighbours = (pair for leaf in leaves for pair in pairwise(leaf.versions))
    removed = Gaps((one.revision + 1, other.revision - 1) for one, other in neighbours if one and other)
    versions = (each for leaf in leaves for each in leaf.versions if each)
    return (each for each in versions if wanted.has(each.revision) and not removed.has(each.revision))
