"""Choose other pods for the requests that have proven nothing: pods that no network policy keeps from an answer."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from itertools import islice

from ..._inspect.health_tests.listing import Listing, Place, RunningPod
from ..._inspect.health_tests.pod_requests import PodRequest
from ...model import Node
from ..workloads.answers import ASKED, Answers, answers_to
from .policies.matching import CLOSED, Way
from .policies.verdict import Policies
from .ring import Due, may_ask, name_request, preferred, serving

__all__ = ["other_requests"]

_ASKING = 2  # further requests for one health test: the second confirms a failure
_COMPARED = 12  # workloads at either end whose policies are evaluated

_Target = tuple[str, RunningPod, int]  # the host, the pod and the port


def other_requests(
    node: Node, first: Collection[Due], kept: Collection[PodRequest], later: Listing, policies: Policies
) -> list[Due]:
    """Return further requests for the node. `first` were due there, and `kept` is what has come of them.

    A failure that the policies allow is also tried from pods that no policy selects: a plugin may read a rule
    differently.
    """
    places = serving(later)
    if node.name not in places:
        return []
    choice, found = _Choice(node, first, later, policies), []
    for health_test in (name for name in ASKED if any(each.health_test == name for each in first)):
        answers = [each for each in answers_to(kept) if each.proof.health_test == health_test]
        if not answers:
            found += choice.allowed(health_test, places[node.name].all_pods)
        for each in answers:
            canary = places[node.name].canary
            pods = (canary,) if canary and each.proof.part == "new" else places[node.name].pods
            if each.proof.state == "not_tested":
                found += choice.allowed(health_test, pods)
            elif each.proof.state == "fails":
                found += choice.unselected(each, pods)
    return list({each.line(0): each for each in found}.values())


class _Choice:
    """The requests that one node has not sent yet."""

    def __init__(self, node: Node, first: Collection[Due], later: Listing, policies: Policies) -> None:
        self.node, self.later, self.policies = node, later, policies
        self.places: dict[str, Place] = serving(later)
        self.asked = {(each.pod.uid, each.health_test, each.destination_pod, each.word) for each in first}
        self.next = next((each.destination_host for each in first if each.destination_host), "")

    def allowed(self, health_test: str, pods: Iterable[RunningPod]) -> list[Due]:
        """Return requests that no policy may deny. If possible, they go to the next node."""
        hosts = sorted(self.places.keys() - {self.node.name}, key=lambda host: (host != self.next, host))
        targets = list(self._targets(hosts)) if health_test == "pod_to_pod" else []
        return list(islice(self._requests(health_test, self._ranked(pods, "egress"), targets), _ASKING))

    def unselected(self, failed: Answers, pods: Iterable[RunningPod]) -> list[Due]:
        """Return the failed request for pods that no policy selects, unless such pods have failed already."""
        known = {pod.name: pod for place in self.places.values() for pod in place.all_pods}

        def is_free(name: str, way: Way) -> bool:
            return name not in known or not self.policies.selects(known[name], way)

        if any(is_free(each.pod, "egress") and is_free(each.destination_pod, "ingress") for each in failed.requests):
            return []
        hosts = sorted({each.destination_host for each in failed.requests} & self.places.keys())
        targets = [each for each in self._targets(hosts) if is_free(each[1].name, "ingress")]
        free = [pod for pod in self._ranked(pods, "egress") if is_free(pod.name, "egress")]
        return list(islice(self._requests(failed.proof.health_test, free, targets), _ASKING))

    def _ranked(self, pods: Iterable[RunningPod], way: Way) -> list[RunningPod]:
        """Return the pods that no policy selects before the others, and the first pod of a workload before the rest."""
        usable = preferred(pods)
        firsts = {pod.workload: pod.name for pod in reversed(usable)}
        return sorted(usable, key=lambda pod: (firsts[pod.workload] != pod.name, self.policies.selects(pod, way)))

    def _targets(self, hosts: list[str]) -> Iterator[_Target]:
        """Yield pods of these hosts. Those of DNS also come with their own port, which most policies leave open."""
        ranked = (
            (host, pod, CLOSED)
            for host in hosts
            for pod in self._ranked(self.places[host].all_pods, "ingress")[: _COMPARED // 3]
        )
        yield from islice(ranked, _COMPARED)
        serving_names = {pod.name for pod in self.later.surroundings.dns_pods}
        yield from ((host, pod, 53) for host in hosts for pod in self.places[host].pods if pod.name in serving_names)

    def _requests(self, health_test: str, pods: list[RunningPod], targets: list[_Target]) -> Iterator[Due]:
        """Yield one new request that no policy may deny for each pod that has one."""
        for pod in [each for each in pods if may_ask(each, health_test)][:_COMPARED]:
            possible = self._possible(health_test, pod, targets)
            new = (
                each
                for each in possible
                if (pod.uid, health_test, each[0].destination_pod, each[0].word) not in self.asked
            )
            yield from islice((due for due, target in new if not self._is_forbidden(due, target)), 1)

    def _possible(
        self, health_test: str, pod: RunningPod, targets: list[_Target]
    ) -> list[tuple[Due, RunningPod | None]]:
        if health_test == "dns":
            return [(name_request(self.node, self.places[self.node.name], pod, 1), None)]
        if health_test == "service":
            return [(Due(1, pod, health_test, self.later.services.api, "443"), None)]
        direct = [each for each in targets if each[2] == CLOSED or not self.policies.has_proxy(pod)]
        return [(Due(1, pod, health_test, to.address, str(port), host, to.name), to) for host, to, port in direct]

    def _is_forbidden(self, due: Due, target: RunningPod | None) -> bool:
        """Tell whether a policy would explain a timeout. A pod's own name servers are taken to be those of new pods."""
        addresses, port, protocol, name = [due.destination], due.word, "tcp", ""
        if due.health_test == "dns":
            servers = self.node.kubelet.cluster_dns if self.node.kubelet else ()
            addresses, port, protocol, name = list(servers or self.later.services.dns), "53", "udp", due.word
        start = (due.health_test, self.node.name, due.pod.name, 0, due.pod.address)
        attempts = (PodRequest(*start, address, int(port), protocol, "timeout", name=name) for address in addresses)
        return all(self.policies.forbidding(each, due.pod, target) for each in attempts)
