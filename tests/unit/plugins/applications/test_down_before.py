"""A renewal only fails for an application that it may have broken itself."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.applications import DAY, HOUR, Site, booted, crash_loop, crashing, quiet_cluster, silenced, waiting
from builders.captured import captured

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reporting import Report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.down_before import (
    down_before,
    failures,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding, Outcome, Refusal

SINCE_BOOT = crashing([DAY, *crash_loop(HOUR - 30)])
JUST_NOW = crashing([DAY, *crash_loop(20)])
RENEWED = StepReport("certs_renew", "m1", "renew", ("pki.cert_near_expiry",), "done")
GOOD, BAD = ("workload_down", False), ("broken", True)


def site(db=(SINCE_BOOT,), web=({},), cluster=None, urls=(), **settings):
    made = Site().workload("StatefulSet", "shop/db", *db).workload("Deployment", "shop/web", *web)
    made.boots["w1"] = [booted(HOUR)]
    return replace(made.read(cluster, **settings), urls=dict(urls))


def report(before, after, **more):
    """The report at the end of a renewal. `before` is None if it has changed nothing."""
    diagnosis = diagnosed(after)
    diagnosis = replace(diagnosis, **{name: (*getattr(diagnosis, name), value) for name, value in more.items()})
    assert diagnosis.critical
    known = before and failures(diagnosed(before), before)
    diagnosis = replace(diagnosis, down_before=down_before(diagnosis, after, known))
    return Report(diagnosis, after, "end", done=[RENEWED] if before else [])


def ending(before, after, **more):
    state, why = report(before, after, **more).end
    return state, bool(why)


@pytest.mark.parametrize(
    "cluster",
    [
        site,
        lambda: site(db=[crashing(crash_loop(DAY))], required_workloads=["shop/db"]),
        lambda: site(db=[{}], required_workloads=["shop/gone"]),
        lambda: site(db=[{}], urls={"http://shop.test/": "refused"}),
    ],
)
def test_what_was_down_before_does_not_fail_a_renewal(cluster):
    assert ending(cluster(), cluster()) == ending(None, cluster()) == GOOD


def test_the_first_line_tells_the_two_apart():
    assert "shop/db is down. The cluster is not healthy. The renewal has succeeded, and is not the cause." in " ".join(
        report(site(), site()).text(None, full=False).split()
    )
    assert "not the cause" not in " ".join(report(site(db=[{}]), site()).text(None, full=False).split())


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ({"db": [{}]}, {}),
        ({"db": [SINCE_BOOT, {}]}, {"db": [SINCE_BOOT, SINCE_BOOT]}),
        ({"db": [waiting("ContainerCreating", 20)]}, {}),
        ({}, {"web": [SINCE_BOOT]}),
        ({}, {"web": [JUST_NOW]}),
        ({}, {"web": [JUST_NOW], "required_workloads": ["shop/web"]}),
        ({"urls": {"http://a/x": "refused", "http://a/y": ""}}, {"urls": {"http://a/x": "no", "http://a/y": "no"}}),
    ],
)
def test_what_has_failed_during_the_renewal_is_its_failure(before, after):
    assert ending(site(**before), site(**after)) == BAD


def test_workloads_that_could_not_be_read_before_are_not_known_to_have_been_down():
    assert ending(captured("current", "power-loss"), site()) == BAD


@pytest.mark.parametrize(
    "more",
    [
        {"findings": Finding("pki.cert_expired", "m1", "critical", "expired")},
        {"findings": Finding("workload.node_at_fault", "m1", "critical", "down", object="statefulset/shop/db")},
        {"unknown": Outcome("pki.cert_expired", "m2", "could_not_tell", "no openssl", "it may have expired")},
        {"refusals": Refusal(kind="certs_renew", host="m2", codes=("pki.cert_near_expiry",), reason="no key")},
    ],
)
def test_a_workload_that_is_down_hides_no_failure_of_the_renewal(more):
    assert ending(site(), site(), **more) == BAD


def test_a_workload_on_a_silent_node_is_the_clusters_fault():
    cluster = site(db=[{}], cluster=silenced(quiet_cluster(), "w1", 900), required_workloads=["shop/db"])
    assert report(cluster, cluster).diagnosis.down_before == ()
