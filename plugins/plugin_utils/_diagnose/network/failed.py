"""List the connections that fail although their server works, and choose the nodes that are asked about them. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace

from ..._inspect.addons.addon_facts import dig
from ..._inspect.excerpt import excerpt
from ..._inspect.health_tests.pod_requests import PodRequest
from ..._inspect.network.connections import KUBELET_PORT
from ..._inspect.network.traces import Connection
from ...model import Cluster, Node, once
from ..apiserver.webhooks import hooks
from ..common.failure_rules import search
from ..health_tests.large_packets import LARGE, losses
from ..health_tests.node_ports import NODE_PORT, closed_ports
from ..health_tests.policies.matching import CLOSED
from ..logs.errors import Unreachable, read_error
from ..logs.logged_errors import API, LoggedError, logged
from ..views.connections import blocked, kubelets_tried
from ..views.leases import heartbeats
from ..views.working_apiservers import is_serving, serving
from ..workloads.answers import failed_requests
from ..workloads.roles import DNS, NETWORK, PROXY, Role, role_of, workload_of
from ..workloads.workloads import listing
from .client_side import address_in, is_loopback
from .sessions import sessions_behind

__all__ = [
    "connects",
    "doubted_connections",
    "failed_connections",
    "fails_no_more",
    "left_behind",
    "onward",
    "to_ask",
    "working_peer",
    "works",
]

_MOST = 40  # clients' nodes per diagnosis; the rest get their turn once these are repaired
_RETRY = 30  # seconds within which every client tries again
_RENEWAL = 20  # seconds: a kubelet renews its lease every 10
# The health test by which a repair of an add-on's path is proven.
_PROVEN_BY: dict[Role | None, str] = {DNS: "dns", PROXY: "service", NETWORK: "pod_to_pod"}
_URL = re.compile(r"https://\[?((?<=\[)[0-9a-fA-F:.]+|[\w.-]+)\]?(?::(\d+))?")


@once
def failed_connections(cluster: Cluster) -> tuple[Connection, ...]:
    """Return the connections that are worth following."""
    nodes = (node for node in cluster.nodes if node.reachable)
    own = (each for node in nodes for source in (_of_kubelet, _of_logs) for each in source(cluster, node))
    return tuple(dict.fromkeys((*own, *_between_nodes(cluster), *_of_pods(cluster), *_further(cluster))))


@once
def doubted_connections(cluster: Cluster) -> tuple[Connection, ...]:
    """Return the failed connections, and those of kubelets that still report although a new connection has failed."""
    found = list(failed_connections(cluster))
    for node, kubelet in ((n, n.kubelet) for n in cluster.nodes if n.reachable and n.kubelet is not None):
        if error := next((to.how for to in kubelet.unreached if to.how), kubelet.needs.pods.unread):
            found += _to_url(cluster, node, "kubelet", "apiserver", kubelet.kubeconfig_server, error)
    return tuple(dict.fromkeys(found))


def works(cluster: Cluster, host: str, client: str, server: str) -> bool:
    """Tell whether the client on the host is seen to reach the server. Of pods, only new ones count."""
    node = cluster.node(host)
    if client == "kubelet":
        return _reports(cluster, node)
    if client == "pod" and server == "apiserver":  # only add-ons have such a connection
        waiting = node.kubelet.needs.pods.waiting if node.kubelet is not None else None
        has_failures = any(each.host == host for each in failed_requests(cluster))
        return waiting is not None and not has_failures and not any(role_of(workload_of(pod)) for pod in waiting)
    if client == "pod":
        requests = cluster.asked[host].questions if host in cluster.asked else ()
        return any(q.function == server and q.resolver != "own" and not q.has_failed for q in requests)
    return is_serving(node, cluster) and fails_no_more(cluster, host, client, server)


def connects(cluster: Cluster, host: str, client: str, server: str) -> bool:
    """Tell whether the client on the host makes new connections to the server, whatever its earlier ones do."""
    doubted = {(each.host, each.client, each.server) for each in doubted_connections(cluster)}
    return cluster.node(host).reachable and (host, client, server) not in doubted


def fails_no_more(cluster: Cluster, host: str, client: str, server: str) -> bool:
    """Tell whether the host was inspected and shows no such failure. The client may still need another repair."""
    failing = {(each.host, each.client, each.server) for each in failed_connections(cluster)}
    return cluster.node(host).reachable and (host, client, server) not in failing


def working_peer(cluster: Cluster, connection: Connection) -> str:
    """Return a node on which no such connection fails, one with the same role if possible, or ""."""
    return _peer(cluster, connection.client, connection.server, cluster.node(connection.host).is_master)


@once
def _peer(cluster: Cluster, client: str, server: str, is_master: bool) -> str:
    failing = {each.host for each in failed_connections(cluster) if (each.client, each.server) == (client, server)}
    others = [n for n in cluster.nodes if n.name not in failing and n.kubelet is not None and n.kubelet.healthy]
    return min(others, key=lambda n: n.is_master != is_master).name if others else ""


def onward(cluster: Cluster, connection: Connection) -> Connection | None:
    """Return the connection that a balancer at the address would make, unless its node has a working API server.

    That of a balancer outside the inventory is followed from its arrival, with the balancer's address as its source.
    """
    working = {each.name: each.apiserver for each in serving(cluster) if each.apiserver is not None}
    if connection.server != "apiserver" or not working or connection.to_host in working:
        return None
    name, api = next(iter(working.items()))
    second = Connection(connection.to_host, "balancer", "apiserver", api.address, api.port, to_host=name)
    if connection.to_host:
        return second
    is_outside = connection.client == "kubelet" and connection.address
    return replace(second, host=name, source=connection.address) if is_outside else None


def to_ask(cluster: Cluster) -> dict[str, tuple[Connection, ...]]:
    """Map each node that gets the follow-up read to the connections that it is asked about."""
    clients = list(dict.fromkeys(each.host for each in failed_connections(cluster)))[:_MOST]
    asked: dict[str, dict[Connection, None]] = {}
    for first in (each for each in failed_connections(cluster) if each.host in clients):
        for each in filter(None, (first, onward(cluster, first))):
            for host in (each.host, each.to_host, working_peer(cluster, first), *_backends(cluster, each)):
                if host and cluster.node(host).reachable:
                    asked.setdefault(host, {})[each] = None
        for each in sessions_behind(cluster, first):
            for host in (name for name in (each.host, each.to_host) if cluster.node(name).reachable):
                asked.setdefault(host, {})[each] = None
    return {host: tuple(connections) for host, connections in asked.items()}


def _backends(cluster: Cluster, connection: Connection) -> list[str]:
    """Return nodes that a Service may lead to. A control plane node comes first: it knows the network of the pods."""
    count = {"pod": 1, "service": 3, "dns": 6, "webhook": 6, "node_port": 6}.get(connection.server, 0)
    return [n.name for n in sorted(cluster.nodes, key=lambda n: (not n.reachable, not n.is_master))[:count]]


@once
def _holders(cluster: Cluster) -> dict[str, str]:
    """Map each address, virtual ones too, to the host that has it now."""
    held = {address: n.name for n in cluster.hosts if n.kubelet is not None for __, address in n.kubelet.addresses}
    return {n.login: n.name for n in cluster.hosts if n.login} | held


def _to_url(cluster: Cluster, node: Node, client: str, server: str, text: str, error: str) -> Iterator[Connection]:
    """Yield the connection to the first URL in the text, if there is one."""
    if url := _URL.search(text):
        yield _to_server(cluster, node, client, server, Unreachable(url[1], int(url[2] or 443), how=error))


def _to_server(cluster: Cluster, node: Node, client: str, server: str, error: Unreachable) -> Connection:
    """Return the connection that has failed with this error."""
    name, address = ("", error.host) if address_in(error.host) else (error.host, error.address)
    endpoint = node.kubelet.endpoint if node.kubelet is not None else None
    if endpoint is not None and endpoint.name == name:
        address = endpoint.address
    to_host = node.name if is_loopback(address or name) else _holders(cluster).get(address, "")
    how = excerpt(error.how, 160)
    return Connection(node.name, client, server, address, error.port, name=name, to_host=to_host, error=how)


@once
def _has_served(cluster: Cluster) -> bool:
    """Tell whether a working API server has run for so long that each client has tried it."""
    return any(each.apiserver and each.apiserver.now - each.apiserver.started > _RETRY for each in serving(cluster))


def _reports(cluster: Cluster, node: Node) -> bool:
    """Tell whether the node's kubelet has renewed its lease in time."""
    beats = heartbeats(cluster)
    pulse = beats.node(node) if beats is not None else None
    return pulse is not None and pulse.age is not None and pulse.age <= _RENEWAL


