# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lists the runs that changed a node, by what they left there."""

from __future__ import annotations

import base64
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.undo import (
    changes_of,
    outlook,
    repairs_of,
    title_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.options import check_options

__all__ = ["ActionModule"]


class ActionModule(StepBase):
    """See plugins/modules/run_info.py."""

    KIND = "run_info"

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Ask the node. Changes nothing."""
        check_options("run_info", self._task.args)
        variables = task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        try:
            answer = self.pipe("kubelet_lib.sh run_undo.sh", {"do": "list"}, 120)
            problem = "" if answer.done else answer.why
        except AnsibleError as error:
            problem = str(error)
        if problem:
            msg = f"the runs of this node are unknown: {problem}"
            self.say("run", msg)
            return {"changed": False, "runs": [], "failed": True, "msg": msg}
        runs = [_run(name, text) for name, text in sorted(answer.values.items())]
        for run in runs:
            self.say("run", f"{run['run']} ({run['kib']} KiB): {_listed(run)}")
        return {"changed": False, "runs": runs, "failed": False, "msg": f"{len(runs)} runs"}


def _listed(run: dict[str, Any]) -> str:
    return ", ".join(f"{what} ({run['undo'][what]})" for what in run["repairs"]) or "no repair"


def _run(name: str, text: str) -> dict[str, Any]:
    size, __, packed = text.partition(" ")
    changes = changes_of(base64.b64decode(packed).decode(errors="replace"))
    undo = {title_of(kind): outlook(kind, changes) for kind in repairs_of(changes)}
    return {"run": name, "kib": int(size) if size.isdigit() else 0, "repairs": list(undo), "undo": undo}
