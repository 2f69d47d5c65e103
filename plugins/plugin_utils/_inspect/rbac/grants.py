"""Who is bound to which rules: every binding that the inspection has listed, with its role."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

__all__ = ["Grant", "grant_of", "subjects_of"]


@dataclass(frozen=True)
class Grant:
    """A binding and its role. Both are named "<Kind> [<namespace>/]<name>"."""

    binding: str
    role: str
    # "User <name>" or "Group <name>"; a service account has its name as a user.
    subjects: tuple[str, ...]
    # The role's rules as JSON; empty if the role does not exist.
    rules: str = ""
    # A controller writes the role's rules.
    is_aggregated: bool = False

    @staticmethod
    def role_of(binding: str, meaning: Mapping[str, Any]) -> str:
        """Return the name of the role to which this binding refers."""
        kind, name = meaning["roleRef"]["kind"], meaning["roleRef"]["name"]
        return f"Role {_namespace(binding)}/{name}" if kind == "Role" else f"{kind} {name}"


def subjects_of(meaning: Mapping[str, Any], namespace: str = "") -> tuple[str, ...]:
    """Return the subjects of a binding. A service account without a namespace is in that of the binding."""
    return tuple(
        f"User system:serviceaccount:{each.get('namespace') or namespace}:{each['name']}"
        if each["kind"] == "ServiceAccount"
        else f"{each['kind']} {each['name']}"
        for each in meaning.get("subjects") or ()
    )


def grant_of(key: str, binding: Mapping[str, Any], roles: Mapping[str, Mapping[str, Any]]) -> Grant:
    """Return the grant of a binding. `roles` has the rules and the aggregation rule of each role, by its name."""
    name = Grant.role_of(key, binding)
    role = roles.get(name)
    rules = "" if role is None else json.dumps(role.get("rules"))
    return Grant(key, name, subjects_of(binding, _namespace(key)), rules, bool(role and role.get("aggregationRule")))


def _namespace(binding: str) -> str:
    return binding.partition(" ")[2].partition("/")[0] if binding.startswith("RoleBinding ") else ""
