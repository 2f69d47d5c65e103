# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Applies any kind of repair. The kind's entry in _repair names its scripts and their time limit."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import datetime
from typing import Any, cast

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ..plugin_utils._actions.diffs.file_diffs import as_done, previewed
from ..plugin_utils._actions.own_playbooks import say_done
from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._actions.unplanned import repair
from ..plugin_utils._repair import registry
from ..plugin_utils._repair.step_report import StepResult
from ..plugin_utils._repair.undo.trial_end import after_start
from ..plugin_utils._repair.work import StepRefused
from ..plugin_utils._run.options import check_options
from ..plugin_utils._run.preload import preload
from ..plugin_utils._run.store import RunStore
from ..plugin_utils.model import Step

__all__ = ["ActionModule"]

preload()


class ActionModule(StepBase):
    """See plugins/modules/step.py. meta/runtime.yml leads here from the name of each kind, too."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Apply the given step, or plan and apply one. Under a kind's name, accept only steps of that kind."""
        name = str(self._task.action).rpartition(".")[2]
        check_options(name, self._task.args)
        planned = str((self._task.args.get("step") or {}).get("kind") or "")
        self.KIND = planned if name == "step" else name
        kind = registry.KINDS.get(self.KIND)
        if kind is None or planned not in ("", self.KIND):
            raise AnsibleError(f"{name} does not apply steps of kind {planned!r}")
        self.LIMIT = kind.limit
        if name == "step" or "step" in self._task.args:
            say_done(result := super().run(tmp, task_vars))
            return result
        return {**ActionBase.run(self, tmp, task_vars), **repair(self, task_vars or {})}

    def do(self, step: Step, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Apply the step. If it has stopped the kubelet of a Ready node, start that before the next node's turn."""
        if self._task.check_mode:
            return self._do_with_diff(step, task_vars)
        if _has_followed(step):
            return {"changed": False, "lines": [], "backup": "", "msg": f"{step.title}: done with an earlier step"}
        result = self._do_with_diff(step, task_vars)
        start = cast(registry.Conditions, step.args).get("then")
        if start is None or "refused" in result or "lost_contact" in result:
            return result
        started = self.apply_other(Step.from_plain(start))
        both = {"changed": result["changed"] or started["changed"], "lines": [*result["lines"], *started["lines"]]}
        return {**(started if started.get("failed") and not result.get("failed") else result), **both}

    def _do_with_diff(self, step: Step, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Apply the step. With --diff, add the files that it changes, or would change."""
        if not self._task.diff or self._task.no_log:
            return super().do(step, task_vars)
        with self._reading(step, task_vars):
            diffs = previewed(self, step)
        result = super().do(step, task_vars)
        if result.get("failed") or not result["changed"] or not diffs:
            return result
        if not self._task.check_mode:
            with self._reading(step, task_vars):
                diffs = list(as_done(self, diffs, result["kuberevive"]["diff"]))
        return {**result, "diff": [diff.entry() for diff in diffs]}

    @contextmanager
    def _reading(self, step: Step, task_vars: dict[str, Any]) -> Iterator[None]:
        """Connect for reads before or after the step."""
        self.begin(step.host, task_vars)
        try:
            yield
        finally:
            self.leave()

    def apply(self, step: Step) -> Iterator[StepResult]:
        """Yield the step's parts. Journal an irreversible change too, so that runs.yml and rollback.yml list it."""
        self._check_relied_on(step)
        is_due = registry.KINDS[self.KIND].undo.when == "never"
        for part in self._parts(step):
            if is_due and part.changed:
                is_due = False
                with suppress(AnsibleError):  # what was changed must be reported in any case
                    self.pipe("journal.sh", {}, 20)
            yield after_start(self, step, part)

    def _check_relied_on(self, step: Step) -> None:
        """Refuse the step unless its `relies_on` steps have succeeded: a component could not restart without them."""
        if not (kinds := cast(registry.Conditions, step.args).get("relies_on")):
            return
        since = datetime.fromisoformat(step.seen_at) if step.seen_at else None
        # A step that has failed may have stopped the kubelet already.
        states = ("done", "failed") if step.kind == "kubelet_start" else ("done",)
        done = {each.kind for each in self.store.steps(since=since) if each.host == step.host and each.state in states}
        if first := ", ".join(kind for kind in kinds if kind not in done):
            raise StepRefused("no_restart", f"it may restart what could not start again: run {first} first")

    def _parts(self, step: Step) -> Iterator[StepResult]:
        """Run the kind's scripts with the step's arguments, or call the file that its `apply` names."""
        if registry.KINDS[self.KIND].scripts:
            yield from super().apply(step)
        else:
            yield from registry.KINDS[self.KIND].apply_module().apply(self, step)


def _has_followed(step: Step) -> bool:
    """Tell whether this start of a kubelet has already followed the last step that stopped it."""
    if not step.args.get("alone") or not step.seen_at or registry.KINDS[step.kind].starts != "kubelet":
        return False
    reports = RunStore.of_this_run().steps(since=datetime.fromisoformat(step.seen_at))
    kinds = {step.kind, *(kind.kind for kind in registry.KINDS.values() if kind.then == step.kind)}
    last = [(report.kind, report.state) for report in reports if report.host == step.host and report.kind in kinds][-1:]
    return last == [(step.kind, "done")]
