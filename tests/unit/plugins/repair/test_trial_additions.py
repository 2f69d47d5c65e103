"""Two faults on one path: their corrections are tried together, through StepBase.do and a real run store."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timezone
from types import SimpleNamespace

import pytest
from builders.captured import captured
from builders.work import planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import step_base
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.health_tests import Proof
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import trial
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.trial_criteria import health_tests_pass
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis, Finding, Refusal

# A fault -> its finding, its repair and its host. DNS fails on w1 while any is left, except the last.
FAULTS = {
    "resolver": ("kubelet.cluster_dns_wrong", "connection_setting", "w1"),
    "corefile": ("addon.dns_broken", "object_change", "m1"),
    "selector": ("addon.dns_broken", "object_change", "m1"),
    "cni": ("network.config_wrong", "network_revert", "m2"),
    "unknown": ("node.pod_network_broken", "", "w1"),
    "elsewhere": ("kubelet.cluster_dns_wrong", "connection_setting", "m3"),
}
BOUND = "some.consent@m1:0123456789"


def step_for(fault):
    code, kind, host = FAULTS[fault]
    seen = datetime.now(timezone.utc).isoformat()
    return replace(planned(kind, {"fault": fault}, host), title=f"correct {fault}", codes=(code,), seen_at=seen)


class Run(step_base.StepBase):
    """Each fault hides those after it. log: (what was done, the fault, the host that the script would reach)."""

    def __init__(self, faults, unallowed=(), outside=""):
        self.faults, self.unallowed, self.outside = faults, unallowed, outside
        self.left, self.log, self._task = set(faults), [], SimpleNamespace(check_mode=False)

    def start(self, fault, **variables):
        step = step_for(fault) if isinstance(fault, str) else fault
        self.KIND = step.kind
        return self.do(step, {"inventory_hostname": step.host, **variables})

    def apply(self, step):
        def run(verb, change):
            change(step.args["fault"])
            with self._action("") as action:
                self.log.append((verb, step.args["fault"], getattr(action, "to", self._vars["inventory_hostname"])))
            yield StepResult(changed=True, diff=("+ own",))

        act = trial.Act(lambda: run("make", self.left.discard), lambda is_certain: run("back", self.left.add))
        yield trial.on_trial(self, step, [act], health_tests_pass(self, ["dns"])).part

    def proofs_now(self):
        return (Proof("dns", "w1", "fails" if self.left - {"elsewhere"} else "works", ""),)

    proofs_known = proofs_now

    def diagnosis_now(self):
        seen = [each for each in self.faults if each in self.left][:1]
        findings = tuple(Finding(FAULTS[each][0], FAULTS[each][2], "critical", each) for each in seen)
        steps = [step_for(each) for each in seen if FAULTS[each][1]]
        asking = [each for each in steps if each.args["fault"] in self.unallowed]
        refusals = tuple(
            Refusal(s.kind, s.host, s.codes, s.title, "some.consent", diff=("+ right",), bound_consent=BOUND)
            for s in asking
        )
        cluster = captured("current", "healthy")
        nodes = tuple(replace(each, outside=each.name == self.outside) for each in cluster.nodes)
        return Diagnosis(findings, () if asking else tuple(steps), refusals, ()), replace(cluster, nodes=nodes)

    def pipe(self, script, *args):
        assert script == "trial_mark.sh"
        return Answer(0, "@done\n", "")

    def lock(self, seconds):
        pass

    def reports(self):
        return [(each.title.removeprefix("correct "), each.state) for each in self.store.steps()]


@pytest.fixture(autouse=True)
def _without_ansible(monkeypatch, tmp_path):
    engine.load()  # the checks declare which functions their findings break
    connection = SimpleNamespace(close=lambda: None)
    monkeypatch.setattr(RunStore, "of_this_run", lambda: RunStore(tmp_path))
    monkeypatch.setattr(
        step_base, "reach", lambda action, host, given: SimpleNamespace(to=host, _connection=connection)
    )
    monkeypatch.setattr(trial, "wait", lambda seconds, attempt: attempt())


@pytest.mark.parametrize(
    "faults", [("resolver", "corefile"), ("corefile", "selector"), ("cni", "resolver"), tuple(FAULTS)[:4]]
)
def test_corrections_that_only_help_together_stay(faults):
    run = Run(faults)
    assert "failed" not in run.start(faults[0])
    assert run.log == [("make", each, FAULTS[each][2]) for each in faults]
    assert run.reports() == [(each, "done") for each in reversed(faults)]


def test_all_are_taken_back_if_they_do_not_help_together():
    run = Run(("resolver", "corefile", "cni", "unknown"))
    result = run.start("resolver")
    assert [each[:2] for each in run.log if each[0] == "back"] == [("back", f) for f in ("cni", "corefile", "resolver")]
    assert run.left == set(run.faults)
    assert {state for __, state in run.reports()} == {"failed"}
    assert "was taken back" in result["msg"]


def test_an_addition_without_consent_is_asked_for_with_its_diff():
    run = Run(("resolver", "corefile"), unallowed=["corefile"])
    report = run.start("resolver")["kuberevive"]
    assert run.log == [("make", "resolver", "w1"), ("back", "resolver", "w1")]
    assert (report["consent"], report["bound_consent"], report["diff"]) == ("some.consent", BOUND, ["+ right"])
    assert "another cause on m1" in report["msg"]


def test_the_question_of_a_third_correction_is_not_lost():
    run = Run(("resolver", "corefile", "cni"), unallowed=["cni"])
    run.start("resolver")
    assert [each.consent for each in run.store.steps()] == ["some.consent", ""]


@pytest.mark.parametrize(
    ("faults", "outside", "variables"),
    [
        (("resolver", "elsewhere", "unknown"), "", {}),
        (("resolver", "corefile"), "m1", {}),
        (("resolver", "corefile"), "", {"ansible_run_tags": ["kubelet"]}),
        (("resolver", "corefile"), "", {"ansible_skip_tags": ["controllers"]}),
    ],
    ids=["another failure", "--limit", "--tags", "--skip-tags"],
)
def test_what_is_no_addition(faults, outside, variables):
    run = Run(faults, outside=outside)
    assert run.start("resolver", **variables)["failed"]
    assert {fault for __, fault, __ in run.log} == {"resolver"}


def test_a_planned_step_is_not_made_again_after_it_was_an_addition():
    run, waiting = Run(("cni", "corefile")), step_for("corefile")
    run.start("cni")
    assert (run.start(waiting)["changed"], len(run.log), len(run.reports())) == (False, 2, 2)
    assert run.start("corefile")["changed"], "a step of a later plan is"


def test_a_step_that_runs_elsewhere_or_has_failed_as_an_addition_is_not_tried():
    run = Run(("resolver", "corefile", "unknown"))
    with RunStore.of_this_run().running(step_for("corefile")):
        run.start("resolver")
    run.start("resolver")
    run.start("resolver")
    assert [fault for verb, fault, __ in run.log if verb == "make"] == ["resolver", "resolver", "corefile", "resolver"]
