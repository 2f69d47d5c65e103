"""The engine of checks, the causes, the plan, --check's codec and the preflight: all without a cluster."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timezone

import pytest
from builders.parsed import parsed_host
from builders.wire import observe

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.causes import link
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common import checklist
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import Disk
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.visits import order
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport, StepState
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.observe import merge
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.preflight import problems
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import from_plain, to_plain
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import (
    Cluster,
    Diagnosis,
    Finding,
    Node,
    Outcome,
    Step,
)

NOW = datetime(2026, 1, 2, 3, 4, 5, tzinfo=timezone.utc)


@pytest.fixture
def checks(monkeypatch: pytest.MonkeyPatch) -> list[checklist.Check]:
    """An empty list of checks, so that a test registers its own."""
    engine.load()
    own: list[checklist.Check] = []
    monkeypatch.setattr(engine, "CHECKS", own)
    monkeypatch.setattr(checklist, "CHECKS", own)
    return own


def cluster(*nodes: Node, allow: frozenset[str] = frozenset()) -> Cluster:
    return Cluster(nodes, NOW, allow)


def node(name: str, group: str = "masters", **facts: object) -> Node:
    return Node(name, (group,), NOW, **facts)  # type: ignore[arg-type]  # facts are checked by the dataclass's users


HOST = parsed_host(NOW.timestamp())


def test_a_check_that_crashes_hides_no_other(checks: list[checklist.Check]) -> None:
    @checklist.check("host.crash", headline="", needs=("host",), at_boot="stays")
    def crash(node: Node, cluster: Cluster) -> checklist.Verdict:
        raise ZeroDivisionError("by mistake")

    @checklist.check("host.fine", headline="", needs=("host",), at_boot="stays")
    def fine(node: Node, cluster: Cluster) -> checklist.Verdict:
        return checklist.Found("warning", "seen")

    findings, outcomes = engine.diagnose(cluster(node("m1", host=HOST)))
    assert [f.code for f in findings] == ["host.fine"]
    assert [(o.code, o.state) for o in outcomes] == [("host.crash", "could_not_tell"), ("host.fine", "found")]
    assert "ZeroDivisionError" in outcomes[0].why


def test_what_was_not_read_is_could_not_tell_and_never_ok(checks: list[checklist.Check]) -> None:
    @checklist.check("etcd.x", headline="", on="masters", needs=("etcd",), at_boot="stays")
    def never(node: Node, cluster: Cluster) -> checklist.Verdict:
        return checklist.Ok()

    nodes = (node("m1", sections={"etcd": "timeout"}), node("w1", "workers"))
    findings, outcomes = engine.diagnose(cluster(*nodes))
    assert findings == ()
    assert [(o.host, o.state, o.why) for o in outcomes] == [
        ("m1", "could_not_tell", "layer etcd was not inspected: timeout")
    ]


@pytest.mark.parametrize("reporter", ["m2", ""])
def test_what_concerns_the_whole_cluster_is_reported_by_one_node(checks: list[checklist.Check], reporter: str) -> None:
    def one(cluster: Cluster) -> Node | None:
        return cluster.node(reporter) if reporter else None

    @checklist.check("host.x", headline="", needs=("host",), at_boot="stays", reported_by=one)
    def found(node: Node, cluster: Cluster) -> checklist.Verdict:
        return checklist.Found("warning", "seen")

    findings, outcomes = engine.diagnose(cluster(*(node(name, host=HOST) for name in ("m1", "m2")), node("m3")))
    assert [f.host for f in findings] == ([reporter] if reporter else ["m1", "m2"])
    assert [o.why for o in outcomes] == (
        [
            "reported by another control plane node" if reporter else "",
            "",
            "layer host was not inspected: not requested",
        ]
    )


def test_an_unreachable_node_is_one_finding_and_nothing_else(checks: list[checklist.Check]) -> None:
    @checklist.check("host.x", headline="", needs=("host",), at_boot="stays")
    def never(node: Node, cluster: Cluster) -> checklist.Verdict:
        return checklist.Ok()

    findings, outcomes = engine.diagnose(cluster(node("m1", reachable=False, why="no route to host")))
    assert [(f.code, f.evidence[0]) for f in findings] == [("host.unreachable", "no route to host")]
    assert outcomes == ()


def test_causes_are_linked_and_root_causes_come_first() -> None:
    findings = (
        Finding("apiserver.down", "m1", "critical", "down"),
        Finding("kubelet.down", "m1", "critical", "down"),
        Finding("kubelet.client_cert_expired", "m1", "critical", "expired"),
    )
    linked = link(findings, cluster(node("m1")), engine.causes())
    assert [(f.code, f.cause) for f in linked] == [
        ("kubelet.client_cert_expired", ""),
        ("kubelet.down", "kubelet.client_cert_expired@m1"),
        ("apiserver.down", "kubelet.down@m1"),
    ]


def test_a_cause_on_another_node_is_no_cause() -> None:
    findings = (
        Finding("kubelet.down", "m1", "critical", "down"),
        Finding("kubelet.client_cert_expired", "m2", "critical", "expired"),
    )
    assert {f.host: f.cause for f in link(findings, cluster(node("m1"), node("m2")), engine.causes())} == {
        "m1": "",
        "m2": "",
    }


def test_what_is_reported_does_not_depend_on_who_was_imported_first(monkeypatch: pytest.MonkeyPatch) -> None:
    given = cluster(node("m1", host=HOST), node("m2", host=HOST))
    output = engine.diagnose(given)
    files = sorted(engine.CHECKS, key=lambda check: check.function.__module__, reverse=True)
    assert files != engine.CHECKS
    monkeypatch.setattr(engine, "CHECKS", files)
    assert engine.diagnose(given) == output


@pytest.fixture
def kinds(monkeypatch: pytest.MonkeyPatch) -> dict[str, registry.StepKind]:
    """Two kinds of step, in an order of their own."""
    registry.load()
    own: dict[str, registry.StepKind] = {}
    monkeypatch.setattr(registry, "KINDS", own)

    def planned(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> registry.Planned:
        return registry.Planned(f"mend {node.name}", {"n": len(findings)})

    for name, phase in (("late", "kubelet"), ("early", "host")):
        registry.StepKind(name, phase, 10, planned, free="a test", undo=registry.Undoing("needless")).register()
    return own


def test_steps_come_in_the_order_of_phases_and_one_per_host_and_kind(kinds: dict[str, registry.StepKind]) -> None:
    findings = (
        Finding("kubelet.a", "m1", "critical", "a", repair="late"),
        Finding("kubelet.b", "m1", "critical", "b", repair="late"),
        Finding("host.c", "m2", "warning", "c", repair="early"),
        Finding("host.d", "m2", "info", "d"),
    )
    steps, refusals = plan(cluster(node("m1"), node("m2")), findings)
    assert [(s.kind, s.host, s.codes, s.args) for s in steps] == [
        ("early", "m2", ("host.c",), {"n": 1}),
        ("late", "m1", ("kubelet.a", "kubelet.b"), {"n": 2}),
    ]
    assert refusals == ()


def test_a_finding_has_the_first_repair_that_is_for_it(kinds: dict[str, registry.StepKind]) -> None:
    severe = registry.Case("host.a", when=registry.critical, consent="host.a", asks=registry.critical)
    kinds["early"] = replace(kinds["early"], answers=(severe, "host.b"))
    kinds["late"] = replace(kinds["late"], answers=("host.a", registry.Case("host.c", when=registry.critical)))
    findings = (
        Finding("host.a", "m1", "critical", "a"),
        Finding("host.a", "m1", "warning", "a"),
        Finding("host.b", "m1", "info", "b"),
        Finding("host.c", "m1", "info", "c"),
        Finding("host.d", "elsewhere", "critical", "d"),
    )
    answered = registry.with_repairs(cluster(node("m1")), findings)
    named = [("early", "host.a"), ("late", ""), ("early", ""), ("", ""), ("", "")]
    assert [(f.repair, f.consent) for f in answered] == named


def test_a_choice_of_repair_that_fails_is_reported_and_costs_no_other(kinds: dict[str, registry.StepKind]) -> None:
    def crash(finding: Finding, node: Node, cluster: Cluster) -> bool:
        raise ZeroDivisionError("by mistake")

    kinds["late"] = replace(kinds["late"], answers=(registry.Case("host.a", when=crash), "host.b"))
    findings = (Finding("host.a", "m1", "critical", "a"), Finding("host.b", "m1", "critical", "b"))
    first, second = registry.with_repairs(cluster(node("m1")), findings)
    assert first.repair == ""
    assert "the repair for this finding could not be determined: ZeroDivisionError: by mistake" in first.evidence[-1]
    assert second.repair == "late"


def test_a_repair_whose_planning_fails_is_refused_and_costs_no_other(kinds: dict[str, registry.StepKind]) -> None:
    def crash(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> registry.Planned:
        raise ZeroDivisionError("by mistake")

    registry.StepKind("crash", "kubelet", 1, crash, undo=registry.Undoing("needless")).register()
    findings = (
        Finding("kubelet.a", "m1", "critical", "a", repair="crash"),
        Finding("kubelet.b", "m1", "critical", "b", repair="late"),
    )
    steps, refusals = plan(cluster(node("m1")), findings)
    assert [s.kind for s in steps] == ["late"]
    assert [r.kind for r in refusals] == ["crash"]
    assert "ZeroDivisionError: by mistake" in refusals[0].reason


def test_without_its_consent_a_step_is_refused_and_with_it_taken(kinds: dict[str, registry.StepKind]) -> None:
    finding = Finding("etcd.member_data_lost", "m1", "critical", "x", repair="late", consent="etcd.member_data_lost")
    steps, refusals = plan(cluster(node("m1")), (finding,))
    assert steps == ()
    assert [r.consent for r in refusals] == ["etcd.member_data_lost"]
    allowed = cluster(node("m1"), allow=frozenset({"etcd.member_data_lost"}))
    steps, refusals = plan(allowed, (finding,))
    assert [s.consent for s in steps] == ["etcd.member_data_lost"]
    assert refusals == ()


def test_a_phase_is_visited_where_a_step_or_a_finding_or_blindness_is(kinds: dict[str, registry.StepKind]) -> None:
    findings = (
        Finding("etcd.member_unreachable", "m3", "critical", "x"),
        Finding("node.not_ready", "w1", "critical", "x"),
    )
    unknown = (Outcome("pki.cert_expired", "m2", "could_not_tell", "timeout"),)
    visits = order(Diagnosis(findings, (), (), unknown))
    assert (visits["etcd"], visits["pki"], visits["controllers"], visits["host"]) == (["m3"], ["m2"], ["w1"], [])


@pytest.mark.parametrize(
    ("state", "host", "phrase"),
    [
        ("failed", "m1", "m1: it was put back"),
        ("refused", "m1", "m1: it was put back"),
        ("done", "m1", ""),
        ("failed", "m2", ""),
    ],
)
def test_a_repair_that_left_its_finding_is_no_good_end(state: StepState, host: str, phrase: str) -> None:
    warning = Diagnosis((Finding("pki.cert_near_expiry", "m1", "warning", "x"),), (), (), ())
    done = [StepReport("certs_renew", host, "renew", ("pki.cert_near_expiry",), state, msg="it was put back")]
    assert phrase in report.end(warning, 0, done)[1]
    assert bool(report.end(warning, 0, done)[1]) is bool(phrase)
    assert report.end(Diagnosis((), (), (), ()), 0, done)[1] == ""


def test_what_a_step_leads_to_is_visited_too_and_leaders_last() -> None:
    registry.load()
    steps = tuple(Step("certs_renew", "pki", host, "x", ()) for host in ("m1", "m2"))
    visits = order(Diagnosis((), steps, (), ()), leaders={"m1"})
    assert (visits["pki"], visits["apiserver"], visits["controllers"]) == (["m1", "m2"], ["m1", "m2"], ["m2", "m1"])


def test_facts_survive_the_spool() -> None:
    disk = Disk("/", "/dev/vda", "ext4", 10, 1, 5, 2, False, ("/", "/var"))
    before = node("m1", host=parsed_host(1.5, disks=(disk,)), sections={"host": "ok"}, clock_skew=0.0)
    assert from_plain(Node, to_plain(before)) == before


def test_a_newer_look_keeps_the_layers_it_did_not_ask() -> None:
    old = node("m1", host=HOST, sections={"host": "ok"}, clock_skew=1.0)
    new = node("m1", sections={"etcd": "timeout"})
    both = merge(old, new)
    assert both.host == HOST
    assert both.sections == {"host": "ok", "etcd": "timeout"}
    assert both.clock_skew == 1.0
    gone = node("m1", reachable=False, why="gone")
    assert merge(old, gone) == gone


@pytest.mark.parametrize(
    ("head", "why"),
    [
        ("@uid 1000", "not root"),
        ("@uid 0\n@kubelet no", "is a Kubernetes node"),
    ],
)
def test_a_login_or_machine_of_no_use_is_named(head: str, why: str) -> None:
    seen = observe("m1", ("masters",), f"@kuberevive 1\n{head}\n@end\n", ("host",), NOW, NOW)
    assert not seen.reachable
    assert why in seen.why


@pytest.mark.parametrize(
    ("groups", "allow", "core", "part"),
    [
        ({"workers": ["w1"]}, [], "2.19.1", "no group 'masters'"),
        ({"masters": []}, [], "2.19.1", "'masters' of the inventory is empty"),
        ({"masters": ["a"]}, ["etcd.typo"], "2.19.1", "unknown name 'etcd.typo'"),
        ({"masters": ["a"]}, {"etcd.member_data_lost": True}, "2.19.1", "must be a list"),
        ({"masters": ["a"]}, [], "2.15.3", "install 2.16 or newer"),
    ],
)
def test_bad_input_is_one_sentence(groups: dict[str, list[str]], allow: object, core: str, part: str) -> None:
    found = problems(groups, allow, core)
    assert len(found) == 1
    assert part in found[0]


def test_what_one_host_has_for_itself_does_not_count_for_all() -> None:
    """Consent in the host_vars of one node was consent for every node, or for none, by its place in the inventory."""
    groups = {"masters": ["m1", "m2"], "workers": ["w1", "w2", "w3", "w4"]}
    own: dict[str, dict[str, object]] = {host: {"kuberevive_allow": []} for hosts in groups.values() for host in hosts}
    assert problems(groups, [], "2.19.1", own) == []
    own["m2"] = {"kuberevive_allow": ["etcd.member_data_lost"]}
    assert problems(groups, [], "2.19.1", own) == [
        "kuberevive_allow applies to the whole run, but the hosts have different values "
        "(m1, w1 and 3 more: not set; m2: ['etcd.member_data_lost']): set it with -e or in the group all"
    ]


def test_good_input_has_no_problem() -> None:
    assert problems({"masters": ["a"], "workers": []}, ["etcd.member_data_lost"], "2.21.0") == []


def test_check_mode_ends_with_rc_2_when_it_would_do_something() -> None:
    empty = Diagnosis((), (), (), ())
    assert report.end(empty, 0)[1] == ""
    assert "would make 2 repairs" in report.end(empty, 2)[1]
    critical = Diagnosis((Finding("host.disk_full", "m1", "critical", "full"),), (), (), ())
    assert "host.disk_full on m1" in report.end(critical, 0)[1]
