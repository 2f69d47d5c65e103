"""Hides the programs that a fresh machine lacks, so that a test only finds those that it has declared.

A shorter PATH would not do: the scripts of a node add the usual directories to it again.
"""

from __future__ import annotations

import ctypes
import os
import subprocess
from collections.abc import Iterable
from pathlib import Path

__all__ = ["BareMachine"]

_CLONE_NEWNS = 0x20000
_DIRECTORIES = ("usr/local/sbin", "usr/local/bin", "usr/sbin", "usr/bin")
_SCRATCH = Path("/media")  # any directory that no test uses: only this process sees what is mounted there
# Whoever has cloned the repository and typed `make unit` has these, too.
_OF_A_DEVELOPER = ("git", "make", "python3-minimal", "python3.11-minimal")
# The alternatives system makes these links, so no package lists them.
_ALTERNATIVES = ("awk", "which")


def _output(*argv: str | Path) -> str:
    return subprocess.run(argv, capture_output=True, text=True, check=True).stdout


def _usual_programs() -> set[str]:
    """Return the names of the programs that every Debian system has."""
    packages = list(_OF_A_DEVELOPER)
    for line in _output("dpkg-query", "-W", "-f", "${Priority} ${binary:Package}\n").splitlines():
        priority, __, package = line.partition(" ")
        if priority == "required":
            packages.append(package)
    files = map(Path, _output("dpkg-query", "-L", *packages).splitlines())
    return {*_ALTERNATIVES, *(file.name for file in files if file.parent.name in ("bin", "sbin"))}


class BareMachine:
    """Gives this process and its children their own view of the directories with programs. Needs root on Debian."""

    def __init__(self) -> None:
        usual = _usual_programs()
        if ctypes.CDLL(None, use_errno=True).unshare(_CLONE_NEWNS):
            raise OSError(ctypes.get_errno(), "cannot make a mount namespace")
        _output("mount", "--make-rprivate", "/")
        _output("mount", "-t", "tmpfs", "-o", "mode=755", "programs", _SCRATCH)
        self._shown: list[Path] = []
        (_SCRATCH / "usr").mkdir()
        _output("mount", "--bind", "-o", "ro", "/usr", _SCRATCH / "usr")
        for directory in _DIRECTORIES:
            bare = _SCRATCH / "bare" / directory
            bare.mkdir(parents=True)
            for name in usual & set(os.listdir(_SCRATCH / directory)):
                (bare / name).symlink_to(_SCRATCH / directory / name)
            _output("mount", "--bind", bare, f"/{directory}")
        os.environ["PATH"] = ":".join(f"/{directory}" for directory in _DIRECTORIES)

    def show_only(self, names: Iterable[str]) -> None:
        """Make these programs appear beside the usual ones, and hide those of the last call."""
        while self._shown:
            self._shown.pop().unlink()
        for name in names:
            for directory in _DIRECTORIES:
                real, link = _SCRATCH / directory / name, _SCRATCH / "bare" / directory / name
                if os.path.lexists(real) and not os.path.lexists(link):
                    link.symlink_to(real)
                    self._shown.append(link)
