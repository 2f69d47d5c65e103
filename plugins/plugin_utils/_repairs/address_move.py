"""Repair address_move: when it is possible and what it would change."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.apiserver import ApiserverFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.etcd import EtcdFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.pki import PkiFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.certificate_rows import (
    own_name_problem,
    rows_with_address,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.etcd import quorum_peer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.etcd_args import own_args, peer_args
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.pki import signing_args
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.rbac import admin_args
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.registry import (
    Case,
    Planned,
    Refuse,
    StepKind,
    Undoing,
    register,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views import etcd_membership as view
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.etcd_servers import hosts_of, users_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.lost_addresses import (
    OF_PODS,
    clients_of,
    flags_with,
    holder,
    lost,
    move_begun,
    move_consent,
    moves_to,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.node_gates import briefly
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.node_names import holds
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node, facts_of

__all__: list[str] = []


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    old, new = _addresses(node, cluster)
    etcd, api = node.etcd, node.apiserver
    if etcd is None or api is None or node.pki is None:
        raise Refuse(f"the control plane of {node.name} could not be inspected")
    if etcd.manifest is None or api.manifest is None or not (etcd.parses and api.parses):
        raise Refuse("only a node with static pods of etcd and kube-apiserver is moved: give it its old address back")
    if etcd.manifest_held or not etcd.wal_files or view.condition(node, cluster).state in view.LOST:
        raise Refuse(
            f"the etcd member of {node.name} has no usable data: give the node its old address back, or run kubeadm reset and join on it"
        )
    # By the address at which etcd listens, the next run knows that a move is unfinished.
    if old not in hosts_of(etcd.peer_urls) or all(each.component != "etcd" for each in lost(node)):
        raise Refuse(f"its etcd member does not both advertise and listen at {old}: move it by hand")
    if view.quorum(cluster).voters <= 1:
        raise Refuse(
            "the only etcd member is not moved, because no other one has a quorum: give it its old address back"
        )
    peer = quorum_peer(node, cluster)
    certs, rows = rows_with_address(node, cluster, old, new)
    if lacking := {"etcd-peer", "etcd-server"} - {cert.name for cert in certs}:
        raise Refuse(f"the certificate {min(lacking)} could not be read, or is not for {old}: move the node by hand")
    args = {
        **own_args(node),
        **peer_args(peer),
        "old": old,
        "new": new,
        "old_urls": sorted({*etcd.peer_urls, *_moved(etcd.peer_urls, old, move_begun(node, cluster) or old)}),
        "peer_urls": _moved(etcd.peer_urls, old, new),
        "flags": sorted({flag for __, flag in flags_with(old, node) if flag.startswith("--")}),
        "files": list(dict.fromkeys(_files(node))),
        "certificates": {**signing_args(node, cluster, certs), "rows": rows, "command": "", "working": ""},
        "admin": admin_args(peer) if peer.apiserver is not None and peer.apiserver.listening else {},
        "left": _left(old, node, cluster),
    }
    return Planned(f"move the control plane of {node.name} from {old} to {new}", args, move_consent(node, new))


def _addresses(node: Node, cluster: Cluster) -> tuple[str, str]:
    """The old and the new one. Refuses unless the new one is this node's alone, and the cluster can do without the old one."""
    (old, *more), (new, *others) = dict.fromkeys(each.address for each in lost(node)), moves_to(node, cluster)
    if more or others or ":" in old:
        raise Refuse(
            f"only one IPv4 address is moved to one other: {briefly([old, *more])} to {briefly([new, *others])}"
        )
    interfaces = [name for name, address in facts_of(node, KubeletFacts).addresses if address == new]
    if not holds(node, new) or all(name.startswith(OF_PODS) for name in interfaces):
        raise Refuse(f"{new} is not an address of {node.name}, or it is a virtual IP, or belongs to the pod network")
    if who := holder(new, node, cluster):
        raise Refuse(f"{new} is also the address of {who}")
    if problem := own_name_problem(node, cluster):
        raise Refuse(problem)
    if names := clients_of(old, node, cluster):
        raise Refuse(f"{old} is the endpoint of the cluster for {briefly(names)}: give {node.name} this address back")
    return old, new


def _moved(urls: Iterable[str], old: str, new: str) -> list[str]:
    return [url.replace(f"//{old}:", f"//{new}:") for url in urls]


def _files(node: Node) -> Iterator[str]:
    """Those that may have the address, but for the manifest of etcd and the files of the kubelet's unit, which the script adds."""
    kubelet = facts_of(node, KubeletFacts)
    yield from (cert.path for cert in facts_of(node, PkiFacts).certs if cert.kind == "kubeconfig")
    controllers = [each.manifest for each in node.controllers.controllers] if node.controllers is not None else []
    files = (kubelet.kubeconfig, kubelet.config, *controllers, facts_of(node, ApiserverFacts).manifest)
    yield from (file.path for file in files if file is not None)


def _left(old: str, node: Node, cluster: Cluster) -> str:
    """Where the operator has to change it."""
    users = [name for name in users_of({old}, cluster) if name != node.name]
    flags = f", and in --etcd-servers of {briefly(users)}" if users else ""
    return f"replace {old} in your load balancer, DNS, /etc/hosts and firewall rules{flags}"


def _effect(node: Node, args: Mapping[str, Any]) -> Node:
    kubelet = facts_of(node, KubeletFacts)
    used = tuple(each for each in kubelet.needs.listens_at if each.address != args["old"])
    etcd = replace(facts_of(node, EtcdFacts), linearizable=True, log_tail=(), log_previous=())
    return replace(node, etcd=etcd, kubelet=replace(kubelet, needs=replace(kubelet.needs, listens_at=used)))


# Before other members are replaced: etcd accepts no new one while its list has an unhealthy voter.
register(
    StepKind(
        "address_move",
        "etcd",
        5,
        _plan,
        _effect,
        answers=(Case("host.address_changed", when=lambda __, node, cluster: bool(moves_to(node, cluster))),),
        signs=True,
        leads_to=("apiserver", "controllers"),
        undo=Undoing("never", "the node does not have its old address, and the etcd member list has the new one"),
        doc="""Move the control plane of a node to its new IP address.

For a node that cannot get its old address back. Needs the consent C(host.address_move=HOST:ADDRESS), and a quorum of the other etcd
members. The member keeps its ID and its data.

Saves a verified snapshot, adds the new address to the certificates that have the old one, and updates the peer URL in the member list.
Then replaces the address in the kubeconfigs, in the settings of the kubelet and in the static pod manifests. At the end, all members must
have the same data. The next run continues after an interrupted one.

Refused if etcd still answers at the old address, if other nodes connect to it, or if the play works on several hosts at once
(C(serial)). Load balancers, DNS and other nodes are not changed.
""",
    )
)
