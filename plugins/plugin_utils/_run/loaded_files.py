"""Find what Ansible has left out of the inventory and of our variables. It only warns of that, if at all, and goes on.

Ansible's own record says which sources it has parsed, so no script or cloud is asked twice. It has no public way to
that record, to the files that it has loaded, or to the line at which its INI parser stopped.
"""

from __future__ import annotations

import ast
import os
import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Any

import yaml
from ansible import context
from ansible.errors import AnsibleActionFail, AnsibleError
from ansible.inventory.data import InventoryData
from ansible.plugins.inventory.ini import InventoryModule

from .._typed.values import listed
from .._typed.yaml_text import MERGE, Document, Mistake, entries, line_of
from .command_line import dropped_values
from .groups import groups_of, hosts_of
from .settings.dropped import dropped_settings
from .settings.inventory_files import files_of, language_of, paths_of, text_of
from .settings.written import SECTION
from .store import RunStore

__all__ = ["loaded_tags", "misread", "misread_inventory", "misread_variables", "refuse_misread"]

_NOTE = "misread"
_PREFIXES = ("kuberevive_", "scheduled_renewal_")
_DEFAULT = "/etc/ansible/hosts"  # Ansible names it even if it does not exist
_YAML = ("", ".yml", ".yaml", ".json")
_SECTIONS = ("hosts", "children", "vars")
_SHOWN = 10  # mistakes for each file
_OTHER_BLANK = re.compile(r"[\xa0\u2000-\u200b\u202f\u3000\ufeff]")
_RETYPE = "this line has a no-break space or an invisible character: type its blanks again"
# A line of a :vars section with a comment, for the variables that cannot contain one. A recipient can.
_COMMENTED = re.compile(
    r"(kuberevive_(?!backup_recipients)\w+|ansible_(?:user|host|port|ssh_private_key_file))\s*=\s*(.*\s[#;].*)"
)


def misread(action: Any, task_vars: Mapping[str, Any]) -> list[str]:
    """Return an error for each place at which this run's files or options say more than Ansible has read.

    Ansible loads the files of a host's variables when these are first used, so use them before.
    """
    inventory, loader = action._task.get_variable_manager()._inventory, action._loader
    found = misread_inventory(loader, inventory._sources, inventory._inventory.processed_sources)
    found += dropped_values(context.CLIARGS.get("extra_vars") or ())
    found = list(dict.fromkeys(found + misread_variables(loader, list(loader._FILE_CACHE))))
    found = found or dropped_settings(loader, inventory, task_vars, action._task.get_variable_manager().extra_vars)
    RunStore.of_this_run().put_note(_NOTE, found)
    return found


def refuse_misread(action: Any, task_vars: Mapping[str, Any]) -> None:
    """Fail the task if the run's files are misread. This only has work to do in a playbook without the preflight."""
    if (found := RunStore.of_this_run().note(_NOTE)) is None:
        for host in hosts_of(groups_of(task_vars)):
            task_vars["hostvars"].get(host)
        found = misread(action, task_vars)
    if found:
        raise AnsibleActionFail("Nothing was done: " + "; ".join(found))


def misread_inventory(loader: Any, sources: Iterable[str], parsed: Collection[str]) -> list[str]:
    """Return an error for each source, or line of one, that is missing from the inventory."""
    found = []
    for path in (file for source in paths_of(sources) for file in files_of(source)):
        if path in parsed or os.path.exists(path):
            found += _in_inventory(loader, path, path in parsed)
        elif path != _DEFAULT:
            found.append(f"the inventory {path} does not exist: correct the path")
    return found


def misread_variables(loader: Any, paths: Iterable[str]) -> list[str]:
    """Return an error for each of our variables that YAML changes, in files of variables and in playbooks."""
    found = []
    for path in paths:
        with suppress(AnsibleError, yaml.YAMLError):  # Ansible has read it, so it is JSON, or gone since
            if any(prefix in (text := text_of(loader, path)) for prefix in _PREFIXES):
                found += _placed(path, Document.of(text).misread_variables(_PREFIXES))
    return found


def loaded_tags(loader: Any) -> set[str]:
    """Return the tags in the playbooks and tasks that Ansible has loaded."""
    found, waiting = set(), list(loader._FILE_CACHE.values())
    while waiting:
        data = waiting.pop()
        if isinstance(data, list):
            waiting += data
        elif isinstance(data, dict):
            waiting += data.values()
            if isinstance(data.get("tags"), str | list):
                found.update(listed(data["tags"]))
    return found


def _placed(path: str, mistakes: Iterable[Mistake]) -> list[str]:
    return [f"{path}, line {line}: {problem}" for line, problem in sorted(set(mistakes))[:_SHOWN]]


def _in_inventory(loader: Any, path: str, is_parsed: bool) -> list[str]:
    try:
        text = text_of(loader, path)
    except AnsibleError:
        return [f"the inventory {path} cannot be read: correct its mode, or give the password of its vault"]
    if re.search(r"^apiVersion: ", text, re.MULTILINE):
        return []  # installers keep patches and kubeconfigs in the inventory's directory
    extension = os.path.splitext(path)[1]
    advice = "correct what Ansible's warning says, or move the file away if it is no inventory"
    language = language_of(path, text, is_parsed)
    mistakes: list[Mistake]
    if language == "other":
        mistakes = []
    elif "\0" in text:
        mistakes, advice = [], "save it as UTF-8, or move it away if it is no inventory"
    elif language == "ini":
        mistakes = [*_misread_lines(text), *(() if is_parsed else _Ini.refused_line(loader, path, text))]
    elif extension in _YAML:
        mistakes = _in_yaml(text, is_parsed)
    else:
        mistakes, advice = [], "Ansible only reads YAML from a file that ends with .yml"
    return _placed(path, mistakes) or ([] if is_parsed else [f"the inventory {path} could not be parsed: {advice}"])


