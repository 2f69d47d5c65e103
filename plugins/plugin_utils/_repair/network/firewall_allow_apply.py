"""Add the rules on trial: the firewall that stops the packets may be another one, between the nodes."""

from __future__ import annotations

import zlib
from collections.abc import Collection, Iterator
from dataclasses import replace

from ..._diagnose.network.failed import fails_no_more
from ..._diagnose.paths.paths import paths
from ..._diagnose.views.connections import failed_ports
from ...model import Cluster, Finding, Step
from ..step_report import StepResult
from ..trial import Act, on_trial
from ..trial_criteria import connections_work, health_tests_pass
from ..trial_goal import Goal
from ..work import Criterion, Work
from .firewall_allow_plan import SCRIPTS, FirewallAllowArgs

__all__ = ["apply"]

# Seconds: the step of the node at the other end may take longer, and a network plugin has to reach its peers again.
_PATIENCE = 90


def apply(work: Work, step: Step[FirewallAllowArgs]) -> Iterator[StepResult]:
    """Run the commands, and take them back unless a failed connection is made then."""
    args = step.args
    # A run may have several such steps on a node, and each takes back only its own rules.
    notes = f".{zlib.crc32(str([*args['commands'], *args['first']]).encode()):08x}"

    def allow() -> Iterator[StepResult]:
        given = {"commands": args["commands"], "first": args["first"], "notes": notes}
        yield work.outcome(work.pipe(SCRIPTS, given), step.title)

    def take_back(is_certain: bool) -> Iterator[StepResult]:
        yield work.outcome(work.pipe("firewall_close.sh", {"notes": notes}), step.title)

    if args["has_ports"]:
        criterion = _ports_answer(work, step.host)
    elif args["connections"]:
        criterion = connections_work(work, args["connections"], fails_no_more)
    else:
        criterion = health_tests_pass(work, args["functions"])
    part = on_trial(work, step, [Act(allow, take_back, "the new rules")], replace(criterion, seconds=_PATIENCE)).part
    yield part
    if part.changed and not part.failed:
        yield StepResult(lines=tuple(args["caveats"]))


def _ports_answer(work: Work, host: str) -> Criterion:
    """Ask that one of the connections to the host is made that are blocked now."""
    before = _failing(work.cluster_known(), host)

    def problem() -> str:
        """One connection is enough: etcd may have its quorum back through it."""
        if not before:
            return ""
        work.inspect_again(sorted({client for client, __ in before}))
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
