"""Follow each failed connection the way that its client goes. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ..._inspect.network.traces import Connection
from ...model import Cluster, Finding, once
from ..network.balancers import balancer_hop
from ..network.client_side import attempt_of, facts_on
from ..network.failed import failed_connections, left_behind, onward
from ..network.hops import Hop, Path
from ..network.proxies import environment_hop
from ..packets.kernel_hops import kernel_hops
from ..views.connections import blocked, kubelets_tried
from .dns_cache import cache_hop
from .names import name_hop, resolver_hop
from .taken import taken_hop

__all__ = ["broken_at", "paths", "symptoms_of", "with_hops"]

_OF_CONTROLLERS = ("controllers.down", "controllers.lease_stale")
# The two ends of a connection -> the findings on the client's node that its failure causes.
_SYMPTOMS = {
    ("kubelet", "apiserver"): (
        *("node.not_ready", "kubelet.endpoint_unreachable", "kubelet.endpoint_unresolved"),
        *("node.logs_unavailable", "node.canary_failed"),  # while the node still looks Ready
    ),
    ("kube-controller-manager", "apiserver"): _OF_CONTROLLERS,
    ("kube-scheduler", "apiserver"): _OF_CONTROLLERS,
    ("kube-apiserver", "etcd"): ("apiserver.down", "apiserver.not_ready"),
    ("kube-apiserver", "webhook"): (
        *("apiserver.admission_failing", "apiserver.webhook_unavailable", "apiserver.canary_failed"),
    ),
}
# A health test -> the finding of its failure, which is on the node that the packets do not reach.
_OF_RECEIVERS = {"large_packets": "node.large_packets_lost", "node_port": "node.node_port_closed"}
# The findings on the server's node.
_AT_THE_SERVER = {
    "apiserver": ("network.blocked",),
    "etcd": ("network.blocked",),
    "kubelet": ("network.kubelet_blocked", "node.logs_unavailable"),
}


@once
def paths(cluster: Cluster) -> tuple[Path, ...]:
    """Return the path of each failed connection that the follow-up read has followed."""
    followed = (c for c in failed_connections(cluster) if (t := cluster.node(c.host).traces) and c in t.asked)
    return tuple(Path(each, _followed(cluster, each)) for each in followed)


def broken_at(cluster: Cluster, host: str, code: str) -> list[tuple[Path, Hop]]:
    """Return the paths whose first failing hop is on the host and has this code, each with that hop."""
    return [(path, hop) for path in paths(cluster) if (hop := path.broken) and (hop.host, hop.code) == (host, code)]


def symptoms_of(connection: Connection) -> list[str]:
    """Return the ids that the findings have which only say that this connection fails."""
    if connection.function in _OF_RECEIVERS:
        return [f"{_OF_RECEIVERS[connection.function]}@{connection.to_host}"]
    ends = connection.client, connection.server
    own = ("node.pod_network_broken",) if connection.client == "pod" else _SYMPTOMS.get(ends, ())
    far = (f"{code}@{connection.to_host}" for code in _AT_THE_SERVER.get(connection.server, ()))
    return [*(f"{code}@{connection.host}" for code in own), *far]


def with_hops(findings: tuple[Finding, ...], cluster: Cluster) -> tuple[Finding, ...]:
    """Give each symptom the finding of its failing hop as its cause, or the hop as evidence if that has no finding."""
    ids = {each.id for each in findings}
    hops = {one: hop for path in paths(cluster)[::-1] if (hop := path.broken) for one in symptoms_of(path.connection)}

    def explained(finding: Finding, hop: Hop) -> Finding:
        if (cause := f"{hop.code}@{hop.host}") in ids - {finding.id}:
            return replace(finding, cause=finding.cause or cause)
        return replace(finding, evidence=(*finding.evidence, *filter(None, (hop.says, hop.origin, hop.compared))))

    return tuple(explained(each, hops[each.id]) if each.id in hops else each for each in findings)


def _followed(cluster: Cluster, connection: Connection) -> tuple[Hop, ...]:
    hops: list[Hop] = []
    try:
        hops.extend(_hops(cluster, connection))
    except Exception as error:  # a mistake costs the rest of this path, not the diagnosis
        hops.append(Hop("rest", connection.host, "unread", f"following it failed: {type(error).__name__}: {error}"))
    return tuple(hops)


def _hops(cluster: Cluster, connection: Connection) -> Iterator[Hop]:
    """Yield the hops in the order in which the client meets them."""
    if connection.function in _OF_RECEIVERS:  # small packets pass, or the client is no component
        yield from kernel_hops(cluster, connection)
        return
    facts, traces = facts_on(cluster, connection.host), cluster.node(connection.host).traces
    if facts is None:
        why = traces.unread.get("clients", "it was not asked") if traces is not None else ""
        yield Hop("client", connection.host, "unread", f"its settings were not read: {why}")
    elif connection.server == "dns":
        yield resolver_hop(cluster, connection, facts)
    elif connection.client != "pod":
        yield (environment := environment_hop(cluster, connection, facts))
        if environment.kind == "proxy":
            return  # the direct way is not this client's, and may be closed on purpose
        if connection.name and connection.server != "webhook":  # the API server looks up a Service itself
            yield name_hop(cluster, connection, facts)
    if any((q.host, q.destination) == (connection.host, connection.address) for q in left_behind(cluster)):
        return  # the cluster owes no way to that address
    if connection.server == "dns" and (cache := cache_hop(cluster, connection)):
        yield cache
        return  # the question was never meant to leave the node
    if taken := taken_hop(cluster, connection):
        yield taken
        return  # the packets go to the pods of that Service, so the rest of the path says nothing about the server
    if connection.address:
        yield from _network(cluster, connection)
    if connection.client != "pod":
        yield from _at_the_server(cluster, connection)


def _network(cluster: Cluster, connection: Connection) -> Iterator[Hop]:
    """Yield the hops in the kernel. Where an attempt has connected, no reading of rules can say otherwise."""
    result = attempt_of(cluster, connection).result
    if result in ("answers", "untrusted") or (result == "closed" and connection.to_host == connection.host):
        yield Hop("network", connection.host, "passes", f"a connection to {connection.address} was made")
        return
    there = connection.to_host
    ports = [each.to.port for each in (*blocked(cluster).get(there, ()), kubelets_tried(cluster).get(there)) if each]
    for hop in kernel_hops(cluster, connection):
        # network.blocked reports the firewall of a server's node, and opens it for all nodes at once.
        is_firewall = (hop.kind, hop.host) == ("filter", there) and connection.port in ports
        yield replace(hop, code="", remedy=None) if is_firewall else hop


def _at_the_server(cluster: Cluster, connection: Connection) -> Iterator[Hop]:
    """Yield the listener, a balancer and its way to a backend, and TLS."""
    host, attempt = connection.to_host or connection.host, attempt_of(cluster, connection)
    there = facts_on(cluster, connection.to_host)
    if attempt.result in ("answers", "untrusted", "closed") or (there and connection.port in there.ports):
        yield Hop("listener", host, "passes", f"a process listens on port {connection.port}")
    elif there is not None and there.ports:
        yield Hop("listener", host, "fails", f"no process listens on port {connection.port} of {host}")
    elif attempt.result == "refused":
        yield Hop("listener", host, "fails", f"{connection.at} refuses connections")
    else:
        yield Hop("listener", host, "unread", f"the machine at {connection.at} was not inspected")
    if balancer := balancer_hop(cluster, connection) if connection.server == "apiserver" else None:
        yield balancer
    if (balancer or not connection.to_host) and attempt.result == "closed" and (second := onward(cluster, connection)):
        yield from kernel_hops(cluster, second)
    if attempt.result == "answers":
        yield Hop("TLS", host, "passes", "the cluster's CA verifies the server")
    elif attempt.result == "closed":
        yield Hop("TLS", host, "fails", f"{connection.at} accepts the connection, but does not answer: {attempt.said}")
    elif attempt.result != "untrusted":
        yield Hop("TLS", host, "unread", "no request got as far")
    elif connection.server == "apiserver":
        yield Hop("TLS", host, "fails", f"the certificate at {connection.at} is not accepted: {attempt.said}")
    else:
        yield Hop("TLS", host, "unread", "the server speaks TLS, with a CA of its own that was not tried")
