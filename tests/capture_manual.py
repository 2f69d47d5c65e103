"""Writes what the manual of a release shows, for tests/unit/compatibility/test_released_manuals.py.

usage: PYTHONPATH=collections:src:tests python tests/capture_manual.py COMMIT tests/fixtures/stored/VERSION/manual.yml
"""

from __future__ import annotations

import io
import json
import re
import shlex
import subprocess
import sys
import tarfile
from collections.abc import Iterator, Mapping
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

import yaml
from builders.manual_examples import examples_of

_PARTS = ("README.md", "docs", "extras", "roles", "playbooks", "plugins", "src/kuberevive")
_FOR_DEVELOPERS = re.compile(r"docs/(?:development/|(?:adding-a-fault|architecture|benchmarks|lab|testing)\.md)")

_Files = Mapping[str, str]


def _files_at(commit: str) -> dict[str, str]:
    """Map the paths of the release to their texts. A link has none."""
    packed = subprocess.run(["git", "archive", commit, *_PARTS], capture_output=True, check=True).stdout
    files = {}
    with tarfile.open(fileobj=io.BytesIO(packed)) as archive:
        for member in archive:
            content = archive.extractfile(member) if member.isfile() else None
            if not member.isdir():
                files[member.name] = content.read().decode(errors="replace") if content else ""
    return files


def _matching(files: _Files, pattern: str) -> dict[str, str]:
    return {path: text for path, text in files.items() if fnmatch(path, pattern)}


def _all(pattern: str, text: str) -> list[str]:
    return sorted(set(re.findall(pattern, text, re.MULTILINE)))


def _playbook_calls(manual: str) -> Iterator[list[str]]:
    """Yield the playbook and the options of each call of ansible-playbook, which the command takes, too."""
    for line in _all(r"^(?:\w+=\S+ )?ansible-playbook (.*)$", manual.replace("\\\n", "")):
        words = shlex.split(line, comments=True)
        playbook = next(word for word in words if word.startswith(("kuberevive.cluster.", "playbooks/")))
        yield [playbook, *(word for word in words if word != playbook)]


def _modules(files: _Files) -> Iterator[tuple[str, list[str]]]:
    """Yield each module that is not internal, with its own options. One with choices stands as OPTION=CHOICE."""
    internal = _all(r"`(\w+)`", files["docs/compatibility.md"].partition("- the modules ")[2].partition("\n")[0])
    for path, text in _matching(files, "plugins/modules/[a-z]*.py").items():
        options = yaml.safe_load(text.partition('DOCUMENTATION = r"""')[2].partition('"""')[0]).get("options") or {}
        choices = [f"{name}={choice}" for name, option in options.items() for choice in option.get("choices", ())]
        if Path(path).stem not in internal:
            yield Path(path).stem, [*options, *choices]


def _entry_points(files: _Files, role: str) -> dict[str, list[str]]:
    """Map each entry point in the role's README to the role's own variables that it takes."""
    tables = re.findall(r"(?m)^\| `tasks_from` .*\n(?:\|.*\n)+", files[f"roles/{role}/README.md"])
    specs = yaml.safe_load(files[f"roles/{role}/meta/argument_specs.yml"])["argument_specs"]
    found = {}
    for name in sorted({"main", *_all(r"^\| `(\w+)`", "".join(tables))} - {"tasks_from"}):
        variables = specs.get(name, {}).get("options") or ()
        found[name] = [variable for variable in variables if variable.startswith(f"{role}_")]
    return found


def _report_fields(files: _Files) -> dict[str, list[str]]:
    """Map each field of report.json to the fields that the manual names within it."""
    if "docs/report.schema.json" in files:
        return {name: [] for name in json.loads(files["docs/report.schema.json"])["properties"]}
    fields: dict[str, set[str]] = {}
    for row in _all(r"^\| `.*", files["docs/report.md"].partition("\n## report.json")[2].partition("\n## ")[0]):
        __, first, content = row.split("|", 2)
        names, inner = re.findall(r"`(\w+)`", first), _all(r"`([a-z_]+)`", content)
        if "in each item of" in first:
            names, inner = names[1:], [names[0], *inner]
        for name in names:
            fields.setdefault(name, set()).update(inner)
    return {name: sorted(inner - fields.keys()) for name, inner in fields.items()}


def shown(files: _Files) -> dict[str, Any]:
    """Return the names and the examples of the users' pages, and the playbooks and plugins that they describe."""
    pages = {path: text for path, text in _matching(files, "*.md").items() if not _FOR_DEVELOPERS.match(path)}
    manual = "\n".join(pages.values())
    calls = [*(words for text in pages.values() for words in examples_of(text)), *_playbook_calls(manual)]
    roles = [path.split("/")[1] for path in _matching(pages, "roles/*/README.md")]
    own_options = _all(r'add\("(--[a-z-]+)"', "\n".join(_matching(files, "src/kuberevive/*.py").values()))
    tags = _all(r"tags: \[(.*?)\]", "\n".join(_matching(files, "playbooks/*.yml").values()))
    blocks = (yaml.safe_load(block) for block in re.findall(r"(?ms)^```yaml\n(.*?)^```", manual))
    named = [*_matching(files, "playbooks/*.yml"), *_matching(files, "plugins/[cfl]*/[a-z]*.py")]
    named += [path for path in _matching(files, "extras/*") if Path(path).name in manual]
    return {
        "calls": sorted(set(map(shlex.join, calls))),
        "options": sorted({*own_options, *_all(r"`(--[a-z-]+)", pages["docs/command.md"])}),
        "files": sorted(named),
        "tags": sorted({tag for line in tags for tag in line.split(", ")}),
        "variables_and_metrics": _all(r"\bkuberevive_\w*[a-z]\b", manual),
        "alerts": _all(r"\bKuberevive[A-Z]\w+", manual),
        "consents": _all(r"^\| `(\w+\.[^`]+)`", pages["docs/consents.md"]),
        "finding_codes": _all(r"^\| `(\w+\.\w+)`", pages["docs/catalogue.md"]),
        "modules": dict(_modules(files)),
        "entry_points": {role: _entry_points(files, role) for role in roles},
        "report_fields": _report_fields(files),
        "settings": [block for block in blocks if isinstance(block, dict) and "kind" not in block],
    }


if __name__ == "__main__":
    found = yaml.safe_dump(shown(_files_at(sys.argv[1])), sort_keys=False, default_flow_style=None, width=150)
    head = "---\n# What the manual of this release shows. Written by tests/capture_manual.py.\n"
    Path(sys.argv[2]).write_text(head + found, encoding="utf-8")
