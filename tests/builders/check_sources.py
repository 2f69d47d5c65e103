"""What the check modules can say, read from their source as a tree: the findings of each, with their severity."""

from __future__ import annotations

import ast
import inspect
import re
import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cache

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine

__all__ = ["CODE", "Module", "modules"]

CODE = re.compile(r"(?:host|network|runtime|pki|kubelet|etcd|apiserver|rbac|controllers|node)\.[a-z_]+")
_FIELDS = ("severity", "summary", "evidence", "settling", "code", "cause")


@dataclass(frozen=True)
class Module:
    """One module of checks: which severities its findings may have."""

    name: str
    tree: ast.Module

    @property
    def literals(self) -> frozenset[str]:
        """Every string in it that stands alone, but for what is only compared."""
        compared = {
            id(each) for node in ast.walk(self.tree) if isinstance(node, ast.Compare) for each in ast.walk(node)
        }
        parts = {id(each) for node in ast.walk(self.tree) if isinstance(node, ast.JoinedStr) for each in node.values}
        return frozenset(
            node.value
            for node in ast.walk(self.tree)
            if isinstance(node, ast.Constant) and isinstance(node.value, str) and id(node) not in compared | parts
        )

    def severities(self, check: str) -> frozenset[str]:
        """Those of the Found that the function can make, itself or by functions of this module that it calls."""
        found: set[str] = set()
        reached = list(self._reached(check, set()))
        for function in reached:
            for call in (n for n in ast.walk(function) if isinstance(n, ast.Call)):
                if isinstance(call.func, ast.Name) and call.func.id == "Found":
                    found |= set(self._constants(_argument(call, "severity"), function, set(), reached))
                elif isinstance(call.func, ast.Name) and call.func.id == "hop_verdict":
                    found.add("critical")
        return frozenset(found & {"critical", "warning", "info"})

    def _reached(self, name: str, seen: set[str]) -> Iterator[ast.FunctionDef]:
        function = self._functions.get(name)
        if function is None or name in seen or (seen and function.decorator_list):  # another check says what is its own
            return
        seen.add(name)
        yield function
        for node in ast.walk(function):
            if isinstance(node, ast.Call) and isinstance(node.func, ast.Name):
                yield from self._reached(node.func.id, seen)

    @property
    def _functions(self) -> dict[str, ast.FunctionDef]:
        return {n.name: n for n in self.tree.body if isinstance(n, ast.FunctionDef)}

    def _constants(
        self, value: ast.expr | None, function: ast.FunctionDef, seen: set[int], callers: Sequence[ast.stmt]
    ) -> Iterator[str]:
        """Follows names to what is put into them, parameters to what callers give, calls to what is returned."""
        if value is None or id(value) in seen:
            return
        seen.add(id(value))
        if isinstance(value, ast.Constant):
            if isinstance(value.value, str):
                yield value.value
        elif isinstance(value, ast.IfExp):
            yield from self._constants(value.body, function, seen, callers)
            yield from self._constants(value.orelse, function, seen, callers)
        elif isinstance(value, ast.Name):
            for given in (*self._assigned(value.id, function), *_given(value.id, function, callers)):
                yield from self._constants(given, function, seen, callers)
        elif isinstance(value, ast.Call) and isinstance(value.func, ast.Name):
            called = self._functions.get(value.func.id)
            for node in ast.walk(called) if called else ():
                if isinstance(node, ast.Return):
                    yield from self._constants(node.value, called or function, seen, callers)

    def _assigned(self, name: str, function: ast.FunctionDef) -> Iterator[ast.expr]:
        for node in (*ast.walk(function), *self.tree.body):
            targets: list[ast.expr] = []
            if isinstance(node, ast.Assign):
                targets, value = node.targets, node.value
            elif isinstance(node, ast.AnnAssign) and node.value is not None:
                targets, value = [node.target], node.value
            for target in targets:
                if isinstance(target, ast.Name) and target.id == name:
                    yield value
                elif isinstance(target, ast.Tuple) and isinstance(value, ast.Tuple):
                    pairs = zip(target.elts, value.elts, strict=True)
                    yield from (v for t, v in pairs if isinstance(t, ast.Name) and t.id == name)


def _given(name: str, function: ast.FunctionDef, callers: Sequence[ast.stmt]) -> Iterator[ast.expr]:
    names = [a.arg for a in function.args.args]
    if name not in names:
        return
    defaults = dict(zip(reversed(names), reversed(function.args.defaults), strict=False))
    if name in defaults:
        yield defaults[name]
    for call in (n for caller in callers for n in ast.walk(caller) if isinstance(n, ast.Call)):
        if isinstance(call.func, ast.Name) and call.func.id == function.name:
            place = names.index(name)
            yield from [k.value for k in call.keywords if k.arg == name] or call.args[place : place + 1]


def _argument(call: ast.Call, name: str) -> ast.expr | None:
    place = _FIELDS.index(name)
    if len(call.args) > place:
        return call.args[place]
    return next((k.value for k in call.keywords if k.arg == name), None)


@cache
def modules() -> dict[str, Module]:
    """Every module that has registered a check."""
    engine.load()
    names = {each.function.__module__ for each in engine.CHECKS}
    return {name: Module(name, ast.parse(inspect.getsource(sys.modules[name]))) for name in sorted(names)}
