"""List the connections that fail although their server works, and choose the nodes that are asked about them. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace

from ..._inspect.excerpt import excerpt
from ..._inspect.functions.questions import Question
from ..._inspect.network.traces import Connection
from ..._inspect.text.logs import is_relayed
from ...model import Cluster, Node, once
from ..apiserver.webhooks import hooks
from ..apiserver.working_apiservers import is_serving, serving
from ..controllers.leases import heartbeats
from ..functions.answers import failed_questions
from .client_side import address_in, is_loopback
from .connections import blocked, kubelets_tried

__all__ = ["failed_connections", "fails_no_more", "left_behind", "onward", "to_ask", "working_peer", "works"]

_MOST = 40  # clients' nodes per judgement; the rest get their turn once these are repaired
_RETRY = 30  # seconds within which every client tries again
_RENEWAL = 20  # seconds: a kubelet renews its lease every 10
_URL = re.compile(r"https://\[?((?<=\[)[0-9a-fA-F:.]+|[\w.-]+)\]?(?::(\d+))?")
# How Go's clients say that they did not get to a server.
_NOT_REACHED = re.compile(r"(proxyconnect|dial tcp|TLS handshake timeout|context deadline|Client\.Timeout)[^\"\\]*")
_DIALLED = re.compile(r"^dial tcp \[?([0-9a-f:.]+?)\]?:\d+: ")


@once
def failed_connections(cluster: Cluster) -> tuple[Connection, ...]:
    """Return the connections that are worth following."""
    sources = (_of_kubelet, _of_controllers, _to_etcd, _of_apiserver)
    logged = (each for node in cluster.nodes if node.reachable for source in sources for each in source(cluster, node))
    return tuple(dict.fromkeys((*logged, *_between_nodes(cluster), *_of_pods(cluster))))


def works(cluster: Cluster, host: str, client: str, server: str) -> bool:
    """Tell whether the client on the host is seen to reach the server. Of pods, only new ones count."""
    node = cluster.node(host)
    if client == "kubelet":
        return _reports(cluster, node)
    if client == "pod":
        questions = cluster.asked[host].questions if host in cluster.asked else ()
        return any(q.function == server and q.resolver != "own" and not q.has_failed for q in questions)
    return is_serving(node, cluster) and fails_no_more(cluster, host, client, server)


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
    """Return the connection that a balancer at the address would make, unless its node has a working API server."""
    working = {each.name: each.apiserver for each in serving(cluster) if each.apiserver is not None}
    if connection.server != "apiserver" or not working or connection.to_host in ("", *working):
        return None
    name, api = next(iter(working.items()))
    return Connection(connection.to_host, "balancer", "apiserver", api.address, api.port, to_host=name)


def to_ask(cluster: Cluster) -> dict[str, tuple[Connection, ...]]:
    """Map each node that gets the second look to the connections that it is asked about."""
    clients = list(dict.fromkeys(each.host for each in failed_connections(cluster)))[:_MOST]
    asked: dict[str, dict[Connection, None]] = {}
    for first in (each for each in failed_connections(cluster) if each.host in clients):
        for each in filter(None, (first, onward(cluster, first))):
            for host in (each.host, each.to_host, working_peer(cluster, first), *_backends(cluster, each)):
                if host and cluster.node(host).reachable:
                    asked.setdefault(host, {})[each] = None
    return {host: tuple(connections) for host, connections in asked.items()}


def _backends(cluster: Cluster, connection: Connection) -> list[str]:
    """Return nodes that a Service may lead to. A control plane node comes first: it knows the network of the pods."""
    count = {"pod": 1, "service": 3, "dns": 6, "webhook": 6}.get(connection.server, 0)
    return [n.name for n in sorted(cluster.nodes, key=lambda n: (not n.reachable, not n.is_master))[:count]]


@once
def _holders(cluster: Cluster) -> dict[str, str]:
    """Map each address, virtual ones too, to the host that has it now."""
    held = {address: n.name for n in cluster.hosts if n.kubelet is not None for __, address in n.kubelet.addresses}
    return {n.login: n.name for n in cluster.hosts if n.login} | held


def _to_url(cluster: Cluster, node: Node, client: str, server: str, text: str, error: str) -> Iterator[Connection]:
    """Yield the connection to the first URL in the text, if there is one."""
    if (url := _URL.search(text)) is None:
        return
    name, address = ("", url[1]) if address_in(url[1]) else (url[1], "".join(_DIALLED.findall(error)))
    endpoint = node.kubelet.endpoint if node.kubelet is not None else None
    if endpoint is not None and endpoint.name == name:
        address = endpoint.address
    to_host = node.name if is_loopback(address or name) else _holders(cluster).get(address, "")
    port = int(url[2] or 443)
    yield Connection(node.name, client, server, address, port, name=name, to_host=to_host, error=excerpt(error, 160))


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
    log_error = "it could not have a request for logs authorized" if "Authorization error" in log else ""
    if kubelet is None or not kubelet.running or not serving(cluster) or (_reports(cluster, node) and not log_error):
        return
    logged = kubelet.needs.api_error or (node.controllers.kubelet_error if node.controllers is not None else "")
    error = logged or next((to.how for to in kubelet.unreached), "") or log_error
    # "Unauthorized" is an answer of the server. "Forbidden" may be that of a proxy.
    if error != "Unauthorized" and (error or (beats is not None and _has_served(cluster))):
        error = error or "its lease is not renewed"
        yield from _to_url(cluster, node, "kubelet", "apiserver", kubelet.kubeconfig_server, error)


def _of_controllers(cluster: Cluster, node: Node) -> Iterator[Connection]:
    """Yield the connection of each running controller whose newest log lines say that it reaches no API server."""
    if node.controllers is None or node.apiserver is None or not (is_serving(node, cluster) and _has_served(cluster)):
        return
    beats = heartbeats(cluster)
    for each in node.controllers.controllers:
        has_leader = beats is not None and (pulse := beats.component(each.name)) is not None and pulse.fresh
        if each.started and node.apiserver.now - each.log_written < _RETRY:
            for line in (line for line in each.log_tail[-5:] if "/api" in line and not is_relayed(line)):
                # While a leader works, a timeout is usually left from the last restart of the API server.
                if (error := _NOT_REACHED.search(line)) and (error[1] == "proxyconnect" or not has_leader):
                    yield from _to_url(cluster, node, each.name, "apiserver", line, error[0])


def _to_etcd(cluster: Cluster, node: Node) -> Iterator[Connection]:
    """Yield the connections to working etcd members on other machines, of an API server that complains about them."""
    if node.apiserver is None or is_serving(node, cluster):
        return
    for url in node.apiserver.etcd_servers:
        lines = (line for line in reversed(node.apiserver.log_tail) if url.rpartition("//")[2] in line)
        error = next(filter(None, map(_NOT_REACHED.search, lines)), None)
        for each in _to_url(cluster, node, "kube-apiserver", "etcd", url, error[0]) if error else ():
            members = (n.etcd for n in cluster.etcd_hosts if each.to_host in ("", n.name))
            if not is_loopback(each.address) and any(etcd is not None and etcd.linearizable for etcd in members):
                yield each


def _of_apiserver(cluster: Cluster, node: Node) -> Iterator[Connection]:
    """Yield the connections to kubelets, and to needed webhooks with a ready pod, that an API server logs as failed."""
    api = node.apiserver
    if api is None:
        return
    lines = [*api.log_tail] if api.now - api.log_written < 2 * _RETRY else []
    lines += [each.log for each in cluster.asked.values() if is_serving(node, cluster)]
    needed = [each.name for each in hooks(cluster) if each.closed and each.ready]
    for line, error in ((line, found[0]) for line in lines if (found := _NOT_REACHED.search(line))):
        if "calling webhook" in line and any(name in line for name in needed):
            yield from _to_url(cluster, node, "kube-apiserver", "webhook", line, error)
        elif ":10250/" in line and error.startswith("proxyconnect"):  # kubelets_tried has the other failures
            found_there = _to_url(cluster, node, "kube-apiserver", "kubelet", line, error)
            yield from (replace(each, function="logs") for each in found_there)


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
def left_behind(cluster: Cluster) -> list[Question]:
    """Return the questions of single pods to a resolver that new pods no longer get. They fail no function."""
    found: list[Question] = []
    for asked in cluster.asked.values():
        new = {q.destination for q in asked.questions if q.resolver in ("new", "both") and not q.has_failed}
        old = (q for q in asked.questions if new and q.resolver == "own" and q.destination not in new)
        found += (q for q in old if q.has_failed and not q.policy and q not in failed_questions(cluster))
    return found


def _of_pods(cluster: Cluster) -> Iterator[Connection]:
    """Yield the connections of the questions that pods have asked in vain."""
    for each in (*failed_questions(cluster), *left_behind(cluster)):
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
