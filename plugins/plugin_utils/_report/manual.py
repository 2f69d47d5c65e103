"""Where the pages of the manual are on this machine."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

__all__ = ["see"]

_COLLECTION = Path(__file__).resolve().parents[3]


def see(refs: Iterable[str]) -> str:
    """Return "see PATH and PATH" for these manual pages, with paths that work from the current directory."""
    here = Path.cwd()
    folder = _COLLECTION.relative_to(here) if _COLLECTION.is_relative_to(here) else _COLLECTION
    return "see " + " and ".join(str(folder / ref) for ref in refs)
