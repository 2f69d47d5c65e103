"""Which nodes are inspected at once, and which of them read what concerns the whole cluster."""

from __future__ import annotations

import multiprocessing
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import inspection
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import (
    ControllersFacts,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import EtcdFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac import rbac
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node, facts_of

MASTERS = ["m1", "m2", "m3"]
ACTION = SimpleNamespace(_task=SimpleNamespace(check_mode=False))
VARIABLES = {"groups": {"masters": MASTERS}, "ansible_play_batch": MASTERS}


@pytest.fixture
def store(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> RunStore:
    made = RunStore(tmp_path)
    monkeypatch.setattr(RunStore, "of_this_run", lambda: made)
    return made


def test_no_node_waits_for_another(monkeypatch: pytest.MonkeyPatch, store: RunStore) -> None:
    together = multiprocessing.get_context("fork").Barrier(len(MASTERS))

    def ask(action: Any, host: str, *_: Any) -> tuple[Node, int]:
        together.wait(30)
        return Node(host, ("masters",)), 7

    monkeypatch.setattr(inspection, "_ask", ask)
    assert inspection.inspect_hosts(ACTION, ["m2", "m1", "m3"], VARIABLES) == (Node("m2", ("masters",)), 7)
    assert all(store.node(name) for name in MASTERS)


def test_an_error_with_another_node_is_not_lost(monkeypatch: pytest.MonkeyPatch, store: RunStore) -> None:
    monkeypatch.setattr(inspection, "_ask", lambda _, host, *more: {"m1": (Node("m1", ()), 0)}[host])
    with pytest.raises(KeyError, match="m2"):
        inspection.inspect_hosts(ACTION, ["m1", "m2"], VARIABLES)


def _off(node: Node) -> Node:
    return Node(node.name, node.groups, reachable=False)


def _without_nodes(node: Node) -> Node:
    return replace(node, controllers=replace(facts_of(node, ControllersFacts), nodes_listed=None))


def _alone(node: Node) -> Node:
    """Its etcd has started without its data, as a new cluster."""
    etcd = facts_of(node, EtcdFacts)
    return replace(node, etcd=replace(etcd, members=etcd.members[:1]))


@pytest.mark.parametrize("order", [MASTERS, MASTERS[::-1], ["m2", "m1", "m3"]])
@pytest.mark.parametrize(
    ("first", "readers"),
    [(lambda node: node, ["m1"]), (_off, ["m2", "m3"]), (_without_nodes, MASTERS), (_alone, MASTERS)],
)
def test_the_others_read_the_cluster_only_if_the_first_could_not(
    monkeypatch: pytest.MonkeyPatch,
    store: RunStore,
    order: list[str],
    first: Callable[[Node], Node],
    readers: list[str],
) -> None:
    healthy = captured("current", "healthy")
    skipped = rbac.parse(Section("rbac", values={"api": "skipped"}))

    def ask(action: Any, host: str, *more: Any) -> tuple[Node, int]:
        node = first(healthy.node(host)) if host == "m1" else healthy.node(host)
        return replace(node, rbac=skipped) if inspection._leaves_cluster_to_first(
            host, more[-1], VARIABLES
        ) else node, 1

    monkeypatch.setattr(inspection, "_ask", ask)
    for host in order:
        inspection.inspect_hosts(ACTION, [host], VARIABLES)
    nodes = [node for name in MASTERS if (node := store.node(name))]
    assert [node.name for node in nodes if node.rbac and node.rbac.source == "api"] == readers


@pytest.mark.parametrize("has_member", [True, False])
def test_a_cluster_of_one_is_not_read_for_a_node_whose_own_member_is_silent(store: RunStore, has_member: bool) -> None:
    healthy = captured("current", "healthy")
    store.put_node(_alone(healthy.node("m1")))
    other = changed(healthy, "m2", "etcd", members=()).node("m2")
    other = other if has_member else replace(other, etcd=healthy.node("w1").etcd)
    assert inspection._leaves_cluster_to_first("m2", other, VARIABLES) != has_member


def test_nothing_is_left_to_a_node_that_is_not_inspected(store: RunStore) -> None:
    assert not inspection._leaves_cluster_to_first("m2", None, {**VARIABLES, "ansible_play_batch": ["m2"]})
