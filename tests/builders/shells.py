"""The shells that a node may have as /bin/sh. The fixture `shell` (tests/unit/conftest.py) yields each in turn."""

from __future__ import annotations

__all__ = ["SHELLS"]

SHELLS = {"dash": ["dash"], "bash": ["bash", "--posix"], "busybox": ["busybox", "sh"]}
