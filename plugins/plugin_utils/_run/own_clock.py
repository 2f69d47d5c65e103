"""The controller's clock: which kernel has it, and whether a time service keeps it right."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

__all__ = ["boot_id", "is_synchronized"]

# With all fields zero, adjtimex only reads. 512 bytes are more than struct timex has on any architecture.
_ASK = "import ctypes; print(ctypes.CDLL(None).adjtimex(ctypes.create_string_buffer(512)))"
_SYNCHRONIZED = ("0", "1", "2", "3", "4")  # 5 is a clock that no time service has confirmed for hours


def boot_id() -> str:
    """Return the ID of this boot of the kernel, or "" on another system than Linux, which cannot be a node."""
    try:
        return Path("/proc/sys/kernel/random/boot_id").read_text(encoding="ascii").strip()
    except OSError:
        return ""


def is_synchronized() -> bool:
    """Ask the kernel, as timedatectl does, so that it also works in a container. Without an answer, say no.

    Another process asks: in a hardened systemd unit, the call kills its caller.
    """
    try:
        done = subprocess.run([sys.executable, "-ISc", _ASK], capture_output=True, text=True, timeout=20, check=False)
    except (OSError, subprocess.TimeoutExpired):
        return False
    return done.stdout.strip() in _SYNCHRONIZED
