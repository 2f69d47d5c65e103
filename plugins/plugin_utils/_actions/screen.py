"""Print to the operator's screen while a run goes on."""

from __future__ import annotations

from collections.abc import Iterable

from ansible.utils.display import Display

from .._report.colours import colour_of
from .._report.progress import event
from .._report.terminal import Line, Tone

__all__ = ["say", "show"]


def say(text: str, *, layer: str = "", host: str = "", tone: Tone = "") -> None:
    """Print one progress message, wrapped to the width of the screen."""
    show(event(layer, host, text, tone=tone))


def show(lines: Iterable[Line]) -> None:
    """Print each line in the colour of its tone."""
    for line in lines:
        Display().display(line.text, color=colour_of(line.tone))
