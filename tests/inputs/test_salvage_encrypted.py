"""A real kube-apiserver writes with each provider, and reads what a salvage has made of that. No cluster."""

from __future__ import annotations

import base64
import json
import random
import re
import secrets
import subprocess
from types import SimpleNamespace

import pytest
from builders.kms_plugin import kms_plugin
from builders.ports import reserved_port
from builders.real_apiserver import HERE, api_server
from builders.real_etcd import files_of, restored, running
from builders.salvage_keys import fetched_keys

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.salvage import examine

PAGE = 4096
# Each resource has another provider. Volumes and claims fall under "*.*", with KMS v2.
PROVIDERS = {
    "podtemplates": "identity",
    "pods": "aescbc",
    "secrets": "aesgcm",
    "configmaps": "secretbox",
    "serviceaccounts": "v1",
    "endpoints": "v2",
}
OWNER = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "lost", "uid": "lost"}


def configuration(plugin):
    def rule(resource, name):
        provider = {name: {"keys": [{"name": "k", "secret": base64.b64encode(secrets.token_bytes(32)).decode()}]}}
        if name in ("v1", "v2"):
            called = {"v1": "old:one", "v2": f"new{len(resource)}"}[name]
            provider = {"kms": {"apiVersion": name, "name": called, "endpoint": f"unix://{plugin}"}}
        return {"resources": [resource], "providers": [{name: {}} if name == "identity" else provider]}

    rules = [rule(*each) for each in (*PROVIDERS.items(), ("*.*", "v2"))]
    return {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": rules}


def fill(ask):
    """Most bytes of a large object are in its middle: in the containers, if it has any."""
    many = {f"n{n}": "v" * 200 for n in range(150)}
    for resource in PROVIDERS:
        for name, pairs in (("orphan", {}), ("large", many)):
            env = [{"name": key, "value": value} for key, value in pairs.items()]
            pod = {"spec": {"nodeName": "w1", "containers": [{"name": "c", "image": "i", "env": env}]}}
            body = {"pods": pod, "podtemplates": {"template": pod}}.get(resource, {})
            metadata = {"name": name, "ownerReferences": [OWNER], "annotations": {} if body else pairs}
            ask(f"{HERE}/{resource}", {"metadata": metadata, **body})
    size, modes = {"storage": "1Gi"}, {"accessModes": ["ReadWriteOnce"]}
    for name, notes in (("large", many), ("small", {})):
        claim = {"metadata": {"name": name, "annotations": notes}, "spec": {**modes, "resources": {"requests": size}}}
        uid = ask(f"{HERE}/persistentvolumeclaims", claim)["metadata"]["uid"]
        spec = {**modes, "capacity": size, "hostPath": {"path": "/v"}, "persistentVolumeReclaimPolicy": "Delete"}
        spec["claimRef"] = {"namespace": "default", "name": name, "uid": uid}
        ask("/api/v1/persistentvolumes", {"metadata": {"name": name}, "spec": spec})


@pytest.fixture(scope="module")
def member(tmp_path_factory):
    root = tmp_path_factory.mktemp("api")
    (root / "conf").write_text(json.dumps(configuration(root / "kms")))
    subprocess.run(["openssl", "genrsa", "-out", root / "sa.key", "2048"], check=True, capture_output=True)
    with kms_plugin(root / "kms"):
        with running("3.5", root / "data") as etcd:
            with reserved_port() as port, api_server(root, etcd, port) as ask:
                fill(ask)
            large = {key: value for key, value in etcd.objects().items() if key.endswith(b"/default/large")}
        whole, chance = (root / "data/member/snap/db").read_bytes(), random.Random(72)
        garbled = bytearray(whole)
        for copy in (found for value in large.values() for found in re.finditer(re.escape(value), whole)):
            at = (copy.end() // PAGE - 3) * PAGE
            garbled[at : at + PAGE] = chance.randbytes(PAGE)
        log = next((root / "data/member/wal").glob("*.wal")).read_bytes().rstrip(b"\0") + bytes(PAGE)
        keys = fetched_keys(root / "conf", ["sh"])
        yield SimpleNamespace(root=root, whole=whole, garbled=bytes(garbled), log=log, large=large, keys=keys)


def test_all_values_of_a_whole_database_are_read_and_none_is_changed(member):
    found = examine(files_of(member.whole, member.log), member.keys).summary()
    assert (found.is_damaged, found.closed, found.orphans, found.retained) == (False, (), 0, 0)


def test_the_copy_in_the_log_wins(member):
    remains, found = examine(files_of(member.garbled, member.log), member.keys), {}
    remains.files.read(lambda stream: found.update(remains.values(stream)))
    assert ({key: found[key] for key in member.large} == member.large, remains.summary().gaps) == (True, 0)


def test_without_keys_the_volumes_are_named_first(member):
    found = examine(files_of(member.garbled)).summary()
    assert (found.is_unprotected, found.closed[:2]) == (True, ("persistentvolumes/large", "persistentvolumes/small"))


def test_garbage_is_listed_and_the_api_server_reads_the_protected_rest(member, tmp_path):
    remains = examine(files_of(member.garbled), member.keys)
    found, names = remains.summary(), {key.decode().removeprefix("/registry/") for key in member.large}
    assert (len(names), names - set(found.lost), found.stranded) == (7, set(), ("pods/default/orphan",))
    remains.write(10**9, lambda size, chunks: (tmp_path / "db").write_bytes(b"".join(chunks)))
    data = restored("3.5", tmp_path / "db", tmp_path / "data")
    with running("3.5", data) as etcd, reserved_port() as port, api_server(member.root, etcd, port) as ask:
        for resource in PROVIDERS:
            listed = [each["metadata"] for each in ask(f"{HERE}/{resource}")["items"]]
            assert [(each["name"], each.get("ownerReferences")) for each in listed] == [("orphan", None)], resource
        volumes = ask("/api/v1/persistentvolumes")["items"]
    assert [each["spec"]["persistentVolumeReclaimPolicy"] for each in volumes] == ["Retain", "Retain"]
    assert [each["metadata"].get("labels") for each in volumes] == [None, {"kuberevive-reclaim-policy": "Delete"}]
