"""Unusual and healthy: very many nodes, and what an administrator shut on purpose."""

from __future__ import annotations

import json
import re
from dataclasses import replace

from builders.breaks import silent_kubelet
from builders.kinds import Case, kind
from builders.records import Answer, Answers, Change, cluster_of, each

__all__: list[str] = []

_MANY = 2000
_SHUT = (
    ("RoleBinding", "kube-public", "kubeadm:bootstrap-signer-clusterinfo"),
    ("Role", "kube-public", "kubeadm:bootstrap-signer-clusterinfo"),
    ("ClusterRoleBinding", "", "kubeadm:node-autoapprove-bootstrap"),
)
_REFUSED = "refused by policy: admission webhook policy.example.com denied the request"


@kind(f"leases of {_MANY} nodes")
def many_leases(plain: Answers) -> Case:
    """Most of them are none of the inventory."""
    broken = silent_kubelet(plain, "w1")
    return Case(cluster_of(each(plain, _crowded)), cluster_of(each(broken, _crowded)), ("node.not_ready@w1",))


def _crowded(answer: Answer) -> Answer:
    reported = answer.output_of("controllers", "leases")
    at = re.findall(r"^kube-node-lease m1 m1 (\S+)$", reported, re.MULTILINE)[0]
    names = [f"worker-{number:04}" for number in range(_MANY)]
    leases = "".join(f"kube-node-lease {name} {name} {at}\n" for name in names)
    nodes = "".join(f"{name} Ready <none>\n" for name in names)
    listed = answer.lists("controllers", "leases", leases + reported)
    return listed.lists("controllers", "nodes", nodes + answer.output_of("controllers", "nodes"))


def _unbound(*gone: tuple[str, str, str]) -> Change:
    """Lists of roles and bindings without these."""

    def change(text: str) -> str:
        return re.sub(r"(.+?)(?=^@code=)", lambda body: _kept(body[1], gone), text, flags=re.DOTALL | re.MULTILINE)

    return change


def _kept(text: str, gone: tuple[tuple[str, str, str], ...]) -> str:
    """One answer of several; the mark before it ends the one before."""
    mark, body = text.split("\n", 1) if text.startswith("@code=") else ("", text)
    reported = json.loads(body)
    if "items" not in reported:
        return text
    kept = []
    for item in reported["items"]:
        meta = item["metadata"]
        if (str(reported["kind"]).removesuffix("List"), meta.get("namespace", ""), meta["name"]) not in gone:
            kept.append(item)
    return (f"{mark}\n" if mark else "") + json.dumps({**reported, "items": kept}) + "\n"


@kind("hardened RBAC")
def hardened(plain: Answers) -> Case:
    """Nobody joins without an administrator, and nobody reads cluster-info without a name."""
    healthy = each(plain, lambda a: a.blob("rbac", "objects", _unbound(*_SHUT)))
    broken = each(
        healthy, lambda a: a.blob("rbac", "objects", _unbound(("ClusterRoleBinding", "", "system:kube-scheduler")))
    )
    return Case(cluster_of(healthy), cluster_of(broken), ("rbac.bootstrap_object_missing@m2",), ("rbac_bootstrap@m2",))


@kind("admission policies that refuse the test write")
def policies(plain: Answers) -> Case:
    """Somebody's policy refuses what the run tries at its end: that proves nothing, and is no fault."""
    cluster = cluster_of(plain)
    masters = [m.name for m in cluster.masters]
    healthy = replace(
        cluster, canaries=dict.fromkeys(masters, "unproven"), canary_messages=dict.fromkeys(masters, _REFUSED)
    )
    broken = replace(
        cluster,
        canaries={**healthy.canaries, "m2": "failed"},
        canary_messages={**healthy.canary_messages, "m2": "HTTP 500: etcdserver: request timed out"},
    )
    why = "what leases and nodes show is judged elsewhere"
    return Case(healthy, broken, ("apiserver.canary_failed@m2",), (), {"apiserver.canary_failed": why})
