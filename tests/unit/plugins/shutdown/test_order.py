"""Which step stops a pod, how the time is shared, and which nodes an inventory lacks."""

from __future__ import annotations

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.shutdown.order import (
    LEAST,
    ends,
    lacking,
    storage_namespaces,
    turns,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.shutdown.survey import (
    Container,
    Member,
    Survey,
)

_DRIVERS = Survey(
    "w2",
    containers=tuple(
        Container(namespace, "csi", "1-1", "plugin", is_driver=True)
        for namespace in ("trident", "default", "kube-system", "calico-system")
    ),
)


@pytest.mark.parametrize(
    ("namespace", "more", "volume", "step"),
    [
        ("shop", {}, "", "applications"),
        ("shop", {"name": "etcd"}, "remote", "applications"),
        ("default", {}, "", "applications"),
        ("brooklyn", {}, "", "applications"),
        ("kube-system", {"name": "etcd"}, "local", "applications"),
        ("kube-system", {"name": "prometheus"}, "remote", "applications"),
        ("trident", {}, "remote", "applications"),
        ("trident", {}, "", "storage"),
        ("rook-ceph", {}, "remote", "storage"),
        ("longhorn-system", {}, "", "storage"),
        ("files", {}, "remote", "storage"),
        ("shop", {"ports": (111, 2049)}, "remote", "storage"),
        ("kube-system", {"is_driver": True}, "", "storage"),
        ("kube-system", {}, "", "workers"),
        ("calico-system", {}, "", "workers"),
        ("kube-system", {"uid": "ab", "name": "kube-vip"}, "", "workers"),
        ("kube-system", {"uid": "ab", "name": "kube-scheduler"}, "", "controllers"),
        ("kube-system", {"uid": "ab", "name": "etcd"}, "", "etcd"),
        ("shop", {"uid": "ab", "name": "etcd"}, "", "applications"),
    ],
)
def test_the_step_of_a_pod(namespace, more, volume, step):
    container = Container(**{"namespace": namespace, "pod": "a", "uid": "a-b", "name": "main", **more})
    sidecar = Container(namespace, "a", container.uid, "sidecar")
    survey = Survey("w1", containers=(sidecar, container), volumes={container.uid: volume} if volume else {})
    of_drivers = storage_namespaces([_DRIVERS])
    assert turns(survey, of_drivers, ["files"], False) == {container.uid: step}
    assert turns(survey, of_drivers, ["files"], True) == {container.uid: step.replace("workers", "control_plane")}


@pytest.mark.parametrize("seconds", [LEAST, 120, 3600])
def test_no_grace_period_and_no_time_factor_moves_a_deadline(seconds):
    times = list(ends(seconds, {"applications": 86400}, 10).values())
    assert (times, times[-1]) == (sorted(set(times)), seconds)
    assert times[-1] - times[-2] >= 5


def test_planned_work_waits_for_the_longest_grace_period():
    times = ends(None, {"applications": 1800})
    assert times["applications"] - times["controllers"] > 1800


@pytest.mark.parametrize(
    ("silent", "names"),
    [
        ({}, ["w1.example.org", "w2"]),
        ({"W1": "bastion"}, ["w2"]),
        ({"second": "10.0.0.22"}, ["w1.example.org"]),
        ({"a": "a", "b": "b"}, []),
    ],
)
def test_the_nodes_that_an_inventory_lacks(silent, names):
    nodes = [Member("ip-1", "10.0.0.11"), Member("w1.example.org", "10.0.0.21"), Member("w2", "10.0.0.22")]
    assert lacking(nodes, [Survey("m1", host_name="m1", addresses=("10.0.0.11",))], silent) == names
