"""The names that users rely on, and the list of all that were ever there (docs/compatibility.md).

A name is a few words, the first of which says what it names: "option judge show".
The list only grows: `make generated` adds what is new, and a test fails for a name in it that no longer works.
"""

from __future__ import annotations

import ast
import csv
import json
import re
from collections.abc import Iterator
from dataclasses import fields
from functools import cache
from pathlib import Path
from typing import Any

import yaml
from builders.captured import captured

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.consents import CONSENTS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.calendar import calendar_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.calendar.calendar import calendar
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.former_names import CODES
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.variables import VARIABLES
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Refusal

__all__ = ["LIST", "documentation", "grown", "listed", "since", "today"]

ROOT = Path(__file__).resolve().parents[1]
LIST = ROOT / "tests" / "fixtures" / "public-names.txt"
_HEAD = (
    "# Every public name, and the release that brought it. `make generated` adds lines."
    " Never remove one that was released.\n"
)
_JOB_CODE = "src/kuberevive_run"
_COMMANDS = {"kuberevive": "src/kuberevive", "kuberevive-run": _JOB_CODE, "lab": "lab/kr_lab"}


@cache
def listed() -> dict[str, str]:
    """By name, the release that brought it."""
    rows = (line.split("\t") for line in LIST.read_text(encoding="utf-8").splitlines() if not line.startswith("#"))
    return dict(rows)


def since(name: str) -> str:
    """The release that brought it, or will."""
    return listed().get(name) or _next_release()


def grown() -> str:
    """The text of the list with today's names."""
    return _HEAD + "".join(f"{name}\t{since(name)}\n" for name in sorted({*listed(), *today()}))


@cache
def today() -> frozenset[str]:
    """The names that work in this tree, aliases included."""
    return frozenset({*_in_files(ROOT), *_in_code()})


def documentation(path: Path, part: str = "DOCUMENTATION") -> dict[str, Any]:
    """Of a module or another plugin in Python."""
    found = re.search(rf'{part} = r?"""(.*?)"""', path.read_text(encoding="utf-8"), re.DOTALL)
    return (_yaml(found[1]) or {}) if found else {}


@cache
def _next_release() -> str:
    version = str(_read(ROOT / "galaxy.yml")["version"])
    if version not in _read(ROOT / "changelogs" / "changelog.yaml")["releases"]:
        return version
    major, minor, _ = version.split(".")
    return f"{major}.{int(minor) + 1}.0"


def _in_code() -> Iterator[str]:
    yield from (f"consent {name}" for name in CONSENTS)
    yield from (f"finding {code}" for code in CODES)
    yield from (f"variable {name}" for name in VARIABLES)
    certificates = calendar(captured("current", "power-loss"), ("not inspected",))
    yield from _keys("certificates.json", json.loads(calendar_text.as_json(certificates, "run1")))
    columns = next(csv.reader(calendar_text.as_csv(certificates).splitlines()))
    yield from (f"key certificates.csv {name}" for name in columns)
    # The reports among the fixtures have no such rows.
    for key, row in (("done", StepReport), ("refused", Refusal)):
        yield from (f"key report.json {key}.{field.name}" for field in fields(row) if not field.metadata)


def _in_files(root: Path) -> Iterator[str]:
    for source in (_playbooks, _roles, _plugins, _commands, _jobs):
        yield from source(root)
    catalogue = (root / "docs" / "catalogue.md").read_text(encoding="utf-8")  # generated from the checks
    yield from (f"finding {code}" for code in re.findall(r"^\| `([a-z]+\.[a-z0-9_]+)` [(|]", catalogue, re.MULTILINE))
    for path in root.glob("tests/fixtures/report/*.json"):  # generated, too
        yield from _keys("report.json", json.loads(path.read_text(encoding="utf-8")))
    for path in root.glob("extras/prometheus/**/*.rules.yml"):
        for rule in (rule for group in _read(path)["groups"] for rule in group["rules"]):
            yield f"alert {rule['alert']}" if "alert" in rule else f"metric {rule['record']}"


def _playbooks(root: Path) -> Iterator[str]:
    for path in (*root.glob("playbooks/*.yml"), *filter(Path.is_symlink, root.glob("*.yml"))):
        yield f"playbook {path.relative_to(root)}"
        if not path.is_symlink():
            yield from (f"tag {path.stem} {tag}" for tag in _tags(_read(path), root))


