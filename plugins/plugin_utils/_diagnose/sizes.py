"""Sizes and counts for people. Pure."""

from __future__ import annotations

from collections.abc import Sized

__all__ = ["counted", "human"]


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
