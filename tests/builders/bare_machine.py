"""Hides the programs that a fresh machine lacks, so that a test only finds those that it has declared.

A shorter PATH would not do: the scripts of a node add the usual directories to it again.
"""

from __future__ import annotations

import ctypes
import os
import subprocess
from collections.abc import Iterable
from functools import cache
from pathlib import Path

__all__ = ["BareMachine"]

_CLONE_NEWNS = 0x20000
_DIRECTORIES = ("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin")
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
    return {*_ALTERNATIVES, *_programs_of(packages)}


def _programs_of(packages: Iterable[str]) -> set[str]:
    files = map(Path, _output("dpkg-query", "-L", *packages).splitlines())
    return {file.name for file in files if file.parent.name in ("bin", "sbin")}


@cache
def _with_its_package(name: str) -> set[str]:
    """Return the program and those that are installed with it: whoever has kill has pgrep."""
    found = subprocess.run(["dpkg-query", "-S", f"*bin/{name}"], capture_output=True, text=True, check=False).stdout
    packages = [line.partition(": ")[0] for line in found.splitlines() if not line.startswith("diversion")]
    return {name, *(_programs_of(packages) if packages else ())}


class BareMachine:
    """Gives this process and its children their own view of the directories with programs. Needs root on Debian."""

    def __init__(self) -> None:
        usual = _usual_programs()
        # Follow the links now: iptables, for example, leads through /etc/alternatives to a program of another name.
        programs = (program for directory in _DIRECTORIES for program in Path(directory).iterdir())
        self._targets = {program: _below_scratch(program.resolve()) for program in programs}
        self._shown: list[Path] = []
        if ctypes.CDLL(None, use_errno=True).unshare(_CLONE_NEWNS):
            raise OSError(ctypes.get_errno(), "cannot make a mount namespace")
        _output("mount", "--make-rprivate", "/")
        _output("mount", "-t", "tmpfs", "-o", "mode=755", "programs", _SCRATCH)
        (_SCRATCH / "usr").mkdir()
        _output("mount", "--bind", "-o", "ro", "/usr", _SCRATCH / "usr")
        for directory in _DIRECTORIES:
            _stand_in(Path(directory)).mkdir(parents=True)
        self._link(usual)
        self._whole_path = os.environ["PATH"]
        self._is_hiding = False

    def show_only(self, names: Iterable[str]) -> None:
        """Make these programs and their packages appear beside the usual ones, and hide those of the last call."""
        if not self._is_hiding:
            for directory in _DIRECTORIES:
                _output("mount", "--bind", _stand_in(Path(directory)), directory)
            os.environ["PATH"] = ":".join(_DIRECTORIES)
            self._is_hiding = True
        for link in self._shown:
            link.unlink()
        self._shown = self._link({program for name in names for program in _with_its_package(name)})

    def show_all(self) -> None:
        """Bring back all programs of the machine."""
        if self._is_hiding:
            _output("umount", "--lazy", *_DIRECTORIES)
            os.environ["PATH"] = self._whole_path
            self._is_hiding = False

    def _link(self, names: Iterable[str]) -> list[Path]:
        """Link the installed programs of these names that are still hidden, and return the new links."""
        links = []
        for program in (Path(directory, name) for name in names for directory in _DIRECTORIES):
            if program in self._targets and not _stand_in(program).is_symlink():
                _stand_in(program).symlink_to(self._targets[program])
                links.append(_stand_in(program))
        return links


def _stand_in(path: Path) -> Path:
    return _SCRATCH / "bare" / path.relative_to("/")


def _below_scratch(path: Path) -> Path:
    return _SCRATCH / path.relative_to("/") if path.is_relative_to("/usr") else path
