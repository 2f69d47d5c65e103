"""Which hosts of the inventory have which role, whatever its groups are called. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from difflib import get_close_matches
from typing import Any

from .._typed.values import ROLE_WORDS
from .variables import typed

__all__ = ["ROLES", "Groups", "control_plane", "groups_of", "hosts_of", "misspelt_groups", "roles_of", "unknown_groups"]

Groups = Mapping[str, Collection[str]]

# Our own name of each group, the variable that names others, and the words that installers use for it.
ROLES = {
    "masters": ("kuberevive_control_plane_groups", ROLE_WORDS["masters"]),
    "workers": ("kuberevive_worker_groups", ROLE_WORDS["workers"]),
    "etcd": ("kuberevive_etcd_groups", ROLE_WORDS["etcd"]),
}
_OF_KUBERNETES = "(?:kube|k8s|kubernetes)_?"
_SUFFIX = "(?:_?(?:nodes?|hosts?|servers?|members?|cluster))?"


def groups_of(variables: Mapping[str, Any]) -> dict[str, list[str]]:
    """Map each role that has an inventory group to its hosts. A control plane node is never among the workers."""
    groups = variables.get("groups") or {}
    names = {role: _named(variables, variable) or _found(role, groups) for role, (variable, __) in ROLES.items()}
    found = {
        role: list(dict.fromkeys(str(host) for name in own for host in groups.get(name, ())))
        for role, own in names.items()
        if own
    }
    if "workers" in found:
        masters = set(found.get("masters", ()))
        found["workers"] = [host for host in found["workers"] if host not in masters]
    return found


def unknown_groups(variables: Mapping[str, Any]) -> list[str]:
    """Return an error for each group that a variable names but the inventory lacks."""
    groups = variables.get("groups") or {}
    return [
        f"{variable} names the group {name!r}, but the inventory only has: {', '.join(sorted(groups))}"
        for variable, __ in ROLES.values()
        for name in _named(variables, variable)
        if name not in groups
    ]


def misspelt_groups(variables: Mapping[str, Any]) -> list[str]:
    """Return a warning for each group that has nearly the name of a role, and hosts without a role."""
    with_role = set(hosts_of(groups_of(variables)))
    return [
        f"the hosts of the group {name!r} are left out. Did you mean {role}? "
        f"Rename the group, or name it in {ROLES[role][0]}"
        for name, hosts in (variables.get("groups") or {}).items()
        for role in get_close_matches(name.lower(), ROLES, 1, 0.85)
        if set(hosts) - with_role
    ]


def hosts_of(groups: Groups) -> list[str]:
    """Return all hosts in a result of groups_of, the masters first."""
    return list(dict.fromkeys(host for role in ROLES for host in groups.get(role, ())))


def control_plane(groups: Groups) -> list[str]:
    """Return the names of the masters and the etcd hosts."""
    return list(dict.fromkeys((*groups.get("masters", ()), *groups.get("etcd", ()))))


def roles_of(host: str, groups: Groups) -> tuple[str, ...]:
    """Return the host's roles, in the form of Node.groups."""
    return tuple(role for role in ROLES if host in groups.get(role, ()))


def _found(role: str, groups: Groups) -> list[str]:
    """Find a role's inventory groups by their names.

    Only the most specific names count: beside kube_master, a group named master may belong to a database.
    """
    plain = {name: re.sub("[-.]", "_", name.lower()) for name in groups}
    words = f"(?:{ROLES[role][1]}){_SUFFIX}"
    ranks = ([name for name in groups if re.fullmatch(each, plain[name])] for each in (_OF_KUBERNETES + words, words))
    return [role] if role in groups else next(filter(None, ranks), [])


def _named(variables: Mapping[str, Any], variable: str) -> list[str]:
    """Return the group names that the operator set in this variable.

    A play selects its hosts before it has any host's variables; the first host's value is used then.
    """
    value, hostvars = variables.get(variable), variables.get("hostvars")
    is_unknown = "inventory_hostname" not in variables if value is None else "{{" in str(value)
    first = next(iter((variables.get("groups") or {}).get("all", ())), None)
    if is_unknown and hostvars is not None and first is not None:
        value = hostvars[variables.get("inventory_hostname", first)].get(variable)
    names = typed(variable, value)
    return names if isinstance(names, list) else []
