"""Parses facts about etcd's data, from the leader (`etcd_content.sh`) and from files (`_sh/etcd_files.sh`)."""

from __future__ import annotations

import base64
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from ..records import Section
from . import etcd_gateway

__all__ = [
    "LATELY",
    "NEARLY_FULL",
    "NO_HASH",
    "SH_LIMITS",
    "SLOWEST",
    "SMALL",
    "Newest",
    "Position",
    "Resource",
    "hash_errors",
    "hashes",
    "newest_objects",
    "position",
    "resources",
    "used",
]

# Bytes in use below which the members' data is always compared.
SMALL = 256 << 20
# Seconds after the start of a member in which larger data is compared, too.
LATELY = 24 * 3600
# Bytes that the slowest member reads in a second.
SLOWEST = 10 << 20
# The same limits for etcd_content.sh, which counts in MiB.
SH_LIMITS = f"KR_ETCD_SMALL={SMALL >> 20} KR_ETCD_LATELY={LATELY} KR_ETCD_RATE={SLOWEST >> 20}"
NO_HASH = "its version of etcd tells no hash"
NEARLY_FULL = 0.8  # of the quota: the next alarm is near


@dataclass(frozen=True)
class Resource:
    """The number and size of the keys under one prefix in etcd, usually a resource."""

    # /registry/secrets, /registry/cert-manager.io/certificates
    path: str
    objects: int
    # bytes, estimated from the first ten
    size: int


@dataclass(frozen=True)
class Newest:
    """The objects that were created last, without events and leases."""

    # RESOURCE/NAMESPACE/NAME -> revision
    created: dict[str, int]
    # all that were created at this revision or later are among them
    complete_from: int


def newest_objects(section: Section) -> Newest | None:
    """Parse the objects created last; return None if the member was not asked, or did not answer."""
    output = section.outputs.get("newest")
    replies = [etcd_gateway.reply(text) for text in etcd_gateway.split(output.text if output else "")]
    if len(replies) != 2 or not all(each.ok for each in replies):
        return None
    created, complete_from = dict[str, int](), 0
    for each in replies:
        rows = {_name(row["key"]): int(row["create_revision"]) for row in each.data.get("kvs") or ()}
        complete_from = max(complete_from, min(rows.values(), default=0) if each.data.get("more") else 0)
        created |= {name: at for name, at in rows.items() if not name.startswith(("leases/", "masterleases/"))}
    return Newest(created, complete_from)


def _name(key: str) -> str:
    """Decode a base64 etcd key and strip /registry/."""
    return base64.b64decode(key).decode(errors="replace").removeprefix("/registry/")


@dataclass(frozen=True)
class Position:
    """Where the write-ahead log of a member ends. Read without its checksums, so it only counts together with other
    evidence.
    """

    term: int
    # index of the last entry that it knew to be committed
    commit: int
    # index of its last entry; 0: unknown
    last: int

    @property
    def index(self) -> int:
        """Return the highest raft index that the log is known to have."""
        return max(self.commit, self.last)

    def __str__(self) -> str:
        return f"term {self.term}, commit index {self.commit}, last index {self.last or 'unknown'}"


def position(text: str) -> Position | None:
    """Parse "TERM COMMIT LAST"; return None if the log could not be read."""
    numbers = [int(word) for word in text.split() if word.isdigit()]
    return Position(*numbers) if len(numbers) == 3 else None


def hashes(section: Section) -> tuple[tuple[str, str], ...]:
    """Return the ID and hash of each member that sent a hash."""
    return tuple((member, data) for member, answer in _answers(section) if (data := etcd_gateway.hash_of(answer)))


def hash_errors(section: Section) -> tuple[tuple[str, str], ...]:
    """Return the ID of each member that sent no hash, with the reason."""
    return tuple(
        (member, NO_HASH if answer.http == 404 else answer.error or "no answer")
        for member, answer in _answers(section)
        if not etcd_gateway.hash_of(answer)
    )


def _answers(section: Section) -> Iterator[tuple[str, etcd_gateway.Reply]]:
    """Yield each member's ID and hash reply. Replies from peer URLs have no ID, and are matched by their order."""
    output = section.outputs.get("hashes") or section.outputs.get("peer_hashes")
    answers = map(etcd_gateway.reply, etcd_gateway.split(output.text if output else ""))
    asked = iter(section.value("hashed").split())
    for answer in answers:
        in_turn = next(asked, "")
        if member := etcd_gateway.answered_by(answer) or in_turn:
            yield member, answer


def resources(lines: Iterable[str]) -> tuple[Resource, ...]:
    """Parse lines of "NUMBER SIZE,SIZE,… PATH" into resources, the largest first."""
    return tuple(sorted(_resources(lines), key=lambda each: -each.size))


def _resources(lines: Iterable[str]) -> Iterator[Resource]:
    """Yield each resource with its number of objects and a total size estimated from samples."""
    for line in lines:
        number, __, rest = line.partition(" ")
        sizes, __, path = rest.partition(" ")
        if number.isdigit() and int(number) and path:
            known = [int(size) for size in sizes.split(",")[: int(number)] if size.isdigit()]
            yield Resource(path, int(number), int(number) * sum(known) // max(len(known), 1))


def used(text: str) -> tuple[int, int]:
    """Return a database's bytes in use (up to the high-water mark) and its page size, or (-1, 0).

    text is "pages txid pages txid size", from the two meta pages; the newer one counts.
    """
    numbers = [int(word) for word in text.split() if word.isdigit()]
    if len(numbers) != 5:
        return -1, 0
    __, pages = max((numbers[1], numbers[0]), (numbers[3], numbers[2]))
    return (pages * numbers[4], numbers[4]) if 0 < pages < 1 << 40 else (-1, 0)
