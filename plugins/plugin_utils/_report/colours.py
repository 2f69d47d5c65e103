"""The colour that Ansible's own output has for a line of this kind."""

from __future__ import annotations

import os

from ansible import constants as C

from .terminal import Tone

__all__ = ["colour_of"]


def colour_of(tone: Tone) -> str | None:
    """Return Ansible's colour for a tone, or None. Honours any NO_COLOR: Ansible ignores a non-boolean one."""
    if os.environ.get("NO_COLOR") and not C.ANSIBLE_FORCE_COLOR:
        return None
    colours = {"critical": C.COLOR_ERROR, "warning": C.COLOR_WARN, "healthy": C.COLOR_OK, "command": C.COLOR_SKIP}
    return colours.get(tone)
