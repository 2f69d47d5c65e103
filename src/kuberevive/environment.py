"""The settings of Ansible for a run: ours, unless the operator has chosen their own."""

from __future__ import annotations

import os
from collections.abc import Mapping
from configparser import ConfigParser

from ansible import constants

from kuberevive.commands import COLLECTION

__all__ = ["SETTINGS", "environment"]

_SSH = "-o ControlMaster=auto -o ControlPersist=60s -o ServerAliveInterval=5 -o ServerAliveCountMax=3"
# As in the ansible.cfg of a checkout: the key in that file, its variables in the environment, our value.
SETTINGS = (
    ("stdout_callback", ("ANSIBLE_STDOUT_CALLBACK",), "kuberevive.cluster.operator"),
    ("forks", ("ANSIBLE_FORKS",), "20"),
    ("interpreter_python", ("ANSIBLE_PYTHON_INTERPRETER",), "auto_silent"),
    ("nocows", ("ANSIBLE_NOCOWS",), "True"),
    ("display_skipped_hosts", ("ANSIBLE_DISPLAY_SKIPPED_HOSTS",), "False"),
    ("pipelining", ("ANSIBLE_PIPELINING", "ANSIBLE_SSH_PIPELINING"), "True"),
    ("ssh_args", ("ANSIBLE_SSH_ARGS",), _SSH),
)


def environment(given: Mapping[str, str], config: str | None, accepts_host_keys: bool) -> dict[str, str]:
    """Return the environment for ansible-playbook. config is the path of the operator's ansible.cfg, if any."""
    file = ConfigParser(interpolation=None, inline_comment_prefixes=(";",))
    file.read(config or (), encoding="utf-8")
    found = dict(given)
    for key, names, value in SETTINGS:
        is_chosen = any(file.has_option(each, key) for each in ("defaults", "connection", "ssh_connection"))
        if not is_chosen and not any(name in given for name in names):
            found[names[0]] = value
    if accepts_host_keys:  # ssh takes the first value of an option
        others = found.get("ANSIBLE_SSH_ARGS", file.get("ssh_connection", "ssh_args", fallback=""))
        found["ANSIBLE_SSH_ARGS"] = f"-o StrictHostKeyChecking=accept-new {others}"
    # Ours first: an older copy of the collection may be in ~/.ansible.
    found["ANSIBLE_COLLECTIONS_PATH"] = os.pathsep.join([str(COLLECTION.parents[2]), *constants.COLLECTIONS_PATHS])
    found["ANSIBLE_CALLBACKS_ENABLED"] = ",".join([*constants.CALLBACKS_ENABLED, "kuberevive.cluster.results"])
    found["PWD"] = os.getcwd()  # reports go there, and only a shell keeps it up to date
    return found
