"""Clusters whose roles and bindings are as a fresh one has them, for the tests of their judging."""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import datetime, timezone
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import Lease
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.pki import Cert
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac import (
    AuthConfig,
    RbacFacts,
    RbacObject,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac_defaults import (
    defaults_of,
    minor_of,
    of_kubeadm,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node
from builders.diagnosed import diagnose
from builders.parsed import (
    parsed_apiserver,
    parsed_controllers,
    parsed_kubelet,
    parsed_pki,
    parsed_rbac,
    parsed_runtime,
)

NOW = datetime(2026, 11, 21, 12, 0, 0, tzinfo=timezone.utc)
EPOCH = int(NOW.timestamp())
KCM = "ClusterRole system:kube-controller-manager"
ADMINS = "ClusterRoleBinding kubeadm:cluster-admins"
PROXIER = "ClusterRoleBinding kubeadm:node-proxier"
KUBELET_CLIENT = "ClusterRoleBinding kubeadm:apiserver-kubelet-client"


def rbac_facts(minor: int = 36, **changes: Any) -> RbacFacts:
    """What a healthy cluster of that version shows."""
    defaults = defaults_of(minor)
    made = {**defaults.bootstrap, **defaults.kubeadm, PROXIER: of_kubeadm(PROXIER)}  # 1.20 was recorded without add-ons
    objects = {key: RbacObject(json.dumps(dict(m))) for key, m in made.items()}
    facts = parsed_rbac(
        source="api",
        version=defaults.basis if defaults.exact else f"1.{minor}.0",
        modes=("Node", "RBAC"),
        objects=objects,
        config_maps=(*defaults.config_maps, "kube-system/kube-proxy"),
        auth_config=AuthConfig(("client-ca-file", "requestheader-client-ca-file"), (), ("aa",), ("bb",)),
    )
    return replace(facts, **changes)


def without(facts: RbacFacts, *keys: str) -> RbacFacts:
    return replace(facts, objects={k: v for k, v in facts.objects.items() if k not in keys})


def credentials(version: str) -> tuple[Cert, ...]:
    """admin.conf and the client certificate for kubelets, as the kubeadm of a recorded version makes them."""
    bindings = defaults_of(minor_of(version) or 36).kubeadm
    group = ("kubeadm:cluster-admins" if ADMINS in bindings else "system:masters",)
    return subjects(group, () if KUBELET_CLIENT in bindings else group)


def subjects(of_admin: tuple[str, ...], of_client: tuple[str, ...]) -> tuple[Cert, ...]:
    """The same two, with these groups."""
    admin = Cert("admin.conf", "/etc/kubernetes/admin.conf", "kubeconfig", "ok", common_name="kubernetes-admin")
    name = "apiserver-kubelet-client"
    client = Cert(name, f"/etc/kubernetes/pki/{name}.crt", "pair", "ok", common_name=f"kube-{name}")
    return replace(admin, organizations=of_admin), replace(client, organizations=of_client)


def master(name: str, facts: RbacFacts, **changes: Any) -> Node:
    ca = Cert("ca", "/etc/kubernetes/pki/ca.crt", "ca", "ok", "/etc/kubernetes/pki/ca.key", "ok", sha256="aa")
    proxy = Cert("front-proxy-ca", "/etc/kubernetes/pki/front-proxy-ca.crt", "ca", "ok", sha256="bb")
    holder = Lease("kube-system", "kube-controller-manager", "m3_x", NOW)
    plain = Node(
        name,
        ("masters",),
        NOW,
        kubelet=parsed_kubelet(version="1.36.3", node_name=name, running=True),
        runtime=parsed_runtime(),
        pki=parsed_pki(certs=(ca, proxy, *credentials(facts.version))),
        apiserver=parsed_apiserver(address="10.77.0.11", listening=True, readyz=200, now=EPOCH, started=EPOCH - 900),
        controllers=parsed_controllers(api_answers=True, leases=(holder,), now=EPOCH),
        rbac=facts,
    )
    return replace(plain, **changes)


def cluster(facts: RbacFacts, *others: RbacFacts, allow: tuple[str, ...] = ()) -> Cluster:
    """Three masters; what the second and third say is the first one's words where nothing else is given."""
    second, third = (*others, facts, facts)[:2]
    nodes = (master("m1", facts), master("m2", second), master("m3", third))
    return Cluster(nodes, NOW, allow=frozenset(allow))


def findings(of: Cluster) -> dict[tuple[str, str], Finding]:
    found, _ = diagnose(of, ["rbac"])
    return {(f.code, f.host): f for f in found}
