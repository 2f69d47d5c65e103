"""etcd with authentication enabled: its gateway refuses every certificate. The answers are those of real members."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.diagnosed import diagnose
from builders.etcd_nodes import EMPTY, cluster, decide, facts, kinds
from unit.plugins.etcd.test_etcd_elsewhere import asked

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.etcd_membership import not_of_cluster
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import EtcdFacts

NAMED = "CommonName of client sending a request against gateway will be ignored and not used as expected\n\n@http=400\n"
NOBODY = '{"code":3,"message":"etcdserver: user name is empty"}\n@http=400\n'
STATUS = '{"header":{"cluster_id":"77","member_id":"1","revision":"1"},"version":"3.4.23","leader":"1"}\n@http=200\n'
ANSWERS = {
    "with --client-cert-auth": NAMED * 4,
    "3.6 without it": NOBODY * 4,
    "3.4 without it": STATUS + '{"members":[]}\n@http=200\n' + NOBODY * 2,
}
WHY = "etcd has authentication enabled"


def member(number: int, answers: str) -> EtcdFacts:
    return replace(asked(answers=answers), name=f"m{number}", peer_urls=facts(number).peer_urls)


@pytest.mark.parametrize("answers", ANSWERS.values(), ids=list(ANSWERS))
def test_healthy_members_are_not_called_broken(answers: str) -> None:
    subject = cluster(*(member(number, answers) for number in (1, 2, 3)))
    findings, outcomes = diagnose(subject, ("etcd",))
    assert findings == ()
    unknown = {each.code for each in outcomes if each.state == "could_not_tell" and WHY in each.why}
    assert unknown >= {"etcd.member_unreachable", "etcd.data_corrupt", "etcd.member_stale_entry", "etcd.learner_stuck"}
    assert WHY in not_of_cluster(subject.masters[0], subject)


def test_a_member_is_not_replaced_through_one_that_cannot_be_asked() -> None:
    _, steps, refusals = decide(cluster(member(1, NAMED * 4), facts(2, **EMPTY), member(3, NAMED * 4)))
    assert kinds(steps) == ["etcd_hold@m2"]
    assert [(each.kind, WHY in each.reason) for each in refusals] == [("etcd_member_replace", True)]
