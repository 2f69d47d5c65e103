"""The flags, settings and variables in a configuration file, each with its line. Pure."""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from functools import lru_cache

import yaml

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.history import ConfigFile
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.yaml_text import first_nodes

if sys.version_info >= (3, 11):
    import tomllib

__all__ = ["Place", "places_in", "syntax_error"]

_FLAG = re.compile(r"""(?<![\w/.-])(--?[A-Za-z][\w.-]*)(?:=([^\s"']*|"[^"]*")|[ \t]+([^\s"'\\$-][^\s"']*))?""")
_ASSIGNED = re.compile(r"""\s*(?:export\s+)?([A-Za-z_]\w*)\s*=\s*(.*)""")
_VARIABLE = re.compile(r"""([A-Za-z_]\w*)=([^\s"']*)""")
_TABLE = re.compile(r"\s*\[+\s*([^\[\]]+?)\s*\]+\s*(?:#.*)?$")
_TOML_KEY = re.compile(r"""\s*([\w."'-]+)\s*=\s*(.*?)\s*(?:\s#.*)?$""")
_CONTAINER = re.compile(r"^spec\.(?:containers\.[^.]+\.)?")
_MOST = 5000  # places of one file; aliases can make a small document endless


@dataclass(frozen=True)
class Place:
    """A line of a component's configuration."""

    file: str  # path on the node
    line: int  # from 1; 0: the file as a whole
    key: str  # a flag with its dashes, a setting with dots between its levels, or a variable; empty: only the line is known
    value: str = ""  # without secrets


@lru_cache(maxsize=256)
def places_in(file: ConfigFile) -> tuple[Place, ...]:
    """In the order of their lines. Empty for YAML and JSON that cannot be parsed."""
    if file.form in ("manifest", "yaml", "kubeconfig", "json"):
        try:
            found = _of_document(file, first_nodes(file.text))
            return tuple(place for __, place in zip(range(_MOST), found, strict=False))
        except (yaml.YAMLError, ValueError, RecursionError):
            return ()
    lines = [(n, line) for n, line in enumerate(file.text.split("\n"), 1) if not line.lstrip().startswith(("#", ";"))]
    return tuple((_of_toml if file.form == "toml" else _of_unit)(file.path, lines))


@lru_cache(maxsize=256)
def syntax_error(file: ConfigFile) -> tuple[Place, str] | None:
    """Where the file cannot be parsed, and why. None: it can, or its form has no parser."""
    try:
        if file.form == "json" and file.text.strip():
            json.loads(file.text)
        elif file.form in ("manifest", "yaml", "kubeconfig"):
            first_nodes(file.text)
        elif file.form == "toml" and sys.version_info >= (3, 11):
            tomllib.loads(file.text)
    except json.JSONDecodeError as error:
        return Place(file.path, error.lineno, ""), error.msg
    except yaml.MarkedYAMLError as error:
        # Of a key without a colon, or an open quote, the parser only notices the consequence, lines later.
        began = error.context_mark if "while scanning" in (error.context or "") else None
        mark = began or error.problem_mark
        return Place(file.path, mark.line + 1 if mark else 0, ""), error.problem or ""
    except (yaml.YAMLError, ValueError) as error:
        at = re.search(r" \(at line (\d+), column \d+\)", str(error))
        return Place(file.path, int(at[1]) if at else 0, ""), str(error).replace(at[0] if at else "", "")
    return None


def _of_document(file: ConfigFile, node: yaml.Node | None, path: str = "") -> Iterator[Place]:
    """Items of a list are called by their names: volumes.k8s-certs.hostPath.path."""
    if isinstance(node, yaml.MappingNode):
        for name, value in node.value:
            below = f"{path}.{name.value}".lstrip(".")
            if not isinstance(value, yaml.ScalarNode):
                yield Place(file.path, name.start_mark.line + 1, _short(file, below))
            yield from _of_document(file, value, below)
    elif isinstance(node, yaml.SequenceNode):
        for number, item in enumerate(node.value):
            pairs = item.value if isinstance(item, yaml.MappingNode) else ()
            name = next((str(value.value).replace(".", "-") for key, value in pairs if key.value == "name"), number)
            is_word = path.endswith((".command", ".args"))
            yield from _of_document(file, item, f"{path}.{name}" if pairs and not is_word else path)
    elif node is not None:
        key, line, value = _short(file, path), node.start_mark.line + 1, str(node.value)
        if key in ("command", "args") and value.startswith("-"):
            key, __, value = value.partition("=")
        elif variable := re.fullmatch(r"env\.(.+)\.value", key):
            key = variable[1]
        yield Place(file.path, line, key, value)


def _short(file: ConfigFile, path: str) -> str:
    return _CONTAINER.sub("", path) if file.form == "manifest" else path


def _of_toml(path: str, lines: list[tuple[int, str]]) -> Iterator[Place]:
    table = ""
    for number, line in lines:
        if header := _TABLE.match(line):
            table = re.sub("[\"']", "", header[1])
            yield Place(path, number, table)
        elif pair := _TOML_KEY.match(line):
            yield Place(path, number, ".".join(filter(None, (table, pair[1].strip("\"'")))), pair[2].strip("\"'"))


def _of_unit(path: str, lines: list[tuple[int, str]]) -> Iterator[Place]:
    """Of a unit or a file of variables. Flags are often the value of a variable, or on continued lines."""
    for number, line in lines:
        if assigned := _ASSIGNED.match(line):
            value = assigned[2].strip("\"' ")
            if assigned[1] == "Environment":
                yield from (Place(path, number, *pair) for pair in _VARIABLE.findall(value) if pair[1][:1] != "-")
            elif assigned[1].startswith(("Exec", "EnvironmentFile")):  # a dash before the path makes it optional
                yield Place(path, number, assigned[1], value.lstrip("-@:+!").partition(" ")[0])
            else:
                yield Place(path, number, assigned[1], "" if value.startswith("-") else value)
        for flag, attached, following in _FLAG.findall(line):
            yield Place(path, number, flag, (attached or following).strip('"'))
