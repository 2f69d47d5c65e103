# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ends the repairs of a run: gives back the lock of the cluster, and removes old backups on the nodes that the run changed."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepBase

__all__ = ["ActionModule"]

_MIB = 2048  # all backups of a node together; and a tenth of the disk at most
_LIMIT = 120  # seconds


class ActionModule(StepBase):
    """See plugins/modules/run_end.py."""

    KIND = "run_end"
    _VALID_ARGS = frozenset(("keep",))

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Nothing if this run has no lock and changed nothing."""
        variables = task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        lines: list[str] = []
        try:
            self.unlock()
            keep = int(self._task.args.get("keep", 10))
            if keep and self._may_have_backups():
                lines = self.pipe("run_prune.sh", {"keep": keep, "mib": _MIB}, _LIMIT).lines
        except AnsibleError as error:  # the next run removes them
            lines = [f"old backups were not removed: {error}"]
        finally:
            self.leave()
        return {"changed": False, "lines": lines, "msg": "; ".join(lines)}

    def _may_have_backups(self) -> bool:
        """Of this run. One control plane node takes the snapshot for another."""
        changed = {step.host for step in self.store.steps() if step.state == "done"}
        if not changed or self.host in changed:
            return bool(changed)
        masters = set(self._masters())
        return self.host in masters and bool(changed & masters)
