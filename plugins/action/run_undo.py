# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Undoes on a node what an earlier run changed there."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from ansible.errors import AnsibleError

from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._repair.consents import RUN_ID
from ..plugin_utils._repair.step_report import StepResult
from ..plugin_utils._repair.undo import run_undo
from ..plugin_utils._repair.work import StepRefused
from ..plugin_utils._run.options import check_options
from ..plugin_utils._run.rerun import mention
from ..plugin_utils._run.task_results import rejection
from ..plugin_utils.model import Step

__all__ = ["ActionModule"]


class ActionModule(StepBase):
    """See plugins/modules/run_undo.py."""

    KIND = "run_undo"
    LIMIT = 1200

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Undo the run on this node or, in check mode, say what would be undone."""
        check_options("run_undo", self._task.args)
        variables = task_vars or {}
        run = str(self._task.args.get("run") or "")
        named = [str(name) for name in self._task.args.get("also") or ()]
        if not re.fullmatch(RUN_ID, run):
            return rejection(
                f"{run!r} is not a run: -e kuberevive_run=ID, with an id that {mention('runs')} lists,"
                " such as 20261220T031500Z-0a1b2c3d"
            )
        host = str(variables.get("inventory_hostname", ""))
        if not self._task.check_mode:
            args = {"run": run, "named": named, "working": True}  # if it fails on one node, the others are not changed
            return self.do(Step(self.KIND, "host", host, f"undo run {run}", (), args), variables)
        self.begin(host, variables)
        try:
            undo = run_undo.read(self, run, named, self.cluster_known())
            due = run_undo.describe_changes(undo)
            lines = [*(f"would {line}" for line in due), *run_undo.kept(undo)]
        except (AnsibleError, StepRefused) as error:
            # Fail, or the playbook would end as if everything were undone.
            if isinstance(error, StepRefused) and error.code == "too_new":
                return {"changed": False, "failed": True, "due": False, "lines": [], "msg": str(error)}
            due, lines = [], [str(error)]
        finally:
            self.leave()
        for text in lines:
            self.say("undo", text)
        msg = "; ".join(lines) or "the run changed nothing here"
        return {"changed": bool(due), "due": bool(due), "lines": lines, "msg": msg}

    def apply(self, step: Step[Any]) -> Iterator[StepResult]:
        """Undo the run's changes, and yield the outcome of each part."""
        yield from run_undo.apply(self, step, self.cluster_known())
