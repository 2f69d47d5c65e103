"""The variables of another host than the task's own."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

__all__ = ["evaluated", "of_the_play", "raw_variables"]


def raw_variables(task_vars: Mapping[str, Any], hosts: Iterable[str]) -> dict[str, dict[str, Any]]:
    """Return the variables of each host with their templates. Read through hostvars, none could use hostvars itself."""
    known = task_vars.get("hostvars")
    return {host: {**known.raw_get(host), "hostvars": known} for host in hosts} if known is not None else {}


def of_the_play(task_vars: Mapping[str, Any], names: Iterable[str]) -> list[str]:
    """Return those of the names that the task has from its play or role, and not from its host."""
    host = str(task_vars.get("inventory_hostname", ""))
    own = raw_variables(task_vars, [host] if host else []).get(host, {})
    return [name for name in names if name in task_vars and (name not in own or own[name] != task_vars[name])]


def evaluated(templar: Any, variables: Mapping[str, Any], names: Iterable[str]) -> dict[str, Any]:
    """Return the values of those names that the variables have, each evaluated with these variables."""
    present = [name for name in names if name in variables]
    own = templar.copy_with_new_env(available_variables=variables) if present else templar
    return {name: own.template(variables[name]) for name in present}
