"""An option of a repair's module narrows or chooses. It never lifts a guard or a consent."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from ansible.errors import AnsibleError
from builders import etcd_nodes, rbac_cluster
from builders.captured import captured, changed
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.unplanned import _options
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.encryption import encryption as crypt
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_gateway import Member
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.module_options import answer_to_options
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.restarts import guard_restart
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import end
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.variables import typed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Diagnosis, Node, Refusal, Step

HEALTHY = captured("current", "healthy")
registry.load()


def task(name: str, cluster: Cluster, host: str, hosts: tuple[str, ...] = (), **options: Any) -> Step | str:
    """The step of the module with these options, or the message with which the task ends."""
    kind = registry.KINDS[name]
    variables = {kind.options[option].variable: value for option, value in options.items()}
    cluster = replace(cluster, settings={variable: typed(variable, value) for variable, value in variables.items()})
    findings = diagnose(cluster, [kind.phase.partition("_")[0]])[0]
    steps, refusals = plan(cluster, findings)
    own = [step for step in steps if (step.kind, step.host) == (name, host)]
    if answer := answer_to_options(kind, host, cluster, Diagnosis(findings, steps, refusals, ()), hosts or (host,)):
        assert answer.get("failed", False) is answer["msg"].startswith("refused")
        return str(answer["msg"])
    reasons = [f"refused: {each.reason}" for each in refusals if (each.kind, each.host) == (name, host)]
    return (*reasons, *own, "nothing to do")[0]


def planned(name: str, cluster: Cluster, **options: Any) -> list[Step]:
    """The steps of a role or playbook with the variables of these options, which no module has examined."""
    kind = registry.KINDS[name]
    cluster = replace(cluster, settings={kind.options[option].variable: value for option, value in options.items()})
    steps = plan(cluster, diagnose(cluster, [kind.phase.partition("_")[0]])[0])[0]
    return [step for step in steps if step.kind == name]


# --- certs_renew ---
ALL_DUE = replace(HEALTHY, renew_all=frozenset({"m1"}))


def test_only_the_named_certificates_are_renewed_with_the_usual_health_checks() -> None:
    words = "APISERVER.crt, admin, etcd/peer,/etc/kubernetes/scheduler.conf"
    step = task("certs_renew", ALL_DUE, "m1", certificates=words)
    assert sorted(step.args["all"]) == ["admin.conf", "apiserver", "etcd-peer", "scheduler.conf"]
    assert sorted(step.args["names"]) == sorted(step.args["all"]), "kubeadm must not renew `all`"
    assert step.args["working"] == "yes"
    shown = {change.path for change in registry.KINDS["certs_renew"].files(step.args)}
    assert {"/etc/kubernetes/admin.conf", "/etc/kubernetes/pki/etcd/peer.key"} < shown


@pytest.mark.parametrize(
    ("word", "why"),
    [("ca", "which is a CA"), ("apisever", "did you mean apiserver?"), ("all", "write any of admin.conf, apiserver")],
)
def test_a_wrong_certificate_stops_the_renewal_of_the_others(word: str, why: str) -> None:
    assert why in task("certs_renew", ALL_DUE, "m1", certificates=["apiserver", word])
    assert planned("certs_renew", ALL_DUE, certificates=["apiserver", word]) == []


def test_a_playbook_that_renews_only_a_misspelt_certificate_does_not_end_healthy() -> None:
    cluster = replace(ALL_DUE, settings={"kuberevive_renew_certificates": ["apisever"]})
    findings = diagnose(cluster, ["pki"])[0]
    state, why = end(Diagnosis(findings, *plan(cluster, findings), ()), 0, repairs=True)
    assert state == "undone"
    assert "did you mean apiserver?" in why


def test_a_damaged_certificate_cannot_be_left_out() -> None:
    """Later steps take a renewal on the node for the repair of that file, and restart the component that needs it."""
    certs = HEALTHY.node("m1").pki.certs
    lost = (replace(cert, key_state="missing") if cert.name == "front-proxy-client" else cert for cert in certs)
    cluster = changed(ALL_DUE, "m1", "pki", certs=tuple(lost))
    restart = Step("component_restart", "apiserver", "m1", "restart", (), {})
    renewals = planned("certs_renew", cluster, certificates=["admin.conf"])
    assert isinstance(guard_restart(restart, cluster, renewals, ()), Refusal)
    assert "leaves out front-proxy-client" in task("certs_renew", cluster, "m1", certificates="admin.conf")
    assert task("certs_renew", cluster, "m1", certificates="front-proxy-client").args["all"] == ["front-proxy-client"]


def test_a_second_task_does_not_silently_skip_its_certificate() -> None:
    """`all` counts once per node and run: as in a loop, an earlier task has renewed another certificate."""
    later = replace(HEALTHY, now=HEALTHY.now + timedelta(days=30))
    first = task("certs_renew", replace(later, renew_all=frozenset({"m1"})), "m1", all=True, certificates="admin.conf")
    renewed = predict(later, [first])
    assert task("certs_renew", renewed, "m1", all=True, certificates="admin.conf").startswith("nothing to do")
    assert "name all certificates in one task" in task("certs_renew", renewed, "m1", all=True, certificates="apiserver")


def test_a_named_certificate_that_is_not_due_stays() -> None:
    assert task("certs_renew", HEALTHY, "m1", certificates="apiserver").startswith("nothing to do")


# --- etcd_stale_remove ---
DEAD = Member(str(0x8E9E05C52164694D), "old1", ("https://10.77.0.98:2380",))
OTHER = Member("9", "old2", ("https://10.77.0.99:2380",))
STALE = ("etcd.member_stale_entry",)


def etcd(*dead: Member, allow: tuple[str, ...] = STALE, good: int = 3) -> Cluster:
    listed = (*etcd_nodes.members(good), *dead)
    return etcd_nodes.cluster(*(etcd_nodes.facts(n, members=listed) for n in range(1, good + 1)), allow=allow)


@pytest.mark.parametrize("word", ["old1", "8E9E05C52164694D", "0x8e9e05c52164694d", int(DEAD.id), "10.77.0.98"])
def test_only_the_named_member_is_removed(word: object) -> None:
    assert task("etcd_stale_remove", etcd(DEAD, OTHER), "m1", members=word).args["ids"] == [DEAD.id]


@pytest.mark.parametrize(
    ("cluster", "words", "why"),
    [
        (etcd(DEAD), ["old1", "m2"], "m2 (2), which is not known to be dead"),
        (etcd(DEAD, allow=()), ["old1"], "needs consent"),
        (etcd(DEAD, OTHER, good=2), ["old1"], "which is no quorum"),
        (etcd(DEAD), ["8e9e05c5"], "only a part of the ID of old1"),
        (etcd(DEAD), ["old1,old2"], "does not name one member"),
        (etcd(DEAD, replace(OTHER, name="old1")), ["old1"], "does not name one member"),
        (
            etcd_nodes.cluster(*(etcd_nodes.facts(n, **etcd_nodes.SILENT) for n in (1, 2))),
            ["old1"],
            "repair the quorum",
        ),
    ],
    ids=["living", "no consent", "no quorum", "short ID", "two in one", "ambiguous", "no member list"],
)
def test_naming_a_member_lifts_no_guard(cluster: Cluster, words: list[str], why: str) -> None:
    assert why in task("etcd_stale_remove", cluster, "m1", members=words)
    assert planned("etcd_stale_remove", cluster, members=words) == []


def test_an_unreachable_host_must_be_declared_gone() -> None:
    off = Node("m3", ("masters",), etcd_nodes.NOW, reachable=False, why="no route to host")
    nodes = (etcd_nodes.facts(1), etcd_nodes.facts(2), off)
    assert "allow host.gone=" in task("etcd_stale_remove", etcd_nodes.cluster(*nodes, allow=STALE), "m1", members="m3")
    gone = etcd_nodes.cluster(*nodes, allow=("host.gone=m3",))
    assert task("etcd_stale_remove", gone, "m1", members="m3").args["ids"] == ["3"]


def test_a_member_that_is_gone_already_leaves_the_other_dead_one_alone() -> None:
    assert task("etcd_stale_remove", etcd(), "m1", members="old1").startswith("nothing to do: no such member")
    assert task("etcd_stale_remove", etcd(OTHER), "m1", members="old1,old2").args["ids"] == [OTHER.id]
    assert planned("etcd_stale_remove", etcd(OTHER), members=["old1"]) == []


@pytest.mark.parametrize("words", [["olld1"], ["8e9e05c52164694e"], ["old2", "olld1"]])
def test_a_misspelt_member_does_not_count_as_removed(words: list[str]) -> None:
    answer = task("etcd_stale_remove", etcd(DEAD, OTHER), "m1", members=words)
    assert str(answer).startswith("refused")
    assert "old1 (8e9e05c52164694d)" in answer


def test_a_misspelt_host_that_is_unreachable_does_not_count_as_removed() -> None:
    off = Node("m3", ("masters",), etcd_nodes.NOW, reachable=False, why="no route to host")
    cluster = etcd_nodes.cluster(etcd_nodes.facts(1), etcd_nodes.facts(2), off, allow=STALE)
    assert "may be misspelt" in task("etcd_stale_remove", cluster, "m1", members="n3")


def test_the_other_hosts_of_a_task_accept_a_member_that_it_has_just_removed() -> None:
    cluster = replace(etcd(OTHER), attempts={("etcd_stale_remove", "m1"): "done"})
    assert task("etcd_stale_remove", cluster, "m2", members="old1").startswith("nothing to do: no such member")


def test_an_empty_word_does_not_name_a_member_without_a_name() -> None:
    assert planned("etcd_stale_remove", etcd(replace(DEAD, name="")), members=[""]) == []


@pytest.mark.parametrize("value", [None, "", []])
def test_an_empty_option_does_not_stand_for_all(value: object) -> None:
    with pytest.raises(AnsibleError, match="the option members is empty"):
        _options(registry.KINDS["etcd_stale_remove"], {"members": value})


def test_a_task_that_misses_the_repairing_host_fails() -> None:
    assert task("etcd_stale_remove", etcd(DEAD), "m2", members="old1").startswith("refused: m1 makes this repair")
    assert task("etcd_stale_remove", etcd(DEAD), "m2", ("m1", "m2"), members="old1").startswith("nothing to do here")


# --- encryption_config_sync ---
def encrypted(*keys: str) -> Cluster:
    """Each master has the keys of one word, and the key a has written all records."""
    path, cluster, files = "/etc/kubernetes/pki/secrets.conf", HEALTHY, []
    for master, own in zip(HEALTHY.masters, keys, strict=True):
        provider = crypt.Provider("aescbc", tuple(crypt.Key(f"key-{key}", key) for key in own))
        rules = (crypt.Rule(("secrets",), (provider,)),)
        facts = crypt.EncryptionFacts(path, FileFact(path, "ok", 300, "600", "root:root"), rules=rules)
        cluster = changed(cluster, master.name, "apiserver", encryption=facts)
        files.append(crypt.Candidate(master.name, path, True, rules))
    opened = (crypt.KeyRecords("secrets", "aescbc", "key-a", "a", 40),)
    proof = crypt.EncryptionProof(cluster.now, read_at="m1", seen=("secrets",), opened=opened, candidates=tuple(files))
    return replace(cluster, encryption=proof)


def test_the_named_node_is_the_source() -> None:
    assert task("encryption_config_sync", encrypted("a", "a", "b"), "m3", source="M2").args["proven"]["host"] == "m2"
    assert task("encryption_config_sync", encrypted("a", "a", "a"), "m3", source="m2") == "nothing to do"


@pytest.mark.parametrize(
    ("keys", "source", "why"),
    [
        (("a", "b", "b"), "m2", "lacks the key of 40 records"),
        (("a", "a", "b"), "w1", "write one of m1, m2, m3"),
        (("a", "a", "ba"), "m1", "it is unknown which one is right"),
    ],
    ids=["lacks a key", "a worker", "another API server writes with a further key"],
)
def test_naming_a_source_proves_nothing(keys: tuple[str, ...], source: str, why: str) -> None:
    assert why in task("encryption_config_sync", encrypted(*keys), "m3", source=source)
    assert planned("encryption_config_sync", encrypted(*keys), source=source) == []


# --- kubelet_kubeconfig and kubelet_credential ---
KUBELET = HEALTHY.node("w1").kubelet
LOST = changed(
    HEALTHY,
    "w1",
    "kubelet",
    kubeconfig=FileFact(KUBELET.kubeconfig.path, "missing"),
    kubeconfig_problem="missing",
    kubeconfig_cert="",
    kubeconfig_authority="",
    kubeconfig_server="",
)


@pytest.mark.parametrize("word", ["m2", "10.77.1.12", "HTTPS://10.77.1.12:6443/"])
def test_the_new_kubeconfig_names_the_wanted_server(word: str) -> None:
    assert task("kubelet_kubeconfig", LOST, "w1", server=word).args["server"] == "https://10.77.1.12:6443"


@pytest.mark.parametrize(
    "word", ["https://10.96.0.1", "http://10.77.1.12:6443", "10.77.1.12:443", "https://a:Hunter2@10.77.1.12", "[::"]
)
def test_a_server_that_the_cluster_does_not_use_is_refused(word: str) -> None:
    answer = task("kubelet_kubeconfig", LOST, "w1", server=word)
    assert "write one of https://" in answer
    assert "Hunter2" not in answer


@pytest.mark.parametrize("fault", [{"sans": ("DNS:m2",)}, {"signed_by": ""}], ids=["other names", "other CA"])
def test_a_server_that_the_ca_does_not_verify_is_refused(fault: dict[str, Any]) -> None:
    certs = (replace(cert, **fault) if cert.name == "apiserver" else cert for cert in LOST.node("m2").pki.certs)
    cluster = changed(LOST, "m2", "pki", certs=tuple(certs))
    assert "would not trust" in task("kubelet_kubeconfig", cluster, "w1", server="m2")
    assert planned("kubelet_kubeconfig", cluster, server="m2") == []


def test_an_intact_kubeconfig_is_not_replaced() -> None:
    assert task("kubelet_kubeconfig", HEALTHY, "w1", server=KUBELET.kubeconfig_server) == "nothing to do"
    assert "is intact and names" in task("kubelet_kubeconfig", HEALTHY, "w1", server="m2")


def test_a_new_key_is_only_made_for_a_credential_that_needs_a_repair() -> None:
    spare = replace(KUBELET.client, path=f"{KUBELET.cert_dir}/kubelet-client-2026.pem")
    expired = replace(KUBELET.client, not_after=KUBELET.client.not_before)
    cluster = changed(HEALTHY, "w1", "kubelet", client=expired, spare_clients=(spare,))
    assert task("kubelet_credential", cluster, "w1").args["relink"] == spare.path
    assert task("kubelet_credential", cluster, "w1", new_key="yes").args["relink"] == ""
    assert task("kubelet_credential", HEALTHY, "w1", new_key=True) == "nothing to do"
    for master in cluster.masters:
        certs = (replace(cert, key_state="missing") if cert.name == "ca" else cert for cert in master.pki.certs)
        cluster = changed(cluster, master.name, "pki", certs=tuple(certs))
    assert "no control plane node can sign" in task("kubelet_credential", cluster, "w1", new_key=True)


# --- rbac_objects ---
ROTATION = "kubeadm:node-autoapprove-certificate-rotation"
MISSING = (
    f"ClusterRoleBinding {ROTATION}",
    "RoleBinding kube-public/kubeadm:bootstrap-signer-clusterinfo",
    "Role kube-system/kubeadm:kubelet-config",
    "RoleBinding kube-system/kubeadm:kubelet-config",
)
RBAC = rbac_cluster.cluster(rbac_cluster.without(rbac_cluster.rbac_facts(), *MISSING))


@pytest.mark.parametrize("word", [ROTATION, f"clusterrolebindings/{ROTATION}", [f"ClusterRoleBinding {ROTATION}"]])
def test_only_the_named_object_is_recreated(word: object) -> None:
    (body,) = task("rbac_objects", RBAC, "m1", objects=word).args["bodies"]
    assert f'"name": "{ROTATION}"' in body


@pytest.mark.parametrize(
    ("word", "why"),
    [
        ("kubeadm:bootstrap-signer-clusterinfo", "allow rbac.join_access"),
        ("rolebinding/kubeadm:kubelet-config", "is missing, too: name both"),
        ("system:kube-scheduler", "use rbac_bootstrap"),
        ("kubeadm-config", "use kubeadm_config"),
        ("kubeadm:get-node", "did you mean kubeadm:get-nodes?"),
    ],
)
def test_naming_an_object_lifts_no_guard(word: str, why: str) -> None:
    assert why in task("rbac_objects", RBAC, "m1", objects=[ROTATION, word])
    assert planned("rbac_objects", RBAC, objects=[ROTATION, word]) == []


def test_a_named_object_that_exists_leaves_the_missing_ones_alone() -> None:
    assert task("rbac_objects", RBAC, "m1", objects="kubeadm:get-nodes").startswith("nothing to do")
    assert planned("rbac_objects", RBAC, objects=["kubeadm:get-nodes"]) == []
