"""The files that make a directory with an inventory the place of a cluster's settings. Pure."""

from __future__ import annotations

import json
from collections.abc import Mapping

from ..._backup.keys import PRIVATE_FILE, PUBLIC_FILE

__all__ = ["CONFIG", "INVENTORY", "NAMES", "SETTINGS", "config_text", "settings_text"]

CONFIG, INVENTORY, SETTINGS = "ansible.cfg", "hosts.yml", "group_vars/all/kuberevive.yml"
# Each setting: what it means, a value, and whether that value is in effect unless the operator gives one.
_SETTINGS = {
    "kuberevive_report_dir": ("Where reports and evidence archives are written.", "reports", True),
    "kuberevive_backup": ("Where backups are kept: a directory, or s3://BUCKET/PREFIX.", "~/kuberevive-backups", False),
    "kuberevive_backup_endpoint": ("The URL of S3 storage that is not Amazon's.", "https://s3.example.com", False),
    "kuberevive_backup_recipients": (
        "The public keys that backups are encrypted for. The first `kuberevive backup` offers to make this one.",
        str(PUBLIC_FILE),
        True,
    ),
    "kuberevive_backup_key": (
        "The private key that opens the backups. Keep it away from this machine, and bring it here for a restore.",
        str(PRIVATE_FILE),
        False,
    ),
}
NAMES = tuple(_SETTINGS)


def config_text() -> str:
    """Return an ansible.cfg with which ansible-playbook behaves as the command does."""
    return f"""\
# Ansible reads this file if it is started in this directory, or if ANSIBLE_CONFIG names the file.
[defaults]
inventory = {INVENTORY}
stdout_callback = kuberevive.cluster.operator
forks = 20
interpreter_python = auto_silent

[ssh_connection]
pipelining = True
ssh_args = -o ControlMaster=auto -o ControlPersist=60s -o ServerAliveInterval=5 -o ServerAliveCountMax=3
"""


def settings_text(given: Mapping[str, object]) -> str:
    """Return the group_vars with the given values, and with the other settings as defaults or as comments."""
    lines = ["---", f"# The settings of this cluster. A relative path starts from the directory of {INVENTORY}."]
    for name, (meaning, usual, is_set) in _SETTINGS.items():
        value = json.dumps(given.get(name, usual), ensure_ascii=False)
        tag = "!unsafe " if "{" in value else ""
        lines += ["", f"# {meaning}", f"{'' if is_set or name in given else '# '}{name}: {tag}{value}"]
    return "\n".join(lines) + "\n"
