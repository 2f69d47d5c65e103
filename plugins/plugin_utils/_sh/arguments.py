"""The arguments that scripts declare. In sh a misspelt one would just be empty.

A script lists them in comments, in small letters and without KR_ARG_:
    # Requires: manifest held_dir
    # Optional: unit
"""

from __future__ import annotations

import re
from collections.abc import Collection
from functools import cache
from typing import NamedTuple

from .files import script_path

__all__ = ["Declared", "declared", "lacking"]


class Declared(NamedTuple):
    """required: the caller must give them, though they may be empty. optional: only some of its uses need them."""

    required: frozenset[str]
    optional: frozenset[str]


@cache
def declared(script: str) -> Declared:
    """Of one file."""
    text = script_path(script).read_text(encoding="utf-8")
    lists = (re.findall(rf"^# {word}: (.*)$", text, re.MULTILINE) for word in ("Requires", "Optional"))
    return Declared(*(frozenset(" ".join(lines).split()) for lines in lists))


def lacking(scripts: str, given: Collection[str]) -> str:
    """Which of these scripts lacks which arguments; empty: none does."""
    found = ((script, sorted(declared(script).required - set(given))) for script in scripts.split())
    return "; ".join(f"{script} lacks {', '.join(names)}" for script, names in found if names)
