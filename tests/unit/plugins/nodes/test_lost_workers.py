"""Workers that are down: on purpose, with pods stuck in Terminating, or with a kubelet that does not fit."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from builders.captured import captured
from builders.controller_nodes import BOTH, cluster, controllers, found, leases
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import NodeObject
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import cluster_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.preflight import problems
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, facts_of

GROUPS = {"masters": ["m1", "m2"], "workers": ["w1"]}
DOWN = {"kuberevive_expected_down": ["w1"]}
OFF = Node("w1", ("workers",), reachable=False, why="timeout")


def silent(*terminating: str) -> Cluster:
    objects = (
        NodeObject("m1", "True"),
        NodeObject("m2", "True"),
        NodeObject("w1", "Unknown", addresses=("10.0.0.7",), terminating=terminating),
    )
    seen = {
        "controllers": controllers(nodes=objects, leases=leases({**dict.fromkeys((*BOTH, "m1", "m2"), 5.0), "w1": 900}))
    }
    return cluster(m1=seen, m2=seen)


@pytest.mark.parametrize(("settings", "ids"), [({}, ["host.unreachable@w1", "node.pods_terminating@m1"]), (DOWN, [])])
def test_a_worker_that_is_expected_down_is_not_reported(
    tmp_path: Path, settings: dict[str, Any], ids: list[str]
) -> None:
    store = RunStore(tmp_path)
    for master in silent("shop/db-0").masters:
        store.put_node(master)
    assert list(found(cluster_of(store, GROUPS, settings, False, ["m1", "m2", "w1"]))) == ids


@pytest.mark.parametrize(
    ("value", "words"),
    [(True, "must be a list"), ("w1,w9", "contains w9"), (["m1"], "contains m1"), (["w9"], "contains w9")],
)
def test_only_workers_can_be_expected_down(value: object, words: str) -> None:
    assert (
        problems(GROUPS, [], "2.19", {"m1": DOWN}) == problems(GROUPS, ["host.gone=w1", "node.gone=w1"], "2.19") == []
    )
    assert "host.gone" in problems(GROUPS, ["host.gone=w1"], "2.19", {"m1": DOWN})[0]
    (problem,) = problems(GROUPS, [], "2.19", {"m1": {"kuberevive_expected_down": value}})
    assert words in problem


def test_pods_are_only_stranded_on_a_machine_that_cannot_be_repaired() -> None:
    given = silent("shop/db-0")
    assert list(found(given)) == ["node.not_ready@w1"]
    off = replace(given, nodes=(*given.masters, OFF))
    finding = found(off)["node.pods_terminating@m1"]
    assert (finding.repair, "shop/db-0" in finding.summary, "node.gone=w1" in finding.evidence[-1]) == ("", True, True)
    assert (
        "kubectl delete node w1" in found(replace(given, nodes=given.masters))["node.pods_terminating@m1"].evidence[-1]
    )
    assert not found(replace(given, nodes=given.masters, settings={"kuberevive_expected_down": ["10.0.0.7"]}))
    assert list(found(replace(off, allow=frozenset({"host.gone=w1"})))) == ["host.unreachable@w1", "node.gone@m1"]


@pytest.mark.parametrize(
    ("change", "codes"),
    [
        ({"version": "1.37.0"}, ["kubelet.version_too_new"]),
        ({"version": "1.36.9"}, []),
        ({"version": "1.34.0"}, []),
        ({"standalone": "now"}, ["kubelet.drop_in_missing"]),
        ({"standalone": "next"}, ["kubelet.restart_unsafe"]),
    ],
)
def test_a_kubelet_that_does_not_fit(change: dict[str, Any], codes: list[str]) -> None:
    healthy = captured("current", "healthy")
    worker = replace(healthy.node("w1"), kubelet=replace(facts_of(healthy.node("w1"), KubeletFacts), **change))
    assert [f.code for f in diagnose(replace(healthy, nodes=(*healthy.masters, worker)))[0]] == codes
