"""Reads the requests and the commit index in etcd's write-ahead log. Only records with a right checksum count."""

from __future__ import annotations

import importlib
import re
import zlib
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

from .stream import Files, Stream, Unsalvageable, Value
from .wire import Malformed, Span, fields, number, parse_message, part

__all__ = ["Alarm", "Compare", "Delete", "Lease", "Log", "Put", "Request", "Txn", "Unknown", "read"]

_ENTRY, _STATE, _CHECKSUM = 2, 3, 4
_LARGEST = 1 << 28  # bytes of a file: etcd begins another one after 64 MB
_FRAME = re.compile(rb"(?=[\s\S]{4}\0\0\0[\0\x81-\x87]\x08[\x01-\x05]\x10)")
_DEEPEST = 8


class Put(NamedTuple):
    """Writes an object."""

    key: bytes
    value: Value
    lease: int


class Delete(NamedTuple):
    """Deletes one key or, if end is set, the range from key to end."""

    key: bytes
    end: bytes


class Compare(NamedTuple):
    """Tests that a key's version count (target 0), creation revision (1) or last revision (2) equals number."""

    key: bytes
    target: int
    number: int


class Txn(NamedTuple):
    """A transaction: applies `then` if all comparisons hold, else `otherwise`."""

    compares: tuple[Compare, ...]
    then: tuple[Request, ...]
    otherwise: tuple[Request, ...]


class Lease(NamedTuple):
    """Grants a lease or, if seconds is None, revokes it and deletes its objects."""

    id: int
    seconds: int | None


class Alarm(NamedTuple):
    """Raises or disarms an alarm. While any alarm is raised, nothing can be written."""

    # member and kind
    which: tuple[int, int]
    is_raised: bool


class Unknown(NamedTuple):
    """A change that Kubernetes does not make, and that is not understood here."""


Request = Put | Delete | Txn | Lease | Alarm | Unknown


@dataclass
class Log:
    """The readable entries of the write-ahead log, and its commit index."""

    # by index; None: it changes no object
    entries: list[tuple[int, Request | None]] = field(default_factory=list)
    commit: int = 0

    def add(self, index: int, request: Request | None) -> None:
        """Append an entry, and drop those from its index on: a new leader overwrites what was not committed."""
        while self.entries and self.entries[-1][0] >= index:
            self.entries.pop()
        self.entries.append((index, request))


def read(stream: Stream, files: Files) -> Log:
    """Parse all files of the write-ahead log, and skip damaged records. Raises Unsalvageable."""
    log, base = Log(), files.database
    for size in files.logs:
        if size > _LARGEST:
            raise Unsalvageable(f"a file of its write-ahead log has {size} bytes, which etcd never writes")
        data = stream.get(base, size)
        for kind, span in _records(data):
            try:
                _take(log, kind, data, span, base)
            except Malformed:  # then its index is missing, too
                continue
        base += size
    return log


def _take(log: Log, kind: int, data: bytes, span: Span, base: int) -> None:
    """Add a record's entry or commit index to the log."""
    if kind == _STATE:
        log.commit = max(log.commit, number(parse_message(data, span), 3))
    elif kind == _ENTRY:
        entry = parse_message(data, span)
        log.add(number(entry, 3), None if number(entry, 1) else _request(data, part(entry, 4), base))


def _extend() -> Callable[[int, bytes], int]:
    """Import the function that continues a CRC-32C. Raises Unsalvageable if its package is missing."""
    try:
        extend: Callable[[int, bytes], int] = importlib.import_module("google_crc32c").extend
    except ImportError:
        raise Unsalvageable(
            "the control machine lacks a Python package for its write-ahead log: pip install google-crc32c"
        ) from None
    return extend


def _records(data: bytes) -> Iterator[tuple[int, Span]]:
    """Yield kind and position of each record with a right checksum.

    Each checksum continues the one before. After damage, a record only counts if it continues one that was found.
    """
    extend, at, budget = _extend(), 0, 4 * len(data)
    written = len(data.rstrip(b"\0"))  # etcd allocates 64 MB in advance, and to search them takes seconds
    before: int | None = None
    while budget > 0:
        record = _record(data, at)
        if record is not None:
            kind, checksum, span, end = record
            budget -= end - at
            if kind == _CHECKSUM or (before is not None and extend(before, data[span[0] : span[1]]) == checksum):
                yield kind, span
            before, at = checksum, end
            continue
        found = _FRAME.search(data, at + 1, written)
        if found is None:
            return
        before, at, budget = None, found.start(), budget - 64


def _record(data: bytes, at: int) -> tuple[int, int, Span, int] | None:
    """Parse the record at that offset into kind, checksum, data span and next offset, or return None."""
    head = int.from_bytes(data[at : at + 8], "little")
    length, padding = head & (1 << 56) - 1, (head >> 56) & 7
    if at % 8 or not length or (length + padding) % 8 or at + 8 + length > len(data):
        return None
    try:
        message = parse_message(data, (at + 8, at + 8 + length))
        return number(message, 1), number(message, 2) & 0xFFFFFFFF, part(message, 3), at + 8 + length + padding
    except Malformed:
        return None


def _request(data: bytes, span: Span, base: int) -> Request | None:
    """Parse an InternalRaftRequest; return None if it affects no object, lease or alarm.

    Field 2 marks a request of the old API, which Kubernetes does not use.
    """
    message = parse_message(data, span)
    if 2 in message:
        return None
    if kind := next((each for each in (4, 5, 6) if each in message), 0):
        return _change(kind - 2, data, part(message, kind), base, 0)
    kind = next((each for each in (8, 9, 10) if each in message), 0)
    own = parse_message(data, part(message, kind))
    if kind == 10:
        return Alarm((number(own, 2), number(own, 3)), number(own, 1) == 1) if number(own, 1) else None
    return Lease(number(own, 2), number(own, 1)) if kind == 8 else Lease(number(own, 1), None) if kind == 9 else None


def _change(kind: int, data: bytes, span: Span, base: int, depth: int) -> Request:
    """Parse a put, delete or transaction. kind is its field number in the message RequestOp."""
    if kind == 4:
        return _txn(data, span, base, depth) if depth < _DEEPEST else Unknown()
    message = parse_message(data, span)
    key, (begin, end) = data[slice(*part(message, 1))], part(message, 2)
    if kind == 3:
        return Delete(key, data[begin:end])
    if number(message, 5) or number(message, 6):  # it keeps the value or the lease
        return Unknown()
    return Put(key, Value(base + begin, end - begin, zlib.crc32(memoryview(data)[begin:end])), number(message, 3))


def _txn(data: bytes, span: Span, base: int, depth: int) -> Request:
    """Parse a transaction; return Unknown if its changes depend on an unsupported comparison."""
    compares, lists = list[Compare | None](), {2: list[Request](), 3: list[Request]()}
    for place, value, __ in fields(data, span):
        message = parse_message(data, part({0: value}, 0))
        if place == 1:
            target = number(message, 2)
            is_plain = not number(message, 1) and target <= 2 and 64 not in message
            compares.append(
                Compare(data[slice(*part(message, 3))], target, number(message, 4 + target)) if is_plain else None
            )
        elif place in lists:
            lists[place] += [
                _change(kind, data, part(message, kind), base, depth + 1) for kind in (2, 3, 4) if kind in message
            ]
    if None in compares and (lists[2] or lists[3]):
        return Unknown()
    return Txn(tuple(each for each in compares if each is not None), tuple(lists[2]), tuple(lists[3]))
