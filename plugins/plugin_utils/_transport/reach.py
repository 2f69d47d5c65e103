"""Connects an action to another host of the inventory than that of its task, with the variables of that host.

delegate_to applies to a whole task: a repair on several hosts would be a list of tasks that decide in templates.
delegate_to also resolves `ansible_host: "{{ inventory_hostname }}.example.com"` with the name of the wrong host
(ansible-core 2.16 to 2.21).
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from copy import copy
from typing import Any
from uuid import uuid4

from ansible import constants
from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.loader import become_loader, connection_loader

from .paramiko_input import is_paramiko

__all__ = ["reach"]


def reach(action: Any, host: str, task_vars: Mapping[str, Any]) -> Any:
    """Return a copy of the action that is connected to `host`. The caller closes the connection."""
    if host not in (task_vars.get("hostvars") or {}):
        raise AnsibleError(f"the inventory has no host {host}")
    own = _Variables(action, host, task_vars)
    task = action._task
    there = copy(action)
    there._play_context = context = action._play_context.copy()
    context.remote_addr = str(own.get("ansible_host", host))
    name = str(own.get("ansible_connection", task.connection or "ssh"))
    connection = connection_loader.get(
        name, context, new_stdin=None, task_uuid=task._uuid, ansible_playbook_pid=str(os.getppid())
    )
    if connection is None:
        raise AnsibleError(f"{host}: there is no connection plugin {name}")
    if is_paramiko(connection):
        # That plugin shares a connection by its address. A forked process would inherit it without its thread.
        key = uuid4().hex
        connection._cache_key = lambda: key
    # The connection has its own option named retries.
    keys = {k: v for k, v in task.dump_attrs().items() if k != "retries"}
    keys["timeout"] = context.timeout
    keys.update({k: v for k, v in (("password", context.password), ("become_pass", context.become_pass)) if v})
    _set(connection, "connection", own, keys)
    _set(connection._shell, "shell", own, keys)
    if boolean(own.get("ansible_become", task.become) or False, strict=False):
        method = str(own.get("ansible_become_method", task.become_method) or "sudo")
        plugin = become_loader.get(method)
        if plugin is None:
            raise AnsibleError(f"{host}: there is no become plugin {method}")
        connection.set_become_plugin(plugin)
        _set(plugin, "become", own, keys)
    there._connection = connection
    return there


class _Variables:
    """The variables of a host, and those that the play has for all hosts."""

    def __init__(self, action: Any, host: str, task_vars: Mapping[str, Any]) -> None:
        hosts = task_vars["hostvars"]
        here = hosts.get(task_vars.get("inventory_hostname")) or {}
        self._action, self._host, self._hosts, self._own = action, host, hosts, hosts[host]
        # Ansible adds the connection of the task's own host to its variables, under all names of each option.
        skipped: set[str] = set()
        for option, names in constants.MAGIC_VARIABLE_MAPPING.items():
            templates = {name for name in names if _is_template(task_vars.get(name))}
            if any(name in here for name in names):
                skipped.update(names)
            elif templates or option == "remote_addr":
                skipped.update(set(names) - templates)
        self._play = {k: v for k, v in task_vars.items() if k not in here and k not in skipped}
        self._play["inventory_hostname"] = host  # a variable of the task that hostvars do not have

    def get(self, name: str, default: Any = None) -> Any:
        """Return the host's value of a variable, else the play's value for that host, else the default."""
        if name in self._own:
            return self._own[name]
        value = self._play.get(name, default)
        if not _is_template(value):
            return value
        variables = {**self._play, **self._hosts.raw_get(self._host)}
        return self._action._templar.copy_with_new_env(available_variables=variables).template(value)

    def __contains__(self, name: str) -> bool:
        return name in self._own or name in self._play


def _is_template(value: object) -> bool:
    return isinstance(value, str) and ("{{" in value or "{%" in value)


def _set(plugin: Any, kind: str, own: _Variables, keys: dict[str, Any]) -> None:
    """Set the options of a connection, shell or become plugin from the host's variables and the task's keywords."""
    names = constants.config.get_plugin_vars(kind, plugin._load_name)
    plugin.set_options(task_keys=keys, var_options={name: own.get(name) for name in names if name in own})
