"""A healthy cluster in which one program keeps logging an error."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from functools import cache

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.addons.addon_facts import (
    AddonFacts,
    LastWords,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import Workload
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import Pods, WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.logs import Line
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import with_repairs
from builders.captured import captured, changed
from builders.diagnosed import diagnose

__all__ = ["addon_logs", "dns_logs", "logs", "outcome", "settled", "with_node"]

_DEPLOYMENTS = "/apis/apps/v1/namespaces/kube-system/deployments"


def with_node(cluster, host, **fields):
    """The same cluster, with these fields of that node."""
    return replace(cluster, nodes=tuple(replace(n, **fields) if n.name == host else n for n in cluster.nodes))


@cache
def settled():
    """The API servers have run for an hour."""
    cluster = captured("current", "healthy")
    for each in cluster.masters:
        cluster = changed(cluster, each.name, "apiserver", started=each.apiserver.now - 3600)
    return cluster


def logs(cluster, message, times=2, silent_for=0, **facts):
    """The API server of m1 has logged the message in that many seconds."""
    tail = tuple(f"E0104 19:24:0{second}.1 1 any.go:1] {message}" for second in range(times))
    written = cluster.node("m1").apiserver.now - silent_for
    return changed(cluster, "m1", "apiserver", log_tail=tail, log_written=written, **facts)


def addon_logs(cluster, pod, *messages):
    """This pod on w1 has logged each message twice."""
    lines = tuple(Line(cluster.now - timedelta(seconds=age), text) for age in (40, 10) for text in messages)
    return with_node(cluster, "w1", addons=AddonFacts(words=(LastWords(pod, "c", lines),)))


def dns_logs(*messages, account="coredns"):
    """No pod of CoreDNS is ready, and the one on w1 has logged each message twice."""
    cluster, name = settled(), "kube-system/coredns-5d-abcde"
    for each in cluster.masters:
        workloads = (Workload("Deployment", "coredns", 0, 2), Workload("DaemonSet", "kube-proxy", 4, 4))
        cluster = changed(cluster, each.name, "controllers", workloads=workloads)
    pods = Pods(is_listed=True, waiting=(WaitingPod(name, "Running", 600, "ReplicaSet/coredns-5d"),))
    needs = replace(cluster.node("w1").kubelet.needs, pods=pods)
    cluster = changed(cluster, "w1", "kubelet", active_for=900, needs=needs)
    template = {"metadata": {"labels": {}}, "spec": {"containers": [{"name": "c"}], "serviceAccountName": account}}
    deployment = {
        "metadata": {"name": "coredns", "namespace": "kube-system", "uid": "1"},
        "spec": {"replicas": 2, "template": template},
    }
    objects = dict.fromkeys((_DEPLOYMENTS, f"{_DEPLOYMENTS}/coredns"), (deployment,))
    objects["/api/v1/namespaces/kube-system/pods/coredns-5d-abcde"] = ({"status": {"podIP": "10.244.3.2"}},)
    cluster = with_node(cluster, "m1", addons=AddonFacts(objects=objects))
    return addon_logs(cluster, name, *messages)


def outcome(cluster, *allow):
    """The findings by their ids, the steps and the refusals."""
    cluster = replace(cluster, allow=frozenset(allow))
    findings, outcomes = diagnose(cluster)
    assert not [each.why for each in outcomes if "itself failed" in each.why]
    findings = with_repairs(cluster, findings)
    return {each.id: each for each in findings}, *plan(cluster, findings)
