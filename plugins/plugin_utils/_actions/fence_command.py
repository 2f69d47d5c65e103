"""Asks the site's fence command, on the controller, whether a machine has power."""

from __future__ import annotations

import os
import signal
import subprocess
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from ansible.errors import AnsibleError

from .._inspect.fencing.power import FENCE_COMMAND, Power, power_of
from .._run.groups import groups_of, hosts_of
from .._transport.waiting import scaled

__all__ = ["ask_power"]

_SECONDS = 30


def ask_power(variables: Mapping[str, Any], host: str, system_uuid: str) -> Power:
    """Run the host's command, if it has one."""
    hosts = variables.get("hostvars") or {}
    try:
        command = _command(hosts, host)
    except (AnsibleError, ValueError):  # the message may quote a password
        return Power(why="it is not a text, or uses a variable that this host lacks")
    if not command:
        return Power()
    for other in hosts_of(groups_of(variables)):
        with suppress(AnsibleError, ValueError):
            if other != host and _command(hosts, other) == command:
                return Power(why=f"{other} has the same command, so it may ask for another machine")
    # Through its input, so that the list of processes does not show the command.
    with subprocess.Popen(
        ["/bin/sh"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, start_new_session=True
    ) as shell:
        try:
            output = shell.communicate(f"{{\n{command}\n}} </dev/null\n".encode(), scaled(_SECONDS))[0]
        except subprocess.TimeoutExpired:
            os.killpg(shell.pid, signal.SIGKILL)
            return Power(why=f"it has not answered within {scaled(_SECONDS)} s")
    return power_of(shell.returncode, output.decode(errors="replace"), system_uuid, command)


def _command(hosts: Mapping[str, Any], host: str) -> str:
    """Return the host's command, or "". Older versions of Ansible leave a template as it is if it cannot be filled."""
    command = (hosts.get(host) or {}).get(FENCE_COMMAND) or ""
    if not isinstance(command, str) or "{{" in command:
        raise ValueError
    return str(command).strip()
