"""What the general means say about a symptom that no check explains, and how such a means is declared. Pure."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, fields
from datetime import datetime

from ...model import Cluster, Finding
from .health_tests import SYMPTOMS

__all__ = ["MEANS", "SYMPTOM_CODES", "Clues", "Means", "NewLine", "Part", "joined", "means"]

# The findings that say what fails, but not why.
SYMPTOM_CODES = {
    *SYMPTOMS,
    *("runtime.down", "kubelet.down", "kubelet.pods_stuck", "kubelet.endpoint_unreachable"),
    *("etcd.member_unreachable", "etcd.quorum_lost", "apiserver.down", "apiserver.not_ready"),
    *("apiserver.list_fails", "network.endpoint_fails"),
    *("controllers.down", "controllers.lease_stale"),
    *("node.not_ready", "node.essential_pod_down", "node.pods_killed", "node.pods_pending"),
    *("node.storage_driver_missing", "addon.not_ready", "addon.failing"),
    *("addon.dns_broken", "addon.proxy_broken", "addon.network_broken", "addon.storage_broken"),
    *("workload.down", "workload.needed_down", "workload.required_down", "workload.url_failed"),
}


@dataclass(frozen=True)
class Part:
    """One part of a failing path, and what an experiment or a comparison has shown of it."""

    # "the endpoint 10.244.1.3:53 of the Service kube-system/kube-dns"
    name: str
    # Continues the name: "does not answer within 2 s", or "answers".
    result: str
    # The node on which the part runs, and its program: a component or NAMESPACE/POD. The log of a failing part is read.
    host: str = ""
    program: str = ""


@dataclass(frozen=True)
class NewLine:
    """A log message that began with the failure, and its repetitions."""

    hosts: tuple[str, ...]
    # A component, a unit, "kernel", or NAMESPACE/POD.
    program: str
    # Without its time and its place in the source. A message of several lines has them all.
    text: str
    count: int = 1
    first: datetime | None = None
    # A failing program has ended with it, and calls it fatal, or the symptom quotes it.
    is_fatal: bool = False


@dataclass(frozen=True)
class Clues:
    """What is known about one symptom."""

    # The parts that were shown to fail, the smallest first.
    failing: tuple[Part, ...] = ()
    # The parts that were shown to work, or to agree.
    ruled_out: tuple[Part, ...] = ()
    # What differs from a peer, from the API or from the last healthy run. A difference is no proof of a cause.
    differences: tuple[Part, ...] = ()
    # The most telling first.
    new_lines: tuple[NewLine, ...] = ()
    # What could not be tried or read, each with its reason. That is never ruled out.
    untried: tuple[str, ...] = ()


Means = Callable[[Finding, Cluster], Clues]
MEANS: list[tuple[int, Means]] = []


def means(order: int) -> Callable[[Means], Means]:
    """Return a decorator that registers a function of a file *_means.py. The clues of a lower order come first.

    The function gets each symptom, and only judges the facts that a follow-up read has stored.
    """

    def register(function: Means) -> Means:
        MEANS.append((order, function))
        MEANS.sort(key=lambda entry: entry[0])
        return function

    return register


def joined(several: Iterable[Clues]) -> Clues:
    """Return all these clues in their order, each once."""
    given = list(several)
    names = [field.name for field in fields(Clues)]
    return Clues(*(tuple(dict.fromkeys(item for clues in given for item in getattr(clues, name))) for name in names))
