"""Finds what the cluster still has of hosts that will not come back, and says how to replace them. Pure."""

from __future__ import annotations

from ..._inspect.controllers.controllers import NodeObject
from ...model import Cluster, Node, once
from ..common.node_gates import is_gone
from .etcd_servers import LOCAL, hosts_of, own_names
from .leases import heartbeats
from .node_names import hosts_named, same_host

__all__ = ["gone_servers", "joining", "left_objects"]


@once
def left_objects(cluster: Cluster) -> dict[str, NodeObject]:
    """Map each gone host to its Node object, found by name or address. Skip objects that may be another host's."""
    beats = heartbeats(cluster)
    found: dict[str, NodeObject] = {}
    for node in cluster.nodes:
        if beats is None or not is_gone(node, cluster):
            continue
        named = [each for each in beats.nodes.values() if same_host(node.name, each.name)]
        there = named or [each for each in beats.nodes.values() if node.login and node.login in each.addresses]
        if len(there) == 1 and all(host is node for host in hosts_named(there[0].name, cluster)):
            found[node.name] = there[0]
    return found


def gone_servers(node: Node, cluster: Cluster) -> list[str]:
    """Return the node's --etcd-servers URLs that point at gone hosts, unless a remaining member took them over."""
    names: set[str] = set()
    for each in (each for each in cluster.masters if is_gone(each, cluster)):
        there = left_objects(cluster).get(each.name)
        names |= {each.name, each.login, *((there.name, *there.addresses) if there else ())}
    for each in (each for each in cluster.masters if each.reachable):
        names -= own_names(each) | hosts_of(each.etcd.client_urls if each.etcd else ())
    names -= {"", *LOCAL}  # the inventory may reach a host through a tunnel
    return [url for url in (node.apiserver.etcd_servers if node.apiserver else ()) if hosts_of([url]) <= names]


def joining(cluster: Cluster) -> tuple[str, ...]:
    """Return the instructions for joining a new control plane node."""
    made = (m for m in cluster.masters if m.pki is not None and m.pki.kubeadm and m.apiserver and not m.apiserver.unit)
    host = next((m.name for m in made if m.reachable), "")
    if not host:
        return ("to replace it, add a control plane node with the tool that installed this cluster",)
    return (
        f"to replace it, run on {host}: kubeadm init phase upload-certs --upload-certs (prints KEY)",
        f"then on {host}: kubeadm token create --print-join-command --certificate-key KEY"
        " (prints the command for the new machine)",
    )
