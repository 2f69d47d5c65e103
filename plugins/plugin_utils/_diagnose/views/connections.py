"""Work out from the nodes' failed connection attempts which ports are blocked and which endpoints are dead. Pure."""

from __future__ import annotations

from dataclasses import dataclass

from ..._inspect.host.units import Unit
from ..._inspect.kubelet.static_pods import StaticPod
from ..._inspect.network.connections import KUBELET_PORT, Unreached
from ..._inspect.text.flags import flag_values
from ...model import Cluster, Node, once
from .leases import heartbeats
from .node_names import canonical_address, owns_address
from .working_apiservers import serving

__all__ = [
    "BALANCER_UNITS",
    "FIREWALL_UNITS",
    "Failed",
    "balancer_pods",
    "blocked",
    "dead_endpoints",
    "failed_ports",
    "kubelets_tried",
    "stopped_balancers",
    "vacant_endpoint",
]

BALANCER_UNITS = ("keepalived", "haproxy", "kube-vip", "kube-lb")
_BALANCER_PODS = (*BALANCER_UNITS, "nginx-proxy", "lvscare")
FIREWALL_UNITS = ("firewalld", "ufw", "nftables", "iptables", "netfilter-persistent")
_STARTED = 60  # seconds; a server that started later may not have been listening yet


@dataclass(frozen=True)
class Failed:
    """A connection that a node could not make."""

    # inventory name
    by: str
    to: Unreached

    @property
    def line(self) -> str:
        """Return the failure as a line of evidence."""
        return f"{self.by} to {self.to.at}: {self.to.how}"


@once
def blocked(cluster: Cluster) -> dict[str, tuple[Failed, ...]]:
    """Map each host to the failed connections to its etcd or kube-apiserver, where that port should have answered."""
    found: dict[str, list[Failed]] = {}
    for by, to in _failed(cluster):
        target = _host_of(to.address, cluster)
        if to.how and target is not None and target is not by and _should_answer(target, to):
            found.setdefault(target.name, []).append(Failed(by.name, to))
    return {name: tuple(dict.fromkeys(failed)) for name, failed in found.items()}


@once
def kubelets_tried(cluster: Cluster) -> dict[str, Failed | None]:
    """Map each host whose kubelet a control plane node tried to the blocked connection, or to None if not blocked."""
    found: dict[str, Failed | None] = {}
    for by in cluster.masters:
        facts = by.controllers if by.reachable else None
        failed = {to.address: to for to in facts.kubelets_unreached} if facts is not None else {}
        for address in facts.kubelets if facts is not None else ():
            target, to = _host_of(address, cluster), failed.get(address)
            if target is not None and target is not by and not found.get(target.name):
                found[target.name] = Failed(by.name, to) if to is not None and _kubelet_listens(target, to) else None
    return found


def failed_ports(cluster: Cluster, host: str) -> tuple[Failed, ...]:
    """Return the blocked connections of other nodes to the host."""
    return tuple(filter(None, (*blocked(cluster).get(host, ()), kubelets_tried(cluster).get(host))))


@once
def dead_endpoints(cluster: Cluster) -> dict[str, Failed]:
    """Map each host to its kubelet's failed connection to a load balancer or virtual IP, while API servers are ready.

    Skip a kubelet that renews its lease: a name may have several addresses, and the kubelet has found one that works.
    """
    if not serving(cluster):
        return {}
    masters = [n for n in cluster.masters if n.apiserver is not None]
    beats = heartbeats(cluster)
    found = {}
    for node in cluster.nodes:
        pulse = beats.node(node) if beats is not None else None
        if pulse is not None and pulse.fresh:
            continue
        for to in node.kubelet.unreached if node.kubelet is not None and node.reachable else ():
            own = node.is_master and to.address.startswith("127.") and not _binds_elsewhere(node)
            if to.how and not own and _host_of(to.address, cluster) not in masters:
                found[node.name] = Failed(node.name, to)
    return found


