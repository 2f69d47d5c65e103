"""Which CAs and service account keys are the cluster's, and how a node gets them back."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.diagnosed import diagnose
from builders.identities import CREATED, Origin, decided, repaired, with_cert, with_pki
from builders.parsed import parsed_apiserver, parsed_etcd
from builders.pki_master import CAS, NOW, PKI, Authority
from builders.plans import tried
from cryptography import x509
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.accounts import AccountKey
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.pki import PkiFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.visits import order
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import KINDS, Refuse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Diagnosis, Node, Step, facts_of

LATER = CREATED + 9000
OURS, OTHER = Origin("a"), Origin("b", LATER)
NEW_KEY = replace(OURS, account="b", written=LATER)
M1, M2, M3 = (OURS.master(host) for host in ("m1", "m2", "m3"))
W1 = OURS.worker("w1", None, OURS.token(CREATED + 60))


def paths(step: Step) -> list[str]:
    return [each["path"].removeprefix(f"{PKI}/") for each in step.args["files"]]


def accounts(node: Node, signs: str, *takes: str, state: str = "ok") -> Node:
    public = (
        AccountKey("takes", f"{PKI}/sa{n or ''}.pub", key, "ok" if key else state, CREATED)
        for n, key in enumerate(takes)
    )
    return with_pki(
        node, accounts=(AccountKey("signs", f"{PKI}/sa.key", signs, "ok" if signs else state, CREATED), *public)
    )


def test_one_cluster_has_no_finding() -> None:
    assert decided(M1, M2, M3, W1) == ({}, {}, {})


def test_a_node_from_another_cluster_gets_everything_back() -> None:
    nodes = (M1, M2, OTHER.master("m3", OURS), W1)
    found, steps, _ = decided(*nodes)
    assert set(found) == {"pki.ca_differs@m3", "pki.account_key_differs@m3"}
    assert "on m1, m2: workers trust it, or have a certificate from it (w1)" in found["pki.ca_differs@m3"].evidence[2]
    assert len(paths(steps["keys_restore@m3"])) == 8
    assert repaired(*nodes) == (["keys_restore@m3", "ca_update@m3", "certs_renew@m3"], [])


@pytest.mark.parametrize("name", CAS)
def test_a_ca_file_alone_is_proven_by_the_certificates_beside_it(name: str) -> None:
    """Also without workers, and with two nodes."""
    wrong = OTHER.ca(name)
    m2 = with_cert(
        M2, name, pem=wrong.pem, public_sha256=wrong.public_sha256, sha256=wrong.sha256, key_state="mismatch"
    )
    found, steps, _ = decided(M1, m2)
    assert (list(found), paths(steps["keys_restore@m2"])) == (
        ["pki.ca_differs@m2"],
        [wrong.path.removeprefix(f"{PKI}/")],
    )


def test_the_majority_is_wrong_if_the_workers_say_so() -> None:
    two = replace(OURS, cas={**OURS.cas, "ca": Authority("ca")})
    nodes = (M1, two.master("m2", OURS), two.master("m3", OURS), W1)
    found, steps, refused = decided(*nodes)
    assert (set(found), steps) == ({"pki.ca_differs@m2", "pki.ca_differs@m3"}, {})
    assert refused["keys_restore@m2"].consent == "pki.keys_from=m1"  # they may have been put there on purpose
    assert set(decided(*nodes, allow="pki.keys_from=m1")[1]) == {"keys_restore@m2", "keys_restore@m3"}
    assert decided(*nodes, allow="pki.keys_from=m2")[1] == {}  # no consent overrules the proof
    api = replace(M1, apiserver=parsed_apiserver(address="10.0.0.1", listening=True))
    reset = tried(KINDS["auth_config_reset"].plan, api, Cluster((api, *nodes[1:]), NOW))
    assert isinstance(reset, Refuse)
    assert "pki.ca_differs" in reset.reason


@pytest.mark.parametrize("workers", [(), (W1, OTHER.worker("w2")), (OURS.worker("w1", OTHER),)])
def test_without_proof_nothing_is_changed_until_the_operator_decides(workers: tuple[Node, ...]) -> None:
    """No witness but a node's own kubelet, or witnesses for both."""
    nodes = (M1, M2, replace(OTHER, account="a", cas={**OURS.cas, "ca": OTHER.cas["ca"]}).master("m3"), *workers)
    found, steps, refused = decided(*nodes)
    assert (set(found), steps) == ({f"pki.ca_differs@m{n}" for n in "123"}, {})
    assert "allow pki.keys_from=HOST" in refused["keys_restore@m3"].reason
    assert list(decided(*nodes, allow="pki.keys_from=m1")[1]) == ["keys_restore@m3"]
    assert decided(*nodes, allow="pki.keys_from=m1 pki.keys_from=m3")[1] == {}


