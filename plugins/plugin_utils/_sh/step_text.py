"""Puts the text together that a node runs for one part of a repair."""

from __future__ import annotations

import shlex
from collections.abc import Mapping
from typing import Any

from .arguments import declared
from .files import read_script, script_path, script_paths

__all__ = ["SHARED", "assignments", "joined", "runtime_files", "unguarded"]

# Every script gets these files.
SHARED = ("lib.sh", "waiting.sh", "redact.sh", "process.sh", "kubeconfig.sh", "configs.sh", "unit_log.sh")


def assignments(args: Mapping[str, Any]) -> list[str]:
    """As KR_ARG_<NAME>. A list has one entry per line, and false is empty."""
    return [f"KR_ARG_{key.upper()}={shlex.quote(_flat(value))}" for key, value in args.items()]


def joined(scripts: str, head: list[str], runtime: str = "") -> str:
    """The shared functions, and the scripts as one function that watchdog.sh runs with a time limit.

    runtime: that of the node, for scripts that have this argument.
    """
    body = _texts(*_needed(scripts, runtime))
    step = ["kr_step() {", "kr_find_programs", *body, "echo @done", "}"]
    return "\n".join([*head, *_texts(*SHARED), *step, *_texts("watchdog.sh")])


def unguarded(scripts: str, head: list[str], runtime: str = "") -> str:
    """The same without the watchdog, which only passes on text: for scripts that only read, and print binary data."""
    return "\n".join([*head, *_texts(*SHARED), "kr_find_programs", *_texts(*_needed(scripts, runtime))])


def runtime_files(runtime: str) -> tuple[str, ...]:
    """The functions kr_rt_… for that container runtime: see runtime/other.sh."""
    own = f"runtime/{runtime}.sh"
    return "crictl.sh", own if own in script_paths() else "runtime/other.sh"


def _needed(scripts: str, runtime: str) -> tuple[str, ...]:
    names = scripts.split()
    is_used = any("runtime" in group for name in names for group in declared(name))
    return (*(runtime_files(runtime) if is_used else ()), *names)


def _texts(*names: str) -> list[str]:
    return [read_script(script_path(name)) for name in names]


def _flat(value: Any) -> str:
    if isinstance(value, list | tuple):
        return "\n".join(str(v) for v in value)
    if isinstance(value, bool):
        return "true" if value else ""
    return "" if value is None else str(value)
