"""Parse the section boot_clock."""

from __future__ import annotations

import re

from ..records import Section
from .tables import epoch

__all__ = ["parse"]


def parse(section: Section | str) -> int:
    """Return what the node's clock showed at its boot, or 0. A text is the reason why there is no section."""
    text = "" if isinstance(section, str) else section.text("started")
    shown = re.search(r"(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d)", text)
    return epoch(f"{shown[1]}T{shown[2]}Z") if shown else 0
