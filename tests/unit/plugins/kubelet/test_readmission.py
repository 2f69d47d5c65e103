"""The running pods that a starting kubelet rejects, from the API's JSON through the node's script to the verdict."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from builders.admitting import NOTEBOOK, admission_of
from builders.captured import captured
from builders.next_boot import lab, with_text
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.readmission import rejected_pods
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.admission import (
    Admission,
    LocalPod,
    parse_node,
    parse_objects,
)

NODE = {
    "metadata": {"name": "w1", "labels": {"cores": "8", "edge": "", "example.org/pool": "ssd"}},
    "spec": {"taints": [{"key": "soft", "effect": "NoSchedule"}]},
    "status": {"allocatable": {"cpu": "2", "example.org/gpu": "0", "memory": "1Gi", "pods": "110"}},
}
TAINTED = {**NODE, "spec": {"taints": [{"key": "team", "value": "a", "effect": "NoExecute"}]}}


def pod(name="notebook", phase="Running", metadata=None, **spec):
    own = {"name": name, "namespace": "lab", "uid": f"uid-{name}", "creationTimestamp": "2027-01-02T00:00:00Z"}
    containers = [{"name": "main", "env": [{"name": "PASSWORD", "value": "hunter2"}]}]
    return {"metadata": own | (metadata or {}), "spec": {"containers": containers, **spec}, "status": {"phase": phase}}


def needs(key, operator, *values):
    return {"key": key, "operator": operator, "values": list(values)}


def affine(*terms):
    required = {"nodeSelectorTerms": [term if isinstance(term, dict) else {"matchExpressions": term} for term in terms]}
    return pod(affinity={"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": required}})


def asking(name="main", restarts=None, **requests):
    return {"name": name, "resources": {"requests": requests}, "restartPolicy": restarts}


def listed(tmp_path, shell, node, pods, code=200):
    def table(*objects):
        return json.dumps({"kind": "Table", "rows": [{"object": one} for one in objects]}, separators=(",", ":"))

    machine = Machine(tmp_path, shell)
    machine.answers({"GET /api/v1/pods": [(code, table(*pods))]})
    machine.answers({"GET /api/v1/nodes/w1": [(200, table(node))]} if node else {})
    answer = machine.run("admission_objects.sh", node="w1")
    assert answer.done
    assert "hunter2" not in "".join(answer.rest)
    return parse_objects("w1", answer.rest)


def rejections(objects):
    cluster = captured("current", "healthy")
    admission = Admission(pods=tuple(LocalPod(bound.uid, bound.name, is_running=True) for bound in objects.pods))
    return {found.pod.name: found.why for found in rejected_pods(cluster.node("w1"), cluster, admission, objects)}


@pytest.mark.parametrize(
    ("node", "given", "why"),
    [
        (NODE, pod(nodeSelector={"example.org/pool": "fast"}), "example.org/pool=fast"),
        (NODE, pod(nodeSelector={"edge": "", "gone": ""}), "gone="),
        (NODE, affine([needs("example.org/pool", "In", "fast", "slow")]), "affinity for example.org/pool"),
        (NODE, affine([needs("example.org/pool", "NotIn", "ssd")]), "affinity"),
        (NODE, affine([needs("edge", "Exists"), needs("gone", "Exists")]), "affinity for gone"),
        (NODE, affine([needs("edge", "DoesNotExist")]), "affinity"),
        (NODE, affine([needs("cores", "Gt", "8")], [needs("edge", "Lt", "1")]), "affinity"),
        (NODE, affine({"matchFields": [needs("metadata.name", "In", "w2")]}), "metadata.name"),
        (NODE, pod(metadata={"labels": {"kubernetes.io/os": "windows"}}), "windows"),
        (NODE, pod(containers=[asking(cpu="1500m"), asking("b", cpu="0.6")]), "allocatable cpu"),
        (NODE, pod(initContainers=[asking(memory="2G")]), "allocatable memory"),
        (NODE, pod(containers=[asking(cpu="2")], initContainers=[asking(restarts="Always", cpu="1m")]), "cpu"),
        (TAINTED, pod(), "team=a:NoExecute"),
        (TAINTED, pod(tolerations=[{"key": "team", "value": "b"}, {"key": "other", "operator": "Exists"}]), "taint"),
        (TAINTED, pod(tolerations=[{"operator": "Exists", "effect": "NoSchedule"}]), "taint"),
        (None, pod(nodeSelector={"example.org/pool": "ssd"}), "example.org/pool=ssd"),
    ],
)
def test_a_pod_that_does_not_fit_any_more_is_rejected(tmp_path, shell, node, given, why):
    assert why in rejections(listed(tmp_path, shell, node, [given]))["lab/notebook"]


@pytest.mark.parametrize(
    ("node", "given"),
    [
        (NODE, pod()),
        (NODE, pod(nodeSelector={"edge": "", "example.org/pool": "ssd"})),
        (NODE, affine([needs("gone", "Exists")], [needs("cores", "Gt", "4"), needs("gone", "NotIn", "a")])),
        (NODE, affine([needs("edge", "In", "")])),
        (NODE, affine({"matchFields": [needs("metadata.name", "In", "w1")]})),
        (NODE, pod(containers=[asking(cpu="2", **{"example.org/gpu": "1"})], initContainers=[asking(cpu="2")])),
        (NODE, pod(phase="Succeeded", nodeSelector={"gone": "a"})),
        (NODE, pod(metadata={"deletionTimestamp": "2027-01-03T00:00:00Z"}, nodeSelector={"gone": "a"})),
        (TAINTED, pod(tolerations=[{"key": "x", "operator": "Exists", "effect": "NoExecute"}, {"operator": "Exists"}])),
        (TAINTED, pod(tolerations=[{"key": "team", "value": "a", "effect": "NoExecute", "tolerationSeconds": 5}])),
        (TAINTED, pod(metadata={"ownerReferences": [{"kind": "Node", "name": "w1", "controller": True}]})),
    ],
)
def test_a_pod_that_fits_or_ends_anyway_is_not_named(tmp_path, shell, node, given):
    objects = listed(tmp_path, shell, node, [given])
    assert len(objects.pods) == 1
    assert rejections(objects) == {}


def test_the_younger_pod_loses_if_the_node_has_shrunk(tmp_path, shell):
    young = pod("young", containers=[asking(memory="600Mi")])
    old = pod("old", metadata={"creationTimestamp": "2026-01-01T00:00:00Z"}, containers=[asking(memory="600Mi")])
    assert list(rejections(listed(tmp_path, shell, NODE, [young, old]))) == ["lab/young"]


def test_a_list_that_fails_is_not_an_empty_one(tmp_path, shell):
    assert "HTTP 403" in listed(tmp_path, shell, NODE, [], code=403)


def test_a_sysctl_that_the_changed_configuration_does_not_allow_is_rejected():
    cluster = with_text(lab(), "/var/lib/kubelet/config.yaml", "", "allowedUnsafeSysctls: [net.core.*]")
    tuned = replace(NOTEBOOK, selector={}, sysctls=("net.core.somaxconn", "net.ipv4.tcp_syncookies", "kernel.msgmax"))
    node = cluster.node("w1")
    admission = replace(admission_of(tuned), boot=node.boot)
    (found,) = rejected_pods(node, cluster, admission, admission.objects)
    assert "kernel.msgmax" in found.why


def test_the_node_tells_its_empty_dirs_and_the_units_that_restart_its_kubelet(tmp_path, shell):
    (tmp_path / "pods/1-a/volumes/kubernetes.io~empty-dir/work").mkdir(parents=True)
    (tmp_path / "pods/2-b/volumes").mkdir(parents=True)
    machine = Machine(tmp_path, shell)
    machine.program("systemctl", "printf 'Requires=containerd.service system.slice\\nPartOf=\\n'")
    admission = parse_node(machine.run("pods_running.sh admission_node.sh", root=tmp_path, socket="").rest)
    assert {local.uid for local in admission.pods if local.has_empty_dir} == {"1-a"}
    assert "containerd" in admission.stops_with
