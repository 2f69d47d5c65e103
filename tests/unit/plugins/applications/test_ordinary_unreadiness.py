"""What is unready in the ordinary life of a site must not decide the exit code, or be put down to the wrong cause."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.applications import DAY, HOUR, Site, crash_loop, crashing, quiet_cluster, waiting
from builders.captured import changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads.pod_logs import unread_pods
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.down_before import down_before
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.webhooks import Webhook
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import NodeCondition
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import end
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

NOT_READY = [("Unhealthy", "Readiness probe failed: connection refused", 3)]
NOT_STARTED = [("Unhealthy", "Startup probe failed: connection refused", 3)]
ATTACHED_ELSEWHERE = [("FailedAttachVolume", "Multi-Attach error for volume pv1", 3)]
EVICTED = {"status": "Evicted", "phase": "Failed", "unready": 30, "state": {"reason": "Evicted", "message": "memory"}}


def web(*pods, **more):
    return Site().workload("Deployment", "orders/web", *pods, wanted=1, **more)


def severities(site):
    return [finding.severity for finding in diagnosed(site.read()).findings]


def creating(age, **more):
    return waiting("ContainerCreating", age) | {"created": age, **more}


def unscheduled(age, message="0/4 nodes are available: 4 Insufficient cpu."):
    pod = {"node": "", "status": "Pending", "phase": "Pending", "unready": age, "created": age}
    return pod | {"state": {"reason": "Unschedulable", "message": message}}


ON_THEIR_WAY = {
    "its volume moves": lambda age: web(creating(age, events=ATTACHED_ELSEWHERE)),
    "it waits for the room of its predecessor": lambda age: web(unscheduled(age)),
    "it replaces an evicted pod": lambda age: web(EVICTED, creating(age)),
}


@pytest.mark.parametrize("build", ON_THEIR_WAY.values(), ids=ON_THEIR_WAY)
def test_a_new_pod_that_has_not_started_is_only_critical_after_five_minutes(build):
    assert severities(build(100)) == ["warning"]
    assert severities(build(400)) == ["critical"]


def test_a_new_pod_that_cannot_pull_its_image_is_critical_at_once():
    assert severities(web(waiting("ImagePullBackOff", 30, "not found") | {"created": 30})) == ["critical"]


@pytest.mark.parametrize(("events", "severity"), [(NOT_STARTED, "warning"), (NOT_READY, "critical")])
def test_a_slow_start_has_the_time_that_its_startup_probe_allows(events, severity):
    assert severities(web({"unready": 900, "created": 900, "events": events})) == [severity]


@pytest.mark.parametrize(("code", "severity"), [(0, "warning"), (1, "critical")])
def test_a_bare_pod_whose_sleep_has_ended_is_no_outage(code, severity):
    pod = crashing([2 * HOUR + 5, HOUR + 5], runs=HOUR, code=code, reason="Error" if code else "Completed")
    assert severities(Site().pod("default/debug", created=2 * HOUR + 6, **pod)) == [severity]


@pytest.mark.parametrize(
    ("message", "is_blamed"),
    [("1 Insufficient cpu.", False), ("1 node(s) had untolerated taint {node.kubernetes.io/memory-pressure: }", True)],
)
def test_memory_pressure_is_only_blamed_for_a_pod_that_it_keeps_out(message, is_blamed):
    cluster = quiet_cluster()
    needs = cluster.node("w1").kubelet.needs
    pods = replace(needs.pods, conditions=(NodeCondition("MemoryPressure", "", ""),), others=3)
    cluster = changed(cluster, "w1", "kubelet", needs=replace(needs, pods=pods))
    site = Site()
    site.add("persistentvolumeclaims", "orders/db-2", spec={"volumeName": "pv1"}, status={"phase": "Bound"})
    affinity = {"required": {"nodeSelectorTerms": [{"matchExpressions": [{"values": ["w1"]}]}]}}
    site.add("persistentvolumes", "pv1", spec={"local": {"path": "/srv/db"}, "nodeAffinity": affinity})
    pod = unscheduled(80, message) | {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "db-2"}}]}
    findings = diagnosed(site.workload("StatefulSet", "orders/db", {}, pod).read(cluster)).findings
    assert any(finding.code == "workload.node_at_fault" for finding in findings) is is_blamed


@pytest.mark.parametrize(("peers", "state"), [([{}], "workload_down"), ([], "broken")])
def test_an_old_failure_does_not_fail_a_renewal_during_which_another_pod_starts(peers, state):
    site = web({"unready": DAY, "events": NOT_READY})
    site.workload("Deployment", "shop/front", *peers, {"unready": 20, "events": NOT_READY})
    cluster = site.read()
    diagnosis = diagnosed(cluster)
    before = down_before(diagnosis, cluster, {"deployment/orders/web": 0})
    assert end(replace(diagnosis, down_before=before), 0)[0] == state


def test_the_log_of_a_workload_that_has_never_worked_stays_on_its_node():
    site = web(crashing(crash_loop(HOUR - 2)), changed=HOUR, created=HOUR)
    site.words.clear()
    cluster = site.read()
    findings = diagnosed(cluster).findings
    assert [finding.severity for finding in findings] == ["warning"]
    assert unread_pods(cluster, findings) == []


@pytest.mark.parametrize("age", [100, 90 * DAY])
def test_a_workload_whose_pods_a_dead_webhook_rejects_stands_below_it(age):
    cluster = quiet_cluster()
    hook = Webhook("validatingwebhookconfigurations/a", 0, "a.example", True, "policy/hook", ("pods",), False, False)
    for master in cluster.masters:
        cluster = changed(cluster, master.name, "rbac", webhooks=(hook,))
    refused = 'Internal error occurred: failed calling webhook "a.example": no endpoints available for service "hook"'
    site = web(changed=age, created=age, unavailable=100, refused=refused)
    (down,) = (finding for finding in diagnosed(site.read(cluster)).findings if finding.code == "workload.down")
    assert down.cause.startswith("apiserver.webhook_unavailable@")
