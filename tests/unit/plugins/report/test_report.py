"""Tests report.json and the full report: the verdict, the sentence for exit code 2, and what stayed unknown."""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import datetime, timezone
from pathlib import Path
from typing import Any, get_args

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.canary import PodCanary
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.data.shapes import RunState
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import (
    Cluster,
    Diagnosis,
    Finding,
    Node,
    Outcome,
    Refusal,
    Step,
)

NOW = datetime(2026, 1, 2, 3, 4, 5, tzinfo=timezone.utc)
CLUSTER = Cluster((Node("m1", ("masters",)), Node("m2", ("masters",)), Node("w1", ("workers",), reachable=False)), NOW)
WARNING = Finding("host.swap_on", "m1", "warning", "swap comes back", repair="swap_off")
CRITICAL = Finding("host.disk_full", "m2", "critical", "/ is full", ("/ holds /var",))
CURL = "there is no curl on the node to query it with"
FAILED = StepReport("swap_off", "m1", "swap off", ("host.swap_on",), "failed", msg="it came back")


def open_question(code: str, host: str, why: str = CURL, lacks: str = "curl") -> Outcome:
    return Outcome(code, host, "could_not_tell", why, f"nobody knows of {code}", lacks, (host,) if lacks else ())


VITAL = (open_question("apiserver.not_ready", "m1"), open_question("apiserver.not_ready", "m2"))
MINOR = Outcome("rbac.autoupdate_off", "m1", "could_not_tell", "roles could not be read")


def diagnosed(*findings: Finding, unknown: tuple[Outcome, ...] = (), **more: Any) -> Diagnosis:
    return Diagnosis(findings, more.get("steps", ()), more.get("refusals", ()), unknown)


@pytest.mark.parametrize(
    ("diagnosis", "would", "done", "state", "phrase"),
    [
        (diagnosed(), 0, [], "healthy", ""),
        (diagnosed(unknown=(MINOR,)), 0, [], "healthy", ""),
        (diagnosed(WARNING), 0, [], "healthy", ""),
        (
            diagnosed(unknown=VITAL),
            0,
            [],
            "not_proven",
            "not proven healthy: 2 vital checks without a result (no curl on m1, m2)",
        ),
        (diagnosed(WARNING, unknown=VITAL), 0, [], "not_proven", "no curl on m1, m2"),
        (diagnosed(WARNING, unknown=VITAL), 0, [FAILED], "undone", "m1: it came back"),
        (diagnosed(WARNING, unknown=VITAL), 3, [FAILED], "predicted", "would make 3 repairs"),
        (diagnosed(CRITICAL, WARNING, unknown=VITAL), 3, [], "broken", "host.disk_full on m2"),
    ],
)
def test_how_a_run_ends(diagnosis: Diagnosis, would: int, done: list[StepReport], state: str, phrase: str) -> None:
    word, sentence = report.end(diagnosis, would, done)
    assert word == state
    assert phrase in sentence
    assert bool(sentence) is (state != "healthy")


@pytest.mark.parametrize(
    ("diagnosis", "verdict"),
    [
        (diagnosed(), "Verdict: healthy (2 of 3 nodes inspected, not w1; new pods and DNS not tested)."),
        (
            diagnosed(unknown=(MINOR,)),
            "Verdict: healthy (2 of 3 nodes inspected, not w1, 1 unknown result; new pods and DNS not tested).",
        ),
        (
            diagnosed(unknown=(*VITAL, MINOR)),
            "Verdict: not proven healthy, 2 vital checks without a result (2 of 3 nodes inspected, not w1).",
        ),
        (
            diagnosed(WARNING, unknown=VITAL),
            "Verdict: 1 warning, and not proven healthy: "
            "2 vital checks without a result (2 of 3 nodes inspected, not w1).",
        ),
        (
            diagnosed(CRITICAL, WARNING, unknown=VITAL),
            "Verdict: 1 critical, 1 warning (2 of 3 nodes inspected, not w1, 2 unknown results).",
        ),
        (diagnosed(CRITICAL), "Verdict: 1 critical, 0 warnings (2 of 3 nodes inspected, not w1)."),
    ],
)
def test_the_verdict_is_the_last_line(diagnosis: Diagnosis, verdict: str) -> None:
    assert as_text(diagnosis, CLUSTER, show="diagnosis").splitlines()[-1] == verdict


