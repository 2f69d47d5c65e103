"""Certificates with valid dates that peers reject: from another CA, or without a name that clients use."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from builders.captured import captured
from builders.captured import changed as with_facts
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import Endpoint, KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.pki import PkiFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import KINDS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, Step, facts_of


def changed(name: str, **fields: Any) -> Cluster:
    """A healthy cluster with another certificate of that name on m2."""
    subject = captured("current", "healthy")
    facts = facts_of(subject.node("m2"), PkiFacts)
    certs = tuple(replace(c, **fields) if c.name == name else c for c in facts.certs)
    node = replace(subject.node("m2"), pki=replace(facts, certs=certs))
    return replace(subject, nodes=tuple(node if n.name == "m2" else n for n in subject.nodes))


def steps(cluster: Cluster) -> tuple[list[Step], str]:
    """The renewals, and why one was refused."""
    planned, refused = plan(cluster, diagnose(cluster)[0])
    return [s for s in planned if s.kind == "certs_renew"], "; ".join(r.reason for r in refused)


def test_a_certificate_of_another_ca_of_the_same_name_is_renewed() -> None:
    for name in ("apiserver", "etcd-server", "front-proxy-client", "apiserver-etcd-client", "admin.conf"):
        cluster = changed(name, signed_by="")
        assert [f.id for f in diagnose(cluster)[0] if not f.cause] == ["pki.cert_untrusted@m2"]
        ((step,), refused) = steps(cluster)
        assert (step.host, step.args["all"], refused) == ("m2", [name], "")
        after = KINDS["certs_renew"].after(cluster.node("m2"), step.args)
        assert diagnose(replace(cluster, nodes=tuple(after if n.name == "m2" else n for n in cluster.nodes)))[0] == ()
    assert diagnose(changed("apiserver", signed_by="", issuer="CN=Company CA"))[0] == ()  # signed by a company


@pytest.mark.parametrize("name", ["apiserver", "etcd-server"])
def test_nothing_is_signed_by_a_ca_that_others_do_not_trust(name: str) -> None:
    """An unfinished rotation, or a CA that was restored from another cluster."""
    cluster = changed(name, signed_by="")
    ca = "ca" if name == "apiserver" else "etcd-ca"
    others = [
        replace(
            n,
            pki=replace(n.pki, certs=tuple(replace(c, public_sha256="x") if c.name == ca else c for c in n.pki.certs)),
        )
        for n in cluster.masters
        if n.pki and n.name != "m2"
    ]
    rotated = replace(cluster, nodes=(others[0], cluster.node("m2"), others[1], *cluster.workers))
    found, refused = steps(rotated)
    assert found == []
    assert "of m2 may not be the CA of the cluster" in refused
    if name == "apiserver":
        worker = replace(facts_of(cluster.node("w1"), KubeletFacts), ca_public=("x",))
        nodes = tuple(replace(n, kubelet=worker) if n.name == "w1" else n for n in cluster.nodes)
        assert "the kubelets of w1 trust a different CA" in steps(replace(cluster, nodes=nodes))[1]


def test_without_the_key_of_the_ca_the_reason_is_given() -> None:
    cluster = changed("apiserver", signed_by="")
    node = cluster.node("m2")
    facts = facts_of(node, PkiFacts)
    certs = tuple(replace(c, key_state="missing") if c.name == "ca" else c for c in facts.certs)
    nodes = tuple(replace(n, pki=replace(facts, certs=certs)) if n.name == "m2" else n for n in cluster.nodes)
    found, refused = steps(replace(cluster, nodes=nodes))
    assert found == []
    assert "the CA's key /etc/kubernetes/pki/ca.key is missing" in refused


@pytest.mark.parametrize(
    ("cert", "name"),
    [
        ("apiserver", "DNS:api.lab.internal"),  # all others have it
        ("apiserver", "IP:10.77.1.12"),  # its own kubelet uses it
        ("etcd-server", "IP:10.77.1.12"),  # it advertises it
        ("etcd-peer", "IP:10.77.1.12"),
    ],
)
def test_a_name_that_clients_use_is_added(cert: str, name: str) -> None:
    healthy = captured("current", "healthy").node("m2").pki
    assert healthy
    whole = healthy.cert(cert)
    assert whole
    cluster = changed(cert, sans=tuple(san for san in whole.sans if san != name))
    (finding,) = diagnose(cluster)[0]
    assert (finding.id, finding.severity) == ("pki.names_missing@m2", "warning")
    assert f"{cert} lacks {name.partition(':')[2]}" in finding.summary
    ((step,), refused) = steps(cluster)
    assert refused == ""
    assert step.title.endswith(f"with new names: {cert}: {name.partition(':')[2]}")
    assert (step.args["all"], step.args["names"], step.args["working"]) == ([cert], [], "yes")
    assert step.args["rows"][0].split("|")[8] == name
    after = KINDS["certs_renew"].after(cluster.node("m2"), step.args)
    assert diagnose(replace(cluster, nodes=tuple(after if n.name == "m2" else n for n in cluster.nodes)))[0] == ()


@pytest.mark.parametrize("name", ["DNS:api.lab.internal", "IP:10.96.0.1", "DNS:kubernetes.default.svc"])
def test_one_peer_with_a_name_of_the_whole_cluster_is_enough(name: str) -> None:
    endpoint = Endpoint("api.lab.internal", "hosts", "10.77.1.10")
    cluster = with_facts(captured("current", "healthy"), "w1", "kubelet", endpoint=endpoint)

    def without(node: Node) -> Node:
        facts = facts_of(node, PkiFacts)
        return replace(
            node,
            pki=replace(
                facts, certs=tuple(replace(c, sans=tuple(s for s in c.sans if s != name)) for c in facts.certs)
            ),
        )

    nodes = tuple(without(n) if n.name in ("m2", "m3") else n for n in cluster.nodes)
    assert [f.id for f in diagnose(replace(cluster, nodes=nodes))[0]] == [
        "pki.names_missing@m2",
        "pki.names_missing@m3",
    ]


def test_a_name_that_no_kubeconfig_uses_may_be_on_its_way_out() -> None:
    """One control plane node after the other loses it."""
    cluster = captured("current", "healthy")

    def old(node: Node) -> Node:
        facts = facts_of(node, PkiFacts)
        certs = (replace(c, sans=(*c.sans, "DNS:old.example")) if c.name == "apiserver" else c for c in facts.certs)
        return replace(node, pki=replace(facts, certs=tuple(certs)))

    nodes = tuple(old(n) if n.name in ("m2", "m3") else n for n in cluster.nodes)
    assert diagnose(replace(cluster, nodes=nodes))[0] == ()


def test_a_wildcard_has_the_name_and_another_masters_own_address_is_not_missed() -> None:
    healthy = captured("current", "healthy").node("m2").pki
    assert healthy
    whole = healthy.cert("apiserver")
    assert whole
    sans = tuple(san.replace("api.lab", "*.lab") for san in whole.sans)
    assert diagnose(changed("apiserver", sans=sans))[0] == ()


def test_an_api_server_that_advertises_another_masters_address_needs_no_certificate_for_it() -> None:
    """As behind a virtual address or NAT. The controllers of m1 use its own API server by that address."""
    subject = captured("current", "healthy")
    m1, m2 = subject.node("m1"), subject.node("m2")
    assert m1.apiserver is not None
    assert m2.apiserver is not None
    address = m1.apiserver.address
    first = replace(m1, kubelet=replace(facts_of(m1, KubeletFacts), addresses=(("eth0", address),)))
    elsewhere = replace(m2, apiserver=replace(m2.apiserver, address=address))
    new = {"m1": first, "m2": elsewhere}
    assert diagnose(replace(subject, nodes=tuple(new.get(n.name, n) for n in subject.nodes)))[0] == ()
