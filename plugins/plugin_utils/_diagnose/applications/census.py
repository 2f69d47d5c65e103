"""How many workloads run, and for each of the others since when, and whose fault that is. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Literal

from ...model import Cluster, Diagnosis, Finding
from .accounts import Account, accounts
from .data_paths import DataPath, data_paths
from .following import CODES, cause_of
from .silence import why_stale
from .waiting import dated, waits
from .wording import state_of, time_of

__all__ = ["Census", "Unready", "census"]

_LISTED = 50
_NAMED = 8  # workloads in the first line of a report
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
    # Why the fault is "own".
    proof: str = ""
    # The object of the finding in `cause`, if it has one.
    cause_object: str = ""
    # The outage with which the failure began, such as "the boot of w1".
    outage: str = ""
    volumes: tuple[DataPath, ...] = ()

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
        code, __, host = self.cause.partition("@")
        if code in CODES:
            return f"it waits for {self.cause_object}"
        if code:
            return f"because of {code} on {host}"
        if self.fault == "own":
            return f"not the cluster's fault: {self.proof}"
        if self.fault == "cluster":
            return "its node's fault"
        if self.outage:
            return f"it began with {self.outage}"
        return "no cause is known but its error" if self.error else "nothing shows whose fault it is"


@dataclass(frozen=True)
class Census:
    """The workloads that want a pod."""

    total: int = 0
    ready: int = 0
    # Only the first of them: those without a ready pod, and among these the findings.
    not_ready: tuple[Unready, ...] = ()
    # Why nothing is known.
    unread: str = ""

    @property
    def sentence(self) -> str:
        """Say how many workloads run."""
        if self.unread:
            return f"It is unknown which workloads run: {self.unread.rstrip('.')}"
        return f"{self.ready:,} of {self.total:,} workloads run"

    @property
    def down(self) -> str:
        """Name the workloads that have no ready pod in a sentence, or return "". Applications come before add-ons."""
        rows = [row for row in self.not_ready if not row.ready]
        rows.sort(key=lambda row: (row.fault == "own", row.name.startswith("kube-system/")))
        names = list(dict.fromkeys(row.name for row in rows))
        if len(names) > _NAMED:
            return f"{', '.join(names[:_NAMED])} and others are down."
        if len(names) > 1:
            return f"{', '.join(names[:-1])} and {names[-1]} are down."
        return f"{names[0]} is down." if names else ""


def census(diagnosis: Diagnosis, cluster: Cluster) -> Census | None:
    """Count the workloads. Return None if they were not read: a prediction cannot tell which ones would run."""
    facts = cluster.applications
    if facts is None or cluster.predicted or cluster.asks_next_boot:
        return None
    if why := why_stale(cluster) or facts.unread:
        return Census(unread=why)
    findings = (*diagnosis.findings, *diagnosis.accepted)
    down = sorted(accounts(cluster).values(), key=lambda account: _urgency(account, cluster))
    listed = sorted((_unready(one, findings, cluster) for one in down[:_LISTED]), key=lambda row: row.fault == "own")
    finished = sum(not workload.runs for workload in facts.workloads) - len(down)
    total = max(facts.total - finished, len(down))
    return Census(total, total - len(down), tuple(listed))


def _urgency(account: Account, cluster: Cluster) -> tuple[bool, bool, int, str]:
    servers = waits(cluster).get(account.workload.object, ())
    return account.workload.ready > 0, account.is_unrelated, len(servers), account.workload.name


def _unready(account: Account, findings: Sequence[Finding], cluster: Cluster) -> Unready:
    account = dated(account, cluster)
    workload, cause = account.workload, cause_of(account, findings, cluster)
    fault = _fault(account, findings, cluster)
    counts = (workload.kind, workload.name, workload.ready, workload.wanted)
    told = (time_of(account.since), fault, cause.id if cause else "", account.error.text)
    reason = state_of(account, cluster, with_peers=True)
    if account.lacks_peer:
        reason += f" ({account.lacks_peer})"
    return Unready(
        *counts,
        reason,
        *told,
        proof=account.own_fault if fault == "own" else "",
        cause_object=cause.object if cause else "",
        outage=account.outage,
        volumes=data_paths(account.pod, cluster),
    )


def _fault(account: Account, findings: Sequence[Finding], cluster: Cluster) -> Fault:
    """Tell whose fault a failure is. To wait for a workload is only the cluster's fault if that one's failure is."""
    for link in (account, *waits(cluster).get(account.workload.object, ())):
        cause = cause_of(link, findings, cluster)
        if link.faulty_node or (cause is not None and cause.code not in CODES):
            return "cluster"
    return "own" if account.own_fault else "unknown"
