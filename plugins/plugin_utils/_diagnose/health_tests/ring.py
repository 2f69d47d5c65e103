"""Choose the nodes and pods that ask, and their requests. Each node asks only the next one. Pure."""

from __future__ import annotations

import ipaddress
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import get_args

from ..._inspect.health_tests.listing import Listing, Place, RunningPod
from ..._inspect.health_tests.pod_requests import PodRequest, Reply, Services
from ...model import Cluster, Node
from ..common.grouping import grouped
from ..workloads.addons import deleted, without_workload
from .policies.matching import CLOSED
from .policies.verdict import Policies, may_be_denial

__all__ = [
    "Due",
    "answered",
    "confirmed",
    "lacking",
    "may_ask",
    "name_request",
    "preferred",
    "requests_for",
    "rings",
    "sample",
    "serving",
    "shared",
    "stray",
]

# Nodes whose pods one control plane node lists within its time limit, and whose logs it requests at once.
_RING = 50
# Labels of pods whose sidecar accepts every TCP connection, whether or not the destination can be reached.
_OF_A_MESH = {"security.istio.io/tlsMode", "linkerd.io/control-plane-ns", "consul.hashicorp.com/connect-inject-status"}
_REPLIES: dict[str, Reply] = {each: each for each in get_args(Reply)}


@dataclass(frozen=True)
class Due:
    """A test request that is yet to be sent. pod_requests.sh explains the fields."""

    turn: int
    pod: RunningPod
    health_test: str
    destination: str
    word: str
    destination_host: str = ""
    destination_pod: str = ""

    def line(self, number: int) -> str:
        """Return the request as the script reads it."""
        return f"{number} {self.turn} {self.pod.uid} {self.health_test} {self.destination} {self.word}"


