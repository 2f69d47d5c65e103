"""Finds and reads the files of sh."""

from __future__ import annotations

from functools import cache
from pathlib import Path

__all__ = ["of_probe", "of_step", "read_script"]

_TOP = Path(__file__).parents[1]


def of_step(name: str) -> Path:
    """A script of a repair, a shared file, or a section of the probe whose functions a repair uses."""
    return _first(name, "_scripts", "_sh", "_look")


def of_probe(name: str) -> Path:
    """A file of the probe, or a shared one."""
    return _first(name, "_look", "_sh")


def _first(name: str, *folders: str) -> Path:
    paths = [_TOP / folder / name for folder in folders]
    return next((path for path in paths if path.exists()), paths[0])


@cache
def read_script(path: Path) -> str:
    """A file of sh as it is sent: without its comments, which are a quarter of it."""
    lines = path.read_text(encoding="utf-8").splitlines()
    return "\n".join(line for line in lines if not line.lstrip().startswith("#"))
