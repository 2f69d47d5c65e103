"""The expected roles of each version, and of clusters that are hardened or have custom feature gates."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from builders.diagnosed import diagnose
from builders.rbac_cluster import ADMINS, KCM, cluster, findings, rbac_facts, without

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac import RbacObject
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac_defaults import defaults_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan

# The minor version since which kube-apiserver creates each object with default feature gates, from Kubernetes' test
# data (plugin/pkg/auth/authorizer/rbac/bootstrappolicy/testdata, 1.18.20 to 1.36.3). All others are older than 1.18.
SINCE = {
    "system:controller:endpointslicemirroring-controller": 19,
    "system:controller:root-ca-cert-publisher": 20,
    "system:monitoring": 20,
    "system:service-account-issuer-discovery": 20,
    "system:controller:ephemeral-volume-controller": 21,
    "system:controller:ttl-after-finished-controller": 21,
    "system:controller:legacy-service-account-token-cleaner": 29,
    "system:controller:validatingadmissionpolicy-status-controller": 30,
    "system:controller:selinux-warning-controller": 33,
    "system:controller:service-cidrs-controller": 33,
    "system:controller:resource-claim-controller": 34,
    "system:controller:volumeattributesclass-protection-controller": 34,
    "system:controller:device-taint-eviction-controller": 36,
}
# 20, 28, 29 and 36 were captured from fresh clusters (`lab default-objects`). The roles of 24, 31 and 33 are from the
# test data above, which equals these captures in every object; kubeadm's additions are from its source.
CAPTURED = (20, 24, 28, 29, 31, 33, 36)


@pytest.mark.parametrize("minor", range(18, 37))
def test_of_every_version_only_what_it_makes_is_expected(minor: int) -> None:
    """1.36 has a root-ca-cert-publisher, 1.18 has none. Between captured versions, only common objects are expected."""
    expected = {key.partition(" ")[2] for key in defaults_of(minor).bootstrap}
    assert [name for name in expected if SINCE.get(name, 0) > minor] == []
    captured = max((m for m in CAPTURED if m <= minor), default=minor)
    assert {name for name, since in SINCE.items() if since <= captured} <= expected
    assert defaults_of(minor).exact == (minor in CAPTURED)


@pytest.mark.parametrize("minor", range(18, 37))
def test_kubeadms_binding_of_administrators_is_expected_since_1_29(minor: int) -> None:
    """A fresh cluster of 1.28 has none, one of 1.29 has; where it was deleted, nobody is an administrator any more."""
    assert (ADMINS in defaults_of(minor).kubeadm) == (minor >= 29)
    gone = findings(cluster(without(rbac_facts(minor), ADMINS)))
    assert {code: f.severity for (code, _), f in gone.items()} == (
        {"rbac.kubeadm_object_missing": "critical"} if minor >= 29 else {}
    )
    assert "ClusterRoleBinding kubeadm:node-autoapprove-certificate-rotation" in defaults_of(minor).kubeadm


@pytest.mark.parametrize("minor", [18, 19])
def test_a_healthy_cluster_older_than_all_data_is_healthy(minor: int) -> None:
    """Of 1.20 there are roles that it does not have: no finding, no restart of an API server."""
    newer = [key for key in defaults_of(20).bootstrap if SINCE.get(key.partition(" ")[2], 0) > minor]
    assert newer
    facts = replace(without(rbac_facts(20), *newer), version=f"1.{minor}.0")
    names = tuple(name.replace("kubelet-config-1.20", f"kubelet-config-1.{minor}") for name in facts.config_maps)
    roles = {key.replace("kubelet-config-1.20", f"kubelet-config-1.{minor}"): o for key, o in facts.objects.items()}
    meant = {key: RbacObject(json.dumps(dict(m))) for key, m in defaults_of(minor).kubeadm.items()}
    facts = replace(facts, config_maps=names, objects={**roles, **meant})
    found, outcomes = diagnose(cluster(facts), ["rbac"])
    assert found == ()
    assert [o for o in outcomes if o.state == "could_not_tell"] == []


def test_of_a_version_older_than_what_is_known_nothing_is_reported() -> None:
    found, outcomes = diagnose(cluster(replace(rbac_facts(20), version="1.17.3")), ["rbac"])
    assert found == ()
    whys = {o.why for o in outcomes if o.state == "could_not_tell" and o.code.startswith("rbac.")}
    assert whys == {
        "the default roles of version 1.17 are unknown; the oldest known version is 1.18",
    }


GATED = "ClusterRole system:controller:selinux-warning-controller"


@pytest.mark.parametrize(
    ("version", "flag"),
    [
        ("1.36.3", "--feature-gates=SELinuxChangePolicy=false"),
        ("1.36.3", "--feature-gates=AllBeta=false"),
        ("1.36.3", "--emulated-version=1.35"),
        ("1.40.0", "--v=2"),
    ],
)
def test_what_a_feature_gate_or_a_newer_version_removes_is_unknown(version: str, flag: str) -> None:
    facts = without(rbac_facts(36, version=version), GATED)
    subject = cluster(facts)
    nodes = tuple(replace(n, apiserver=replace(n.apiserver, flags=(flag,))) for n in subject.nodes if n.apiserver)
    found, outcomes = diagnose(replace(subject, nodes=nodes), ["rbac"])
    assert found == ()
    (reported,) = {o.why for o in outcomes if o.code == "rbac.bootstrap_object_missing" and o.state == "could_not_tell"}
    assert GATED in reported
    facts = without(facts, KCM)  # every version has that one, whatever its gates are
    nodes = tuple(replace(n, rbac=facts) for n in nodes)
    found, _ = diagnose(replace(subject, nodes=nodes), ["rbac"])
    assert {f.code for f in found} == {"rbac.bootstrap_object_missing"}
    assert GATED.partition(" ")[2] not in "".join(line for f in found for line in f.evidence)


def test_with_the_default_gates_the_same_role_is_missing() -> None:
    assert ("rbac.bootstrap_object_missing", "m2") in findings(cluster(without(rbac_facts(36), GATED)))


CLOSED = (
    "Role kube-public/kubeadm:bootstrap-signer-clusterinfo",
    "RoleBinding kube-public/kubeadm:bootstrap-signer-clusterinfo",
    "ClusterRoleBinding kubeadm:node-autoapprove-bootstrap",
    "ClusterRoleBinding system:public-info-viewer",
)


@pytest.mark.parametrize("also", [(), ("kube-public/cluster-info",)])
def test_a_hardened_cluster_is_left_closed(also: tuple[str, ...]) -> None:
    """kubeadm's documentation advises deleting the binding of cluster-info, and the approval of new nodes."""
    facts = without(rbac_facts(36), *CLOSED)
    facts = replace(facts, config_maps=tuple(name for name in facts.config_maps if name not in also))
    found, _ = diagnose(cluster(facts), ["rbac"])
    assert found == ()