def test_a_rotation_is_never_undone() -> None:
    both = with_pki(M2, bundled=(OTHER.ca(),))
    new = replace(OURS, cas={**OURS.cas, "ca": OTHER.cas["ca"]}).master("m3", OURS)
    assert not [code for code in decided(both, new, W1)[0] if "ca_differs" in code]
    _, steps, refused = decided(M1, both, new, W1, allow="pki.keys_from=m1")
    assert (steps, "rotation of ca is unfinished" in refused["keys_restore@m3"].reason) == ({}, True)
    ending = replace(OURS, days=20)
    _, steps, refused = decided(ending.master("m1"), ending.master("m2"), new, ending.worker("w1"))
    assert "keys_restore@m3" not in steps
    assert "may have begun to replace it" in refused["keys_restore@m3"].reason


def test_a_ca_that_only_the_kubelets_remember_is_named_and_nothing_is_signed() -> None:
    m1 = with_cert(OTHER.master("m1", OURS), "apiserver", not_after=NOW)
    found, steps, refused = decided(m1, W1)
    assert "on no control plane node" in found["pki.ca_differs@m1"].evidence[-1]
    assert (steps, set(refused)) == ({}, {"keys_restore@m1", "certs_renew@m1"})
    assert decided(OTHER.master("m1"), W1)[0] == {}  # that worker is of another cluster


@pytest.mark.parametrize(
    ("tokens", "wrong"),
    [
        ((OURS.token(LATER - 1), NEW_KEY.token(LATER + 5)), "m2"),
        ((NEW_KEY.token(LATER + 5),), "m1 m2"),  # renewed since, by whichever API server answered
        ((OURS.token(LATER + 5, stored=True),), "m2"),
        ((OURS.token(LATER + 5, stored=True), NEW_KEY.token(LATER + 5, stored=True)), "m1 m2"),
        ((), "m1 m2"),  # the older file may be from before a rotation
    ],
)
def test_tokens_prove_a_service_account_key(tokens: tuple[object, ...], wrong: str) -> None:
    found, steps, _ = decided(M1, NEW_KEY.master("m2"), with_pki(W1, tokens=tokens))
    assert [f.host for f in found.values()] == wrong.split()
    assert list(steps) == ["keys_restore@m2"] * (wrong == "m2")


def test_without_tokens_it_is_the_key_that_was_installed_with_the_ca() -> None:
    found, steps, _ = decided(M1, M2, NEW_KEY.master("m3"))
    assert (list(found), paths(steps["keys_restore@m3"])) == (["pki.account_key_differs@m3"], ["sa.pub", "sa.key"])
    assert decided(M1, NEW_KEY.master("m2"), NEW_KEY.master("m3"))[1] == {}


def test_a_service_account_key_that_is_being_exchanged_is_no_finding() -> None:
    assert decided(accounts(M1, "a", "a", "b"), accounts(M2, "b", "a", "b"), W1)[0] == {}
    _, steps, refused = decided(accounts(M1, "a", "a"), accounts(M2, "b", "a", "b"), W1)
    assert (steps, "rotation" in refused["keys_restore@m2"].reason) == ({}, True)


def test_tokens_of_the_wrong_key_are_named_and_those_of_other_clusters_are_not() -> None:
    virtual = replace(OURS, account="c").token(LATER)
    w1 = with_pki(W1, tokens=(NEW_KEY.token(LATER + 5), virtual))
    found, _, _ = decided(M1, with_pki(M2, retired=("b",)), w1)
    assert found["pki.tokens_rejected@w1"].evidence == ("shop/web: a projected token",)
    assert found["pki.tokens_rejected@w1"].repair == "pod_tokens"
    assert decided(M1, M2, w1)[0] == {}
    _, _, refused = decided(M1, with_pki(M2, retired=("b",), not_loaded=("kube-apiserver",)), w1)
    assert "with the wrong key again" in refused["pod_tokens@w1"].reason


