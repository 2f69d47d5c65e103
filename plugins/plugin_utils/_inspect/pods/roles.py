"""The conventions by which the primary of a replicated database, and its other servers, are known."""

from __future__ import annotations

from collections.abc import Iterable

__all__ = ["family_of", "names_a_primary"]

_PRIMARY = ("primary", "master", "leader")


def names_a_primary(label_values: Iterable[str]) -> bool:
    """Tell whether a pod's labels call it the server that takes the writes. Each operator has its own key for that."""
    return any(value.lower() in _PRIMARY for value in label_values)


def family_of(name: str) -> str:
    """Return a pod's name without its number, or "" if it has none. The servers of one database share that."""
    family, __, number = name.rpartition("-")
    return family if number.isdecimal() else ""
