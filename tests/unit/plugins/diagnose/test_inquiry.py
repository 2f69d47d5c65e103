"""Which findings are symptoms without a cause, and how the clues of several means are joined."""

from __future__ import annotations

from dataclasses import replace

from builders.captured import captured

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine, inquiry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.clues import (
    SYMPTOM_CODES,
    Clues,
    Part,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

STALE = Finding("controllers.lease_stale", "m1", "critical", "no leader renews its lease")


def test_each_symptom_is_the_code_of_a_check():
    assert SYMPTOM_CODES - engine.causes().keys() == set()


def test_only_a_grave_root_that_names_no_cause_is_a_symptom():
    others = [
        replace(STALE, cause="etcd.no_space@m1"),
        replace(STALE, severity="warning"),
        replace(STALE, code="host.disk_full"),
    ]
    assert inquiry.symptoms([*others, STALE], captured("current", "healthy")) == [STALE]


def test_a_means_that_fails_hides_no_other(monkeypatch):
    slow = Part("the webhook a.example", "takes 6 s")

    def broken(symptom, cluster):
        raise KeyError("w9")

    def working(symptom, cluster):
        return Clues(failing=(slow,))

    inquiry.load_means()
    monkeypatch.setattr(inquiry, "MEANS", [(1, broken), (2, working), (3, working)])
    clues = inquiry.clues_of(captured("current", "healthy"), STALE)
    assert clues == Clues(failing=(slow,), untried=("test_inquiry itself failed: KeyError: 'w9'",))
