"""How a report names the pages of the manual, and where they are on this machine."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

__all__ = ["see", "where_is_manual"]

_COLLECTION = Path(__file__).resolve().parents[3]


def see(refs: Iterable[str]) -> str:
    """Return "see PAGE and PAGE", with the pages' short paths within the collection."""
    return "see " + " and ".join(refs)


def where_is_manual() -> str:
    """Return the line that says where these paths begin, or "" if they work from the current directory."""
    here, home = Path.cwd(), Path("~").expanduser()
    if here == _COLLECTION:
        return ""
    if _COLLECTION.is_relative_to(here) and here != here.parent:
        return f"Manual: {_COLLECTION.relative_to(here)}/docs"
    is_at_home = _COLLECTION.is_relative_to(home) and home != home.parent
    return f"Manual: {'~' / _COLLECTION.relative_to(home) if is_at_home else _COLLECTION}/docs"
