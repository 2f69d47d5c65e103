"""docs/report.schema.json: the types of _report/data/shapes.py, with the descriptions of generated_schema.yml."""

from __future__ import annotations

import dataclasses
import json
import types
import typing
from datetime import datetime
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.data.shapes import (
    Joined,
    ReportData,
    RunOutcome,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import INTERNAL
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model.findings import Severity

__all__ = ["Generator", "schema_text"]

_DESCRIPTIONS = Path(__file__).with_suffix(".yml")
_SIMPLE: dict[object, dict[str, str]] = {
    str: {"type": "string"},
    int: {"type": "integer"},
    float: {"type": "number"},
    bool: {"type": "boolean"},
    type(None): {"type": "null"},
    datetime: {"type": "string", "format": "date-time"},
}
_FIXED = (RunOutcome, Severity, typing.Literal[1])  # any other list of values may grow in a later release
_OF_EVERY_RELEASE = ["schema", "run", "judged_at", "verdict", "findings"]
_ABOUT = (
    "The report of a diagnosis or a repair. Later releases add fields, and values to the lists under `examples`."
    " Earlier releases lack some fields. Unless a description says otherwise, an empty text means that there is none."
)


def schema_text() -> str:
    """Return the content of the published file."""
    return json.dumps(Generator().schema(), indent=2) + "\n"


class Generator:
    """Turns types into schemas as codec.to_plain turns their values into JSON."""

    def __init__(self) -> None:
        described = yaml.safe_load(_DESCRIPTIONS.read_text(encoding="utf-8"))
        self.descriptions = {f"{kind}.{name}": text for kind, own in described.items() for name, text in own.items()}
        # CLASS.FIELD of all fields that the schema has.
        self.fields: set[str] = set()
        self._definitions: dict[str, dict[str, Any]] = {}

    def schema(self) -> dict[str, Any]:
        """Return the schema of the whole report."""
        return {
            "$schema": "https://json-schema.org/draft/2020-12/schema",
            "title": "report.json of Kuberevive",
            "description": _ABOUT,
            "required": _OF_EVERY_RELEASE,
            **self._object(ReportData),
            "$defs": dict(sorted(self._definitions.items())),
        }

    def _of(self, kind: Any) -> dict[str, Any]:
        origin, arguments = typing.get_origin(kind), typing.get_args(kind)
        if kind in _SIMPLE:
            return _SIMPLE[kind]
        if isinstance(kind, typing.TypeVar):  # the arguments of a step
            return {"type": "object"}
        if origin is typing.Literal:
            return {**_SIMPLE[type(arguments[0])], "enum" if kind in _FIXED else "examples": list(arguments)}
        if origin in (typing.Union, types.UnionType):
            return {"anyOf": [self._of(argument) for argument in arguments]}
        if origin is list or (origin is tuple and arguments[-1] is ...):
            return {"type": "array", "items": self._of(arguments[0])}
        if origin is dict and arguments[0] is str:
            return {"type": "object", "additionalProperties": self._of(arguments[1])}
        parts = arguments if origin is Joined else (kind,)
        name, definition = parts[0].__name__.removesuffix("Data"), self._object(*parts)
        if self._definitions.setdefault(name, definition) != definition:
            raise TypeError(f"report.json has two types with the name {name}: rename one")
        return {"$ref": f"#/$defs/{name}"}

    def _object(self, *parts: Any) -> dict[str, Any]:
        """Return the schema of an object that has the fields of all these types."""
        properties = {}
        for part in parts:
            for name, kind in _fields_of(part).items():
                key = f"{part.__name__}.{name}"
                self.fields.add(key)
                properties[name] = {"description": self.descriptions.get(key, ""), **self._of(kind)}
        return {"type": "object", "properties": properties}


def _fields_of(kind: Any) -> dict[str, Any]:
    """Return the type of each field that reaches the report."""
    if typing.is_typeddict(kind):
        return typing.get_type_hints(kind)
    if not dataclasses.is_dataclass(kind):
        raise TypeError(f"{kind} has no JSON Schema: use a dataclass, a TypedDict or a list in report.json")
    hints = typing.get_type_hints(kind)
    return {field.name: hints[field.name] for field in dataclasses.fields(kind) if field.metadata != INTERNAL}