def _of_kubelet(cluster: Cluster, node: Node) -> Iterator[Connection]:
    """Yield the connection of a running kubelet that does not reach the working API servers.

    A lease stays fresh for a while after the connection has failed. A request for logs shows the failure at once,
    because the kubelet asks the API server to authorize that request.
    """
    kubelet, beats = node.kubelet, heartbeats(cluster)
    log = cluster.asked[node.name].log if node.name in cluster.asked else ""
    log_error = "it could not have a request for logs authorized" if search(log, "logs_not_authorized") else ""
    if kubelet is None or not kubelet.running or not serving(cluster) or (_reports(cluster, node) and not log_error):
        return
    said = kubelet.needs.api_error or (node.controllers.kubelet_error if node.controllers is not None else "")
    error = said or next((to.how for to in kubelet.unreached), "") or log_error
    # "Unauthorized" and a denial are answers of the server. "Forbidden" may be that of a proxy.
    is_answered = error == "Unauthorized" or error.startswith("is forbidden")
    if not is_answered and (error or (beats is not None and _has_served(cluster))):
        error = error or "its lease is not renewed"
        yield from _to_url(cluster, node, "kubelet", "apiserver", kubelet.kubeconfig_server, error)


def _of_logs(cluster: Cluster, node: Node) -> Iterator[Connection]:
    """Yield the connections to working servers that the control plane or an add-on logs as failed."""
    found = [each for each in logged(cluster, node.name) if each.component != "kubelet"]
    for answer in (each.log for each in cluster.asked.values()) if is_serving(node, cluster) else ():
        # The API server has passed on why it could not read a log.
        found += [LoggedError(node.name, API, error, answer, 1, 0)] if (error := read_error(answer)) else []
    for each in found:
        if isinstance(each.error, Unreachable) and (server := _wanted(cluster, each, each.error)):
            client = "pod" if each.pod else API if server == "webhook" else each.component
            connection = _to_server(cluster, node, client, server, each.error)
            if each.pod:
                yield from _from_addon(cluster, each, connection)
            elif _should_work(cluster, each, connection):
                yield replace(connection, function="logs" if server == "kubelet" else "")


