"""A denied request leads to the default that is missing, or to a rule for exactly that request."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from builders.captured import changed
from builders.logging_errors import dns_logs, outcome

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.grants import Grant

USER = "system:serviceaccount:kube-system:coredns"
OLD = [{"apiGroups": [""], "resources": ["services"], "verbs": ["list", "watch"]}]
SLICES = {"apiGroups": ["discovery.k8s.io"], "resources": ["endpointslices"], "verbs": ["list", "watch"]}
OWN = Grant("ClusterRoleBinding system:coredns", "ClusterRole system:coredns", (f"User {USER}",), json.dumps(OLD))
ROLES = "/apis/rbac.authorization.k8s.io/v1"


def denial(verb="list", resource="endpointslices", group="discovery.k8s.io", user=USER, scope="at the cluster scope"):
    return (
        f'E0104 19:15:04.1 1 reflector.go:138] {resource} "a" is forbidden: User "{user}" cannot {verb} resource '
        f'"{resource}" in API group "{group}" {scope}'
    ).replace(' "a" ', " " if verb == "list" else ' "a" ')


def requests(cluster, *grants):
    """The path and the body of each request, once all that is asked for is allowed."""
    cluster = changed(cluster, "m1", "rbac", grants=grants)
    refusals = outcome(cluster)[2]
    steps = outcome(cluster, *(name for each in refusals for name in each.consent.split()))[1]
    assert len(refusals) == len(steps)
    return [(r["path"].removeprefix(ROLES), json.loads(r["forth"][1])) for s in steps for r in s.args["requests"]]


def test_a_missing_default_binding_is_the_cause_and_no_rule_is_offered():
    cluster = dns_logs(denial())
    objects = {key: each for key, each in cluster.node("m1").rbac.objects.items() if key != OWN.binding}
    found, steps, refusals = outcome(changed(cluster, "m1", "rbac", objects=objects, grants=(), dns_account="coredns"))
    assert found["addon.not_ready@m1"].cause == "rbac.kubeadm_object_missing@m1"
    assert ([each.kind for each in steps], refusals) == (["rbac_objects"], ())


def test_the_rule_is_added_to_a_role_that_only_this_account_has():
    cluster = dns_logs(denial())
    found = outcome(changed(cluster, "m1", "rbac", grants=(OWN,)))[0]
    assert "coredns may not list endpointslices.discovery.k8s.io" in found["addon.dns_broken@m1"].summary
    assert found["addon.not_ready@m1"].cause == "addon.dns_broken@m1"
    ((path, patch),) = requests(cluster, OWN)
    assert (path, [each["value"] for each in patch]) == ("/clusterroles/system:coredns", [OLD, [*OLD, SLICES]])


@pytest.mark.parametrize("grants", [(), (OWN, Grant("RoleBinding kube-public/a", OWN.role, ("Group b",), OWN.rules))])
def test_without_such_a_role_the_account_gets_one_of_its_own(grants):
    (path, role), (__, binding) = requests(dns_logs(denial()), *grants)
    assert (path, role["rules"]) == ("/clusterroles/kuberevive:kube-system:coredns", [SLICES])
    assert binding["subjects"] == [{"kind": "ServiceAccount", "name": "coredns", "namespace": "kube-system"}]


@pytest.mark.parametrize(
    ("edit", "because"),
    [
        ({}, "the ClusterRole system:coredns lacks that default rule"),
        ({"subjects": (f"User {USER}s",)}, "the ClusterRoleBinding system:coredns no longer names that account"),
        ({"role": "ClusterRole view"}, "has the ClusterRole view in place of its default"),
    ],
)
def test_the_default_that_was_changed_is_named(edit, because):
    cluster = changed(dns_logs(denial()), "m1", "rbac", grants=(replace(OWN, **edit),), dns_account="coredns")
    assert outcome(cluster)[0]["addon.dns_broken@m1"].summary.endswith(because)


def test_a_denial_in_a_namespace_opens_only_that_object_there():
    line = denial("get", "configmaps", "", scope='in the namespace "kube-system"')
    (path, role), __ = requests(dns_logs(line), OWN)
    assert path == "/namespaces/kube-system/roles/kuberevive:kube-system:coredns"
    assert role["rules"] == [{"apiGroups": [""], "resources": ["configmaps"], "resourceNames": ["a"], "verbs": ["get"]}]


@pytest.mark.parametrize(
    "cluster",
    [
        lambda: dns_logs(denial("list", "secrets", "")),
        lambda: dns_logs(denial("get", "nodes/proxy", "")),
        lambda: dns_logs(denial(), denial("create", "clusterrolebindings", "rbac.authorization.k8s.io")),
        lambda: dns_logs(denial(user="mallory")),
        lambda: dns_logs(denial(user="system:serviceaccount:kube-system:default"), account="default"),
    ],
)
def test_a_log_gets_nobody_a_right_beyond_the_add_on(cluster):
    assert requests(cluster(), OWN) == []


def test_a_denial_that_a_role_has_lifted_since_is_no_cause():
    cluster = changed(
        dns_logs(denial()),
        "m1",
        "rbac",
        grants=(Grant("ClusterRoleBinding a", "b", OWN.subjects, json.dumps([SLICES])),),
    )
    assert list(outcome(cluster)[0]) == ["addon.not_ready@m1"]
