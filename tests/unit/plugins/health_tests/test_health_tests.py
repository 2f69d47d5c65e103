"""Which pods ask, whose fault a failure is, the table, and the trial of a repair."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest
from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.causes import link
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.health_tests import Proof
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.engine import causes
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.health_tests import ring
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.health_tests.table import table
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.webhooks import Blocked
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import Workload
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.canary import PodCanary
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.listing import (
    Listing,
    Place,
    RunningPod,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.pod_requests import (
    CANARY,
    PodRequest,
    RequestResults,
    Services,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.trial_criteria import health_tests_pass
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.page.page import as_html, as_markdown, page_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import end
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import proving
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis, Finding, Node, Step

SERVICES = Services("10.96.0.1", ("10.96.0.10",), "")
WEB = RunningPod("shop/web", "1", "10.244.1.2", labels={"app": "web"})
GOOD = PodRequest("dns", "w1", WEB.name, 7, WEB.address, "10.96.0.10", 53, "udp", "answered", name="k", resolver="both")
BAD = replace(GOOD, outcome="timeout", said="no answer")


def asked(*questions, **more):
    return replace(captured("current", "healthy"), services=SERVICES, asked={"w1": RequestResults(questions, **more)})


def many(count):
    pods = tuple(replace(WEB, name=f"shop/web-{n}") for n in range(30))
    cluster = replace(asked(), nodes=tuple(Node(f"w{n}", ("workers",)) for n in range(count)))
    return cluster, Listing(SERVICES, {node.name: Place("Ready", pods) for node in cluster.nodes})


@pytest.mark.parametrize("count", [2, 10, 200])
def test_connections_grow_linearly_and_reach_every_node(count):
    due = [each for some in ring.requests_for(*many(count)).values() for each in some]
    assert (sum(each.turn == 1 for each in due), len(due)) == (3 * count, 8 * count)
    assert len({each.destination_host for each in due} - {""}) == count


@pytest.mark.parametrize("status", ["Ready,SchedulingDisabled", "NotReady"])
def test_a_node_in_maintenance_neither_asks_nor_is_asked(status):
    cluster, listed = many(3)
    listed.places["w1"] = replace(listed.places["w1"], status=status)
    due = ring.requests_for(cluster, listed)
    assert {host: some[0].destination_host for host, some in due.items()} == {"w0": "w2", "w2": "w0"}


def test_a_pod_whose_sidecar_accepts_every_connection_only_asks_for_names():
    cluster, listed = many(2)
    listed.places["w0"] = Place("Ready", (replace(WEB, ready="2/2", labels={"security.istio.io/tlsMode": "istio"}),))
    assert [each.health_test for each in ring.requests_for(cluster, listed)["w0"]] == ["dns"]


@pytest.mark.parametrize(("count", "sizes"), [(0, {0}), (50, {50}), (51, {25, 26}), (1000, {50})])
def test_many_nodes_ask_in_rings_of_a_bounded_size(count, sizes):
    hosts = [f"w{n}" for n in range(count)]
    assert set(map(len, ring.rings(hosts))) == sizes
    assert sorted(host for each in ring.rings(hosts) for host in each) == sorted(hosts)


def test_canaries_start_on_a_sample_and_on_every_node_with_a_finding():
    cluster, listed = many(500)
    findings = tuple(Finding("host.swap_on", host, "warning", "") for host in ("w7", "w499"))
    hosts = proving.canary_hosts(Diagnosis(findings, (), (), ()), cluster, listed.places)
    assert len(hosts) == 7
    assert {"w7", "w499"} < set(hosts)


def test_a_cordoned_node_gets_a_canary_only_after_its_repair():
    def cordoned(facts):
        return facts and replace(facts, nodes=tuple(replace(each, is_cordoned=True) for each in facts.nodes))

    cluster = replace(asked(), nodes=tuple(replace(n, controllers=cordoned(n.controllers)) for n in asked().nodes))
    cluster = replace(cluster, attempts={("swap_off", "w1"): "done"})
    assert proving.canary_hosts(Diagnosis((), (), (), ()), cluster, ["m1", "w1"]) == ["w1"]


def test_a_cluster_that_never_had_dns_or_a_proxy_has_them_not_tested():
    master = asked().node("m1")
    master = replace(master, rbac=None, controllers=replace(master.controllers, workloads=()))
    cluster = replace(asked(), nodes=(master, asked().node("w1")), services=replace(SERVICES, dns=()))
    assert ring.requests_for(cluster, Listing(cluster.services, {"w1": Place("Ready", (WEB,))})) == {"w1": []}
    rows = {row.function: (row.state, row.why) for row in table(cluster, ())}
    assert rows["dns"] == ("not_tested", "the cluster has no DNS")
    assert ring.lacking(captured("current", "healthy"), cluster.services) == {}, "only its Service was deleted"


@pytest.mark.parametrize(
    ("questions", "state", "ending"),
    [
        ([GOOD], "works", "healthy"),
        ([BAD], "fails", "broken"),
        ([BAD, replace(GOOD, pod="bank/db")], "works", "healthy"),
        ([replace(GOOD, resolver="own"), replace(BAD, resolver="new")], "fails", "broken"),
        ([replace(BAD, resolver="own"), replace(GOOD, resolver="new")], "works", "healthy"),
        ([replace(GOOD, resolver="own"), replace(BAD, pod=f"{CANARY}1")], "fails", "broken"),
        ([BAD, replace(BAD, pod="bank/db"), replace(GOOD, pod=f"{CANARY}1")], "fails", "broken"),
        ([replace(BAD, policy="NetworkPolicy shop/p")], "not_tested", "not_proven"),
        ([replace(BAD, policy="NetworkPolicy shop/p"), replace(BAD, pod="bank/db")], "fails", "broken"),
        ([replace(BAD, policies_unread="HTTP 500")], "not_tested", "not_proven"),
    ],
)
def test_whose_fault_a_failure_is(questions, state, ending):
    diagnosis = diagnosed(cluster := asked(*questions))
    assert {row.function: row.state for row in table(cluster, diagnosis.findings)}["dns"] == state
    assert end(diagnosis, 0)[0] == ending


@pytest.mark.parametrize(
    ("code", "state"),
    [("apiserver.aggregated_api_down", "fails"), ("controllers.cleanup_stuck", "fails"), ("host.swap_on", "works")],
)
def test_collected_garbage_does_not_hide_that_namespaces_cannot_be_deleted(code, state):
    cluster = replace(asked(GOOD), pod_canaries={"w1": PodCanary(garbage="collected")})
    findings = (*diagnosed(cluster).findings, Finding(code, "m1", "warning", "it is so"))
    assert {row.function: row.state for row in table(cluster, findings)}["cleanup"] == state


def test_after_a_test_pod_no_row_says_that_none_was_started():
    cluster = replace(asked(GOOD), pod_canaries={"w1": PodCanary()})
    assert [row.function for row in table(cluster, ()) if "no test pod was started" in row.why] == []


def with_addons(cluster, dns, proxy):
    workloads = (Workload("Deployment", "coredns", dns, 2), Workload("DaemonSet", "kube-proxy", proxy, proxy))
    for node in cluster.masters:
        cluster = changed(
            changed(cluster, node.name, "controllers", workloads=workloads), node.name, "kubelet", active_for=30
        )
    return cluster


@pytest.mark.parametrize(("ready", "ending", "seconds"), [(0, "not_proven", 240), (1, "healthy", 0)])
def test_a_name_server_that_answers_is_waited_for_until_the_facts_agree(ready, ending, seconds):
    diagnosis = diagnosed(cluster := with_addons(asked(GOOD), ready, 4))
    assert (end(diagnosis, 0)[0], proving.patience(diagnosis, cluster, 240)) == (ending, seconds)


@pytest.mark.parametrize(
    ("plugin", "proxies", "severity"), [("bridge", 4, "critical"), ("calico", 4, "warning"), ("bridge", 0, "warning")]
)
def test_an_unfiltered_bridge_is_critical_if_the_services_need_it(plugin, proxies, severity):
    cluster = changed(with_addons(asked(GOOD), 2, proxies), "w1", "host", unfiltered_bridge="cni0")
    cluster = changed(cluster, "w1", "kubelet", needs=replace(cluster.node("w1").kubelet.needs, plugins=(plugin,)))
    assert [each.severity for each in diagnosed(cluster).findings if each.code == "host.bridge_unfiltered"] == [
        severity
    ]


def test_a_cluster_whose_pods_cannot_be_asked_is_not_proven():
    assert end(diagnosed(asked(untried="HTTP 500")), 0)[0] == "not_proven"


def test_a_warning_on_every_node_starts_a_bounded_number_of_canaries():
    cluster, listed = many(500)
    findings = tuple(Finding("a.b", host, "critical" if host == "w499" else "warning", "") for host in listed.places)
    hosts = proving.canary_hosts(Diagnosis(findings, (), (), ()), cluster, listed.places)
    assert (len(hosts), hosts[-1]) == (105, "w499")


def test_every_report_has_the_table():
    diagnosis = diagnosed(cluster := asked(BAD, log="i/o timeout", forward_policy="DROP"))
    assert {each.code for each in diagnosis.critical} == {"node.pod_network_broken", "node.logs_unavailable"}
    assert "-P FORWARD DROP" in str(diagnosis.findings)
    assert "fails       resolve a name: see problem 2" in as_text(diagnosis, cluster, show="diagnosis")
    assert "fails       resolve a name: a new pod on w1" in as_text(diagnosis, cluster, show="diagnosis", full=True)
    page = page_of(diagnosis, cluster, run_id="r")
    assert "| serve logs | fails |" in as_markdown(page)
    assert 'mount volumes</th><td><span class="state unknown">not tested</span></td><td>no test pod' in as_html(page)


@pytest.mark.parametrize(
    ("facts", "cause"),
    [
        ({"blocked": (Blocked("ReplicaSet/coredns-1", "policy", "p", 0, None),)}, "apiserver.admission_failing@m1"),
        ({"denied": {"ReplicaSet/coredns-1": "exceeded quota"}}, "controllers.pods_denied@m1"),
    ],
)
def test_what_rejects_the_pods_of_dns_explains_its_failure_from_the_first_minute(facts, cause):
    findings = diagnosed(changed(asked(BAD), "m1", "rbac", **facts)).findings
    assert [each.cause for each in findings if each.code == "node.pod_network_broken"] == [cause]


@pytest.mark.parametrize("code", ["node.logs_unavailable", "node.canary_failed"])
@pytest.mark.parametrize(
    "cause", ["kubelet.endpoint_unresolved", "kubelet.host_name_changed", "apiserver.down", "etcd.cluster_empty"]
)
def test_failing_logs_and_canaries_have_their_cause_while_the_node_looks_ready(code, cause):
    (failure,) = diagnosed(cluster := asked(log="Authorization error")).findings
    linked = link((replace(failure, code=code), replace(failure, code=cause)), cluster, causes())
    assert [each.code for each in linked if not each.cause] == [cause]


@pytest.mark.parametrize("code", ["node.logs_unavailable", "node.not_ready"])
@pytest.mark.parametrize(("severity", "is_blamed"), [("critical", True), ("info", False)])
@pytest.mark.parametrize("cause", ["runtime.config_empty", "host.disk_full"])
def test_a_finding_that_is_harmless_here_is_not_blamed(cause, code, severity, is_blamed):
    (failure,) = diagnosed(cluster := asked(log="Authorization error")).findings
    findings = (replace(failure, code=code), replace(failure, code=cause, severity=severity))
    assert any(each.cause for each in link(findings, cluster, causes())) == is_blamed


def test_a_failure_counts_only_if_it_is_repeated_and_its_pod_still_runs():
    due = [ring.Due(1, WEB, "dns", "10.96.0.10", "k")]
    bad, good = (f"asked 0 7 10.96.0.10 k own {words}" for words in ("timeout no answer", "answered"))
    missed = replace(GOOD, was_missed=True)
    assert [ring.answered("w1", due, lines) for lines in ([bad], [bad, good], [bad, bad])] == [(), (missed,), (BAD,)]
    assert list(ring.confirmed([BAD], Listing(SERVICES, {"w1": Place("Ready", (WEB,))}))) == [BAD]
    assert list(ring.confirmed([BAD], Listing(SERVICES, {"w1": Place("Ready")}))) == []


@pytest.mark.parametrize(("others", "is_stray"), [("10.244.1.2", True), ("10.88.0.9", False)])
def test_the_range_of_a_node_counts_only_if_the_plugin_keeps_to_it(others, is_stray):
    place = Place("Ready", (replace(WEB, address=others),), replace(WEB, address="10.88.0.2"), ("10.244.1.0/24",))
    assert bool(ring.stray({"w1": place}, "w1")) is is_stray


@pytest.mark.parametrize(
    ("other", "is_found"),
    [({}, True), ({"ready": "0/1"}, False), ({"address": "10.244.1.99"}, False)],
    ids=["the same address", "one that a pod has left", "another"],
)
def test_two_ready_pods_must_not_share_an_address(other, is_found):
    shared = ring.shared(Place("Ready", (WEB, replace(WEB, name="shop/second", **other))))
    found = [(f.code, f.evidence) for f in diagnosed(asked(shared=shared)).findings]
    assert found == ([("node.pod_address_shared", (f"{WEB.address}: {WEB.name}, shop/second",))] if is_found else [])


def test_after_the_canaries_only_the_causes_of_failed_health_tests_are_repaired_and_only_once():
    findings = (
        Finding("node.canary_failed", "w1", "critical", "", cause="host.disk_full@w1"),
        Finding("host.disk_full", "w1", "critical", ""),
        Finding("host.swap_on", "w1", "warning", ""),
    )
    steps = [
        Step(kind, "host", "w1", "", (f.code,))
        for kind, f in zip(("disk_space", "swap_off"), findings[1:], strict=True)
    ]
    diagnosis = replace(diagnosed(asked()), findings=findings, steps=tuple(steps))
    assert proving.late_steps(diagnosis, asked()) == steps[:1]
    assert proving.late_steps(diagnosis, replace(asked(), attempts={("disk_space", "w1"): "done"})) == []


def test_a_node_whose_fault_did_not_show_in_its_phase_is_still_started_but_only_once():
    findings = (
        Finding("runtime.cri_not_loaded", "w1", "critical", ""),
        Finding("kubelet.down", "w1", "critical", "", cause="runtime.cri_not_loaded@w1"),
    )
    steps = [
        Step(f"{part}_start", part, "w1", "", (f.code,))
        for part, f in zip(("runtime", "kubelet"), findings, strict=True)
    ]
    diagnosis = replace(diagnosed(asked()), findings=findings, steps=tuple(steps))
    assert proving.late_steps(diagnosis, replace(asked(), attempts={("unit_limit", "w1"): "done"})) == steps
    assert proving.late_steps(diagnosis, replace(asked(), attempts={(s.kind, "w1"): "done" for s in steps})) == []


@pytest.mark.parametrize(("first", "count"), [("done", 1), ("failed", 0), ("refused", 0)])
def test_a_path_that_was_opened_is_also_opened_for_the_nodes_that_only_have_a_canary(first, count):
    findings = (
        Finding("node.pod_network_broken", "m2", "critical", "", cause="network.packets_lost@m1"),
        Finding("network.packets_lost", "m1", "critical", ""),
    )
    step = Step("packet_path", "host", "m1", "", ("network.packets_lost",))
    diagnosis = replace(diagnosed(asked()), findings=findings, steps=(step,))
    assert proving.late_steps(diagnosis, replace(asked(), attempts={("packet_path", "m1"): first})) == [step] * count


@pytest.mark.parametrize("code", ["node.essential_pod_down", "kubelet.pods_stuck"])
@pytest.mark.parametrize(
    ("severity", "settling", "seconds"), [("critical", True, 240), ("critical", False, 0), ("warning", True, 0)]
)
def test_a_starting_pod_is_waited_for_although_all_health_tests_pass(code, severity, settling, seconds):
    cluster = replace(asked(GOOD), attempts={("kubelet_start", "w1"): "done"})
    diagnosis = replace(diagnosed(cluster), findings=(Finding(code, "w1", severity, "", settling=settling),))
    assert proving.patience(diagnosis, cluster, 240) == seconds


def test_a_function_is_waited_for_after_a_repair():
    cluster = replace(asked(BAD), attempts={("kubelet_start", "w1"): "done"})
    assert proving.patience(diagnosed(cluster), cluster, 240) == 240
    assert proving.patience(diagnosed(asked(GOOD)), cluster, 240) == 0


@pytest.mark.parametrize(
    ("dns", "service", "stays"),
    [("works", "works", True), ("fails", "works", False), ("not_tested", "works", False), ("works", "fails", False)],
)
def test_a_change_stays_only_if_the_function_works_and_no_other_breaks(dns, service, stays):
    work = SimpleNamespace(
        proofs_known=lambda: (Proof("dns", "w1", "fails", ""), Proof("service", "w1", "works", "")),
        proofs_now=lambda: (Proof("dns", "w1", dns, ""), Proof("service", "w1", service, "")),
    )
    assert (not health_tests_pass(work, ["dns"]).problem()) == stays


def test_the_trial_of_a_storage_driver_waits_until_the_kubelet_mounts_again():
    looks = [diagnosed(asked(GOOD)).findings, [Finding("node.storage_driver_missing", "w1", "warning", "a pod waits")]]
    work = SimpleNamespace(
        findings_now=looks.pop,
        proofs_known=lambda: (Proof("volumes", "w1", "fails", ""),),
        proofs_now=lambda: (Proof("volumes", "w1", "fails" if looks else "works", ""),),
    )
    criterion = health_tests_pass(work, ["volumes"])
    criterion.prepare()
    assert criterion.problem() == ""


def test_a_trial_inspects_the_node_on_which_only_a_finding_shows_the_failure():
    findings = (*diagnosed(asked(GOOD)).findings, Finding("node.storage_driver_missing", "w1", "critical", "it is so"))
    assert (proving.failing_hosts(asked(GOOD)), proving.failing_hosts(asked(GOOD), findings)) == ([], ["w1"])