def _wanted(cluster: Cluster, logged_error: LoggedError, error: Unreachable) -> str:
    """Tell by its address which server of the cluster the client wanted to reach; "" for any other."""
    services = {"{1}.{0}.svc".format(*each.service.split("/")) for each in hooks(cluster) if each.closed and each.ready}
    if error.is_relayed:
        return "webhook" if error.host in services else ""
    api = cluster.node(logged_error.host).apiserver
    members = (_URL.search(url.replace("http:", "https:")) for url in (api.etcd_servers if api else ()))
    if any(url and (url[1], int(url[2] or 0)) == (error.host, error.port) for url in members):
        return "etcd"
    if logged_error.pod:  # a pod writes its own log, so only the way to the API is followed
        return "apiserver" if error.host == cluster.services.api or error.port in _api_ports(cluster) else ""
    if error.port == KUBELET_PORT:
        return "kubelet"
    return "apiserver" if logged_error.component != API and error.path.startswith("/api") else ""


@once
def _api_ports(cluster: Cluster) -> frozenset[int]:
    return frozenset(master.apiserver.port for master in cluster.masters if master.apiserver is not None)


def _should_work(cluster: Cluster, logged_error: LoggedError, connection: Connection) -> bool:
    """Tell whether the server of a component's connection works, and the error is not left from that server's start."""
    node, is_proxied = cluster.node(connection.host), connection.error.startswith("proxyconnect")
    if connection.server == "etcd":
        members = (n.etcd for n in cluster.etcd_hosts if connection.to_host in ("", n.name))
        is_served = any(etcd is not None and etcd.linearizable for etcd in members)
        return is_served and not is_serving(node, cluster) and not is_loopback(connection.address)
    if connection.server == "apiserver":
        beats, facts = heartbeats(cluster), node.controllers and node.controllers.controller(logged_error.component)
        has_leader = (
            beats is not None and (pulse := beats.component(logged_error.component)) is not None and pulse.fresh
        )
        is_current = bool(facts and facts.started) and logged_error.age < _RETRY
        # While a leader works, a timeout is usually left from the last restart of the API server.
        return is_current and is_serving(node, cluster) and _has_served(cluster) and (is_proxied or not has_leader)
    # kubelets_tried has the other failures of connections to kubelets.
    return logged_error.age < 2 * _RETRY and (connection.server == "webhook" or is_proxied)


