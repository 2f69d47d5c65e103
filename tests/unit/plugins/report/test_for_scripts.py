"""What report.json has for scripts: its schema, its outcome, its consents and its argument lists."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path

import pytest
from builders.captured import captured
from builders.report_commands import consents_of, unanswered_questions
from builders.report_schema import SCHEMA, checked_report, violations
from builders.situations import refusing
from generated_schema import Generator
from jsonschema import Draft202012Validator

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reporting import Report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.binding import bind
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport, StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed, with_consents
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import (
    Choice,
    Diagnosis,
    Finding,
    Outcome,
    Refusal,
    Step,
)
from kuberevive.main import main

STORED = sorted((Path(__file__).resolve().parents[3] / "fixtures" / "stored").glob("*/report.json"))
HEALTHY = captured("current", "healthy")
SWAP_OFF = "repair.apply=swap_off"
SWAP = Finding("host.swap_on", "w1", "warning", "swap is on", repair="swap_off")
FULL = Finding("host.disk_full", "m2", "critical", "/ is full")
SILENT = Finding("host.unreachable", "w1", "critical", "w1 does not answer", ("timed out",))
VITAL = Outcome("apiserver.not_ready", "m1", "could_not_tell", "no answer", "the API may be down")
STEP = Step("swap_off", "host", "w1", "turn swap off", ("host.swap_on",), consent=SWAP_OFF)


@pytest.fixture
def saved(tmp_path):
    def save(diagnosis, cluster=HEALTHY, show="diagnosis", **more):
        return checked_report(Path(Report(diagnosis, cluster, show, **more).save(tmp_path)))

    return save


def found(*findings, unknown=(), steps=(), refusals=(), **more):
    return Diagnosis(findings, steps, refusals, unknown, **more)


def refusal_on(host, consent=SWAP_OFF):
    return Refusal("swap_off", host, ("host.swap_on",), "why", consent, bound_consent=bind(consent, "swap_off", host))


def proposed(repair):
    (choice,) = (choice for choice in repair["choices"] if choice["is_proposed"])
    return choice


def test_each_field_is_described_and_each_description_has_its_field():
    generator = Generator()
    Draft202012Validator.check_schema(generator.schema())
    assert sorted(generator.fields ^ generator.descriptions.keys()) == [], "edit tests/generated_schema.yml"


def test_the_command_prints_the_schema(capfd):
    assert main(["--schema"]) == 0
    assert capfd.readouterr().out == SCHEMA.read_text()


@pytest.mark.parametrize(
    ("change", "is_allowed_later"),
    [
        (lambda report: report.update(new=1), True),
        (lambda report: report["findings"][0].update(new=1), True),
        (lambda report: report["summary"]["to_do"][0].update(new=1), True),
        (lambda report: report.update(state="new"), True),
        (lambda report: report.pop("urls"), True),
        (lambda report: report.update(outcome="new"), False),
        (lambda report: report.update(schema=2), False),
        (lambda report: report["findings"][0].update(evidence="a line"), False),
    ],
)
def test_the_tests_accept_no_change_and_the_published_schema_accepts_additions(saved, change, is_allowed_later):
    report = saved(found(FULL))
    change(report)
    assert violations(report)
    assert (not violations(report, is_strict=False)) is is_allowed_later


def test_the_reports_of_all_releases_are_valid():
    assert len(STORED) >= 6
    assert [line for path in STORED for line in violations(json.loads(path.read_text()), is_strict=False)] == []


@pytest.mark.parametrize(
    ("diagnosis", "more", "outcome", "state"),
    [
        (found(), {}, "ok", "healthy"),
        (found(SWAP), {}, "ok", "healthy"),
        (found(FULL, unknown=(VITAL,)), {}, "broken", "broken"),
        (found(FULL, SILENT), {}, "broken", "broken"),
        (found(SILENT), {}, "unproven", "broken"),
        (found(unknown=(VITAL,)), {}, "unproven", "not_proven"),
        (found(), {"would": 1}, "repair_pending", "predicted"),
        (found(SWAP), {"done": [StepReport.of(STEP, "failed", StepResult(failed="no"))]}, "repair_pending", "undone"),
    ],
)
def test_the_outcome(saved, diagnosis, more, outcome, state):
    report = saved(diagnosis, **more)
    assert (report["outcome"], report["state"], bool(report["ending"])) == (outcome, state, outcome != "ok")


@pytest.mark.parametrize(
    "plan", [{"steps": (STEP,)}, {"refusals": (refusal_on("w1"),)}, {"undecided": (refusal_on("w1"),)}]
)
def test_a_finding_has_the_consent_of_its_repair(saved, plan):
    report = saved(found(SWAP, replace(SWAP, host="m1"), **plan))
    assert [finding["consent"] for finding in report["findings"]] == [SWAP_OFF, ""]


def test_a_step_tells_the_consent_that_it_got_from_one_that_it_lacks(saved):
    lacking = StepResult(failed="this would edit a file", consent="config.revert")
    done = [StepReport.of(STEP, "done", StepResult(changed=True)), StepReport.of(STEP, "refused", lacking)]
    made, stopped = saved(found(SWAP), show="end", done=done)["done"]
    assert (made["given_consent"], made["consent"], made["choices"]) == (SWAP_OFF, "", [])
    assert (stopped["given_consent"], stopped["consent"]) == (SWAP_OFF, "config.revert")
    assert consents_of(proposed(stopped)["argv"]) == [bind("config.revert", "swap_off", "w1")]


def test_a_choice_allows_its_own_host_and_the_next_step_all_hosts(saved):
    refusals = (refusal_on("w1"), refusal_on("m1"))
    report = saved(found(SWAP, replace(SWAP, host="m1"), refusals=refusals))
    bound = [refusal.bound_consent for refusal in refusals]
    assert [consents_of(proposed(refusal)["argv"]) for refusal in report["refused"]] == [[bound[0]], [bound[1]]]
    assert proposed(report["refused"][0])["command"][-1] == f"-e kuberevive_allow={SWAP_OFF}"  # as in 2.0.0
    (step,) = report["summary"]["to_do"]
    assert consents_of(step["argv"]) == sorted(bound)
    assert step["argv"][:4] == ["ansible-playbook", "-i", "inventory/my.yml", "playbooks/recover-power-loss.yml"]


def test_an_argument_list_keeps_the_consents_of_its_run(saved):
    earlier = ["network.replace_pods", refusal_on("m1").bound_consent]
    (refusal,) = saved(found(SWAP, refusals=(refusal_on("w1"),)), with_consents(HEALTHY, earlier))["refused"]
    assert set(consents_of(proposed(refusal)["argv"])) == {*earlier, refusal["bound_consent"]}


def test_the_argument_list_of_a_repair_that_waits_for_another_one_lifts_both_refusals(saved):
    cluster = refusing()
    report = saved(diagnosed(cluster), cluster)
    assert {"kubelet_checkpoint", "kubelet_start"} <= {each["kind"] for each in report["refused"] if each["choices"]}
    assert unanswered_questions(report, cluster) == []


def test_a_command_for_a_node_is_no_argument_list(saved):
    (step,) = saved(found(FULL))["summary"]["to_do"]
    assert (step["host"], step["argv"], bool(step["command"])) == ("m2", [], True)


def test_a_placeholder_is_listed(saved):
    refusal = Refusal("keys_restore", "m1", ("pki.ca_missing",), "no node has the key", wants_backup=True)
    choice = saved(found(refusals=(refusal,)))["refused"][0]["choices"][0]
    assert choice["placeholders"] == ["LOCATION", "KEYFILE"]
    assert choice["argv"][-4:] == ["-e", "kuberevive_backup=LOCATION", "-e", "kuberevive_backup_key=KEYFILE"]


def test_the_snapshot_of_a_way_back_and_the_file_of_checks_are_placeholders(saved):
    back = Choice("go back", playbook="restore-etcd", variables={"kuberevive_etcd_snapshot": "PATH"})
    refusal = Refusal("upgrade_finish", "m1", ("upgrade.stopped",), "it is too late", choices=(back,))
    again = ("ansible-playbook", "-e @CHECKFILE", "playbooks/recover-power-loss.yml")
    choice = saved(found(refusals=(refusal,)), again=again)["refused"][0]["choices"][0]
    assert choice["placeholders"] == ["CHECKFILE", "PATH"]
