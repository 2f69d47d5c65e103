"""Workloads without a ready pod and CronJobs that fail, with no outage near."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.applications import DAY, HOUR, NOW, Site, booted, crash_loop, crashing, ended, quiet_cluster, waiting
from builders.captured import changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads.pod_logs import unread_pods
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.down_before import down_before
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.webhooks import Webhook
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import NodeCondition, StartError
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import end, verdict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.applications_wait import ApplicationsWait
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node

NO_PASSWORD = 'ERROR: database: pq: password authentication failed for user "app"'
PROBE_FAILS = [("Unhealthy", "Readiness probe failed: HTTP probe failed with statuscode: 503", 3)]
DENIED = "pg_dump: error: could not open output file: Permission denied"


def unready(since, **more):
    return {"unready": since, "events": PROBE_FAILS, "log": [NO_PASSWORD], **more}


def screen(cluster):
    return " ".join(as_text(diagnosed(cluster), cluster, show="diagnosis", columns=500).split())


def web(*pods, kind="Deployment", **more):
    return Site().workload(kind, "orders/web", *pods, **more)


def crashes(starts, **more):
    return crashing(starts) | {"log": [NO_PASSWORD], **more}


HAS_WORKED = {
    "its pods run and are unready": lambda: web(unready(40), unready(20, node="m1"), unavailable=40),
    "it was created minutes ago": lambda: web(unready(40), changed=200, created=200),
    "its new template worked at first": lambda: web(unready(40), changed=200),
    "it crashes": lambda: web(crashes([DAY, *crash_loop(100)]), kind="StatefulSet"),
    "its pods were replaced": lambda: web(crashes(crash_loop(38), created=40), kind="DaemonSet"),
    "it was restarted": lambda: web(unready(100, created=100), restarted=100),
    "an operator owns it": lambda: Site().pod("orders/web-1", owner="Cluster/web", **unready(40)),
}


@pytest.mark.parametrize("build", HAS_WORKED.values(), ids=HAS_WORKED)
def test_a_workload_that_has_lost_all_ready_pods_is_critical_with_its_line(build):
    cluster = build().read()
    (finding,) = diagnosed(cluster).findings
    assert (finding.code, finding.severity) == ("workload.down", "critical")
    assert finding.summary.endswith(f"ready pods: {NO_PASSWORD}")
    assert end(diagnosed(cluster), 0)[0] == "broken"


def test_the_report_names_all_nodes_and_does_not_deny_the_error():
    said = screen(web(unready(40), unready(20, node="m1")).read())
    assert "orders/web is down. The cluster is not healthy." in said
    assert "runs, but is not ready on m1, w1" in said
    assert "nothing shows whose fault" not in said


NEW = {
    "a new template": lambda: web(crashes(crash_loop(HOUR - 2)), changed=HOUR),
    "a new workload": lambda: web(unready(HOUR), changed=HOUR, created=HOUR),
    "it was never available": lambda: web(unready(HOUR, created=HOUR), changed=DAY, created=DAY, unavailable=DAY),
}


@pytest.mark.parametrize("build", NEW.values(), ids=NEW)
def test_a_workload_that_has_never_worked_is_a_warning_with_its_line(build):
    site = build()
    (finding,) = diagnosed(site.read()).findings
    assert (finding.code, finding.severity) == ("workload.down", "warning")
    assert finding.summary.endswith(NO_PASSWORD)


@pytest.mark.parametrize("build", [NEW["a new template"], NEW["it was never available"]])
def test_the_log_is_read_for_a_warning_unless_the_first_pod_of_all_has_failed(build):
    site = build()
    site.words.clear()
    cluster = site.read()
    assert [pod.name for pod in unread_pods(cluster, diagnosed(cluster).findings)] == ["orders/web-0"]


def test_a_pod_that_has_just_been_created_is_no_finding_and_no_bare_healthy():
    cluster = web(waiting("ContainerCreating", 5) | {"created": 5}).read()
    assert diagnosed(cluster).findings == ()
    assert "orders/web is down. The cluster itself works." in screen(cluster)
    assert "healthy" not in verdict(diagnosed(cluster), cluster)


def test_it_can_be_accepted():
    entry = {"code": "workload.down", "hosts": ["all"], "reason": "known", "until": "", "workloads": ["orders/web"]}
    assert end(diagnosed(web(unready(40)).read(accept=[entry])), 0) == ("healthy", "")


@pytest.mark.parametrize(("since", "state"), [(DAY, "workload_down"), (40, "broken")])
def test_an_old_failure_does_not_fail_a_renewal_that_could_not_read_the_workloads_before(since, state):
    cluster = web(unready(since)).read()
    diagnosis = diagnosed(cluster)
    assert end(replace(diagnosis, down_before=down_before(diagnosis, cluster, {})), 0)[0] == state


@pytest.mark.parametrize("repaired", [0, NOW - 40])
def test_a_recovery_does_not_wait_long_for_it(repaired):
    cluster = web(unready(40, created=100)).read()
    assert ApplicationsWait(NOW - 31, 240, repaired).reason(diagnosed(cluster), cluster) == ""


def test_a_recovery_does_not_wait_for_what_was_down_before_the_boot():
    site = web(unready(DAY, starts=[2 * DAY, 50]))
    site.boots["w1"] = [booted(60)]
    cluster = site.read()
    assert diagnosed(cluster).critical
    assert ApplicationsWait(NOW, 240, NOW).reason(diagnosed(cluster), cluster) == ""


def test_a_missing_file_points_to_the_secret():
    line = "error: open /etc/keys/gossip: no such file or directory"
    volumes = [{"name": "keys", "secret": {"secretName": "members"}}]
    (finding,) = diagnosed(web(crashes([DAY, *crash_loop(100)], log=[line], volumes=volumes)).read()).findings
    assert "orders/web-0: the file may be a key that the Secret orders/members lacks" in finding.evidence


@pytest.mark.parametrize("why", ["connect: no route to host", "i/o timeout", "connect: connection refused"])
def test_a_pull_that_fails_after_a_boot_is_no_crash_and_explains_the_webhook(why):
    error = f'failed to pull and unpack image "r.example/web:1": dial tcp 192.0.2.9:5000: {why}'
    cluster = quiet_cluster()
    needs = cluster.node("w1").kubelet.needs
    pods = replace(needs.pods, errors=(StartError("orders/web-0", "image", error, 6, 200, 60),))
    cluster = changed(cluster, "w1", "kubelet", needs=replace(needs, pods=pods))
    hook = Webhook(
        "validatingwebhookconfigurations/a", 0, "a.example", True, "orders/hook", ("as.example",), False, False
    )
    for master in cluster.masters:
        cluster = changed(cluster, master.name, "rbac", webhooks=(hook,))
    site = web(waiting("CrashLoopBackOff", 240, starts=[DAY]))
    site.add("services", "orders/hook", ["ClusterIP", "10.96.7.7", "<none>", "443/TCP", "9d", "app=web"])
    site.boots["w1"] = [booted(260)]
    down, webhook = diagnosed(site.read(cluster)).findings
    assert (down.summary.endswith(why), down.settling, webhook.cause_object) == (True, False, down.object)
    assert "cannot pull its image on w1" in down.evidence[0]


def without_volume(message="", created=80):
    site = Site()
    about = {"uid": "3864-19c5"}
    site.add("persistentvolumeclaims", "orders/db-2", metadata=about, spec={}, status={"phase": "Pending"})
    pod = {"node": "", "status": "Pending", "phase": "Pending", "unready": created, "created": created}
    pod["volumes"] = [{"name": "data", "persistentVolumeClaim": {"claimName": "db-2"}}]
    pod["state"] = {"reason": "Unschedulable", "message": message} if message else {}
    return site.workload("StatefulSet", "orders/db", {}, pod)


@pytest.mark.parametrize(
    ("message", "created", "is_named"),
    [
        ("", 80, True),
        ("pod has unbound immediate PersistentVolumeClaims", HOUR, True),
        ("3 Insufficient cpu", 80, False),
        ("", 20, False),
    ],
)
def test_a_replica_whose_claim_gets_no_volume_is_a_warning(message, created, is_named):
    findings = diagnosed(without_volume(message, created).read()).findings
    said = [(finding.severity, "its claim orders/db-2 has no volume" in finding.evidence[0]) for finding in findings]
    assert said == [("warning", True)] * is_named


def test_the_pod_that_is_to_make_the_volume_is_the_cause():
    helper = waiting("ImagePullBackOff", 80, 'Back-off pulling image "busybox:1.37"') | {"created": 80}
    cluster = without_volume().pod("storage/create-pvc-3864-19c5", policy="Never", **helper).read()
    cause, victim = diagnosed(cluster).findings
    assert cause.summary.endswith('"busybox:1.37"')
    assert (victim.object, victim.cause_object) == ("statefulset/orders/db", cause.object)
    assert "it has failed since it was created" in screen(cluster)


def with_replica_on(place):
    site = Site()
    site.add("persistentvolumeclaims", "orders/db-2", spec={"volumeName": "pv1"}, status={"phase": "Bound"})
    affinity = {"required": {"nodeSelectorTerms": [{"matchExpressions": [{"values": [place]}]}]}}
    site.add("persistentvolumes", "pv1", spec={"local": {"path": "/srv/db"}, "nodeAffinity": affinity})
    pod = {"node": "", "status": "Pending", "phase": "Pending", "unready": 80, "created": 80}
    pod["volumes"] = [{"name": "data", "persistentVolumeClaim": {"claimName": "db-2"}}]
    return site.workload("StatefulSet", "orders/db", {}, pod)


@pytest.mark.parametrize("pressure", ["DiskPressure", "MemoryPressure", "PIDPressure"])
def test_what_a_node_under_pressure_keeps_out_is_one_problem_of_that_node(pressure):
    cluster = quiet_cluster()
    needs = cluster.node("w1").kubelet.needs
    pods = replace(needs.pods, conditions=(NodeCondition(pressure, "", ""),))
    cluster = changed(cluster, "w1", "kubelet", needs=replace(needs, pods=pods))
    state = {"reason": "Evicted", "message": f"Pod was rejected: The node had condition: [{pressure}]."}
    evicted = {"status": "Evicted", "phase": "Failed", "unready": 60, "created": 60, "state": state}
    cluster = with_replica_on("w1").workload("DaemonSet", "net/speaker", {"node": "m1"}, evicted).read(cluster)
    found = [finding for finding in diagnosed(cluster).findings if finding.object]
    assert [(one.code, one.fault, pressure in one.summary) for one in found] == [
        ("workload.node_at_fault", "node/w1", True)
    ] * 2


@pytest.mark.parametrize(("place", "is_lost"), [("w2", True), ("w1", False), ("zone-a", False)])
def test_a_replica_whose_volume_is_on_a_deleted_node_stands_below_that_node(place, is_lost):
    cluster = quiet_cluster()
    for master in cluster.masters:
        cluster = changed(cluster, master.name, "controllers", nodes_listed=True)
    cluster = replace(cluster, nodes=(*cluster.nodes, Node("w2", ("workers",), reachable=False, why="no route")))
    findings = diagnosed(with_replica_on(place).read(cluster)).findings
    said = [(found.cause, "its volume /srv/db is on w2" in found.summary) for found in findings if found.object]
    assert said == [("host.unreachable@w2", True)] * is_lost


def dump(line, succeeded, schedule="* * * * *"):
    site = Site().workload("Deployment", "orders/web", {})
    site.add("persistentvolumeclaims", "orders/dumps", spec={"volumeName": "pv1"})
    site.add("persistentvolumes", "pv1", spec={"hostPath": {"path": "/srv/dumps"}})
    container = {"name": "app", "image": "own:1", "volumeMounts": [{"name": "dumps", "mountPath": "/dumps"}]}
    volumes = [{"name": "dumps", "persistentVolumeClaim": {"claimName": "dumps"}}]
    pod = ended(35, "Error", 1, began=38) | {"log": [line], "volumes": volumes, "spec": {"containers": [container]}}
    site.cron_job("orders/dump", schedule, scheduled=40, succeeded=succeeded)
    return site.job("orders/dump-9", pod, started=40, failed=30, owner="CronJob/dump").read()


REFUSED = "pg_dump: error: connection to server at db port 5432 failed: Connection refused"


@pytest.mark.parametrize(
    ("line", "succeeded", "schedule"),
    [(DENIED, 95, "* * * * *"), (DENIED, HOUR, "* * * * *"), (REFUSED, 155, "* * * * *"), (REFUSED, DAY, "0 3 * * *")],
)
def test_a_cron_job_that_fails_is_a_warning_with_its_line_and_its_volume(line, succeeded, schedule):
    cluster = dump(line, succeeded, schedule)
    (finding,) = diagnosed(cluster).findings
    assert (finding.severity, finding.summary) == ("warning", f"CronJob orders/dump fails: {line}")
    assert "its volume at /dumps is /srv/dumps on w1" in finding.evidence[0]
    assert "Every workload has its pods, but the last run of orders/dump has not succeeded." in screen(cluster)
    assert ApplicationsWait(NOW, 240, NOW).reason(diagnosed(cluster), cluster) == ""


def test_one_run_that_has_met_a_switchover_is_no_finding():
    assert diagnosed(dump(REFUSED, 95)).findings == ()
