"""Who cannot connect to whom: whose firewall or load balancer it is, and what opens or starts it."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.etcd_nodes import ETCD_HELD, HELD, SILENT
from builders.firewalls import opened

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import (
    ControllersFacts,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import HostFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.units import Unit
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import (
    Endpoint,
    KubeletFacts,
    StaticPod,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.connections import Unreached
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pod_needs import PodNeeds
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node, facts_of

BALANCER = "10.77.0.10"
HOUR = timedelta(hours=1)


def at(node: Node) -> str:
    assert node.apiserver is not None
    return node.apiserver.address


def healthy() -> Cluster:
    """With the addresses that newer answers hold, and the port of the load balancer."""
    subject = captured("current", "healthy")
    for number, node in enumerate(subject.nodes):
        address = at(node) if node.is_master else f"10.77.9.{number}"
        subject = changed(subject, node.name, "kubelet", addresses=(("eth0", address),))
    return subject


def silent(subject: Cluster, *hosts: str) -> Cluster:
    """The same, where the kubelets of these hosts do not renew their leases."""
    for master in subject.masters:
        seen = facts_of(master, ControllersFacts)
        leases = tuple(
            replace(x, renewed=x.renewed - HOUR) if x.name in hosts and x.renewed else x for x in seen.leases
        )
        subject = changed(subject, master.name, "controllers", leases=leases)
    return subject


def found(subject: Cluster, code: str) -> list[Finding]:
    return [f for f in diagnose(subject)[0] if f.code == code]


def state(subject: Cluster, code: str, host: str) -> tuple[str, str]:
    return next((o.state, o.why) for o in diagnose(subject)[1] if (o.code, o.host) == (code, host))


@pytest.mark.parametrize(
    ("how", "port", "blocked"),
    [
        ("timed out", 2380, True),
        ("no route to host", 6443, True),
        ("refused", 2380, True),
        ("timed out", 179, False),  # nothing of the control plane
        ("", 2380, False),  # nobody could try
    ],
)
def test_a_port_is_blocked_where_its_server_listens(how: str, port: int, blocked: bool) -> None:
    subject = healthy()
    m2 = at(subject.node("m2"))
    subject = changed(subject, "m1", "etcd", unreached=(Unreached(m2, port, how),))
    findings = found(subject, "network.blocked")
    assert [f.host for f in findings] == (["m2"] if blocked else [])
    if blocked:
        assert f"m1 to {m2}:{port}: {how}" in findings[0].evidence
    if not how:
        assert state(subject, "network.blocked", "m2")[0] == "could_not_tell"


def test_a_server_that_is_down_or_has_just_begun_blocks_nobody() -> None:
    subject = healthy()
    node = subject.node("m2")
    assert node.seen_at is not None
    tried = changed(subject, "m1", "kubelet", unreached=(Unreached(at(node), 6443, "refused"),))
    assert found(tried, "network.blocked")
    assert not found(changed(tried, "m2", "apiserver", listening=False), "network.blocked")
    began = int(node.seen_at.timestamp()) - 5
    assert not found(changed(tried, "m2", "apiserver", started=began), "network.blocked")


@pytest.mark.parametrize("held", [True, False])
@pytest.mark.parametrize("how", ["timed out", "no route to host", "refused"])
def test_a_firewall_is_still_found_after_its_etcd_member_was_stopped_for_a_replacement(how: str, held: bool) -> None:
    """Any other member that does not listen may be on a node that was still booting."""
    subject = changed(healthy(), "m2", "etcd", held_dir=HELD, **SILENT, **(ETCD_HELD if held else {}))
    subject = changed(subject, "m1", "etcd", unreached=(Unreached(at(subject.node("m2")), 2380, how),))
    assert [f.host for f in found(subject, "network.blocked")] == (["m2"] if held and how != "refused" else [])


def test_ports_are_opened_with_consent_for_nodes_and_load_balancer() -> None:
    subject = healthy()
    m2 = at(subject.node("m2"))
    server = f"https://{BALANCER}:6443"
    subject = changed(subject, "w1", "kubelet", unreached=(Unreached(m2, 6443, "timed out"),), kubeconfig_server=server)
    shared = (("docker0", "172.17.0.1"), ("eth0", "198.51.100.66"))
    for node in subject.nodes:
        own = facts_of(node, KubeletFacts).addresses
        subject = changed(subject, node.name, "kubelet", addresses=(*own, *shared), floating=("198.51.100.66",))
    findings = tuple(found(subject, "network.blocked"))
    _, (refusal,) = plan(subject, findings)
    assert refusal.consent == "network.open_ports"
    (step,), _ = plan(replace(subject, allow=frozenset(("network.open_ports",))), findings)
    assert opened(step.args)[at(subject.node("m1"))] == ["tcp:2379", "tcp:2380", "tcp:6443", "tcp:10250"]
    assert {BALANCER, at(subject.node("m1")), at(subject.node("m3"))} <= set(opened(step.args))
    assert not {m2, "172.17.0.1", "198.51.100.66"} & set(opened(step.args))
    assert not found(predict(subject, [step]), "network.blocked")


@pytest.mark.parametrize(
    ("how", "kubelet", "seen"),
    [
        ("timed out", {}, "found"),
        ("refused", {"active_for": 3600}, "found"),
        ("refused", {"active_for": 5}, "ok"),  # it had only begun
        ("timed out", {"serving_at": "127.0.0.1:10350"}, "ok"),
        ("timed out", {"running": False}, "ok"),  # kubelet.down says more
        ("", {}, "ok"),
    ],
)
def test_a_kubelet_that_the_control_plane_cannot_reach_is_found_although_its_node_is_ready(
    how: str, kubelet: dict[str, Any], seen: str
) -> None:
    subject = healthy()
    assert state(subject, "network.kubelet_blocked", "w1")[0] == "not_applicable", "nobody tried"
    ((_, w1),) = facts_of(subject.node("w1"), KubeletFacts).addresses
    subject = changed(subject, "m1", "controllers", kubelets=(w1, at(subject.node("m2"))))
    assert state(subject, "network.kubelet_blocked", "w1")[0] == "ok"
    subject = changed(subject, "m1", "controllers", kubelets_unreached=(Unreached(w1, 10250, how),))
    subject = changed(subject, "w1", "kubelet", **kubelet)
    assert state(subject, "network.kubelet_blocked", "w1")[0] == seen
    assert state(subject, "network.kubelet_blocked", "m2")[0] == "ok"
    assert not found(subject, "network.blocked")
    if seen == "found":
        findings = tuple(found(subject, "network.kubelet_blocked"))
        _, (refusal,) = plan(subject, findings)
        assert refusal.consent == "network.open_ports"
        (step,), _ = plan(replace(subject, allow=frozenset(("network.open_ports",))), findings)
        assert (step.kind, step.host, step.args["commands"]) == ("firewall_allow", "w1", [])
        assert opened(step.args)[at(subject.node("m1"))] == ["tcp:10250"]


def test_a_load_balancer_that_does_not_run_is_started_where_its_address_is_dead() -> None:
    subject = healthy()
    host = facts_of(subject.node("m1"), HostFacts)
    subject = changed(subject, "m1", "host", units=(*host.units, Unit("keepalived", "loaded", "failed", "enabled")))
    assert not found(subject, "host.balancer_stopped")
    for name in ("m2", "w1"):
        subject = changed(subject, name, "kubelet", unreached=(Unreached(BALANCER, 6443, "no route to host"),))
    assert not found(subject, "host.balancer_stopped"), "their kubelets reach an API server"
    subject = silent(subject, "m2", "w1")
    (stopped,) = found(subject, "host.balancer_stopped")
    assert (stopped.host, stopped.repair) == ("m1", "service_start")
    assert [(f.host, f.cause) for f in found(subject, "kubelet.endpoint_unreachable")] == [
        ("m2", "host.balancer_stopped@m1"),
        ("w1", "host.balancer_stopped@m1"),
    ]
    (step,), _ = plan(subject.allowing(frozenset({"repair.apply=service_start"})), (stopped,))
    assert (step.args["start"], step.args["attempt"]) == ([], ["keepalived"])
    disabled = (*host.units, Unit("keepalived", "loaded", "inactive", "disabled"))
    assert not found(changed(subject, "m1", "host", units=disabled), "host.balancer_stopped"), "it may be an old one"
    others = changed(subject, "m2", "kubelet", kubeconfig_server="https://api:6443", unreached=())
    others = changed(others, "w1", "kubelet", kubeconfig_server="https://api:6443")
    assert not found(others, "host.balancer_stopped"), "m2 reaches it"


def test_an_endpoint_is_not_blamed_where_no_api_server_is_ready() -> None:
    subject = changed(silent(healthy(), "w1"), "w1", "kubelet", unreached=(Unreached(BALANCER, 6443, "refused"),))
    assert found(subject, "kubelet.endpoint_unreachable")
    for master in subject.masters:
        subject = changed(subject, master.name, "apiserver", readyz=500)
    assert not found(subject, "kubelet.endpoint_unreachable")
    untried = changed(healthy(), "w1", "kubelet", unreached=(Unreached(BALANCER, 6443, ""),))
    assert state(untried, "kubelet.endpoint_unreachable", "w1")[0] == "could_not_tell"


@pytest.mark.parametrize(
    ("name", "how", "port", "bridge"),
    [
        ("api", "refused", 6443, "/etc/hosts of each node: {m1} api"),
        ("", "no route to host", 6443, f"ip address add {BALANCER} dev eth0"),
        ("", "refused", 6443, ""),  # a machine has that address
        ("api", "timed out", 8443, ""),  # no API server has that port
    ],
)
def test_a_dead_endpoint_is_reported_with_what_would_bridge_it(name: str, how: str, port: int, bridge: str) -> None:
    endpoint = Endpoint(name, "hosts", BALANCER) if name else None
    unreached = (Unreached(BALANCER, port, how),)
    subject = changed(silent(healthy(), "w1"), "w1", "kubelet", unreached=unreached, endpoint=endpoint)
    (finding,) = found(subject, "kubelet.endpoint_unreachable")
    advice = [line for line in finding.evidence[1:] if "is ready at" not in line]
    assert [line.endswith(bridge.format(m1=at(subject.node("m1")))) for line in advice] == [True] * bool(bridge)


def test_a_silent_node_is_reported_with_the_last_error_of_its_kubelet() -> None:
    subject = changed(silent(healthy(), "w1"), "w1", "kubelet", needs=PodNeeds(api_error="TLS handshake timeout"))
    assert [f.evidence[0] for f in found(subject, "node.not_ready")] == ["the kubelet: TLS handshake timeout"]
    subject = changed(silent(healthy(), "m2"), "m2", "controllers", kubelet_error="Unauthorized")
    assert [f.evidence[0] for f in found(subject, "node.not_ready")] == ["the kubelet: Unauthorized"]


def test_a_virtual_ip_is_waited_for_if_something_may_take_it() -> None:
    dead = changed(silent(healthy(), "w1"), "w1", "kubelet", unreached=(Unreached(BALANCER, 6443, "timed out"),))
    units = (*facts_of(dead.node("m1"), HostFacts).units, Unit("keepalived", "loaded", "active", "enabled"))
    pods = (*facts_of(dead.node("m1"), KubeletFacts).pods, StaticPod("/m/vip.yaml", pod="kube-system/kube-vip"))
    clusters = (dead, changed(dead, "m1", "host", units=units), changed(dead, "m1", "kubelet", pods=pods))
    assert [found(each, "kubelet.endpoint_unreachable")[0].settling for each in clusters] == [False, True, True]
