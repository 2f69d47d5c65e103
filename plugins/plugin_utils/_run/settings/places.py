"""The settings that name a place on the control machine, and what a relative path in them starts from.

A path in the inventory starts from the inventory's directory, so that it means the same wherever a run is started.
Any other path, as one of -e, starts from the current directory.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ..._backup import keys

__all__ = ["PLACES", "anchored", "inventory_directory", "moved", "starting_from", "unexpanded"]

_RECIPIENTS = "kuberevive_backup_recipients"
PLACES = ("kuberevive_report_dir", "kuberevive_backup", _RECIPIENTS, "kuberevive_backup_key", "kuberevive_kubeconfig")
# The further settings that are a path, here or on a node.
_PATHS = (
    *("kuberevive_etcd_snapshot", "kuberevive_inventory", "kuberevive_known_hosts", "kuberevive_kubelet_config"),
    *("kuberevive_kubelet_kubeconfig", "kuberevive_manifests_dir", "kuberevive_pki_dir"),
)
_TEMPLATE = re.compile(r"\{\{.*?\}\}|\{%.*?%\}", re.DOTALL)
_OF_A_SHELL = re.compile(r"\$(?:[A-Za-z_]\w*|\{\w+\}|\(\w+)")


def anchored(name: str, value: Any, variables: Mapping[str, Any]) -> Any:
    """Return the evaluated value of a variable, with absolute paths in place of the inventory's relative ones."""
    if name not in PLACES or not value or (name != _RECIPIENTS and not _is_relative(value)):
        return value
    directory = inventory_directory(name, variables)
    return starting_from(directory, name, value) if directory else value


def starting_from(directory: str, name: str, value: Any) -> Any:
    """Return the value of one of PLACES with its relative paths made absolute. The recipients become a list."""
    if name == _RECIPIENTS:
        return [each if keys.is_key(each) else _joined(directory, each) for each in keys.items(value, directory)]
    return _joined(directory, value)


def inventory_directory(name: str, variables: Mapping[str, Any]) -> str:
    """Return the inventory's directory if the task has this variable from the inventory, else ""."""
    hosts, host = variables.get("hostvars"), variables.get("inventory_hostname")
    if hosts is None or name not in variables or not variables.get("inventory_dir"):
        return ""
    # Ansible has no public way to the origin of a variable. A host also has those of -e, set_fact and include_vars.
    manager = hosts._variable_manager
    others = (manager.extra_vars, manager._nonpersistent_fact_cache.get(host, ()), manager._vars_cache.get(host, ()))
    if any(name in each for each in others):
        return ""
    own = hosts.raw_get(host)
    return str(variables["inventory_dir"]) if name in own and own[name] == variables[name] else ""


def moved(variables: Mapping[str, Any]) -> Iterator[str]:
    """Yield a warning for each relative path of the inventory that exists only in the current directory."""
    for name in PLACES:
        value = variables.get(name)
        if _is_relative(value) and os.path.exists(str(value)):
            place = anchored(name, value, variables)
            if not os.path.exists(place := place[0] if isinstance(place, list) else place):
                yield (
                    f"{name} means {place}, which does not exist: a relative path in the inventory starts from the "
                    f"inventory's directory. If you mean {os.path.abspath(str(value))}, write that path"
                )


def unexpanded(own: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return an error for each path with a shell's variable, such as $HOME. own: variables with their templates."""
    errors = []
    for variables in own:
        for name in (*PLACES, *_PATHS):
            value = variables.get(name)
            text = str(value) if isinstance(value, str | list) else ""  # an encrypted value stays closed
            if found := _OF_A_SHELL.search(_TEMPLATE.sub("", text)):
                advice = "write ~ for your home directory, or else the whole path"
                errors.append(f"{name} contains {found[0]}, which only a shell replaces: {advice}")
    return list(dict.fromkeys(errors))


def _is_relative(value: object) -> bool:
    """Tell whether a value is a relative path. A bucket is none, nor is a key that stands in place of its file."""
    if not isinstance(value, str) or not value.strip():
        return False
    return not value.startswith(("/", "~")) and "://" not in value and not keys.is_key(value)


def _joined(directory: str, value: Any) -> Any:
    return os.path.normpath(os.path.join(directory, value)) if _is_relative(value) else value
