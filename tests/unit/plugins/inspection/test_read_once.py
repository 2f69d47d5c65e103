"""What one control plane node reads for all: the Node objects, and with them the versions of healthy kubelets."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import (
    ControllersFacts,
    parse,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact, Output, Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.kubelet.peer_files import plan_config
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import Refuse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, facts_of


def _as_in_a_run(node: Node, version: str) -> Node:
    """Its kubelet was not started. m1 has read that version in all Node objects, the others only their own lease."""
    node = replace(node, kubelet=replace(facts_of(node, KubeletFacts), version=""))
    facts = facts_of(node, ControllersFacts)
    if node.name == "m1":
        rows = "".join(f"{n.name} Ready {n.roles} {' '.join(n.addresses)} {version}\n" for n in facts.nodes)
        outputs = {"leases": Output(0, "@code=200"), "nodes": Output(0, f"{rows}@code=200")}
        nodes = parse(Section("controllers", values={"api": "asked"}, outputs=outputs)).nodes
        return replace(node, controllers=replace(facts, nodes=nodes))
    own = tuple(lease for lease in facts.leases if lease.namespace == "kube-system" or lease.name == node.name)
    return replace(node, controllers=replace(facts, scope="own", nodes=(), nodes_listed=None, leases=own))


def seen(listed: str = "v1.36.3", **of_worker: Any) -> Cluster:
    healthy = captured("current", "healthy")
    *masters, worker = (_as_in_a_run(node, listed) for node in healthy.nodes)
    worker = replace(worker, kubelet=replace(facts_of(worker, KubeletFacts), **of_worker))
    return replace(healthy, nodes=(*masters, worker))


def without_first(cluster: Cluster) -> Cluster:
    return replace(cluster, nodes=(Node("m1", ("masters",), reachable=False), *cluster.nodes[1:]))


@pytest.mark.parametrize(("version", "codes"), [("v1.37.0", {"kubelet.version_too_new"}), ("v1.36.1", set())])
def test_the_version_of_a_healthy_kubelet_is_that_of_its_node_object(version: str, codes: set[str]) -> None:
    assert {f.code for f in diagnose(seen(version))[0]} == codes


def test_a_worker_is_not_silent_because_nobody_has_read_its_lease() -> None:
    findings, outcomes = diagnose(without_first(seen()))
    assert [f.id for f in findings if f.host == "w1"] == []
    assert any(o.host == "w1" and o.state == "could_not_tell" and o.vital for o in outcomes)


def test_a_configuration_is_only_copied_from_a_kubelet_that_is_known_to_have_the_same_version() -> None:
    same, other = seen(version="v1.36.3"), seen("v1.35.0", version="v1.36.3")
    assert plan_config(same.node("w1"), same, ()).title.endswith("from m1")
    with pytest.raises(Refuse, match=r"has version v1\.35\.0, not v1\.36\.3"):
        plan_config(other.node("w1"), other, ())
    with pytest.raises(Refuse, match="version of its kubelet is unknown"):
        plan_config(same.node("w1"), without_first(same), ())


@pytest.mark.parametrize(("theirs", "is_found"), [("v1.36.3", True), ("v1.35.0", False)])
def test_lost_flags_are_found_beside_healthy_kubelets_of_the_same_version(theirs: str, is_found: bool) -> None:
    cluster = seen(theirs, version="v1.36.3", flags_env=FileFact("/var/lib/kubelet/kubeadm-flags.env", "empty"))
    assert ("kubelet.config_missing@w1" in {f.id for f in diagnose(cluster)[0]}) is is_found
