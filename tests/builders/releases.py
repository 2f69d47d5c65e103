"""Clusters of real releases that the product's data does not contain.

fixtures/releases.jsonl has a line for each variant of an object, with the releases that have it. The objects of
kube-apiserver are from conda-forge's builds, each started on an empty etcd; those of kubeadm from new labs (`lab
default-objects`).
"""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac import RbacFacts, RbacObject
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster
from builders.rbac_cluster import cluster, rbac_facts, subjects

__all__ = ["GROUPS", "RELEASES", "release", "with_groups"]

_LINES = [json.loads(line) for line in (Path(__file__).parents[1] / "fixtures/releases.jsonl").read_text().splitlines()]
RELEASES = sorted({version for __, versions, __ in _LINES for version in versions.split()})
# Those with kubeadm's objects: the groups in admin.conf, and in apiserver-kubelet-client.crt.
GROUPS = {
    "1.24.3": (("system:masters",), ("system:masters",)),
    "1.33.4": (("kubeadm:cluster-admins",), ("kubeadm:cluster-admins",)),
    "1.34.3": (("kubeadm:cluster-admins",), ("kubeadm:cluster-admins",)),
}


def release(version: str) -> RbacFacts:
    """What it shows when it is new, but not who wrote it: only the version speaks for it."""
    own = {key: meaning for key, versions, meaning in _LINES if version in versions.split()}
    maps = tuple(key.partition(" ")[2] for key in own if key.startswith("ConfigMap "))
    objects = {key: RbacObject(json.dumps(meaning)) for key, meaning in own.items() if not key.startswith("ConfigMap ")}
    return rbac_facts(version=version, objects=objects, config_maps=maps)


def with_groups(facts: RbacFacts, of_admin: tuple[str, ...], of_client: tuple[str, ...]) -> Cluster:
    """Three masters whose certificates have these groups."""
    subject, own = cluster(facts), {cert.name: cert for cert in subjects(of_admin, of_client)}
    nodes = (
        replace(n, pki=replace(n.pki, certs=tuple(own.get(c.name, c) for c in n.pki.certs)))
        for n in subject.nodes
        if n.pki is not None
    )
    return replace(subject, nodes=tuple(nodes))
