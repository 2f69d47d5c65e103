"""Nodes that will not come back: what the cluster still has of them, and how another machine takes their place. Pure."""

from __future__ import annotations

from ..._inspect.controllers.controllers import NodeObject
from ...model import Cluster, Node, once
from ..controllers.leases import heartbeats
from ..etcd.etcd_servers import LOCAL, hosts_of, own_names
from ..node_gates import is_gone
from .node_names import called, same_host

__all__ = ["gone_servers", "joining", "left_objects"]


@once
def left_objects(cluster: Cluster) -> dict[str, NodeObject]:
    """By host: its Node object, found by name, else by address; none that may be another host of the inventory."""
    beats = heartbeats(cluster)
    found: dict[str, NodeObject] = {}
    for node in cluster.nodes:
        if beats is None or not is_gone(node, cluster):
            continue
        named = [each for each in beats.nodes.values() if same_host(node.name, each.name)]
        there = named or [each for each in beats.nodes.values() if node.login and node.login in each.addresses]
        if len(there) == 1 and all(host is node for host in called(there[0].name, cluster)):
            found[node.name] = there[0]
    return found


def gone_servers(node: Node, cluster: Cluster) -> list[str]:
    """The URLs in --etcd-servers of this node that belong to such hosts; none that a remaining member has taken over."""
    names: set[str] = set()
    for each in (each for each in cluster.masters if is_gone(each, cluster)):
        there = left_objects(cluster).get(each.name)
        names |= {each.name, each.login, *((there.name, *there.addresses) if there else ())}
    for each in (each for each in cluster.masters if each.reachable):
        names -= own_names(each) | hosts_of(each.etcd.client_urls if each.etcd else ())
    names -= {"", *LOCAL}  # the inventory may reach a host through a tunnel
    return [url for url in (node.apiserver.etcd_servers if node.apiserver else ()) if hosts_of([url]) <= names]


def joining(cluster: Cluster) -> tuple[str, ...]:
    """How a new machine becomes a control plane node, for the operator."""
    made = (m for m in cluster.masters if m.pki is not None and m.pki.kubeadm and m.apiserver and not m.apiserver.unit)
    host = next((m.name for m in made if m.reachable), "")
    if not host:
        return ("to replace it, add a control plane node with the tool that installed this cluster",)
    return (
        f"to replace it, run on {host}: kubeadm init phase upload-certs --upload-certs (prints KEY)",
        f"then on {host}: kubeadm token create --print-join-command --certificate-key KEY (prints the command for the new machine)",
    )
