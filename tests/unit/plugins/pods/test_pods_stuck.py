"""Nodes that are Ready and start no pod: why, in the words of the kubelet, and what each network plugin needs."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.pods import with_pods, without_sandbox

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import Workload
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods import pod_needs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import Pods, StartError, WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, facts_of


def with_needs(host: str, **needs: Any) -> Cluster:
    subject = captured("current", "healthy")
    kubelet = facts_of(subject.node(host), KubeletFacts)
    node = replace(subject.node(host), kubelet=replace(kubelet, needs=replace(kubelet.needs, **needs)))
    return replace(subject, nodes=tuple(node if n.name == host else n for n in subject.nodes))


@pytest.mark.parametrize(
    ("said", "advice"),
    [
        ('"cni0" already has an IP address different from 10.244.3.1/24', "ip link delete cni0"),
        ("open /run/flannel/subnet.env: no such file or directory", "check the Flannel pod"),
        ("error getting ClusterInformation: connection is unauthorized", "delete the calico-node pod"),
        ("no IP addresses available in range set", "shop/web-1: no sandbox in 3 attempts"),
    ],
)
def test_pods_that_hang_are_reported_with_what_helps(said: str, advice: str) -> None:
    (finding,) = diagnose(with_needs("w1", pods=without_sandbox(said)))[0]
    assert (finding.id, finding.severity) == ("kubelet.pods_stuck@w1", "critical")
    assert finding.summary == f"pods cannot start on w1: {said}"
    assert advice in finding.evidence[0]


@pytest.mark.parametrize(("ago", "cause"), [(60, "host.filesystem_corrupted@w1"), (86400, "")])
def test_a_file_system_that_keeps_failing_is_the_cause(ago: int, cause: str) -> None:
    subject = with_needs("w1", pods=without_sandbox("mkdir /var/lib/kubelet/pods/a: bad message"))
    disks = subject.node("w1").host.disks
    failing = replace(disks[0], errors=4048, last_error=int(subject.now.timestamp()) - ago)
    findings, _ = diagnose(changed(subject, "w1", "host", disks=(failing, *disks[1:])))
    assert [f.cause for f in findings if f.code == "kubelet.pods_stuck"] == [cause]


def test_the_error_of_a_pod_is_not_why_the_kubelet_does_not_answer() -> None:
    said = 'E1231 08:00:00 1 pod_workers.go:191] Error syncing pod a ("web_load"), skipping: CreateContainerConfigError'
    (finding, *_), _ = diagnose(changed(captured("current", "healthy"), "w1", "kubelet", healthz="", log_tail=(said,)))
    assert (finding.code, finding.summary) == ("kubelet.down", "the kubelet is not healthy")


def test_a_missing_pause_image_is_copied_to_a_worker_too() -> None:
    subject = with_needs("w1", pods=without_sandbox('failed to get sandbox image "registry.k8s.io/pause:3.9"'))
    findings, _ = diagnose(subject)
    assert [(f.id, f.cause) for f in findings] == [
        ("runtime.image_missing@w1", ""),
        ("kubelet.pods_stuck@w1", "runtime.image_missing@w1"),
    ]
    (step,), _ = plan(subject, findings)
    assert (step.kind, step.args["images"]) == ("image_copy", ["registry.k8s.io/pause:3.9"])


def test_a_node_that_uses_another_network_than_all_others_is_reported() -> None:
    subject = captured("current", "healthy")
    for node in subject.nodes:
        kubelet = facts_of(node, KubeletFacts)
        name = "podman" if node.name == "w1" else "k8s-pod-network"
        moved = replace(node, kubelet=replace(kubelet, needs=replace(kubelet.needs, network=name)))
        subject = replace(subject, nodes=tuple(moved if n.name == node.name else n for n in subject.nodes))
    (finding,) = diagnose(subject)[0]
    assert finding.id == "kubelet.network_differs@w1"
    assert "join the network podman" in finding.summary


@pytest.mark.parametrize(
    ("plugin", "programs"),
    [
        (
            {"type": "flannel", "delegate": {"hairpinMode": True}},
            ("flannel", "bridge", "host-local", "portmap"),
        ),
        ({"type": "flannel", "delegate": {"type": "ptp"}}, ("flannel", "portmap")),
        ({"type": "calico", "ipam": {"type": "calico-ipam"}}, ("calico", "calico-ipam", "portmap")),
    ],
)
def test_programs_that_a_plugin_starts_itself_are_needed_too(plugin: dict[str, Any], programs: tuple[str, ...]) -> None:
    assert set(pod_needs._plugins({"plugins": [plugin, {"type": "portmap"}]})) == set(programs)


@pytest.mark.parametrize(("owner", "copied"), [("DaemonSet/kube-proxy", [["r.io/a:1"]]), ("ReplicaSet/web-1", [])])
@pytest.mark.parametrize("said", ["Back-off pulling image", "failed to pull and unpack image", "pulling image"])
def test_the_image_of_an_essential_pod_is_copied(said: str, owner: str, copied: list[list[str]]) -> None:
    pod = WaitingPod("kube-system/a-1", "ImagePullBackOff", 400, owner)
    error = StartError(pod.name, "image", f'{said} "r.io/a:1": dial tcp', 5, 300, 5)
    subject = with_pods(Pods(is_listed=True, waiting=(pod,), errors=(error,)))
    findings, _ = diagnose(subject)
    assert [f.code for f in findings if not f.cause] == ["runtime.image_missing"] * len(copied)
    assert [step.args["images"] for step in plan(subject, findings)[0]] == copied


@pytest.mark.parametrize(
    ("space", "name", "ready", "is_copied"),
    [
        ("kube-system", "coredns", 0, True),
        ("kube-system", "kube-dns", 0, True),
        ("kube-system", "coredns", 1, False),  # such as a rollout that is stuck
        ("kube-system", "coredns-autoscaler", 0, False),
        ("shop", "coredns", 0, False),
    ],
)
def test_the_image_of_the_name_server_is_copied_if_none_is_ready(space, name, ready, is_copied) -> None:
    pod = WaitingPod(f"{space}/{name}-589f44dc88-s6gxz", "ImagePullBackOff", 400, f"ReplicaSet/{name}-589f44dc88")
    error = StartError(pod.name, "image", 'Back-off pulling image "r.io/dns:1": dial tcp', 2, 14, 1)
    subject = with_pods(Pods(is_listed=True, waiting=(pod,), errors=(error,)))
    for master in subject.masters:
        workloads = (Workload("DaemonSet", "kube-proxy", 4, 4), Workload("Deployment", name, wanted=2, ready=ready))
        subject = changed(subject, master.name, "controllers", workloads=workloads)
    findings, _ = diagnose(subject)
    copies = [step.args["images"] for step in plan(subject, findings)[0] if step.kind == "image_copy"]
    assert copies == [["r.io/dns:1"]] * is_copied
    if is_copied:
        assert [(f.code, f.evidence) for f in findings if not f.cause] == [("runtime.image_missing", (error.said,))]


@pytest.mark.parametrize(
    ("name", "ready", "is_copied"), [("metrics-server", 0, True), ("metrics-server", 1, False), ("dashboard", 0, False)]
)
def test_the_image_of_an_optional_addon_is_copied_with_a_warning(name, ready, is_copied) -> None:
    pod = WaitingPod(f"kube-system/{name}-589f44dc88-s6gxz", "ImagePullBackOff", 400, f"ReplicaSet/{name}-589f44dc88")
    error = StartError(pod.name, "image", 'Back-off pulling image "r.io/m:1": dial tcp', 5, 300, 5)
    subject = with_pods(Pods(is_listed=True, waiting=(pod,), errors=(error,)))
    for master in subject.masters:
        workloads = (Workload("DaemonSet", "kube-proxy", 4, 4), Workload("Deployment", name, wanted=2, ready=ready))
        subject = changed(subject, master.name, "controllers", workloads=workloads)
    findings, _ = diagnose(subject)
    copies = [step.args["images"] for step in plan(subject, findings)[0] if step.kind == "image_copy"]
    assert copies == ([["r.io/m:1"]] if is_copied else [])
    assert [f.severity for f in findings if f.code == "runtime.image_missing"] == (["warning"] if is_copied else [])


@pytest.mark.parametrize(("count", "cause"), [(1, "node.essential_pod_down"), (3, "runtime.image_missing")])
def test_a_pull_that_failed_once_is_not_why_a_pod_crashes(count, cause) -> None:
    pod = WaitingPod("kube-system/a-1", "CrashLoopBackOff", 400, "DaemonSet/kube-proxy")
    error = StartError(pod.name, "image", 'failed to pull image "r.io/a:1": dial tcp', count, 60 * count, 60)
    findings, _ = diagnose(with_pods(Pods(is_listed=True, waiting=(pod,), errors=(error,))))
    assert [f.code for f in findings if not f.cause] == [cause]


@pytest.mark.parametrize("state", [{"readyz": 500}, {"listening": False, "started": 0, "readyz": 0}])
@pytest.mark.parametrize(
    ("left", "cause"),
    [({"free": 0}, "host.disk_full@m2"), ({"inodes_free": 0}, "host.inodes_exhausted@m2"), ({"free": 2**30}, "")],
)
def test_a_full_disk_explains_the_api_server_although_etcd_has_just_answered(state, left, cause):
    cluster = changed(with_needs("w1"), "m2", "apiserver", log_tail=(), **state)
    first, *others = cluster.node("m2").host.disks
    findings, _ = diagnose(changed(cluster, "m2", "host", disks=(replace(first, size=2**34, **left), *others)))
    assert [f.cause for f in findings if f.code.startswith("apiserver.")] == [cause]
