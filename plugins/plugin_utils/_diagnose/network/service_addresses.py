"""What the answers of the nodes prove about the address of a LoadBalancer Service. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from ipaddress import ip_address

from ..._inspect.applications.applications import Applications, LoadBalancer
from ..._inspect.applications.load_balancers import EXCLUDED
from ...model import Cluster
from ..applications.accounts import accounts
from ..common.enumerations import briefly
from ..views.leases import heartbeats

__all__ = ["causes_of_silence", "is_in_doubt", "silent_addresses", "to_test", "why_untested"]

_ALIVE = {"answered", "held"}
_WITNESSES = 2  # the node that announces an address does not answer itself


def to_test(balancer: LoadBalancer) -> list[str]:
    """Return the Service's IP addresses. Without a ready pod, nobody has to answer for them."""
    return list(filter(_is_ip, balancer.addresses)) if balancer.ready_on != () else []


def _is_ip(address: str) -> bool:
    try:
        ip_address(address)
    except ValueError:
        return False
    return True


def is_in_doubt(answers: Mapping[str, str]) -> bool:
    """Tell whether a node has asked for the address in vain, and none has found it."""
    return "silent" in answers.values() and _ALIVE.isdisjoint(answers.values())


def silent_addresses(balancer: LoadBalancer, cluster: Cluster) -> list[str]:
    """Return the addresses for which it is proven that nobody answers."""
    doubted = (address for address, answers in balancer.answers.items() if is_in_doubt(answers))
    return [address for address in doubted if not why_untested(balancer, address, cluster)]


def why_untested(balancer: LoadBalancer, address: str, cluster: Cluster) -> str:
    """Return why it is unknown whether anybody answers for the address, or "" if that is known."""
    answers = list(balancer.answers.get(address, {}).values())
    if not _ALIVE.isdisjoint(answers):
        return ""
    if "silent" in answers:
        if _may_be_routed(cluster):
            return "nobody answers ARP for it, but it may be announced by BGP"
        return "" if answers.count("silent") >= _WITNESSES else "only one node could ask for it, which may announce it"
    if "ipvs" in answers:
        return "kube-proxy has given it to every node"
    if not _is_ip(address) or set(answers) == {"routed"}:
        return "it is not in a subnet of the nodes"
    return "no node could ask for it"


def _may_be_routed(cluster: Cluster) -> bool:
    """Tell whether a node may have a session of BGP with a router. A network plugin has such sessions among nodes."""
    beats = heartbeats(cluster)
    own = {address for node in (beats.nodes.values() if beats else ()) for address in node.addresses}
    own |= {address for node in cluster.nodes if node.kubelet for __, address in node.kubelet.addresses}
    return not own.issuperset(cluster.applications.bgp_peers if cluster.applications else ())


def causes_of_silence(balancer: LoadBalancer, cluster: Cluster) -> Iterator[str]:
    """Yield what the conventions of Kubernetes show about why no node announces the Service, the most certain first."""
    facts, beats = cluster.applications or Applications(), heartbeats(cluster)
    excluded = set(facts.excluded_nodes)
    nodes = beats.nodes if beats else {}
    working = {name for name, node in nodes.items() if node.ready == "True"}
    if nodes and excluded.issuperset(nodes):
        yield f"every node has the label {EXCLUDED}"
    elif working and excluded.issuperset(working):
        yield f"every ready node has the label {EXCLUDED}"
    elif balancer.policy == "Local" and balancer.ready_on and excluded.issuperset(balancer.ready_on):
        places = briefly(balancer.ready_on)
        yield f"its externalTrafficPolicy is Local, and its ready pods are only on {places}, with the label {EXCLUDED}"
    yield from (f"{event.reason}: {event.message}" for event in balancer.events)
    for account in accounts(cluster).values():  # only a pod in the network of its node can announce an address
        workload, pod = account.workload, account.pod
        is_on_host = pod is not None and pod.phase == "Running" and not pod.address
        if workload.kind == "DaemonSet" and not workload.ready and is_on_host:
            yield f"DaemonSet {workload.name}, which may be what announces it, has no ready pod"
