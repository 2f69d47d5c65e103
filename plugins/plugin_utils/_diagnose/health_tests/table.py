"""The table of health tests: whether each one works, fails or was not tested, and why. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace

from ...model import Cluster, Finding
from ..common.enumerations import briefly
from ..common.health_tests import HEALTH_TESTS, Proof, State, broken_by, shown_by
from ..views.leases import heartbeats
from ..workloads.answers import ASKED, answers_of
from .large_packets import LARGE, size_proofs
from .node_ports import NODE_PORT, port_proofs
from .outside_names import OUTSIDE, name_proofs
from .ring import lacking

__all__ = ["Row", "proofs", "table"]

_OF_CANARY = {
    "start_pod": "a test pod was scheduled and ran",
    "pod_address": "a test pod got one",
    "volumes": "a test pod got an emptyDir and a projected volume",
}
_NO_POD = {
    **dict.fromkeys(("pod_to_pod", LARGE), "no two nodes have a running pod to test from"),
    **dict.fromkeys(("service", "dns", "logs"), "no pod runs from which to test"),
    NODE_PORT: "no NodePort was found to test",
    OUTSIDE: "no forwarder of CoreDNS was found",
}


@dataclass(frozen=True)
class Row:
    """One health test, as report.json shows it."""

    function: str  # the name of the health test
    title: str
    state: State
    why: str
    # The nodes on which the health test fails, or else those on which it works.
    hosts: tuple[str, ...] = ()
    # The nodes on which a test has failed that a network policy may forbid.
    excused: tuple[str, ...] = ()
    # The other nodes on which a test was due, and has no result.
    unproven: tuple[str, ...] = ()

    @property
    def gaps(self) -> str:
        """Say on which nodes the health test is not proven, or return ""."""
        some = ((self.excused, "a network policy may forbid the test"), (self.unproven, "the test has no result"))
        return "; ".join(f"on {briefly(hosts)}, where {why}" for hosts, why in some if hosts)


def table(cluster: Cluster, findings: Collection[Finding]) -> tuple[Row, ...]:
    """Return a row for each health test. A health test that fails on one node fails."""
    # Applications run while nothing is cleaned up, so these findings are warnings. No canary tests namespaces: it would
    # stay Terminating.
    undeleted = (Proof("cleanup", "", "fails", each.summary) for each in findings if "cleanup" in broken_by(each))
    known = (*proofs(cluster, findings), *undeleted)
    of = {name: [each for each in known if each.health_test == name] for name in HEALTH_TESTS}
    return tuple(_with_gaps(_row(name, some, cluster), some) for name, some in of.items())


def proofs(cluster: Cluster, findings: Collection[Finding]) -> tuple[Proof, ...]:
    """Return what the tests and the critical findings say of each health test on each node."""
    tested = [*_writes(cluster), *_of_canaries(cluster), *_of_requests(cluster), *_of_endpoints(cluster)]
    tested += [*size_proofs(cluster), *port_proofs(cluster), *name_proofs(cluster), *_without_result(cluster)]
    # A finding only says that a health test may be broken. If pods have asked, their answers decide.
    decided = {each.health_test for each in tested if each.state != "not_tested"} & {*ASKED, "logs"}
    for finding in findings:
        if finding.severity != "critical":
            continue
        if (shown := shown_by(finding)) and shown not in (*ASKED, LARGE, NODE_PORT):
            tested.append(Proof(shown, finding.host, "fails", finding.summary))
        broken = (name for name in broken_by(finding) if name not in decided)
        tested += [Proof(name, finding.host, "fails", finding.summary, finding=finding.code) for name in broken]
    return tuple(tested)


def _writes(cluster: Cluster) -> Iterator[Proof]:
    """Yield what test writes prove. Without them, a fresh lease shows that a write was accepted a moment ago."""
    if written := [host for host, said in cluster.canaries.items() if said == "ok"]:
        yield from (Proof("write", host, "works", "a test object was written") for host in written)
    elif (beats := heartbeats(cluster)) and any(each.fresh for each in beats.pulses.values()):
        yield Proof("write", "", "works", "leases are being renewed")
    elif cluster.masters and all(
        n.apiserver and n.apiserver.present and not n.apiserver.listening for n in cluster.masters
    ):
        yield Proof("write", "", "fails", "no API server runs")


def _of_canaries(cluster: Cluster) -> Iterator[Proof]:
    for host, canary in cluster.pod_canaries.items():
        for name, why in _OF_CANARY.items():
            if canary.untried or canary.not_started:
                yield Proof(name, host, "not_tested", canary.untried or "the test pod did not start")
            elif name == "start_pod" and canary.unscheduled:
                yield Proof(name, host, "works", "a test pod ran without the scheduler")
            else:
                yield Proof(name, host, "works", why)
        if canary.garbage == "collected":
            yield Proof("cleanup", host, "works", "an object without its owner was deleted; no namespace was tried")
        elif canary.garbage or canary.untried:
            yield Proof("cleanup", host, "not_tested", canary.garbage or canary.untried)


def _of_requests(cluster: Cluster) -> Iterator[Proof]:
    due = [name for name in ASKED if name not in lacking(cluster, cluster.services)]
    for host, results in cluster.asked.items():
        yield from (each.proof for each in answers_of(cluster, host))
        if results.untried:
            yield from (Proof(name, host, "not_tested", f"{host}: {results.untried}") for name in due)
        if results.log == "ok":
            yield Proof("logs", host, "works", "the API server read a log")


def _without_result(cluster: Cluster) -> Iterator[Proof]:
    for host, results in cluster.asked.items():
        yield from (Proof(name, host, "not_tested", f"{host}: {why}") for name, why in results.untested.items())


def _of_endpoints(cluster: Cluster) -> Iterator[Proof]:
    """Yield the failures that the answers of pods can miss: one endpoint of a Service fails, and its peers work."""
    for tried in cluster.experiments:
        if tried.split.pid and tried.working and tried.failing:
            why = f"{tried.failing[0].name} {tried.failing[0].result}"
            yield Proof("dns" if tried.split.dns_name else "service", tried.split.host, "fails", why)


def _row(name: str, known: list[Proof], cluster: Cluster) -> Row:
    for state in ("fails", "works"):
        if some := [each for each in known if each.state == state]:
            hosts = tuple(dict.fromkeys(each.host for each in some if each.host))
            is_named = not hosts or name == "cleanup" or (state == "fails" and len(hosts) == 1)
            why = some[0].why if is_named else f"{some[0].why} ({briefly(hosts)})"
            return Row(name, HEALTH_TESTS[name], some[0].state, why, hosts)
    return Row(name, HEALTH_TESTS[name], "not_tested", known[0].why if known else _why_not(name, cluster))


def _with_gaps(row: Row, known: list[Proof]) -> Row:
    """Add the nodes without a result. An answer for a new pod stands in for the running ones, but not the reverse."""
    decided = {each.host for each in known if each.state == "fails" or (each.state, each.part) == ("works", "new")}
    untested = [each for each in known if each.state == "not_tested" and each.host not in ("", *decided)]
    maybe_forbidden = dict.fromkeys(each.host for each in untested if each.may_be_forbidden)
    unproven = dict.fromkeys(each.host for each in untested if each.host not in maybe_forbidden)
    return replace(row, excused=tuple(maybe_forbidden), unproven=tuple(unproven))


def _why_not(name: str, cluster: Cluster) -> str:
    """Say why nothing is known about a health test."""
    if name == "write":
        return "no lease was seen to be renewed"
    if name == "cleanup" and cluster.pod_canaries:
        return "no test object was left for the garbage collector"
    if name not in _NO_POD:
        return "no test pod was started (a recovery starts one, and so does diagnose with --tags canary)"
    if name == LARGE and any(q.function == "pod_to_pod" for each in cluster.asked.values() for q in each.questions):
        return "no pod has reached another, or its node lacks the program ip"
    return cluster.services.unread or lacking(cluster, cluster.services).get(name, _NO_POD[name])
