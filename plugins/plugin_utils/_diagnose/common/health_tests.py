"""The health tests, the findings that show their failure, and the findings that can explain it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Literal

from ...model import Finding

__all__ = ["BREAKS", "HEALTH_TESTS", "SYMPTOMS", "Proof", "State", "broken_by", "declare", "shown_by", "with_breakers"]

State = Literal["works", "fails", "not_tested"]

HEALTH_TESTS = {
    "write": "accept a write",
    "start_pod": "schedule and start a pod",
    "pod_address": "give a pod an address",
    "pod_to_pod": "reach a pod on another node",
    "large_packets": "send large packets",
    "service": "reach a Service",
    "node_port": "reach a NodePort",
    "dns": "resolve a name",
    "outside_names": "resolve outside names",
    "logs": "serve logs",
    "volumes": "mount volumes",
    "cleanup": "collect garbage and delete namespaces",
}
# The findings that only say that a health test fails. Finding.about names the health test, if it is not this one.
SYMPTOMS = {
    "apiserver.canary_failed": "write",
    "node.canary_failed": "start_pod",
    "node.pod_network_broken": "service",
    "node.large_packets_lost": "large_packets",
    "node.node_port_closed": "node_port",
    "node.logs_unavailable": "logs",
    "controllers.garbage_not_collected": "cleanup",
}
# The code of a finding -> the health tests that it breaks: "dns" on any node, "dns@here" only on the finding's node.
BREAKS: dict[str, tuple[str, ...]] = {}


@dataclass(frozen=True)
class Proof:
    """Whether one health test passes on one node."""

    health_test: str
    host: str
    state: State
    why: str
    # For questions from pods: "new" or "running" pods.
    part: str = ""
    # The code of the finding that implies the failure, if no test has shown it.
    finding: str = ""
    # The test has failed, but a network policy may forbid what it tried.
    may_be_forbidden: bool = False


def declare(breaks: Mapping[str, tuple[str, ...]]) -> None:
    """Note which health tests the findings of a check break. Raise ValueError for an unknown health test."""
    for code, health_tests in breaks.items():
        if unknown := {each.removesuffix("@here") for each in health_tests} - HEALTH_TESTS.keys():
            raise ValueError(f"check {code}: unknown function {min(unknown)}; choose from {', '.join(HEALTH_TESTS)}")
        if health_tests:
            BREAKS[code] = health_tests


def shown_by(finding: Finding) -> str:
    """Return the health test whose failure is all that the finding says, or ""."""
    usual = SYMPTOMS.get(finding.code, "")
    return finding.about if usual and finding.about in HEALTH_TESTS else usual


def broken_by(finding: Finding) -> tuple[str, ...]:
    """Return the health tests that the finding can break."""
    return tuple(each.removesuffix("@here") for each in BREAKS.get(finding.code, ()))


def with_breakers(finding: Finding, causes: tuple[str, ...]) -> tuple[str, ...]:
    """Add the findings that break a symptom's health test to its declared causes. Those of its own node come first."""
    if not (health_test := shown_by(finding)):
        return causes
    near = [code for code, broken in BREAKS.items() if health_test in broken or f"{health_test}@here" in broken]
    far = [f"{code}@any" for code in near if health_test in BREAKS[code]]
    return (*(each for each in causes if "@" not in each), *near, *far, *(each for each in causes if "@" in each))
