"""The criteria for keeping a trial change: health tests pass, connections work, or findings are gone."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence

from .._diagnose.common.health_tests import BREAKS, HEALTH_TESTS, Proof, broken_by
from .._diagnose.paths.paths import paths
from .._diagnose.workloads.roles import CODES, OF_FILES
from .._transport.waiting import wait
from ..model import Cluster, Finding
from .trial_goal import Goal, of_health_tests
from .work import Criterion, Work

__all__ = ["connections_work", "findings_gone", "health_tests_pass"]

# Seconds: a kubelet waits up to 122 before it tries a failed mount again, and then starts the pod.
_MOUNT_BACKOFF = 150

# Function, host, part and finding of a Proof.
_Key = tuple[str, str, str, str]


def findings_gone(work: Work, suspected: Mapping[str, str]) -> Criterion:
    """Ask that one of these findings of the host goes away. suspected: the cause of each, by its code."""

    def gone() -> set[str]:
        left = {f.code for f in work.findings_now() if f.host == work.host and f.cause in ("", suspected.get(f.code))}
        return set(suspected) - left

    def problem() -> str:
        """A restart can hide a finding for a moment, so two inspections in a row must lack it."""
        is_met = not suspected or ((first := gone()) and first & gone())
        return "" if is_met else f"{' and '.join(suspected)} is still found"

    def blamed(cluster: Cluster, findings: Collection[Finding]) -> set[str]:
        return set(goal.findings)

    goal = Goal(findings=tuple(f"{code}@{work.host}" for code in suspected))
    return Criterion(problem, blamed, goal=goal)


def connections_work(work: Work, connections: Sequence[Sequence[str]], works: Callable[..., bool]) -> Criterion:
    """Ask that one of these connections, each given as host, client and server, works. failed.py has the tests."""

    def problem() -> str:
        cluster = work.cluster_now()
        is_met = any(works(cluster, *each) for each in connections)
        return "" if is_met else "the connection from {1} on {0} to {2} still fails".format(*connections[0])

    def blamed(cluster: Cluster, findings: Collection[Finding]) -> set[str]:
        ends = {tuple(each) for each in connections}
        own = (p for p in paths(cluster) if (p.connection.host, p.connection.client, p.connection.server) in ends)
        hops = {f"{hop.code}@{hop.host}" for path in own if (hop := path.broken)}
        return hops | _breaking({(server, host) for host, client, server in ends if client == "pod"}, findings)

    return Criterion(problem, blamed, goal=Goal(connections=tuple(map(tuple, connections))))


def health_tests_pass(work: Work, health_tests: Collection[str]) -> Criterion:
    """Ask that one of these health tests fails less than now, and that none breaks that works now.

    If nothing fails now, only the second half is asked.
    """
    # These findings name the suspected cause. The change itself removes them, so their absence proves nothing.
    before = [each for each in work.proofs_known() if each.finding not in (*CODES, *OF_FILES)]
    left: set[_Key] = set()

    def await_volumes() -> None:
        """Wait until no finding, not even a warning, is about pods that wait for a volume."""
        if "volumes" in health_tests:
            wait(_MOUNT_BACKOFF, lambda: next((f.id for f in work.findings_now() if "volumes" in broken_by(f)), ""))

    def problem() -> str:
        left.clear()
        left.update(_against(before, work.proofs_now(), health_tests))
        titles = [title for name, title in HEALTH_TESTS.items() if any(key[0] == name for key in left)]
        return f"the cluster could not {' or '.join(titles)}" if titles else ""

    def blamed(cluster: Cluster, findings: Collection[Finding]) -> set[str]:
        failing = {key[:2] for key in left}
        own = (path for path in paths(cluster) if (path.connection.function, path.connection.host) in failing)
        return {f"{hop.code}@{hop.host}" for path in own if (hop := path.broken)} | _breaking(failing, findings)

    return Criterion(problem, blamed, prepare=await_volumes, goal=of_health_tests(before, health_tests))


def _breaking(failing: Collection[tuple[str, str]], findings: Collection[Finding]) -> set[str]:
    """Return the ids of the findings that can break one of these health tests on the host that is given with it."""
    return {
        each.id
        for each in findings
        for health_test, host in failing
        if health_test in BREAKS.get(each.code, ()) or (each.host == host and health_test in broken_by(each))
    }


def _against(before: Collection[Proof], now: Collection[Proof], health_tests: Collection[str]) -> set[_Key]:
    """Return what fails after a change, or nothing if the change has helped and broken nothing.

    A test that failed must succeed, not just be left out. Without such a test, a finding must be gone.
    """

    def keys(known: Collection[Proof], state: str) -> set[_Key]:
        return {(each.health_test, each.host, each.part, each.finding) for each in known if each.state == state}

    failed = {key for key in keys(before, "fails") if key[0] in health_tests}
    tested = {key for key in failed if not key[3]}
    cured = (tested & keys(now, "works") if tested else failed) - keys(now, "fails")
    harmed = keys(now, "fails") & (keys(before, "works") - keys(before, "fails"))
    return harmed or (set() if cured else failed)
