"""An object or a right is missing only with evidence that the cluster had it or needs it."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.rbac_cluster import ADMINS, KCM, KUBELET_CLIENT, PROXIER, cluster, rbac_facts, without
from builders.releases import GROUPS, RELEASES, release, with_groups

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.pki.certificate_template import template
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.pki import Cert, PkiFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac import RbacFacts, RbacObject, parse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac_defaults import defaults_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Output, Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, facts_of

MASTERS, GROUP = ("system:masters",), ("kubeadm:cluster-admins",)
YOUNG = "system:controller:resource-claim-controller"  # since 1.34: of the recordings, only 1.36.3 has it


def new(facts: RbacFacts) -> Cluster:
    return with_groups(facts, *GROUPS.get(facts.version, (MASTERS, MASTERS)))


def codes(subject: Cluster) -> set[str]:
    return {f.code for f in diagnose(subject, ["rbac"])[0]}


def unknown(subject: Cluster) -> str:
    return " ".join(o.why for o in diagnose(subject, ["rbac"])[1] if o.state == "could_not_tell")


def created(subject: Cluster) -> list[str]:
    steps, __ = plan(subject, diagnose(subject, ["rbac"])[0])
    bodies = (json.loads(body) for step in steps for body in step.args.get("bodies", ()))
    return [f"{body['kind']} {body['metadata']['name']}" for body in bodies]


def with_object(facts: RbacFacts, key: str, meaning: Any, **more: bool) -> RbacFacts:
    return replace(facts, objects={**facts.objects, key: RbacObject(json.dumps(meaning), **more)})


def reduced(facts: RbacFacts, **more: bool) -> RbacFacts:
    return with_object(facts, KCM, {"rules": json.loads(facts.objects[KCM].meaning)["rules"][1:]}, **more)


@pytest.mark.parametrize("version", RELEASES)
def test_a_new_cluster_of_a_release_that_is_not_recorded_is_healthy(version: str) -> None:
    assert version not in defaults_of(int(version.split(".")[1])).basis.split()
    assert codes(new(release(version))) == set()


@pytest.mark.parametrize("version", RELEASES)
def test_what_was_deleted_or_reduced_there_is_found(version: str) -> None:
    facts = release(version)
    assert codes(new(without(facts, KCM, f"ClusterRoleBinding{KCM[11:]}"))) == {"rbac.bootstrap_object_missing"}
    assert codes(new(reduced(facts))) == {"rbac.bootstrap_rules_missing"}


@pytest.mark.parametrize("version", GROUPS)
def test_each_binding_of_kubeadm_that_was_deleted_there_is_created_and_no_other(version: str) -> None:
    facts = release(version)
    bindings = [key for key in facts.objects if key.startswith("ClusterRoleBinding kubeadm:")]
    bindings.remove("ClusterRoleBinding kubeadm:node-autoapprove-bootstrap")  # deleted to harden a cluster
    assert len(bindings) >= 4
    assert [created(new(without(facts, key))) for key in bindings] == [[key] for key in bindings]


def test_a_right_that_a_later_patch_release_added_is_named_and_not_repaired() -> None:
    assert "ClusterRole system:aggregate-to-edit: missing or reduced" in unknown(new(release("1.24.3")))


@pytest.mark.parametrize("version", ["1.36.0", "1.36.3-rc.0", "1.36.9"])
def test_a_young_role_is_certain_only_in_the_recorded_release(version: str) -> None:
    facts = without(rbac_facts(36), f"ClusterRole {YOUNG}", f"ClusterRoleBinding {YOUNG}")
    assert codes(cluster(facts)) == {"rbac.bootstrap_object_missing"}
    assert codes(cluster(replace(facts, version=version))) == set()
    assert YOUNG in unknown(cluster(replace(facts, version=version)))


def test_a_later_patch_release_has_what_the_recordings_on_both_sides_have() -> None:
    name = "system:controller:legacy-service-account-token-cleaner"  # since 1.29
    facts = without(rbac_facts(29), f"ClusterRole {name}", f"ClusterRoleBinding {name}")
    assert codes(cluster(replace(facts, version="1.29.15"))) == {"rbac.bootstrap_object_missing"}
    assert codes(cluster(replace(facts, version="1.29.1"))) == set()


@pytest.mark.parametrize("kind", ["ClusterRole", "ClusterRoleBinding"])
def test_a_role_and_its_binding_prove_each_other(kind: str) -> None:
    (found,), __ = diagnose(new(without(release("1.34.3"), f"{kind} {YOUNG}")), ["rbac"])
    assert (found.repair, found.evidence[0]) == ("rbac_bootstrap", f"{kind}: {YOUNG}")


def test_the_version_of_a_kubelet_proves_nothing() -> None:
    """Its package was upgraded to 1.36.3, and the API server of 1.34.3 is down."""
    names = dict.fromkeys(release("1.34.3").objects, RbacObject())
    facts = replace(release("1.34.3"), source="etcd", objects=names, why="not listening", version="", auth_config=None)
    assert codes(with_groups(facts, GROUP, GROUP)) == set()


def test_what_kube_apiserver_wrote_itself_lacks_nothing() -> None:
    """A new version may drop a right that all recordings have, as 1.36 did."""
    facts = rbac_facts(36, version="1.40.0")
    assert codes(cluster(reduced(facts))) == {"rbac.bootstrap_rules_missing"}
    assert (codes(cluster(reduced(facts, untouched=True))), unknown(cluster(reduced(facts, untouched=True)))) == (
        set(),
        "",
    )
    assert codes(cluster(reduced(facts, untouched=True, autoupdate=False))) == {"rbac.autoupdate_off"}


@pytest.mark.parametrize(
    ("minor", "of_admin", "of_client", "needed"),
    [
        (36, MASTERS, MASTERS, []),  # upgraded from 1.28 without new certificates
        (36, GROUP, GROUP, [ADMINS]),
        (36, MASTERS, GROUP, [ADMINS]),
        (36, GROUP, (), [KUBELET_CLIENT, ADMINS]),
        (34, MASTERS, (), [KUBELET_CLIENT]),
        (28, GROUP, MASTERS, [ADMINS]),  # a newer kubeadm has made admin.conf
    ],
)
def test_the_certificates_tell_which_bindings_are_needed(
    minor: int, of_admin: tuple[str, ...], of_client: tuple[str, ...], needed: list[str]
) -> None:
    subject = with_groups(without(rbac_facts(minor), ADMINS, KUBELET_CLIENT), of_admin, of_client)
    assert (created(subject), unknown(subject)) == (needed, "")


def test_one_master_with_a_new_certificate_needs_the_binding() -> None:
    facts = without(rbac_facts(36), KUBELET_CLIENT)
    old, joined = with_groups(facts, GROUP, GROUP), with_groups(facts, GROUP, ())
    assert created(replace(old, nodes=(*old.nodes[:2], joined.nodes[2]))) == [KUBELET_CLIENT]


def test_without_the_certificate_it_is_unknown() -> None:
    subject = cluster(without(rbac_facts(36), KUBELET_CLIENT))
    for node in subject.nodes:
        subject = changed(subject, node.name, "pki", certs=facts_of(node, PkiFacts).certs[:-1])
    assert codes(subject) == set()
    assert "the certificate apiserver-kubelet-client could not be read" in unknown(subject)


@pytest.mark.parametrize("key", [ADMINS, KUBELET_CLIENT, PROXIER])
def test_a_binding_of_another_name_does_as_well(key: str) -> None:
    facts = with_object(without(rbac_facts(36), key), "ClusterRoleBinding ours", defaults_of(36).kubeadm[key])
    assert codes(cluster(facts)) == set()


def test_kube_proxy_needs_its_binding_although_1_20_was_recorded_without_it() -> None:
    assert created(cluster(without(rbac_facts(20), PROXIER))) == [PROXIER]


def test_the_configuration_of_the_kubelets_may_have_another_name() -> None:
    """kubeadm 1.23 has the gate UnversionedKubeletConfigMap. A role with the usual name proves the usual ConfigMap."""
    facts = replace(rbac_facts(24), version="1.23.5", objects={**rbac_facts(24).objects, **release("1.23.5").objects})
    assert codes(cluster(facts)) == set()
    role = "Role kube-system/kubeadm:kubelet-config-1.23"
    assert codes(cluster(with_object(facts, role, defaults_of(23).kubeadm[role]))) == {"rbac.kubeadm_object_missing"}


@pytest.mark.parametrize(
    ("profile", "kubeadm", "group"), [("legacy", "1.29.6", "system:masters"), ("current", "", "kubeadm:cluster-admins")]
)
def test_a_lost_admin_conf_gets_the_group_of_the_cluster_not_of_the_package(
    profile: str, kubeadm: str, group: str
) -> None:
    subject = changed(captured(profile, "healthy"), "m1", "pki", kubeadm=kubeadm)
    node, lost = subject.node("m1"), Cert("admin.conf", "/etc/kubernetes/admin.conf", "kubeconfig", "empty")
    values = template(lost, node, replace(subject, nodes=(node,)))
    assert values is not None
    assert values[1] == group


def parsed(*bindings: dict[str, Any]) -> RbacFacts:
    """Of an API server that has nothing but these ClusterRoleBindings."""
    bodies: list[Any] = [{"items": []}] * 15
    bodies[1], bodies[6], bodies[7] = {"items": bindings}, {"data": {}}, {"gitVersion": "v1.36.3"}
    text = "".join(f"{json.dumps(body)}\n@code=200\n" for body in bodies)
    return parse(Section("rbac", "ok", values={"api": "asked"}, outputs={"objects": Output(0, text)}))


@pytest.mark.parametrize(
    ("owners", "untouched"),
    [
        ({"kube-apiserver": ["f:roleRef", "f:subjects"], "kubectl-label": ["f:metadata"]}, True),
        ({"kube-apiserver": ["f:roleRef"], "kubectl-edit": ["f:subjects"]}, False),
        ({}, False),
    ],
)
def test_who_wrote_an_object_last_is_read(owners: dict[str, list[str]], untouched: bool) -> None:
    fields = [{"manager": name, "fieldsV1": {field: {} for field in own}} for name, own in owners.items()]
    facts = parsed({"metadata": {"name": "cluster-admin", "managedFields": fields}})
    assert facts.objects["ClusterRoleBinding cluster-admin"].untouched == untouched


def test_of_an_operators_bindings_those_are_kept_that_can_stand_in_for_kubeadms() -> None:
    names = ("kube-apiserver-kubelet-client", "alice")
    facts = parsed(*({"metadata": {"name": name}, "subjects": [{"kind": "User", "name": name}]} for name in names))
    assert list(facts.objects) == ["ClusterRoleBinding kube-apiserver-kubelet-client"]
