"""Reads and writes the index and the receipt. Nothing in them is trusted before it was checked here."""

from __future__ import annotations

import dataclasses
import json
import posixpath
import re
import types
import typing
from datetime import datetime
from typing import Any, TypeVar

from .._inspect.backup import FORMAT, SNAPSHOT, Index, Machine, Receipt
from .._inspect.text.paths import is_inside
from ..codec import to_plain
from .errors import BackupError

__all__ = ["as_json", "index_of", "is_plain_path", "receipt_of"]

T = TypeVar("T")
_MODE = re.compile(r"[01]?[0-7]{1,3}")  # never setuid or setgid
_OWNER = re.compile(r"\w[\w.@-]*:\w[\w.@-]*", re.ASCII)
_UNIT = re.compile(r"\w[\w.@-]*", re.ASCII)
_IMAGE = re.compile(r"images/[0-9]+\.tar")


def as_json(value: Index | Receipt) -> bytes:
    """Serialize an index or receipt for storage."""
    return json.dumps(to_plain(value), indent=1, sort_keys=True).encode() + b"\n"


def index_of(text: bytes, name: str) -> Index:
    """Parse and validate the index of the archive `name`. Raise BackupError if it is unreadable, too new or unsafe."""
    try:
        data = json.loads(text)
        if data["format"] > FORMAT:
            raise BackupError(
                f"{name} has format {data['format']}, and this Kuberevive reads up to format {FORMAT}: "
                "use a newer version"
            )
        index = _read(Index, data)
    except (ValueError, TypeError, KeyError, RecursionError):
        raise BackupError(f"{name} is no backup of Kuberevive: its index cannot be read") from None
    wrong = [each for machine in index.machines for each in _unsafe(machine)]
    wrong += [each.name for each in index.images if not _IMAGE.fullmatch(each.name) or each.image.startswith("-")]
    wrong += [index.snapshot.name] if index.snapshot.name != SNAPSHOT else []
    if wrong:
        raise BackupError(
            f"{name} is not used, because a path leaves its directory or is not valid: {wrong[0][:200]!r}"
        )
    return index


def receipt_of(text: bytes) -> Receipt | None:
    """Parse a receipt. Return None if it is unreadable or has a newer format."""
    try:
        receipt = _read(Receipt, json.loads(text))
    except (ValueError, TypeError, RecursionError):
        return None
    return receipt if receipt.format <= FORMAT else None


def is_plain_path(path: str) -> bool:
    """Return whether the path is absolute, normalized and printable."""
    return (
        path.startswith("/") and not path.startswith("//") and posixpath.normpath(path) == path and path.isprintable()
    )


def _unsafe(machine: Machine) -> list[str]:
    """Return the machine's paths, names and addresses that are invalid or unsafe to restore."""
    links = [each.path for each in machine.entries if each.kind == "link"]
    there = {each.path for each in machine.entries if each.kind != "link"}
    found = [
        each.path
        for each in machine.entries
        if not (is_plain_path(each.path) and _MODE.fullmatch(each.mode) and _OWNER.fullmatch(each.owner))
        or each.kind not in ("file", "link", "directory")
        or any(is_inside(each.path, link) for link in links)
        or (each.kind == "link" and not (each.target.isprintable() and machine.resolved(each.path) in there))
    ]
    places = (machine.held_dir, machine.manifests_dir, *machine.stateful, *machine.programs, *machine.units)
    found += [
        each for each in (*places, machine.runtime_unit) if each and not (is_plain_path(each) or _UNIT.fullmatch(each))
    ]
    return found + [" ".join(each) for each in machine.addresses if len(each) != 2]


def _read(kind: type[T], value: Any) -> T:
    """Convert parsed JSON as _typed does, with a return type that the type checker knows."""
    found: T = _typed(kind, value)
    return found


def _typed(kind: Any, value: Any) -> Any:
    """Convert parsed JSON to the type `kind`, or raise TypeError or ValueError.

    Unlike codec.from_plain, this checks every type and ignores the fields of later releases.
    """
    origin, args = typing.get_origin(kind), typing.get_args(kind)
    if origin is types.UnionType:
        return None if value is None else _typed(args[0], value)
    if origin is tuple:
        return tuple(_typed(args[0], each) for each in _typed(list, value))
    if origin is dict:
        return {key: _typed(args[1], each) for key, each in _typed(dict, value).items()}
    if kind is datetime:
        moment = datetime.fromisoformat(value)
        if moment.tzinfo is None:
            raise ValueError("a time without a zone")
        return moment
    if isinstance(kind, type) and dataclasses.is_dataclass(kind):
        hints = _HINTS.get(kind) or _HINTS.setdefault(kind, typing.get_type_hints(kind))
        return kind(**{name: _typed(hints[name], each) for name, each in _typed(dict, value).items() if name in hints})
    if not isinstance(value, kind):
        raise TypeError(f"not of type {kind}")
    return value


_HINTS: dict[type, dict[str, Any]] = {}
