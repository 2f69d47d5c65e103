"""An API server that cannot decrypt a record is followed to the file with the key, and gets its flag back."""

from __future__ import annotations

import base64
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.encryption.undecrypted import (
    with_undecrypted,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.encryption.encryption import (
    Candidate,
    EncryptionFacts,
    EncryptionProof,
    Key,
    KeyRecords,
    Provider,
    Rule,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import with_repairs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.transfer.keyring import Keyring

HEALTHY = captured("current", "healthy")
CONSENT = "apiserver.encryption_flag"
IN_PKI, APART = "/etc/kubernetes/pki/secrets.conf", "/data/keys/secrets.conf"
ERROR = (
    "E0104 19:24:0{}.1 1 cacher.go:478] cacher (secrets): unexpected ListAndWatch error: failed to list *core.Secret: "
    'unable to transform key "{}": identity transformer tried to read encrypted data; reinitializing...'
)


def rules(key="right"):
    return (Rule(("secrets",), (Provider("aescbc", (Key("key1", key),)), Provider("identity"))),)


def complaining(cluster, host, record="/registry/secrets/shop/database"):
    api, tail = cluster.node(host).apiserver, (ERROR.format(1, record), ERROR.format(2, record))
    failed = {"readyz": 500, "readyz_failed": ("informer-sync",)}
    return changed(cluster, host, "apiserver", log_tail=tail, log_written=api.now, **failed)


def without_flag(*candidates, count=1, **proof):
    """No API server has the flag, and that of m1 has been restarted."""
    cluster = HEALTHY
    for master in HEALTHY.masters:
        cluster = changed(cluster, master.name, "apiserver", encryption=None)
    opened = (KeyRecords("secrets", "aescbc", "key1", "right", count),) * bool(count)
    proof = EncryptionProof(cluster.now, read_at="m1", seen=("secrets",), opened=opened, candidates=candidates, **proof)
    return complaining(replace(cluster, encryption=proof), "m1")


def planned(cluster, *allow):
    cluster = replace(cluster, allow=frozenset(allow))
    findings = with_repairs(cluster, diagnose(cluster)[0])
    steps, refusals = plan(cluster, findings)
    return [each for each in (*steps, *refusals) if each.host == "m1"], {each.id: each for each in findings}


def test_the_lost_flag_is_the_cause_and_its_repair_asks_with_the_line():
    (refusal,), found = planned(without_flag(Candidate("m1", IN_PKI, False, rules())))
    assert found["apiserver.not_ready@m1"].cause == "apiserver.encryption_key_differs@m1"
    assert f"no --encryption-provider-config; {IN_PKI} of m1" in found["apiserver.encryption_key_differs@m1"].summary
    assert (refusal.consent, refusal.diff[1:]) == (CONSENT, (f"+ --encryption-provider-config={IN_PKI}",))


@pytest.mark.parametrize(
    ("host", "path", "used", "is_mounted_anew"),
    [
        ("m1", IN_PKI, IN_PKI, False),
        ("m1", APART, APART, True),
        ("m2", APART, "/etc/kubernetes/pki/encryption-config.yaml", False),
        ("m1", f"/var/lib/kuberevive/run1/files{APART}", "/etc/kubernetes/pki/encryption-config.yaml", False),
    ],
)
def test_the_flag_names_a_lasting_file_of_the_node_that_the_pod_sees(host, path, used, is_mounted_anew):
    (step,), __ = planned(without_flag(Candidate(host, path, False, rules())), CONSENT)
    manifest = base64.b64decode(step.args["content"]).decode()
    assert f"- --encryption-provider-config={used}\n" in manifest
    assert (f"mountPath: {used}\n" in manifest, bool(step.args["copied"])) == (is_mounted_anew, used != path)
    assert not step.args["is_shared"]
    assert "--encryption-provider-config stays" in step.args["lasting"]


def test_a_file_with_another_key_is_not_offered():
    cluster = without_flag(Candidate("m1", IN_PKI, False, rules("other")), count=0, closed=("a",), closed_count=1)
    offered, found = planned(cluster, CONSENT)
    assert (offered, found["apiserver.not_ready@m1"].cause) == ([], "apiserver.encryption_records_unreadable@m1")


def test_the_flag_alone_is_not_offered_for_a_kms_plugin():
    kms = (Rule(("secrets",), (Provider("kms", name="vault"),)),)
    records = {"others": (KeyRecords("secrets", "kms", "vault", "", 4),), "kms": ("v2 vault: 4 records",)}
    (refusal,), __ = planned(without_flag(Candidate("m1", APART, False, kms), count=0, **records), CONSENT)
    assert (refusal.consent, "socket of the KMS plugin" in refusal.reason) == ("", True)


def test_two_api_servers_with_a_wrong_key_are_consequences_even_if_no_key_is_proven():
    keys = {"m1": "wrong", "m2": "wrong", "m3": "right"}
    candidates = [Candidate(host, APART, True, rules(key)) for host, key in keys.items()]
    cluster = complaining(without_flag(*candidates, count=2), "m2")
    for host, key in keys.items():
        facts = EncryptionFacts(APART, FileFact(APART, "ok", mode="600", owner="root:root"), rules=rules(key))
        cluster = changed(cluster, host, "apiserver", encryption=facts)
    causes = {each.host: each.cause for each in diagnose(cluster)[0] if each.code == "apiserver.not_ready"}
    assert causes == {host: f"apiserver.encryption_key_differs@{host}" for host in ("m1", "m2")}


@pytest.mark.parametrize(
    ("record", "added"),
    [
        ("/registry/secrets/a/b", {}),
        ("/registry/configmaps/a/b", {"configmaps": ("/registry/configmaps/",)}),
        ("/registry/example.org/cakes/a/b", {"cakes.example.org": ("/registry/example.org/cakes/",)}),
    ],
)
def test_the_proof_also_reads_the_resource_that_the_error_names(record, added):
    known = {"secrets": ("/registry/secrets/",)}
    assert with_undecrypted(known, complaining(HEALTHY, "m2", record), "/registry") == known | added


@pytest.mark.needs("openssl")
def test_key_files_are_found_by_a_saved_manifest_in_a_volume_and_in_the_directory_of_kubeadm(shell, tmp_path):
    conf, text = tmp_path / "conf", "kind: EncryptionConfiguration\n"
    files = {conf / "pki/keys.conf": text, tmp_path / "data/sub/enc.yaml": text, tmp_path / "data/unnamed.yaml": text}
    files[conf / "tmp/kubeadm-backup-manifests-1/kube-apiserver.yaml"] = (
        f"    - --encryption-provider-config=/in/pod/sub/enc.yaml\n  - hostPath:\n      path: {tmp_path}/data\n"
    )
    files[tmp_path / "mounted/enc.yaml"] = text
    files[conf / "manifests/kube-apiserver.yaml"] = f"  - hostPath:\n      path: '{tmp_path}/mounted'\n"
    for path, content in files.items():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)
    keyring, machine = Keyring(), Machine(tmp_path, shell)
    keyring.fetch("m1", lambda cert: machine.run("encryption_keys.sh", file="", search=conf, cert=cert))
    found = {each.path.removeprefix(f"{tmp_path}/") for each in keyring.candidates()}
    assert found == {"conf/pki/keys.conf", "data/sub/enc.yaml", "mounted/enc.yaml"}