def sample(hosts: Sequence[str], wanted: Collection[str], more: int) -> list[str]:
    """Return the wanted hosts and up to `more` others, evenly spread, in the given order."""
    others = [host for host in hosts if host not in wanted]
    some = {others[n * len(others) // more] for n in range(more) if others}
    return [host for host in hosts if host in wanted or host in some]


def rings(hosts: Sequence[str]) -> list[Sequence[str]]:
    """Split the hosts into at least one group. The groups have about the same size, and ask one after the other."""
    count = max(len(hosts) - 1, 0) // _RING + 1
    return [hosts[first::count] for first in range(count)]


def lacking(cluster: Cluster, services: Services) -> dict[str, str]:
    """Map dns and service to the reason why they are not tested, if nothing shows that the cluster ever had them."""
    never = {name for node in cluster.masters for name in without_workload(node) if name not in deleted(node, cluster)}
    if services.dns or "coredns" not in never:
        return {}
    no_proxy = {"service": "the cluster has no Service proxy"} if "kube-proxy" in never else {}
    return {"dns": "the cluster has no DNS", **no_proxy}


def serving(listing: Listing) -> dict[str, Place]:
    """Return the nodes that are Ready. A cordoned node is in maintenance, and counts only if it has a canary."""
    return {host: place for host, place in listing.places.items() if place.status == "Ready" or place.canary}


def requests_for(cluster: Cluster, listing: Listing) -> dict[str, list[Due]]:
    """Map each node that has a pod to ask from to its requests."""
    places = {host: replace(place, pods=_two(place.pods)) for host, place in serving(listing).items()}
    ring = [host for host, place in places.items() if place.all_pods]
    skipped = {*lacking(cluster, listing.services), *(["pod_to_pod"] if len(ring) < 2 else [])}
    return {
        host: [
            each
            for each in _requests(cluster.node(host), places[host], listing.services, other, places[other])
            if each.health_test not in skipped and may_ask(each.pod, each.health_test)
        ]
        for host, other in zip(ring, (*ring[1:], *ring[:1]), strict=True)
    }


def may_ask(pod: RunningPod, health_test: str) -> bool:
    """Tell whether the pod's answer would mean anything."""
    return health_test == "dns" or _OF_A_MESH.isdisjoint(pod.labels)


def preferred(pods: Iterable[RunningPod]) -> list[RunningPod]:
    """Return the pods with an address, the most suitable first.

    A sidecar may intercept connections, and the pods of DNS have another resolver, so such pods come last.
    """
    return sorted((p for p in pods if p.address), key=lambda p: (p.ready != "1/1", "dns" in p.workload, p.name))


def _two(pods: Iterable[RunningPod]) -> tuple[RunningPod, ...]:
    """Choose two pods with an address, of two workloads if possible."""
    usable = preferred(pods)
    others = sorted(usable[1:], key=lambda pod: pod.workload == usable[0].workload)
    return (*usable[:1], *others[:1])


def _requests(node: Node, here: Place, services: Services, other: str, there: Place) -> Iterator[Due]:
    """Yield the requests of one node. The second pod at either end only confirms a failure."""
    for pod in here.all_pods:
        is_new = pod is here.canary
        turn = 2 if pod in here.pods[1:] else 1
        targets = (there.canary,) if there.canary and (is_new or not there.pods) else there.pods
        for rank, target in enumerate(targets, 1):
            yield Due(max(turn, rank), pod, "pod_to_pod", target.address, str(CLOSED), other, target.name)
        if services.api:
            yield Due(turn, pod, "service", services.api, "443")
        # With IPVS, Services pass the node's firewall, which may allow single ports.
        if services.api and node.kubelet is not None and node.kubelet.has_ipvs:
            yield from (Due(turn, pod, "service", address, "53") for address in services.dns[:1])
        yield name_request(node, here, pod, turn)


def name_request(node: Node, here: Place, pod: RunningPod, turn: int) -> Due:
    """Return a pod's request to DNS. Without a canary, a running pod also asks the servers of a new pod."""
    name = f"kubernetes.default.svc.{(node.kubelet and node.kubelet.cluster_domain) or 'cluster.local'}"
    servers = "-" if here.canary else ",".join(_new_servers(node)) or "-"
    return Due(turn, pod, "dns", "own" if pod is here.canary else servers, name)


def _new_servers(node: Node) -> tuple[str, ...]:
    """Return the name servers of a new pod. They are unknown if the kubelet has not read its newest configuration."""
    kubelet, seen = node.kubelet, node.seen("kubelet")
    if kubelet is None or seen is None:
        return ()
    started = seen.timestamp() + (node.clock_skew or 0) - (kubelet.active_for or 0)
    return () if kubelet.config is not None and kubelet.config.mtime > started + 2 else kubelet.cluster_dns[:3]


def answered(host: str, due: Sequence[Due], lines: Iterable[str]) -> tuple[PodRequest, ...]:
    """Parse the output of pod_requests.sh. One good answer is enough; a failure needs the second turn."""
    found: dict[tuple[str, ...], list[PodRequest]] = {}
    results = {str(number): each for number, each in enumerate(due)}
    for row in map(str.split, lines):
        if len(row) > 6 and row[0] == "asked" and row[1] in results and row[2].isdecimal() and row[6] in _REPLIES:
            found.setdefault((row[1], *row[3:5]), []).append(_request(host, results[row[1]], row))
    return tuple(
        _best(tries)
        for key, tries in sorted(found.items(), key=lambda item: (int(item[0][0]), item[0]))
        if not tries[0].has_failed or len(tries) + results[key[0]].turn > 2
    )


def _best(tries: Sequence[PodRequest]) -> PodRequest:
    best = min(tries, key=lambda request: (request.has_failed, request.outcome == "timeout"))
    return replace(best, was_missed=not best.has_failed and any(request.has_failed for request in tries))


def _request(host: str, due: Due, row: list[str]) -> PodRequest:
    pid, destination, word, whose, outcome, *said = row[2:]
    is_dns = due.health_test == "dns"
    is_as_new = due.destination == "own" or (destination in due.destination.split(",") and word == due.word)
    return PodRequest(
        function=due.health_test,
        host=host,
        pod=due.pod.name,
        pid=int(pid),
        source=due.pod.address,
        destination=destination,
        port=53 if is_dns else int(due.word),
        protocol="udp" if is_dns else "tcp",
        outcome=_REPLIES[outcome],
        destination_host=due.destination_host,
        destination_pod=due.destination_pod,
        name=word if is_dns else "",
        resolver="both" if whose == "own" and is_as_new else whose.strip("-"),
        said=" ".join(said),
    )


def confirmed(requests: Iterable[PodRequest], later: Listing, policies: Policies | None = None) -> Iterator[PodRequest]:
    """Add the network policies to the failed requests, and drop those whose pod at either end has gone since."""
    pods = {(pod.name, pod.address): pod for place in later.places.values() for pod in place.all_pods}
    policies = policies or Policies(later)
    for each in requests:
        source, target = pods.get((each.pod, each.source)), pods.get((each.destination_pod, each.destination))
        if not each.has_failed:
            yield each
        elif not {each.host, each.destination_host or each.host} <= later.places.keys():
            yield replace(each, policies_unread=later.policies_unread or "the API server no longer lists the pods")
        elif source and (target or not each.destination_pod):
            unread = later.policies_unread if may_be_denial(each) else ""
            yield replace(each, policy=policies.forbidding(each, source, target), policies_unread=unread)


def stray(places: Mapping[str, Place], host: str) -> tuple[str, ...]:
    """Return the address of the host's canary and the node's ranges, if the address is not in them.

    Some plugins ignore these ranges, so most of the other pods must keep to theirs.
    """
    place = places[host]
    if place.canary is None or not place.ranges or _is_within(place.canary, place):
        return ()
    votes = Counter(_is_within(pod, each) for each in places.values() for pod in each.pods if pod.address)
    return (place.canary.address, ", ".join(place.ranges)) if votes[True] > votes[False] else ()


def shared(place: Place) -> dict[str, tuple[str, ...]]:
    """Map each address that several ready pods of a node have to these pods."""
    ready = (pod for pod in place.all_pods if pod.address and len(set(pod.ready.split("/"))) == 1)
    holders = grouped((pod.address, pod.name) for pod in ready)
    return {address: tuple(names) for address, names in holders.items() if len(names) > 1}


def _is_within(pod: RunningPod, place: Place) -> bool:
    return any(ipaddress.ip_address(pod.address) in ipaddress.ip_network(each, False) for each in place.ranges)
