"""Pods count by their controller, whatever its kind, and an ended pod until it has a successor."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.applications import (
    DAY,
    HOUR,
    NOW,
    Site,
    booted,
    crash_loop,
    crashing,
    ended,
    quiet_cluster,
    silenced,
    waiting,
)
from builders.captured import changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.census import census
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node

WEEK = 7 * DAY


def rebooted(ago=HOUR):
    site = Site()
    site.boots["w1"] = [booted(ago)]
    return site


def down(cluster):
    """The objects of the critical findings about workloads."""
    return [finding.object for finding in diagnosed(cluster).critical if finding.code.startswith("workload.")]


def counted(cluster):
    return census(diagnosed(cluster), cluster)


SHUT_DOWN = ended(HOUR + 70, "Completed", 0, policy="Always")
CUT_OFF = ended(HOUR - 20)
SINCE_THE_BOOT = crashing([WEEK, *crash_loop(HOUR - 30)])


def test_the_ended_instances_of_an_operator_are_one_workload_that_is_down():
    site = rebooted().workload("Deployment", "db/operator", {})
    for number in range(3):
        site.pod(f"db/pg-{number}", owner="Cluster/pg", **SHUT_DOWN | {"created": WEEK - number * DAY + DAY * 3})
    cluster = site.read()
    (finding,) = diagnosed(cluster).critical
    assert finding.summary.startswith("Cluster db/pg has 0 of 3 ready pods since the boot of w1")
    assert counted(cluster).sentence == "1 of 2 workloads run"


@pytest.mark.parametrize(("created", "expected"), [(DAY, ["cluster/db/pg"]), (HOUR - 60, [])])
def test_only_a_pod_that_was_made_after_its_end_replaces_an_instance(created, expected):
    site = rebooted().pod("db/pg-1", owner="Cluster/pg", **SHUT_DOWN)
    assert down(site.pod("db/pg-2", owner="Cluster/pg", created=created).read()) == expected


def test_one_successor_replaces_one_instance():
    site = rebooted().pod("db/pg-1", owner="Cluster/pg", **SHUT_DOWN).pod("db/pg-2", owner="Cluster/pg", **SHUT_DOWN)
    (row,) = counted(site.pod("db/pg-3", owner="Cluster/pg", created=HOUR - 60).read()).not_ready
    assert (row.ready, row.wanted) == (1, 2)


def test_a_virtual_machine_that_the_cut_has_ended_is_named_with_its_pod():
    (finding,) = diagnosed(rebooted().pod("vm/virt-launcher-erp", owner="Machine/erp", **CUT_OFF).read()).critical
    assert finding.object == "machine/vm/erp"
    assert finding.evidence[0].startswith("vm/virt-launcher-erp: ")


MADE_AGAIN = {
    "its volume fails": waiting("ContainerCreating", 1800) | {"events": [("FailedMount", "no such device", 30)]},
    "its program fails": ended(1790, "Error", 1, began=1795),
    "no node has its device": {"node": "", "status": "Pending", "phase": "Pending", "unready": 1800},
    "its node turns it away": ended(1800) | {"state": {"reason": "UnexpectedAdmissionError"}, "starts": []},
}


@pytest.mark.parametrize("pod", MADE_AGAIN.values(), ids=MADE_AGAIN)
@pytest.mark.parametrize(("created", "expected"), [(WEEK, ["instance/vm/erp"]), (1810, [])])
def test_a_pod_that_is_made_again_is_only_new_work_if_its_topmost_owner_is_new(pod, created, expected):
    site = rebooted().controller("machines", "vm/erp", created).controller("instances", "vm/erp", 1805, "Machine/erp")
    site.pod("vm/launcher", owner="Instance/erp", **pod | {"created": 1800, "policy": "Never"})
    assert down(site.read()) == expected


def test_an_owner_that_cannot_be_read_proves_nothing():
    site = rebooted().controller("clusters", "db/pg", 610)
    site.pod("db/pg-1", owner="Cluster/pg", **crashing(crash_loop(598)), created=600)
    assert down(site.read()) == []
    site.failing = "/clusters"
    assert down(site.read()) == ["cluster/db/pg"]


@pytest.mark.parametrize(
    ("owner", "labels"),
    [
        ("CloneSet/web", {"controller-revision-hash": "web-5d4"}),
        ("CloneSet/web", {"controller-revision-hash": "web-5d4", "pod-template-hash": "5d4"}),
        ("Canary/web", {"pod-template-hash": "5d4"}),
        ("ReplicaSet/web", {"pod-template-hash": "5d4"}),
        (
            "example.org/v1/StatefulSet/web",
            {"controller-revision-hash": "5d4", "statefulset.kubernetes.io/pod-name": "a"},
        ),
    ],
)
def test_the_labels_of_a_built_in_workload_do_not_hide_a_pod(owner, labels):
    site = rebooted().workload("StatefulSet", "other/web", {})  # a namesake that runs
    cluster = site.pod("shop/web-0", owner=owner, about={"labels": labels}, **SINCE_THE_BOOT).read()
    assert down(cluster) == [f"{owner.split('/')[-2].lower()}/shop/web"]
    assert counted(cluster).sentence == "1 of 2 workloads run"


def test_the_new_revision_of_another_controller_is_a_proof():
    site = rebooted().controller("controllerrevisions", "shop/web-5d4", 602, "CloneSet/web")
    labels = {"labels": {"controller-revision-hash": "web-5d4"}}
    cluster = site.pod(
        "shop/web-a", owner="CloneSet/web", about=labels, created=600, **crashing(crash_loop(598))
    ).read()
    assert [row.fault for row in counted(cluster).not_ready] == ["own"]


@pytest.mark.parametrize(("owner", "name"), [("Rollout/web", "rollout/shop/web"), (None, "replicaset/shop/web-a")])
def test_a_replica_set_without_a_deployment_and_without_a_pod_is_down(owner, name):
    assert down(rebooted().replica_set("shop/web-a", 0, 2, owner=owner).read()) == [name]


def test_a_rollout_is_one_workload_and_can_be_required():
    site = (
        Site().replica_set("shop/web-a", 0, 0, owner="Rollout/web").replica_set("shop/web-b", 1, 1, owner="Rollout/web")
    )
    cluster = site.pod("shop/web-b-x", owner="ReplicaSet/web-b").read(required_workloads=["shop/web"])
    assert down(cluster) == []
    assert counted(cluster).sentence == "1 of 1 workloads run"


@pytest.mark.parametrize("name", ["db/pg", "pod/db/pg-1"])
@pytest.mark.parametrize(("pod", "findings"), [({}, 0), ({"unready": DAY}, 1)])
def test_an_operators_workload_and_its_single_pod_can_be_required(name, pod, findings):
    cluster = Site().pod("db/pg-1", owner="Cluster/pg", **pod).read(required_workloads=[name])
    assert sum(finding.code == "workload.required_down" for finding in diagnosed(cluster).critical) == findings


TASKS = {
    "completed": [ended(600, "Completed", 0, began=900)],
    "failed last week": [ended(WEEK - 60, "Error", 1)],
    "failed after the boot": [ended(600, "Error", 1, began=900)],
    "failed right after the boot": [ended(HOUR - 70, "Error", 1, began=HOUR - 60)],
    "past its deadline": [ended(600, "Error", 137, began=900) | {"state": {"reason": "DeadlineExceeded"}}],
    "cut off, and done again": [CUT_OFF, ended(600, "Completed", 0, began=900)],
    "cut off, and failed again by itself": [CUT_OFF, ended(600, "Error", 1, began=900)],
}


@pytest.mark.parametrize("pods", TASKS.values(), ids=TASKS)
def test_finished_tasks_are_not_counted(pods):
    site = rebooted().workload("Deployment", "ci/controller", {})
    for number, pod in enumerate(pods):
        site.pod(f"ci/step-{number}", owner="Workflow/build", **pod)
    cluster = site.read()
    assert diagnosed(cluster).findings == ()
    assert counted(cluster).sentence == "1 of 1 workloads run"


AT_WORK = {
    "starts": waiting("ContainerCreating", 20) | {"created": 20},
    "has finished one of its containers": {"unready": 900, "created": 1200, "status": "NotReady"},
}


@pytest.mark.parametrize("pod", AT_WORK.values(), ids=AT_WORK)
def test_a_task_at_work_is_no_finding(pod):
    assert down(rebooted().pod("ci/step", owner="Workflow/build", policy="Never", **pod).read()) == []


def test_a_pile_of_failed_tasks_neither_hides_a_virtual_machine_nor_leaves_a_doubt():
    site = rebooted().pod("vm/launcher", owner="Machine/erp", **CUT_OFF)
    for number in range(250):
        site.pod(f"ci/step-{number}", owner=f"Workflow/{number}", **ended(600, "Error", 1, began=900))
    cluster = site.read()
    assert down(cluster) == ["machine/vm/erp"]
    assert not diagnosed(cluster).unproven


def test_a_pod_of_a_job_does_not_count_even_without_its_label():
    assert counted(rebooted().pod("ci/step", owner="Job", **CUT_OFF).read()).total == 0


def without_w1(site):
    cluster = silenced(quiet_cluster(), "w1", HOUR)
    unseen = (Node("w1", ("workers",), reachable=False, why="no route"),)
    return site.read(replace(cluster, nodes=cluster.masters, unseen=unseen), expected_down=["w1"])


def on_hosts(*names):
    term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": list(names)}]}
    required = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}
    return {"spec": {"affinity": {"nodeAffinity": required}}}


BY_SELECTOR = {"spec": {"nodeSelector": {"kubernetes.io/hostname": "w1"}}}
PLACES = {
    "nodeName": ({"about": {"managedFields": [{"fieldsV1": {"f:spec": {"f:nodeName": {}}}}]}}, True),
    "nodeSelector": (BY_SELECTOR, True),
    "affinity": (on_hosts("w1"), True),
    "affinity with another node": (on_hosts("w1", "m1"), False),
    "scheduled there": ({}, False),
}


@pytest.mark.parametrize(("pod", "is_pinned"), PLACES.values(), ids=PLACES)
def test_a_pod_that_is_pinned_to_a_node_that_is_off_on_purpose_is_not_missed(pod, is_pinned):
    cluster = without_w1(Site().pod("storage/manager-1", owner="InstanceManager/one", **pod))
    assert down(cluster) == ([] if is_pinned else ["instancemanager/storage/one"])


def test_nor_is_the_successor_of_a_pinned_pod_that_gets_no_node():
    evicted = BY_SELECTOR | {"status": "Terminating", "unready": HOUR}
    successor = BY_SELECTOR | {"node": "", "status": "Pending", "phase": "Pending", "unready": 3300, "created": 3300}
    cluster = without_w1(Site().workload("Deployment", "shop/printer", evicted, successor, wanted=1))
    assert counted(cluster).not_ready == ()


DISTURBED = {
    "cut off": CUT_OFF,
    "ended by the shutdown of its node": ended(HOUR + 70, "Error", 143) | {"state": {"reason": "Terminated"}},
    "evicted": ended(600, "ContainerStatusUnknown", 137, began=900) | {"state": {"reason": "Evicted"}},
    "queued": {"node": "", "status": "Pending", "phase": "Pending", "unready": 600, "created": 600, "policy": "Never"},
}


@pytest.mark.parametrize("pod", DISTURBED.values(), ids=DISTURBED)
def test_a_step_of_a_pipeline_is_left_out_like_a_job(pod):
    site = rebooted().pod("ci/argo", owner="argoproj.io/v1alpha1/Workflow/build", **pod)
    site.pod("ci/tekton", owner="tekton.dev/v1/TaskRun/build", **pod)
    assert down(site.pod("vm/launcher", owner="Machine/erp", **pod).read()) == ["machine/vm/erp"]


@pytest.mark.parametrize(("created", "expected"), [(HOUR - 60, []), (DAY, ["deployment/shop/web"])])
def test_the_ended_pod_of_a_deployment_only_counts_until_it_is_replaced(created, expected):
    site = rebooted().workload("Deployment", "shop/web", SHUT_DOWN, {"created": created}, wanted=2)
    assert down(site.read()) == expected


@pytest.mark.parametrize(("kind", "length"), [("Deployment", 50), ("Deployment", 60), ("DaemonSet", 60)])
def test_pods_whose_names_were_shortened_cost_no_further_table(kind, length):
    name = "monitoring-".ljust(length, "x")
    label, prefix = ("pod-template-hash", "-5d4f7c9b8d-") if kind == "Deployment" else ("controller-revision-hash", "-")
    site = Site().workload(kind, f"shop/{name}", wanted=1, ready=1)
    site.pod(f"shop/{(name + prefix)[:58]}b2c4d", about={"labels": {label: "5d4"}}).read()
    assert len(site.asked) == 13


def test_a_failed_task_of_an_old_controller_is_no_finding_hours_after_an_outage():
    site = rebooted(5 * HOUR).controller("schedules", "ci/nightly")
    assert down(site.pod("ci/run", owner="Schedule/nightly", **ended(600, "Error", 1, began=900)).read()) == []


def test_a_run_waits_for_a_pod_that_is_added_while_it_restarts_an_api_server():
    site = Site().workload("Deployment", "shop/web", {}, waiting("ContainerCreating", 20) | {"created": 20})
    cluster = site.read(changed(quiet_cluster(), "m1", "apiserver", started=NOW - 60))
    assert [finding.settling for finding in diagnosed(cluster).critical] == [True]
