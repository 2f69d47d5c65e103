"""Offers a key to an operator who starts a backup on a terminal without one."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup import keys
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.errors import BackupError
from kuberevive.commands import UsageError
from kuberevive.dialogue import Terminal
from kuberevive.playbooks import Result

__all__ = ["offer_key"]


def offer_key(result: Result, terminal: Terminal) -> str:
    """Return the file with the public key to run the backup again with, or an empty string.

    result comes from the first attempt, because only the playbook knows whether the inventory names a key.
    """
    wanted = (each["public_key"] for each in result.actions.get("backup", {}).values() if "public_key" in each)
    if not (name := next(wanted, "")):
        return ""
    public = Path(name).absolute()
    private, exists = public.with_name(keys.PRIVATE_FILE.name), public.exists()
    question = f"Use the public key in {public}?" if exists else f"Make a new key in {private}?"
    terminal.say()
    if terminal.ask(f"{question} [y/N]") not in ("y", "yes"):
        return ""
    if not exists:
        try:
            keys.generate(private, public)
        except BackupError as error:
            raise UsageError(str(error)) from None
        terminal.say(
            f"Move {private} to two safe places, away from the cluster and from this machine: "
            "no backup can be opened without it."
        )
    if name == str(keys.PUBLIC_FILE):  # no setting names it
        terminal.say(f"To use it from any directory, set kuberevive_backup_recipients: {public} in your inventory.")
    return str(public)
