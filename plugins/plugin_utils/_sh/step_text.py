"""Assembles the script that a node runs for one part of a repair."""

from __future__ import annotations

import shlex
from collections.abc import Mapping
from typing import Any

from .arguments import declared, with_needs
from .files import read_script, script_path, script_paths

__all__ = ["SHARED", "assignments", "joined", "runtime_files", "unguarded"]

# Every script gets these files.
SHARED = (
    *("base.sh", "lib.sh", "room.sh", "waiting.sh", "redact.sh", "process.sh", "kubeconfig.sh", "configs.sh"),
    "unit_log.sh",
)


def assignments(args: Mapping[str, Any]) -> list[str]:
    """Return sh assignments to KR_ARG_<NAME>. A list has one entry per line, and false is empty."""
    return [f"KR_ARG_{key.upper()}={shlex.quote(_flat(value))}" for key, value in args.items()]


def joined(scripts: str, head: list[str], runtime: str = "") -> str:
    """Return one sh program: the shared libraries, and the scripts as a function that watchdog.sh runs.

    runtime is the node's container runtime, for scripts that declare this argument.
    """
    body = _texts(*_needed(scripts, runtime))
    step = ["kr_step() {", "kr_find_programs", *body, "echo @done", "}"]
    return "\n".join([*head, *_texts(*SHARED), *step, *_texts("watchdog.sh")])


def unguarded(scripts: str, head: list[str], runtime: str = "") -> str:
    """Return one sh program without the watchdog, which relays only text: for read-only scripts with binary output."""
    return "\n".join([*head, *_texts(*SHARED), "kr_find_programs", *_texts(*_needed(scripts, runtime))])


def runtime_files(runtime: str) -> tuple[str, ...]:
    """Return the files that define kr_rt_… for a container runtime (see runtime/other.sh)."""
    own = f"runtime/{runtime}.sh"
    return "crictl.sh", own if own in script_paths() else "runtime/other.sh"


def _needed(scripts: str, runtime: str) -> tuple[str, ...]:
    """Return the scripts with those that they need, after the runtime's files if one has the argument runtime."""
    names = with_needs(scripts)
    is_used = any("runtime" in group for name in names for group in declared(name))
    first = runtime_files(runtime) if is_used else ()
    return (*first, *(name for name in names if name not in first))


def _texts(*names: str) -> list[str]:
    return [read_script(script_path(name)) for name in names]


def _flat(value: Any) -> str:
    """Return a value as text for sh: one line per list item, "true" for True, and "" for False and None."""
    if isinstance(value, list | tuple):
        return "\n".join(str(v) for v in value)
    if isinstance(value, bool):
        return "true" if value else ""
    return "" if value is None else str(value)
