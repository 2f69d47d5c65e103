"""The flags, settings and variables in a configuration file, each with its line. Pure."""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import lru_cache

import yaml

from ..._inspect.edits.history import ConfigFile
from ..._inspect.text.yaml_text import first_nodes
from ..common.setting_lines import Line, parse_lines

if sys.version_info >= (3, 11):
    import tomllib

__all__ = ["Place", "places_in", "syntax_error", "unparsable"]

_FLAG = re.compile(r"""(?<![\w/.-])(--?[A-Za-z][\w.-]*)(?:=([^\s"']*|"[^"]*")|[ \t]+([^\s"'\\$-][^\s"']*))?""")
_ASSIGNED = re.compile(r"""\s*(?:export\s+)?([A-Za-z_]\w*)\s*=\s*(.*)""")
_VARIABLE = re.compile(r"""(?<!\w)([A-Za-z_]\w*)=([^\s"']*)""")
_CONTAINER = re.compile(r"^spec\.(?:containers\.[^.]+\.)?")
_MOST = 5000  # the most places read from one file; YAML aliases can make a small document endless


@dataclass(frozen=True)
class Place:
    """A line of a component's configuration."""

    # path on the node
    file: str
    # from 1; 0: the file as a whole
    line: int
    # a flag with its dashes, a setting with dots between its levels, or a variable; empty if only the line is known
    key: str
    # without secrets
    value: str = ""


@lru_cache(maxsize=256)
def places_in(file: ConfigFile) -> tuple[Place, ...]:
    """Return the file's flags, settings and variables in line order; nothing for YAML or JSON that does not parse."""
    if file.form in ("manifest", "yaml", "kubeconfig", "json"):
        try:
            found = _of_document(file, first_nodes(file.text))
            return tuple(place for __, place in zip(range(_MOST), found, strict=False))
        except (yaml.YAMLError, ValueError, RecursionError):
            return ()
    return tuple((_of_toml if file.form == "toml" else _of_unit)(file.path, parse_lines(file.text, file.form)))


@lru_cache(maxsize=256)
def syntax_error(file: ConfigFile) -> tuple[Place, str] | None:
    """Return the place and reason of the file's syntax error, or None if the file parses or its form has no parser."""
    found = unparsable(file.form, file.text) if file.text.strip() else None
    return (Place(file.path, found[0], ""), found[1]) if found else None


def unparsable(form: str, text: str, load: Callable[[str], object] = first_nodes) -> tuple[int, str] | None:
    """Return the line (0 if unknown) at which parsing fails and the reason, or None. `load` parses YAML."""
    try:
        if form == "json":
            json.loads(text)
        elif form in ("manifest", "yaml", "kubeconfig"):
            load(text)
        elif form == "toml" and sys.version_info >= (3, 11):  # an older controller cannot tell
            tomllib.loads(text)
    except json.JSONDecodeError as error:
        return error.lineno, error.msg
    except yaml.MarkedYAMLError as error:
        # The parser notices a missing colon or an open quote only lines later.
        began = error.context_mark if "while scanning" in (error.context or "") else None
        mark = began or error.problem_mark
        return mark.line + 1 if mark else 0, error.problem or ""
    except (yaml.YAMLError, ValueError) as error:
        at = re.search(r" \(at line (\d+), column \d+\)", str(error))
        return int(at[1]) if at else 0, str(error).replace(at[0] if at else "", "")
    return None


def _of_document(file: ConfigFile, node: yaml.Node | None, path: str = "") -> Iterator[Place]:
    """Yield the places below a YAML node. List items are keyed by name: volumes.k8s-certs.hostPath.path."""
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
    """Return the key without a manifest's leading "spec." or "spec.containers.NAME."."""
    return _CONTAINER.sub("", path) if file.form == "manifest" else path


def _of_toml(path: str, lines: list[Line]) -> Iterator[Place]:
    """Yield the place of each setting and table header in a TOML file."""
    for line in lines:
        if line.value.startswith("="):
            yield Place(path, line.number, ".".join(line.path), line.value[1:].strip('"'))
        elif re.match(r"\[+[A-Za-z]", line.value):
            yield Place(path, line.number, line.path[0])


def _of_unit(path: str, lines: list[Line]) -> Iterator[Place]:
    """Yield the places of a unit or environment file, including flags inside variables and on continued lines."""
    for number, line in ((each.number, each.text) for each in lines):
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
