"""The files of a member, one after the other. They stay on their node, and are read from the beginning for each pass."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

__all__ = ["Files", "Hopeless", "Stream", "Value"]


class Hopeless(Exception):
    """Nothing can be made of these files; the message says why."""


class Value(NamedTuple):
    """Where the value of an object lies in the stream. Only that is kept between the passes."""

    at: int
    size: int
    checksum: int  # CRC-32


class Stream:
    """Keeps in memory only what lies behind the last position that was asked for."""

    def __init__(self, chunks: Iterator[bytes]) -> None:
        self._chunks, self._buffer, self._start = chunks, bytearray(), 0

    def get(self, at: int, size: int) -> bytes:
        """at: never before that of an earlier call."""
        while True:
            past = min(at - self._start, len(self._buffer))
            del self._buffer[:past]
            self._start += past
            if self._start == at and len(self._buffer) >= size:
                with memoryview(self._buffer) as view:
                    return bytes(view[:size])
            chunk = next(self._chunks, None)
            if chunk is None:
                raise Hopeless("its files could not be read to their end")
            self._buffer += chunk


@dataclass(frozen=True)
class Files:
    """read: one pass, which hands all their bytes to a function."""

    database: int  # bytes
    logs: Sequence[int]  # bytes of each file of the write-ahead log, the oldest first
    read: Callable[[Callable[[Stream], None]], None]