def _misread_lines(text: str) -> Iterator[Mistake]:
    """Yield each INI line with a blank that divides no words, a comment that joins a value, or NAME= as a host."""
    lists_hosts = True
    for number, line in enumerate(map(str.strip, text.removeprefix("\ufeff").splitlines()), 1):
        if header := SECTION.fullmatch(line):
            lists_hosts = header[2] in (None, "hosts")
        if _OTHER_BLANK.search(re.sub(r"""^;.*|#.*|"[^"]*"|'[^']*'""", "", line)):
            yield number, _RETYPE
        elif lists_hosts and (found := re.match(r"(\w+)=", line)):
            yield (
                number,
                f"Ansible reads this line as a host: set {found[1]} below [GROUP:vars], or after a host",
            )
        elif (found := _COMMENTED.fullmatch(line)) and not _is_literal(found[2]):
            yield number, f"Ansible reads the comment as a part of {found[1]}: move the comment to its own line"


def _is_literal(text: str) -> bool:
    """Tell whether Ansible reads an INI value as Python, which drops a comment."""
    try:
        ast.literal_eval(text)
    except (SyntaxError, ValueError):
        return False
    return True


class _Ini(InventoryModule):  # type: ignore[misc]  # Ansible has no type information
    """Ansible's INI parser, which here remembers the line at which it stopped."""

    stopped_at = 0

    def _parse(self, *arguments: Any) -> None:
        try:
            super()._parse(*arguments)
        finally:  # since ansible-core 2.19, the line is in _origin
            self.stopped_at = self._origin.line_num if hasattr(self, "_origin") else self.lineno

    @classmethod
    def refused_line(cls, loader: Any, path: str, text: str) -> Iterator[Mistake]:
        """Yield the line that the parser refuses. Its own message may quote a password."""
        parser = cls()
        with suppress(AnsibleError):
            parser.parse(InventoryData(), loader, path)
            return
        if text.startswith("\ufeff") and parser.stopped_at == 1:
            yield 1, "Ansible cannot parse a file that begins with a byte order mark: save it as UTF-8 without one"
        elif parser.stopped_at:
            forms = "write [GROUP] or HOST NAME=VALUE, with no blank in the brackets or around ="
            groups = "define each group that :vars or :children names"
            yield parser.stopped_at, f"Ansible cannot parse this line of the inventory: {forms}, and {groups}"


def _in_yaml(text: str, is_parsed: bool) -> list[Mistake]:
    if not is_parsed and "\ufffd" in text:
        line = text.partition("\ufffd")[0].count("\n") + 1
        return [(line, "Ansible cannot parse this line of the inventory: save the file as UTF-8")]
    try:
        document = Document.of(text)
    except yaml.MarkedYAMLError as error:
        line = error.problem_mark.line + 1 if error.problem_mark else 1
        problem = f"the inventory is no YAML ({error.problem}): check the indentation and the colons up to here"
        if "\xa0" in text:
            problem += ", and replace the file's no-break spaces with blanks"
        return [] if is_parsed else [(line, problem)]  # JSON may have tabs
    except yaml.YAMLError:
        return []
    if any(key.value == "plugin" for key, __ in entries(document.root)):
        return []
    uses = Counter(id(value) for node in document.nodes(document.root) for __, value in entries(node))
    # A key at the top may only hold an anchor, for use further down.
    groups = [(name, group) for name, group in entries(document.root) if uses[id(group)] == 1 or _is_group(group)]
    return [*document.lost_text(document.root), *document.misread_variables(_PREFIXES), *_skipped(groups, set())]


def _is_group(node: yaml.Node) -> bool:
    return any(key.value in _SECTIONS for key, __ in entries(node))


def _is_map(node: yaml.Node) -> bool:
    return isinstance(node, yaml.MappingNode) or node.tag.endswith(":null")


def _skipped(groups: Iterable[tuple[yaml.Node, yaml.Node]], seen: set[int]) -> Iterator[Mistake]:
    """Yield each part of these groups that Ansible's YAML plugin skips or refuses."""
    for name, group in groups:
        if name.value == MERGE or id(group) in seen:
            continue
        seen.add(id(group))
        if not _is_map(group):
            yield line_of(name), f"{name.value} is no group: write hosts: below it, and then HOST: for each host"
        for key, value in entries(group):
            is_one_name = value.tag.endswith(":str") and re.fullmatch(r"[^\s,]+", value.value)
            if key.value not in (*_SECTIONS, MERGE):
                problem = f"Ansible skips {key.value}, because the group {name.value} only takes hosts, children, vars"
                yield line_of(key), f"{problem}: correct its name or its indentation"
            elif key.value != MERGE and not _is_map(value) and not is_one_name:
                yield line_of(key), f"write a line NAME: for each entry below {key.value}, with a colon and without a -"
            elif key.value == "children":
                yield from _skipped(entries(value), seen)
            elif key.value == "hosts":
                yield from _wrong_hosts(value)


def _wrong_hosts(hosts: yaml.Node) -> Iterator[Mistake]:
    """Yield each host that is no name with variables, and each that stands among the variables of another."""
    for host, variables in entries(hosts):
        if host.value == MERGE:
            continue
        if not _is_map(variables) or not host.tag.endswith(":str"):
            yield line_of(host), "write a host as NAME:, in quotes if it is a number, and indent its variables below it"
        for key, value in entries(variables):
            if key.value != MERGE and any(inner.value == "ansible_host" for inner, __ in entries(value)):
                yield line_of(key), f"{key.value} is read as a variable of the host {host.value}: indent it less"
