"""Clusters that fail between inspections, and healthy clusters whose controllers have also restarted."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from builders import etcd_nodes
from builders.controller_nodes import API, EPOCH, NOW, cluster, controller, controllers, found, leases

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_metrics import Fsyncs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.observe import merge

HOUR = 3600
STEADY = replace(API, started=EPOCH - 100 * HOUR)
LOST = 'E0102 03:40:00.000000 1 controllermanager.go:316] "leaderelection lost"'
UNSTABLE: dict[str, Any] = {
    "started": EPOCH - 300,
    "restarts": 30,
    "run_before": EPOCH - 1500,
    "lost_line": LOST,
}


def reported(api: Any = STEADY, other: Any = STEADY, **changes: Any) -> list[str]:
    """Of a cluster whose first master has such a controller manager."""
    both = (controller("kube-controller-manager", **{**UNSTABLE, **changes}), controller("kube-scheduler"))
    subject = cluster(m1={"apiserver": api, "controllers": controllers(controllers=both)}, m2={"apiserver": other})
    return [code for code in found(subject) if code.startswith("controllers.restarting")]


def test_a_controller_that_loses_its_election_again_and_again_is_reported() -> None:
    assert reported() == ["controllers.restarting@m1"]


RESTARTED = replace(API, started=EPOCH - 2 * HOUR)


@pytest.mark.parametrize(
    "healthy",
    [
        {
            "api": RESTARTED
        },  # recovered, renewed or rebooted: API servers were restarted, and with them the elections lost
        {"other": RESTARTED},
        {"other": replace(API, started=0, listening=False)},
        {"restarts": 1},  # upgraded: another manifest is another pod, which is counted anew
        {"run_before": EPOCH - 7 * 24 * HOUR},  # one restart after a week
        {"lost_line": ""},  # somebody else ended it
        {"run_before": 0, "lost_line": ""},
        {"started": 0},  # it is down, which is another finding
    ],
)
def test_a_controller_that_was_restarted_for_a_reason_is_not(healthy: dict[str, Any]) -> None:
    assert reported(**healthy) == []


@pytest.mark.parametrize(
    ("fsyncs", "slow"),
    [
        (Fsyncs(50_000, 501, "1.024", 17), True),
        (Fsyncs(50_000, 500, "0.256", 17), False),
        (Fsyncs(4_000, 400, "2.048", 1), False),  # a node that boots
        (Fsyncs(50_000, 0, "0.016", 17, commits=20_000, slow_commits=201), True),
        (None, False),
    ],
)
def test_a_disk_is_slow_when_many_of_its_writes_are(fsyncs: Fsyncs | None, slow: bool) -> None:
    member = etcd_nodes.facts(1, fsyncs=fsyncs, members=etcd_nodes.members(1))
    findings, steps, _ = etcd_nodes.decide(etcd_nodes.cluster(member))
    assert etcd_nodes.codes(findings) == ["etcd.disk_slow@m1"] * slow
    assert steps == ()


def test_a_later_look_keeps_what_the_first_one_found_of_the_disk() -> None:
    first, later = (
        etcd_nodes.cluster(etcd_nodes.facts(1, fsyncs=fsyncs)).nodes[0] for fsyncs in (Fsyncs(9, 1, "1.024", 1), None)
    )
    assert merge(first, later).etcd == first.etcd
    assert merge(later, first).etcd == first.etcd


@pytest.mark.parametrize(
    ("changes", "hours", "unstable"),
    [
        (576, 48, True),  # every five minutes, for two days
        (10, 0.2, True),
        (9, 0.2, False),  # all members were restarted, one after the other
        (40, 24 * 365, False),  # a year of reboots
        (576, 0, False),  # nobody says since when
    ],
)
def test_the_leader_of_etcd_changes_too_often_by_rate_and_not_by_number(
    changes: int, hours: float, unstable: bool
) -> None:
    now = int(etcd_nodes.NOW.timestamp())
    counted = Fsyncs(50_000, 0, "0.016", changes, int(now - hours * HOUR) if hours else 0)
    calm = replace(counted, leader_changes=1, started=now - HOUR)  # it was restarted meanwhile
    both = (etcd_nodes.facts(n, fsyncs=seen, members=etcd_nodes.members(2)) for n, seen in ((1, calm), (2, counted)))
    findings, steps, _ = etcd_nodes.decide(etcd_nodes.cluster(*both))
    assert etcd_nodes.codes(findings) == ["etcd.leader_unstable@m2"] * unstable
    assert steps == ()


FLAPPING: dict[str, Any] = {
    "acquired": NOW - timedelta(minutes=4),
    "transitions": 576,
    "created": NOW - timedelta(days=30),
}


def changing(api: Any = STEADY, **changes: Any) -> list[str]:
    """Of a cluster with such a lease of the scheduler, which is fresh."""
    names = ("kube-controller-manager", "kube-scheduler", "m1", "m2", "w1")
    beats = tuple(
        replace(each, **{**FLAPPING, **changes}) if each.name == "kube-scheduler" else each
        for each in leases(dict.fromkeys(names, 5.0))
    )
    both = {"apiserver": api, "controllers": controllers(leases=beats)}
    return [f.summary for f in found(cluster(m1=both, m2=both)).values() if f.code == "controllers.leader_unstable"]


def test_a_lease_that_changes_hands_again_and_again_is_reported_although_it_is_fresh() -> None:
    assert changing() == ["kube-scheduler has changed its leader 576 times since 2026-10-22 12:00 UTC"]


@pytest.mark.parametrize(
    "healthy",
    [
        {"api": RESTARTED},  # rebooted or upgraded
        {"acquired": NOW - timedelta(hours=5)},  # it was so once
        {"transitions": 100},  # nightly reboots, and somebody restarted the scheduler
        {"transitions": 9, "created": NOW - timedelta(hours=4)},  # a new cluster
        {"acquired": None, "created": None, "transitions": 0},  # nobody says
    ],
)
def test_a_lease_that_changed_hands_for_a_reason_is_not(healthy: dict[str, Any]) -> None:
    assert changing(**healthy) == []
