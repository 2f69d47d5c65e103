# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs a canary pod on the node, and leaves the result in the run's store."""

from __future__ import annotations

from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..plugin_utils._actions.canary import run_canary
from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._inspect.pods.canary import PodCanary
from ..plugin_utils._run.options import check_options
from ..plugin_utils.codec import to_plain
from ..plugin_utils.model import Node

__all__ = ["ActionModule"]


class ActionModule(StepBase):
    """See plugins/modules/pod_canary.py."""

    KIND = "pod_canary"

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the canary pod if one is due. A pod that does not run is no failure: the final checks decide."""
        check_options("pod_canary", self._task.args)
        variables = task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        node = self.store.node(self.host)
        if self._task.check_mode or node is None or not node.reachable or not self._is_wanted():
            return {"changed": False, "skipped": True, "msg": "no canary pod is due on this node"}
        master = self._master()
        try:
            canary = run_canary(self, node, master) if master else PodCanary("no API server is ready")
        finally:
            self.leave()
        self.store.put_pod(self.host, canary)
        return {"changed": False, **to_plain(canary)}

    def _is_wanted(self) -> bool:
        """Return whether to start the canary pod; with if_repaired, only after a completed step on this host."""
        if not boolean(self._task.args.get("if_repaired", False)):
            return True
        return any(step.host == self.host and step.state == "done" for step in self.store.steps())

    def _master(self) -> Node | None:
        """Choose the master that creates the pod: this node if possible; workers are spread over all masters.

        Masters whose test write succeeded are preferred. With --limit, there may be no such master.
        """
        writes = self.store.proofs()
        nodes = {name: self.store.node(name) for name in self._reachable_masters()}
        serving = [name for name, node in nodes.items() if node and node.apiserver and node.apiserver.serves]
        names = [name for name in nodes if writes.get(name) == "ok"] or serving
        if not names:
            return None
        return nodes[self.host if self.host in names else names[self.batch.index(self.host) % len(names)]]
