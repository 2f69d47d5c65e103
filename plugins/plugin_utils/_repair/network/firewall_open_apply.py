"""Open the ports of a node on trial: the firewall that blocks them may be another one, between the nodes."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ..._diagnose.network.connections import failed_ports
from ..._diagnose.network.paths import paths
from ...model import Cluster, Finding, Step
from ..step_report import Part
from ..trial import Act, on_trial
from ..trial_goal import Goal
from ..work import Criterion, Work

__all__ = ["apply", "ports_answer"]


def apply(work: Work, step: Step) -> Iterator[Part]:
    """Open the ports, and close them again unless one of the failed connections is made then."""

    def open_ports() -> Iterator[Part]:
        yield work.outcome(work.pipe("firewall_open.sh", step.args), step.title)

    def close_ports(is_certain: bool) -> Iterator[Part]:
        yield work.outcome(work.pipe("firewall_close.sh", {}), step.title)

    yield on_trial(work, step, [Act(open_ports, close_ports, "the open ports")], ports_answer(work, step.host)).part


def ports_answer(work: Work, host: str) -> Criterion:
    """Ask that one of the connections to the host is made that are blocked now."""
    before = _failing(work.cluster_known(), host)

    def problem() -> str:
        """One connection is enough: etcd may have its quorum back through it."""
        if not before:
            return ""
        work.look_again(sorted({client for client, __ in before}))
        if before - _failing(work.cluster_known(), host):
            return ""
        return "{} still cannot connect to port {}, perhaps because of a firewall between the nodes".format(
            *min(before)
        )

    def blamed(cluster: Cluster, findings: Collection[Finding]) -> set[str]:
        own = (path for path in paths(cluster) if path.connection.to_host == host)
        return {f"{hop.code}@{hop.host}" for path in own if (hop := path.broken)}

    return Criterion(problem, blamed, goal=Goal(ports=tuple((by, host, str(port)) for by, port in sorted(before))))


def _failing(cluster: Cluster, host: str) -> set[tuple[str, int]]:
    """Return the client and the port of each connection to the host that is blocked."""
    return {(each.by, each.to.port) for each in failed_ports(cluster, host)}
