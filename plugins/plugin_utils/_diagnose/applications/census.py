"""How many workloads run, and for each of the others since when, and whose fault that is. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Literal

from ...model import Cluster, Finding, Judgement
from .accounts import Account, accounts
from .following import cause_of
from .silence import why_stale
from .wording import state_of, time_of

__all__ = ["Census", "Unready", "census"]

_LISTED = 50
Fault = Literal["cluster", "unknown", "own"]


@dataclass(frozen=True)
class Unready:
    """A workload that has fewer ready pods than it wants."""

    kind: str
    # NAMESPACE/NAME
    name: str
    ready: int
    wanted: int
    # The state of a pod, and its node.
    reason: str
    since: datetime | None
    fault: Fault
    # "<code>@<host>" of the finding that explains it, if any.
    cause: str
    error: str

    @property
    def state(self) -> str:
        """Return the reason, and since when the workload has not run."""
        return f"{self.reason}, since {self.since:%Y-%m-%d %H:%M} UTC" if self.since else self.reason

    @property
    def line(self) -> str:
        """Say it all in one line, but for the error: a finding has that."""
        pods = "" if self.kind == "Pod" else f", {self.ready} of {self.wanted} pods"
        return f"{self.kind} {self.name}{pods}: {self.state}; {self.blame}"

    @property
    def blame(self) -> str:
        """Say whose fault it is."""
        if self.cause:
            return f"because of {self.cause.replace('@', ' on ')}"
        return {"cluster": "its node's fault", "unknown": "cause unknown", "own": "not the cluster's fault"}[self.fault]


@dataclass(frozen=True)
class Census:
    """The Deployments, StatefulSets and DaemonSets that want a pod, and the pods that belong to none and to no Job."""

    total: int = 0
    ready: int = 0
    # Only the first of them: those that are not their teams' own matter come first.
    not_ready: tuple[Unready, ...] = ()
    # Why nothing is known.
    unread: str = ""

    @property
    def sentence(self) -> str:
        """Say how many workloads run."""
        if self.unread:
            return f"It is unknown which workloads run: {self.unread.rstrip('.')}"
        return f"{self.ready:,} of {self.total:,} workloads run"


def census(judgement: Judgement, cluster: Cluster) -> Census | None:
    """Count the workloads. Return None if they were not read: a prediction cannot tell which ones would run."""
    facts = cluster.applications
    if facts is None or cluster.predicted or cluster.asks_next_boot:
        return None
    if why := why_stale(cluster) or facts.unread:
        return Census(unread=why)
    findings = (*judgement.findings, *judgement.accepted)
    down = sorted(accounts(cluster).values(), key=lambda one: (one.is_own, one.workload.ready > 0, one.workload.name))
    listed = sorted((_unready(one, findings, cluster) for one in down[:_LISTED]), key=lambda row: row.fault == "own")
    total = max(facts.total, len(down))
    return Census(total, total - len(down), tuple(listed))


def _unready(account: Account, findings: Sequence[Finding], cluster: Cluster) -> Unready:
    workload, cause = account.workload, cause_of(account, findings, cluster)
    fault: Fault = "cluster" if cause or account.faulty_node else "own" if account.is_own else "unknown"
    counts = (workload.kind, workload.name, workload.ready, workload.wanted)
    told = (time_of(account.since), fault, cause.id if cause else "", account.error.text)
    return Unready(*counts, state_of(account, cluster), *told)
