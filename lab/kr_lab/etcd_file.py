"""Reads a bucket from etcd's database file (bbolt), without an etcd."""

from __future__ import annotations

import struct
from collections.abc import Iterator

__all__ = ["bucket"]

_HEADER = 16  # of a page, and of a bucket; an element is as long
_BRANCH = 0x01


def bucket(database: bytes, name: str) -> dict[bytes, bytes]:
    """Return the keys and values of a bucket at the top level, as of the last transaction."""
    (size,) = struct.unpack_from("<I", database, _HEADER + 8)
    # Each of the two meta pages has the root page, and then the number of its transaction.
    metas = [struct.unpack_from("<Q24xQ", database, start + _HEADER + 16) for start in (0, size)]
    root, _ = max(metas, key=lambda meta: meta[1])
    value = dict(_entries(database, root * size, size)).get(name.encode())
    if value is None:
        return {}
    (page,) = struct.unpack_from("<Q", value)
    if page:
        return dict(_entries(database, page * size, size))
    return dict(_entries(value, _HEADER, size))  # a small bucket holds its only page itself


def _entries(data: bytes, start: int, size: int) -> Iterator[tuple[bytes, bytes]]:
    flags, count = struct.unpack_from("<HH", data, start + 8)
    for element in range(start + _HEADER, start + _HEADER * (count + 1), _HEADER):
        if flags & _BRANCH:
            (child,) = struct.unpack_from("<Q", data, element + 8)
            yield from _entries(data, child * size, size)
        else:
            offset, key_length, value_length = struct.unpack_from("<III", data, element + 4)
            middle = element + offset + key_length
            yield data[element + offset : middle], data[middle : middle + value_length]
