"""Whether a time service keeps the controller's clock right."""

from __future__ import annotations

import ctypes
import sys

__all__ = ["is_synchronized"]

_TIME_ERROR = 5  # the state of a clock that no time service has confirmed for hours
_TIMEX = 512  # bytes; more than struct timex has on any architecture


def is_synchronized() -> bool:
    """Ask the kernel, as timedatectl does, so that it also works in a container. Other systems than Linux say no."""
    adjtimex = getattr(ctypes.CDLL(None), "adjtimex", None) if sys.platform == "linux" else None
    # With all fields zero, the call only reads.
    return adjtimex is not None and 0 <= int(adjtimex(ctypes.create_string_buffer(_TIMEX))) < _TIME_ERROR
