"""The edit of an API object that would remove a finding: its diff, its request, and its kubectl command. Pure."""

from __future__ import annotations

import difflib
import json
import re
import shlex
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from ..._inspect.edits.history import BLANKED

__all__ = ["CHANGE", "Field", "ObjectEdit", "changed_lines"]

CHANGE = "object.change=OBJECT"


@dataclass(frozen=True)
class Field:
    """One field of an object. A value is plain JSON, or None if the field is absent."""

    # A JSON pointer, such as /spec/replicas. Its parent must exist.
    pointer: str
    old: Any
    new: Any

    @property
    def name(self) -> str:
        """Return the pointer as kubectl explain writes it, such as spec.replicas."""
        return self.pointer[1:].replace("/", ".").replace("~1", "/")


@dataclass(frozen=True)
class ObjectEdit:
    """What the repair object_change does to one object."""

    # Such as /api/v1/nodes/w1.
    path: str
    fields: tuple[Field, ...] = ()
    deletes: bool = False
    # The whole object, if it is missing.
    creates: dict[str, Any] | None = None
    # If given, the API server rejects the request for another object of the same name.
    uid: str = ""
    # If given, the API server rejects the deletion of an object that has changed.
    resource_version: str = ""
    # NAMESPACE/NAME of the Deployment or DaemonSet whose pods are replaced: they read the object at their start.
    restarts: str = ""
    # NAMESPACE/NAME of the Deployment or DaemonSet whose pods must be ready afterwards.
    awaits: str = ""
    # The object may hold a secret, so it is not recorded for rollback.yml, which reads records on the controller.
    is_private: bool = False

    @property
    def name(self) -> str:
        """Return KIND/NAME or KIND/NAMESPACE/NAME, as the consent names the object."""
        *before, resource, name = self.path.split("/")
        kind = re.sub("ie$", "y", resource.removesuffix("s"))
        return f"{kind}/{before[-1]}/{name}" if "namespaces" in before else f"{kind}/{name}"

    @property
    def consent(self) -> str:
        """Return the consent that allows this edit."""
        return CHANGE.replace("OBJECT", self.name)

    @property
    def title(self) -> str:
        """Describe the edit in the imperative."""
        if self.fields:
            return f"change {', '.join(each.name for each in self.fields)} of {self.name}"
        return f"{'delete' if self.deletes else 'create'} {self.name}"

    @property
    def has_blanks(self) -> bool:
        """Tell whether a value lacks a part that stayed on the node because it may be a secret."""
        return BLANKED in self.request[1]

    @property
    def request(self) -> tuple[str, str]:
        """Return the method and the body. The API server rejects a patch unless each field still has its old value."""
        if self.creates:
            return "POST", _as_go_writes(self.creates)
        if self.deletes:
            same = {"uid": self.uid, "resourceVersion": self.resource_version}
            return "DELETE", _as_go_writes({"preconditions": {key: value for key, value in same.items() if value}})
        tests = [{"op": "test", "path": "/metadata/uid", "value": self.uid}] if self.uid else []
        tests += [{"op": "test", "path": each.pointer, "value": each.old} for each in self.fields]
        return "PATCH", _as_go_writes([*tests, *self._operations()])

    @property
    def opposite(self) -> tuple[str, str]:
        """Return the request that takes the edit back. An empty body means the object's backup on the node."""
        if self.deletes:
            return "POST", ""
        swapped = tuple(Field(each.pointer, each.new, each.old) for each in self.fields)
        return replace(self, fields=swapped, deletes=bool(self.creates), creates=None).request

    @property
    def diff(self) -> tuple[str, ...]:
        """Return the object's name, and then what is removed and added, marked with - and +."""
        if not self.fields:
            whole = json.dumps(self.creates).replace("\\n", "\n").splitlines()
            return (self.name, *(["- the whole object"] if self.deletes else (f"+ {line}" for line in whole)))
        return (self.name, *(line for each in self.fields for line in _lines(each)))

    @property
    def command(self) -> str:
        """Return the kubectl command that makes the edit, or that opens the object if a text has to change."""
        kind, *space, name = map(shlex.quote, self.name.split("/"))
        kubectl = f"kubectl -n {space[0]}" if space else "kubectl"
        if self.creates:
            return f"printf %s {shlex.quote(json.dumps(self.creates))} | {kubectl} create -f -"
        if self.deletes:
            return f"{kubectl} delete {kind} {name}"
        patch = json.dumps(self._operations())
        if self.has_blanks or not self.fields or "\\n" in patch:
            return f"{kubectl} edit {kind} {name}"
        return f"{kubectl} patch {kind} {name} --type json -p {shlex.quote(patch)}"

    def _operations(self) -> list[dict[str, Any]]:
        return [
            {"op": "remove", "path": each.pointer}
            if each.new is None
            else {"op": "add" if each.old is None else "replace", "path": each.pointer, "value": each.new}
            for each in self.fields
        ]


def changed_lines(old: str, new: str) -> Iterator[str]:
    """Yield the lines in which two texts differ, each with - or + and its number."""
    before, after = old.splitlines(), new.splitlines()
    for tag, start, end, first, last in difflib.SequenceMatcher(None, before, after, autojunk=False).get_opcodes():
        if tag != "equal":
            yield from (f"- line {at + 1}: {before[at].strip()}" for at in range(start, end))
            yield from (f"+ line {at + 1}: {after[at].strip()}" for at in range(first, last))


def _lines(field: Field) -> list[str]:
    """Return the diff of one field; of a text, only the lines that differ."""
    if isinstance(field.new, str) and "\n" in field.new:
        return list(changed_lines(field.old or "", field.new))
    sides = (("-", field.old), ("+", field.new))
    return [f"{sign} {field.name}: {json.dumps(value)}" for sign, value in sides if value is not None]


def _as_go_writes(value: object) -> str:
    """Return JSON with the escapes of Go, because the test of a patch compares strings as they are written."""
    return re.sub("[<>&\u2028\u2029]", lambda found: f"\\u{ord(found[0]):04x}", json.dumps(value, ensure_ascii=False))
