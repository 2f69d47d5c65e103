"""Write a file on the control machine that only its owner can read: what it quotes of nodes may hold a secret."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import BinaryIO

from .._backup.directory import remove_abandoned

__all__ = ["private_file"]


@contextmanager
def private_file(path: Path) -> Iterator[BinaryIO]:
    """Yield a new file of mode 600, which then replaces `path` atomically. After an error, nothing of it stays."""
    path.parent.mkdir(parents=True, exist_ok=True)
    remove_abandoned(path.parent)
    descriptor, name = tempfile.mkstemp(dir=path.parent, prefix=".kuberevive-", suffix=".part")
    try:
        with os.fdopen(descriptor, "wb") as file:
            yield file
        Path(name).replace(path)
    finally:
        Path(name).unlink(missing_ok=True)
