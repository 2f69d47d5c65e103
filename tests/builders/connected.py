"""A repair with Ansible's real SSH connections, outside of a playbook."""

from __future__ import annotations

from collections.abc import Mapping
from types import SimpleNamespace
from typing import Any

from ansible.playbook.play_context import PlayContext
from ansible.plugins.loader import connection_loader

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.step_base import StepBase

__all__ = ["Connected"]


class Connected(StepBase):
    """host: that of the task. variables: of all connections, such as ansible_ssh_executable."""

    KIND = "etcd_member_replace"

    def __init__(self, host: str, others: tuple[str, ...], variables: Mapping[str, str], run: str = "run1") -> None:
        self.host, self._vars = host, {}
        self.store = SimpleNamespace(run_id=run, node=lambda name: None)  # type: ignore[assignment]  # a test double
        self._connection = connection_loader.get("ssh", PlayContext(), new_stdin=None)
        self._connection.set_options(var_options={**variables, "ansible_host": host})
        self._there = {host: self, **{name: Connected(name, (), variables, run) for name in others}}

    def _low_level_execute_command(self, command: str, in_data: bytes) -> dict[str, Any]:
        rc, output, errors = self._connection.exec_command(command, in_data=in_data)
        return {"rc": rc, "stdout": output.decode(), "stderr": errors.decode()}