@pytest.mark.parametrize("state", ["empty", "nul", "unparsable", "missing"])
def test_damaged_keys_come_from_a_peer(state: str) -> None:
    m2 = with_cert(accounts(M2, "", "", state=state), "ca", key_state=state, key_sha256="")
    found, steps, _ = decided(M1, m2)
    assert [(f.id, f.severity) for f in found.values()] == [("pki.shared_key_damaged@m2", "critical")]
    step = steps["keys_restore@m2"]
    assert (paths(step), [f["readers"] for f in step.args["files"]]) == (["ca.key", "sa.pub", "sa.key"], [[], [], []])
    assert repaired(M1, m2) == (["keys_restore@m2"], [])
    assert "Do not restart the control plane" in decided(m2)[2]["keys_restore@m2"].reason


@pytest.mark.parametrize(("serves", "readers"), [(True, []), (False, ["etcd"])])
def test_an_etcd_that_has_started_with_a_damaged_ca_is_restarted(serves: bool, readers: list[str]) -> None:
    m2 = replace(with_cert(M2, "etcd-ca", state="unparsable"), etcd=parsed_etcd(linearizable=serves))
    (file,) = decided(M1, m2, M3)[1]["keys_restore@m2"].args["files"]
    assert (file["path"], file["readers"]) == (f"{PKI}/etcd/ca.crt", readers)


def test_a_ca_key_is_not_spread_to_a_node_that_needs_none() -> None:
    without = with_cert(with_pki(M2, signing_key=""), "ca", key_state="missing", key_sha256="")
    assert decided(M1, without) == ({}, {}, {})
    emptied = decided(M1, with_cert(M2, "etcd-ca", key_state="empty", key_sha256=""))[0]
    assert [f.severity for f in emptied.values()] == ["warning"]


def test_a_key_that_a_pod_sees_under_another_path_is_not_missing() -> None:
    keys = tuple(AccountKey(role, "/srv/in/the/pod", state="missing") for role in ("signs", "takes"))
    assert decided(with_pki(M1, accounts=keys)) == ({}, {}, {})


def test_the_only_node_gets_public_files_from_its_own() -> None:
    m1 = with_cert(accounts(M1, "a", "", state="empty"), "ca", state="empty", public_sha256="", pem="", sha256="")
    step = decided(m1)[1]["keys_restore@m1"]
    assert [(f["path"], f["source"]) for f in step.args["files"]] == [
        (f"{PKI}/ca.crt", ""),
        (f"{PKI}/sa.pub", f"{PKI}/sa.key"),
    ]
    assert step.args["files"][0]["ca"]["public_sha256"] == OURS.ca().public_sha256


def test_the_ca_of_another_cluster_in_a_kubeconfig_or_on_a_worker_is_replaced() -> None:
    foreign = facts_of(OTHER.master("m2"), PkiFacts).cert("scheduler.conf")
    assert foreign
    assert repaired(M1, with_cert(M2, "scheduler.conf", authority=foreign.authority), W1) == (["ca_update@m2"], [])
    assert repaired(M1, OTHER.worker("w1", OURS), OTHER.worker("w2")) == (
        ["ca_update@w1"],
        [],
    )  # w2 has nothing from this cluster


def test_a_signer_that_the_api_server_does_not_trust_is_reported() -> None:
    signer = replace(OTHER.ca(), name="kube-controller-manager --cluster-signing-cert-file", signed_by="")
    assert list(decided(with_pki(M1, others=(signer,)))[0]) == ["pki.signer_untrusted@m1"]
    assert decided(with_pki(M1, others=(signer,), bundled=(OTHER.ca(),)))[0] == {}


def ending(*hosts: str) -> list[Node]:
    old, api = replace(OURS, days=20), parsed_apiserver(address="10.0.0.1", listening=True, readyz=200)
    return [replace(old.master(host), apiserver=api) if host[0] == "m" else old.worker(host) for host in hosts]


def test_a_ca_is_renewed_once_and_only_with_consent() -> None:
    nodes = ending("m1", "m2", "w1")
    _, steps, refused = decided(*nodes)
    assert (steps, {name: r.consent for name, r in refused.items()}) == ({}, {"ca_renew@m1": "pki.ca_renew_same_key"})
    taken, left = repaired(*nodes, allow="pki.ca_renew_same_key")
    assert (taken, left) == (["ca_renew@m1", "ca_update@m1", "ca_update@m2", "ca_update@w1"], [])