def _tags(data: Any, root: Path) -> Iterator[str]:
    """Also those of the playbooks that it imports."""
    for key, value in data.items() if isinstance(data, dict) else enumerate(data if isinstance(data, list) else ()):
        if key == "tags":
            yield from {*([value] if isinstance(value, str) else value)} - {"always", "never"}
        elif key == "ansible.builtin.import_playbook":
            name = value.removeprefix("kuberevive.cluster.").removesuffix(".yml")
            yield from _tags(_read(root / "playbooks" / f"{name}.yml"), root)
        else:
            yield from _tags(value, root)


def _roles(root: Path) -> Iterator[str]:
    for role in filter(Path.is_dir, root.glob("roles/*")):
        yield f"role {role.name}"
        yield from (f"tasks_from {role.name} {path.stem}" for path in role.glob("tasks/*.yml") if path.exists())
        for entry in _read(role / "meta" / "argument_specs.yml")["argument_specs"].values():
            yield from _options("variable", entry)


def _plugins(root: Path) -> Iterator[str]:
    for path in root.glob("plugins/modules/*.py"):
        own = documentation(path)
        fragments = (name.rpartition(".")[2] for name in own.get("extends_documentation_fragment", ()))
        yield f"module {path.stem}"
        for each in (own, *(documentation(root / "plugins" / "doc_fragments" / f"{name}.py") for name in fragments)):
            yield from _options(f"option {path.stem}", each)
        yield from (f"result {path.stem} {name}" for name in documentation(path, "RETURN"))
    for path in root.glob("plugins/filter/*.yml"):
        yield f"filter {path.stem}"
        yield from _options(f"filter {path.stem}", _read(path)["DOCUMENTATION"])
    yield from (f"callback {path.stem}" for path in root.glob("plugins/callback/*.py"))


def _options(of: str, documented: dict[str, Any]) -> Iterator[str]:
    for name, option in (documented.get("options") or {}).items():
        yield from (f"{of} {each}" for each in (name, *option.get("aliases", ())))
        yield from (f"{of} {name} {choice}" for choice in option.get("choices", ()))


def _commands(root: Path) -> Iterator[str]:
    """From the calls that build their parsers."""
    for command, folder in _COMMANDS.items():
        trees = (ast.parse(path.read_text(encoding="utf-8")) for path in root.glob(f"{folder}/*.py"))
        for call in (node for tree in trees for node in ast.walk(tree) if isinstance(node, ast.Call)):
            called = ast.unparse(call.func).rpartition(".")[2]
            words = [each.value for each in call.args if isinstance(each, ast.Constant) and isinstance(each.value, str)]
            if called in ("add_argument", "add"):
                yield from (f"flag {command} {word}" for word in words if word.startswith("-"))
            elif called in ("_add", "Command") and words:
                aliases = [word for each in call.keywords if each.arg == "aliases" for word in _strings(each)]
                yield from (f"command {command} {word}" for word in (words[0], *aliases))


def _jobs(root: Path) -> Iterator[str]:
    for file, kind, tables in (
        ("jobs", "key jobs.yml", ("_TOP", "_JOB", "_NOTIFY", "_FORMER")),
        ("outcome", "outcome", ("State",)),
    ):
        for node in ast.parse((root / _JOB_CODE / f"{file}.py").read_text(encoding="utf-8")).body:
            if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) in tables:
                yield from (f"{kind} {word}" for word in _strings(node))
    metrics = (root / _JOB_CODE / "metrics.py").read_text(encoding="utf-8")
    yield from (f"metric kuberevive_{name}" for name in re.findall(r'(?:\bgauge\(\s*"|"kuberevive_)(\w+)"', metrics))


def _strings(tree: ast.AST) -> list[str]:
    return [node.value for node in ast.walk(tree) if isinstance(node, ast.Constant) and isinstance(node.value, str)]


def _keys(file: str, data: dict[str, Any]) -> Iterator[str]:
    """Those at the top, and those of the rows of its lists. What is deeper depends on the cluster or on the repair."""
    for name, value in data.items():
        yield f"key {file} {name}"
        rows = (row for row in (value if isinstance(value, list) else ()) if isinstance(row, dict))
        yield from (f"key {file} {name}.{key}" for row in rows for key in row)


def _read(path: Path) -> Any:
    return _yaml(path.read_text(encoding="utf-8"))


def _yaml(text: str) -> Any:
    return yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))
