# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Judges the facts, plans the repairs and prints the report. Runs once, and changes no node."""

from __future__ import annotations

import os
import time
from dataclasses import replace
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from ansible import context
from ansible.plugins.action import ActionBase

from ..plugin_utils._actions.awaiting import await_api, await_applications
from ..plugin_utils._actions.comparisons.keeping import keep
from ..plugin_utils._actions.evaluate import evaluate
from ..plugin_utils._actions.judge_result import result_of
from ..plugin_utils._actions.late_machines import await_machines
from ..plugin_utils._actions.motion import note_stillness
from ..plugin_utils._actions.own_playbooks import output_hint, say_found
from ..plugin_utils._actions.previews import kinds_to_prompt, note_told, told_before
from ..plugin_utils._actions.reads.read import Scope
from ..plugin_utils._actions.reporting import Published, Report, completed
from ..plugin_utils._actions.screen import say
from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._diagnose.applications.down_before import down_before, failures
from ..plugin_utils._repair.guards.kubelet_gate.put_off import PUT_OFF, put_off_hosts
from ..plugin_utils._repair.planner.plan import rank
from ..plugin_utils._repair.step_report import Wait
from ..plugin_utils._report.own_kubeconfig import expired_kubeconfigs
from ..plugin_utils._report.page.page import compile_templates
from ..plugin_utils._run import proving, rerun
from ..plugin_utils._run.diagnosis import diagnose_and_plan
from ..plugin_utils._run.evidence_archive import archive_path
from ..plugin_utils._run.options import check_options
from ..plugin_utils._run.outdated import IDLE
from ..plugin_utils._run.preload import preload
from ..plugin_utils._transport.waiting import scaled
from ..plugin_utils.model import Cluster, Diagnosis

_TOLD = "told"  # the note of what the run has printed; none before its plan
_PHASES = "phases"  # the note of the phases that have had their turn
_FAILURES = "failures"  # the note of the applications that were down before the first repair
_PAUSE = 2  # seconds between two health tests

compile_templates()  # the plan and the verdict are written by different workers
preload()