def test_an_interrupted_renewal_of_a_ca_goes_on() -> None:
    found, steps, refused = decided(M1, *ending("m2", "w1"))
    assert (set(found), steps) == ({"pki.ca_copy_outdated@m2", "pki.ca_copy_outdated@w1"}, {})
    assert {r.consent for r in refused.values()} == {"pki.ca_renew_same_key"}
    assert repaired(M1, *ending("m2", "w1"), allow="pki.ca_renew_same_key") == (["ca_update@m2", "ca_update@w1"], [])


@pytest.mark.parametrize(
    ("fields", "why"), [({"issuer": "CN=root"}, "only its issuer"), ({"key_state": "missing"}, "has the key")]
)
def test_a_ca_that_is_not_ours_to_sign_is_not_renewed(fields: dict[str, str], why: str) -> None:
    m1 = with_cert(with_pki(ending("m1")[0], signing_key=""), "ca", **fields)
    assert why in decided(m1, allow="pki.ca_renew_same_key")[2]["ca_renew@m1"].reason


def test_each_component_with_old_keys_has_its_repair() -> None:
    names = ("kubelet", "etcd", "kube-apiserver", "kube-scheduler")
    repairs = [decided(with_pki(M1, not_loaded=(name,)))[0]["pki.keys_not_loaded@m1"].repair for name in names]
    assert repairs == ["kubelet_reload", "etcd_restart", "component_restart", "controller_restart"]


def test_admin_conf_is_only_created_with_consent() -> None:
    m2 = with_pki(M2, certs=tuple(c for c in facts_of(M2, PkiFacts).certs if c.name != "admin.conf"))
    assert repaired(M1, m2) == ([], ["pki.admin_conf_missing@m2"])
    assert repaired(M1, m2, allow="pki.admin_conf_missing") == (["certs_renew@m2"], [])
    assert decided(M1, with_pki(m2, kubeadm="", renew_command=""))[0] == {}


@pytest.mark.parametrize(
    ("server", "is_found"),
    [("https://10.0.0.9:6443", True), ("https://127.0.0.1:8443", True), ("https://lb.example:6443", False)],
)
def test_a_silent_server_is_named_unless_the_kubelets_use_it_too(server: str, is_found: bool) -> None:
    found, _, _ = decided(with_cert(with_pki(M1, silent=("scheduler.conf",)), "scheduler.conf", server=server))
    command = (
        "kubectl --kubeconfig /etc/kubernetes/scheduler.conf config set-cluster kubernetes --server "
        "https://10.0.0.1:6443"
    )
    assert [f.evidence[0] for f in found.values()] == [command] * is_found


def test_without_a_worker_the_kubelet_of_the_only_node_still_knows_the_ca() -> None:
    """pki/ comes from the wrong backup. The kubeconfigs, which are right, must not get its CA."""
    right, m1 = facts_of(M1, PkiFacts).cert("admin.conf"), OTHER.master("m1", OURS)
    assert right
    assert m1.kubelet
    m1 = replace(
        with_cert(m1, "admin.conf", authority=right.authority),
        kubelet=replace(m1.kubelet, kubeconfig_authority=right.authority),
    )
    found, steps, _ = decided(m1)
    assert (list(found), steps) == (["pki.ca_differs@m1"], {})


@pytest.mark.parametrize("key", [{}, {"key_state": "missing", "key_sha256": ""}])
def test_a_damaged_ca_is_not_replaced_with_another_one(key: dict[str, str]) -> None:
    m1 = with_cert(M1, "etcd-ca", state="empty", public_sha256="", pem="", sha256="", **key)
    _, steps, refused = decided(m1, replace(OURS, cas={**OURS.cas, "etcd-ca": OTHER.cas["etcd-ca"]}).master("m2"))
    assert (steps, "does not match the key and the certificates" in refused["keys_restore@m1"].reason) == ({}, True)
    assert list(decided(m1, M2)[1]) == ["keys_restore@m1"]


@pytest.mark.parametrize("state", ["mismatch", "empty"])
def test_the_key_of_a_separate_signer_is_left_alone(state: str) -> None:
    signer = replace(OTHER.ca(), name="kube-controller-manager --cluster-signing-cert-file")
    assert decided(M1, with_cert(with_pki(M2, others=(signer,)), "ca", key_state=state))[1] == {}


