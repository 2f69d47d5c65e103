"""Checks a task's options with Ansible's validator. The module's documentation is the argument specification.

The messages are our own, because Ansible's messages quote the value, which may be a secret.
"""

from __future__ import annotations

import importlib
from contextlib import suppress
from difflib import get_close_matches
from functools import cache
from typing import Any

import yaml
from ansible.errors import AnsibleActionFail
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from .variables import READERS, VARIABLES, listed

__all__ = ["check_options", "documented_options"]

_PLUGINS = "ansible_collections.kuberevive.cluster.plugins"
_SPEC_KEYS = ("type", "elements", "choices", "required")
# The types to which text is converted, and their names in a message. Paths stay as given: Ansible would expand $NAME.
_CONVERTED = {
    "bool": "true or false",
    "int": "a whole number",
    "float": "a number",
    "list": "a list",
    "dict": "a dictionary",
}


def check_options(module: str, given: dict[str, Any]) -> None:
    """Fail the task for an unknown, missing or invalid option, and convert text in `given` to the documented type.

    Call this before anything is done. The action supplies the defaults, and decides what an empty value means.
    """
    _check_names(module, given)
    for name, option in documented_options(module).items():
        if name in given and not given[name]:
            continue
        variable = f"kuberevive_{module}_{name}"
        values = {name: _normalized(option["type"], given[name], variable)} if name in given else {}
        spec = {key: option[key] for key in _SPEC_KEYS if key in option}
        result = ArgumentSpecValidator({name: spec}).validate(values)
        if result.error_messages:
            problem = f"must be {_expected(option, values[name])}" if values else "is required"
            raise AnsibleActionFail(f"{module}: the option {name} {problem}")
        if isinstance(given.get(name), str) and option["type"] in _CONVERTED:
            given[name] = result.validated_parameters[name]


def _check_names(module: str, given: dict[str, Any]) -> None:
    """Fail the task for an unknown option, and say what to use instead."""
    known = documented_options(module)
    if unknown := sorted(str(name) for name in given if name not in known):
        nearest = get_close_matches(unknown[0], known, n=1)
        hint = f" (did you mean {nearest[0]}?)" if nearest else ""
        options = f"the options are {', '.join(sorted(known))}" if known else "it has no options"
        raise AnsibleActionFail(f"{module} has no option {', '.join(unknown)}{hint}; {options}")


def _normalized(kind: str, value: object, variable: str) -> object:
    """Rewrite the spellings that the modules accept and Ansible does not, such as the list "a b" or the int 7.0.

    A number may have a unit if the variable of the same name may, such as kuberevive_backup_keep_days.
    """
    with suppress(ValueError, OverflowError):
        if kind == "list":
            return [each for each in listed(value) if each]
        if kind == "bool":
            return READERS["bool"](value)
        if kind == "int":
            return int(value) if isinstance(value, float) else READERS[VARIABLES.get(variable, "count")](value)
    return value


def _expected(option: dict[str, Any], value: object) -> str:
    """Describe the option's valid values. Quote the given value only if it is a misspelt choice."""
    if not (choices := option.get("choices")):
        return _CONVERTED.get(option["type"], "text")
    words = map(str, value if isinstance(value, list) else [value])
    misspelt = [word for word in words if word not in choices and get_close_matches(word, choices)]
    return f"one of {', '.join(choices)}" + (f", not {misspelt[0]!r}" if misspelt else "")


@cache
def documented_options(module: str) -> dict[str, dict[str, Any]]:
    """Map the name of each option of the module and its fragments to the option's documentation."""
    own = _load(importlib.import_module(f"{_PLUGINS}.modules.{module}").DOCUMENTATION)
    options = dict(own.get("options") or {})
    for name in own.get("extends_documentation_fragment", ()):
        fragment = importlib.import_module(f"{_PLUGINS}.doc_fragments.{name.rpartition('.')[2]}").ModuleDocFragment
        options |= _load(fragment.DOCUMENTATION).get("options") or {}
    return options


def _load(text: str) -> Any:
    """Parse YAML with the C parser if possible, because each task parses it again in its own process."""
    return yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))
