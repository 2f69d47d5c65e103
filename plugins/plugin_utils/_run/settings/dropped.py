"""Find each setting that stands in a file of the inventory, and would have no effect.

A setting is in effect, or gives way to that of another group or host by Ansible's precedence. Any other is refused:
one that Ansible does not read, one that is given twice for the same group or host, and one that reaches no node.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ..._inspect.site.definitions import is_checks_variable
from ..groups import ROLES, groups_of, hosts_of
from ..preflight import OF_THE_RUN
from .inventory_files import files_of, language_of, paths_of, text_of
from .variable_folders import files_in, folders_of
from .written import ADDRESS, Owner, Written, in_ini, in_variables, in_yaml

__all__ = ["dropped_settings"]

_SHOWN = 10  # errors
_NO_VARIABLE = (
    "Ansible reads no variable there: write NAME: VALUE at the level of variables, or NAME=VALUE below [all:vars]"
)


@dataclass(frozen=True)
class _Setting:
    """A setting in a file."""

    path: str
    written: Written
    # Why Ansible does not load the file, and what to do; empty if it does.
    why_unloaded: str = ""

    @property
    def place(self) -> str:
        """Return the file and the line."""
        return f"{self.path}, line {self.written.line}"


def dropped_settings(loader: Any, inventory: Any, task_vars: Mapping[str, Any]) -> list[str]:
    """Return an error for each setting without effect. Ansible must have parsed the whole inventory."""
    settings = list(_in_sources(loader, inventory))
    errors: list[str] = []
    for folder in folders_of(inventory._sources, loader.get_basedir()):
        try:
            for file in files_in(folder, loader, inventory):
                settings += [
                    _Setting(file.path, each, file.why_unloaded) for each in in_variables(file.text, file.owner)
                ]
        except OSError as error:
            errors.append(
                f"{error.filename} may have settings, but cannot be read ({error.strerror}): correct its mode or link"
            )
    read = [each for each in settings if each.written.owner and not each.why_unloaded]
    nodes = hosts_of(groups_of(task_vars))
    errors += _unread(settings, read, nodes, task_vars)
    errors += _given_twice(read)
    # An inventory whose groups are chosen by name may have further clusters, each with its own settings.
    if nodes and not any(task_vars.get(variable) for variable, __ in ROLES.values()):
        errors += _for_no_node(read, inventory, set(nodes))
    return list(dict.fromkeys(errors))[:_SHOWN]


def _unread(
    settings: Iterable[_Setting], read: Collection[_Setting], nodes: Collection[str], task_vars: Mapping[str, Any]
) -> Iterator[str]:
    """Yield an error for each setting that Ansible does not read, unless the run has that setting anyway."""
    values = {(each.written.name, each.written.owner, each.written.value) for each in read}
    names = {each.written.name for each in read}
    templated = {each.written.name for each in read if "{{" in each.written.value}
    for setting in settings:
        name, owner = setting.written.name, setting.written.owner
        if (name, owner, setting.written.value) in values or name in task_vars.get("groups", ()):
            continue
        if owner is None and name in templated:  # the key of a site's own map, from which the template takes it
            continue
        # It comes from -e, or from a plugin that reads other files than Ansible does, such as encrypted ones.
        if name not in names and any(name in task_vars["hostvars"].raw_get(node) for node in nodes):
            continue
        yield f"{setting.place}: {name} has no effect, because {setting.why_unloaded or _NO_VARIABLE}"


def _given_twice(read: Iterable[_Setting]) -> Iterator[str]:
    """Yield an error for each setting that has two values for the same group or host."""
    first: dict[tuple[str, Owner | None], _Setting] = {}
    for setting in read:
        name, owner = setting.written.name, setting.written.owner
        earlier = first.setdefault((name, owner), setting)
        if owner and earlier.written.value != setting.written.value:
            advice = "give each machine a name of its own" if name in ADDRESS else "set it in one place"
            yield (
                f"{setting.place}: {name} of the {owner.kind} {owner.name} has another value in {earlier.place}, "
                f"and Ansible would drop one of the two: {advice}"
            )


def _for_no_node(read: Iterable[_Setting], inventory: Any, nodes: set[str]) -> Iterator[str]:
    """Yield an error for each setting that only nodes can have, and whose group or host has none."""
    for setting in read:
        name, owner = setting.written.name, setting.written.owner
        is_of_the_run = name in (*OF_THE_RUN, "kuberevive_storage_namespaces")
        if owner is None or not (is_of_the_run or is_checks_variable(name)):
            continue
        if owner.kind == "host":
            hosts = {owner.name}
        elif group := inventory.groups.get(owner.name):
            hosts = {host.name for host in group.get_hosts()}
        else:
            continue  # Ansible has replaced characters in the group's name
        # An empty group may have checks for the hosts that it will get.
        if not hosts & nodes and (hosts or is_of_the_run):
            what = "is" if owner.kind == "host" else "has"
            yield (
                f"{setting.place}: {name} has no effect, because the {owner.kind} {owner.name} {what} no node of the "
                "cluster: set it for the group all"
            )


def _in_sources(loader: Any, inventory: Any) -> Iterator[_Setting]:
    """Yield the settings in the inventory files themselves."""
    for path in dict.fromkeys(file for source in paths_of(inventory._sources) for file in files_of(source)):
        text = text_of(loader, path)
        language = language_of(path, text, is_parsed=True)
        if language != "other" and path in inventory._inventory.processed_sources:
            yield from (_Setting(path, each) for each in (in_yaml if language == "yaml" else in_ini)(text))