@pytest.mark.parametrize(
    ("canary", "end"),
    [
        (PodCanary(resolved=True), "inspected, not w1)."),
        (PodCanary(), "; DNS not tested)."),
        (PodCanary("a policy rejects it"), "; new pods and DNS not tested)."),
    ],
)
def test_the_verdict_says_what_no_canary_pod_has_shown(canary: PodCanary, end: str) -> None:
    canaries = {"m1": PodCanary(resolved=True), "m2": canary}
    assert report.verdict(diagnosed(), replace(CLUSTER, pod_canaries=canaries)).endswith(end)


def test_what_is_unknown_is_grouped_and_says_why_it_matters_and_what_to_do() -> None:
    slow = open_question("node.not_ready", "m2", "layer controllers was not inspected: timeout", "")
    lines = as_text(diagnosed(unknown=(*VITAL, slow, MINOR)), CLUSTER, show="plan", full=True).splitlines()
    assert lines[1].startswith("The cluster is not proven healthy")
    assert lines[lines.index("", 1) + 1 : -1] == [
        "Vital checks without a result (the cluster cannot be called healthy without them):",
        "  no curl on m1, m2: 2 checks",
        "      apiserver.not_ready of m1, m2: nobody knows of apiserver.not_ready",
        "      to do: install curl there, then run Kuberevive again",
        "  m2: layer controllers was not inspected: timeout: 1 check",
        "      node.not_ready of m2: nobody knows of node.not_ready",
        "      to do: fix the reason given above, then run Kuberevive again",
        "",
        "Other checks without a result:",
        "  m1  rbac.autoupdate_off: roles could not be read",
    ]


def test_a_tool_is_named_by_the_package_that_has_it() -> None:
    text = as_text(diagnosed(unknown=(open_question("host.disk_full", "m1", "x", "base64"),)), CLUSTER, show="plan")
    assert "no base64 on m1: install coreutils" in text


def test_a_consequence_stands_below_its_cause_and_is_reported_once() -> None:
    cause = Finding("kubelet.down", "m1", "critical", "it does not run")
    effect = Finding("apiserver.down", "m1", "critical", "nothing listens", cause="kubelet.down@m1")
    orphan = Finding("node.not_ready", "w1", "critical", "silent", cause="kubelet.down@elsewhere")
    lines = as_text(diagnosed(cause, effect, orphan), CLUSTER, show="plan", full=True).splitlines()
    assert lines[lines.index("Problems (root cause first):") :][1:4] == [
        "  1 CRITICAL m1  kubelet.down: it does not run",
        "      -> CRITICAL m1  apiserver.down: nothing listens",
        "  2 CRITICAL w1  node.not_ready: silent",
    ]


def test_every_finding_is_reported_also_where_a_node_has_several_of_one_code() -> None:
    first, second = (Finding("controllers.lease_stale", "m1", "critical", f"nobody leads as {n}") for n in ("a", "b"))
    one, two = (replace(f, code="kubelet.manifest_broken", cause=first.id) for f in (first, second))
    lines = as_text(diagnosed(first, second, one, two), CLUSTER, show="plan", full=True).splitlines()
    assert lines[lines.index("Problems (root cause first):") :][1:5] == [
        "  1 CRITICAL m1  controllers.lease_stale: nobody leads as a",
        "      -> CRITICAL m1  kubelet.manifest_broken: nobody leads as a",
        "      -> CRITICAL m1  kubelet.manifest_broken: nobody leads as b",
        "  1 CRITICAL m1  controllers.lease_stale: nobody leads as b",
    ]


def test_the_plan_says_what_is_outside_the_limit_and_what_was_consented_to() -> None:
    steps = (
        Step("swap_off", "host", "m1", "turn swap off", ("host.swap_on",), consent="x.y"),
        Step("swap_off", "host", "m2", "turn swap off", ("host.swap_on",)),
    )
    refusals = (Refusal("ca_replace", "m1", ("pki.ca_expired",), "never unattended", "a.b"),)
    text = as_text(diagnosed(WARNING, steps=steps, refusals=refusals), CLUSTER, show="plan", inside=["m1"], full=True)
    assert "   1. m1: turn swap off  [consent given: x.y]\n" in text
    assert "   2. m2: turn swap off  (excluded by --limit)\n" in text
    assert "Refused repairs:\n  m1: never unattended (pki.ca_expired)\n" in text
    assert "-e kuberevive_allow=a.b" in text


