"""Whether a time service keeps the controller's clock right."""

from __future__ import annotations

import subprocess
import sys

__all__ = ["is_synchronized"]

# With all fields zero, adjtimex only reads. 512 bytes are more than struct timex has on any architecture.
_ASK = "import ctypes; print(ctypes.CDLL(None).adjtimex(ctypes.create_string_buffer(512)))"
_SYNCHRONIZED = ("0", "1", "2", "3", "4")  # 5 is a clock that no time service has confirmed for hours


def is_synchronized() -> bool:
    """Ask the kernel, as timedatectl does, so that it also works in a container. Without an answer, say no.

    Another process asks: in a hardened systemd unit, the call kills its caller.
    """
    try:
        done = subprocess.run([sys.executable, "-ISc", _ASK], capture_output=True, text=True, timeout=20, check=False)
    except (OSError, subprocess.TimeoutExpired):
        return False
    return done.stdout.strip() in _SYNCHRONIZED
