"""The shells that a node may have as /bin/sh. The fixture `shell` (tests/unit/conftest.py) yields each in turn."""

from __future__ import annotations

__all__ = ["SHELLS", "UUTILS"]

SHELLS = {"dash": ["dash"], "bash": ["bash", "--posix"], "busybox": ["busybox", "sh"]}
# The fixture's fourth variant is dash with these programs as coreutils. tests/setup-uutils.sh installs them.
UUTILS = "/opt/kuberevive-uutils/programs"
