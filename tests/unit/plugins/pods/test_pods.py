"""Whose fault it is that pods do not start: the node's, or the application's."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import changed
from builders.diagnosed import diagnose
from builders.pods import with_pods, without_sandbox

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.canary import PodCanary
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import (
    NodeCondition,
    Pods,
    StartError,
    WaitingPod,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

WEB, DB, PROXY = "ReplicaSet/web-6d7d8544dc", "StatefulSet/db", "DaemonSet/kube-proxy"
STUCK = [("kubelet.pods_stuck", "critical")]
PROXY_DOWN = [("node.essential_pod_down", "critical")]


def found(subject: Cluster) -> list[tuple[str, str]]:
    return [(f.code, f.severity) for f in diagnose(subject)[0]]


def failing(step: str, said: str, *owners: str) -> Pods:
    """Return a failing pod of each owner: kube-proxy's in kube-system, and the others in namespaces of their own."""
    spaces = ("kube-system" if owner == PROXY else f"team{n}" for n, owner in enumerate(owners))
    waiting = tuple(
        WaitingPod(f"{space}/pod", "Error", 900, owner) for space, owner in zip(spaces, owners, strict=True)
    )
    errors = tuple(StartError(pod.name, step, said, 5, 100, 10) for pod in waiting)
    return Pods(is_listed=True, waiting=waiting, errors=errors)


@pytest.mark.parametrize(
    ("step", "said", "owners", "expected"),
    [
        ("sandbox", "never seen before", [WEB], STUCK),
        ("sandbox", 'no runtime for "runsc" is configured', [WEB, DB], []),
        ("sandbox", 'no runtime for "crun" is configured', [WEB, PROXY], STUCK),
        ("container", "never seen before", [WEB], []),
        ("container", "never seen before", [WEB, "ReplicaSet/web-59bcc45d8d"], []),
        ("container", "never seen before", [WEB, DB], STUCK),
        ("container", "failed to generate spec: no command specified", [WEB, DB], []),
        ("container", 'error mounting "/a" to rootfs at "/b": read-only file system', [WEB], []),
        ("container", "mkdir /var/lib/containerd/x: no space left on device", [WEB], STUCK),
        ("image", "dial tcp: lookup registry.example.org: no such host", [WEB, DB], []),
        ("image", "failed to extract layer: no space left on device", [WEB], STUCK),
        ("image", "not found", [PROXY], PROXY_DOWN),
        ("volume", 'configmap "none" not found', [WEB, DB], []),
        ("volume", "failed to fetch token: the server could not find the requested resource", [WEB, DB], STUCK),
    ],
)
def test_whose_fault(step: str, said: str, owners: list[str], expected: list[tuple[str, str]]) -> None:
    assert found(with_pods(failing(step, said, *owners))) == expected


@pytest.mark.parametrize(
    ("said", "newest", "severity"),
    [
        ("never seen before", 20, ""),
        ("too many open files", 20, "warning"),
        ("never seen before", 38, "warning"),  # after the pod was created, and before its first error in the log
        ("never seen before", 500, "critical"),
    ],
)
def test_a_newer_pod_that_runs_speaks_for_the_node(said: str, newest: int, severity: str) -> None:
    subject = with_pods(replace(without_sandbox(said), newest=newest))
    assert found(subject) == [("kubelet.pods_stuck", severity)] * bool(severity)


def test_so_does_a_canary_pod() -> None:
    assert found(replace(with_pods(without_sandbox("x")), pod_canaries={"w1": PodCanary()})) == []


@pytest.mark.parametrize(
    ("count", "first", "last", "expected"),
    [(1, 5, 5, []), (9, 200, 100, []), (2, 440, 200, STUCK)],
    ids=["once", "no longer", "every four minutes"],
)
def test_only_errors_that_go_on_count(count: int, first: int, last: int, expected: list[tuple[str, str]]) -> None:
    pods = without_sandbox("context deadline exceeded")
    assert (
        found(with_pods(replace(pods, errors=(replace(pods.errors[0], count=count, first=first, last=last),))))
        == expected
    )


def test_an_error_of_a_pod_that_has_started_or_is_gone_does_not() -> None:
    assert found(with_pods(replace(without_sandbox("x"), waiting=()))) == []


def test_a_network_plugin_without_an_api_server_is_not_the_cause() -> None:
    pods = replace(without_sandbox("dial tcp 10.96.0.1:443: connection refused"), is_listed=False, waiting=())
    assert found(with_pods(pods)) == []


@pytest.mark.parametrize(
    ("owner", "status", "active_for", "expected"),
    [
        (PROXY, "CrashLoopBackOff", 90, PROXY_DOWN),
        ("DaemonSet/calico-node", "Init:CrashLoopBackOff", 90, PROXY_DOWN),
        (PROXY, "CrashLoopBackOff", 20, []),
        (PROXY, "ContainerCreating", 200, []),
        (PROXY, "ContainerCreating", 400, PROXY_DOWN),
        (PROXY, "Running", 400, [("node.essential_pod_down", "warning")]),
        (PROXY, "Terminating", 400, []),
        ("DaemonSet/fluent-bit", "CrashLoopBackOff", 400, [("node.daemon_pod_down", "warning")]),
    ],
)
def test_essential_daemon_sets(owner: str, status: str, active_for: int, expected: list[tuple[str, str]]) -> None:
    pods = Pods(is_listed=True, waiting=(WaitingPod("kube-system/x", status, 9000, owner),))
    assert found(with_pods(pods, active_for)) == expected


@pytest.mark.parametrize(("owners", "expected"), [([WEB, DB], STUCK), ([WEB, WEB], [])])
def test_a_kubelet_that_ignores_its_pods(owners: list[str], expected: list[tuple[str, str]]) -> None:
    waiting = tuple(WaitingPod(f"a/{n}", "Pending", 900, owner) for n, owner in enumerate(owners))
    assert found(with_pods(Pods(is_listed=True, waiting=waiting))) == expected


@pytest.mark.parametrize(
    ("pods", "severity"),
    [
        (Pods(conditions=(NodeCondition("MemoryPressure", "", "m"),), others=3), "warning"),
        (Pods(conditions=(NodeCondition("MemoryPressure", "", "m"),)), "critical"),
        (Pods(conditions=(NodeCondition("NetworkUnavailable", "", "m"),), others=3), "critical"),
        (Pods(conditions=(NodeCondition("EtcdIsVoter", "", "m"),)), ""),
        (Pods(allocatable={"pods": "1"}, system=1), "critical"),
        (Pods(allocatable={"pods": "110", "cpu": "0"}), "critical"),
        (Pods(allocatable={"pods": "110"}, system=4, others=106), ""),  # full, which is not broken
    ],
)
def test_conditions_and_room(pods: Pods, severity: str) -> None:
    assert found(with_pods(replace(pods, is_listed=True))) == [("node.takes_no_pods", severity)] * bool(severity)


def test_disk_pressure_with_room_is_ending_unless_the_kubelet_has_its_own_thresholds() -> None:
    subject = with_pods(Pods(is_listed=True, conditions=(NodeCondition("DiskPressure", "", "m"),)))
    assert found(subject) == []
    assert found(changed(subject, "w1", "kubelet", setting_names=("evictionHard",))) == [
        ("node.takes_no_pods", "critical")
    ]
