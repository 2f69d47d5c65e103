"""Sizes, counts and groups for people. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Sized
from typing import TypeVar

__all__ = ["counted", "grouped", "human"]

K = TypeVar("K")
V = TypeVar("V")


def grouped(pairs: Iterable[tuple[K, V]]) -> dict[K, list[V]]:
    """Collect the values of (key, value) pairs by key, in order of first appearance."""
    groups: dict[K, list[V]] = {}
    for key, value in pairs:
        groups.setdefault(key, []).append(value)
    return groups


def human(size: float) -> str:
    """Format a number of bytes as B, KiB, MiB or GiB."""
    for unit in ("B", "KiB", "MiB"):
        if abs(size) < 1024:
            return f"{size:.0f} {unit}"
        size /= 1024
    return f"{size:.1f} GiB"


def counted(things: Sized, one: str, several: str = "") -> str:
    """Return a count with its noun, such as "2 nodes". Pass `several` if adding "s" does not make the plural."""
    return f"{len(things)} {one if len(things) == 1 else several or f'{one}s'}"
