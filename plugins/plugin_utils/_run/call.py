"""What the command `kuberevive` tells the playbooks that it starts, and how it names them."""

from __future__ import annotations

import json
import os
from collections.abc import Sequence
from typing import Any, NamedTuple

__all__ = ["VARIABLE", "Call", "current", "subcommand"]

VARIABLE = "KUBEREVIVE_CALL"  # the environment variable that carries the Call


class Call(NamedTuple):
    """How the operator called the command. Ansible's own options cannot show that: they name temporary files."""

    program: str
    # The addresses as typed; empty if an inventory was given.
    addresses: list[str]
    # The options, under the names that ansible-playbook gives them.
    options: dict[str, Any]
    # The file for the callback `results`.
    results: str
    # When the command was started, in epoch seconds. A deadline counts from there.
    began: float = 0
    # This is a run with --check, after which the command asks for consents and whether to make the changes.
    is_preview: bool = False
    # The arguments that start the command again, even if it is not on the PATH.
    launcher: Sequence[str] = ()

    def encoded(self) -> str:
        """Return the call as JSON, for the environment variable."""
        return json.dumps(self._asdict(), default=str)


def current() -> Call | None:
    """Return the call of `kuberevive` that started this run, or None if the operator ran ansible-playbook."""
    given = os.environ.get(VARIABLE)
    return Call(**json.loads(given)) if given else None


def subcommand(playbook: str) -> str:
    """Return the subcommand for a hyphenated playbook name, such as restore-etcd."""
    return "recover" if playbook == "recover-power-loss" else playbook
