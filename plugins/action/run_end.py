# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ends the repairs of a run: releases the cluster's lock, and removes old saved files on the changed nodes."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean

from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._repair.consents import removal_consent, removals
from ..plugin_utils._repair.work import StepRefused
from ..plugin_utils._run.options import check_options
from ..plugin_utils._run.variables import setting
from ..plugin_utils.model import Step

__all__ = ["ActionModule"]

_MIB = 2048  # all saved files of a node together; and a tenth of the disk at most
_LIMIT = 120  # seconds


class ActionModule(StepBase):
    """See plugins/modules/run_end.py."""

    KIND = "run_end"

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Remove old and explicitly named backups, then release the lock if this run holds it."""
        check_options("run_end", self._task.args)
        variables = task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        named = removals(setting(self._templar, variables, "kuberevive_allow") or [])
        try:
            lines, changed = self._prune(named)
        except (AnsibleError, StepRefused) as error:  # the next run removes them
            lines, changed = [f"old saved files were not removed: {error}"], False
        finally:
            self.unlock()
            self.leave()
        for line in lines:
            self.say("run", line)
        return {"changed": changed, "lines": lines, "msg": "; ".join(lines)}

    def _prune(self, named: list[str]) -> tuple[list[str], bool]:
        """Remove the saved files of old and named runs. Return the messages, and whether a named run was removed."""
        if not boolean(self._task.args.get("healthy", True)):
            return [
                f"the saved files of run {run} are not removed while the cluster is not healthy" for run in named
            ], False
        if self._task.check_mode:
            return [f"would remove the saved files of run {run} from each node that has any" for run in named], False
        keep = int(self._task.args.get("keep", 10)) if self._may_have_backups() else 0
        if not keep and not named:
            return [], False
        with self.store.running(Step(self.KIND, "host", self.host, "remove old saved files", (), {})):
            if named:  # another run may be undoing one of them
                self.lock(_LIMIT)
            answer = self.pipe("run_prune.sh", {"keep": keep, "mib": _MIB, "remove": named}, _LIMIT)
        lines = answer.lines if answer.done else [*answer.lines, f"old saved files were not removed: {answer.why}"]
        if needed := answer.values.get("needed"):
            lines.append(
                f"kept, with data that cannot be recreated: {needed}; the consent {removal_consent('RUN')} removes it"
            )
        return lines, answer.changed

    def _may_have_backups(self) -> bool:
        """Return True if this run may have left backups here. One master may take the snapshot for another."""
        changed = {step.host for step in self.store.steps() if step.state == "done"}
        if not changed or self.host in changed:
            return bool(changed)
        masters = set(self._reachable_masters())
        return self.host in masters and bool(changed & masters)
