"""Runs a subcommand whose arguments are valid, and gathers its outcome."""

from __future__ import annotations

import os
import tempfile
from pathlib import Path
from typing import Any

from kuberevive import process
from kuberevive.arguments import Request
from kuberevive.backup_key import offer_key
from kuberevive.configured import with_inventory_of_address
from kuberevive.dialogue import Terminal, repair
from kuberevive.playbooks import LISTING, Playbooks
from kuberevive.shutdown import shut_down

__all__ = ["run"]

_UNKNOWN_KEY = (
    "The SSH host key of a node is unknown or has changed. Log in to it once with ssh and compare\n"
    "the fingerprint, or add --accept-host-keys to trust unknown keys as they are now."
)
# What --json adds to the report, as (output key, action, key in the action's result).
_MORE = (
    ("runs", "run_info", "runs"),
    ("undo", "run_undo", "lines"),
    ("backups", "backup", "backups"),
    ("files", "backup", "path"),
    ("files", "cluster_nodes", "path"),
    ("files", "evidence", "path"),
    ("files", "kubeconfig_fetch", "path"),
)


def run(request: Request, began: float) -> dict[str, Any]:
    """Return the outcome that --json prints. `began` is when the command was started, in epoch seconds."""
    command, own = request.command, request.own  # --repair selects another playbook
    if own.evidence is not None or own.example:
        from kuberevive.evidence import diagnose_archive  # noqa: PLC0415  # loads all checks, which takes a second

        return diagnose_archive(request)
    is_preview = any(request.options.get(name) for name in ("check", *LISTING))
    may_ask, terminal = os.isatty(0) and not own.yes and not is_preview, Terminal(2 if own.json else 1)
    with tempfile.TemporaryDirectory(prefix="kuberevive-") as directory:
        configured = with_inventory_of_address(request) if request.addresses else None
        playbooks = Playbooks(configured or request, Path(directory), began)
        found = playbooks.find_nodes() if request.addresses and not configured else None
        if found and (found.exit_code or command.name == "make-inventory"):
            result = found
        elif command.name == "shutdown":
            result = shut_down(playbooks, terminal, may_ask=may_ask)
        elif command.repairs and may_ask:
            has_tags = any(set(request.options.get(name) or ()) - {"all"} for name in ("tags", "skip_tags"))
            has_canaries = command.playbook == "recover-power-loss"
            result = repair(playbooks.run, own.allow, terminal, has_canaries=has_canaries, has_tags=has_tags)
        else:
            result = playbooks.run(own.allow)
            if may_ask and (public := offer_key(result, terminal)):
                result = playbooks.run(own.allow, kuberevive_backup_recipients=[public])
    if "Host key verification failed" in str(result):
        process.write(2, f"{_UNKNOWN_KEY}\n".encode())
    outcome = {**result.report, "exit_code": result.exit_code, "errors": result.errors, "outcome": result.outcome}
    for name, action, key in _MORE:
        if values := {host: each[key] for host, each in result.actions.get(action, {}).items() if key in each}:
            outcome[name] = sorted(set(values.values()) - {""}) if name == "files" else values
    return outcome
