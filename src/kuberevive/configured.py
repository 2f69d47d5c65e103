"""Asks Ansible for a cluster's settings where no playbook runs on its inventory: for an address, and for an archive."""

from __future__ import annotations

import base64
import json
import os
import re
import subprocess
import sys
from dataclasses import replace
from typing import Any

from ansible import constants

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.terminal import plain
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.settings.places import unexpanded
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.settings.variable_folders import mentions_settings
from kuberevive import process
from kuberevive.addresses import login
from kuberevive.arguments import Request, has_default_inventory
from kuberevive.commands import UsageError
from kuberevive.environment import environment

__all__ = ["report_directory", "with_inventory_of_address"]

_PATIENCE = 60  # seconds; an inventory may ask a cloud
_READING = ("inventory", "vault_ids", "vault_password_files")  # the options that are needed to read an inventory
# The address and port of each node, and the names of the settings.
_NODES = """
{%- set found = {'places': [], 'settings': []} -%}
{%- for host in query('kuberevive.cluster.hosts') -%}
  {%- set own = hostvars[host] -%}
  {%- set _ = found.places.append([own.ansible_host | default(host) | string, own.ansible_port | default(22) | int]) -%}
  {%- set _ = found.settings.extend(own | list | select('match', 'kuberevive_')) -%}
{%- endfor -%}
"""
_REPORTS = """
{%- set name, first = 'kuberevive_report_dir', (query('kuberevive.cluster.hosts') + ['localhost']) | first -%}
{%- set found = lookup('kuberevive.cluster.place', name) if name in hostvars[first] else '.' -%}
"""


def with_inventory_of_address(request: Request) -> Request | None:
    """Return the request for the inventory of ansible.cfg, if that has settings and lists the addresses as nodes.

    The settings of one cluster, with its consents and accepted findings, must never apply to another.
    """
    if request.command.name == "make-inventory" or not has_default_inventory():
        return None
    given, source = login(request.addresses), _shown(constants.DEFAULT_HOST_LIST)
    if (found := _evaluate(request, _NODES)) is None:
        _tell(f"The settings of {source} are not used, because Ansible could not read them.")
        return None
    # A run refuses a setting that Ansible does not read, but only if the run has that inventory.
    if not found["settings"] and not mentions_settings(constants.DEFAULT_HOST_LIST):
        return None
    if other := next((host for host in given.hosts if [host, int(given.port or 22)] not in found["places"]), ""):
        port = f" with port {given.port or 22}" if any(host == other for host, __ in found["places"]) else ""
        _tell(f"The settings of {source} are not used, because it has no node at {other}{port}.")
        return None
    _tell(f"Using {source} and its settings, because it lists {', '.join(given.hosts)}.")
    user = [json.dumps({"ansible_user": given.user})] if given.user else []
    return replace(request, options={**request.options, "extra_vars": [*user, *request.options.get("extra_vars", ())]})


def report_directory(request: Request) -> str:
    """Return kuberevive_report_dir of the inventory, or the current directory if there is no such setting."""
    if "inventory" not in request.options and not has_default_inventory():
        return "."
    if (found := _evaluate(request, _REPORTS)) is None:
        source = _shown(request.options.get("inventory") or constants.DEFAULT_HOST_LIST)
        raise UsageError(f"Ansible could not read the settings of {source}: add -e kuberevive_report_dir=DIRECTORY")
    if errors := unexpanded([{"kuberevive_report_dir": str(found)}]):
        raise UsageError(errors[0])
    return str(found)


def _evaluate(request: Request, template: str) -> Any:
    """Return the value that a template gives to `found`, or None if Ansible fails. No host is contacted."""
    message = " ".join(template.split()) + "<found:{{ found | to_json | b64encode }}>"
    argv = [
        *(sys.executable, "-P", "-m", "ansible", "adhoc", "localhost", "-c", "local", "-m", "ansible.builtin.debug"),
        *("-a", json.dumps({"msg": message})),
        *request.words({name: request.options.get(name) for name in _READING}),
    ]
    given = environment(os.environ, constants.CONFIG_FILE, False)
    given |= {"ANSIBLE_LOAD_CALLBACK_PLUGINS": "False", "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED": "True"}
    try:  # in a session of its own, so that it cannot prompt for a password
        done = subprocess.run(
            argv,
            env=given,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=_PATIENCE,
            start_new_session=True,
            check=False,
        )
    except subprocess.TimeoutExpired:
        return None
    found = re.search(rb"<found:([\w+/=]+)>", done.stdout)
    return json.loads(base64.b64decode(found[1])) if found else None


def _shown(sources: list[str]) -> str:
    return ", ".join(each.removeprefix(f"{os.getcwd()}/") for each in sources)


def _tell(sentence: str) -> None:
    process.write(2, f"{plain(sentence)}\n".encode(errors="replace"))
