"""What a change on trial has to achieve, in a form that a later run can test. Pure.

A goal is stored on the node as JSON, so later releases must read its fields.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from typing import NamedTuple

from .._diagnose.common.health_tests import HEALTH_TESTS, Proof
from .._diagnose.edits.components import RUNTIME
from .._diagnose.edits.failure import failure_of
from .._diagnose.edits.rejection import rejects
from .._diagnose.health_tests.table import proofs
from .._diagnose.network.failed import doubted_connections
from .._diagnose.views.connections import failed_ports
from ..model import Cluster, Finding

__all__ = ["Goal", "RemadeFile", "Standing", "of_health_tests", "standing"]


@dataclass(frozen=True)
class RemadeFile:
    """A file that was lost on all nodes, and that its component must accept."""

    host: str
    # "kubelet" or RUNTIME.
    component: str
    path: str
    # The file replaces provisional defaults, with which the kubelet may start again.
    ends_provisional: bool = False


@dataclass(frozen=True)
class Goal:
    """Of each of the first four lists, one entry must stop failing. An empty list asks for nothing."""

    # The ids of findings.
    findings: tuple[str, ...] = ()
    # Each as host, client and server.
    connections: tuple[tuple[str, ...], ...] = ()
    # Each as the host that connects, the other host and its port.
    ports: tuple[tuple[str, ...], ...] = ()
    # The health tests. Each as its name and a host, and the code of a finding if no test has shown the failure.
    functions: tuple[tuple[str, ...], ...] = ()
    # The health tests that must fail nowhere, because they failed nowhere before.
    unharmed: tuple[str, ...] = ()
    # The codes of findings that no host may have, and the workloads that no finding may be about.
    absent: tuple[str, ...] = ()
    # If it is given, the lists are empty.
    file: RemadeFile | None = None


class Standing(NamedTuple):
    """The goal is met if both clauses are empty."""

    problem: str = ""
    untested: str = ""


def of_health_tests(before: Collection[Proof], health_tests: Collection[str]) -> Goal:
    """Return the goal that one of these health tests fails less than before, and that no working one breaks."""
    failed = {(each.health_test, each.host, each.finding) for each in before if each.state == "fails"}
    working = {each.health_test for each in before if each.state == "works"} - {each[0] for each in failed}
    own = [each for each in sorted(failed) if each[0] in health_tests]
    return Goal(functions=tuple([each for each in own if not each[2]] or own), unharmed=tuple(sorted(working)))


def standing(goal: Goal, cluster: Cluster, findings: Collection[Finding]) -> Standing:
    """Test the goal against the cluster as it is now. What a host could not be asked neither works nor fails."""
    if goal.file is not None:
        return _standing_of_file(goal.file, cluster)
    known = proofs(cluster, findings)
    failing = {(each.health_test, each.host) for each in known if each.state == "fails"}
    if harmed := [HEALTH_TESTS[name] for name in HEALTH_TESTS if name in goal.unharmed and name in dict(failing)]:
        return Standing(f"the cluster could not {' or '.join(harmed)}")
    if found := next((f for f in findings if f.severity == "critical" and {f.code, f.about} & {*goal.absent}), None):
        return Standing(found.summary)
    reached = {node.name for node in cluster.hosts if node.reachable}
    ids = {each.id for each in findings}
    doubted = {(each.host, each.client, each.server) for each in doubted_connections(cluster)}
    servers = {each[1] for each in goal.ports} & reached
    blocked = {(each.by, host, str(each.to.port)) for host in servers for each in failed_ports(cluster, host)}
    working = {each.health_test for each in known if each.state == "works"}
    # For each list: the clause of its first entry, and (fails, was tested) of each entry.
    lists = (
        (goal.findings, "{} is still found", [(each in ids, True) for each in goal.findings]),
        (
            goal.connections,
            "the connection from {0[1]} on {0[0]} to {0[2]} still fails",
            [(each in doubted, each[0] in reached) for each in goal.connections],
        ),
        (
            goal.ports,
            "{0[0]} still cannot connect to port {0[2]} of {0[1]}",
            [(each in blocked, {*each[:2]} <= reached) for each in goal.ports],
        ),
        (
            [HEALTH_TESTS.get(each[0], each[0]) for each in goal.functions],
            "the cluster could not {}",
            [(each[:2] in failing, bool(each[2]) or each[0] in working) for each in goal.functions],
        ),
    )
    unmet = [(words.format(entries[0]), results) for entries, words, results in lists if _is_unmet(results)]
    if problem := next((clause for clause, results in unmet if all(fails for fails, __ in results)), ""):
        return Standing(problem)
    return Standing(untested=f"it is unknown whether {unmet[0][0]}") if unmet else Standing()


def _standing_of_file(file: RemadeFile, cluster: Cluster) -> Standing:
    """The goal is met if the component works, or fails with an error that is about something else."""
    untested = Standing(untested=f"the {file.component} has not been seen to start with {file.path}")
    node = next((node for node in cluster.hosts if node.name == file.host and node.reachable), None)
    if node is None or (node.runtime if file.component == RUNTIME else node.kubelet) is None:
        return untested
    failure = failure_of(cluster, node, file.component)
    if failure is None:
        return Standing()
    if not failure.cause:
        return untested
    return Standing(failure.headline if rejects(failure, file.path) else "")


def _is_unmet(results: Collection[tuple[bool, bool]]) -> bool:
    return bool(results) and (False, True) not in results