@once
def vacant_endpoint(cluster: Cluster) -> Failed | None:
    """Return a kubelet's failed connection to an address of the API server that no machine holds, or None.

    No API server has to be ready for this. A machine that refuses a connection has the address.
    """
    kubelets = [(n, n.kubelet) for n in cluster.nodes if n.kubelet is not None and n.reachable]
    held = {canonical_address(address) for n, k in kubelets for __, address in k.addresses}
    beats = heartbeats(cluster)
    working = {k.kubeconfig_server for n, k in kubelets if beats and (pulse := beats.node(n)) and pulse.fresh}
    for node, kubelet in kubelets:
        for to in kubelet.unreached if kubelet.kubeconfig_server not in working else ():
            is_held = canonical_address(to.address) in held or to.address.startswith("127.")
            if to.how not in ("", "refused") and not is_held and _host_of(to.address, cluster) is None:
                return Failed(node.name, to)
    return None


def stopped_balancers(node: Node, cluster: Cluster) -> tuple[Unit, ...]:
    """Return the node's stopped load balancer units, if an endpoint is dead to all its users or is local and dead.

    Skip a disabled unit, which may be left from before the cluster got another load balancer.
    """
    failed = dead_endpoints(cluster).get(node.name)
    is_needed = failed.to.address.startswith("127.") if failed else False
    units = node.host.units if node.host is not None and (is_needed or _dead_to_all(cluster)) else ()
    return tuple(
        u
        for u in units
        if u.name in BALANCER_UNITS
        and u.load == "loaded"
        and u.active in ("inactive", "failed")
        and u.enabled != "disabled"
        and not u.masked
    )


def balancer_pods(node: Node) -> list[StaticPod]:
    """Return the node's static pods that provide a load balancer or virtual IP for the API servers."""
    pods = node.kubelet.pods if node.kubelet is not None else ()
    return [pod for pod in pods if any(name in pod.pod or name in pod.path for name in _BALANCER_PODS)]


def _binds_elsewhere(node: Node) -> bool:
    """Return whether the node's API server leaves the loopback address to a load balancer."""
    bound = flag_values(node.apiserver.flags).get("bind-address", "") if node.apiserver is not None else ""
    return bound not in ("", "0.0.0.0", "::", "127.0.0.1")


@once
def _dead_to_all(cluster: Cluster) -> bool:
    """Return whether some endpoint answers none of the nodes whose kubelets use it."""
    dead = dead_endpoints(cluster)
    users = [(n.name, n.kubelet.kubeconfig_server) for n in cluster.nodes if n.kubelet is not None]
    return bool(
        {server for name, server in users if name in dead} - {server for name, server in users if name not in dead}
    )


def _failed(cluster: Cluster) -> list[tuple[Node, Unreached]]:
    """Return each failed connection attempt with the node that made it."""
    facts = [(n, f) for n in cluster.hosts if n.reachable for f in (n.kubelet, n.etcd) if f is not None]
    return [(node, to) for node, each in facts for to in each.unreached]


def _host_of(address: str, cluster: Cluster) -> Node | None:
    """Return the node that has the address, other than as a virtual IP, or None."""
    return next((n for n in cluster.hosts if n.login == canonical_address(address) or owns_address(n, address)), None)


def _kubelet_listens(node: Node, to: Unreached) -> bool:
    """Return whether the connection failed although the node's kubelet was listening at the time."""
    kubelet = node.kubelet
    if kubelet is None or not kubelet.healthy or not kubelet.serving_at.endswith(f":{KUBELET_PORT}"):
        return False
    lately = kubelet.active_for is None or kubelet.active_for < _STARTED
    return bool(to.how) and not (to.how == "refused" and lately)


def _should_answer(node: Node, to: Unreached) -> bool:
    """Return whether the connection failed although the node's etcd or API server was listening at the time.

    For a held etcd member, any failure but "refused" counts: the kernel refuses unless the port is blocked.
    """
    api, etcd, runtime = node.apiserver, node.etcd, node.runtime
    if api is not None and api.port == to.port:
        began, listens = api.started, api.listening
    elif etcd is not None and any(url.rstrip("/").endswith(f":{to.port}") for url in etcd.peer_urls):
        if etcd.manifest_held:
            return to.how != "refused"
        container = runtime.container("etcd") if runtime is not None else None
        began, listens = container.created if container is not None else 0, etcd.listening is True
    else:
        return False
    seen = node.seen("etcd")  # the API server and a control plane node's connections are read at the same time
    lately = not began or seen is None or seen.timestamp() - began < _STARTED
    return listens and not (to.how == "refused" and lately)
