"""Limit the length of text from a node that becomes part of a message."""

from __future__ import annotations

__all__ = ["excerpt"]

_MOST = 1000  # characters: more than any real error message has


def excerpt(text: str, most: int = _MOST) -> str:
    """Cut a text that exceeds `most` characters at a word boundary, and append how much was left out."""
    if len(text) <= most:
        return text
    kept = text[: most + 1].rpartition(" ")[0] or text[:most]
    return f"{kept} (and {len(text) - len(kept)} more characters)"
