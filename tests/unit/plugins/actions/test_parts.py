"""Repairs of several parts, at several nodes: in which order, on which node, and that a failure ends them."""

from __future__ import annotations

import base64
import hashlib
import json
import re
from contextlib import nullcontext
from datetime import datetime, timedelta, timezone
from typing import Any

import pytest
import yaml
from builders.sealed import sealed
from builders.serving import asked as request_of
from builders.work import Work, planned
from cryptography.hazmat.primitives.ciphers import Cipher
from cryptography.hazmat.primitives.ciphers.algorithms import AES
from cryptography.hazmat.primitives.ciphers.modes import CBC

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.encryption.encryption_merge import MARK
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.encryption.encryption_records import (
    opener,
    read,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.clients.etcd_client import ScriptFailed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.encryption import (
    encryption_rewrite_apply as encryption_rewrite,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd import (
    etcd_defragment_apply as etcd_defragment,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.kubelet.certificates import (
    kubelet_credential_apply as kubelet_credential,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.kubelet.certificates import (
    kubelet_serving_approve_apply as kubelet_serving_approve,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.pki import certs_renew_apply as certs_renew
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused

PEER = {"peer": "m2", "peer_endpoint": "https://m2:2379", "peer_ca": "", "peer_cert": "", "peer_key": ""}
HTTP_OK = "\n@http=200"
STATUS = base64.b64encode(
    f'{{"header":{{"cluster_id":"1","member_id":"2"}},"version":"3.6.0","dbSize":"4096"}}{HTTP_OK}'.encode()
).decode()


def etcd(script: str) -> str:
    """As a healthy one answers."""
    return f"@value reply_0 {STATUS}\n@done\n" if script == "etcd_call" else ""


@pytest.mark.parametrize("relink", ["", "/var/lib/kubelet/pki/kubelet-client-old.pem"])
def test_a_kubelets_certificate_is_signed_where_the_ca_is(relink: str) -> None:
    def node(script: str, args: dict[str, Any], host: str) -> str:
        if script == "kubelet_credential_request":
            return "@value csr REQUEST\n@value now 7\n@done\n"
        if script == "request_sign":
            assert (args["csr"], args["now"]) == ("REQUEST", "7")
            return "@value cert CERTIFICATE\n@done\n"
        assert args["cert"] == ("" if relink else "CERTIFICATE")
        return "@changed\n@did installed\n@done\n"

    work = Work(node, "w1")
    parts = list(kubelet_credential.apply(work, planned("kubelet_credential", {"relink": relink, "signer": "m2"})))
    own = [("kubelet_credential_request", "w1"), ("request_sign", "m2")]
    assert work.asked == [*([] if relink else own), ("kubelet_credential_install", "w1")]
    assert parts[-1].lines == ("installed",)


def test_a_certificate_that_holds_is_not_signed_again() -> None:
    work = Work(lambda script, args, host: "@value csr \n@done\n", "w1")
    list(kubelet_credential.apply(work, planned("kubelet_credential", {"relink": "", "signer": "m2"})))
    assert [script for script, _ in work.asked] == ["kubelet_credential_request", "kubelet_credential_install"]


@pytest.mark.parametrize("peer", ["", "m2"])
def test_a_cluster_that_lives_has_a_snapshot_before_its_certificates_are_renewed(peer: str) -> None:
    work = Work(lambda script, args, host: etcd(script))
    list(certs_renew.apply(work, planned("certs_renew", {**PEER, "peer": peer})))
    before = [("etcd_call", "m2"), ("etcd_snapshot", "m2")] if peer else []
    assert work.asked == [*before, ("certs_renew", "m1")]


def line_of(name: str) -> str:
    """A request for a serving certificate as the API server prints it to the script."""
    made = request_of(name=name)
    now = (datetime.now(timezone.utc) - timedelta(seconds=5)).strftime("%Y-%m-%dT%H:%M:%SZ")
    spec = {
        "signerName": made.signer,
        "request": base64.b64encode(made.pem.encode()).decode(),
        "usages": list(made.usages),
        "username": made.username,
        "groups": list(made.groups),
    }
    whole = {"metadata": {"name": name, "uid": "u", "resourceVersion": "7", "creationTimestamp": now}, "spec": spec}
    return base64.b64encode(json.dumps(whole).encode()).decode()


@pytest.mark.parametrize("waits", [True, False], ids=["it waits for one", "it waits for none"])
def test_a_serving_certificate_is_asked_for_approved_and_proven(waits: bool) -> None:
    started: list[str] = []

    def node(script: str, args: dict[str, Any], host: str) -> str:
        if script == "kubelet_again":
            started.append(host)
        if script == "kubelet_serving_ask":
            return f"@value request_0 {line_of('csr-new')}\n@done\n" if waits or started else "@done\n"
        return ""

    args = {"node_name": "w1", "names": ["w1"], "addresses": ["10.77.0.21"], "asker": "m2", "api": {}, "began": 0}
    work = Work(node, "w1")
    list(kubelet_serving_approve.apply(work, planned("kubelet_serving_approve", args)))
    again = [] if waits else [("kubelet_again", "w1"), ("kubelet_serving_ask", "m2")]
    approved = [("kubelet_serving_approve", "m2"), ("kubelet_serving_prove", "w1")]
    assert work.asked == [("kubelet_serving_ask", "m2"), *again, *approved]


def test_only_the_request_that_the_plan_names_is_read_while_it_is_there() -> None:
    def approved(there: str) -> list[str]:
        names: list[str] = []

        def node(script: str, args: dict[str, Any], host: str) -> str:
            if script != "kubelet_serving_ask":
                return ""
            names.append(args["name"])
            return f"@value request_0 {line_of(there)}\n@done\n" if args["name"] in ("", there) else "@done\n"

        args = {"node_name": "w1", "names": ["w1"], "addresses": ["10.77.0.21"], "asker": "m2", "api": {}, "began": 0}
        step = planned("kubelet_serving_approve", {**args, "request": "csr-a"})
        list(kubelet_serving_approve.apply(Work(node, "w1"), step))
        return names

    assert approved("csr-a") == ["csr-a"]
    assert approved("csr-b") == ["csr-a", ""]


KEYS = {"m1": b"0" * 32, "m2": b"0" * 32, "m3": b"1" * 32}
PATH = "/etc/kubernetes/secrets.conf"


class Encrypted:
    """Three masters, two of them with another key than the third, and an etcd with records of both."""

    def __init__(self) -> None:
        self.files = {host: self.configuration(key) for host, key in KEYS.items()}
        self.records: dict[str, bytes] = {}
        for number in range(5):
            self.write(f"/registry/secrets/a/s{number}", "m1" if number < 3 else "m3")
        self.did: list[str] = []

    @staticmethod
    def configuration(key: bytes) -> bytes:
        secret = base64.b64encode(key).decode()
        providers: list[Any] = [{"aescbc": {"keys": [{"name": "key1", "secret": secret}]}}, {"identity": {}}]
        return yaml.safe_dump(
            {
                "apiVersion": "apiserver.config.k8s.io/v1",
                "kind": "EncryptionConfiguration",
                "resources": [{"resources": ["secrets"], "providers": providers}],
            }
        ).encode()

    def write(self, name: str, host: str) -> None:
        """As that master's API server does, under its first key."""
        first = yaml.safe_load(self.files[host])["resources"][0]["providers"][0]["aescbc"]["keys"][0]
        vector = hashlib.md5(name.encode(), usedforsecurity=False).digest()
        plain = b"k8s\0\n\x0c\n\x02v1\x12\x06Secret" + b"x" * 23 + bytes([7]) * 7
        body = Cipher(AES(base64.b64decode(first["secret"])), CBC(vector)).encryptor().update(plain)
        self.records[name] = b"k8s:enc:aescbc:v1:key1:" + vector + body

    def node(self, script: str, args: dict[str, Any], host: str) -> str:
        """What it answers."""
        if script == "encryption_keys":
            text = f"@file {PATH}\n{base64.b64encode(self.files[host]).decode()}\n"
            return f"@value sealed {sealed(text, args['cert'])}\n@done\n"
        if script == "encryption_scan":
            lines = [
                f"r {base64.b64encode(n.encode()).decode()} {base64.b64encode(v).decode()} "
                f"{base64.b64encode(v[-36:]).decode()}"
                for n, v in self.records.items()
            ]
            return "\n".join([*lines, "@value revision 9", "@value next ", "@done", ""])
        if script == "encryption_config":
            self.files[host] = base64.b64decode(args["content"])
            self.did.append(f"{'all keys' if MARK in self.files[host] else 'one key'}@{host}")
            return "@changed\n@did wrote it\n@done\n"
        if script == "encryption_rewrite":
            assert all(MARK in file for file in self.files.values()), "each can read what is written now"
            for line in args["records"]:
                self.write("/registry/secrets/a/" + line.split()[2], host)
            self.did.append(f"{len(args['records'])} records@{host}")
            return f"@value rewritten {len(args['records'])}\n@done\n"
        return etcd(script)


@pytest.mark.needs("openssl")
def test_records_come_under_one_key_while_every_master_can_read_all_of_them() -> None:
    cluster = Encrypted()
    masters = [{"host": host, "file": PATH, "components": ["kube-apiserver"], "runtime": ""} for host in KEYS]
    args = {**PEER, "masters": masters, "places": {"secrets": ["/registry/secrets/"]}}
    list(encryption_rewrite.apply(Work(cluster.node), planned("encryption_rewrite", args)))
    every = [f"{what}@{host}" for what in ("all keys", "one key") for host in KEYS]
    assert cluster.did == [*every[:3], "2 records@m2", *every[3:]]
    prints = {("aescbc", name): key for name, key in (("kept", b"0" * 32), ("other", b"1" * 32))}
    assert {opener(read(n, v, v[-36:]), prints) for n, v in cluster.records.items()} == {"kept"}
    other = base64.b64encode(KEYS["m3"])
    assert [host for host, file in cluster.files.items() if other in file] == []


@pytest.mark.parametrize("lease", [{"lease": "77"}, {}])
def test_a_record_that_is_rewritten_in_etcd_keeps_its_lease(lease):
    name, value = next(iter(Encrypted().records.items()))
    record = read(name, value)
    key = next(key for key in KEYS.values() if opener(record, {("aescbc", "own"): key}))
    stored = {"value": base64.b64encode(value).decode(), "mod_revision": "5", **lease}
    bodies = []

    def node(script, args, host):
        bodies.append(json.loads(args["body"]))
        reply = json.dumps({"kvs": [stored], "succeeded": True}) + "\n@http=200"
        return f"@value reply_0 {base64.b64encode(reply.encode()).decode()}\n@done\n"

    rewrite = encryption_rewrite._Rewrite(Work(node), planned("encryption_rewrite", {**PEER, "masters": []}))
    rewrite._settle_accident(record, key, b"2" * 32)
    assert bodies[-1]["success"][0]["request_put"]["lease"] == lease.get("lease", "0")


@pytest.mark.needs("openssl")
def test_a_key_that_cannot_be_fetched_leaves_every_master_as_it_is() -> None:
    cluster = Encrypted()

    def node(script: str, args: dict[str, Any], host: str) -> str:
        if (script, host) == ("encryption_keys", "m3"):
            return "@refused no_openssl there is no openssl on this node\n"
        return cluster.node(script, args, host)

    masters = [{"host": host, "file": PATH} for host in KEYS]
    args = {**PEER, "masters": masters, "places": {"secrets": ["/registry/secrets/"]}}
    with pytest.raises(StepRefused, match="there is no openssl on this node; run again to continue"):
        list(encryption_rewrite.apply(Work(node), planned("encryption_rewrite", args)))
    assert cluster.did == []


def test_nothing_is_compacted_if_the_corrupt_alarm_is_still_raised() -> None:
    status = base64.b64decode(STATUS).replace(b'"version"', b'"errors":["memberID:2 alarm:CORRUPT "],"version"')

    def node(script: str, args: dict[str, Any], host: str) -> str:
        assert args["path"].endswith("/status")
        return f"@value reply_0 {base64.b64encode(status).decode()}\n@done\n"

    with pytest.raises(StepRefused, match="CORRUPT alarm must be disarmed first"):
        list(etcd_defragment.apply(Work(node), planned("etcd_defragment", PEER)))


@pytest.mark.parametrize("down", ["", "m3"])
def test_etcd_is_compacted_defragmented_with_its_leader_last_and_takes_writes_again(down: str) -> None:
    """Members 1 to 3 at revision 900, member 2 leads; the alarm stands until it is lifted."""
    done: list[str] = []
    alarms = [{"memberID": "1", "alarm": "NOSPACE"}]
    stored: list[dict[str, str]] = []

    def reply(path: str, args: dict[str, Any]) -> dict[str, Any]:
        if path.endswith("member/list"):
            return {
                "members": [{"ID": str(n), "name": f"m{n}", "clientURLs": [f"https://m{n}:2379"]} for n in (1, 2, 3)]
            }
        if path.endswith("alarm"):
            if "DEACTIVATE" in args["body"]:
                alarms.clear()
            return {"alarms": list(alarms)}
        if path.endswith("put"):
            assert alarms == [], "it would be refused"
            stored.append({"value": json.loads(args["body"])["value"]})
        if not path.endswith("status"):
            done.append(path.rpartition("/")[2] + args["urls"][0].removeprefix("https://").removesuffix(":2379"))
        return {"version": "3.6.0", "dbSize": str(64 << 20), "leader": "2", "kvs": stored}

    def node(script: str, args: dict[str, Any], host: str) -> str:
        assert (script, host) == ("etcd_call", "m2")
        if down and down in args["urls"][0]:
            return f"@value reply_0 {base64.b64encode(b'curl: (7) refused').decode()}\n@done\n"
        header = {"cluster_id": "1", "member_id": "2", "revision": "900"}
        output = json.dumps({"header": header, **reply(args["path"], args)})
        return f"@value reply_0 {base64.b64encode(f'{output}{HTTP_OK}'.encode()).decode()}\n@done\n"

    args = {**PEER, "quota": 2 << 30, "largest": "", "raise": True, "room": {"1": 64 << 20, "3": 64 << 20}}
    parts = list(etcd_defragment.apply(Work(node), planned("etcd_defragment", args)))
    others = ["defragmentm1", *([] if down else ["defragmentm3"])]
    assert done == ["compactionm2", *others, "defragmentm2", "putm2", "rangem2", "deleterangem2"]
    assert alarms == []
    assert parts[0].lines == ("compacted etcd up to revision 900",)
    assert parts[1].lines == ("defragmented etcd member m1: 64 MiB, now 64 MiB",)


@pytest.mark.parametrize("left", [10, 900])
def test_the_room_for_a_defragmentation_counts_after_the_compaction(monkeypatch: pytest.MonkeyPatch, left: int) -> None:
    asked: list[str] = []

    def node(script: str, args: dict[str, Any], host: str) -> str:
        asked.append(args["path"].rpartition("/")[2])
        body = {"header": {"cluster_id": "1", "member_id": "1"}, "members": [{"ID": "1", "clientURLs": ["https://m1"]}]}
        output = json.dumps({**body, "dbSizeInUse": str((left if "compaction" in asked else 2048) << 20)})
        return f"@value reply_0 {base64.b64encode(f'{output}{HTTP_OK}'.encode()).decode()}\n@done\n"

    monkeypatch.setattr(etcd_defragment, "wait", lambda seconds, attempt: attempt())
    parts = etcd_defragment.apply(Work(node), planned("etcd_defragment", {**PEER, "room": {"1": 500 << 20}}))
    next(parts)
    with pytest.raises(ScriptFailed, match="free 400") if left > 500 else nullcontext():
        next(parts)
    assert ("defragment" in asked) is (left < 500)


@pytest.mark.parametrize("allowed", [False, True])
def test_a_quota_that_the_data_itself_fills_is_raised_with_consent_one_member_at_a_time(allowed: bool) -> None:
    """After compaction and defragmentation 1.9 of 2 GiB remain, so writes fail until all members have a new quota."""
    done: list[str] = []

    def node(script: str, args: dict[str, Any], host: str) -> str:
        if script == "etcd_quota":
            done.append(f"{host} {args['manifest']} {args['quota']}")
            return "@changed\n@did set\n@done\n"
        path, own = args["path"].rpartition("/")[2], {"cluster_id": "1", "member_id": host[1:], "revision": "900"}
        listed = [
            {"ID": str(n), "peerURLs": [f"https://m{n}:2380"], "clientURLs": [f"https://m{n}:2379"]} for n in (1, 2, 3)
        ]
        body: dict[str, Any] = {"header": own, "members": listed, "leader": "1", "dbSizeInUse": str(1900 << 20)}
        body["kvs"] = [{"value": base64.b64encode(b"run1").decode()}]
        code = 200
        if path == "put" and len(done) < 3:
            body, code = {"message": "etcdserver: mvcc: database space exceeded"}, 429
        output = base64.b64encode(f"{json.dumps(body)}\n@http={code}".encode()).decode()
        return f"@value reply_0 {output}\n@done\n"

    manifests = [[f"/{n}.yaml", [f"https://m{n}:2380"], {**PEER, "peer": f"m{n}"}] for n in (1, 2, 3)]
    args = {
        **PEER,
        "raise": allowed,
        "room": {},
        "quota": 2 << 30,
        "largest": "/registry/secrets (1.5 GiB)",
        "manifests": manifests,
    }
    steps = etcd_defragment.apply(Work(node), planned("etcd_defragment", args))
    if allowed:
        assert list(steps)[-1].lines[0].startswith("the quota of etcd is 4.0 GiB")
        assert done == [f"m{n} /{n}.yaml {4 << 30}" for n in (2, 3, 1)]
        return
    stopped = next(part for part in steps if part.failed)
    assert re.search(
        r"1\.9 GiB fills the quota of 2\.0 GiB; most of it is in /registry/secrets .* allow etcd.quota_raise",
        stopped.failed,
    )
    assert (stopped.consent, done) == ("etcd.quota_raise", [])
