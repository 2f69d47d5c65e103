"""The add-ons that all pods need, and when they should be ready. Pure."""

from __future__ import annotations

import re

from ..._inspect.controllers.controllers import Workload
from ...model import Cluster, Node, once
from ..views.leases import heartbeats
from ..views.rbac import begins_anew

__all__ = [
    "ESSENTIAL",
    "STARTING",
    "awaited",
    "deleted",
    "doubt",
    "has_run_long",
    "is_settled",
    "kubelet_has_run_long",
    "lacks_proxy",
    "may_be_replaced",
    "restorable",
    "system_workloads",
    "unserved",
    "without_workload",
]

# Equivalent add-ons; kubeadm's ConfigMap may be left over. A cache or an autoscaler is not a name server.
_IN_PLACE_OF = {
    "coredns": re.compile(r"^(?!.*(?:autoscaler|external-?dns|node-?local-?dns)).*dns"),
    "kube-proxy": re.compile("kube-proxy|cilium|kube-router|antrea|ovn"),
}
_ROLES = {"coredns": "ClusterRole system:coredns", "kube-proxy": "ClusterRoleBinding kubeadm:node-proxier"}
# Network plugins that can replace kube-proxy. Matched against the nodes' CNI configuration, as they may run in a
# namespace of their own.
_ALSO_PROXIES = re.compile("cilium|ovn|antrea|router")


STARTING = 300  # seconds in which pods may still be starting: the kubelet's maximum back-off
ESSENTIAL = {
    "coredns": "pods cannot resolve names",
    "kube-dns": "pods cannot resolve names",
    "kube-proxy": "services cannot be reached",
}


def has_run_long(cluster: Cluster) -> bool:
    """Return whether every API server has run long enough that the pods of add-ons should be ready."""
    apis = [n.apiserver for n in cluster.masters if n.apiserver is not None]
    return all(api.started and api.now - api.started > STARTING for api in apis)


def kubelet_has_run_long(node: Node) -> bool:
    """Return whether the node's kubelet has run long enough that its pods should be ready."""
    return node.kubelet is not None and (node.kubelet.active_for or 0) > STARTING


@once
def unserved(cluster: Cluster) -> frozenset[str]:
    """Return the essential add-ons that have no ready pod."""
    return frozenset(each.name for each in _essential(cluster) if not each.ready)


def system_workloads(cluster: Cluster) -> list[Workload]:
    """Return the Deployments and DaemonSets of kube-system, as each control plane node has listed them."""
    return [each for n in cluster.masters if n.controllers is not None for each in n.controllers.workloads or ()]


def _essential(cluster: Cluster) -> list[Workload]:
    """Return the workloads of essential add-ons that should have at least one pod."""
    workloads = system_workloads(cluster)
    return [each for each in workloads if each.wanted and each.name in ESSENTIAL]


def awaited(cluster: Cluster) -> list[str]:
    """Return the API paths of the add-ons to wait for after repairs, so they are not reported while they start."""
    if not all(node.reachable for node in cluster.nodes):
        return []
    paths = {f"{each.kind.lower()}s/{each.name}" for each in _essential(cluster)}
    if all(n.controllers is None or n.controllers.workloads is None for n in cluster.masters):
        paths = {"deployments/coredns", "daemonsets/kube-proxy"}  # no API server answers yet; absent ones are skipped
    return [f"/apis/apps/v1/namespaces/kube-system/{path}" for path in sorted(paths)]


@once
def is_settled(cluster: Cluster) -> bool:
    """Return whether every API server has run for a while and every inventory node is Ready.

    Node objects without a host are ignored: their machines may be gone.
    """
    beats = heartbeats(cluster)
    if beats is None or not has_run_long(cluster):
        return False
    objects = [beats.object(node) for node in cluster.nodes]
    return all(beats.is_healthy(each.name) for each in objects if each is not None)


def _network_is(cluster: Cluster, plugin: re.Pattern[str]) -> bool:
    """Return whether that network plugin is configured on any node."""
    return any(plugin.search(n.kubelet.needs.network_config) for n in cluster.nodes if n.kubelet is not None)


def without_workload(node: Node) -> list[str]:
    """Return kubeadm's add-ons for which the node lists neither a workload nor a substitute; [] without a list."""
    workloads = node.controllers.workloads if node.controllers is not None else None
    if workloads is None:
        return []
    return [name for name, others in _IN_PLACE_OF.items() if not any(others.search(each.name) for each in workloads)]


def deleted(node: Node, cluster: Cluster) -> list[str]:
    """Return kubeadm's add-ons whose workload is gone although their ConfigMap or role is left.

    In a cluster that begins anew, no such trace is needed.
    """
    return [
        name
        for name in without_workload(node)
        if (
            begins_anew(cluster)
            or _has_map(name, cluster)
            or (_has_role(name, cluster) and not _has_calico(name, cluster))
        )
        and not (name == "kube-proxy" and _network_is(cluster, _ALSO_PROXIES))
    ]


def _has_map(name: str, cluster: Cluster) -> bool:
    return any(n.rbac is not None and f"kube-system/{name}" in n.rbac.config_maps for n in cluster.masters)


def _has_role(name: str, cluster: Cluster) -> bool:
    return any(n.rbac is not None and _ROLES[name] in n.rbac.objects for n in cluster.masters)


def _has_calico(name: str, cluster: Cluster) -> bool:
    """Return whether the add-on is kube-proxy and the cluster uses Calico, which can replace it but rarely does."""
    return name == "kube-proxy" and _network_is(cluster, re.compile("calico"))


def doubt(name: str, cluster: Cluster) -> str:
    """Return a clause that says what may have replaced a deleted add-on, or ""."""
    if _has_calico(name, cluster):
        return "Calico replaces it (eBPF)"
    return "" if begins_anew(cluster) or _has_map(name, cluster) else "something outside kube-system replaces it"


def may_be_replaced(workload: str, cluster: Cluster) -> bool:
    """Return whether the workload NAMESPACE/NAME may have no pods on purpose, because something else does its work."""
    name = workload.removeprefix("kube-system/")
    if name not in _IN_PLACE_OF or _has_calico(name, cluster):
        return True
    workloads = system_workloads(cluster)
    if any(each.wanted and _IN_PLACE_OF[name].search(each.name) for each in workloads):
        return True
    if name == "kube-proxy":
        return _network_is(cluster, _ALSO_PROXIES)
    return any(q.function == "dns" and not q.has_failed for asked in cluster.asked.values() for q in asked.questions)


def restorable(node: Node, cluster: Cluster) -> list[str]:
    """Return the deleted add-ons to recreate, in order.

    A kube-proxy that may have been replaced is left out: its defaults may not fit the cluster.
    """
    names = (name for name in deleted(node, cluster) if name != "kube-proxy" or not doubt(name, cluster))
    return sorted(names, reverse=True)  # CoreDNS needs kube-proxy to become ready


def lacks_proxy(node: Node, cluster: Cluster) -> bool:
    """Return whether this node sees kube-proxy as deleted, without a ready pod, or cut off from its API server."""
    facts = node.controllers
    if facts is None or facts.workloads is None:
        return False
    proxy = next((each for each in facts.workloads if each.name == "kube-proxy" and each.wanted), None)
    if proxy is None:
        return "kube-proxy" in deleted(node, cluster)
    return not proxy.ready or any(to.how for to in facts.unreached)
