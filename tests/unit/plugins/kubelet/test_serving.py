"""Serving certificates of kubelets: what is found of nodes, and what is planned."""

from __future__ import annotations

import datetime as dt
import ipaddress
from dataclasses import replace
from typing import Any

import pytest
from builders.diagnosed import diagnose
from builders.parsed import parsed_apiserver, parsed_controllers, parsed_kubelet, parsed_pki
from builders.plans import tried
from builders.serving import NOW, OWN, asked, pem
from builders.work import planned
from cryptography import x509
from cryptography.x509.oid import NameOID

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.kubelet.serving_csr import (
    Expected,
    expected,
    objection,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import NodeObject
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.csr import ServingRequest
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.certificates import Cert
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import KINDS, Refuse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

PKI = "/var/lib/kubelet/pki"

# What is seen of nodes


def cert(days: float, age: float = 300, name: str = "kubelet-server-current.pem", **changes: Any) -> Cert:
    ends, begins = NOW + dt.timedelta(days=days), NOW - dt.timedelta(days=age)
    path = f"{PKI}/{name}"
    bare = Cert("kubelet-serving", path, "pair", "ok", path, "ok", not_before=begins, not_after=ends, sha256="ab")
    return replace(bare, **changes)


def kubelet(name: str, address: str, **changes: Any) -> KubeletFacts:
    bare = parsed_kubelet(
        node_name=name,
        hostname=name,
        running=True,
        healthz="ok",
        load="loaded",
        enabled="enabled",
        name_sources=(f"client certificate={name}", f"hostname={name}"),
        addresses=(("eth0", address), ("cni0", "10.244.3.1"), ("kube-ipvs0", "10.96.0.1"), ("docker0", "172.17.0.1")),
        kubeconfig_server="https://10.77.0.10:6443",
        serving=cert(200),
        serving_by="rotation",
    )
    return replace(bare, **changes)


def cluster_of(*requests: ServingRequest, reported: bool = True, **changes: Any) -> Cluster:
    """m1 and w1; changes: of w1's kubelet."""
    nodes = (NodeObject("m1", "True", addresses=("10.77.0.11",)), NodeObject("w1", "True", addresses=("10.77.0.21",)))
    controllers = parsed_controllers(
        api_answers=reported,
        requests=requests if reported else None,
        nodes=nodes if reported else (),
        now=int(NOW.timestamp()),
    )
    m1 = Node(
        "m1",
        ("masters",),
        kubelet=kubelet("m1", "10.77.0.11", serving=cert(300), serving_by="configuration"),
        controllers=controllers,
        apiserver=parsed_apiserver(address="10.77.0.11", listening=True),
    )
    w1 = Node("w1", ("workers",), kubelet=kubelet("w1", "10.77.0.21", **changes))
    return Cluster((m1, w1), NOW)


def without_configs(cluster: Cluster) -> Cluster:
    """No kubelet has a configuration, so none can be restored from a peer."""
    lost: dict[str, Any] = {"config": FileFact("/var/lib/kubelet/config.yaml", "empty"), "config_kind_ok": False}
    return replace(
        cluster, nodes=tuple(replace(n, kubelet=replace(n.kubelet, **lost)) for n in cluster.nodes if n.kubelet)
    )


def found(cluster: Cluster) -> dict[tuple[str, str], str]:
    findings, _ = diagnose(cluster, ("kubelet",))
    return {(f.code.removeprefix("kubelet."), f.host): f.severity for f in findings if "serving" in f.code}


def test_only_addresses_of_this_node_alone_are_expected() -> None:
    cluster = cluster_of()
    assert expected(cluster.node("w1"), cluster) == Expected("w1", ("w1",), ("10.77.0.21",))
    assert expected(cluster.node("m1"), cluster) == Expected("m1", ("m1",), ("10.77.0.11",))
    own = cluster.node("w1").kubelet
    assert own is not None

    def expected_with(**changes: Any) -> Expected | str:
        worker = Node("w1", ("workers",), kubelet=replace(own, **changes))
        return expected(worker, replace(cluster, nodes=(cluster.nodes[0], worker)))

    more = (*own.addresses, ("eth1", "10.77.0.10"), ("eth1", "10.77.0.11"), ("eth1", "fe80::1"), ("eth1", "192.0.2.7"))
    addresses = expected_with(addresses=more)
    assert isinstance(addresses, Expected)
    # Neither the endpoint's nor a master's, nor what nobody but the node itself says.
    assert addresses.addresses == ("10.77.0.21",)
    for name in ("kubernetes.default.svc", "localhost", "m1", "x.svc.cluster.local"):
        assert expected_with(hostname=name) == Expected("w1", ("w1",), ("10.77.0.21",))
    assert "could not be read" in str(expected_with(addresses=()))
    assert "ambiguous" in str(expected_with(name_sources=("client certificate=w1", "hostname=w2")))


SERVICES = ("--service-cluster-ip-range=10.96.0.0/16,fd00:96::/112",)
API = Cert("apiserver", "/x", "pair", "ok", sans=("DNS:m1", "DNS:api.example", "IP:10.77.0.11", "IP:10.77.0.99"))


OTHERS = {
    "10.96.0.1": "the service network",
    "fd00:96::1": "the other service network",
    "10.77.0.99": "a name of the API server's certificate",
    "10.77.0.22": "another Node object's",
}
# What its certificate of before bears out is taken, where nobody else is known to have it.
CLAIMS = [
    ("10.77.0.50", "nobody's that is known: a database, a virtual address known by a name only", False),
    *((claimed, why, certified) for claimed, why in OTHERS.items() for certified in (False, True)),
]


@pytest.mark.parametrize(("claimed", "why", "certified"), CLAIMS)
def test_an_address_that_a_node_only_claims_is_not_approved(claimed: str, why: str, certified: bool) -> None:
    plain = cluster_of(asked())
    m1, w1 = plain.nodes
    assert m1.controllers
    assert m1.apiserver
    assert w1.kubelet
    more = (*m1.controllers.nodes, NodeObject("w9", "True", addresses=("10.77.0.22",)))
    m1 = replace(
        m1,
        controllers=replace(m1.controllers, nodes=more),
        apiserver=replace(m1.apiserver, flags=SERVICES),
        pki=parsed_pki(certs=(API,)),
    )
    sans = ("DNS:w1", "IP:10.77.0.21", f"IP:{claimed}")
    old = cert(-1, common_name="system:node:w1", signed_by="ca" if certified else "", sans=sans)
    addresses = (*w1.kubelet.addresses, ("eth0", claimed))
    w1 = replace(w1, kubelet=replace(w1.kubelet, addresses=addresses, serving=old))
    given = replace(plain, nodes=(m1, w1))
    assert expected(w1, given) == Expected("w1", ("w1",), ("10.77.0.21",))
    assert expected(m1, given) == Expected("m1", ("m1",), ("10.77.0.11",))
    forged = asked(pem((*OWN, x509.IPAddress(ipaddress.ip_address(claimed)))))
    objected = objection(forged, expected(w1, given))  # type: ignore[arg-type]  # asserted above
    assert objected.startswith(f"{claimed} is not confirmed as an address")


VIP = "10.77.0.10"  # what the kubeconfigs of cluster_of name


def holder(
    reported: bool = True, node_object: str = "10.77.0.11", advertised: str = "10.77.0.11", **changes: Any
) -> Cluster:
    """Return a cluster where m1 holds the virtual IP, which its old certificate names. changes apply to its kubelet."""
    plain = cluster_of(asked(), reported=reported)
    m1, w1 = plain.nodes
    assert m1.kubelet
    assert m1.controllers
    sans = ("DNS:m1", "IP:10.77.0.11", f"IP:{VIP}")
    old = cert(-1, common_name="system:node:m1", signed_by="ca", sans=sans)
    kubelet_ = replace(m1.kubelet, addresses=(*m1.kubelet.addresses, ("eth0", VIP)), serving=old, serving_by="rotation")
    there = NodeObject("m1", "True", addresses=(node_object,))
    controllers = replace(m1.controllers, nodes=(there,) if reported else ())
    api = parsed_apiserver(address=advertised, listening=True)
    m1 = replace(m1, kubelet=replace(kubelet_, **changes), controllers=controllers, apiserver=api)
    return replace(plain, nodes=(m1, w1))


@pytest.mark.parametrize(
    ("given", "own"),
    [
        (holder(), ("10.77.0.11",)),
        (holder(advertised=VIP), ("10.77.0.11",)),
        (holder(node_object=VIP), ()),  # the kubelet saw it first when it started
        (holder(node_object=VIP, advertised=VIP, floating=(VIP,)), ()),
        (holder(reported=False), ("10.77.0.11",)),
        (holder(reported=False, advertised=VIP), ("10.77.0.11",)),
        (holder(reported=False, floating=(VIP,)), ("10.77.0.11",)),
        (holder(reported=False, kubeconfig_server="https://api.example:6443"), ("10.77.0.11",)),
    ],
)
def test_a_virtual_ip_is_no_masters_own_whatever_its_old_certificate_says(given: Cluster, own: tuple[str, ...]) -> None:
    reported = expected(given.node("m1"), given)
    assert VIP not in (reported.addresses if isinstance(reported, Expected) else ())
    if own:
        assert isinstance(reported, Expected)
        assert reported.addresses == own
        request = asked(
            pem(
                (x509.DNSName("m1"), x509.IPAddress(ipaddress.ip_address(VIP))),
                subject=((NameOID.ORGANIZATION_NAME, "system:nodes"), (NameOID.COMMON_NAME, "system:node:m1")),
            ),
            username="system:node:m1",
        )
        assert objection(request, reported).startswith(f"{VIP} is not confirmed as an address")


def test_an_old_certificate_alone_makes_no_advertised_address_a_masters_own() -> None:
    """Two masters advertise one address; and one alone whose Node object nobody tells."""
    given = holder(advertised=VIP)
    m1, w1 = given.nodes
    m2 = Node("m2", ("masters",), kubelet=kubelet("m2", "10.77.0.12"), apiserver=parsed_apiserver(address=VIP))
    reported = expected(m1, replace(given, nodes=(m1, m2, w1)))
    assert isinstance(reported, Expected)
    assert reported.addresses == ("10.77.0.11",)
    san = parsed_pki(certs=(replace(API, sans=(f"IP:{VIP}",)),))
    silent = holder(reported=False, advertised=VIP, kubeconfig_server="https://api.example:6443")
    m1, w1 = silent.nodes
    assert w1.kubelet
    nodes = (
        replace(m1, pki=san),
        replace(w1, kubelet=replace(w1.kubelet, kubeconfig_server="https://api.example:6443")),
    )
    reported = expected(nodes[0], replace(silent, nodes=nodes))
    assert isinstance(reported, Expected)
    assert reported.addresses == ("10.77.0.11",)
    # The operator logs in there, and nobody takes it for the API server's.
    nodes = (replace(nodes[0], login=VIP), nodes[1])
    reported = expected(nodes[0], replace(silent, nodes=nodes))
    assert isinstance(reported, Expected)
    assert VIP in reported.addresses


def test_who_bears_an_address_out() -> None:
    silent = cluster_of(reported=False)
    m1, w1 = silent.nodes
    assert w1.kubelet
    assert "none of its addresses (10.77.0.21)" in str(expected(w1, silent))
    for changed in (
        replace(w1, login="10.77.0.21"),
        replace(
            w1,
            kubelet=replace(
                w1.kubelet, serving=cert(-1, common_name="system:node:w1", signed_by="ca", sans=("IP:10.77.0.21",))
            ),
        ),
    ):
        assert expected(changed, replace(silent, nodes=(m1, changed))) == Expected("w1", ("w1",), ("10.77.0.21",))


def test_a_host_name_of_its_own_choice_is_not_approved() -> None:
    plain = cluster_of(asked())
    m1, w1 = plain.nodes
    assert w1.kubelet
    for hostname, names in (("w1.example.com", ("w1", "w1.example.com")), ("db.example.com", ("w1",))):
        other = replace(w1, kubelet=replace(w1.kubelet, hostname=hostname))
        reported = expected(other, replace(plain, nodes=(m1, other)))
        assert isinstance(reported, Expected)
        assert reported.names == names


@pytest.mark.parametrize(
    ("serving", "requests", "severity"),
    [
        (cert(200), (), ""),
        (cert(200), (asked(),), "warning"),
        (cert(200), (asked(minutes=1),), ""),  # somebody else may approve it
        (cert(200, mtime=int(NOW.timestamp())), (asked(),), ""),  # it was made before the certificate came
        (cert(200), (asked(pem((x509.DNSName("api"),))),), ""),
        (cert(20), (), "warning"),
        (cert(-1), (), "critical"),
        (cert(-1), (asked(),), "critical"),
        (cert(1, state="missing", not_after=None, not_before=None), (asked(),), "critical"),
        (cert(1, key_state="missing"), (), "critical"),
    ],
)
def test_what_waits_for_approval(serving: Cert, requests: tuple[ServingRequest, ...], severity: str) -> None:
    diagnosed = found(cluster_of(*requests, serving=serving))
    assert diagnosed.get(("serving_csr_pending", "w1"), "") == severity


def test_unexpected_requests_are_reported_with_their_node_or_the_first_master() -> None:
    forged = asked(pem((x509.DNSName("api"),)), name="forged")
    other = asked(name="other", username="system:node:w9")
    cluster = cluster_of(forged, other)
    assert set(found(cluster)) == {("serving_csr_unexpected", "w1"), ("serving_csr_unknown_node", "m1")}
    findings, _ = diagnose(cluster, ("kubelet",))
    assert [f.repair for f in findings] == ["", ""]
    summaries = " ".join(f.summary for f in findings)
    assert "forged, a request for a kubelet's serving certificate, is not approved: 'api' is not a name" in summaries
    assert "not an inspected node of the inventory" in summaries
    limited = replace(cluster, unseen=(Node("w9", ("workers",)),))
    assert set(found(limited)) == {("serving_csr_unexpected", "w1")}


def test_many_requests_of_unknown_nodes_are_one_finding() -> None:
    cluster = cluster_of(*(asked(name=f"csr-{i}", username=f"system:node:x{i}") for i in range(20)))
    (finding,) = diagnose(cluster, ("kubelet",))[0]
    assert (finding.code, finding.summary[:20]) == ("kubelet.serving_csr_unknown_node", "at least 20 requests")


def test_it_is_unknown_where_no_api_server_answers() -> None:
    _, outcomes = diagnose(cluster_of(reported=False), ("kubelet",))
    states = {(o.code, o.host): o.state for o in outcomes}
    assert states["kubelet.serving_csr_pending", "w1"] == "could_not_tell"
    assert states["kubelet.serving_csr_pending", "m1"] == "not_applicable"
    assert found(cluster_of(reported=False, serving=cert(-1))) == {("serving_csr_pending", "w1"): "critical"}


@pytest.mark.parametrize(
    ("days", "age", "expected_"),
    [(61, 304, False), (59, 306, True), (-1, 366, True), (20, 5, False), (10, 15, True)],
)
def test_a_certificate_that_the_kubelet_signed_itself(days: float, age: float, expected_: bool) -> None:
    cluster = cluster_of(serving=cert(days, age, "kubelet.crt"), serving_by="itself")
    assert found(cluster) == ({("serving_cert_near_expiry", "w1"): "warning"} if expected_ else {})


def test_half_a_pair_keeps_the_kubelet_from_starting() -> None:
    half = cert(200, 5, "kubelet.crt", key_path=f"{PKI}/kubelet.key", key_state="missing")
    assert found(cluster_of(serving=half, serving_by="itself")) == {("serving_cert_unusable", "w1"): "warning"}
    down = cluster_of(serving=half, serving_by="itself", running=False, healthz="", active="failed")
    findings, _ = diagnose(down, ("kubelet",))
    causes = {f.code: f.cause for f in findings}
    assert causes["kubelet.down"] == "kubelet.serving_cert_unusable@w1"


def _steps(cluster: Cluster) -> tuple[dict[str, dict[str, Any]], dict[str, str]]:
    findings, _ = diagnose(cluster, ("kubelet",))
    seen = tuple(replace(n, clock_skew=0.0) for n in cluster.nodes)
    steps, refusals = plan(replace(cluster, nodes=seen), findings)
    return {s.kind: s.args for s in steps}, {r.kind: r.reason for r in refusals}


def test_the_plan_and_what_check_predicts() -> None:
    cluster = cluster_of(asked(), serving=cert(-1))
    steps, refused = _steps(cluster)
    assert refused == {}
    args = steps["kubelet_serving_approve"]
    assert (args["asker"], args["names"], args["addresses"]) == ("m1", ["w1"], ["10.77.0.21"])
    assert args["api"]["ca_key"] == ""
    assert found(predict(cluster, [planned("kubelet_serving_approve", args, host="w1")])) == {}
    own = cluster_of(serving=cert(20, 345, "kubelet.crt"), serving_by="itself")
    steps, _ = _steps(own)
    assert steps["kubelet_serving"]["lives"] == 60 * 86400
    assert found(predict(own, [planned("kubelet_serving", steps["kubelet_serving"], host="w1")])) == {}


@pytest.mark.parametrize(
    ("cluster", "phrase"),
    [
        (cluster_of(reported=False, serving=cert(-1)), "CSRs could not be read from any kube-apiserver"),
        (cluster_of(asked(), serving=cert(-1), addresses=()), "its addresses could not be read"),
        (cluster_of(asked(), serving=cert(-1), running=False), "is not healthy"),
        (without_configs(cluster_of(asked(), serving=cert(-1))), "could not"),
    ],
)
def test_when_nothing_is_approved(cluster: Cluster, phrase: str) -> None:
    decided = tried(KINDS["kubelet_serving_approve"].plan, cluster.node("w1"), cluster)
    assert isinstance(decided, Refuse)
    assert phrase in decided.reason


def test_a_kubelet_that_would_not_come_up_again_is_not_stopped() -> None:
    cluster = without_configs(cluster_of(serving=cert(20, 345, "kubelet.crt"), serving_by="itself"))
    decided = tried(KINDS["kubelet_serving"].plan, cluster.node("w1"), cluster)
    assert isinstance(decided, Refuse)
    assert "could not start again" in decided.reason
