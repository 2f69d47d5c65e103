"""Checks the options of a task against the documentation of its module, which is the only list of them.

Ansible's own check (_VALID_ARGS) skips a module without options, and cannot differ between the names of one action.
"""

from __future__ import annotations

import importlib
from collections.abc import Mapping
from difflib import get_close_matches
from functools import cache
from typing import Any

import yaml
from ansible.errors import AnsibleActionFail

from .former_names import PART_OPTIONS

__all__ = ["check_options", "documented_options"]

_PLUGINS = "ansible_collections.kuberevive.cluster.plugins"


def check_options(module: str, given: Mapping[str, Any]) -> None:
    """Fails the task if the module has no such option, or the option no such choice. Call it before anything is done."""
    known = documented_options(module)
    if parts := [name for name in PART_OPTIONS.get(module, ()) if name in given]:
        raise AnsibleActionFail(
            f"{module} no longer has the option {', '.join(parts)}, because its parts cannot be run alone. Nothing was done."
            f" Replace the tasks for its parts with one task of kuberevive.cluster.{module} that has only the option step,"
            " and no delegate_to: it runs the whole repair."
        )
    if unknown := sorted(str(name) for name in given if name not in known):
        nearest = get_close_matches(unknown[0], known, n=1)
        hint = f" (did you mean {nearest[0]}?)" if nearest else ""
        options = f"the options are {', '.join(sorted(known))}" if known else "it has no options"
        raise AnsibleActionFail(f"{module} has no option {', '.join(unknown)}{hint}; {options}")
    for name, value in given.items():
        choices = known[name].get("choices")
        values = value if isinstance(value, list | tuple) else [value]
        if choices and known[name].get("type") == "list" and isinstance(value, str):
            values = value.replace(",", " ").split()
        if choices and (wrong := [each for each in values if each and each not in choices]):
            raise AnsibleActionFail(f"{module}: {name} must be one of {', '.join(choices)}, not {str(wrong[0])!r}")


@cache
def documented_options(module: str) -> dict[str, dict[str, Any]]:
    """By name, with those of its fragments."""
    own = _load(importlib.import_module(f"{_PLUGINS}.modules.{module}").DOCUMENTATION)
    options = dict(own.get("options") or {})
    for name in own.get("extends_documentation_fragment", ()):
        fragment = importlib.import_module(f"{_PLUGINS}.doc_fragments.{name.rpartition('.')[2]}").ModuleDocFragment
        options |= _load(fragment.DOCUMENTATION).get("options") or {}
    return options


def _load(text: str) -> Any:
    """Each task reads it anew, in a process of its own, so the parser in C is worth having."""
    return yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))
