"""One entry for each thing that happens on a node, while the run goes on. Pure."""

from __future__ import annotations

from .._repair.registry import KINDS
from .terminal import Line, Tone, filled, width

__all__ = ["event", "layer_of"]

_MARGIN = 13  # the longest layer, and a space


def layer_of(kind: str) -> str:
    """Return the layer under which a kind of repair is shown, or "" for an unknown kind."""
    if kind in ("config_revert", "manifest_edits"):  # they run in the phase of whichever component they repair
        return "config"
    return KINDS[kind].phase.partition("_")[0] if kind in KINDS else ""


def event(layer: str, host: str, text: str, seconds: float = 0, tone: Tone = "") -> list[Line]:
    """Format a progress message with its layer, host and duration. Layer and host may be empty."""
    took = f" ({seconds:.1f} s)" if seconds >= 1 else ""
    first, rest = (layer.ljust(_MARGIN), " " * (_MARGIN + 2)) if layer else ("", "  ")
    lines = filled(f"{host}: {text}{took}" if host else f"{text}{took}", width(), first, rest)
    return [Line(line, tone) for line in lines]
