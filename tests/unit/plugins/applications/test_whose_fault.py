"""Whose fault a workload is that does not run: the cluster's, an outage's, or its own."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timezone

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
    silenced,
    waiting,
)
from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.accounts import accounts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.census import census
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.following import (
    with_workload_causes,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.last_error import last_error
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.outages import api_lost_at
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import Pods, StartError
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import end
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.advice import advice_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding, Node

WEEK = 7 * DAY
NO_IMAGE = 'Back-off pulling image "web:typo"'


def rebooted(ago=HOUR, off_for=60, node="w1"):
    site = Site()
    site.boots[node] = [booted(ago, off_for)]
    return site


def findings(cluster):
    return [finding for finding in diagnosed(cluster).findings if finding.code.startswith("workload.")]


def faults(cluster):
    """Whose fault each failure is. One whose cause is unknown, and that no outage is near, is only "listed"."""
    found = {account.workload.name for account in accounts(cluster).values() if account.is_finding}
    rows = census(diagnosed(cluster), cluster).not_ready
    return {row.name: "listed" if row.fault == "unknown" and row.name not in found else row.fault for row in rows}


def test_a_healthy_cluster_costs_one_round_of_tables_and_counts_what_wants_a_pod():
    site = Site().workload("Deployment", "shop/web", {}, {}, real_names=True).workload("Deployment", "shop/idle")
    site.workload("StatefulSet", "shop/db", {}).workload("DaemonSet", "shop/agent", {}).pod("shop/mailer")
    site.pod("kube-system/etcd-m1", node="m1").pod("shop/job", about={"labels": {"job-name": "job"}}, unready=9)
    site.pod("shop/done", status="Completed", phase="Succeeded", policy="Never", unready=9)
    cluster = site.pod("kube-system/kuberevive-canary-1a", unready=1).read()
    assert census(diagnosed(cluster), cluster).sentence == "4 of 4 workloads run"
    assert len(site.asked) == 13
    with_metadata = (path for path in site.asked if "includeObject=None" not in path)
    rows = {cells[0] for path in with_metadata for cells, __ in site.selected(path)}
    assert rows == {"mailer", "etcd-m1", "kuberevive-canary-1a"}  # none of a built-in workload


@pytest.mark.parametrize("kind", ["Deployment", "StatefulSet", "DaemonSet"])
@pytest.mark.parametrize(("ago", "runs"), [(100, 1), (HOUR, 1), (HOUR, 120), (9 * HOUR, 20), (3 * DAY, 1)])
def test_a_crash_loop_since_the_boot_is_not_healthy_and_quotes_the_last_error(kind, ago, runs):
    pod = crashing([WEEK, *crash_loop(ago - 30, runs, runs)], runs) | {"log": ["FATAL: the ledger is sealed", "bye"]}
    cluster = rebooted(ago).workload(kind, "bank/ledger", pod).read()
    (finding,) = findings(cluster)
    assert (finding.code, finding.object, finding.cause) == ("workload.down", f"{kind.lower()}/bank/ledger", "")
    assert finding.summary.endswith("has 0 of 1 ready pods since the boot of w1: FATAL: the ledger is sealed")
    assert "the pod ran until w1 went down, and has not worked since" in finding.evidence[0]
    (row,) = census(diagnosed(cluster), cluster).not_ready
    assert (row.fault, row.since.timestamp()) == ("unknown", NOW - ago)
    assert end(diagnosed(cluster), 0)[0] == "broken"


RAN_UNTIL_THE_BOOT = {
    "it had crashed at its first start, weeks ago": crashing([*crash_loop(WEEK, WEEK - 200), *crash_loop(HOUR - 30)]),
    "its kubelet only came back much later": crashing([WEEK, *crash_loop(900)]),
    "its volume is not mounted": waiting("ContainerCreating", HOUR - 20, starts=[WEEK]),
    "its Secret is gone": waiting("CreateContainerConfigError", HOUR + 20, 'secret "key" not found', [WEEK]),
    "its image is gone": waiting("ImagePullBackOff", HOUR - 20, NO_IMAGE, [WEEK]),
    "its probe has never passed again": {"unready": HOUR - 20, "starts": [WEEK, HOUR - 30]},
}


@pytest.mark.parametrize("pod", RAN_UNTIL_THE_BOOT.values(), ids=RAN_UNTIL_THE_BOOT)
def test_a_pod_that_ran_until_the_boot_is_down_since_the_outage(pod):
    assert faults(rebooted().workload("Deployment", "shop/web", pod).read()) == {"shop/web": "unknown"}


OWN = {
    "a crash since last week": crashing([*crash_loop(WEEK, HOUR + 60), *crash_loop(HOUR - 30)]),
    "a crash since a minute before": crashing([*crash_loop(HOUR + 120, HOUR + 60), *crash_loop(HOUR - 30)]),
    "a wrong tag": waiting("ImagePullBackOff", WEEK, NO_IMAGE) | {"created": WEEK},
    "a probe that has failed for a day": {"unready": DAY, "starts": [WEEK, HOUR - 30]},
    "no node has room": {"node": "", "status": "Pending", "phase": "Pending", "unready": DAY, "created": DAY},
}


@pytest.mark.parametrize("pod", OWN.values(), ids=OWN)
def test_a_failure_of_its_own_leaves_the_cluster_healthy_while_another_pod_is_ready(pod):
    cluster = rebooted().workload("Deployment", "shop/web", pod).read()
    assert faults(cluster) == {"shop/web": "own"}
    assert end(diagnosed(cluster), 0)[0] == "broken"
    cluster = rebooted().workload("Deployment", "shop/web", pod, {}).read()
    assert faults(cluster) == {"shop/web": "own"}
    assert end(diagnosed(cluster), 0) == ("healthy", "")


@pytest.mark.parametrize("boot", [90, HOUR, 5 * WEEK])
@pytest.mark.parametrize("kind", ["Deployment", "StatefulSet"])
@pytest.mark.parametrize(
    "pod", [crashing(crash_loop(28)), waiting("ImagePullBackOff", 30, NO_IMAGE), waiting("ContainerCreating", 30)]
)
def test_what_a_team_has_just_changed_is_its_own_matter_however_recent_the_boot(boot, kind, pod):
    cluster = rebooted(boot).workload(kind, "shop/web", pod, {"created": WEEK}, changed=30).read()
    assert (findings(cluster), faults(cluster)) == ([], {"shop/web": "own"})


def test_a_later_change_does_not_excuse_the_pod_that_ran_until_the_boot():
    pod = crashing([WEEK, *crash_loop(HOUR - 30)]) | {"created": WEEK}
    assert faults(rebooted().workload("StatefulSet", "shop/db", pod, changed=600).read()) == {"shop/db": "unknown"}


def test_a_second_reboot_does_not_make_the_failure_an_old_one():
    pod = crashing([WEEK, *crash_loop(2 * HOUR - 30, HOUR + 60), *crash_loop(HOUR - 30)])
    site = Site().workload("Deployment", "shop/web", pod)
    site.boots["w1"] = [booted(2 * HOUR), booted(HOUR)]
    assert faults(site.read()) == {"shop/web": "unknown"}


@pytest.mark.parametrize(("boot", "fault"), [(HOUR, "unknown"), (WEEK, "listed")])
def test_deleting_the_pod_soon_after_an_outage_does_not_make_the_failure_its_own(boot, fault):
    pod = crashing(crash_loop(1198)) | {"created": 1200}
    assert faults(rebooted(boot).workload("StatefulSet", "shop/db", pod).read()) == {"shop/db": fault}


@pytest.mark.parametrize(("unavailable", "fault"), [(HOUR + 200, "unknown"), (WEEK, "own")])
def test_the_successor_of_an_evicted_pod_has_the_past_of_its_deployment(unavailable, fault):
    pod = waiting("ImagePullBackOff", HOUR + 100, NO_IMAGE) | {"created": HOUR + 100, "node": "m1"}
    site = rebooted(off_for=600).workload("Deployment", "shop/web", pod, unavailable=unavailable)
    assert faults(site.read()) == {"shop/web": fault}


def test_a_failure_that_began_while_another_node_was_down_belongs_to_that_outage():
    site = rebooted(off_for=600, node="m2").workload(
        "Deployment", "shop/web", crashing([WEEK, *crash_loop(HOUR + 500)])
    )
    (finding,) = findings(site.read())
    assert "since the boot of m2" in finding.summary


def test_pods_that_are_not_created_since_the_boot_quote_the_controller():
    site = rebooted().workload("Deployment", "shop/web", wanted=2, unavailable=HOUR, refused="exceeded quota: pods")
    assert findings(site.read())[0].summary.endswith("0 of 2 ready pods since the boot of w1: exceeded quota: pods")


def test_a_bare_pod_that_was_turned_away_counts_but_not_one_that_its_controller_replaces():
    state = {"reason": "NodeAffinity", "message": "Pod was rejected: Predicate NodeAffinity failed"}
    failed = {"status": "NodeAffinity", "phase": "Failed", "unready": HOUR - 20, "starts": [WEEK], "state": state}
    site = rebooted().pod("billing/ledger", **failed).pod("ci/step", owner="Workflow", **failed)
    cluster = site.pod("ci/retry", owner="Workflow", created=HOUR - 25).read()
    cause, finding = findings(cluster)
    assert (cause.code, finding.cause) == ("workload.pod_failed", cause.id)
    assert finding.summary.startswith("Pod billing/ledger does not run since the boot of w1: NodeAffinity: Pod was")
    assert census(diagnosed(cluster), cluster).sentence == "1 of 2 workloads run"


@pytest.mark.parametrize(
    ("log", "others", "fault"),
    [
        ("exec /usr/local/bin/web: exec format error", [{"node": "m1"}], "cluster"),
        ("exec /usr/local/bin/web: exec format error", [], "listed"),
        ("write /data/wal: no space left on device", [{"node": "m1"}], "listed"),
    ],
)
def test_an_error_of_nodes_is_the_nodes_fault_if_the_same_pod_runs_elsewhere(log, others, fault):
    site = Site().workload("Deployment", "shop/web", crashing(crash_loop(DAY)) | {"log": [log]}, *others)
    assert faults(site.read()) == {"shop/web": fault}
    otherwise = [] if others else ["workload.down"]
    codes = [finding.code for finding in findings(site.read())]
    assert codes == (["workload.node_at_fault"] if fault == "cluster" else otherwise)


def lost_worker(ago=100):
    cluster = silenced(quiet_cluster(), "w1", ago)
    return replace(cluster, nodes=(*cluster.masters, Node("w1", ("workers",), reachable=False, why="no route")))


@pytest.mark.parametrize("ago", [45, 100, WEEK])
def test_the_status_of_a_dead_nodes_pods_is_no_proof(ago):
    site = Site().workload("StatefulSet", "shop/db", {}).workload("DaemonSet", "shop/agent", {}, {"node": "m1"})
    cluster = site.workload("Deployment", "shop/web", {"node": "m1"}).pod("shop/mailer").read(lost_worker(ago))
    assert census(diagnosed(cluster), cluster).sentence == "1 of 4 workloads run"
    assert faults(cluster) == dict.fromkeys(("shop/db", "shop/mailer", "shop/agent"), "cluster")
    assert {finding.object for finding in findings(cluster)} == {"statefulset/shop/db", "pod/shop/mailer"}
    assert all(finding.cause for finding in findings(cluster))


def test_a_node_that_is_off_on_purpose_excuses_its_daemons_but_not_a_database():
    site = Site().workload("StatefulSet", "shop/db", {}).workload("DaemonSet", "shop/agent", {}, {"node": "m1"})
    cluster = lost_worker()
    cluster = site.read(replace(cluster, nodes=cluster.masters, unseen=cluster.workers), expected_down=["w1"])
    assert faults(cluster) == {"shop/db": "cluster"}


def test_a_node_that_has_been_gone_for_weeks_explains_no_new_failure():
    site = Site().workload("Deployment", "shop/web", crashing([DAY, *crash_loop(600)]) | {"node": "m1"})
    assert faults(site.read(lost_worker(3 * WEEK))) == {"shop/web": "listed"}


def test_nothing_is_counted_while_no_controller_manager_updates_the_status():
    cluster = (
        Site().workload("Deployment", "shop/web", {}).read(silenced(quiet_cluster(), "kube-controller-manager", 90))
    )
    assert "no kube-controller-manager updates their status" in census(diagnosed(cluster), cluster).sentence


def test_an_unread_list_is_not_healthy():
    site = Site().workload("Deployment", "shop/web", {})
    site.failing = "statefulsets"
    assert end(diagnosed(site.read()), 0)[0] == "not_proven"


@pytest.mark.parametrize(("boot", "state"), [(HOUR, "not_proven"), (WEEK, "healthy")])
def test_an_unread_pod_only_leaves_a_doubt_after_an_outage(boot, state):
    site = rebooted(boot).workload("Deployment", "shop/web", crashing(crash_loop(600)))
    site.failing = "/pods/web-0"
    assert end(diagnosed(site.read()), 0)[0] == state


@pytest.mark.parametrize(
    ("step", "quoted"),
    [
        ("volume", "ImagePullBackOff: no such image"),
        ("sandbox", "ImagePullBackOff: no such image"),
        ("image", "denied"),
    ],
)
def test_an_error_of_a_step_that_the_pod_has_passed_is_not_quoted(step, quoted):
    site = Site().workload("StatefulSet", "shop/db", waiting("ImagePullBackOff", 300, "no such image"))
    (pod,) = site.read().applications.workloads[0].pods
    assert last_error(pod, None, Pods(errors=(StartError(pod.name, step, "denied", 5, 400, 310),))).text == quoted


def test_a_start_of_the_kubelet_is_an_outage_of_its_own_pods_only():
    cluster = changed(quiet_cluster(), "w1", "kubelet", active_for=600)
    site = Site().workload("Deployment", "shop/here", {"unready": 580})
    site.workload("Deployment", "shop/there", {"unready": 580, "node": "m1"})
    assert faults(site.read(cluster)) == {"shop/here": "unknown", "shop/there": "listed"}


@pytest.mark.parametrize(
    ("pod", "fault"),
    [
        ({"unready": HOUR, "seen": 595}, "unknown"),
        (crashing([WEEK, *crash_loop(590)]) | {"unready": HOUR, "seen": 595}, "unknown"),
        (waiting("CreateContainerError", HOUR, starts=[WEEK]) | {"seen": 595}, "unknown"),
        ({"unready": HOUR}, "listed"),
        ({"unready": HOUR, "seen": 100}, "unknown"),
    ],
)
def test_a_pod_that_failed_while_its_kubelet_was_stopped_is_down_since_that_outage(pod, fault):
    cluster = changed(quiet_cluster(), "w1", "kubelet", active_for=600)
    assert faults(Site().workload("StatefulSet", "shop/db", pod).read(cluster)) == {"shop/db": fault}


@pytest.mark.parametrize(
    ("log", "other", "is_cause"),
    [
        ("sealed", Finding("runtime.damage", "w1", "warning", "", explains=("shop/web-0",)), True),
        ("sealed", Finding("runtime.damage", "w1", "warning", "", explains=("deployment/shop/web",)), True),
        ("sealed", Finding("runtime.damage", "w1", "critical", "", explains=("shop/db-0",)), False),
        ("error: Unauthorized", Finding("pki.tokens_rejected", "m2", "critical", ""), True),
        ("sealed", Finding("pki.tokens_rejected", "m2", "critical", ""), False),
        ("lookup db: no such host", Finding("addon.dns_broken", "m1", "critical", ""), True),
        ("sealed", Finding("addon.dns_broken", "m1", "critical", ""), False),
    ],
)
def test_a_finding_is_the_cause_if_it_names_the_pod_or_fits_its_error(log, other, is_cause):
    pod = crashing([WEEK, *crash_loop(HOUR - 30)]) | {"log": [log]}
    cluster = rebooted().workload("Deployment", "shop/web", pod).read()
    linked, __ = with_workload_causes((*findings(cluster), other), cluster)
    assert linked.cause == (other.id if is_cause else "")


@pytest.mark.parametrize("code", ["runtime.image_damaged", "runtime.cri_not_loaded", "host.inodes_exhausted"])
@pytest.mark.parametrize(
    ("pod", "host", "is_cause"),
    [
        (crashing([WEEK, *crash_loop(HOUR - 30)]), "w1", True),
        (crashing([WEEK, *crash_loop(HOUR - 30)]), "m1", False),
        (crashing([WEEK, *crash_loop(HOUR - 30)]) | {"log": ["FATAL: the ledger is sealed"]}, "w1", False),
    ],
)
def test_what_keeps_a_node_from_starting_pods_explains_those_that_logged_nothing(code, pod, host, is_cause):
    cluster, other = rebooted().workload("Deployment", "shop/web", pod).read(), Finding(code, host, "critical", "")
    linked, __ = with_workload_causes((*findings(cluster), other), cluster)
    assert linked.cause == (other.id if is_cause else "")


@pytest.mark.parametrize(
    "shown", [{"status": "Completed", "phase": "Succeeded"}, {"status": "Error", "phase": "Failed"}, {}]
)
@pytest.mark.parametrize(
    ("overdue", "finalizers", "codes"),
    [(600, [], ["workload.node_at_fault"]), (10, [], []), (10, ["example.org/backup"], [])],
)
def test_a_deleted_pod_that_its_kubelet_never_removes_is_the_fault_of_the_node(shown, overdue, finalizers, codes):
    deleted = f"{datetime.fromtimestamp(NOW - overdue, timezone.utc):%FT%TZ}"
    pod = {"status": "Terminating", "unready": overdue, **shown}
    pod["about"] = {"deletionTimestamp": deleted, "finalizers": finalizers}
    assert [each.code for each in findings(Site().workload("StatefulSet", "shop/db", pod).read())] == codes


@pytest.mark.parametrize(
    ("shown", "is_held"),
    [
        ({"status": "Completed", "phase": "Succeeded"}, True),
        ({"status": "Error", "phase": "Failed"}, True),
        ({"status": "Terminating", "phase": "Failed", "node": "removed", "policy": "Never"}, True),
        ({"status": "Terminating"}, False),  # its container still runs
    ],
)
def test_the_finalizer_that_keeps_an_ended_pod_is_named_and_its_node_is_not_blamed(shown, is_held):
    deleted = f"{datetime.fromtimestamp(NOW - 600, timezone.utc):%FT%TZ}"
    pod = {"unready": 600, "about": {"deletionTimestamp": deleted, "finalizers": ["example.org/backup"]}, **shown}
    for site in (Site().workload("StatefulSet", "shop/db", pod), Site().pod("shop/db-0", **pod)):
        others = [finding for finding in findings(site.read()) if finding.code != "workload.down"]
        said = [(finding.code, finding.severity, finding.summary) for finding in others]
        summary = "the deletion of shop/db-0 waits for the finalizer example.org/backup"
        assert said == ([("workload.deletion_held", "warning", summary)] if is_held else [])


@pytest.mark.parametrize(
    ("grace", "node", "is_held"),
    [(30, "w1", False), (0, "w1", True), (30, "", True)],
    ids=["its kubelet is not done", "its kubelet is done", "it has no kubelet"],
)
def test_a_finalizer_is_not_blamed_because_no_container_runs(grace, node, is_held):
    deleted = f"{datetime.fromtimestamp(NOW - 600, timezone.utc):%FT%TZ}"
    about = {"deletionTimestamp": deleted, "deletionGracePeriodSeconds": grace, "finalizers": ["example.org/backup"]}
    pod = {"unready": 600, "about": about, "status": "Terminating", "phase": "Pending", "node": node}
    cluster = Site().workload("StatefulSet", "shop/db", {**pod, "container": {"state": {"waiting": {}}}}).read()
    assert ("workload.deletion_held" in [finding.code for finding in findings(cluster)]) == is_held


def test_the_advice_for_a_missing_image_names_the_node():
    cluster = rebooted().workload("Deployment", "shop/web", RAN_UNTIL_THE_BOOT["its image is gone"]).read()
    assert advice_for(findings(cluster)[0], cluster).text.startswith("let w1 pull the image")


def test_the_claims_volumes_and_attachments_of_a_waiting_pod_are_read():
    volumes = [{"name": name, "persistentVolumeClaim": {"claimName": name}} for name in ("data", "lost")]
    site = Site().workload("StatefulSet", "shop/db", waiting("ContainerCreating", 90) | {"volumes": volumes})
    site.add("persistentvolumeclaims", "shop/data", spec={"volumeName": "pv1"}, status={"phase": "Bound"})
    site.add("persistentvolumes", "pv1", spec={"capacity": {}, "csi": {"driver": "san", "volumeHandle": "7"}})
    for name in ("pv1", "pv2"):
        spec = {"nodeName": "w2", "source": {"persistentVolumeName": name}}
        site.add(
            "volumeattachments", f"csi-{name}", ["san", name], spec=spec, status={"detachError": {"message": "busy"}}
        )
    found = site.read().applications
    assert (found.claims["shop/data"].volume, found.claims["shop/lost"]) == ("pv1", None)
    assert (found.volumes["pv1"].driver, [(one.node, one.detach_error) for one in found.attachments]) == (
        "san",
        [("w2", "busy")],
    )


@pytest.mark.parametrize(("ended", "expected"), [(320, {"shop/web": "unknown"}), (HOUR - 5, {})])
def test_a_crash_loop_counts_also_in_a_moment_in_which_its_container_is_ready(ended, expected):
    cluster = changed(quiet_cluster(), "w1", "kubelet", active_for=HOUR)
    needs = cluster.node("w1").kubelet.needs
    restarted = replace(needs, pods=replace(needs.pods, restarted={"shop/web-0": ended}))
    pod = between_crashes([WEEK, *crash_loop(HOUR - 30, 350, runs=40), 350, 10], 40) | {"log": ["FATAL: no licence"]}
    cluster = (
        rebooted().workload("Deployment", "shop/web", pod).read(changed(cluster, "w1", "kubelet", needs=restarted))
    )
    assert faults(cluster) == expected
    assert all(finding.summary.endswith("since the boot of w1: FATAL: no licence") for finding in findings(cluster))


@pytest.mark.parametrize(("looped_until", "fault"), [(DAY, "listed"), (WEEK - 60, "unknown")])
def test_a_stopped_kubelet_does_not_make_an_old_crash_loop_a_new_one(looped_until, fault):
    pod = crashing([*crash_loop(WEEK, looped_until), *crash_loop(590)])
    cluster = changed(quiet_cluster(), "w1", "kubelet", active_for=600)
    assert faults(Site().workload("Deployment", "shop/web", pod).read(cluster)) == {"shop/web": fault}


def test_a_node_that_was_off_for_weeks_does_not_explain_all_that_failed_meanwhile():
    site = rebooted(600, off_for=3 * WEEK, node="m2").workload("Deployment", "shop/old", {"unready": WEEK})
    site.workload("Deployment", "shop/new", {"unready": 560})
    assert faults(site.read()) == {"shop/old": "own", "shop/new": "unknown"}


def test_what_failed_while_the_control_plane_was_away_belongs_to_that_outage():
    site = Site().workload("Deployment", "shop/old", {"unready": DAY})
    cluster = site.workload("Deployment", "shop/new", {"unready": 5 * HOUR}).read()
    cluster = replace(cluster, applications=replace(cluster.applications, api_away=(NOW - 6 * HOUR, NOW - 60)))
    assert faults(cluster) == {"shop/old": "own", "shop/new": "unknown"}


def test_expired_certificates_tell_when_the_control_plane_failed():
    broken = captured("current", "power-loss")
    assert 0 < api_lost_at(broken) <= broken.node("m1").pki.cert("apiserver").not_after.timestamp()
    assert api_lost_at(quiet_cluster()) == 0
