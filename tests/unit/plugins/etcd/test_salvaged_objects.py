"""No controller deletes an object of a salvaged cluster because its owner or its claim is lost."""

from __future__ import annotations

import json

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.objects import protection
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
