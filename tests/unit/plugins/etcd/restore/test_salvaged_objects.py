"""No controller deletes an object of a salvaged cluster because its owner or its claim is lost."""

from __future__ import annotations

import json
import random

import pytest
from builders.real_etcd import files_of
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.cipher import Keys
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.fresh import FreshDatabase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.objects import protection
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.salvage import examine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.wire import coded

POD, SET, VOLUME, CLAIM = (
    b"/registry/" + name
    for name in (b"pods/shop/web", b"replicasets/shop/web", b"persistentvolumes/v", b"persistentvolumeclaims/shop/c")
)


def protobuf(uid, owners=(), policy=""):
    references = b"".join(
        coded(13, coded(1, b"ReplicaSet") + coded(3, b"web") + coded(4, each.encode())) for each in owners
    )
    claim = coded(4, coded(2, b"shop") + coded(3, b"c") + coded(4, b"claim"))
    spec = coded(2, claim + coded(5, policy.encode())) if policy else b""
    return b"k8s\0" + coded(2, coded(1, coded(3, b"shop") + coded(5, uid.encode()) + references) + spec)


def as_json(uid, owners=(), policy=""):
    metadata = {"namespace": "shop", "uid": uid}
    metadata |= (
        {"ownerReferences": [{"kind": "ReplicaSet", "name": "web", "uid": each} for each in owners]} if owners else {}
    )
    spec = {"claimRef": {"namespace": "shop", "name": "c", "uid": "claim"}, "persistentVolumeReclaimPolicy": policy}
    return json.dumps({"metadata": metadata, **({"spec": spec} if policy else {})}, separators=(",", ":")).encode()


FORMS = pytest.mark.parametrize("form", [protobuf, as_json])


@FORMS
def test_only_the_lost_owner_is_removed(form):
    pod = form("pod", ("lost", "set"))
    found = protection([(POD, pod), (SET, form("set"))])
    assert (found.applied(POD, pod), found.lost) == (form("pod", ("set",)), ["ReplicaSet shop/web"])


@FORMS
@pytest.mark.parametrize("policy", ["Delete", "Recycle"])
def test_a_volume_without_its_claim_is_retained(form, policy):
    volume = form("volume", policy=policy)
    assert protection([(VOLUME, volume)]).applied(VOLUME, volume) == form("volume", policy="Retain")
    assert protection([(VOLUME, volume), (CLAIM, form("claim"))]).applied(VOLUME, volume) == volume


@FORMS
def test_an_owner_that_is_encrypted_is_not_lost(form):
    found = protection([(POD, form("pod", ("set",))), (SET, b"k8s:enc:aescbc:v1:key:...")])
    assert (found.orphans, found.unread) == ({}, 1)


@FORMS
def test_after_any_loss_a_volume_with_its_claim_is_retained_and_labelled(form):
    volume = form("volume", policy="Delete")
    changed = protection([(VOLUME, volume), (CLAIM, form("claim"))], has_gaps=True).applied(VOLUME, volume)
    assert changed.index(b"kuberevive-reclaim-policy") < changed.index(b"Delete") < changed.index(b"Retain")


def test_a_pod_that_nothing_replaces_is_named_if_its_node_is_lost():
    more = {"apiVersion": "v1", "kind": "Pod", "spec": {"nodeName": "w1"}}
    pod = POD, json.dumps(json.loads(as_json("pod", ("set",))) | more).encode()
    assert protection([pod], has_gaps=True).stranded == [POD]
    for other in ((SET, as_json("set")), (b"/registry/minions/w1", as_json("node"))):
        assert protection([pod, other], has_gaps=True).stranded == []


def database(*versions):
    places = [n.to_bytes(8, "big") + b"_" + bytes(8) for n in range(2, len(versions) + 2)]
    values = [coded(1, key) + coded(3, n) + coded(5, value) for n, (key, value) in enumerate(versions, 2)]
    return b"".join(
        FreshDatabase(list(zip(places, map(len, values), strict=True)), {b"meta": {b"term": b"1"}}).data(values)
    )


@pytest.mark.parametrize("garbage", [b'{"a":"' + random.Random(1).randbytes(99) + b'"}', b"k8s\0\x12\x7f", b"x", b""])
@pytest.mark.parametrize(("times", "fate"), [(1, "older"), (9, "lost")])
def test_a_value_that_does_not_parse_is_a_loss(garbage, times, fate):
    foreign = (b"/calico/ipam/block", b"any bytes")
    remains = examine(files_of(database((POD, as_json("pod")), *[(POD, garbage)] * times, foreign)))
    found = remains.summary()
    assert (found.is_damaged, found.gaps > 0, getattr(found, fate)) == (True, True, ("pods/shop/web",))
    assert (foreign[0] in remains.state.items, found.unread) == (True, 0)


def encrypted(name, key):
    return name, b"k8s:enc:aesgcm:v1:k:" + bytes(12) + AESGCM(key).encrypt(bytes(12), as_json("uid"), name)


def test_a_value_with_another_key_of_the_same_name_is_kept_and_named():
    files = files_of(database(encrypted(POD, bytes(32)), encrypted(VOLUME, b"o" * 32), (CLAIM, b"x")))
    found = examine(files, Keys({("aesgcm", ""): bytes(32)})).summary()
    assert (found.objects, found.closed, found.is_unprotected) == (2, ("persistentvolumes/v",), True)


def test_garbage_from_the_first_block_on_is_not_taken_for_a_missing_key():
    name, value = encrypted(POD.ljust(4010, b"b"), bytes(32))
    data = database((name, value[:32] + b"x" * 60), encrypted(SET, bytes(32)))
    assert 20 < -data.index(value[:32]) % 4096 <= 32
    found = examine(files_of(data), Keys({("aesgcm", ""): bytes(32)})).summary()
    assert (found.objects, len(found.lost), found.unread) == (1, 1, 0)


def test_the_bitmap_of_service_addresses_may_have_pages_of_zeros():
    bitmap = b"k8s\0" + coded(2, coded(1, b"") + coded(2, b"10.96.0.0/12") + coded(3, b"\1" + bytes(90_000) + b"\1"))
    found = examine(files_of(database((b"/registry/ranges/serviceips", bitmap), (POD, as_json("pod"))))).summary()
    assert (found.is_damaged, found.objects) == (False, 2)
