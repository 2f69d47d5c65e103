"""What the members of etcd hold, by their leader (`etcd_content.sh`) and by their files (`_sh/etcd_files.sh`)."""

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

SMALL = 256 << 20  # bytes in use below which members are compared without a reason
LATELY = 24 * 3600  # seconds for which the start of a member is a reason
NO_HASH = "its version of etcd tells no hash"
NEARLY_FULL = 0.8  # of the quota: the next alarm is near


@dataclass(frozen=True)
class Resource:
    """The objects of a resource, or all else that is at one place in etcd."""

    path: str  # /registry/secrets, /registry/cert-manager.io/certificates
    objects: int
    size: int  # bytes, estimated from the first ten


@dataclass(frozen=True)
class Newest:
    """The objects that were created last, without events and leases."""

    created: dict[str, int]  # RESOURCE/NAMESPACE/NAME -> revision
    complete_from: int  # all that were created at this revision or later are among them


def newest_objects(section: Section) -> Newest | None:
    """None: the member was not asked, or did not answer."""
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
    return base64.b64decode(key).decode(errors="replace").removeprefix("/registry/")


@dataclass(frozen=True)
class Position:
    """Where the write-ahead log of a member ends. Read without its checksums, so it only counts together with other evidence."""

    term: int
    commit: int  # index of the last entry that it knew to be committed
    last: int  # index of its last entry; 0: unknown

    @property
    def index(self) -> int:
        """The highest one that the log is known to have."""
        return max(self.commit, self.last)

    def __str__(self) -> str:
        return f"term {self.term}, commit index {self.commit}, last index {self.last or 'unknown'}"


def position(text: str) -> Position | None:
    """Of "TERM COMMIT LAST"; None: the log could not be read."""
    numbers = [int(word) for word in text.split() if word.isdigit()]
    return Position(*numbers) if len(numbers) == 3 else None


def hashes(section: Section) -> tuple[tuple[str, str], ...]:
    """ID and hash of each member that told one."""
    return tuple((member, data) for member, answer in _answers(section) if (data := etcd_gateway.content(answer)))


def hash_errors(section: Section) -> tuple[tuple[str, str], ...]:
    """ID of each member that was asked in vain, and why."""
    return tuple(
        (member, NO_HASH if answer.http == 404 else answer.error or "no answer")
        for member, answer in _answers(section)
        if not etcd_gateway.content(answer)
    )


def _answers(section: Section) -> Iterator[tuple[str, etcd_gateway.Reply]]:
    """They have the order in which the members were asked. Only a hash from a client URL says whose it is."""
    output = section.outputs.get("hashes") or section.outputs.get("peer_hashes")
    answers = map(etcd_gateway.reply, etcd_gateway.split(output.text if output else ""))
    asked = iter(section.value("hashed").split())
    for answer in answers:
        in_turn = next(asked, "")
        if member := etcd_gateway.answered_by(answer) or in_turn:
            yield member, answer


def resources(lines: Iterable[str]) -> tuple[Resource, ...]:
    """The largest first. lines: NUMBER SIZE,SIZE,… PATH."""
    return tuple(sorted(_resources(lines), key=lambda each: -each.size))


def _resources(lines: Iterable[str]) -> Iterator[Resource]:
    for line in lines:
        number, __, rest = line.partition(" ")
        sizes, __, path = rest.partition(" ")
        if number.isdigit() and int(number) and path:
            known = [int(size) for size in sizes.split(",")[: int(number)] if size.isdigit()]
            yield Resource(path, int(number), int(number) * sum(known) // max(len(known), 1))


def used(text: str) -> tuple[int, int]:
    """Bytes up to the high-water mark of the newer of two meta pages, and of a page: "pages txid pages txid size"; else -1 and 0."""
    numbers = [int(word) for word in text.split() if word.isdigit()]
    if len(numbers) != 5:
        return -1, 0
    __, pages = max((numbers[1], numbers[0]), (numbers[3], numbers[2]))
    return (pages * numbers[4], numbers[4]) if 0 < pages < 1 << 40 else (-1, 0)
