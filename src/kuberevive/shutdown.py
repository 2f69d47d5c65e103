"""Runs a shutdown: on a terminal, first its checks, its backup and its plan, and then the question."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from kuberevive import process
from kuberevive.backup_key import offer_key
from kuberevive.dialogue import Terminal
from kuberevive.playbooks import Playbooks, Result

__all__ = ["shut_down"]


def shut_down(playbooks: Playbooks, terminal: Terminal, *, may_ask: bool) -> Result:
    """Run the playbook, and ask if it stopped for lack of a yes. Return the last result."""
    result = playbooks.run(())
    if may_ask and (public := offer_key(result, terminal)):
        result = playbooks.run((), kuberevive_backup_recipients=[public])
    if not (pending := _pending(result)):
        return result
    if not may_ask:
        process.write(2, f"{pending['msg']}\n".encode())
        return replace(result, errors=[*result.errors, str(pending["msg"])])
    terminal.say()
    despite = ", despite the warnings" if pending["lines"] else ""
    answer = terminal.ask(f"Switch the whole cluster off now{despite}? It cannot be cancelled. Type yes or no:")
    while answer not in ("yes", "no", "n", ""):
        answer = terminal.ask("Type the whole word, yes or no:")
    if answer != "yes":
        terminal.say("Nothing was stopped.")
        return result
    return playbooks.run((), kuberevive_shutdown_confirm="true", kuberevive_shutdown_force="true")


def _pending(result: Result) -> dict[str, Any]:
    """Return the result of the module, if it only lacks a yes."""
    return next((said for said in result.actions.get("shutdown", {}).values() if said.get("due")), {})
