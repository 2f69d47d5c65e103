"""Reads the arguments that scripts declare. Without this check, a misspelt argument would just be empty in sh.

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
    """A script's arguments. Callers must pass the required ones, even if empty; only some uses need the others."""

    required: frozenset[str]
    optional: frozenset[str]


@cache
def declared(script: str) -> Declared:
    """Return the arguments in a script's Requires and Optional comments."""
    text = script_path(script).read_text(encoding="utf-8")
    lists = (re.findall(rf"^# {word}: (.*)$", text, re.MULTILINE) for word in ("Requires", "Optional"))
    return Declared(*(frozenset(" ".join(lines).split()) for lines in lists))


def lacking(scripts: str, given: Collection[str]) -> str:
    """Return a message that names each script's missing required arguments, or an empty string."""
    found = ((script, sorted(declared(script).required - set(given))) for script in scripts.split())
    return "; ".join(f"{script} lacks {', '.join(names)}" for script, names in found if names)
