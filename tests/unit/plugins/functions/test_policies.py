"""Which questions the rules of a network policy can deny."""

from __future__ import annotations

import copy
import random
from dataclasses import replace

import pytest
from builders.policies import admin, antrea, calico, cilium, plain

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.functions.policies.calico_selector import (
    holds,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.functions.policies.matching import Labels
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.functions.policies.verdict import Policies
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.functions.listing import (
    Listing,
    RunningPod,
    Surroundings,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.functions.questions import Question, Services

WEB = RunningPod("shop/web", "1", "10.244.1.2", labels={"app": "web"})
DB = RunningPod("bank/db", "2", "10.244.2.2", labels={"app": "db"})
COREDNS = RunningPod("kube-system/coredns-1", "3", "10.244.0.2", labels={"k8s-app": "kube-dns"})
NAME = "kubernetes.io/metadata.name"
KNOWN = Surroundings(
    namespaces={"shop": {NAME: "shop", "team": "a"}, "bank": {NAME: "bank"}, "kube-system": {NAME: "kube-system"}},
    apiservers=(("192.168.0.1", 6443),),
    dns_pods=(COREDNS,),
    accounts={WEB.name: "front", DB.name: "default", COREDNS.name: "coredns"},
    account_labels={"shop/front": {"role": "ui"}, "bank/default": {}, "kube-system/coredns": {}},
    tiers={"early": {"order": 10}, "lenient": {"order": 20, "defaultAction": "Pass"}, "late": {"order": 2e6}},
    network_sets=({"metadata": {"labels": {"set": "db"}}, "spec": {"nets": ["10.244.2.0/24"]}},),
)
SERVICES = Services("10.96.0.1", ("10.96.0.10",), "")
POD = Question("pod_to_pod", "w1", WEB.name, 7, WEB.address, DB.address, 61009, "tcp", "timeout")
API = replace(POD, function="service", destination="10.96.0.1", port=443)
DNS = replace(POD, function="dns", destination="10.96.0.10", port=53, protocol="udp", name="kubernetes.default.svc.x")
ALL = "pod api dns"


def denied(policies, known=KNOWN, **more):
    """Return the questions whose timeout the policies excuse."""
    policies = tuple(policies) if isinstance(policies, list) else (policies,)
    judge = Policies(Listing(SERVICES, {}, policies, surroundings=known, **more))
    cases = {"pod": (POD, WEB, DB), "api": (API, WEB, None), "dns": (DNS, WEB, None)}
    return " ".join(name for name, case in cases.items() if judge.forbidding(*case))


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
ALLOW, DENY, PASS, LOG = ({"action": each} for each in ("Allow", "Deny", "Pass", "Log"))


def but(**rule):
    """A policy of Calico that denies one thing, and allows the rest."""
    return calico(egress=[DENY | rule, ALLOW])


CALICO = [
    (calico(), ALL),
    (calico(version="projectcalico.org/v3"), ALL),
    (calico(types=["Ingress", "Egress"], ingress=[ALLOW], egress=[ALLOW]), ""),
    (calico(types=["Ingress", "Egress"], egress=[ALLOW]), "pod dns"),
    (calico(types=None, egress=[ALLOW]), "pod dns"),
    (calico(egress=[LOG]), ALL),
    (calico(egress=[LOG, ALLOW, DENY]), ""),
    (calico(egress=[PASS, DENY]), ""),
    (calico("bank"), ""),
    (calico(preDNAT=True), ""),
    (calico(selector="has(app) && app == 'db'"), ""),
    (calico(selector="app == 'db' || app == 'web'"), ALL),
    (calico(selector="app ~ 'db'"), ALL),
    (calico(namespaceSelector="team == 'b'"), ""),
    (calico(namespaceSelector="team == 'a'"), ALL),
    (calico(namespaceSelector="projectcalico.org/name not in {'shop', 'kube-system'}"), ""),
    (calico(serviceAccountSelector="role == 'batch'"), ""),
    (calico(serviceAccountSelector="role == 'ui'"), ALL),
    (but(destination={"nets": ["192.0.2.1/32"]}), ""),
    (but(destination={"nets": ["192.168.0.0/24"]}), "api"),
    (but(destination={"notNets": ["10.244.0.0/16"]}), "api"),
    (but(protocol="UDP"), "dns"),
    (but(notProtocol=6), "dns"),
    (but(protocol="ICMP", icmp={"type": 8}), ""),
    (but(ipVersion=6), ""),
    (but(protocol="TCP", destination={"ports": [22, "2379:2380"]}), ""),
    (but(protocol="TCP", destination={"notPorts": [6443]}), "pod"),
    (but(source={"serviceAccounts": {"names": ["other"]}}), ""),
    (but(source={"selector": "app == 'web'"}), ALL),
    (but(destination={"namespaceSelector": "all()", "selector": "app == 'db'"}), "pod"),
    (but(destination={"namespaceSelector": "all()", "notSelector": "app == 'db'"}), "dns"),
    (but(destination={"selector": "set == 'db'"}), "pod api"),
    (but(destination={"domains": ["example.org"]}), ALL),
    (calico(egress=[ALLOW | {"http": {"methods": ["GET"]}}]), ALL),
    (calico(egress=[ALLOW | {"destination": {"services": {"name": "kubernetes", "namespace": "default"}}}]), "pod dns"),
    (calico(egress=[ALLOW | {"destination": {"selector": "k8s-app == 'kube-dns'"}}]), "pod api"),
    (calico("shop", egress=[ALLOW | {"destination": {"selector": "k8s-app == 'kube-dns'"}}]), ALL),
    ([calico(), calico(egress=[ALLOW])], ""),
    ([calico(order=2, egress=[DENY]), calico(order=1, egress=[ALLOW])], ""),
    ([calico(order=1, egress=[DENY]), calico(order=2, egress=[ALLOW])], ALL),
    ([calico(order=1, egress=[ALLOW]), calico(order=1, egress=[DENY])], ALL),
    ([calico(order=2000, egress=[DENY]), out({"ports": [UDP53]})], "pod api"),
    ([calico(order=100, egress=[ALLOW]), out()], ""),
    ([calico(tier="early"), calico(egress=[ALLOW])], ALL),
    ([calico(tier="early", egress=[ALLOW]), calico()], ""),
    ([calico(tier="early", egress=[PASS]), calico()], ALL),
    ([calico(tier="lenient")], ""),
    ([calico(tier="late"), calico(egress=[ALLOW])], ""),
    ([calico(tier="unread", egress=[ALLOW]), calico()], ALL),
]
EVERYTHING = [{"toEntities": ["all"]}]
NO_DEFAULT = {"enableDefaultDeny": {"egress": False}}
TO_DNS = {"toEndpoints": [{"matchLabels": {"k8s:io.kubernetes.pod.namespace": "kube-system"}}]}


def proxied(pattern):
    ports = [{"ports": [{"port": "53", "protocol": "ANY"}], "rules": {"dns": [{"matchPattern": pattern}]}}]
    return cilium("shop", egress=[TO_DNS | {"toPorts": ports}])


CILIUM = [
    (cilium(egress=EVERYTHING, egressDeny=[{"toCIDR": ["192.0.2.1/32"]}]), ""),
    (cilium(egressDeny=[{"toCIDR": ["192.0.2.1/32"]}]), ALL),
    (cilium(egressDeny=[{"toCIDR": ["192.0.2.1/32"]}], **NO_DEFAULT), ""),
    (cilium(egressDeny=[{"toCIDRSet": [{"cidr": "0.0.0.0/0"}]}], **NO_DEFAULT), "api"),
    (cilium(egressDeny=[{"toEntities": ["kube-apiserver"]}], **NO_DEFAULT), "api"),
    (cilium(egressDeny=[{"toPorts": [{"ports": [{"port": "53", "protocol": "UDP"}]}]}], egress=EVERYTHING), "dns"),
    (cilium(ingressDeny=[{"fromEntities": ["world"]}], ingress=[{"fromEntities": ["cluster"]}]), ""),
    (cilium("bank", ingressDeny=[{"fromEntities": ["all"]}], ingress=[{"fromEntities": ["all"]}]), "pod"),
    (cilium("shop", endpointSelector={"matchLabels": {"k8s:app": "web"}}, egress=[{}]), ALL),
    (cilium("shop", ingress=[{}]), ""),
    (cilium(endpointSelector={"matchLabels": {"reserved:health": ""}}, egress=[{}]), ""),
    (cilium(endpointSelector={"matchLabels": {"io.cilium.k8s.namespace.labels.team": "b"}}, egress=[{}]), ""),
    (cilium(endpointSelector={"matchLabels": {"io.cilium.k8s.policy.serviceaccount": "x"}}, egress=[{}]), ""),
    (cilium(endpointSelector=None, nodeSelector={}, egress=[{}]), ""),
    (cilium(egress=[{"toEndpoints": [{}]}]), "api"),
    (cilium("shop", egress=[{"toEndpoints": [{}]}]), ALL),
    (cilium(egress=[{"toCIDR": ["0.0.0.0/0"]}]), ALL),
    (cilium(egress=[{"toEntities": ["cluster"]}]), ""),
    (proxied("*"), "pod api"),
    (proxied("*.*.svc.x"), "pod api"),
    (proxied("*.svc.x"), ALL),
    (cilium() | {"spec": None, "specs": [cilium(egress=[{}])["spec"], cilium(egress=[TO_DNS])["spec"]]}, "pod api"),
    ([out(), cilium(egress=EVERYTHING, **NO_DEFAULT)], ""),
    ([out({}), cilium(egressDeny=[TO_DNS], **NO_DEFAULT)], "dns"),
]
PODS = {"to": [{"namespaces": {}}]}
BASELINE, CLUSTER = "BaselineAdminNetworkPolicy", "ClusterNetworkPolicy"
CLUSTER_WIDE = [
    (admin(egress=[DENY | PODS]), "pod dns"),
    (admin(egress=[ALLOW | PODS]), ""),
    (admin(egress=[DENY | PODS], subject={"namespaces": labelled(team="b")}), ""),
    (admin(egress=[DENY | {"to": [{"networks": ["192.0.2.0/24"]}]}]), ""),
    (admin(egress=[DENY | {"to": [{"nodes": {}}]}]), "api"),
    (admin(egress=[DENY | PODS | {"ports": [{"portNumber": UDP53}]}]), "dns"),
    (admin(egress=[DENY | PODS | {"ports": [{"portRange": {"start": 1, "end": 1024}}]}]), ""),
    (admin(ingress=[DENY | {"from": [{"pods": {"namespaceSelector": {}, "podSelector": labelled(app="x")}}]}]), ""),
    ([admin(priority=1, egress=[PASS | PODS]), admin(priority=2, egress=[DENY | PODS])], ""),
    ([admin(egress=[ALLOW | PODS]), out()], "api"),
    ([admin(egress=[DENY | PODS]), out({})], "pod dns"),
    ([admin(BASELINE, egress=[DENY | PODS])], "pod dns"),
    ([admin(BASELINE, egress=[DENY | PODS]), out({})], ""),
    ([admin(CLUSTER, tier="Baseline", egress=[DENY | PODS]), out({})], ""),
    ([admin(CLUSTER, tier="Admin", egress=[{"action": "Accept"} | PODS]), out()], "api"),
    (admin(CLUSTER, egress=[DENY | PODS | {"protocols": [{"udp": {"destinationPort": {"number": 53}}}]}]), "dns"),
    (antrea(appliedTo=[{"podSelector": {}}], egress=[ALLOW]), ""),
    (antrea(appliedTo=[{"podSelector": {}}], egress=[{"action": "Drop"}]), ALL),
    (antrea(appliedTo=[{"podSelector": labelled(app="x")}], egress=[{"action": "Drop"}]), ""),
    (antrea(appliedTo=[{"group": "g"}], egress=[{"action": "Reject", "ports": [UDP53]}]), "dns"),
]
CASES = [*KUBERNETES, *CALICO, *CILIUM, *CLUSTER_WIDE]


@pytest.mark.parametrize(("policies", "expected"), CASES)
def test_a_policy_excuses_only_what_its_rules_can_deny(policies, expected):
    assert denied(policies) == expected


def test_what_is_unread_never_takes_an_excuse_away():
    for policies, expected in CASES:
        assert set(expected.split()) <= set(denied(policies, Surroundings()).split()), policies


def test_a_rule_that_allows_everything_needs_nothing_else_to_be_read():
    policies = [calico(namespaceSelector="team == 'a'", serviceAccountSelector="has(x)", egress=[ALLOW])]
    assert denied(policies, Surroundings()) == ""


def test_cilium_may_ignore_a_block_of_addresses_in_the_cluster():
    assert denied(out({"to": [{"ipBlock": {"cidr": "0.0.0.0/0"}}]}), has_cilium=True) == ALL


@pytest.mark.parametrize(
    ("policy", "said", "excuses"),
    [(proxied("a.b"), "REFUSED", True), (proxied("a.b"), "SERVFAIL", False), (out(), "REFUSED", False)],
)
def test_only_a_proxy_of_dns_answers_with_an_error(policy, said, excuses):
    judge = Policies(Listing(SERVICES, {}, (policy,), surroundings=KNOWN))
    assert bool(judge.forbidding(replace(DNS, outcome="error", said=said), WEB, None)) is excuses


def test_a_policy_for_the_pods_of_dns_does_not_allow_the_cache_of_a_node():
    judge = Policies(Listing(SERVICES, {}, (out({"to": [SYSTEM]}, name="dns"),), surroundings=KNOWN))
    assert judge.forbidding(replace(DNS, destination="169.254.25.10"), WEB, None) == "NetworkPolicy shop/dns"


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
    assert denied(calico(egress=[{"action": 7}, ALLOW])) == ALL
