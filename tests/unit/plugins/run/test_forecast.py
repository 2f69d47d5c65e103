"""What a plan and --check tell the operator to expect."""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import pytest
from builders import etcd_nodes
from builders.captured import FIXTURES, captured, changed
from builders.situations import refusing

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.phases import PHASES, RECOVERY
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.forecast import after_check, before_run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Diagnosis, Finding, Node, Refusal

TURNS = [turn.phase for turn in RECOVERY]
PROFILES = sorted(path.parent.name for path in FIXTURES.glob("*/power-loss"))


def checked(cluster: Cluster) -> tuple[Diagnosis, Cluster]:
    """As --check of recover-power-loss.yml ends."""
    observed = diagnosed(cluster)
    for phase in TURNS:
        cluster = predict(cluster, [step for step in diagnosed(cluster).steps if step.phase == phase])
    return after_check(diagnosed(cluster), observed), cluster


@pytest.mark.parametrize("profile", PROFILES)
def test_what_an_earlier_step_makes_possible_is_a_step_and_not_refused(profile: str) -> None:
    cluster = captured(profile, "power-loss")
    now = diagnosed(cluster)
    assert "etcd_hold" in {refusal.kind for refusal in now.refusals}
    told = before_run(now, cluster)
    assert (told.refusals, told.undecided) == ((), ())
    assert [step.kind for step in told.steps if step.host == "m2" and step.phase != "runtime"] == [
        *("disk_space", "etcd_hold", "certs_renew", "kubelet_credential", "kubelet_start", "etcd_member_replace")
    ]
    assert {step.id for step in now.steps} < {step.id for step in told.steps}


def test_the_playbook_visits_the_phases_in_their_order_and_two_of_them_again() -> None:
    assert tuple(dict.fromkeys(TURNS)) == PHASES
    assert [phase for phase in PHASES if TURNS.count(phase) > 1] == ["etcd_hold", "etcd"]


def test_it_stays_refused_if_that_step_is_outside_the_limit() -> None:
    cluster = captured("current", "power-loss")
    assert "etcd_hold" in {refusal.kind for refusal in before_run(diagnosed(cluster), cluster, ["m1", "m3"]).refusals}


def test_what_no_step_clears_stays_refused_and_every_consent_is_kept(tmp_path: Path) -> None:
    cluster = changed(refusing(), "w1", "host", ip_forward=False).allowing(frozenset({"repair.apply=ip_forward"}))
    now = diagnosed(cluster)
    assert now.steps
    told = before_run(now, cluster)
    assert set(told.refusals) == set(now.refusals)
    saved = json.loads(Path(report.save(tmp_path, told, cluster, would=0, done=(), run_id="r")).read_text("utf-8"))
    means = {each["consent"]: each["means"] for each in saved["refused"]}
    assert means["etcd.member_stale_entry"] == "remove the etcd member that belongs to no host of the inventory"
    assert means[""] == ""


def test_what_the_run_decides_later_is_not_called_refused() -> None:
    later = Refusal("x", "m1", ("a.b",), "etcd does not answer", later=True)
    diagnosis = Diagnosis((Finding("a.b", "m1", "critical", "b"),), (), (), (), undecided=(later,))
    text = as_text(diagnosis, captured("current", "healthy"), show="plan")
    assert "the run decides after the steps before them:\n   a.b on m1: etcd does not answer\n" in text
    assert "Refused" not in text


@pytest.mark.parametrize("profile", PROFILES)
def test_check_predicts_nothing_critical_for_a_run_that_ends_healthy(profile: str) -> None:
    unattended, __ = checked(captured(profile, "power-loss"))
    assert [(finding.id, finding.severity) for finding in unattended.findings] == [("host.swap_on@m3", "warning")]
    diagnosis, cluster = checked(captured(profile, "power-loss").allowing(frozenset({"repair.apply=swap_off"})))
    assert diagnosis.findings == ()
    assert diagnosis.forecast
    assert {f.code for f in diagnosis.forecast.awaited} == {"etcd.member_unreachable", "apiserver.down"}
    assert {"host.disk_full", "pki.cert_expired", "kubelet.down"} <= {f.code for f in diagnosis.forecast.cleared}
    assert report.end(diagnosis, 17)[0] == "predicted"
    for full in (False, True):
        text = as_text(diagnosis, cluster, show="end", full=full)
        assert "critical" not in text.lower()
        assert (
            text.index("Expected to be cleared:") < text.index("Only the run can show") < text.index("apiserver.down")
        )


def test_check_does_not_leave_a_node_not_ready_whose_kubelet_it_would_start() -> None:
    cluster = changed(captured("current", "healthy"), "w1", "kubelet", running=False, healthz="", active="inactive")
    for master in cluster.masters:
        assert master.controllers
        old = cluster.now - timedelta(minutes=9)
        leases = tuple(replace(each, renewed=old) if each.name == "w1" else each for each in master.controllers.leases)
        cluster = changed(cluster, master.name, "controllers", leases=leases)
    assert "node.not_ready@w1" in {finding.id for finding in diagnosed(cluster).findings}
    diagnosis, _ = checked(cluster)
    assert diagnosis.forecast
    assert (diagnosis.findings, [f.id for f in diagnosis.forecast.awaited]) == ((), ["node.not_ready@w1"])


def test_check_keeps_what_no_step_repairs_with_its_consequences() -> None:
    cluster = changed(refusing(), "w1", "host", ip_forward=False).allowing(frozenset({"repair.apply=ip_forward"}))
    lost = Node("w2", ("workers",), reachable=False, why="no route")
    diagnosis, after = checked(replace(cluster, nodes=(*cluster.nodes, lost)))
    left = {finding.code for finding in diagnosis.findings}
    assert left >= {"pki.ca_expired", "kubelet.checkpoint_broken", "kubelet.down", "host.unreachable"}
    assert "host.ip_forward_off" not in left
    assert "kubelet.checkpoint_broken" in {refusal.consent for refusal in diagnosis.refusals}
    assert report.end(diagnosis, 1)[0] == "broken"
    assert f"predicted: {len(diagnosis.critical)} critical" in report.verdict(diagnosis, after)


def test_members_that_a_restore_leaves_behind_are_planned_after_it() -> None:
    alone = etcd_nodes.facts(1, linearizable=False, ask_error="etcdserver: request timed out")
    lost = (etcd_nodes.facts(number, **etcd_nodes.EMPTY) for number in (2, 3))
    cluster = etcd_nodes.cluster(alone, *lost, allow=("etcd.quorum_restore=m1",))
    now = diagnosed(cluster)
    assert "etcd_member_replace" in {refusal.kind for refusal in now.refusals}
    told = before_run(now, cluster)
    assert [(r.kind, r.reason) for r in told.refusals if r.kind == "etcd_member_replace"] == []
    assert [step.id for step in told.steps if step.phase == "etcd"] == [
        *("etcd_quorum_restore@m1", "etcd_member_replace@m2", "etcd_member_replace@m3")
    ]
