"""Holds a report to docs/report.schema.json. Unlike the published schema, the tests accept nothing that it omits."""

from __future__ import annotations

import json
from functools import cache
from pathlib import Path
from typing import Any

from jsonschema import Draft202012Validator  # type: ignore[import-untyped]  # its types are a package of their own

__all__ = ["SCHEMA", "checked_report", "violations"]

SCHEMA = Path(__file__).resolve().parents[2] / "docs" / "report.schema.json"
_ONLY_SOMETIMES = ("reboot",)


def checked_report(path: Path) -> dict[str, Any]:
    """Return the content of a report.json. Raise AssertionError unless it has exactly the described fields."""
    report: dict[str, Any] = json.loads(path.read_text(encoding="utf-8"))
    if found := violations(report):
        advice = "Correct the types in _report/data/shapes.py, or run `make generated`"
        raise AssertionError("\n".join([f"{path} does not match {SCHEMA.name}. {advice}:", *found[:10]]))
    return report


def violations(report: object, *, is_strict: bool = True) -> list[str]:
    """Return a line for each place where the report departs from the schema."""
    return [f"{error.json_path}: {error.message[:300]}" for error in _validator(is_strict).iter_errors(report)]


@cache
def _validator(is_strict: bool) -> Any:
    schema = json.loads(SCHEMA.read_text(encoding="utf-8"))
    return Draft202012Validator(_closed(schema) if is_strict else schema)


def _closed(schema: dict[str, Any]) -> dict[str, Any]:
    """Return the schema with all fields required, no others allowed, and the known values as the only ones."""
    closed = dict(schema)
    for key in schema.keys() & {"properties", "$defs"}:
        closed[key] = {name: _closed(part) for name, part in schema[key].items()}
    for key in schema.keys() & {"items", "additionalProperties"}:
        closed[key] = _closed(schema[key])
    if "anyOf" in schema:
        closed["anyOf"] = [_closed(part) for part in schema["anyOf"]]
    if "properties" in schema:
        closed["required"] = [name for name in schema["properties"] if name not in _ONLY_SOMETIMES]
        closed["additionalProperties"] = False
    if "examples" in schema:
        closed["enum"] = schema["examples"]
    return closed
