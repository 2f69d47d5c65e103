"""Finds and reads the sh files."""

from __future__ import annotations

from functools import cache
from pathlib import Path

__all__ = ["read_script", "script_path", "script_paths"]

_TOP = Path(__file__).parents[1]


@cache
def script_paths() -> dict[str, Path]:
    """Map the name of each sh file to its path. Names are unique, and those of _sh/runtime/ begin with runtime/."""
    runtimes = _TOP / "_sh" / "runtime"
    return {("runtime/" if path.parent == runtimes else "") + path.name: path for path in sorted(_TOP.rglob("*.sh"))}


def script_path(name: str) -> Path:
    """Return the path of the sh file with that name, in whichever folder the file is."""
    return script_paths().get(name) or _TOP / name


@cache
def read_script(path: Path) -> str:
    """Return the text of an sh file without its comment lines, which make up a quarter of its size."""
    lines = path.read_text(encoding="utf-8").splitlines()
    return "\n".join(line for line in lines if not line.lstrip().startswith("#"))
