"""Decide which failed requests from pods are the cluster's fault."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass

from ..._inspect.health_tests.pod_requests import PodRequest
from ...model import Cluster, once
from ..common.health_tests import Proof, State

__all__ = ["ASKED", "Answers", "answers_of", "answers_to", "attempted", "failed_requests"]

# Each of these health tests needs those before it.
ASKED = ("pod_to_pod", "service", "dns")


@dataclass(frozen=True)
class Answers:
    """What the requests of one node prove about one health test, for new pods or for the running ones."""

    proof: Proof
    # The requests that decided the proof's state.
    requests: tuple[PodRequest, ...]


@once
def failed_requests(cluster: Cluster) -> tuple[PodRequest, ...]:
    """Return the failed test requests that prove a fault of the cluster."""
    every = (each for host in cluster.asked for each in answers_of(cluster, host) if each.proof.state == "fails")
    return tuple(dict.fromkeys(request for each in every for request in each.requests))


@once
def answers_of(cluster: Cluster, host: str) -> tuple[Answers, ...]:
    """Return what the host's requests prove, in the order of ASKED."""
    return answers_to(cluster.asked[host].questions if host in cluster.asked else ())


def answers_to(requests: Collection[PodRequest]) -> tuple[Answers, ...]:
    """Return what these requests of one host prove, in the order of ASKED."""
    counted = _with_one_service(requests)
    return tuple(each for name in ASKED for each in _of_health_test([q for q in counted if q.function == name]))


def _with_one_service(requests: Collection[PodRequest]) -> list[PodRequest]:
    """Return the requests without those to the Service of DNS over TCP, or with them in place of the other Service's.

    They only count if they alone fail. A refusal does not count: that Service may have no TCP port.
    """
    second = [each for each in requests if (each.function, each.port) == ("service", 53)]
    others = [each for each in requests if each not in second]
    working = {each.function for each in others if not each.has_failed}
    is_lost = all(q.outcome in ("timeout", "unreachable") and not (q.policy or q.policies_unread) for q in second)
    if second and is_lost and working >= {"service", "dns"}:
        return [each for each in others if each.function != "service"] + second
    return others


def attempted(request: PodRequest) -> str:
    """Say what the request tried, such as "resolve NAME at SERVER"."""
    service = "of DNS" if request.port == 53 else "kubernetes"
    return {
        "pod_to_pod": f"reach the pod at {request.destination} on {request.destination_host}",
        "service": f"connect to the Service {service} at {request.destination}",
        "dns": f"resolve {request.name} at {request.destination}",
    }[request.function]


def _of_health_test(requests: list[PodRequest]) -> Iterator[Answers]:
    """Judge new and running pods apart. A pod that fails while another one gets an answer is at fault itself."""
    new = [each for each in requests if each.is_of_canary or each.resolver in ("new", "both")]
    running = [each for each in requests if not each.is_of_canary and each.resolver != "new"]
    if new:
        yield _judged(new, "new")
    is_alone = len({each.pod for each in running}) == 1 and not all(each.has_failed for each in new)
    if running and not (is_alone and all(each.has_failed for each in running)):
        yield _judged(running, "running")


def _judged(requests: list[PodRequest], part: str) -> Answers:
    first = requests[0]

    def answers(state: State, why: str, decisive: list[PodRequest]) -> Answers:
        may_be_forbidden = state == "not_tested" and bool(first.policy)
        return Answers(
            Proof(first.function, first.host, state, why, part, may_be_forbidden=may_be_forbidden), tuple(decisive)
        )

    if good := [each for each in requests if not each.has_failed]:
        return answers("works", "pods got an answer", good)
    if bad := [each for each in requests if not each.policy and not each.policies_unread]:
        who = "a new pod" if part == "new" else "pods"
        return answers("fails", f"{who} on {first.host} cannot {attempted(bad[0])}", bad)
    why_unproven = f"which {first.policy} may forbid"
    if not first.policy:
        why_unproven = f"and the network policies could not be read: {first.policies_unread}"
    return answers("not_tested", f"{first.pod} cannot {attempted(first)}, {why_unproven}", requests)
