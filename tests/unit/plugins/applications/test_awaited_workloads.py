"""How long a recovery waits for applications."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from unittest.mock import Mock

import pytest
from builders.applications import (
    DAY,
    HOUR,
    NOW,
    Site,
    between_crashes,
    booted,
    crash_loop,
    crashing,
    quiet_cluster,
    waiting,
)

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import awaiting
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.applications_wait import ApplicationsWait
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding


def after_boot(ago, **pods):
    site = Site()
    site.boots["w1"] = [booted(ago)]
    for name, pod in pods.items():
        site.workload("Deployment", f"shop/{name}", pod)
    return site.read()


def reason(wait, cluster, later=0):
    return wait.reason(diagnosed(cluster), replace(cluster, now=cluster.now + timedelta(seconds=later)))


@pytest.mark.parametrize(
    ("boot", "pod", "repaired", "says"),
    [
        (60, waiting("ContainerCreating", 50, starts=[DAY]), 0, "is not ready (ContainerCreating on w1)"),
        (HOUR, waiting("ContainerCreating", HOUR - 10, starts=[DAY]), 0, ""),
        (HOUR, waiting("ContainerCreating", HOUR - 10, starts=[DAY]), NOW - 20, "is not ready"),
        (200, {"unready": 190, "starts": [DAY, 180]}, 0, "runs, but is not ready"),
        (200, crashing([DAY, *crash_loop(180)]), 0, "is in back-off"),
        (3 * HOUR, crashing([DAY, *crash_loop(3 * HOUR - 20, 100)]), 0, ""),
        (3 * HOUR, crashing([DAY, *crash_loop(3 * HOUR - 20, 100)]), NOW - 20, "is in back-off"),
        (60, waiting("ImagePullBackOff", DAY, "no such tag"), NOW - 20, ""),
    ],
)
def test_a_pod_is_waited_for_while_it_has_a_reason_to_come_up(boot, pod, repaired, says):
    said = reason(ApplicationsWait(NOW, 240, repaired), after_boot(boot, web=pod))
    assert says in said if says else not said


def test_a_back_off_is_waited_for_once_and_only_if_it_ends_in_time():
    cluster = after_boot(400, web=crashing([DAY, *crash_loop(380)]))
    assert "the kubelet tries again at about" in diagnosed(cluster).findings[0].evidence[-1]
    assert reason(ApplicationsWait(NOW, 300, 0), cluster)
    assert not reason(ApplicationsWait(NOW, 60, 0), cluster)
    assert not reason(ApplicationsWait(NOW - 100, 900, 0), cluster)  # it has failed again since the wait began


def test_the_limit_begins_anew_when_a_workload_comes_up_but_not_when_it_flaps():
    starting, wait = waiting("ContainerCreating", 50, starts=[DAY]), ApplicationsWait(NOW, 60, 0)
    both, one = after_boot(60, db=starting, web=starting), after_boot(60, db={}, web=starting)
    steps = ((both, 0), (one, 50), (both, 70), (one, 100), (one, 111))
    assert [bool(reason(wait, cluster, later)) for cluster, later in steps] == [True, True, True, True, False]


@pytest.mark.parametrize(("running_for", "waits"), [(3, True), (24, True), (30, False)])
def test_a_container_that_is_ready_after_a_crash_has_to_outlast_its_last_run(running_for, waits):
    starts, boot = [DAY, *(running_for + ago for ago in (92, 71, 40))], running_for + 110
    site, before = Site(), after_boot(boot, web=crashing(starts, runs=20))
    site.boots["w1"] = [booted(boot)]
    cluster = site.workload("Deployment", "shop/web", between_crashes([*starts, running_for], 20)).read(before)
    assert bool(reason(ApplicationsWait(NOW, 240, 0), cluster)) is waits


@pytest.mark.parametrize(("repaired", "waits"), [(NOW - 10, True), (0, False)])
def test_a_url_is_only_waited_for_after_a_repair(repaired, waits):
    cluster = replace(quiet_cluster(), urls={"http://shop.example": "refused"})
    assert bool(reason(ApplicationsWait(NOW, 240, repaired), cluster)) is waits


@pytest.mark.parametrize(("settling", "is_read_again"), [(True, True), (False, False)])
def test_what_may_have_passed_during_the_wait_is_inspected_again(monkeypatch, settling, is_read_again):
    cluster = after_boot(60, web={})
    after = diagnosed(cluster)
    webhook = Finding("apiserver.webhook_unavailable", "m1", "warning", "no pod is ready", settling=settling)
    before = replace(after, findings=(webhook,))
    work = Mock(**{"store.steps.return_value": ()})
    monkeypatch.setattr(awaiting, "evaluate", lambda *__: (after if work.inspect_again.called else before, cluster))
    monkeypatch.setattr(awaiting, "_PAUSE", 0)
    monkeypatch.setattr(ApplicationsWait, "reason", Mock(side_effect=["the webhook's pod is not ready", ""]))
    diagnosis, __ = awaiting.await_applications(work, Mock(), 240, before, cluster)
    assert diagnosis is (after if is_read_again else before)
