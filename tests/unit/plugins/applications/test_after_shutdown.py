"""After a shutdown, the workloads that ran before it must run again."""

from dataclasses import replace
from datetime import datetime, timezone

import pytest
from builders.applications import DAY, HOUR, NOW, Site, booted, ended, quiet_cluster, waiting
from builders.captured import changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.last_shutdown import LastShutdown
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.shutdown import Ran, Record
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

BOOTED = 5 * HOUR  # ago
WEB = Ran("Deployment", "shop/web", 1, 1)


def findings(site, *ran, controllers=(), uptime=BOOTED, version=""):
    """controllers: the pods that ran on w1, each with its controller. version: the apiVersion of those."""
    began = datetime.fromtimestamp(NOW - 9 * HOUR, timezone.utc)
    record = Record("run", began, None, None, "m1", "boot", ("m1", "w1"), (), (), ran)
    of_worker = replace(record, host="w1", workloads=None, pods=tuple(controllers), controllers=dict(controllers))
    of_worker = replace(of_worker, api_versions=dict.fromkeys(controllers, version))
    cluster = quiet_cluster()
    for node in cluster.nodes:
        stop = LastShutdown(record if node.is_master else of_worker)
        cluster = changed(cluster, node.name, "host", shutdown=stop, uptime=uptime)
    return [(f.severity, f.summary) for f in diagnosed(site.read(cluster)).findings if f.code.startswith("workload.")]


def failing(since, **more):
    return Site().workload("Deployment", "shop/web", waiting("ImagePullBackOff", since, "no such image"), **more)


def test_a_workload_that_ran_and_has_not_started_is_named():
    ((severity, summary),) = findings(failing(BOOTED - 900), WEB)
    assert severity == "critical"
    assert summary == "Deployment shop/web has 0 of 1 ready pods since the shutdown: ImagePullBackOff: no such image"


@pytest.mark.parametrize(
    ("site", "ran"),
    [(failing(BOOTED - 900), ()), (failing(HOUR), (WEB,)), (failing(BOOTED - 900, changed=BOOTED - 800), (WEB,))],
    ids=["down before", "failed hours after the start", "changed by its team"],
)
def test_another_failure_is_no_matter_of_the_shutdown(site, ran):
    ((__, summary),) = findings(site, *ran)
    assert summary == "Deployment shop/web has 0 of 1 ready pods: ImagePullBackOff: no such image"


def test_a_pod_that_is_gone_is_named():
    site = Site().workload("Deployment", "shop/web", {})
    assert findings(site, WEB, Ran("Pod", "shop/mailer", 1, 1)) == [
        ("warning", "Pod shop/mailer ran before the shutdown, and is now gone or scaled to zero")
    ]


INSTANCES = {"db/pg-1": "Cluster/pg", "db/pg-2": "Cluster/pg"}


def test_an_operator_that_has_no_pod_since_the_shutdown_is_down():
    assert findings(Site(), controllers=INSTANCES) == [
        ("critical", "Cluster db/pg has 0 of 2 ready pods since the shutdown: pods are not created")
    ]


def test_an_operator_that_has_lost_one_of_its_pods_is_named():
    ((__, summary),) = findings(Site().pod("db/pg-1", owner="Cluster/pg"), controllers=INSTANCES)
    assert summary.startswith("Cluster db/pg has 1 of 2 ready pods since the shutdown")


def test_pods_are_compared_by_their_owner_and_not_by_their_names():
    site = Site().pod("db/pg-3", owner="Cluster/pg").pod("db/pg-4", owner="Cluster/pg")
    site.workload("Deployment", "shop/web", {})
    others = {"shop/web-77c-abcde": "ReplicaSet/web-77c", "shop/report-x": "Job/report"}
    assert findings(site, WEB, controllers=INSTANCES | others) == []


@pytest.mark.parametrize(("reason", "code"), [("Completed", 0), ("Error", 143)])
def test_a_virtual_machine_that_the_shutdown_has_ended_is_down(reason, code):
    site = Site().pod("vm/launcher", owner="Machine/erp", **ended(9 * HOUR - 60, reason, code))
    ((severity, summary),) = findings(site, controllers={"vm/launcher": "Machine/erp"})
    assert severity == "critical"
    assert summary.startswith("Machine vm/erp has 0 of 1 ready pods since the shutdown")


def test_a_task_that_was_done_again_after_the_start_is_no_finding():
    site = Site().pod("ci/step", owner="Workflow/build", **ended(9 * HOUR - 60, "Error", 143))
    site.pod("ci/retry", owner="Workflow/build", **ended(4 * HOUR, "Completed", 0, began=BOOTED - 60))
    assert findings(site, controllers={"ci/step": "Workflow/build"}) == []


def test_a_controller_that_is_deleted_is_only_a_warning():
    assert findings(Site(), controllers={"ci/old": "Runner/old"}, version="example.org/v1") == [
        ("warning", "Runner ci/old ran before the shutdown, and is now gone or scaled to zero")
    ]


def test_a_recorded_bare_pod_is_compared_by_its_name():
    assert findings(Site().pod("shop/mailer"), controllers={"shop/mailer": "", "shop/tool": ""}) == [
        ("warning", "Pod shop/tool ran before the shutdown, and is now gone or scaled to zero")
    ]


def test_an_old_record_does_not_say_how_many_pods_an_operator_wants():
    assert findings(Site().pod("db/pg-1", owner="Cluster/pg"), controllers=INSTANCES, uptime=2 * DAY) == []


def test_a_controller_that_still_exists_without_a_pod_is_down():
    site = Site().controller("clusters", "db/pg")
    assert [severity for severity, __ in findings(site, controllers=INSTANCES, version="example.org/v1")] == [
        "critical"
    ]


def test_a_controller_is_the_same_in_a_newer_version_of_its_api():
    site = Site().controller("clusters", "db/pg").pod("db/pg-1", owner="Cluster/pg").pod("db/pg-2", owner="Cluster/pg")
    assert findings(site, controllers=INSTANCES, version="example.org/v1beta1") == []


def test_a_pipeline_that_ran_until_the_shutdown_is_not_missed():
    assert findings(Site(), controllers={"ci/step": "Workflow/build"}, version="argoproj.io/v1alpha1") == []


@pytest.mark.parametrize(("unready", "count"), [(20, 0), (230, 1)], ids=["a switchover", "since the boot"])
def test_a_server_that_was_ready_after_the_start_may_step_back(unready, count):
    site = Site().pod("db/pg-1", owner="Cluster/pg").pod("db/pg-2", owner="Cluster/pg", unready=unready)
    site.boots["w1"] = [booted(240)]
    assert len(findings(site, controllers=INSTANCES.items(), uptime=240)) == count