def _from_addon(cluster: Cluster, logged_error: LoggedError, connection: Connection) -> Iterator[Connection]:
    """Yield the connection as it begins in the add-on's own network, if it keeps failing and has a known source."""
    space, name = logged_error.pod.split("/")
    read = (m.addons.objects.get(f"{listing(space, 'pods')}/{name}", ()) for m in cluster.masters if m.addons)
    pod = next((each for objects in read for each in objects), None)
    is_of_node = dig(pod, "spec", "hostNetwork") if pod else role_of(logged_error.component) is PROXY
    source = "" if is_of_node else dig(pod, "status", "podIP")
    health_test = _PROVEN_BY.get(role_of(logged_error.component))
    if health_test and source is not None and connection.address and logged_error.count > 1 and _has_served(cluster):
        yield replace(connection, source=source, function=health_test, error=f"{logged_error.name}: {connection.error}")


def _between_nodes(cluster: Cluster) -> Iterator[Connection]:
    """Yield the trial connections that failed although their server listens."""
    for host, failures in blocked(cluster).items():
        api = cluster.node(host).apiserver
        for each in failures:
            if api is not None and api.port == each.to.port and (kubelet := cluster.node(each.by).kubelet):
                by = cluster.node(each.by)
                yield from _to_url(cluster, by, "kubelet", "apiserver", kubelet.kubeconfig_server, each.to.how)
            else:
                yield Connection(
                    each.by, "etcd", "etcd", each.to.address, each.to.port, to_host=host, error=each.to.how
                )
    for host, tried in kubelets_tried(cluster).items():
        if tried is not None:
            ends = (tried.by, "kube-apiserver", "kubelet", tried.to.address, tried.to.port)
            yield Connection(*ends, to_host=host, function="logs", error=tried.to.how)


@once
def left_behind(cluster: Cluster) -> list[PodRequest]:
    """Return the requests of single pods to a resolver that new pods no longer get. They fail no health test."""
    found: list[PodRequest] = []
    for asked in cluster.asked.values():
        new = {q.destination for q in asked.questions if q.resolver in ("new", "both") and not q.has_failed}
        old = (q for q in asked.questions if new and q.resolver == "own" and q.destination not in new)
        found += (q for q in old if q.has_failed and not q.policy and q not in failed_requests(cluster))
    return found


def _further(cluster: Cluster) -> Iterator[Connection]:
    """Yield the connections that lose large packets, and those to closed NodePorts."""
    for each in losses(cluster):
        yield Connection(
            *(each.host, "pod", "pod", each.destination, CLOSED, "udp"),
            to_host=each.destination_host,
            pid=each.pid,
            source=each.source,
            function=LARGE,
            error=f"packets above {each.passes:,} bytes get no answer",
            size=each.passes + 1,
        )
    for attempt in closed_ports(cluster):
        ends = (attempt.host, "node", NODE_PORT, attempt.address, attempt.to.port)
        yield Connection(*ends, to_host=attempt.to_host, function=NODE_PORT, error=attempt.outcome)


def _of_pods(cluster: Cluster) -> Iterator[Connection]:
    """Yield the connections of the failed test requests of pods."""
    for each in (*failed_requests(cluster), *left_behind(cluster)):
        yield Connection(
            each.host,
            "pod",
            each.function.removeprefix("pod_to_"),
            each.destination,
            each.port,
            each.protocol,
            to_host=each.destination_host,
            pid=each.pid,
            source=each.source,
            function=each.function,
            error=each.said or each.outcome,
        )
