"""Roles and bindings beside those a cluster starts with: data, comparison, checks and repairs, from facts alone."""

from __future__ import annotations

import base64
import json
from dataclasses import replace

import pytest
from builders.captured import changed
from builders.diagnosed import diagnose
from builders.parsed import parsed_rbac
from builders.rbac_cluster import ADMINS, KCM, NOW, cluster, findings, rbac_facts, without

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.rbac import restart_at, view
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac import (
    AggregatedApi,
    AuthConfig,
    RbacObject,
    parse,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac_defaults import (
    atoms,
    defaults_of,
    minor_of,
    uncovered,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Output, Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import load
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.recovery_wait import stuck
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster


@pytest.mark.parametrize(("minor", "roles"), [(20, 60), (28, 62), (36, 69)])
def test_the_data_is_what_a_fresh_cluster_has(minor: int, roles: int) -> None:
    defaults = defaults_of(minor)
    assert defaults.exact
    assert sum(key.startswith("ClusterRole ") for key in defaults.bootstrap) == roles
    assert atoms(defaults.bootstrap["ClusterRole cluster-admin"]) == {("res", "*", "*", "*", "*"), ("url", "*", "*")}
    assert "kube-public/cluster-info" in defaults.config_maps


def test_between_two_versions_only_what_both_have_is_expected() -> None:
    defaults = defaults_of(35)
    assert (defaults.basis, defaults.exact) == ("1.33.13 and 1.36.3", False)
    for minor in (33, 36):
        there = defaults_of(minor).bootstrap
        assert set(defaults.bootstrap) <= set(there)
        assert [k for k, m in defaults.bootstrap.items() if uncovered(atoms(m), atoms(there[k]))] == []
    assert set(defaults.bootstrap) == set(defaults_of(33).bootstrap) & set(defaults_of(36).bootstrap)


def test_a_version_outside_the_data_uses_the_nearest_and_says_so() -> None:
    assert (defaults_of(40).basis, defaults_of(40).exact) == ("1.36.3", False)
    seen = view(cluster(rbac_facts(36, version="1.40.0")))
    assert not isinstance(seen, str)
    assert "the defaults of this exact version are unknown" in seen.by


@pytest.mark.parametrize(
    ("minor", "name"),
    [(18, "kubelet-config-1.18"), (23, "kubelet-config-1.23"), (24, "kubelet-config"), (36, "kubelet-config")],
)
def test_the_name_of_kubelets_configuration_follows_the_version(minor: int, name: str) -> None:
    defaults = defaults_of(minor)
    assert f"kube-system/{name}" in defaults.config_maps
    assert f"Role kube-system/kubeadm:{name}" in defaults.kubeadm
    role = defaults.kubeadm[f"RoleBinding kube-system/kubeadm:{name}"]["roleRef"]["name"]
    assert role == f"kubeadm:{name}"


@pytest.mark.parametrize(
    ("text", "minor"), [("1.36.3", 36), ("v1.20.15", 20), ("1.28", 28), ("", None), ("main", None), ("2.1", None)]
)
def test_minor_of_a_version(text: str, minor: int | None) -> None:
    assert minor_of(text) == minor


def test_a_star_covers_every_word_in_its_place() -> None:
    all_of = frozenset([("res", "*", "*", "*", "*"), ("url", "*", "*")])
    assert uncovered([("res", "apps", "deployments", "*", "get"), ("url", "/livez", "get")], all_of) == ()
    some = frozenset([("res", "", "pods", "web", "get"), ("url", "/healthz/*", "get")])
    lacks = uncovered(
        [("res", "", "pods", "*", "get"), ("url", "/healthz/etcd", "get"), ("url", "/livez", "get")], some
    )
    assert lacks == (("res", "", "pods", "*", "get"), ("url", "/livez", "get"))


@pytest.mark.parametrize("minor", range(20, 37))
def test_nothing_is_wrong_with_what_a_cluster_is_created_with(minor: int) -> None:
    found, outcomes = diagnose(cluster(rbac_facts(minor)), ["rbac"])
    assert found == ()
    assert [o for o in outcomes if o.state == "could_not_tell"] == []


def test_what_an_operator_added_is_no_finding() -> None:
    facts = rbac_facts()
    meaning = json.loads(facts.objects[KCM].meaning)
    meaning["rules"].append({"apiGroups": ["x"], "resources": ["y"], "verbs": ["*"]})
    more = replace(facts, objects={**facts.objects, KCM: RbacObject(json.dumps(meaning))})
    assert findings(cluster(more)) == {}


def test_missing_objects_are_brought_back_by_one_restart_beside_no_leader() -> None:
    broken = cluster(without(rbac_facts(), KCM, f"ClusterRoleBinding{KCM[11:]}"))
    (key,) = findings(broken)
    assert key == ("rbac.bootstrap_object_missing", "m2")  # m3 leads
    found = findings(broken)[key]
    assert "2 of 133" in found.summary
    assert found.evidence[0] == "ClusterRole: system:kube-controller-manager"
    steps, refusals = plan(broken, tuple(findings(broken).values()))
    assert [(s.kind, s.host) for s in steps] == [("rbac_bootstrap", "m2")]
    assert refusals == ()
    assert steps[0].args["components"] == ["kube-apiserver"]


def test_an_apiserver_that_does_not_serve_anyway_is_the_one_to_restart() -> None:
    nodes = cluster(without(rbac_facts(), KCM)).nodes
    assert nodes[0].apiserver is not None
    sick = replace(nodes[0], apiserver=replace(nodes[0].apiserver, readyz=403))
    chosen = restart_at(Cluster((sick, *nodes[1:]), NOW))
    assert chosen is not None
    assert chosen.name == "m1"


def test_reduced_roles_name_what_they_lack() -> None:
    facts = rbac_facts()
    meaning = json.loads(facts.objects[KCM].meaning)
    meaning["rules"] = meaning["rules"][1:]
    less = replace(facts, objects={**facts.objects, KCM: RbacObject(json.dumps(meaning))})
    found = findings(cluster(less))[("rbac.bootstrap_rules_missing", "m2")]
    assert found.repair == "rbac_bootstrap"
    assert found.evidence[0].startswith(f"{KCM} lacks: create events")


def test_a_binding_to_another_role_lacks_its_own() -> None:
    key = "ClusterRoleBinding cluster-admin"
    facts = rbac_facts()
    other = {**json.loads(facts.objects[key].meaning)}
    other["roleRef"] = {**other["roleRef"], "name": "view"}
    changed = replace(facts, objects={**facts.objects, key: RbacObject(json.dumps(other))})
    found = findings(cluster(changed))[("rbac.bootstrap_rules_missing", "m2")]
    assert found.evidence[0] == f"{key} lacks: ClusterRole cluster-admin as its role"


def test_a_protected_object_that_lacks_a_part_needs_consent() -> None:
    facts = replace(
        rbac_facts(), objects={**rbac_facts().objects, KCM: RbacObject(json.dumps({"rules": []}), autoupdate=False)}
    )
    found = findings(cluster(facts))
    assert list(found) == [("rbac.autoupdate_off", "m2")]
    steps, refusals = plan(cluster(facts), tuple(found.values()))
    assert steps == ()
    assert refusals[0].consent == "rbac.autoupdate_off"
    steps, _ = plan(cluster(facts, allow=("rbac.autoupdate_off",)), tuple(found.values()))
    assert steps[0].args["paths"] == ["/apis/rbac.authorization.k8s.io/v1/clusterroles/system:kube-controller-manager"]


def test_a_protected_object_that_is_whole_is_only_reported() -> None:
    facts = rbac_facts()
    kept = replace(facts, objects={**facts.objects, KCM: replace(facts.objects[KCM], autoupdate=False)})
    found = findings(cluster(kept))[("rbac.autoupdate_off", "m2")]
    assert (found.severity, found.repair) == ("info", "")


@pytest.mark.parametrize(
    ("gone", "severity"),
    [(ADMINS, "critical"), ("ClusterRoleBinding kubeadm:kubelet-bootstrap", "warning")],
)
def test_what_kubeadm_made_is_made_again(gone: str, severity: str) -> None:
    broken = cluster(without(rbac_facts(), gone))
    found = findings(broken)[("rbac.kubeadm_object_missing", "m1")]
    assert found.severity == severity
    (step,), _ = plan(broken, (found,))
    assert step.kind == "rbac_objects"
    body = json.loads(step.args["bodies"][0])
    assert f"{body['kind']} {body['metadata']['name']}" == gone
    assert body["roleRef"] == defaults_of(36).kubeadm[gone]["roleRef"]
    assert step.args["paths"] == ["/apis/rbac.authorization.k8s.io/v1/clusterrolebindings"]


def test_config_maps_of_kubeadm() -> None:
    facts = replace(rbac_facts(), config_maps=("kube-system/kubeadm-config", "kube-system/other"))
    found = findings(cluster(facts))[("rbac.kubeadm_object_missing", "m1")]
    (step,), _ = plan(cluster(facts), (found,))
    assert (step.args["info"], step.args["kubelet_map"], step.args["bodies"]) == ("yes", "kubelet-config", [])
    memory = replace(rbac_facts(), config_maps=("kube-public/cluster-info", "kube-system/kubelet-config"))
    (lost,) = findings(cluster(memory)).values()
    assert (lost.code, lost.severity, lost.repair) == ("rbac.kubeadm_config_missing", "warning", "kubeadm_config")


def test_a_cluster_without_kubeadm_misses_nothing_of_it() -> None:
    facts = replace(without(rbac_facts(), *defaults_of(36).kubeadm), config_maps=("kube-system/coredns",))
    assert findings(cluster(facts)) == {}


def test_the_binding_of_kube_proxy_is_expected_where_kube_proxy_is() -> None:
    key = "ClusterRoleBinding kubeadm:node-proxier"
    assert list(findings(cluster(without(rbac_facts(), key)))) == [("rbac.kubeadm_object_missing", "m1")]
    bare = replace(without(rbac_facts(), key), config_maps=defaults_of(36).config_maps)
    assert findings(cluster(bare)) == {}


def test_only_names_where_only_etcd_answers() -> None:
    names = {key: RbacObject() for key in rbac_facts().objects if key != KCM}
    facts = rbac_facts(
        source="etcd", objects=names, why="kube-apiserver is not listening", version="", auth_config=None
    )
    found, outcomes = diagnose(cluster(facts), ["rbac"])
    assert [f.code for f in found] == ["rbac.bootstrap_object_missing"]
    unknown = {o.code for o in outcomes if o.state == "could_not_tell"}
    assert unknown == {
        "rbac.bootstrap_rules_missing",
        "rbac.autoupdate_off",
        "apiserver.extension_auth_config",
        "apiserver.aggregated_api_down",
        "apiserver.webhook_unavailable",
        "apiserver.admission_failing",
        "apiserver.webhook_ignored",
        "apiserver.webhook_bypassed",
    }


def test_the_master_that_may_read_everything_is_believed_first() -> None:
    locked = parsed_rbac(why="lets nobody read")
    assert findings(cluster(locked, rbac_facts(), locked)) == {}


def test_it_is_unknown() -> None:
    locked = parsed_rbac(why="kube-apiserver is not listening")
    found, outcomes = diagnose(cluster(locked), ["rbac"])
    assert found == ()
    assert any("is not listening" in o.why for o in outcomes if o.code == "rbac.bootstrap_object_missing")


def test_without_rbac_among_the_authorizers_nothing_is_missed() -> None:
    assert findings(cluster(without(rbac_facts(modes=("AlwaysAllow",)), KCM))) == {}


@pytest.mark.parametrize(
    ("config", "repair", "phrase"),
    [
        (AuthConfig(("client-ca-file",), ("client-ca-file",)), "auth_config_reset", "invalid certificate"),
        (AuthConfig(("client-ca-file",), (), ("aa",), ()), "", "lacks requestheader-client-ca-file"),
        (
            AuthConfig(("client-ca-file", "requestheader-client-ca-file"), (), ("aa",), ("old",)),
            "auth_config_reset",
            "does not contain the current CA",
        ),
        (None, "", "is missing"),
    ],
)
def test_what_aggregated_servers_shall_believe(config: AuthConfig | None, repair: str, phrase: str) -> None:
    found = findings(cluster(rbac_facts(auth_config=config)))[("apiserver.extension_auth_config", "m1")]
    assert (found.repair, phrase in found.summary) == (repair, True)


def test_an_aggregated_api_that_does_not_answer() -> None:
    apis = (
        AggregatedApi("v1beta1.metrics.k8s.io", "kube-system/metrics-server", "False (MissingEndpoints)"),
        AggregatedApi("v1.other", "x/y", "True"),
    )
    found = findings(cluster(rbac_facts(aggregated=apis, terminating=("old",))))[
        ("apiserver.aggregated_api_down", "m1")
    ]
    assert found.severity == "warning"
    assert found.evidence == (
        "APIService v1beta1.metrics.k8s.io: service kube-system/metrics-server, Available: False (MissingEndpoints)",
        "namespaces that cannot be deleted until then: old",
        "if its server was uninstalled: kubectl delete apiservice v1beta1.metrics.k8s.io",
    )


def test_check_mode_subtracts_what_would_be_done() -> None:
    load()
    broken = cluster(without(rbac_facts(), KCM, ADMINS))
    steps = plan(broken, tuple(findings(broken).values()))[0]
    assert findings(predict(broken, steps)) == {}


def test_an_answer_that_was_cut_off_is_no_answer() -> None:
    section = Section(
        "rbac", "ok", values={"api": "asked"}, outputs={"objects": Output(0, '{"items":[]}\n@code=200\n')}
    )
    with pytest.raises(ValueError, match="not all requests succeeded"):
        parse(section)


def test_keys_of_etcd_are_names() -> None:

    keys = [
        "/registry/clusterroles/cluster-admin",
        "/registry/rolebindings/kube-system/mine",
        "/registry/configmaps/kube-public/cluster-info",
    ]
    kvs = [{"key": base64.b64encode(key.encode()).decode()} for key in keys]
    section = Section(
        "rbac",
        "ok",
        values={"api": "not_listening"},
        outputs={"keys": Output(0, json.dumps({"kvs": kvs}) + "\n@code=200\n" * 8)},
    )
    facts = parse(section)
    assert (facts.source, list(facts.objects)) == ("etcd", ["ClusterRole cluster-admin"])
    assert facts.config_maps == ("kube-public/cluster-info",)
    assert "is not listening" in facts.why


@pytest.mark.parametrize(("down", "restarted"), [({"m2"}, ["m1"]), ({"m2", "m3"}, [])])
def test_an_apiserver_that_is_down_does_not_prevent_it_while_two_run(down: set[str], restarted: list[str]) -> None:
    """Seed 178: it was chosen for the restart, which was then refused."""
    nodes = cluster(without(rbac_facts(), KCM)).nodes
    stopped = (replace(n, apiserver=n.apiserver and replace(n.apiserver, listening=n.name not in down)) for n in nodes)
    broken = Cluster(tuple(stopped), NOW)
    steps, refusals = plan(broken, tuple(findings(broken).values()))
    assert [step.host for step in steps] == restarted
    assert bool(refusals) != bool(restarted)


@pytest.mark.parametrize(
    ("also", "cause"),
    [
        (ADMINS, ""),
        ("ClusterRole system:public-info-viewer", "rbac.bootstrap_object_missing@m1"),
        ("ClusterRoleBinding system:public-info-viewer", "rbac.bootstrap_object_missing@m1"),
    ],
)
def test_only_the_role_of_the_probes_explains_an_apiserver_that_is_down(also: str, cause: str) -> None:
    broken = changed(cluster(without(rbac_facts(), KCM, also)), "m2", "apiserver", listening=False)
    assert [f.cause for f in diagnose(broken, ["apiserver", "rbac"])[0] if f.code == "apiserver.down"] == [cause]


def test_missing_defaults_are_waited_for_while_an_apiserver_restarts() -> None:
    """Seed 127: the run failed seconds before they were back."""
    broken = cluster(without(rbac_facts(), KCM))
    assert stuck(diagnose(broken, ["rbac"])[0]) == "rbac.bootstrap_object_missing@m2"
    (found,), _ = diagnose(changed(broken, "m2", "apiserver", listening=False), ["rbac"])
    assert stuck((found,)) == ""
