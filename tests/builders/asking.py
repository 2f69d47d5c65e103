"""Which repairs can ask for a consent, read from the functions that their plans and their steps call."""

from __future__ import annotations

import ast
import inspect
import sys
from collections.abc import Iterator
from functools import cache
from types import FunctionType

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry

__all__ = ["needs_consent"]

# What refuses a step -> the position of its argument `consent`.
_REFUSALS = {"Refuse": 1, "StepRefused": 2, "StepResult": 5, "to_apply": 0}
# Guards that every restart passes, each with the repair that the guard's consent is about.
_GUARDS = {"plan_hold": "etcd_hold", "refuse_if_last_keys": "component_restart"}


def needs_consent(kind: str, code: str) -> bool:
    """Tell whether the repair of a finding with that code needs a consent, in some or all cases."""
    cases = [case for case in registry.KINDS[kind].cases if case.code == code]
    is_named = not registry.KINDS[kind].free or any(case.consent for case in cases)
    return is_named or _can_ask(kind, *(case.when for case in cases))


@cache
def _can_ask(kind: str, *conditions: object) -> bool:
    due = [registry.KINDS[kind].plan, *conditions]
    if registry.KINDS[kind].apply:
        due.append(registry.KINDS[kind].apply_module().apply)
    seen = set()
    while due:
        function = inspect.unwrap(due.pop())
        is_own = isinstance(function, FunctionType) and "._repair." in function.__module__
        if is_own and function not in seen and _GUARDS.get(function.__name__, kind) == kind:
            seen.add(function)
            tree = _definitions(function.__module__)[function.__code__.co_firstlineno]
            if any(map(_names_consent, ast.walk(tree))):
                return True
            due += _named(function, tree)
    return False


@cache
def _definitions(module: str) -> dict[int, ast.AST]:
    """Map the first line of each function of a module to its tree."""
    nodes = ast.walk(ast.parse(inspect.getsource(sys.modules[module])))
    functions = (each for each in nodes if isinstance(each, ast.FunctionDef | ast.Lambda))
    return {min(n.lineno for n in (each, *getattr(each, "decorator_list", ()))): each for each in functions}


def _named(function: FunctionType, tree: ast.AST) -> Iterator[object]:
    """Yield what the names in a function stand for, also NAME.attribute."""
    yield from (cell.cell_contents for cell in function.__closure__ or () if callable(cell.cell_contents))
    for node in ast.walk(tree):
        if isinstance(node, ast.Name) and callable(value := function.__globals__.get(node.id)):
            yield value
        elif isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name):
            value = getattr(function.__globals__.get(node.value.id), node.attr, None)
            yield from [value] if isinstance(value, FunctionType) else []


def _names_consent(node: ast.AST) -> bool:
    """Tell whether this part of a function looks a consent up, or refuses for the lack of one."""
    if isinstance(node, ast.Compare) and getattr(node.comparators[0], "attr", "") == "allow":
        return True
    if not isinstance(node, ast.Call) or (at := _REFUSALS.get(getattr(node.func, "id", ""))) is None:
        return False
    return len(node.args) > at or any(each.arg == "consent" for each in node.keywords)
