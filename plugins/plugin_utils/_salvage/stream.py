"""A member's files as one stream. They stay on their node, and are read from the beginning for each pass."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

__all__ = ["Files", "ReadFailed", "Stream", "Unsalvageable", "Value"]


class Unsalvageable(Exception):
    """Nothing can be made of these files; the message says why."""


class ReadFailed(Unsalvageable):
    """This reading failed, but another may succeed: an etcd that starts meanwhile rewrites and shortens its files."""


class Value(NamedTuple):
    """Where the value of an object lies in the stream. Only that is kept between the passes."""

    at: int
    size: int
    # CRC-32
    checksum: int


class Stream:
    """A forward-only reader, which drops all bytes before the last requested offset."""

    def __init__(self, chunks: Iterator[bytes]) -> None:
        self._chunks, self._buffer, self._start = chunks, bytearray(), 0

    def get(self, at: int, size: int) -> bytes:
        """Return size bytes at that offset, which must not be lower than in an earlier call. Raises ReadFailed."""
        while True:
            past = min(at - self._start, len(self._buffer))
            del self._buffer[:past]
            self._start += past
            if self._start == at and len(self._buffer) >= size:
                with memoryview(self._buffer) as view:
                    return bytes(view[:size])
            chunk = next(self._chunks, None)
            if chunk is None:
                raise ReadFailed("its files could not be read to their end")
            self._buffer += chunk


@dataclass(frozen=True)
class Files:
    """The sizes of a member's files, and `read`, which streams all their bytes to a function once for each call."""

    # bytes
    database: int
    # bytes of each file of the write-ahead log, the oldest first
    logs: Sequence[int]
    read: Callable[[Callable[[Stream], None]], None]