class ActionModule(StepBase):
    """See plugins/modules/judge.py."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Judge the stored facts, print and save the report, and return the planned steps with a summary."""
        check_options("judge", self._task.args)
        result: dict[str, Any] = ActionBase.run(self, tmp, task_vars)
        args, variables = self._task.args, task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        if self._task.delegate_to:
            self.forget_own_connection()
        scope = replace(
            self.scope(args.get("show") or "nothing"),
            inside=set(variables.get("ansible_play_hosts_all") or ()),
            phases=(phases := [str(phase) for phase in args.get("phases") or ()]),
            asks_pods=bool(args.get("ask_pods", True)),
        )
        try:
            if args.get("await_boot"):
                await_machines(self)
            diagnosis, cluster = self._settled(scope)
            report = self._report(diagnosis, cluster, scope)
        finally:
            self.leave()
        if phases:
            self.store.put_note(_PHASES, {*(self.store.note(_PHASES) or ()), *phases})
        put_off = set(self.store.note(PUT_OFF) or ())
        if "kubelet" in phases:
            put_off |= put_off_hosts(diagnosis) & set(scope.inside)
            self.store.put_note(PUT_OFF, put_off)
        published = Published()
        if args.get("report_dir"):
            published = report.publish(Path(str(args["report_dir"])).expanduser(), self.store.spare_reports)
        saved = "" if published.error else published.path
        if scope.is_shown:
            self._show(report, scope, keep(report, Path(saved).parent) if saved and scope.is_verdict else "")
        elif phases and self.store.note(_TOLD) is None:  # a role in a site's own playbook
            say_found(self.store, diagnosis, cluster, phases, self.batch)
        files = {"report": saved, "not_written": published.error}
        summary = result_of(diagnosis, report, phases, put_off)
        self.store.put_note(IDLE, summary["is_idle"] and self.store.note(_TOLD) is not None)
        return {**result, "changed": False, **summary, **files}

    def _settled(self, scope: Scope) -> tuple[Diagnosis, Cluster]:
        """Evaluate, and with the option `wait` evaluate again while a failed health test may still pass."""
        began, start, awaited = datetime.now(timezone.utc), time.monotonic(), ""
        seconds = 0 if scope.check_mode or self._task.delegate_to else int(self._task.args.get("wait") or 0)
        if PUT_OFF in scope.phases:
            return await_api(self, scope, scaled(seconds))
        diagnosis, cluster = evaluate(self, scope)
        while seconds and time.monotonic() - start < (limit := scaled(proving.patience(diagnosis, cluster, seconds))):
            failures = proving.awaited(diagnosis.findings)
            if (symptom := failures[0].summary if failures else "an add-on is not ready yet") != awaited:
                self.say("wait", f"waiting up to {limit} s, because {(awaited := symptom)}")
            time.sleep(_PAUSE)
            self.inspect_again(proving.failing_hosts(cluster, failures))
            diagnosis, cluster = evaluate(self, scope)
        if awaited:
            self.store.add_wait(Wait(self.host, began, datetime.now(timezone.utc), f"waited because {awaited}"))
        if seconds:
            diagnosis, cluster = await_applications(self, scope, scaled(seconds), diagnosis, cluster)
        note_stillness(self.store, diagnosis, cluster)
        return diagnosis, cluster

    def _report(self, diagnosis: Diagnosis, cluster: Cluster, scope: Scope) -> Report:
        """Collect what the report shows."""
        is_end, done, observed = scope.purpose == "end", list(self.store.steps()), None
        if is_end and cluster.predicted:
            ranks = {(step.kind, step.host): rank(step) for step in self.store.effects()}
            done.sort(key=lambda step: ranks.get((step.kind, step.host), ()))  # hosts record their steps at once
            observed = diagnose_and_plan(
                self.store, scope.groups, scope.settings, False, scope.inside, {"urls": cluster.urls}
            )
        shown = completed(diagnosis, cluster, scope.purpose, scope.inside, observed[0] if observed else None)
        return Report(
            self._with_down_before(shown, cluster, scope),
            cluster,
            scope.purpose,
            run_id=self.store.run_id,
            again=rerun.repair_command(context.CLIARGS),
            inside=scope.inside,
            done=done,
            would=len(done) if scope.check_mode else 0,
            waits=list(self.store.waits()),
            told=told_before() if scope.purpose == "plan" else self.store.note(_TOLD) if is_end else None,
            observed=observed,
            evidence=self._evidence(),
            is_check=scope.check_mode and scope.purpose != "diagnosis",
            prompted=kinds_to_prompt(self.store.note(_PHASES) or ()) if is_end else None,
        )

    def _with_down_before(self, diagnosis: Diagnosis, cluster: Cluster, scope: Scope) -> Diagnosis:
        """Keep a certificate renewal from being blamed for applications that were already down.

        Before the first repair, store which applications fail. For the verdict, put the findings about those
        applications into `down_before`, unless they have become worse. Other runs get their diagnosis unchanged.
        """
        if not self._task.args.get("is_renewal"):
            return diagnosis
        has_steps = any(True for __ in self.store.steps())
        if scope.purpose == "plan" and not has_steps:
            self.store.put_note(_FAILURES, failures(diagnosis, cluster))
        if scope.purpose != "end":
            return diagnosis
        before = (self.store.note(_FAILURES) or {}) if has_steps else None
        return replace(diagnosis, down_before=down_before(diagnosis, cluster, before))

    def _evidence(self) -> str:
        """Return the archive that the playbook saves after a verdict without a cause, or ""."""
        directory = self._task.args.get("report_dir") if self._task.args.get("saves_evidence") else ""
        return str(archive_path(Path(str(directory)).expanduser(), self.store.run_id)) if directory else ""

    def _show(self, report: Report, scope: Scope, files: str) -> None:
        if not report.is_needless:
            report.display(files)
        elif not report.is_check:
            say("no repair is planned", layer="plan")
        self.store.put_note(_TOLD, None if scope.is_verdict else report.told_afterwards)
        if scope.purpose == "end":
            note_told(report.told_afterwards)
        for sentence in expired_kubeconfigs(report.cluster, os.environ) if scope.is_verdict else ():
            say(sentence, tone="warning")
        if scope.is_verdict and (hint := output_hint()):
            say(hint)
