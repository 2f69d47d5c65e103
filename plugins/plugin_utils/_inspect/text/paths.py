"""Compare the paths of a node. Pure."""

from __future__ import annotations

from functools import lru_cache
from pathlib import PurePosixPath

__all__ = ["is_below", "is_inside"]


@lru_cache(maxsize=1 << 14)
def is_below(path: str, top: str) -> bool:
    """Tell whether the path is that directory, or lies in it. Nothing lies in a directory without a name."""
    return bool(top) and PurePosixPath(path).is_relative_to(top)


def is_inside(path: str, top: str) -> bool:
    """Tell whether the path lies in that directory, and is not the directory itself."""
    return path != top and is_below(path, top)
