# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Waits until the repaired components are healthy, ends their back-offs, and tests writing and reading objects."""

from __future__ import annotations

import time
from datetime import datetime, timezone
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ..plugin_utils._actions.backoffs import Backoffs
from ..plugin_utils._actions.motion import has_changed, has_stalled
from ..plugin_utils._actions.reads.motion_read import has_waited, note_wait
from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._diagnose.views.leases import names_of
from ..plugin_utils._inspect.text.scalars import boolean
from ..plugin_utils._repair.step_report import Wait
from ..plugin_utils._run.groups import groups_of
from ..plugin_utils._run.options import check_options
from ..plugin_utils._run.recovery_wait import wait_args
from ..plugin_utils._transport.answer import Answer
from ..plugin_utils._transport.waiting import scaled

__all__ = ["ActionModule"]

_MARGIN = 2  # the last request may take longer, because of curl's own time limits
_PROGRESS = 20  # seconds after which the run reports what it still waits for
_UNREPAIRED = 12  # seconds after which a run that has repaired nothing looks whether anything still advances
_PROOF = 600  # seconds for the canaries afterwards, and for reading all encrypted resources


class ActionModule(StepBase):
    """See plugins/modules/settle.py."""

    KIND = "settle"

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Wait on this node. A component that stays unhealthy is no failure: the final checks decide."""
        check_options("settle", self._task.args)
        variables = task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        seconds = scaled(int(self._task.args.get("seconds", 240)))
        node = self.store.node(self.host)
        if self._task.check_mode or node is None or not node.reachable:
            why = "nothing was changed (check mode)" if self._task.check_mode else "the node is unreachable"
            return {"changed": False, "settled": False, "waits": why, "msg": why}
        groups = groups_of(variables) if node.is_master else {}  # a worker waits for its own kubelet only
        names = [*groups.get("masters", []), *groups.get("workers", [])]
        blocked = {str(host): str(finding) for host, finding in (self._task.args.get("stuck_on") or {}).items()}
        args = wait_args(
            node,
            [n for name in names if (n := self.store.node(name)) is not None and not n.is_etcd_only],
            datetime.now(timezone.utc),
            blocked,
        )
        args["canary"] = f"kuberevive-canary-{names_of(node)[0].lower()}" if self._wants("canary", False) else ""
        args["leaders"] = self._wants("leaders", True)
        args["stuck"] = str(self._task.args.get("stuck") or blocked.get(self.host, ""))
        first = next(
            (n for n in groups.get("masters", []) if (m := self.store.node(n)) is not None and m.reachable), ""
        )
        args["works"] = "yes" if args["leaders"] and self.host == first else ""  # once is enough
        if self.host == first and seconds:
            until = "the cluster is healthy" if args["leaders"] else "the API servers and the kubelets work"
            self.say("wait", f"waiting up to {seconds} s until {until}")
        began = datetime.now(timezone.utc)
        backoffs = Backoffs(self, node, is_stuck=bool(args["stuck"]) or not seconds)
        try:
            result = self._wait(args, seconds, backoffs, shows_progress=self.host == first)
        except (AnsibleConnectionFailure, AnsibleError) as error:
            why = f"the connection was lost: {error}"
            result = {"changed": False, "settled": False, "waits": why, "msg": str(error)}
        if seconds:
            self.store.add_wait(Wait(self.host, began, datetime.now(timezone.utc), result["msg"]))
        return {**result, "changed": backoffs.has_ended}

    def _wait(self, args: dict[str, Any], seconds: int, backoffs: Backoffs, *, shows_progress: bool) -> dict[str, Any]:
        """Wait in short intervals. With `shows_progress`, print after each interval what is still awaited."""
        left = max(0, seconds - _MARGIN)
        has_repaired = has_changed(self.store)
        is_stalled, told = False, left
        note_wait(self.store)
        while True:
            part = 0 if is_stalled else min(_PROGRESS if has_repaired else _UNREPAIRED, left)
            answer = self.pipe(
                "settle.sh",
                {**args, **backoffs.args, "seconds": part, "more": "yes" if part < left and not is_stalled else ""},
                part + _PROOF,
            )
            took, waits = int(answer.values.get("took", part)), answer.values.get("waits", "")
            left -= max(took, 1)
            if backoff := answer.values.get("backoff"):
                backoffs.end(backoff)
                left = max(0, left)
                continue
            if not answer.done or not waits or left <= 0 or "no_progress" in answer.values or is_stalled:
                return self._result(answer, max(0, seconds - _MARGIN) - left, is_stalled=is_stalled)
            if shows_progress and (has_repaired or told - left >= _PROGRESS):
                self.say("wait", f"waiting for {waits}, {(told := left)} s left")
            if not has_repaired or has_waited(self.store):
                began = time.monotonic()
                is_stalled = has_stalled(self, self.store)
                left = max(1, left - int(time.monotonic() - began))

    def _wants(self, option: str, default: bool) -> bool:
        """Return the value of a boolean option of the task."""
        wanted = self._task.args.get(option, default)
        return bool(boolean(str(wanted).lower()))

    def _result(self, answer: Answer, took: int, *, is_stalled: bool = False) -> dict[str, Any]:
        """Store the canary's result, print what is still awaited, and return the task's result."""
        waits = answer.values.get("waits", "")
        canary = answer.values.get("canary", "")
        if not answer.done:
            waits = " / ".join(answer.rest[-3:]) or f"the answer of the node was incomplete (rc {answer.rc})"
        self.store.put_proof(self.host, answer.values.get("canary_state", ""), canary)
        msg = f"still waiting for {waits} after {took} s" if waits else f"healthy after {took} s"
        stalled = "nothing advances" if is_stalled else ""
        no_progress = answer.values.get("no_progress", stalled)
        if no_progress and waits:
            msg = f"stopped waiting for {waits} after {took} s: {no_progress}"
        if waits:
            self.say("wait", msg)
        if canary:
            msg += f"; test objects written, read and deleted: {canary}"
        return {"changed": False, "settled": not waits, "waits": waits, "took": took, "canary": canary, "msg": msg}
