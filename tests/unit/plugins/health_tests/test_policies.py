"""Which requests the rules of a network policy can deny."""

from __future__ import annotations

import copy
import random
from dataclasses import replace

import pytest
from builders.policies import admin, antrea, calico, cilium, plain

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.health_tests.policies.calico_selector import (  # noqa: E501 - the path of a module cannot be wrapped
    holds,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.health_tests.policies.matching import Labels
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.health_tests.policies.verdict import Policies
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.listing import (
    Listing,
    RunningPod,
    Surroundings,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.pod_requests import (
    PodRequest,
    Services,
)

WEB = RunningPod("shop/web", "1", "10.244.1.2", labels={"app": "web"})
DB = RunningPod("bank/db", "2", "10.244.2.2", labels={"app": "db"})
COREDNS = RunningPod("kube-system/coredns-1", "3", "10.244.0.2", labels={"k8s-app": "kube-dns"})
NAME = "kubernetes.io/metadata.name"
KNOWN = Surroundings(
    namespaces={"shop": {NAME: "shop", "team": "a"}, "bank": {NAME: "bank"}, "kube-system": {NAME: "kube-system"}},
    apiservers=(("192.168.0.1", 6443),),
    dns_pods=(COREDNS,),
)
SERVICES = Services("10.96.0.1", ("10.96.0.10",), "")
POD = PodRequest("pod_to_pod", "w1", WEB.name, 7, WEB.address, DB.address, 61009, "tcp", "timeout")
API = replace(POD, function="service", destination="10.96.0.1", port=443)
DNS = replace(POD, function="dns", destination="10.96.0.10", port=53, protocol="udp", name="kubernetes.default.svc.x")
ALL = "pod api dns"


def denied(policies, known=KNOWN, **more):
    """Return the requests whose timeout the policies excuse."""
    policies = tuple(policies) if isinstance(policies, list) else (policies,)
    diagnose = Policies(Listing(SERVICES, {}, policies, surroundings=known, **more))
    cases = {"pod": (POD, WEB, DB), "api": (API, WEB, None), "dns": (DNS, WEB, None)}
    return " ".join(name for name, case in cases.items() if diagnose.forbidding(*case))


def labelled(**labels):
    return {"matchLabels": labels}


def out(*rules, **more):
    return plain(policyTypes=["Egress"], egress=list(rules), **more)


SYSTEM = {"namespaceSelector": {"matchLabels": {NAME: "kube-system"}}}
OF_DNS = {"podSelector": {"matchLabels": {"k8s-app": "kube-dns"}}}
UDP53 = {"protocol": "UDP", "port": 53}
KUBERNETES = [
    (out(), ALL),
    (out({}), ""),
    (out(namespace="bank"), ""),
    (out(podSelector=labelled(app="db")), ""),
    (plain(), ""),
    (plain("bank"), "pod"),
    (plain("kube-system"), "dns"),
    (plain("kube-system", ingress=[{"from": [{"namespaceSelector": {}}], "ports": [UDP53]}]), ""),
    (plain("bank", ingress=[{"from": [{"namespaceSelector": labelled(team="a")}]}]), ""),
    (plain("bank", ingress=[{"from": [{"podSelector": {}}]}]), "pod"),
    (out({"ports": [UDP53]}), "pod api"),
    (out({"ports": [{"port": 53}]}), ALL),
    (out({"ports": [{"port": 443}]}), ALL),
    (out({"ports": [{"port": 6443}]}), "pod dns"),
    (out({"ports": [{"port": 1024, "endPort": 65535}]}), "dns"),
    (out({"ports": [{"protocol": "TCP"}]}), "dns"),
    (out({"ports": [{"port": "http"}]}), ALL),
    (out({"to": [SYSTEM]}), "pod api"),
    (out({"to": [SYSTEM | OF_DNS]}), "pod api"),
    (out({"to": [{"namespaceSelector": {}} | OF_DNS]}), "pod api"),
    (out({"to": [OF_DNS]}), ALL),
    (out({"to": [SYSTEM | {"podSelector": labelled(app="other")}]}), ALL),
    (out({"to": [{"namespaceSelector": {"matchExpressions": [{"key": "x", "operator": "DoesNotExist"}]}}]}), "api"),
    (out({"to": [{"ipBlock": {"cidr": "0.0.0.0/0", "except": ["169.254.169.254/32"]}}]}), ""),
    (out({"to": [{"ipBlock": {"cidr": "0.0.0.0/0", "except": ["10.0.0.0/8"]}}]}), "pod dns"),
    (out({"to": [{"ipBlock": {"cidr": "::/0"}}]}), ALL),
    ([out(), out({"ports": [UDP53]})], "pod api"),
]
ALLOW = {"action": "Allow"}


def proxied():
    ports = [{"ports": [{"port": "53", "protocol": "ANY"}], "rules": {"dns": [{"matchPattern": "*"}]}}]
    return cilium("shop", egress=[{"toPorts": ports}])


# Whatever their rules say, these may deny all that leaves or reaches a pod that they select.
FOREIGN = [
    (calico(egress=[ALLOW]), ALL),
    (calico(version="projectcalico.org/v3"), ALL),
    (calico("bank"), "pod"),
    (calico("other"), ""),
    (calico(selector="has(app) && app == 'db'"), "pod"),
    (calico(selector="app == 'none'"), ""),
    (calico(selector="app ~ 'db'"), ALL),
    (calico(selector="projectcalico.org/namespace == 'kube-system'"), "dns"),
    (calico(selector="projectcalico.org/serviceaccount == 'x'"), ALL),
    (calico(namespaceSelector="team == 'b'"), ""),
    (calico(namespaceSelector="team == 'a'"), ALL),
    (calico(namespaceSelector="projectcalico.org/name not in {'shop', 'kube-system'}"), "pod"),
    (calico(serviceAccountSelector="role == 'batch'"), ALL),
    ([calico(), out({})], ALL),
    (cilium(egress=[{"toEntities": ["all"]}]), ALL),
    (cilium("shop", endpointSelector=labelled(**{"k8s:app": "web"})), ALL),
    (cilium(endpointSelector=labelled(**{"reserved:health": ""})), ""),
    (cilium(endpointSelector=labelled(**{"io.kubernetes.pod.namespace": "bank"})), "pod"),
    (cilium(endpointSelector=labelled(**{"io.cilium.k8s.namespace.labels.team": "b"})), ""),
    (cilium(endpointSelector=labelled(**{"io.cilium.k8s.policy.serviceaccount": "x"})), ALL),
    (cilium(endpointSelector=None, nodeSelector={}), ""),
    (cilium() | {"spec": None, "specs": [{"nodeSelector": {}}, {"endpointSelector": {}}]}, ALL),
    (admin(egress=[ALLOW]), ALL),
    (admin(subject={"namespaces": labelled(team="b")}), ""),
    (
        admin("ClusterNetworkPolicy", subject={"pods": {"namespaceSelector": {}, "podSelector": labelled(app="db")}}),
        "pod",
    ),
    (antrea(appliedTo=[{"podSelector": {}}], egress=[ALLOW]), ALL),
    (antrea(appliedTo=[{"podSelector": labelled(app="x")}]), ""),
    (antrea(appliedTo=[{"group": "g"}]), ALL),
    (antrea(egress=[{"appliedTo": [{"podSelector": {}}]}]), ALL),
]
CASES = [*KUBERNETES, *FOREIGN]


@pytest.mark.parametrize(("policies", "expected"), CASES)
def test_a_policy_excuses_only_what_it_may_deny(policies, expected):
    assert denied(policies) == expected


def test_what_is_unread_never_takes_an_excuse_away():
    for policies, expected in CASES:
        assert set(expected.split()) <= set(denied(policies, Surroundings()).split()), policies


def test_a_rule_that_allows_everything_needs_nothing_else_to_be_read():
    assert denied(out({}), Surroundings()) == ""


def test_cilium_may_ignore_a_block_of_addresses_in_the_cluster():
    assert denied(out({"to": [{"ipBlock": {"cidr": "0.0.0.0/0"}}]}), has_cilium=True) == ALL


@pytest.mark.parametrize(
    ("policy", "said", "excuses"),
    [(proxied(), "REFUSED", True), (proxied(), "SERVFAIL", False), (out(), "REFUSED", False)],
)
def test_only_a_proxy_of_dns_answers_with_an_error(policy, said, excuses):
    diagnose = Policies(Listing(SERVICES, {}, (policy,), surroundings=KNOWN))
    assert bool(diagnose.forbidding(replace(DNS, outcome="error", said=said), WEB, None)) is excuses


def test_a_policy_for_the_pods_of_dns_does_not_allow_the_cache_of_a_node():
    diagnose = Policies(Listing(SERVICES, {}, (out({"to": [SYSTEM]}, name="dns"),), surroundings=KNOWN))
    assert diagnose.forbidding(replace(DNS, destination="169.254.25.10"), WEB, None) == "NetworkPolicy shop/dns"


@pytest.mark.parametrize(
    ("selector", "expected"),
    [
        ("", True),
        ("global()", False),
        ("!has(x) && a=='1'", True),
        ('x != "1"', True),
        ("a in {'0', \"1\"}", True),
        ("a not in {'1'} || x not in {}", True),
        ("a == '1' || a == '2' && has(x)", True),
        ("(a == '1' || a == '2') && has(x)", False),
        ("!(b contains '&& y') || !!has(x)", False),
        ("b starts with 'x' && b ends with 'y'", True),
        ("unread/k == '1'", None),
        ("unread/k == '1' && has(x)", False),
        *((broken, None) for broken in ("a == ", "(has(a)", "has(a))", "has(a) has(b)", "has(a) #", "&&", "(" * 5000)),
    ],
    ids=lambda value: str(value)[:40],
)
def test_selectors_of_calico(selector, expected):
    assert holds(selector, Labels({"a": "1", "b": "x && y"}, ("unread/",))) is expected


def places(value):
    for key in list(value) if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else ():
        yield value, key
        yield from places(value[key])


def test_a_malformed_policy_is_no_crash():
    chance = random.Random(87)
    single = [policy for policy, __ in CASES if isinstance(policy, dict) and policy["spec"]]
    for _ in range(1500):
        policy = copy.deepcopy(chance.choice(single))
        holder, key = chance.choice(list(places(policy["spec"])))
        holder[key] = chance.choice([None, 7, "x", "1:2:3", [], [None], ["x"], {}, {"x": 1}, True])
        assert set(denied(policy).split()) <= set(ALL.split())
    assert denied(calico(selector=7)) == ALL
