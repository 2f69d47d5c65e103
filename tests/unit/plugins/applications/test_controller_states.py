"""What a controller says about itself: how many pods it wants, and whether it is off on purpose.

The objects have the fields that CloudNativePG, KubeVirt and Argo Rollouts write.
"""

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
    condition,
    crashing,
    ended,
    quiet_cluster,
)
from builders.captured import changed
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.census import census
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.required import workload_name
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.applications import tables
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.applications.gathering import (
    Api,
    Query,
    gather,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.applications.states import states_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.last_shutdown import LastShutdown
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.lists import read_lists
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.shutdown import Record
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._procedures.shutdown.roll import running_in
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

BOOT = 1800  # seconds ago
READY = [condition("Ready", True)]
SINCE_THE_BOOT = [condition("ContinuousArchiving", True), condition("Ready", False, BOOT - 60)]
HIBERNATED = [*READY, condition("cnpg.io/hibernation", True, 600, "Hibernated")]


def rebooted():
    site = Site()
    site.boots["w1"] = [booted(BOOT)]
    return site


def read(site, *required, cluster=None, **settings):
    cluster = changed(cluster or quiet_cluster(), "w1", "kubelet", active_for=BOOT if site.boots else 90 * DAY)
    return site.read(cluster, required_workloads=list(map(workload_name, required)), **settings)


def found(site, *required, cluster=None):
    diagnosis = diagnosed(read(site, *required, cluster=cluster))
    assert not diagnosis.unproven
    return [finding.summary for finding in diagnosis.findings if finding.code.startswith("workload.")]


def database(site, conditions, pods=0, instances=2, **status):
    site.custom("Cluster", "db/pg", {"instances": instances}, conditions=conditions, **status)
    for number in range(pods):
        site.pod(f"db/pg-{number}", owner="Cluster/pg")
    return site


def machine(site, since, status="Stopped", **spec):
    spec = {"template": {"spec": {}}, **spec}
    unready = [condition("Ready", False, since, "VMINotExists")]
    return site.custom("Machine", "vm/erp", spec, "controllerrevisions", printableStatus=status, conditions=unready)


def running_machine(site, **pod):
    site.custom("Machine", "vm/erp", {"template": {}}, "controllerrevisions", conditions=READY)
    site.custom("Instance", "vm/erp", {}, None, owner="Machine/erp", phase="Running", conditions=READY)
    return site.pod("vm/launcher", owner="Instance/erp", **{"policy": "Never", **pod})


NO_POD = {
    "its operator has noticed": ({"conditions": SINCE_THE_BOOT}, "since the boot of w1"),
    "its operator is down too": ({"conditions": READY, "readyInstances": 2}, "is not ruled out"),
    "it was called unready before": ({"conditions": [condition("Ready", False, DAY)]}, "is not ruled out"),
    "it waits to hibernate": ({"conditions": [condition("cnpg.io/hibernation", False)]}, "is not ruled out"),
    "it has no conditions": ({"conditions": []}, "is not ruled out"),
}


@pytest.mark.parametrize(("status", "says"), NO_POD.values(), ids=NO_POD)
def test_a_database_without_any_pod_is_down_after_an_outage(status, says):
    (summary,) = found(database(rebooted(), **status))
    assert summary.startswith("Cluster db/pg has 0 of 2 ready pods")
    assert says in summary


def test_without_an_outage_it_is_counted_and_named():
    cluster = read(database(Site(), SINCE_THE_BOOT).workload("Deployment", "db/operator", {}))
    counted = census(diagnosed(cluster), cluster)
    assert ([finding.summary for finding in diagnosed(cluster).critical], counted.sentence, counted.down) == (
        ["Cluster db/pg has 0 of 2 ready pods: pods are not created"],
        "1 of 2 workloads run",
        "db/pg is down.",
    )


def test_a_database_that_was_created_after_the_outage_is_not_blamed_on_it():
    site = rebooted().custom(
        "Cluster", "db/pg", {"instances": 2}, created=60, conditions=[condition("Ready", False, 60)]
    )
    assert found(site) == ["Cluster db/pg has 0 of 2 ready pods: pods are not created"]
    assert not diagnosed(read(site)).critical


@pytest.mark.parametrize("since", [BOOT - 60, BOOT - 600])
def test_an_instance_that_is_not_made_again_is_missed(since):
    (summary,) = found(database(rebooted(), [condition("Ready", False, since)], pods=1, readyInstances=1))
    assert summary.startswith("Cluster db/pg has 1 of 2 ready pods")


OFF = {
    "hibernated": lambda site: database(site, HIBERNATED),
    "scaled to zero": lambda site: database(site, SINCE_THE_BOOT, instances=0),
    "suspended": lambda site: site.custom("Cluster", "db/pg", {"replicas": 2, "suspend": True}),
    "finished": lambda site: site.custom("Cluster", "db/pg", {"replicas": 2}, phase="Succeeded"),
    "halted in the outage": lambda site: machine(site, BOOT - 60, runStrategy="Halted"),
    "not running": lambda site: machine(site, BOOT - 60, running=False),
    "stopped by hand before": lambda site: machine(site, HOUR, runStrategy="Manual"),
    "stopped by hand later": lambda site: machine(site, BOOT - 200, runStrategy="RerunOnFailure"),
    "stopped last month": lambda site: machine(site, 30 * DAY, runStrategy="Manual"),
}


@pytest.mark.parametrize("build", OFF.values(), ids=OFF)
def test_what_is_off_on_purpose_only_counts_if_it_is_required(build):
    cluster = read(build(rebooted()))
    assert (diagnosed(cluster).findings, census(diagnosed(cluster), cluster).total) == ((), 0)
    site = build(rebooted())
    (summary,) = found(site, "vm/erp" if "machines" in site.objects else "cluster/db/pg")
    assert summary.endswith(("has ended", "selects no node"))


@pytest.mark.parametrize(
    ("status", "says"), [("Stopped", "it is stopped, and nothing starts it"), ("Starting", "pods are not created")]
)
def test_a_machine_that_has_had_no_instance_since_the_outage_is_down(status, says):
    site = machine(rebooted(), BOOT + 20, status, runStrategy="RerunOnFailure")
    assert found(site) == [f"Machine vm/erp has 0 of 1 ready pods since the boot of w1: {says}"]


NO_LACK = {
    "a claim that waits": lambda site: site.custom("DataVolume", "vm/disk", {}, conditions=SINCE_THE_BOOT),
    "a list of instances": lambda site: site.custom("Cluster", "db/pg", {"instances": [{"name": "a", "replicas": 2}]}),
    "the number counts other pods": lambda site: database(site, SINCE_THE_BOOT, pods=1, readyInstances=2),
    "nothing confirms the number": lambda site: database(site, [], pods=1),
    "a StatefulSet": lambda site: database(site, []).workload("StatefulSet", "db/a", {}, owner="Cluster/pg"),
    "an idle StatefulSet": lambda site: database(site, []).workload("StatefulSet", "db/a", owner="Cluster/pg"),
    "a ReplicaSet": lambda site: database(site, []).replica_set("db/a", 1, 1, owner="Cluster/pg"),
    "pods further below": lambda site: (
        database(site, []).custom("PodSet", "db/a", {}, None, owner="Cluster/pg").pod("db/a-0", owner="PodSet/a")
    ),
    "a machine that runs": running_machine,
}


@pytest.mark.parametrize("build", NO_LACK.values(), ids=NO_LACK)
def test_a_controller_is_not_missed_while_it_lacks_no_pod(build):
    cluster = read(build(rebooted()))
    assert (diagnosed(cluster).findings, census(diagnosed(cluster), cluster).not_ready) == ((), ())


def restarted(ago, code):
    """A pod that was ready since the boot. Its container has ended once, and runs again."""
    pod = between_crashes([BOOT - 25, ago - 1], runs=BOOT - 25 - ago)
    pod["container"]["lastState"]["terminated"]["exitCode"] = code
    return pod | {"unready": ago, "starts": [DAY, *pod["starts"]]}


@pytest.mark.parametrize("required", [(), ("cluster/db/pg",)])
@pytest.mark.parametrize(
    ("pod", "findings"),
    [
        (restarted(20, 0), 0),
        (crashing([DAY, BOOT - 25], runs=BOOT - 30, code=0), 0),
        ({"unready": 20}, 0),
        ({"unready": 5, "status": "Terminating", "about": {"deletionTimestamp": "2100-01-01T00:00:00Z"}}, 0),
        (None, 0),
        (restarted(20, 1), 1),
        (crashing([DAY, 30, 10], code=0), 1),
        (restarted(400, 0), 1),
        ({"unready": BOOT - 20}, 1),
    ],
    ids=[
        "demoted",
        "in back-off",
        "stopping",
        "deleted",
        "between two pods",
        "crashed",
        "ends at once",
        "stuck",
        "unready since the boot",
    ],
)
def test_a_switchover_passes_even_soon_after_an_outage(pod, findings, required):
    site = database(rebooted(), [condition("Ready", False, 25)], pods=1, readyInstances=1)
    if pod is not None:
        site.pod("db/pg-old", owner="Cluster/pg", **pod)
    assert len(found(site, *required)) == findings


@pytest.mark.parametrize(("code", "ready"), [(0, True), (1, False)])
def test_a_demoted_primary_is_ready_as_soon_as_it_says_so(code, ready):
    pod = between_crashes([330, 15], runs=300)
    pod["container"]["lastState"]["terminated"]["exitCode"] = code
    site = Site().pod("db/pg-1", owner="Cluster/pg", **pod)
    api = Api(lambda paths: [*map(site.short_rows, paths)], site.wholes, site.states)
    facts = gather(api, Query(restarted={"db/pg-1": NOW - 360}, now=NOW))
    assert (facts.workloads == ()) is ready


@pytest.mark.parametrize(
    ("runs", "api_ago", "ready"),
    [(300, 60, True), (300, 20, True), (300, 340, False), (300, 5, False), (40, 60, False)],
    ids=["ended by its return", "ended without it", "began after it", "started before it", "a short run"],
)
def test_one_failure_in_an_outage_of_the_api_is_no_crash_loop(runs, api_ago, ready):
    site = Site().pod("db/pg-1", owner="Cluster/pg", **between_crashes([runs + 30, 15], runs=runs))
    api = Api(lambda paths: [*map(site.short_rows, paths)], site.wholes, site.states)
    facts = gather(api, Query(restarted={"db/pg-1": NOW - 360}, now=NOW, api_started=NOW - api_ago))
    assert (facts.workloads == ()) is ready


def test_an_only_instance_has_nobody_to_hand_over_to():
    site = database(rebooted(), SINCE_THE_BOOT, instances=1).pod("db/pg-1", owner="Cluster/pg", **restarted(20, 0))
    assert len(found(site)) == 1


@pytest.mark.parametrize("name", ["db/pg", "cluster/db/pg", "Clusters/db/pg", "clusters.example.org/db/pg"])
def test_a_database_can_be_required_with_and_without_pods(name):
    assert found(database(Site(), READY, pods=2), name) == []
    (summary,) = found(database(Site(), SINCE_THE_BOOT), name)
    assert summary.startswith("the required Cluster db/pg has 0 of 2 ready pods")


@pytest.mark.parametrize(("pod", "findings"), [({}, 0), ({"unready": DAY}, 1), (ended(600, "Error", 1), 1)])
@pytest.mark.parametrize("name", ["machine/vm/erp", "vm/erp"])
def test_a_required_machine_stands_for_its_instance(name, pod, findings):
    assert len(found(running_machine(Site(), **pod), name)) == findings


@pytest.mark.parametrize(("pod", "findings"), [({}, 0), ({"unready": DAY}, 1)])
def test_a_required_resource_stands_for_its_stateful_set(pod, findings):
    site = Site().custom("Store", "db/main", {}, None).workload("StatefulSet", "db/idle", owner="Store/main")
    site.workload("StatefulSet", "db/store-main", pod, owner="Store/main").workload("Deployment", "db/x", wanted=1)
    assert sum(summary.startswith("the required") for summary in found(site, "store/db/main")) == findings


@pytest.mark.parametrize(
    ("status", "findings"),
    [({"conditions": READY}, 0), ({"readyReplicas": 2}, 0), ({"conditions": SINCE_THE_BOOT}, 1)],
)
def test_a_required_resource_that_owns_nothing_is_judged_by_its_status(status, findings):
    assert len(found(Site().custom("Store", "db/main", {"replicas": 2}, None, **status), "store/db/main")) == findings


def test_a_required_resource_is_absent_or_unknown_but_never_passes_unseen():
    site = Site().custom("Store", "db/main", {}, None, phase="Splendid")
    assert found(site, "store/db/other") == ["the required workload store/db/other does not exist"]
    assert found(site, "stroe/db/main") == ["the required workload stroe/db/main does not exist"]
    for site.failing in ("", "/stores?", "/apis/example.org"):
        diagnosis = diagnosed(read(site, "store/db/main"))
        assert (diagnosis.findings, bool(diagnosis.unproven)) == ((), True)


@pytest.mark.parametrize(
    ("path", "code", "is_unproven"), [("/clusters", 500, True), ("/clusters", 404, False), ("claims?", 500, True)]
)
def test_a_controller_that_cannot_be_read_after_an_outage_is_not_healthy(path, code, is_unproven):
    site = database(rebooted(), SINCE_THE_BOOT)
    site.failing, site.failure = path, code
    assert bool(diagnosed(read(site)).unproven) is is_unproven


def test_a_finding_is_accepted_by_the_kind_of_its_controller():
    accept = [
        {"code": "workload.down", "workloads": ["clusters/db/pg"], "hosts": ["all"], "reason": "known", "until": ""}
    ]
    assert diagnosed(read(database(rebooted(), SINCE_THE_BOOT), accept=accept)).findings == ()


def after_shutdown(workloads=(), **controllers):
    """The cluster that was shut down two hours ago, with these pods of the namespaces db and vm."""
    pods = {pod.replace("_", "/"): controller for pod, controller in controllers.items()}
    began = datetime.fromtimestamp(NOW - 2 * HOUR, timezone.utc)
    record = Record("run", began, None, None, "m1", "boot", ("m1", "w1"), (), tuple(pods), workloads)
    record = replace(record, controllers=pods, api_versions=dict.fromkeys(pods, "example.org/v1"))
    cluster = quiet_cluster()
    for node in cluster.nodes:
        cluster = changed(cluster, node.name, "host", shutdown=LastShutdown(record), uptime=BOOT)
    return cluster


def test_a_machine_that_the_shutdown_has_left_off_is_one_finding():
    site = machine(Site(), 2 * HOUR - 40, runStrategy="RerunOnFailure")
    assert found(site, cluster=after_shutdown(vm_launcher="Instance/erp")) == [
        "Machine vm/erp has 0 of 1 ready pods since the shutdown: it is stopped, and nothing starts it"
    ]


def test_a_database_that_was_changed_after_the_start_is_not_down():
    cluster = after_shutdown(db_a="Cluster/pg", db_b="Cluster/pg")
    assert found(database(Site(), READY, pods=1, instances=1, readyInstances=1), cluster=cluster) == []
    assert found(database(Site(), HIBERNATED), cluster=cluster) == [
        "Cluster db/pg ran before the shutdown, and is now gone or scaled to zero"
    ]


def test_replica_sets_without_a_deployment_are_recorded_and_compared():
    before = Site().workload("Deployment", "shop/front", {}).replica_set("shop/bare", 1, 1)
    before.replica_set("shop/web-a", 0, 0, owner="Rollout/web").replica_set("shop/web-b", 2, 2, owner="Rollout/web")
    paths = [*(path for kind in tables.BUILT_IN for path in tables.named(kind, None)), tables.LOOSE_SETS]
    cluster = after_shutdown(running_in([before.short_rows(path) for path in paths]))
    assert found(before, cluster=cluster) == []
    after = Site().workload("Deployment", "shop/front", {}).replica_set("shop/web-b", 0, 2, owner="Rollout/web")
    assert sorted(found(after, cluster=cluster)) == [
        "ReplicaSet shop/bare ran before the shutdown, and is now gone or scaled to zero",
        "Rollout shop/web has 0 of 2 ready pods since the shutdown: pods are not created",
    ]


def test_many_healthy_controllers_cost_one_list():
    site = Site()
    for number in range(60):
        site.custom("Cluster", f"db/pg{number}", {"instances": 1}, conditions=READY)
        site.pod(f"db/pg{number}-1", owner=f"Cluster/pg{number}")
        site.controller("controllerrevisions", f"vm/start{number}", owner=f"Machine/m{number}")
        site.pod(f"vm/launcher{number}", owner=f"Instance/m{number}")
    read(site)
    assert site.asked[13:] == ["/apis/example.org/v1/clusters?resourceVersion=0&includeObject=Object"]


def test_only_numbers_times_and_known_words_leave_the_node(tmp_path, shell):
    spec = {"instances": [{"key": "hunter2", "pin": 123456}], "schedule": "hunter2", "hunter2": 1, "paused": "hunter2"}
    odd = {"type": "hunter2", "status": "hunter2", "reason": "hunter2", "lastTransitionTime": "hunter2"}
    status = {"phase": "login hunter2", "state": {"a": "hunter2"}, "active": [{"name": "hunter2"}]}
    site = Site().custom("Cluster", "db/pg", spec, conditions=[odd, *SINCE_THE_BOOT], **status)
    site.objects["clusters"][0][1]["versions"] = [{"groupVersion": "hunter2"}]
    path = "/apis/example.org/v1/clusters"
    node = Machine(tmp_path, shell)
    node.answers({f"GET {path}": [(200, site.table(f"{path}?includeObject=Object"))]})
    args = {"do": "states", "confs": tmp_path / "admin.conf", "paths": path}
    text = "\n".join(node.run("pod_reads.sh", 'kr_as() { curl "$4"; }', **args).rest)
    assert "hunter2" not in text
    assert "123456" not in text
    (state,) = states_of(read_lists(text)[0])
    assert (state.full_name, state.wanted, state.readiness.since) == ("db/pg", None, NOW - BOOT + 60)


def without_plural(site, kind):
    """Let the resource be called like its kind, as Redis and MongoDBCommunity are."""
    site.objects[kind] = site.objects.pop(f"{kind}s")
    site.objects["customresourcedefinitions"].clear()
    site.add("customresourcedefinitions", f"{kind}.example.org")
    site.failing, site.failure = f"/{kind}s?", 404
    return site


def test_a_kind_without_a_plural_can_be_required():
    site = Site().custom("Mongo", "db/docs", {}, None, conditions=READY)
    site.workload("StatefulSet", "db/docs-rs", {}, owner="Mongo/docs")
    assert found(without_plural(site, "mongo"), "mongo/db/docs") == []


def test_a_kind_without_a_plural_is_down_without_any_pod():
    (summary,) = found(without_plural(database(rebooted(), SINCE_THE_BOOT), "cluster"))
    assert summary.startswith("Cluster db/pg has 0 of 2 ready pods")


@pytest.mark.parametrize("typed", ["clsuter/db/pg", "db/cluster/pg"])
def test_an_acceptance_with_another_kind_says_why_it_does_not_apply(typed):
    entry = {"code": "workload.down", "hosts": ["all"], "reason": "known", "until": "", "workloads": [typed]}
    (finding,) = diagnosed(read(database(rebooted(), SINCE_THE_BOOT), accept=[entry])).findings
    assert f"kuberevive_accept does not apply: it has {typed}, and this is cluster/db/pg" in finding.evidence
