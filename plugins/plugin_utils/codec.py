"""Convert frozen dataclasses to JSON values and back, guided by their type hints."""

from __future__ import annotations

import dataclasses
import json
import types
import typing
from collections.abc import Callable
from datetime import datetime
from functools import cache
from typing import Any, TypeVar

__all__ = ["INTERNAL", "for_yaml", "from_plain", "to_plain"]

T = TypeVar("T")
# The metadata of a field that only decisions read: to_plain leaves the field out of reports and stored data.
INTERNAL = {"internal": True}


def to_plain(value: Any) -> Any:
    """Convert a value to plain dicts, lists, strings, numbers, booleans and None."""
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {f.name: to_plain(getattr(value, f.name)) for f in dataclasses.fields(value) if f.metadata != INTERNAL}
    if isinstance(value, datetime):
        return value.isoformat()
    if isinstance(value, dict):
        return {str(k): to_plain(v) for k, v in value.items()}
    if isinstance(value, list | tuple | set | frozenset):
        return [to_plain(v) for v in value]
    return value


def for_yaml(value: Any) -> Any:
    """Convert a value like to_plain, and also replace subclasses with built-in types.

    PyYAML rejects the string subclasses of ansible-core before 2.19, which even str() returns unchanged.
    """
    return json.loads(json.dumps(to_plain(value)))


def from_plain(kind: type[T], data: dict[str, Any]) -> T:
    """Rebuild a dataclass from plain data. Raise TypeError or KeyError if the data has another shape."""
    result: T = _reader(typing.cast(Any, kind))(data)
    return result


@cache
def _reader(kind: Any) -> Callable[[Any], Any]:
    """Return a function that converts plain data to this type. Cached, so that hints are read once per type."""
    origin, args = typing.get_origin(kind), typing.get_args(kind)
    if origin in (typing.Union, types.UnionType):
        return _reader(next(a for a in args if a is not type(None)))
    if origin is tuple:
        item = _reader(args[0])
        return lambda data: None if data is None else tuple(data if item is _as_it_is else map(item, data))
    if origin is dict:
        entry = _reader(args[1])
        return lambda data: None if data is None else {key: entry(value) for key, value in data.items()}
    if isinstance(kind, TypeVar):  # the arguments of a step
        return _reader(dict[str, Any])
    if dataclasses.is_dataclass(kind):
        return _reader_of_fields(kind)
    if kind is datetime:
        return lambda data: None if data is None else datetime.fromisoformat(data)
    return _as_it_is


def _as_it_is(data: Any) -> Any:
    return data


def _reader_of_fields(kind: Any) -> Callable[[Any], Any]:
    """Return a function that builds this dataclass from a dict.

    If all fields are present, the function bypasses __init__, which takes most of the time for a frozen dataclass.
    """
    hints = typing.get_type_hints(kind)
    names = {f.name for f in dataclasses.fields(kind)}
    readers = {name: reader for name in names if (reader := _reader(hints[name])) is not _as_it_is}

    def read(data: Any) -> Any:
        if data is None:
            return None
        made = dict(data)
        for name, reader in readers.items():
            if name in made:
                made[name] = reader(made[name])
        if made.keys() != names:
            return kind(**made)
        whole = object.__new__(kind)
        whole.__dict__.update(made)
        return whole

    return read
