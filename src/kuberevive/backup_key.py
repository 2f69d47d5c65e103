"""Offers a key to an operator who starts a backup on a terminal without one."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup import keys
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.errors import BackupError
from kuberevive.commands import UsageError
from kuberevive.dialogue import Terminal
from kuberevive.playbooks import Result

__all__ = ["offer_key"]

_PRIVATE = Path("kuberevive-backup.key")
_PUBLIC = Path("kuberevive-backup.key.pub")


def offer_key(result: Result, terminal: Terminal) -> str:
    """Return the file with the public key to run the backup again with, or an empty string.

    result comes from the first attempt, because only the playbook knows whether the inventory names a key.
    """
    if keys.NO_RECIPIENT not in result.errors:
        return ""
    exists = _PUBLIC.exists()
    question = f"Use the public key in ./{_PUBLIC}?" if exists else f"Make a new key in ./{_PRIVATE}?"
    terminal.say()
    if terminal.ask(f"{question} [y/N]") not in ("y", "yes"):
        return ""
    if not exists:
        try:
            keys.generate(_PRIVATE, _PUBLIC)
        except BackupError as error:
            raise UsageError(str(error)) from None
        terminal.say(
            f"Move {_PRIVATE.absolute()} to two safe places, away from the cluster and from this machine: "
            "no backup can be opened without it."
        )
    terminal.say(f"For later backups, add -e kuberevive_backup_recipients={_PUBLIC}")
    return str(_PUBLIC)