def test_a_token_does_not_outweigh_the_key_that_was_installed_with_the_ca() -> None:
    assert decided(M1, NEW_KEY.master("m2"), with_pki(W1, tokens=(NEW_KEY.token(LATER + 5, stored=True),)))[1] == {}
    copied_back = replace(OURS, written=LATER + 100).master("m1")
    tokens = (NEW_KEY.token(LATER + 50), OURS.token(LATER + 20))
    assert decided(copied_back, NEW_KEY.master("m2"), with_pki(W1, tokens=tokens))[1] == {}


def test_one_public_key_does_not_stand_in_for_several() -> None:
    assert decided(accounts(M1, "a", ""), accounts(M2, "a", "", state="empty"))[1] == {}


def test_the_operator_can_choose_the_signing_key_of_the_only_node() -> None:
    m1 = with_pki(
        M1, accounts=tuple(replace(k, mtime=LATER) for k in facts_of(accounts(M1, "a", "b"), PkiFacts).accounts)
    )
    assert (decided(m1)[1], paths(decided(m1, allow="pki.keys_from=m1")[1]["keys_restore@m1"])) == ({}, ["sa.pub"])


def test_a_ca_is_not_renewed_if_a_certificate_names_its_serial_number() -> None:
    key, name = OURS.cas["ca"].key, x509.Name.from_rfc4514_string("CN=ca")
    tied = x509.CertificateBuilder(name, name, key.public_key(), 2, NOW, NOW).add_extension(
        x509.AuthorityKeyIdentifier(None, [x509.DirectoryName(name)], 1), critical=False
    )
    m1 = with_cert(ending("m1")[0], "apiserver", pem=tied.sign(key, SHA256()).public_bytes(Encoding.PEM).decode())
    assert "names the serial number" in decided(m1, allow="pki.ca_renew_same_key")[2]["ca_renew@m1"].reason


def test_workers_are_only_visited_where_they_can_need_something() -> None:
    """The phase etcd takes one host at a time."""
    cluster = Cluster(tuple(ending("m1", "m2", "w1")), NOW, frozenset({"pki.ca_renew_same_key"}))
    findings, outcomes = diagnose(cluster, ("pki",))
    visits = order(Diagnosis(findings, *plan(cluster, findings), (), outcomes), workers={"w1"})
    assert [phase for phase, hosts in visits.items() if "w1" in hosts] == ["pki_trust", "kubelet", "controllers"]
    assert visits["etcd"] == ["m1", "m2"]


def test_a_node_of_another_cluster_in_the_inventory_keeps_its_keys() -> None:
    found, steps, refused = decided(M1, M2, OTHER.master("m3"), W1)
    assert ("pki.ca_differs@m3" in found, steps) == (True, {})
    assert refused["keys_restore@m3"].reason == "m3 may belong to another cluster than m1: check the inventory first"


def test_no_key_is_replaced_while_a_control_plane_node_is_silent() -> None:
    """It may have the new key, too: then m3 is from an old backup."""
    nodes = (NEW_KEY.master("m1"), Node("m2", ("masters",)), M3, W1)
    _, steps, refused = decided(*nodes)
    assert (steps, refused["keys_restore@m1"].consent) == ({}, "pki.keys_from=m3")
    assert list(decided(*nodes, allow="pki.keys_from=m3")[1]) == ["keys_restore@m1"]


def test_a_rotation_with_both_keys_in_one_file_is_not_undone() -> None:
    _, steps, refused = decided(accounts(M1, "b", ""), M2, M3, W1)
    assert (steps, "rotation of sa is unfinished" in refused["keys_restore@m1"].reason) == ({}, True)


def test_a_key_that_only_the_tokens_of_kube_system_remember_is_reported() -> None:
    m1, w1 = NEW_KEY.master("m1"), with_pki(W1, tokens=(replace(OURS.token(CREATED), pod="kube-system/coredns-1"),))
    assert list(decided(m1, w1)[0]) == ["pki.account_key_lost@w1"]
    assert decided(M1, w1)[0] == decided(m1, W1)[0] == decided(m1, Node("m2", ("masters",)), w1)[0] == {}


def test_a_damaged_certificate_of_another_issuer_is_reported() -> None:
    cert = replace(OTHER.ca(), name="kube-apiserver --tls-sni-cert-key", path="/etc/tls/api.crt", state="empty")
    assert list(decided(with_pki(M1, others=(cert,)))[0]) == ["pki.other_cert_damaged@m1"]
