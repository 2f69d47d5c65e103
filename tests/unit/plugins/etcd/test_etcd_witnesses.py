"""What an emptied first control plane node shows is not what the cluster has."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster


def emptied(profile: str) -> Cluster:
    found = captured(profile, "healthy")
    etcd = found.node("m1").etcd
    assert etcd
    assert etcd.status
    own = tuple(each for each in etcd.members if each.name == "m1")
    found = changed(found, "m1", "etcd", members=own, status=replace(etcd.status, revision=351), hashes=())
    found = changed(found, "m1", "rbac", objects={}, config_maps=(), auth_config=None)
    return changed(found, "m1", "controllers", nodes=(), leases=(), workloads=())


@pytest.mark.parametrize("profile", ["current", "legacy"])
@pytest.mark.parametrize("silent", [(), ("m2", "m3")])
def test_no_object_is_missing_because_a_new_cluster_lacks_it(profile: str, silent: tuple[str, ...]) -> None:
    cluster = emptied(profile)
    if silent:
        nodes = (replace(n, rbac=None, controllers=None) if n.name in silent else n for n in cluster.nodes)
        cluster = replace(cluster, nodes=tuple(nodes))
    findings, outcomes = diagnose(cluster)
    assert [f.code for f in findings if f.code.startswith(("rbac.", "node.", "addon."))] == []
    assert [(step.kind, step.host) for step in plan(cluster, findings)[0]] == [("etcd_hold", "m1")]
    assert any("m1: its etcd member runs as a cluster of its own" in each.why for each in outcomes) == bool(silent)
