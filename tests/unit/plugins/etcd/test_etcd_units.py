"""Members that systemd runs: judged and repaired as static pods are, by what their unit says."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from builders.captured import answers
from builders.etcd_nodes import EMPTY, REMOVED, cluster, codes, decide, facts, kinds
from builders.records import Answer, cluster_of, each
from builders.without import altered

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views import etcd_membership
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import EtcdFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict

JOIN_FILE = "/etc/systemd/system/etcd.service"


def member(number: int, **more: Any) -> EtcdFacts:
    unit: dict[str, Any] = {"unit": "etcd", "apiserver_unit": "kube-apiserver", "join_files": (JOIN_FILE,)}
    return facts(number, **{**unit, "manifest": None, "apiserver_manifest": "", **more})


def test_healthy_units_have_no_finding() -> None:
    findings, steps, refusals = decide(cluster(member(1), member(2), member(3)))
    assert (codes(findings), steps, refusals) == ([], (), ())


def test_a_lost_member_is_held_and_replaced_by_its_unit() -> None:
    subject = cluster(member(1), member(2, **EMPTY), member(3))
    findings, steps, refusals = decide(subject)
    assert set(codes(findings)) >= {"etcd.member_data_lost@m2", "etcd.start_unsafe@m2"}
    assert kinds(steps) == ["etcd_hold@m2", "etcd_member_replace@m2"]
    assert refusals == ()
    assert steps[0].title.startswith("keep etcd and kube-apiserver on m2 from starting")
    own = {key: steps[1].args[key] for key in ("unit", "join_file", "apiserver_unit", "manifest", "apiserver_manifest")}
    assert own == {
        "unit": "etcd",
        "join_file": JOIN_FILE,
        "apiserver_unit": "kube-apiserver",
        "manifest": "",
        "apiserver_manifest": "",
    }


def test_what_check_predicts_is_judged_as_done() -> None:
    subject = cluster(member(1), member(2, **EMPTY), member(3))
    _, steps, _ = decide(subject)
    held = predict(subject, steps[:1])
    findings, again, _ = decide(held)
    assert "etcd.start_unsafe@m2" not in codes(findings)
    assert kinds(again) == ["etcd_member_replace@m2"]
    findings, last, _ = decide(predict(held, again))
    assert (codes(findings), last) == ([], ())


@pytest.mark.parametrize("reported", [(), (JOIN_FILE, "/etc/etcd.env")])
def test_how_it_joins_must_stand_in_one_file(reported: tuple[str, ...]) -> None:
    lost = member(2, **EMPTY, join_files=reported, rejoinable=False)
    _, steps, refusals = decide(cluster(member(1), lost, member(3)))
    assert kinds(steps) == ["etcd_hold@m2"]
    assert any(
        "--initial-cluster-state of unit etcd can only be changed safely if both are set in the same file" in r.reason
        for r in refusals
    )


def test_a_unit_that_does_not_tell_what_it_runs_is_unknown_and_never_touched() -> None:
    subject = cluster(member(1), member(2, **EMPTY, parses=False, initial_cluster=()), member(3))
    findings, steps, _ = decide(subject)
    assert steps == ()
    assert not any(code.startswith("etcd.member_data_lost") for code in codes(findings))


@pytest.mark.parametrize(("minutes", "state"), [(300, "good"), (0, "removed")])
def test_what_ended_an_earlier_process_is_not_reported_of_the_one_that_runs(minutes: int, state: str) -> None:
    """A journal goes on from one to the next, and where there is no curl nobody is told that the member is well."""

    def repaired(answer: Answer) -> Answer:
        arguments = [(minutes, REMOVED), *((0, f'{{"level":"warn","msg":"slow fdatasync {i}"}}') for i in range(30))]
        log = [
            f"{answer.at - timedelta(minutes=ago):%Y-%m-%dT%H:%M:%S}+0000 m1 etcd[9]: {word}" for ago, word in arguments
        ]
        return replace(answer, text=altered("curl", answer.text)).with_output("etcd", "etcd.tail", "\n".join(log))

    healthy = tuple(Answer(*reported) for reported in answers("current", "units"))
    subject = cluster_of(each(healthy, repaired))
    assert {etcd_membership.condition(m, subject).state for m in subject.masters} == {state}
