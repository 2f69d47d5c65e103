"""Remove each holder on trial."""

from __future__ import annotations

import shlex
from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from ..._diagnose.edits.components import COMPONENTS_OF
from ..._diagnose.holders.claims import is_still_denied
from ..._diagnose.holders.taken import title_of
from ...model import LAYERS, Step
from ..step_report import StepResult
from ..trial import Act, on_trial
from ..trial_goal import Goal
from ..work import Criterion, Work
from .holder_remove_plan import HolderArgs, RemovalArgs

__all__ = ["apply"]

# Seconds: until systemd tries again, until the kubelet does after its longest back-off, and for the start itself.
_UNIT_AGAIN, _POD_AGAIN, _START = 30, 330, 120


def apply(work: Work, step: Step[HolderArgs]) -> Iterator[StepResult]:
    """Make one trial for each holder, so that a removal which has helped stays if another one does not help."""
    failures = []
    for args in step.args["removals"]:
        removal = _Removal(work, step.title, args)
        part = on_trial(work, step, removal.acts(), removal.criterion()).part
        if part.failed:
            failures.append(part.failed)
        yield replace(part, failed="")
        if args["removal"] == "stop_unit" and not part.failed:
            start = shlex.join(("systemctl", "enable", "--now", args["target"]))
            yield StepResult.leaving(f"if you need {args['target']}, give it another port, and then run: {start}")
    yield StepResult(failed="; ".join(failures))


@dataclass
class _Removal:
    work: Work
    title: str
    args: RemovalArgs
    # What the script has reported for taking the change back.
    earlier: str = field(default="", init=False)

    def acts(self) -> list[Act]:
        """Return the removal, and the start of the units that have waited for it."""
        take_back = None if self.args["removal"] == "end_process" else self._take_back
        return [Act(self._remove, take_back, f"the change of {self.args['target']}"), Act(self._start_units)]

    def criterion(self) -> Criterion:
        """Ask that each user works, or fails with another error."""
        users = {user for user, __ in self.args["claims"]}
        codes = [code for code, components in COMPONENTS_OF.items() if users & set(components)]
        codes = codes[:1] or ["kubelet.pods_stuck" if "pods" in users else "node.essential_pod_down"]
        goal = Goal(findings=tuple(f"{code}@{self.work.host}" for code in codes))
        return Criterion(self._problem, seconds=_START, prepare=self._await_next_start, goal=goal)

    def _problem(self) -> str:
        cluster, host = self.work.cluster_now(), self.work.host
        node = cluster.node(host)
        if not node.reachable or any(node.sections.get(layer) == "timeout" for layer in LAYERS):
            return f"{host} could not be inspected"
        for user, resource in self.args["claims"]:
            if is_still_denied(cluster, host, user, resource):
                return f"{title_of(node, user)} still fails with the same error"
        return ""

    def _await_next_start(self) -> None:
        """Let the node wait until the resource is in use again, which costs less than inspections."""
        seconds = _UNIT_AGAIN if self.args["units"] else _POD_AGAIN
        __, resource = self.args["claims"][0]
        self.work.pipe("holder_remove.sh", self._args("await_user", resource=resource, seconds=seconds))

    def _remove(self) -> Iterator[StepResult]:
        answer = self.work.pipe("holder_remove.sh", self._args(self.args["removal"]))
        self.earlier = answer.values.get("earlier", "")
        yield self.work.outcome(answer, self.title)

    def _take_back(self, is_certain: bool) -> Iterator[StepResult]:
        args = self._args(f"{self.args['removal']}_back", earlier=self.earlier)
        yield self.work.outcome(self.work.pipe("holder_remove.sh", args), self.title)

    def _start_units(self) -> Iterator[StepResult]:
        if self.args["units"]:
            args = self._args("start_units", units=self.args["units"])
            yield self.work.outcome(self.work.pipe("holder_remove.sh", args), self.title)

    def _args(self, do: str, **more: object) -> dict[str, object]:
        return {"do": do, "target": self.args["target"], "seen": self.args["seen"], **more}
