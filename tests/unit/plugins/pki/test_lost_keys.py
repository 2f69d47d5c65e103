"""For an expired CA, or keys that every master has lost, the old keys are restored or the cluster gets new ones."""

from __future__ import annotations

import base64
import hashlib
from dataclasses import replace

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose
from builders.identities import CREATED, Origin, with_cert, with_pki
from builders.pki_master import NOW, PKI
from builders.work import Work, planned
from cryptography import x509
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat, load_pem_private_key

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.checklist import Found
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.unfinished import (
    NEW_KEYS,
    OLD_KEYS,
    with_mark,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.kubelet.kubelet_credential_checks import (
    client_cert_untrusted,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.pki.trust import keys_new_apply as keys_new
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

OLD, NEW = Origin("a"), Origin("b", CREATED + 9000)
HOST = captured("current", "healthy").node("m1").host
W1 = OLD.worker("w1", None, replace(OLD.token(CREATED), pod="kube-system/kube-proxy-1"))
COPIES = {"m1": {OLD.ca().public_sha256: "/root/old/ca.key", "a": "/root/old/sa.key"}}


def made_anew():
    """Its kubelet has a new certificate too, and the one that it had rotated before."""
    node = NEW.master("m1")
    return replace(node, kubelet=replace(node.kubelet, spare_clients=(OLD.worker("m1").kubelet.client,)))


def cluster_of(*nodes, allow="", found=None):
    searched = {node.name: {} for node in nodes if node.is_master}
    return Cluster(nodes, NOW, frozenset(allow.split()), found_keys=searched | (found or {}))


def planned_for(cluster):
    steps, refusals = plan(cluster, diagnose(cluster, ("pki",))[0])
    return {step.id: step for step in steps}, {f"{each.kind}@{each.host}": each for each in refusals}


def through(cluster):
    """The steps that --check predicts."""
    taken = []
    for phase in ("pki_identity", "pki_trust", "pki"):
        steps = [step for step in planned_for(cluster)[0].values() if step.phase == phase]
        cluster = predict(cluster, steps)
        taken += [step.id for step in steps]
    return taken


def test_an_expired_ca_is_renewed_without_an_api_server_and_only_with_consent():
    over = replace(OLD, days=-1)
    nodes = (over.master("m1"), over.master("m2"), over.worker("w1"))
    steps, refused = planned_for(cluster_of(*nodes))
    assert (steps, refused["ca_renew@m1"].consent, "ca_renew@m2" in refused) == ({}, "pki.ca_renew_same_key", False)
    allowed = cluster_of(*nodes, allow="pki.ca_renew_same_key")
    assert through(allowed) == ["ca_renew@m1", "ca_update@m1", "ca_update@m2", "ca_update@w1"]
    assert planned_for(allowed)[0]["ca_renew@m1"].args["mark"] == "ca-renewed"


def test_a_replaced_ca_is_the_one_cause_and_without_a_copy_only_new_keys_are_offered():
    cluster = cluster_of(made_anew(), W1)
    (cause,) = (each for each in diagnose(cluster, ("pki",))[0] if not each.cause)
    assert (cause.id, "was replaced on m1" in cause.summary) == ("pki.ca_differs@m1", True)
    steps, refused = planned_for(cluster)
    assert (steps, refused["keys_restore@m1"].consent) == ({}, "pki.new_keys")


def test_copies_of_the_earlier_keys_are_put_back_with_consent():
    steps, refused = planned_for(cluster_of(made_anew(), W1, found=COPIES))
    assert (steps, refused["keys_restore@m1"].consent) == ({}, "pki.old_keys")
    assert "/root/old/ca.key on m1" in refused["keys_restore@m1"].reason
    allowed = cluster_of(made_anew(), W1, found=COPIES, allow="pki.old_keys")
    step = planned_for(allowed)[0]["keys_restore@m1"]
    sources = {each["path"].removeprefix(f"{PKI}/"): each["source"] for each in step.args["files"]}
    assert sources == {
        "ca.crt": "",
        "ca.key": "/root/old/ca.key",
        "sa.pub": "/root/old/sa.key",
        "sa.key": "/root/old/sa.key",
    }
    assert (step.args["mark"], through(allowed)) == (OLD_KEYS, ["keys_restore@m1", "ca_update@m1", "certs_renew@m1"])


def test_a_copy_of_another_key_does_not_count():
    found = {"m1": {Origin("c").ca().public_sha256: "/tmp/ca.key"}}
    steps, refused = planned_for(cluster_of(made_anew(), W1, found=found, allow="pki.old_keys"))
    assert (steps, refused["keys_restore@m1"].consent) == ({}, "pki.new_keys")


def test_a_lost_key_comes_back_from_a_copy_unasked():
    m1 = with_cert(OLD.master("m1"), "ca", key_state="empty", key_sha256="")
    (file,) = planned_for(cluster_of(m1, W1, found=COPIES))[0]["keys_restore@m1"].args["files"]
    assert (file["path"], file["source"]) == (f"{PKI}/ca.key", "/root/old/ca.key")


def test_workers_only_get_the_new_ca_after_the_step_that_has_the_consent():
    m1 = replace(made_anew(), host=HOST)
    steps, _ = planned_for(cluster_of(m1, W1, allow="pki.new_keys"))
    assert (list(steps), steps["keys_new@m1"].args["made"]) == (["keys_new@m1"], {})
    assert {"ca_update@w1", "pod_tokens@w1"} <= planned_for(cluster_of(with_mark(m1, NEW_KEYS), W1))[0].keys()


def test_the_certificate_that_a_kubelet_had_rotated_counts_although_its_kubeconfig_has_a_new_one():
    m1 = replace(made_anew(), host=HOST)
    rotated = replace(m1.kubelet.spare_clients[0], signed_by="")
    for spares in ((), (rotated,)):
        node = replace(m1, kubelet=replace(m1.kubelet, kubeconfig_cert="embedded", spare_clients=spares))
        verdict = client_cert_untrusted(with_mark(node, NEW_KEYS), cluster_of(with_mark(node, NEW_KEYS), W1))
        assert isinstance(verdict, Found) == bool(spares)


def test_only_what_is_lost_everywhere_is_made_anew():
    m1, m2 = (with_cert(OLD.master(name), "ca", key_state="empty", key_sha256="") for name in ("m1", "m2"))
    steps, _ = planned_for(cluster_of(m1, m2, W1, allow="pki.new_keys"))
    (made,) = steps["keys_new@m1"].args["made"].values()
    assert (list(steps), made["subject"], list(made["files"])) == (["keys_new@m1"], OLD.ca().subject, ["m1", "m2"])
    assert list(planned_for(cluster_of(m1, OLD.master("m2"), W1, allow="pki.new_keys"))[0]) == ["keys_restore@m1"]


def test_no_key_is_made_before_each_master_was_searched_for_a_copy():
    m1, m2 = (with_cert(OLD.master(name), "ca", key_state="empty", key_sha256="") for name in ("m1", "m2"))
    steps, refused = planned_for(replace(cluster_of(m1, m2, W1, allow="pki.new_keys"), found_keys={"m1": {}}))
    assert (steps, refused["keys_new@m1"].reason.partition(" for")[0]) == ({}, "m2 could not be searched")


def test_no_key_is_made_while_the_search_of_one_place_has_not_ended():
    m1 = with_cert(OLD.master("m1"), "ca", key_state="empty", key_sha256="")
    steps, refused = planned_for(
        replace(cluster_of(m1, W1, allow="pki.new_keys"), found_keys={"m1": {"unsearched": "/home"}})
    )
    assert steps == {}
    assert "/home on m1" in refused["keys_new@m1"].reason


def test_with_the_whole_directory_the_service_account_key_is_lost_too():
    m1 = OLD.master("m1")
    gone = {"state": "missing", "public_sha256": ""}
    certs = (
        replace(c, **gone, key_state="missing", key_sha256="", pem="") if c.kind != "kubeconfig" else c
        for c in m1.pki.certs
    )
    m1 = with_pki(m1, certs=tuple(certs), accounts=tuple(replace(each, **gone) for each in m1.pki.accounts))
    step = planned_for(cluster_of(m1, W1, allow="pki.new_keys"))[0]["keys_new@m1"]
    assert list(step.args["made"]) == ["ca", "front-proxy-ca", "etcd-ca", "sa"]


@pytest.mark.parametrize("allow", ["", "pki.new_keys"])
def test_no_new_keys_while_a_control_plane_node_may_still_have_them(allow):
    m1 = with_cert(OLD.master("m1"), "ca", key_state="empty", key_sha256="")
    steps, refused = planned_for(cluster_of(m1, replace(OLD.master("m2"), pki=None), W1, allow=allow))
    assert (steps, {each.consent for each in refused.values()}) == ({}, {""})


def test_a_lost_certificate_of_the_only_node_gets_the_names_in_use_but_only_with_new_keys():
    api = captured("current", "healthy").node("m1").apiserver
    m1 = with_cert(OLD.master("m1"), "apiserver", state="missing", sans=(), subject="", signed_by="")
    m1 = with_pki(replace(m1, host=HOST, apiserver=replace(api, listening=False)), apiserver="10.0.0.1:6443")
    assert "cannot be derived" in planned_for(cluster_of(m1, W1))[1]["certs_renew@m1"].reason
    (row,) = planned_for(cluster_of(with_mark(m1, NEW_KEYS), W1))[0]["certs_renew@m1"].args["rows"]
    assert {"DNS:lb.example", "DNS:kubernetes.default.svc", "IP:10.0.0.1", "IP:10.96.0.1"} <= set(
        row.split("|")[8].split(",")
    )


def test_the_mark_comes_before_new_keys_which_belong_together():
    files = [{"role": role, "path": f"/pki/{role}"} for role in ("certificate", "key")]
    made = {"ca": {"subject": "CN=kubernetes", "readers": [], "files": {"m1": files, "m2": files}}}
    sent = {}

    def answers(script, args, host):
        sent[host] = {row.split("|")[0]: base64.b64decode(row.split("|")[3]) for row in args.get("rows", ())}
        return ""

    work = Work(answers)
    list(keys_new.apply(work, planned("keys_new", {"made": made, "mark": NEW_KEYS, "loaded": ["kubelet|/pki/key"]})))
    assert work.asked == [("keys_accept", "m1"), ("keys_put", "m1"), ("keys_put", "m2")]
    assert sent["m1"] == sent["m2"]
    ca, key = (
        x509.load_pem_x509_certificate(sent["m1"]["/pki/certificate"]),
        load_pem_private_key(sent["m1"]["/pki/key"], None),
    )
    ca.verify_directly_issued_by(ca)
    halves = {
        hashlib.sha256(each.public_key().public_bytes(Encoding.DER, PublicFormat.PKCS1)).digest() for each in (ca, key)
    }
    assert (len(halves), ca.extensions.get_extension_for_class(x509.BasicConstraints).value.ca) == (1, True)
