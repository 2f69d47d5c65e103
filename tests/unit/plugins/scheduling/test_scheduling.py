"""Cordons, taints, pressure, pods without a node, and what the controllers cannot create or delete."""

from __future__ import annotations

import gzip
import json
import subprocess
from dataclasses import replace
from datetime import timedelta

import pytest
from builders.captured import FIXTURES, captured, changed
from builders.sh_files import sh_text

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.scheduling.closed_nodes import wrongly_closed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.webhooks import denied
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.reclaimable import Candidate
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import NodeCondition, Pods
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac import AggregatedApi
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.scheduling.scheduling import (
    DoomedNamespace,
    PendingPod,
    Placement,
    Taint,
    doomed,
    pending,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.object_undo import ObjectChange
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.proving import failing_hosts

ROLE = Taint("node-role.kubernetes.io/control-plane", "NoSchedule")
GPU, STRAY = Taint("gpu", "NoSchedule"), Taint("upgrade", "NoSchedule", "yes")
SYSTEM = Taint("CriticalAddonsOnly", "NoSchedule")


def pods(*taints, tolerated=(), others=2, **more):
    return Pods(is_listed=True, others=others, placement=Placement(taints, "2026-01-02T03:04:05Z", tolerated, **more))


def cluster_with(cordoned="", rbac=None, **hosts):
    """Return a cluster whose masters are reserved, and whose leaders have led for a day."""
    cluster = captured("current", "healthy")
    for node in cluster.nodes:
        own = hosts.get(node.name, pods(ROLE) if node.is_master else pods())
        cluster = changed(cluster, node.name, "kubelet", needs=replace(node.kubelet.needs, pods=own))
        if node.is_master:
            nodes = tuple(replace(n, is_cordoned=n.name in cordoned) for n in node.controllers.nodes)
            leases = tuple(replace(each, acquired=ago(86400)) for each in node.controllers.leases)
            cluster = changed(cluster, node.name, "controllers", nodes=nodes, leases=leases)
    return changed(cluster, "m1", "rbac", **rbac or {})


def ago(seconds):
    return captured("current", "healthy").now - timedelta(seconds=seconds)


def found(cluster):
    return [(each.code, each.severity) for each in diagnosed(cluster).findings]


@pytest.mark.parametrize(
    ("cordoned", "hosts", "closed"),
    [
        pytest.param("m1 m2 m3 w1", {}, "m1 m2 m3 w1", id="all cordoned"),
        pytest.param("w1", {}, "w1", id="the only worker"),
        pytest.param("", {"w1": pods(STRAY)}, "w1", id="tainted, and no pod is Pending yet"),
        pytest.param("", {"w1": pods(ROLE, tolerated=None)}, "w1", id="a worker with the taint of a master"),
        pytest.param("", {"w1": pods(STRAY), "m3": pods(GPU, tolerated=("gpu",))}, "w1", id="only a pool is left"),
        pytest.param("", {"w1": pods(SYSTEM)}, "w1", id="only a pool for add-ons"),
        pytest.param("", {"w1": pods(SYSTEM), "m3": pods(GPU, tolerated=("gpu",))}, "", id="and one for applications"),
        pytest.param("w1", {"m3": pods()}, "", id="maintenance"),
        pytest.param("m1", {"w1": pods(GPU, tolerated=("gpu",))}, "", id="a pool, and a master in maintenance"),
        pytest.param("", {"w1": pods(STRAY, others=0), "m3": pods(GPU, tolerated=("gpu",))}, "", id="an idle pool"),
        pytest.param("", {"w1": pods(Taint("a", "PreferNoSchedule"))}, "", id="a preference"),
        pytest.param("", {"w1": pods(Taint("node.kubernetes.io/not-ready", "NoExecute"))}, "", id="just got Ready"),
        pytest.param("", {"w1": pods(GPU, tolerated=None)}, "", id="unread tolerations"),
        pytest.param("w1", {"m3": Pods()}, "", id="unread taints"),
    ],
)
def test_which_nodes_are_wrongly_closed(cordoned, hosts, closed):
    assert [each.name for each in wrongly_closed(cluster_with(cordoned, **hosts))] == closed.split()


def test_a_control_plane_that_is_cordoned_by_design_is_not_blamed_for_its_workers():
    down = pods(Taint("node.kubernetes.io/network-unavailable", "NoSchedule"))
    assert wrongly_closed(cluster_with("m1 m2 m3", m1=pods(), m2=pods(), m3=pods(), w1=down)) == ()


def test_only_the_node_with_consent_is_opened():
    cluster = cluster_with("m1 w1", w1=pods(STRAY))
    asked = diagnosed(cluster)
    assert asked.critical[0].summary.endswith("w1 is tainted with upgrade=yes:NoSchedule")
    assert "since 2026-01-02 03:04" in asked.critical[0].evidence[-1]
    assert (asked.steps, asked.refusals[0].consent) == ((), "object.change=node/w1 object.change=node/m1")
    (step,) = diagnosed(replace(cluster, allow=frozenset({"object.change=node/w1"}))).steps
    taints = '- spec.taints: [{"key": "upgrade", "value": "yes", "effect": "NoSchedule"}]'
    assert [each["diff"] for each in step.args["requests"]] == [["node/w1", "- spec.unschedulable: true", taints]]


def test_a_trial_reads_the_taints_of_a_closed_worker_again():
    assert failing_hosts(cluster_with(w1=pods(STRAY))) == ["w1"]


@pytest.mark.parametrize(("key", "is_untouched"), [("node.kubernetes.io/unschedulable", True), ("gpu", False)])
def test_the_taint_that_follows_a_cordon_does_not_prevent_the_undo(key, is_untouched):
    node = {"kind": "Node", "metadata": {"uid": "1"}, "spec": {}}
    now, __, written = ObjectChange(node, {**node, "spec": {"taints": [{"key": key}]}}, node).fingerprints
    assert (now == written) is is_untouched


def test_the_taint_of_a_controller_is_reported_and_stays():
    (finding,) = diagnosed(cluster_with(w1=pods(Taint("node.cilium.io/agent-not-ready", "NoExecute")))).critical
    assert (finding.code, finding.repair) == ("node.none_schedulable", "")


@pytest.mark.parametrize(("reason", "repair"), [("ServiceNotFound", "object_change"), ("MissingEndpoints", "")])
def test_only_an_apiservice_without_its_service_is_deleted(reason, repair):
    cluster = cluster_with(rbac={"aggregated": (AggregatedApi("v1.a.io", "a/b", f"False ({reason})"),)})
    assert [each.repair for each in diagnosed(cluster).findings] == [repair]


def pressed(free, **hosts):
    """Return a cluster whose worker has DiskPressure, and had a log of 60 % of its disk."""
    disk = captured("current", "healthy").node("w1").host.disks[0]
    log = Candidate(int(disk.size * 0.6), disk.mount, "/var/log/fluentd.log")
    own = pods(Taint("node.kubernetes.io/disk-pressure", "NoSchedule"), overgrown=(log,))
    cluster = cluster_with(w1=replace(own, conditions=(NodeCondition("DiskPressure", "", "m"),)), **hosts)
    return changed(cluster, "w1", "host", disks=(replace(disk, free=int(disk.size * free)),))


def test_the_log_is_the_cause_although_deleted_images_have_made_room():
    result = diagnosed(pressed(0.17))
    assert [each.code for each in result.critical] == ["host.disk_full", "node.takes_no_pods"]
    assert "/var/log/fluentd.log" in result.critical[0].summary
    assert (result.refusals[0].kind, result.refusals[0].consent) == ("disk_space", "host.delete_files")


def test_pressure_that_lingers_counts_only_if_no_other_node_takes_pods():
    assert found(pressed(0.7)) == [("node.pressure_lingers", "critical")]
    assert [each.id for each in diagnosed(pressed(0.7)).steps] == ["kubelet_relist@w1"]
    assert found(pressed(0.7, m3=pods())) == []
    assert found(pressed(0.7, cordoned="w1")) == [("node.none_schedulable", "critical")]


@pytest.mark.parametrize(
    ("names", "message", "age", "severity"),
    [
        ("a/web-1 b/db-0", "1 Insufficient cpu", 90, "warning"),
        ("a/web-1 b/web-2", "1 Insufficient cpu", 90, ""),
        ("a/web-1 b/db-0", "pod has unbound immediate PersistentVolumeClaims", 90, ""),
        ("a/web-1 b/db-0", "", 90, "critical"),
        ("a/web-1", "", 90, ""),
        ("a/web-1 b/db-0", "", 5, ""),
    ],
)
def test_whose_fault_pending_pods_are(names, message, age, severity):
    reason = "Unschedulable" if message else ""
    waiting = tuple(PendingPod(name, "", ago(age), "default-scheduler", reason, message) for name in names.split())
    assert found(cluster_with(rbac={"pending": waiting})) == [("node.pods_pending", severity)] * bool(severity)


@pytest.mark.parametrize(
    ("kind", "count"), [("NamespaceDeletionContentFailure", 1), ("NamespaceFinalizersRemaining", 0)]
)
def test_whose_fault_a_terminating_namespace_is(kind, count):
    cluster = cluster_with(rbac={"doomed": (DoomedNamespace("old", ago(900), kind, "why"),)})
    assert found(cluster) == [("controllers.cleanup_stuck", "warning")] * count


def test_a_denial_is_named_by_its_rule_while_pods_are_lacking():
    said = 'admission webhook "a.io" denied the request: hunter2'
    events = [{"involvedObject": {"kind": "DaemonSet", "name": "x"}, "message": said}]
    assert denied(events, {"DaemonSet/x": (2, 2)}) == {}
    (finding,) = diagnosed(cluster_with(rbac={"denied": denied(events, {"DaemonSet/x": (2, 0)})})).findings
    assert finding.code == "controllers.pods_denied"
    assert finding.evidence == ('DaemonSet/x: admission webhook "a.io" denied the request',)


def test_recorded_objects_are_reduced_on_the_node(shell):
    lists = json.loads(gzip.decompress((FIXTURES.parent / "pods" / "scheduling.json.gz").read_bytes()))["cordoned"]
    evicted = '"phase":"Failed","message":"The node was low on resource: memory. Threshold","reason":"Evicted"'
    lists["tenant"] = [
        row.replace('"tolerations":[', '"tolerations":[{"key":"gpu"},').replace('"phase":"Pending"', evicted)
        for row in lists["unbound"]
    ]
    text = "".join(f"{row}\n" for rows in lists.values() for row in (*rows, "@code=200"))
    script = f"{sh_text('rows.sh')}\nkr_rows {' '.join(lists)}"
    ran = subprocess.run([*shell, "-c", script], input=text, capture_output=True, text=True, check=True)
    lines = ran.stdout.splitlines()
    assert [each.reason for each in pending(lines)] == ["Unschedulable"] * 4
    assert [(each.name, each.kind) for each in doomed(lines)] == [("old", "NamespaceDeletionDiscoveryFailure")]
    assert [len(json.loads(line.split()[1])) for line in lines if line.startswith("taints ")] == [2, 3]
    tenants = sorted(line for line in lines if line.startswith(("evicted", "tolerates")))
    assert tenants == ["evicted 4 The node was low on resource: memory", "tolerates gpu"]
