"""Tests only use facts that follow the rules of the parsers."""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from builders.captured import FIXTURES, captured
from builders.diagnosed import diagnose
from builders.invariants import Impossible, validate
from builders.parsed import parsed_etcd
from builders.without import TOOLS, without

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Cluster


@pytest.fixture(scope="module")
def healthy() -> Cluster:
    return captured("current", "healthy")


@pytest.mark.parametrize(("profile", "situation"), sorted(path.parts[-2:] for path in FIXTURES.glob("*/*")))
def test_captured_nodes_follow_the_rules(profile: str, situation: str) -> None:
    for node in captured(profile, situation).nodes:
        assert node.host is not None
        validate(node)


@pytest.mark.parametrize("tool", TOOLS)
def test_nodes_that_lack_a_tool_follow_the_rules(tool: str) -> None:
    for node in without(tool, "current", "units").nodes:
        validate(node)


@pytest.mark.parametrize(
    ("layer", "changes", "rule"),
    [
        ("host", {"swaps": ("/swapfile",)}, "names of active_swaps"),
        ("host", {"units": ()}, "units_known"),
        ("runtime", {"socket_there": False, "answers": True}, "answers needs a socket"),
        ("pki", {"kubeadm": ""}, "renew_command"),
        ("kubelet", {"config": None}, "always set"),
        ("kubelet", {"config": FileFact("/config.yaml", "empty")}, "config_kind_ok needs"),
        ("kubelet", {"kubeconfig": FileFact("/kubelet.conf", "empty")}, "kubeconfig_problem"),
        ("kubelet", {"node_name": "other"}, "first of name_sources"),
        ("etcd", {"manifest": None}, "a manifest or a unit"),
        ("etcd", {"manifest": None, "present": False}, "absent member"),
        ("etcd", {"manifest_held": "/held/etcd.yaml"}, "manifest_held is"),
        ("etcd", {"apiserver_held": "/held/kube-apiserver.yaml"}, "apiserver_held is"),
        ("etcd", {"held_state": "removed"}, "held_state needs"),
        ("etcd", {"parses": False}, "peer_urls needs"),
        ("etcd", {"listening": False}, "status needs listening"),
        ("apiserver", {"asked": False}, "readyz needs asked"),
        ("rbac", {"source": "etcd"}, "only names"),
        ("controllers", {"api_answers": False}, "leases needs api_answers"),
    ],
)
def test_impossible_facts_are_not_judged(healthy: Cluster, layer: str, changes: dict[str, Any], rule: str) -> None:
    node = healthy.node("m1")
    changed = replace(node, **{layer: replace(getattr(node, layer), **changes)})
    with pytest.raises(Impossible, match=rule):
        diagnose(replace(healthy, nodes=(changed,)))


def test_impossible_facts_are_not_built() -> None:
    with pytest.raises(Impossible, match="absent member"):
        parsed_etcd(present=False, data_there=True)


def test_no_test_constructs_the_facts_of_a_layer() -> None:
    call = re.compile(rf"\b({'|'.join(layer.title() for layer in LAYERS)})Facts\(")
    sources = Path(__file__).parents[1].rglob("*.py")
    assert [p.name for p in sources if call.search(p.read_text(encoding="utf-8"))] == [], "use builders.parsed"
