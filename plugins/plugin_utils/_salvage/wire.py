"""The protobuf wire format, as far as etcd and Kubernetes use it. Values are large, so spans stand in for copies."""

from __future__ import annotations

from collections.abc import Iterator

__all__ = ["Malformed", "Span", "coded", "fields", "number", "parse_message", "part", "replaced"]

Span = tuple[int, int]  # start and end in the data


class Malformed(ValueError):
    """The bytes are no such message."""


def _varint(data: bytes, at: int, end: int) -> tuple[int, int]:
    """Decode the varint at `at`, and return its value and the offset after it."""
    value = shift = 0
    while at < end and shift < 70:
        byte = data[at]
        value |= (byte & 127) << shift
        at += 1
        if byte < 128:
            return value & 0xFFFFFFFFFFFFFFFF, at
        shift += 7
    raise Malformed


def fields(data: bytes, span: Span) -> Iterator[tuple[int, int | Span, int]]:
    """Yield the number, the value or span, and the end offset of each field. Raises Malformed."""
    at, end = span
    while at < end:
        tag, at = _varint(data, at, end)
        if tag < 8 or tag & 7 not in (0, 2):
            raise Malformed
        value, at = _varint(data, at, end)
        if tag & 7 == 0:
            yield tag >> 3, value, at
            continue
        at += value
        if at > end:
            raise Malformed
        yield tag >> 3, (at - value, at), at


def parse_message(data: bytes, span: Span) -> dict[int, int | Span]:
    """Parse a message into its fields by number. Of a repeated field, only the last value is kept."""
    return {field: value for field, value, __ in fields(data, span)}


def number(message: dict[int, int | Span], field: int) -> int:
    """Return an integer field, or 0 if it is absent. Raises Malformed."""
    value = message.get(field, 0)
    if isinstance(value, tuple):
        raise Malformed
    return value


def part(message: dict[int, int | Span], field: int) -> Span:
    """Return the span of a bytes or message field, empty if it is absent. Raises Malformed."""
    value = message.get(field, (0, 0))
    if not isinstance(value, tuple):
        raise Malformed
    return value


def coded(field: int, value: int | bytes) -> bytes:
    """Encode one field with its tag."""
    if isinstance(value, int):
        return _coded(field << 3) + _coded(value)
    return _coded(field << 3 | 2) + _coded(len(value)) + value


def _coded(value: int) -> bytes:
    """Encode a number as a varint."""
    digits = bytearray()
    while value > 127:
        digits.append(value & 127 | 128)
        value >>= 7
    return bytes((*digits, value))


def replaced(data: bytes, path: tuple[int, ...], change: dict[bytes, bytes | None]) -> bytes:
    """Replace values of the nested field at that path as change maps them; None removes one. All other bytes stay."""
    parts, begin = [], 0
    for field, value, end in fields(data, (0, len(data))):
        old = data[value[0] : value[1]] if field == path[0] and isinstance(value, tuple) else None
        new = None if old is None else replaced(old, path[1:], change) if path[1:] else change.get(old, old)
        parts.append(data[begin:end] if new == old else b"" if new is None else coded(field, new))
        begin = end
    return b"".join(parts)
