"""The conventions by which the primary of a replicated database, and its other servers, are known."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

__all__ = ["family_of", "primaries_among"]

_PRIMARY = ("primary", "master", "leader")


def primaries_among(label_values: Mapping[str, Iterable[str]]) -> set[str]:
    """Return the names of the pods whose labels call them the server that takes the writes.

    Each operator has its own key for that. A value that all servers have, such as the branch "master", is no role.
    """
    counts = {name: sum(value.lower() in _PRIMARY for value in values) for name, values in label_values.items()}
    families: dict[str, list[int]] = {}
    for name, count in counts.items():
        families.setdefault(family_of(name) or name, []).append(count)
    shared = {family: min(own) for family, own in families.items() if len(own) > 1}
    return {name for name, count in counts.items() if count > shared.get(family_of(name), 0)}


def family_of(name: str) -> str:
    """Return a pod's name without its number, or "" if it has none. The servers of one database share that."""
    family, __, number = name.rpartition("-")
    return family if number.isdecimal() else ""
