"""Choose the NodePorts that nodes try on each other, and decide which closed ones are a fault. Pure.

A site may close these ports, and an application may not listen. So a port only fails on a node if it answers on
another one that has no more reason to be open.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace

from ..._inspect.health_tests.further import NodePort, PortAttempt
from ..._inspect.health_tests.listing import Listing, Place, RunningPod
from ..._inspect.health_tests.pod_requests import RequestResults
from ..._inspect.packets.ip_text import is_within
from ...model import Cluster, once
from ..common.enumerations import briefly
from ..common.health_tests import Proof
from ..workloads.answers import answers_to
from .policies.verdict import Policies

__all__ = [
    "NODE_PORT",
    "are_in_doubt",
    "closed_ports",
    "differing",
    "open_on",
    "port_attempts",
    "port_proofs",
    "unreached",
    "weighed",
]

NODE_PORT = "node_port"
_TRIED = 3  # Services
_OF_THE_WEB = (80, 443, 8080, 8443)  # these servers are used to connections without a request
_OF_MYSQL = 3306  # MySQL blocks a host after many such connections
_OUTCOMES = {"timeout": "no answer", "unreachable": "no route to host"}


def port_attempts(ports: Iterable[NodePort], places: Mapping[str, Place]) -> list[PortAttempt]:
    """Return the connections to try: each node is asked by the one before it."""
    ring = [host for host, place in places.items() if place.address]
    homes = {port: [host for host in ring if _backends(port, places[host])] for port in ports}
    usable = (port for port in homes if port.service_port != _OF_MYSQL and (homes[port] or not port.is_local))
    ranked = sorted(usable, key=lambda port: (not homes[port], port.service_port not in _OF_THE_WEB, port.service))
    firsts: dict[str, NodePort] = {}
    for port in ranked:
        firsts.setdefault(port.service, port)
    return [
        PortAttempt(ring[at - 1], host, places[host].address, port)
        for port in list(firsts.values())[: _TRIED if len(ring) > 1 else 0]
        for at, host in enumerate(ring)
        if host in homes[port] or not port.is_local
    ]


def _backends(port: NodePort, place: Place) -> list[RunningPod]:
    """Return the node's ready pods that the Service selects."""
    own = (pod for pod in place.pods if port.selector and port.service.startswith(f"{pod.namespace}/"))
    return [pod for pod in own if set(port.selector) <= pod.labels.items() and len(set(pod.ready.split("/"))) == 1]


def open_on(port: NodePort, attempts: Iterable[PortAttempt]) -> list[str]:
    """Return the nodes on which the port has answered."""
    return [each.to_host for each in attempts if each.to == port and each.outcome == "answered"]


def differing(attempts: Collection[PortAttempt], cluster: Cluster) -> list[PortAttempt]:
    """Return the failures of ports that answer elsewhere."""

    def is_unlike(attempt: PortAttempt) -> bool:
        others = open_on(attempt.to, attempts)
        if attempt.outcome == "reset":  # no firewall; but where only the node's own pods serve, one may not listen
            return bool(others) and not attempt.to.is_local
        # kubeadm's list of ports opens the NodePorts only on workers.
        return any(cluster.node(host).is_master or not cluster.node(attempt.to_host).is_master for host in others)

    return [each for each in attempts if each.outcome != "answered" and is_unlike(each)]


def are_in_doubt(results: Collection[RequestResults], cluster: Cluster) -> bool:
    """Tell whether a port that answers elsewhere has failed, although pods reach pods and Services."""
    answers = (each for one in results for each in answers_to(one.questions) if each.proof.health_test != "dns")
    attempts = [each for one in results for each in one.further.ports]
    return all(each.proof.state != "fails" for each in answers) and bool(differing(attempts, cluster))


def weighed(attempt: PortAttempt, later: Listing, networks: Collection[str], policies: Policies) -> PortAttempt:
    """Confirm a failure that has come again, and add what may make it wanted. networks: nodePortAddresses."""
    pods = [pod for place in later.places.values() for pod in _backends(attempt.to, place)]
    there = later.places.get(attempt.to_host)
    why_unproven = ""
    if (
        there is None
        or not there.status.startswith("Ready")
        or (attempt.to.is_local and not _backends(attempt.to, there))
    ):
        why_unproven = "the node, or its pod of the Service, is no longer ready"
    elif networks and not is_within(attempt.address, *networks):
        why_unproven = f"nodePortAddresses of kube-proxy leaves out {attempt.address}"
    elif attempt.outcome != "reset" and later.policies_unread:
        why_unproven = f"the network policies could not be read: {later.policies_unread}"
    policy = policies.forbidding_nodes(attempt.to, pods) if attempt.outcome != "reset" else ""
    return replace(attempt, policy=policy, excuse=why_unproven, is_confirmed=True)


def unreached(attempt: PortAttempt) -> str:
    """Say which connection fails, and how."""
    what = f"the NodePort {attempt.to.port} of the Service {attempt.to.service} on {attempt.to_host}"
    return f"{attempt.host} cannot reach {what}: {_OUTCOMES.get(attempt.outcome, 'connection refused')}"


def _attempts(cluster: Cluster) -> list[PortAttempt]:
    return [each for results in cluster.asked.values() for each in results.further.ports]


@once
def closed_ports(cluster: Cluster) -> tuple[PortAttempt, ...]:
    """Return the failures that no policy or setting explains."""
    return tuple(each for each in _attempts(cluster) if each.is_confirmed and not each.excuse and not each.policy)


@once
def port_proofs(cluster: Cluster) -> tuple[Proof, ...]:
    """Return what the attempts prove of each node that was tried."""
    return tuple(_proofs(cluster))


def _proofs(cluster: Cluster) -> Iterator[Proof]:
    attempts = _attempts(cluster)
    working = {each.to_host for each in attempts if each.outcome == "answered"}
    for each in attempts:
        if each.outcome == "answered":
            yield Proof(NODE_PORT, each.to_host, "works", f"port {each.to.port} of {each.to.service} answered")
        elif each in closed_ports(cluster):
            yield Proof(NODE_PORT, each.to_host, "fails", unreached(each))
        elif not working:
            hosts = briefly([other.to_host for other in attempts if other.to == each.to])
            closed = f"port {each.to.port} of {each.to.service} is closed on {hosts}"
            yield Proof(NODE_PORT, "", "not_tested", f"{closed}; the site may close it, or no pod may serve it")
        elif each.to_host not in working:
            yield Proof(
                NODE_PORT,
                each.to_host,
                "not_tested",
                each.excuse or unreached(each),
                may_be_forbidden=bool(each.policy),
            )
