"""Recognise the error of a container runtime that cannot run one of its own programs. Pure."""

from __future__ import annotations

from typing import NamedTuple

from ..common.failure_rules import search

__all__ = ["BrokenProgram", "broken_program"]

# The start of a program's name -> the packages that contain the program.
_PACKAGES = {
    "runc": "runc or containerd.io",
    "crun": "crun",
    "containerd-shim-runc": "containerd or containerd.io",
    "nvidia-container-runtime": "nvidia-container-toolkit",
}


class BrokenProgram(NamedTuple):
    """What is wrong with a program of the runtime, and what to do."""

    problem: str
    advice: str


def broken_program(error: str) -> BrokenProgram | None:
    """Return the program that the error of a sandbox blames, or None."""
    found = search(error, "runtime_program")
    if found is None:
        return None
    state = "is missing" if found["missing"] else f"cannot be run ({found['why']})"
    package = next((names for start, names in _PACKAGES.items() if found["name"].startswith(start)), "")
    source = f" (from the package {package}, or from another node)" if package else ""
    advice = f"install that program on this node{source}, or correct its name"
    return BrokenProgram(f"the container runtime's program {found['name']} {state}", advice)
