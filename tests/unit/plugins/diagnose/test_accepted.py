"""A finding that is accepted in the inventory stays visible, and starts no repair. Some cannot be accepted."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime, timedelta

import pytest
from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.accepted import marked, set_aside
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.prerequisites import skip_futile_steps
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import end
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.preflight import problems
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.variables import typed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis, Finding, Step

HEALTHY = captured("current", "healthy")
NO_FORWARDING = changed(changed(HEALTHY, "w1", "host", ip_forward=False), "m2", "host", ip_forward=False).allowing(
    frozenset({"repair.apply=ip_forward"})
)
TODAY = HEALTHY.now.date()


def entry(code="host.ip_forward_off", **more):
    return {"code": code, "hosts": "all", "reason": "known", **more}


def accepting(cluster, *entries):
    return replace(cluster, settings={"kuberevive_accept": typed("kuberevive_accept", list(entries))})


def errors(value, **other_hosts):
    own = {"m1": {"kuberevive_accept": value}, **other_hosts}
    return "; ".join(problems({"masters": ["m1"], "workers": ["w1"]}, [], "2.19", own))


def test_it_is_shown_with_its_reason_but_neither_repaired_nor_counted():
    assert end(diagnosed(NO_FORWARDING), 0)[0] == "broken"
    cluster = accepting(NO_FORWARDING, entry(until=TODAY))
    diagnosis = diagnosed(cluster)
    assert (diagnosis.findings, diagnosis.steps, diagnosis.refusals, end(diagnosis, 0)) == ((), (), (), ("healthy", ""))
    for full in (False, True):
        text = as_text(diagnosis, cluster, show="diagnosis", full=full)
        assert text.startswith("\nThe cluster is healthy, apart from what you have accepted.")
        for part in (f"host.ip_forward_off (reason: known, until {TODAY}) on m2", "2 accepted findings"):
            assert part in text


@pytest.mark.parametrize(
    ("hosts", "repaired"), [("w1", ["m2"]), ("masters", ["w1"]), ("m2, w1", []), (["m1", "m3"], ["m2", "w1"])]
)
def test_it_only_counts_on_its_hosts(hosts, repaired):
    assert [step.host for step in diagnosed(accepting(NO_FORWARDING, entry(hosts=hosts))).steps] == repaired


@pytest.mark.parametrize(("role", "repaired"), [("control_plane", "w1"), ("Control-Plane", "w1"), ("kube_node", "m2")])
def test_a_role_may_have_any_of_its_names(role, repaired):
    assert errors([entry(hosts=[role])], w1={"kuberevive_accept": [entry(hosts=[role])]}) == ""
    assert [step.host for step in diagnosed(accepting(NO_FORWARDING, entry(hosts=[role]))).steps] == [repaired]


def test_a_host_with_the_name_of_a_role_is_only_that_host():
    nodes = tuple(replace(node, name="master") if node.name == "m1" else node for node in NO_FORWARDING.nodes)
    diagnosis = diagnosed(accepting(replace(NO_FORWARDING, nodes=nodes), entry(hosts="master")))
    assert diagnosis.accepted == ()


def test_it_is_back_after_its_last_day_unless_another_entry_lasts():
    yesterday = TODAY - timedelta(days=1)
    diagnosis = diagnosed(accepting(NO_FORWARDING, entry(until=yesterday)))
    assert (len(diagnosis.steps), diagnosis.accepted) == (2, ())
    assert diagnosis.findings[0].evidence[-1] == f"kuberevive_accept does not apply: its last day was {yesterday}"
    assert not diagnosed(accepting(NO_FORWARDING, entry(), entry(until=yesterday))).steps


@pytest.mark.parametrize(
    ("code", "severity", "is_accepted"),
    [
        ("addon.dns_broken", "warning", True),
        ("addon.dns_broken", "critical", False),
        ("node.node_port_closed", "warning", False),
        ("host.disk_full", "warning", False),
        ("host.unreachable", "critical", False),
        ("site.raid", "warning", True),
        ("site.raid", "critical", False),
    ],
)
def test_a_failed_function_and_a_vital_finding_are_never_accepted(code, severity, is_accepted):
    (finding,) = marked([Finding(code, "w1", severity, "wrong")], accepting(HEALTHY, entry(code)))
    assert (bool(finding.accepted), bool(finding.evidence)) == (is_accepted, not is_accepted)


def test_a_check_without_a_result_stays_unknown():
    unread = changed(HEALTHY, "w1", "host", ip_forward=False)
    unread = replace(unread, nodes=tuple(replace(node, sections={"host": "timeout"}) for node in unread.nodes))
    diagnosis = diagnosed(accepting(unread, entry()))
    assert "host.ip_forward_off" in {outcome.code for outcome in diagnosis.unknown}
    assert end(diagnosis, 0)[0] == "not_proven"


def test_its_consequence_counts_and_the_repair_that_needs_it_is_skipped():
    cause = Finding("host.service_disabled", "w1", "critical", "disabled", repair="service_start", accepted="known")
    down = Finding("runtime.down", "w1", "critical", "down", cause=cause.id)
    start = Step("kubelet_start", "kubelet", "w1", "start the kubelet", ("kubelet.down",))
    kept, (skipped,) = skip_futile_steps(HEALTHY, (cause, down), [start], [])
    assert not kept
    assert "host.service_disabled must be repaired first, so remove it from kuberevive_accept" in skipped.reason
    (left,) = set_aside(Diagnosis((cause, down), (), (), ())).findings
    assert (left.code, left.cause) == ("runtime.down", "")
    assert left.evidence[0].startswith("this follows from host.service_disabled on w1")


def test_a_node_does_not_come_back_because_its_fault_is_accepted():
    diagnosis = diagnosed(replace(accepting(NO_FORWARDING, entry()), asks_next_boot=True))
    assert "host.ip_forward_off@w1" in {finding.id for finding in diagnosis.critical}
    assert not [step for step in diagnosis.steps if step.kind == "ip_forward"]


@pytest.mark.parametrize(
    "value",
    [
        [entry(hosts=["w1"], until=date(2027, 3, 1))],
        [{"code": " host.ip_forward_off ", "host": "w1", "reason": "known\n", "until": "2027-3-1"}],
        [entry(hosts="w1", until=datetime.fromisoformat("2027-03-01T12:00:00+00:00"))],
        '[{"code": "host.ip_forward_off", "hosts": "w1", "reason": "known", "until": "2027-03-01"}]',
    ],
)
def test_it_is_read_as_people_type_it(value):
    assert typed("kuberevive_accept", value) == [entry(hosts=["w1"], until="2027-03-01")]
    assert not errors(value)


@pytest.mark.parametrize(
    ("value", "error"),
    [
        ("host.swap_on", "kuberevive_accept must be a list of entries with code, hosts or workloads, reason"),
        (entry(), "must be a list"),
        (["host.swap_on"], "entry 1: this is no map"),
        ([entry(), entry(reason=" ")], "entry 2: reason is missing"),
        ([entry(hosts=[])], "entry 1: hosts is missing"),
        ([entry(expires="2027-03-01")], "expires is no key"),
        ([entry(until="31.03.2027")], "write until as YYYY-MM-DD"),
        ([entry(until="2027-02-30")], "write until as YYYY-MM-DD"),
        ([entry("host.swap-on")], "did you mean host.swap_on?"),
        ([entry("kubelet.serving_csr_unexpectd")], "did you mean kubelet.serving_csr_unexpected?"),
        ([entry("*")], "docs/catalogue.md lists the codes"),
        ([entry(hosts="w9")], "'w9' is no host of the cluster"),
        ([entry("kubelet.down")], "it is the finding of a vital check"),
        ([entry("etcd.data_dir_empty")], "it is the finding of a vital check"),
        ([entry("node.canary_failed")], "a function of the cluster fails"),
        ([entry("host.unreachable")], "set kuberevive_expected_down"),
    ],
)
def test_a_wrong_entry_stops_the_run(value, error):
    assert error in errors(value)


def test_the_list_of_one_host_is_not_silently_ignored():
    assert "set it with -e or in the group all" in errors([], w1={"kuberevive_accept": [entry()]})
