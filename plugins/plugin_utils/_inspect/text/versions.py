"""Read the versions of programs and of image tags. Pure."""

from __future__ import annotations

import re

__all__ = ["numbers_of"]


def numbers_of(version: str) -> tuple[int, ...]:
    """Return the numbers of a version without its suffix: (3, 5, 21) for v3.5.21-0, and () for any other text."""
    found = re.match(r"v?(\d+(?:\.\d+)+)", version)
    return tuple(map(int, found[1].split("."))) if found else ()
