"""After an outage, a workload is only excused with a proof, and the first line names each one that is down."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from builders.applications import (
    DAY,
    HOUR,
    NOW,
    Site,
    booted,
    crash_loop,
    crashing,
    quiet_cluster,
    waiting,
)
from builders.captured import changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.accounts import accounts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.census import census
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import end, verdict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.applications_wait import ApplicationsWait
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

WEEK = 7 * DAY


def rebooted(ago=HOUR):
    site = Site()
    site.boots["w1"] = [booted(ago)]
    return site


def down(cluster):
    """The objects of the critical findings about workloads."""
    return [finding.object for finding in diagnosed(cluster).critical if finding.code.startswith("workload.")]


def blamed(cluster):
    """The objects of the workloads whose failure an outage may have caused."""
    return [name for name, account in accounts(cluster).items() if account.is_finding]


def counted(cluster):
    return census(diagnosed(cluster), cluster)


def first_line(cluster):
    return as_text(diagnosed(cluster), cluster, show="diagnosis", columns=80).strip().splitlines()[0]


def replaced(ago):
    """A pod that was made again then, and has crashed from its first start on."""
    return crashing(crash_loop(ago - 2)) | {"created": ago}


DATA = [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]
NO_NEW_TEMPLATE = {
    "its manifest was applied with other replicas": {"applied": 610},
    "it was restarted": {"restarted": 602},
    "it was restarted, and then applied": {"restarted": 602, "applied": 300},
    "it was applied, and then restarted": {"applied": 605, "restarted": 602},
    "only its pod was deleted": {},
    "it was deleted, and created again over its data": {"created": 602, "changed": 602},
}


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["Deployment", "StatefulSet", "DaemonSet"])
@pytest.mark.parametrize("boot", [HOUR, 20 * HOUR])
@pytest.mark.parametrize("touched", NO_NEW_TEMPLATE.values(), ids=NO_NEW_TEMPLATE)
def test_touching_a_workload_does_not_excuse_it(kind, boot, touched):
    site = rebooted(boot).claim("store/data").workload(kind, "store/db", replaced(600) | {"volumes": DATA}, **touched)
    (finding,) = diagnosed(site.read()).critical
    assert "store/db has 0 of 1 ready pods, and the boot of w1 is not ruled out as the cause" in finding.summary


@pytest.mark.parametrize(
    "written", [{"changed": 602}, {"changed": 602, "applied": 60}, {"changed": 602, "created": 602}]
)
def test_a_new_template_is_a_proof(written):
    cluster = rebooted().workload("StatefulSet", "store/db", replaced(600), **written).read()
    assert down(cluster) == []
    assert "not the cluster's fault: it has failed since its template was" in counted(cluster).not_ready[0].line


def test_unread_revisions_prove_no_change():
    site = rebooted().workload("StatefulSet", "store/db", replaced(600), changed=602)
    site.failing = "controllerrevisions"
    assert down(site.read()) == ["statefulset/store/db"]


def test_a_new_template_does_not_excuse_a_deployment_that_the_outage_had_taken_down():
    site = rebooted().workload("Deployment", "shop/web", replaced(600), changed=602, unavailable=HOUR - 10)
    assert down(site.read()) == ["deployment/shop/web"]


LATER = {
    "it meets its damaged page after three minutes": crashing([WEEK, HOUR - 30, *crash_loop(HOUR - 210)]),
    "it crashes after most of an hour": crashing([WEEK, HOUR - 30, *crash_loop(600)]),
    "its probe fails later": {"unready": 600, "starts": [WEEK, HOUR - 30]},
    "it fails on another node": crashing([WEEK, *crash_loop(HOUR - 600)]) | {"node": "m1"},
}


@pytest.mark.parametrize("pod", LATER.values(), ids=LATER)
def test_a_good_start_after_the_boot_is_no_proof(pod):
    assert down(rebooted().workload("StatefulSet", "store/db", pod).read()) == ["statefulset/store/db"]


@pytest.mark.parametrize(("began", "is_finding"), [(3 * DAY - 300, True), (DAY, False)])
def test_days_after_an_outage_only_a_failure_of_its_first_hour_is_put_down_to_it(began, is_finding):
    pod = {"unready": began, "starts": [WEEK, 3 * DAY - 30]}
    cluster = rebooted(3 * DAY).workload("StatefulSet", "store/db", pod).read()
    assert bool(blamed(cluster)) is is_finding
    assert counted(cluster).not_ready[0].blame == "nothing shows whose fault it is"


@pytest.mark.parametrize("behind", [600, 3 * HOUR, 8 * 365 * DAY])
@pytest.mark.parametrize("crashes", [True, False])
def test_times_of_a_clock_that_was_behind_at_the_boot_are_no_proof(behind, crashes):
    starts = [ago + behind if ago > HOUR - 300 else ago for ago in crash_loop(HOUR - 30)]
    unready = {"unready": HOUR - 20 + behind, "starts": [WEEK, starts[0]]}
    site = rebooted().workload(
        "StatefulSet", "store/db", crashing(sorted([WEEK, *starts], reverse=True)) if crashes else unready
    )
    site.clocks["w1"] = HOUR + behind
    assert down(site.read()) == ["statefulset/store/db"]


def test_a_failure_from_before_the_wrong_times_is_still_a_proof():
    site = rebooted().workload("StatefulSet", "store/db", {"unready": DAY, "starts": [WEEK, HOUR - 30]})
    site.clocks["w1"] = 4 * HOUR
    assert counted(site.read()).not_ready[0].blame == "not the cluster's fault: it was down before the boot of w1"


@pytest.mark.parametrize("conditions", [{"overdue": WEEK}, {"overdue": WEEK, "unavailable": WEEK, "wanted": 2}])
def test_an_overdue_rollout_is_no_proof_that_the_old_pod_did_not_serve(conditions):
    stuck = waiting("ImagePullBackOff", WEEK, "no such tag")
    site = rebooted().workload(
        "Deployment", "shop/web", stuck, replaced(HOUR - 40), changed=WEEK, **{"wanted": 1} | conditions
    )
    assert down(site.read()) == ["deployment/shop/web"]


def api_started(ago, masters=None):
    cluster = quiet_cluster()
    for master in cluster.masters[:masters]:
        cluster = changed(cluster, master.name, "apiserver", started=NOW - ago)
    return cluster


FOR_HOURS = crashing([WEEK, *crash_loop(3 * HOUR)])


@pytest.mark.parametrize("pod", [FOR_HOURS, {"unready": 20 * HOUR}, waiting("ContainerCreating", HOUR)])
def test_a_failure_before_the_start_of_the_api_servers_may_have_begun_while_they_were_away(pod):
    (finding,) = diagnosed(Site().workload("StatefulSet", "store/db", pod).read(api_started(600))).critical
    assert "an outage before the start of the API servers is not ruled out" in finding.summary


@pytest.mark.parametrize(
    ("pods", "written", "started"),
    [
        ([FOR_HOURS], {}, {"ago": 600, "masters": 1}),
        ([FOR_HOURS, {}], {}, {"ago": 600}),
        ([{"unready": 3 * DAY}], {}, {"ago": 600}),
        ([{"unready": 2 * DAY + HOUR}], {}, {"ago": 2 * DAY}),
        ([replaced(3 * HOUR)], {"changed": 3 * HOUR + 2}, {"ago": 600}),
    ],
    ids=["another server ran on", "it serves", "an old failure", "an old start", "a new template"],
)
def test_other_failures_before_the_start_of_an_api_server_are_not_put_down_to_it(pods, written, started):
    assert blamed(Site().workload("StatefulSet", "store/db", *pods, **written).read(api_started(**started))) == []


@pytest.mark.parametrize(("seen_working", "expected"), [(700, []), (500, ["statefulset/store/db"])])
def test_a_renewal_knows_that_the_api_servers_worked_until_it_restarted_them(seen_working, expected):
    cluster = Site().workload("StatefulSet", "store/db", FOR_HOURS).read(api_started(600))
    facts = replace(cluster.applications, api_away=(0, NOW - seen_working))
    assert blamed(replace(cluster, applications=facts)) == expected


BUSY = {
    "a restart of its only pod": ([waiting("ContainerCreating", 20) | {"created": 20}], {"restarted": 21}),
    "a slow start of its only pod": ([{"unready": 200, "created": 200}], {}),
    "one flaky replica": ([{}, crashing([WEEK, 5 * HOUR - 30, *crash_loop(600)])], {}),
    "its status is behind its pod": ([{}], {"ready": 0}),
}


@pytest.mark.parametrize(("pods", "more"), BUSY.values(), ids=BUSY)
def test_everyday_work_hours_after_an_outage_is_no_finding(pods, more):
    cluster = rebooted(5 * HOUR).workload("Deployment", "shop/web", *pods, **more).read()
    assert end(diagnosed(cluster), 0) == ("healthy", "")


def test_a_rollout_with_a_ready_pod_is_no_finding_however_recent_the_outage():
    starting = waiting("ContainerCreating", 20) | {"created": 20}
    assert down(rebooted(600).workload("Deployment", "shop/web", {}, starting, restarted=21).read()) == []


def test_the_first_line_and_the_verdict_name_what_is_down_also_with_exit_code_0():
    site = Site().workload("Deployment", "shop/web", replaced(DAY), changed=DAY)
    cluster = site.workload("Deployment", "shop/half", {}, crashing(crash_loop(DAY))).read()
    assert end(diagnosed(cluster), 0) == ("healthy", "")
    assert first_line(cluster) == "shop/web is down. The cluster works, but needs your attention."
    assert verdict(diagnosed(cluster), cluster).endswith("0 of 2 workloads run. shop/web is down.")


def test_of_many_workloads_the_first_line_begins_with_the_finding():
    site = rebooted().workload("StatefulSet", "store/db", replaced(600))
    for number in range(60):
        site.workload("Deployment", f"a/old-{number}", {"unready": DAY})
    assert first_line(site.read()).startswith("store/db, a/old-0, ")
    assert counted(site.read()).down.endswith(" and others are down.")


def broker(pod, policy="OrderedReady", peer_has_run=True, **written):
    """Two brokers, of which only the first has a pod."""
    spec = {"replicas": 2, "podManagementPolicy": policy, "volumeClaimTemplates": [{"metadata": {"name": "data"}}]}
    site = Site().workload("StatefulSet", "queue/mq", pod, wanted=2, spec=spec, **written)
    return (site.claim("queue/data-mq-1", written.get("created", WEEK) - 4) if peer_has_run else site).read()


ALONE = {"unready": 100, "created": 100, "log": ["waiting for the tables of mq-1.mq.queue.svc.cluster.local"]}


@pytest.mark.parametrize("written", [{}, {"created": 120, "changed": 120}], ids=["old", "created just before"])
def test_a_broker_that_waits_for_the_pod_after_it_is_a_finding_without_any_outage(written):
    cluster = broker(ALONE, **written)
    (finding,) = diagnosed(cluster).critical
    assert finding.summary.endswith(": mq-0 waits for mq-1, which OrderedReady does not create until mq-0 is ready")
    assert first_line(cluster).startswith("queue/mq is down. The cluster is not healthy.")
    assert counted(cluster).not_ready[0].fault == "unknown"


@pytest.mark.parametrize(
    ("log", "repaired", "later", "waits"),
    [(ALONE["log"], 0, 0, False), (ALONE["log"], NOW, 20, True), (ALONE["log"], NOW, 40, False), ([], NOW, 40, True)],
)
def test_a_recovery_does_not_wait_out_a_deadlock_that_the_log_proves(log, repaired, later, waits):
    cluster = broker(ALONE | {"log": log})
    then = replace(cluster, now=cluster.now + timedelta(seconds=later))
    assert bool(ApplicationsWait(NOW, 240, repaired).reason(diagnosed(cluster), then)) == waits


@pytest.mark.parametrize(
    "log",
    [
        ["Seed provider couldn't lookup host mq-1.mq.queue.svc.cluster.local", "Replaying the commit log"],
        ["Cannot open channel to 2 at election address mq-1.mq:3888"],
        ["waiting for mq-1.mq", "no peer has answered, so the queues are rebuilt from the disk"],
        ["members: mq-0, mq-1", "waiting for the index to load"],
    ],
    ids=["seed", "election", "goes on alone", "another wait"],
)
def test_a_slow_start_is_waited_for_although_its_log_has_named_the_peer(log):
    cluster = broker(ALONE | {"log": log})
    then = replace(cluster, now=cluster.now + timedelta(seconds=40))
    assert ApplicationsWait(NOW, 240, NOW).reason(diagnosed(cluster), then)


def test_a_required_broker_gets_the_whole_wait():
    cluster = replace(broker(ALONE), settings={"kuberevive_required_workloads": ["statefulset/queue/mq"]})
    then = replace(cluster, now=cluster.now + timedelta(seconds=40))
    assert ApplicationsWait(NOW, 240, NOW).reason(diagnosed(cluster), then)


def test_without_its_log_a_broker_is_not_said_to_wait():
    (finding,) = diagnosed(broker(ALONE | {"log": []})).critical
    assert ": if mq-0 waits for mq-1, it waits for ever" in finding.summary


@pytest.mark.parametrize(
    ("pod", "more"),
    [
        (ALONE | {"unready": 20, "created": 20}, {}),
        (ALONE, {"policy": "Parallel"}),
        (ALONE, {"peer_has_run": False}),
        (ALONE, {"changed": 110}),
    ],
    ids=["just started", "parallel", "never had a peer", "a new template"],
)
def test_another_unready_first_pod_is_no_deadlock(pod, more):
    assert down(broker(pod, **more)) == []
