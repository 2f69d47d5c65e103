"""No pattern takes quadratic time on a long run of one character or word. Nodes and archives choose the text."""

from __future__ import annotations

import ast
import importlib
import re
import time
from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import offline
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.failure_rules import table

TOP = Path(offline.__file__).parents[1]
RUNS = ("a", "A", "1", " ", "/", "\\", "-", "a.", "a-", "a/", "1.", "a:", "a ", '"', "[", "a=")
SHORT, LONG = 500, 4000  # characters: a linear search takes 8 times as long, a quadratic one 64 times
_SEARCHES = ("search", "findall", "finditer", "sub", "subn", "split")


def patterns():
    """Yield the place and the pattern of each search in the code that judges and reports facts."""
    yield from ((f"the row {row.name}", re.compile(row.pattern)) for row in table().values() if row.pattern)
    for folder in ("_diagnose", "_report"):
        for path in sorted((TOP / folder).rglob("[a-z]*.py")):
            module = ".".join((offline.__package__.rpartition(".")[0], *path.relative_to(TOP).with_suffix("").parts))
            yield from _searches(path, vars(importlib.import_module(module)))


def _searches(path, constants):
    for call in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if not isinstance(call, ast.Call) or getattr(call.func, "attr", "") not in _SEARCHES:
            continue
        owner = getattr(call.func.value, "id", "")
        if isinstance(constants.get(owner), re.Pattern):
            yield f"{path.name}:{call.lineno}", constants[owner]
        elif owner == "re" and isinstance(call.args[0], ast.Constant):
            yield f"{path.name}:{call.lineno}", re.compile(call.args[0].value)


def seconds(pattern, run, length):
    text = run * (length // len(run))
    if isinstance(pattern.pattern, bytes):
        text = text.encode()
    began = time.process_time()
    pattern.findall(text)
    return time.process_time() - began


def is_quadratic(pattern, run):
    """Measure again before a pattern is blamed: a busy machine only adds time."""
    return all(seconds(pattern, run, LONG) > max(0.003, 24 * seconds(pattern, run, SHORT)) for __ in range(2))


def test_the_measurement_finds_a_quadratic_pattern():
    assert is_quadratic(re.compile(r"\w+(?:Exception|Error)\b"), "a")


def test_no_pattern_is_quadratic():
    found = dict(patterns())
    assert len(found) > 250
    slow = (
        f"{place} on {run!r}: {pattern.pattern[:200]}"
        for place, pattern in found.items()
        if (run := next((run for run in RUNS if is_quadratic(pattern, run)), ""))
    )
    assert not (report := "\n".join(slow)), f"\n{report}"