def test_what_was_closed_is_not_opened_with_the_rest() -> None:
    get_nodes = "ClusterRoleBinding kubeadm:get-nodes"
    facts = replace(without(rbac_facts(36), *CLOSED, get_nodes), config_maps=("kube-system/kubeadm-config",))
    subject = cluster(facts)
    found = findings(subject)[("rbac.kubeadm_object_missing", "m1")]
    assert any("rbac.join_access" in line and "cluster-info" in line for line in found.evidence)
    (step,), _ = plan(subject, (found,))
    bodies = "".join(step.args["bodies"])
    assert "kubeadm:get-nodes" in bodies
    assert "anonymous" not in bodies
    assert "autoapprove-bootstrap" not in bodies
    assert step.args["info"] == ""
    allowed = cluster(facts, allow=("rbac.join_access",))
    found = findings(allowed)[("rbac.kubeadm_object_missing", "m1")]
    (step,), _ = plan(allowed, (found,))
    assert "anonymous" in "".join(step.args["bodies"])
    assert step.args["info"] == "yes"


def test_subjects_taken_from_the_anonymous_are_not_missing() -> None:
    key = "ClusterRoleBinding system:public-info-viewer"
    whole = json.loads(rbac_facts(36).objects[key].meaning)
    less = {**whole, "subjects": [s for s in whole["subjects"] if s["name"] != "system:unauthenticated"]}
    assert len(less["subjects"]) < len(whole["subjects"])
    for autoupdate in (True, False):
        facts = rbac_facts(36)
        facts.objects[key] = RbacObject(json.dumps(less), autoupdate)
        assert {f.severity for f in findings(cluster(facts)).values()} <= {"info"}
