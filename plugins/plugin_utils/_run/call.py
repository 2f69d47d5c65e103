"""What the command `kuberevive` tells the playbooks that it starts, and how it names them."""

from __future__ import annotations

import json
import os
from dataclasses import asdict, dataclass
from typing import Any

__all__ = ["VARIABLE", "Call", "current", "subcommand"]

VARIABLE = "KUBEREVIVE_CALL"  # of the environment


@dataclass(frozen=True)
class Call:
    """How the operator called the command. The options that Ansible gets are not theirs: they name temporary files."""

    program: str
    addresses: list[str]  # as they were typed; empty: there is an inventory
    options: dict[str, Any]  # with the names that ansible-playbook gives them
    results: str  # the file for the callback `results`

    def encoded(self) -> str:
        """The value of the environment variable."""
        return json.dumps(asdict(self), default=str)


def current() -> Call | None:
    """None if the operator started ansible-playbook."""
    given = os.environ.get(VARIABLE)
    return Call(**json.loads(given)) if given else None


def subcommand(playbook: str) -> str:
    """Of a playbook's name with hyphens, such as restore-etcd."""
    return "recover" if playbook == "recover-power-loss" else playbook
