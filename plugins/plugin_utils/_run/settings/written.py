"""List the settings that stand in the text of an inventory or a file of variables, whether Ansible reads them or not.

Ansible keeps only the last value of a variable, and does not say where it stood.
"""

from __future__ import annotations

import ast
import re
import shlex
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import NamedTuple

import yaml
from ansible.errors import AnsibleError
from ansible.plugins.inventory import BaseInventoryPlugin

from ..._typed.yaml_text import MERGE, Document, entries, line_of
from ..variables import is_setting, typed

__all__ = ["ADDRESS", "SECTION", "Owner", "Written", "hosts_in", "in_ini", "in_variables", "in_yaml"]

# The variables that say which machine a host is.
ADDRESS = ("ansible_host", "ansible_port")
# The header of an INI section: its group, and vars, children or nothing.
SECTION = re.compile(r"\[([^:\]\s]+)(?::(\w+))?\]\s*(?:#.*)?")
_NAME = re.compile(r"(?<!\S)(?<!-e )(\w+)\s*[=:]")
_QUOTED = re.compile(r""""[^"]*"|'[^']*'""")


class Owner(NamedTuple):
    """The group or host for which a variable is set."""

    # "group" or "host"
    kind: str
    name: str


@dataclass(frozen=True)
class Written:
    """One place at which a variable is given a value."""

    name: str
    line: int
    # None if Ansible does not read this place as a variable.
    owner: Owner | None = None
    # Equal for two spellings of the same value. It may be a secret, so no message quotes it.
    value: str = ""


def hosts_in(pattern: str) -> tuple[list[str], int | None]:
    """Return the hosts and the port of a word such as w[1:3]:2222."""
    with suppress(AnsibleError, ValueError):
        names, port = BaseInventoryPlugin()._expand_hostpattern(pattern)
        return list(names), port
    return [], None


def in_ini(text: str) -> Iterator[Written]:
    """Yield the settings and the hosts' addresses of an INI inventory that Ansible has parsed."""
    group, section = "ungrouped", "hosts"
    for number, line in enumerate(map(str.strip, text.removeprefix("\ufeff").splitlines()), 1):
        if not line or line.startswith(("#", ";")):
            continue
        if header := SECTION.fullmatch(line):
            group, section = header[1], header[2] or "hosts"
            continue
        read: list[Written] = []
        if section == "vars":
            name, __, value = map(str.strip, line.partition("="))
            read = [_written(name, number, Owner("group", group), _literal(value))] if is_setting(name) else []
        elif section == "hosts":
            read = list(_in_host_line(line, number))
        yield from read
        names = {each.name for each in read}
        yield from (each for each in _in_line(line, number) if each.name not in names)


def in_yaml(text: str) -> list[Written]:
    """Return the settings and the hosts' addresses of a YAML inventory. A plugin's configuration has none."""
    document = _document(text)
    if document is None or any(key.value == "plugin" for key, __ in entries(document.root)):
        return []
    read = [each for name, group in _pairs(document.root) for each in _in_group(name.value, group, set())]
    return [*read, *_unread(document, read)]


def in_variables(text: str, owner: Owner) -> list[Written]:
    """Return the settings in a file of variables for this owner, also if the file is no YAML."""
    document = _document(text)
    if document is None or not isinstance(document.root, yaml.MappingNode):
        return [each for number, line in enumerate(text.splitlines(), 1) for each in _in_line(line, number)]
    read = list(_in_map(document.root, owner))
    return [*read, *_unread(document, read)]


def _written(name: str, line: int, owner: Owner, value: object) -> Written:
    return Written(name, line, owner, str(typed(name, value)))


def _in_line(line: str, number: int) -> Iterator[Written]:
    """Yield each setting that a line of plain text seems to set, outside its quotes and its comment."""
    words = _QUOTED.sub("", line.removeprefix("\ufeff")).partition("#")[0]
    yield from (Written(name, number) for name in _NAME.findall(words) if is_setting(name))


def _in_host_line(line: str, number: int) -> Iterator[Written]:
    pattern, *words = shlex.split(line, comments=True)
    hosts, port = hosts_in(pattern)
    words += [f"ansible_port={port}"] if port else []
    for name, __, value in (word.partition("=") for word in words):
        if is_setting(name) or name in ADDRESS:
            yield from (_written(name, number, Owner("host", host), _literal(value)) for host in hosts)


def _literal(text: str) -> object:
    """Return an INI value as Ansible reads it. A number or a truth value stays text, as in `_value`."""
    with suppress(SyntaxError, ValueError, TypeError):
        value = ast.literal_eval(text)
        return value if isinstance(value, list | dict) else str(value)
    return text


def _document(text: str) -> Document | None:
    with suppress(yaml.YAMLError):
        return Document.of(text.replace("\t", " "))  # JSON may have tabs
    return None


def _pairs(node: yaml.Node | None) -> list[tuple[yaml.Node, yaml.Node]]:
    """Return the keys and values of a mapping, with those that << adds and the mapping does not replace."""
    found = {key.value: (key, value) for key, value in entries(node)}
    __, merged = found.pop(MERGE, (None, None))
    for other in merged.value if isinstance(merged, yaml.SequenceNode) else [merged]:
        if other is not None and other is not node:
            found = {key.value: (key, value) for key, value in _pairs(other)} | found
    return list(found.values())


def _value(node: yaml.Node) -> object:
    """Return a node's lists and maps, with text for each scalar. So a tag such as !vault needs no password."""
    if isinstance(node, yaml.SequenceNode):
        return [_value(item) for item in node.value]
    if isinstance(node, yaml.MappingNode):
        return {key.value: _value(value) for key, value in _pairs(node)}
    return node.value


def _in_map(node: yaml.Node | None, owner: Owner, also: tuple[str, ...] = ()) -> Iterator[Written]:
    for key, value in _pairs(node):
        if is_setting(key.value) or key.value in also:
            yield _written(key.value, line_of(key), owner, _value(value))


def _in_group(name: str, group: yaml.Node, above: set[int]) -> Iterator[Written]:
    if id(group) in above:
        return
    sections = {key.value: value for key, value in _pairs(group)}
    yield from _in_map(sections.get("vars"), Owner("group", name))
    for pattern, variables in _pairs(sections.get("hosts")):
        for host in hosts_in(pattern.value)[0]:
            yield from _in_map(variables, Owner("host", host), ADDRESS)
    for child, its_group in _pairs(sections.get("children")):
        yield from _in_group(child.value, its_group, {*above, id(group)})


def _unread(document: Document, read: list[Written]) -> Iterator[Written]:
    """Yield each key with a setting's name that is no variable, because it stands too deep.

    A site may keep such keys for a purpose: to merge them elsewhere, or as the extra_vars of a job.
    """
    places = {(each.name, each.line) for each in read}
    merges = (value for node in document.nodes(document.root) for key, value in entries(node) if key.value == MERGE)
    waiting, seen = [document.root], {id(node) for value in merges for node in document.nodes(value)}
    while waiting:
        node = waiting.pop()
        if id(node) in seen:
            continue
        seen.add(id(node))
        if isinstance(node, yaml.SequenceNode):
            waiting += node.value
        for key, value in entries(node):
            name = key.value.strip("\ufeff\u200b\xa0 ")
            if is_setting(name) and (name, line_of(key)) not in places:
                yield Written(name, line_of(key))
            elif not is_setting(name) and not name.endswith("extra_vars"):
                waiting.append(value)
