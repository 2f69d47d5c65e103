"""Run a repair that is called as a module, without a plan: inspect the cluster, then apply its step on the host."""

from __future__ import annotations

from contextlib import nullcontext
from dataclasses import replace
from typing import Any

from ansible.errors import AnsibleError

from .._diagnose.common.node_gates import expected_down
from .._inspect.boot.boot import BOOT
from .._repair.guards.volume_gate import unseen_workers
from .._repair.planner.module_options import answer_to_options
from .._repair.registry import KINDS, StepKind
from .._report.choices import in_one_line
from .._run.diagnosis import settings_of
from .._run.groups import control_plane, groups_of, hosts_of
from .._run.preflight import problems
from .._run.store import RunStore
from .._run.variables import typed
from ..model import LAYERS, Cluster, Diagnosis, Finding, Node, Step
from .evaluate import evaluate
from .inspection import inspect_hosts
from .reads.read import Scope
from .step_base import StepBase

__all__ = ["repair"]

_AGE = 10  # seconds for which the facts of a host are reused
_AT_ONCE = 20  # hosts that are inspected


def repair(work: StepBase, task_vars: dict[str, Any]) -> dict[str, Any]:
    """Inspect, plan and apply this module's repair on the task's host, and return the task result.

    The result is unchanged if there is nothing to do, and failed if the repair is refused.
    """
    kind = KINDS[work.KIND]
    work.module_settings = settings = _settings_of_task(work, kind, task_vars)
    host = str(task_vars["inventory_hostname"])
    groups = groups_of(task_vars)
    core = str(task_vars["ansible_version"]["full"])
    if wrong := problems(groups, settings.get("kuberevive_allow") or [], core, {host: settings}):
        raise AnsibleError(f"{kind.kind}: {'; '.join(wrong)}")
    store = RunStore.of_this_run()
    # Steps that are applied to one node at a time are planned after the previous node is finished.
    with store.locked(f"alone-{kind.kind}") if kind.alone else nullcontext():
        diagnosis, cluster = _evaluated(work, kind, Scope("module", groups, settings, host=host), task_vars)
        findings = [f for f in diagnosis.findings if (f.host, f.repair) == (host, kind.kind)]
        found = {"findings": [_shown(f) for f in findings]}
        batch = [host] if work._task.run_once else task_vars.get("ansible_play_hosts_all") or [host]
        if answer := answer_to_options(kind, host, cluster, diagnosis, batch):
            return {"changed": False, "lines": [], **answer, **found}
        if refusal := next((r for r in diagnosis.refusals if (r.host, r.kind) == (host, kind.kind)), None):
            return {"failed": True, "changed": False, "msg": f"refused: {in_one_line(refusal, cluster)}", **found}
        if step := next((s for s in diagnosis.steps if (s.host, s.kind) == (host, kind.kind)), None):
            try:
                return {**_apply(work, step, cluster.node(host), diagnosis, task_vars), **found}
            finally:
                work.unlock()
        return {"changed": False, "lines": [], **_result_without_step(diagnosis, kind, host), **found}


def _evaluated(work: StepBase, kind: StepKind, scope: Scope, task_vars: dict[str, Any]) -> tuple[Diagnosis, Cluster]:
    """Inspect and judge as a recovery of the play's hosts does: each once, and then the host and the control plane.

    Other workers are inspected if the step may let their pods start.
    """
    scope = replace(scope, check_mode=bool(work._task.check_mode), phases=(kind.phase,))
    is_of_boot = kind.kind.startswith("boot_")  # these repair what only the next boot would show
    sections = (*LAYERS, BOOT) if is_of_boot else LAYERS
    hosts = list(dict.fromkeys([scope.host, *control_plane(scope.groups)]))
    in_play = set(task_vars.get("ansible_play_hosts_all") or ()) - expected_down(scope.settings) - set(hosts)
    work.begin(scope.host, task_vars)
    try:
        inspect_hosts(work, hosts, task_vars, sections, _AGE)
        _inspect_once(work, [name for name in hosts_of(scope.groups) if name in in_play], task_vars, sections)
        diagnosis, cluster = evaluate(work, scope, {"asks_next_boot": True} if is_of_boot else {})
        is_due = any((step.host, step.kind) == (scope.host, kind.kind) for step in diagnosis.steps)
        if is_due and (workers := unseen_workers(kind, cluster.node(scope.host), cluster)):
            _inspect_once(work, workers, task_vars, sections)
            return evaluate(work, scope)
        return diagnosis, cluster
    finally:
        work.leave()


def _inspect_once(work: StepBase, hosts: list[str], task_vars: dict[str, Any], sections: tuple[str, ...]) -> None:
    """Inspect those of the hosts that this run has not inspected yet."""
    with work.store.locked("play-inspected"):
        new = [name for name in hosts if work.store.node(name) is None]
        for first in range(0, len(new), _AT_ONCE):
            inspect_hosts(work, new[first : first + _AT_ONCE], task_vars, sections, _AGE)


def _settings_of_task(work: StepBase, kind: StepKind, task_vars: dict[str, Any]) -> dict[str, Any]:
    """Return the operator's variables, overridden by the module's options."""
    return {**settings_of(work._templar, task_vars), **_options(kind, work._task.args)}


def _apply(work: StepBase, step: Step, node: Node, diagnosis: Diagnosis, task_vars: dict[str, Any]) -> dict[str, Any]:
    """Apply the step, then start what it stopped, even after a failure. What was down before is not started."""
    result, then = work.do(step, task_vars), KINDS[step.kind].then
    here = [each for each in diagnosis.steps if each.host == step.host and each is not step]
    start = next((each for each in here if each.kind == then), None)
    if start is None or "refused" in result or node.kubelet is None or not node.kubelet.running:
        return result
    if step.args.get("keeps_kubelet"):
        rest = ", ".join(each.kind for each in here if KINDS[each.kind].then == then)
        return {**result, "warnings": [f"the kubelet of {step.host} was not restarted: run {rest}, too"]}
    work.KIND, work.LIMIT = then, KINDS[then].limit
    with work.store.locked(f"alone-{then}"):
        started = work.do(start, task_vars)
    both = {"changed": result["changed"] or started["changed"], "lines": [*result["lines"], *started["lines"]]}
    return {**(started if started.get("failed") and not result.get("failed") else result), **both}


def _options(kind: StepKind, args: dict[str, Any]) -> dict[str, Any]:
    """Translate the module's options into kuberevive_* variables."""
    known = {**{name: option.variable for name, option in kind.options.items()}, "allow": "kuberevive_allow"}
    options = {known[name]: typed(known[name], value) for name, value in args.items()}
    for name, option in kind.options.items():
        # An empty result of a template must not stand for "all".
        if option.examine is not None and name in args and not options[option.variable]:
            raise AnsibleError(f"{kind.kind}: the option {name} is empty: give it a value, or leave it out")
    return options


def _shown(finding: Finding) -> dict[str, str]:
    return {"code": finding.code, "severity": finding.severity, "summary": finding.summary}


def _result_without_step(diagnosis: Diagnosis, kind: StepKind, host: str) -> dict[str, Any]:
    """Return the task result when no step is planned: a failure if it is unknown whether one is needed."""
    layer = kind.phase.partition("_")[0]
    unknown = [o for o in diagnosis.unproven if o.host == host and o.code.partition(".")[0] == layer]
    gone = next((f.summary for f in diagnosis.findings if (f.host, f.code) == (host, "host.unreachable")), "")
    if gone or unknown:
        return {"failed": True, "msg": gone or f"it is unknown whether this repair is needed: {unknown[0].why}"}
    return {"msg": "nothing to do"}