def test_at_the_end_stands_what_was_done() -> None:
    done = [replace(FAILED, lines=("tried",), backup="/var/lib/backup"), replace(FAILED, state="done", host="m2")]
    text = as_text(diagnosed(), CLUSTER, show="end", done=done, full=True)
    assert "  m1  failed  swap off\n            tried\n            it came back\n" in text
    assert "Saved files: m1:/var/lib/backup" in text
    assert "This run has repaired nothing." in as_text(diagnosed(CRITICAL), CLUSTER, show="end")


def test_report_json_has_the_end_in_a_word_and_marks_what_is_vital(tmp_path: Path) -> None:
    diagnosis = diagnosed(WARNING, unknown=(*VITAL, MINOR))
    path = report.save(tmp_path / "new", diagnosis, CLUSTER, would=0, done=[], run_id="r1")
    data = json.loads(Path(path).read_text(encoding="utf-8"))
    assert [entry.name for entry in (tmp_path / "new").iterdir()] == ["report.json"]
    assert (data["schema"], data["run"], data["state"]) == (1, "r1", "not_proven")
    assert data["ending"] == report.end(diagnosis, 0)[1]
    assert data["verdict"].startswith("Verdict: 1 warning, and not proven healthy")
    assert [(o["code"], o["host"], bool(o["vital"]), o["lacks"]) for o in data["could_not_tell"]] == [
        ("apiserver.not_ready", "m1", True, "curl"),
        ("apiserver.not_ready", "m2", True, "curl"),
        ("rbac.autoupdate_off", "m1", False, ""),
    ]
    assert [n["reachable"] for n in data["nodes"]] == [True, True, False]


def test_every_state_is_documented() -> None:
    page = (Path(__file__).resolve().parents[4] / "docs" / "report.md").read_text(encoding="utf-8")
    for state in get_args(RunState):
        assert f"`{state}`" in page


def test_a_run_that_could_not_renew_certificates_does_not_end_well() -> None:
    refusal = Refusal("certs_renew", "m1", ("pki.cert_near_expiry",), "there is no /etc/kubernetes/pki/ca.key")
    diagnosis = diagnosed(WARNING, refusals=(refusal,))
    assert report.end(diagnosis, 0) == ("healthy", "")  # a diagnosis: nothing is critical yet
    why = "certificates that expire soon could not be renewed: m1: there is no /etc/kubernetes/pki/ca.key"
    assert report.end(diagnosis, 0, repairs=True) == ("undone", why)


@pytest.mark.parametrize(
    ("code", "state"),
    [
        ("kubelet.client_cert_near_expiry", "undone"),
        ("kubelet.serving_cert_near_expiry", "undone"),
        ("pki.ca_near_expiry", "healthy"),  # reported a year ahead
    ],
)
def test_the_same_holds_for_the_certificates_of_a_kubelet(code: str, state: str) -> None:
    diagnosis = diagnosed(WARNING, refusals=(Refusal("any", "w1", (code,), "its clock is wrong"),))
    assert report.end(diagnosis, 0, repairs=True)[0] == state


@pytest.mark.parametrize("full", [False, True])
def test_a_repair_that_was_left_out_is_named_at_the_end(full: bool) -> None:
    """Seed 166: its node was unreachable for 30 seconds."""
    diagnosis = diagnosed(WARNING, steps=(Step("swap_off", "host", "m1", "disable swap", ("host.swap_on",)),))

    def left(*done: StepReport) -> str:
        return as_text(diagnosis, CLUSTER, show="end", done=done, full=full).partition("Not attempted")[2]

    assert "m1: disable swap" in left()
    assert "m1: disable swap" in left(replace(FAILED, host="m2"))
    assert not left(replace(FAILED, state="done"))
    assert not left(replace(FAILED, kind="disk_space"))
