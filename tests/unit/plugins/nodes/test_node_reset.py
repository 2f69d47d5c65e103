"""A node that was reset is named as that, and half a node is never built."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose
from builders.parsed import parsed_apiserver, parsed_controllers, parsed_etcd
from builders.plans import tried

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.certificates import Cert
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.kubelet.peer_files import plan_kubeconfig
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

GONE: Cert = Cert("kubelet", "/var/lib/kubelet/pki/kubelet-client-current.pem", "pair", "missing")


def kubelet_of(node: Node) -> KubeletFacts:
    assert node.kubelet
    return node.kubelet


def stopped(node: Node, **more: object) -> Node:
    """The node with its kubelet down, and whatever else is wrong with it."""
    down = {"running": False, "healthz": "", "active": "inactive", **more}
    return replace(node, kubelet=replace(kubelet_of(node), **down))  # type: ignore[arg-type] # any of its facts


def reset(node: Node) -> Node:
    """What kubeadm reset leaves of it."""
    missing = {
        "config": FileFact("/var/lib/kubelet/config.yaml", "missing"),
        "kubeconfig": FileFact("/etc/kubernetes/kubelet.conf", "missing"),
        "kubeconfig_problem": "missing",
        "ca": Cert("ca", "/etc/kubernetes/pki/ca.crt", "ca", "missing"),
        "client": GONE,
    }
    nothing: dict[str, tuple[object, ...]] = dict.fromkeys(("spare_clients", "pods", "ca_public"), ())
    node = stopped(node, config_kind_ok=False, kubeconfig_cert="", kubeconfig_server="", **missing, **nothing)
    if not node.is_master:
        return node
    assert node.pki
    api = parsed_apiserver(present=False, address="127.0.0.1", expected="/etc/kubernetes/manifests/kube-apiserver.yaml")
    controllers = replace(
        node.controllers or parsed_controllers(),
        controllers=(),
        leases=(),
        nodes=(),
        api_answers=False,
        nodes_listed=None,
        workloads=None,
        requests=None,
    )
    return replace(
        node,
        etcd=parsed_etcd(present=False),
        apiserver=api,
        controllers=controllers,
        pki=replace(node.pki, certs=()),
    )


def with_node(cluster: Cluster, node: Node) -> Cluster:
    return replace(cluster, nodes=tuple(node if n.name == node.name else n for n in cluster.nodes))


@pytest.mark.parametrize("name", ["m2", "w1"])
@pytest.mark.parametrize("profile", ["current", "legacy"])
def test_a_node_that_was_reset_is_named_as_that_and_nothing_is_built_on_it(profile: str, name: str) -> None:
    healthy = captured(profile, "healthy")
    cluster = with_node(healthy, reset(healthy.node(name)))
    findings, _ = diagnose(cluster)
    assert [(f.code, f.host) for f in findings if not f.cause] == [("kubelet.node_reset", name)]
    assert {"kubelet.config_missing", "kubelet.kubeconfig_missing"} <= {f.code for f in findings}
    steps, refusals = plan(cluster, findings)
    assert [s for s in steps if s.host == name] == []
    assert [(r.kind, r.consent) for r in refusals if r.host == name] == [("node_rebuild", f"node.rebuild={name}")]


@pytest.mark.parametrize(
    "left",
    [
        {"kubeconfig": FileFact("/etc/kubernetes/kubelet.conf", "empty"), "kubeconfig_problem": "empty"},
        {"config": FileFact("/var/lib/kubelet/config.yaml", "ok", 9, content="kind: KubeletConfiguration\n")},
        {"ca": Cert("ca", "/etc/kubernetes/pki/ca.crt", "ca", "ok")},
        {"spare_clients": (replace(GONE, state="ok"),)},
        {"running": True, "healthz": "ok"},
    ],
    ids=["kubeconfig", "config", "ca", "certificate", "running"],
)
def test_a_node_that_lost_only_files_was_not_reset(left: dict[str, Any]) -> None:
    healthy = captured("current", "healthy")
    node = reset(healthy.node("w1"))
    node = replace(node, kubelet=replace(kubelet_of(node), **left))
    assert "kubelet.node_reset" not in {f.code for f in diagnose(with_node(healthy, node), ("kubelet",))[0]}


def test_no_file_is_written_for_a_kubelet_that_could_not_start_with_it() -> None:
    """Its CA is gone, so nobody can sign for it: no configuration and no kubeconfig are written either."""
    healthy = captured("current", "healthy")
    lost = {
        "config": FileFact("/var/lib/kubelet/config.yaml", "empty"),
        "kubeconfig": FileFact("/etc/kubernetes/kubelet.conf", "empty"),
        "kubeconfig_server": "",
        "kubeconfig_cert": "",
        "ca": Cert("ca", "/etc/kubernetes/pki/ca.crt", "ca", "missing"),
    }
    node = stopped(
        healthy.node("w1"), config_kind_ok=False, kubeconfig_problem="empty", client=GONE, ca_public=(), **lost
    )
    cluster = with_node(healthy, node)
    steps, refusals = plan(cluster, diagnose(cluster, ("kubelet",))[0])
    assert steps == ()
    assert {r.kind for r in refusals} == {"kubelet_config", "kubelet_kubeconfig", "kubelet_credential", "kubelet_start"}
    assert all("so a new certificate could not be verified" in r.reason for r in refusals)


def server_of(cluster: Cluster, name: str) -> str:
    planned = tried(plan_kubeconfig, cluster.node(name), cluster)
    return str(getattr(planned, "args", {}).get("server", getattr(planned, "reason", "")))


def own_server(node: Node) -> Node:
    """A master as newer kubeadm makes it: its kubelet asks its own API server."""
    assert node.apiserver
    assert node.kubelet
    assert node.kubelet.kubeconfig
    text = node.kubelet.kubeconfig.content.replace(
        node.kubelet.kubeconfig_server, f"https://{node.apiserver.address}:6443"
    )
    fact = replace(node.kubelet.kubeconfig, content=text)
    return replace(node, kubelet=replace(node.kubelet, kubeconfig=fact))


@pytest.mark.parametrize(
    ("there", "server"),
    [
        (True, "https://10.77.0.12:6443"),  # its own, which its manifest would start
        (False, "https://10.77.0.11:6443"),  # nothing of a control plane here: one that answers
    ],
)
def test_a_kubeconfig_names_an_api_server_that_is_there(there: bool, server: str) -> None:
    healthy = captured("current", "healthy")
    nodes = tuple(own_server(n) for n in healthy.masters)
    bare = Cluster(tuple(replace(n, pki=replace(n.pki, certs=())) for n in nodes if n.pki), healthy.now)
    node = bare.node("m2")
    assert node.apiserver
    address = node.apiserver.address
    if not there:
        node = replace(node, apiserver=parsed_apiserver(present=False, address="127.0.0.1"))
    found = server_of(with_node(bare, node), "m2")
    subnet = address.rpartition(".")[0]
    assert found == server.replace("10.77.0", subnet)


def test_an_ipv6_address_stands_in_brackets() -> None:
    healthy = captured("current", "healthy")
    nodes = []
    for number, node in enumerate((own_server(n) for n in healthy.masters), 1):
        assert node.apiserver
        assert node.kubelet
        assert node.kubelet.kubeconfig
        text = node.kubelet.kubeconfig.content.replace(f"//{node.apiserver.address}:", f"//[fd00::{number}]:")
        kubelet = replace(node.kubelet, kubeconfig=replace(node.kubelet.kubeconfig, content=text))
        nodes.append(replace(node, kubelet=kubelet, apiserver=replace(node.apiserver, address=f"fd00::{number}")))
    assert server_of(Cluster(tuple(nodes), healthy.now), "m2") == "https://[fd00::2]:6443"
