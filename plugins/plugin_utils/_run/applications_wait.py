"""How long the end of a recovery waits for applications: while one of them makes progress. Pure."""

from __future__ import annotations

from dataclasses import dataclass, field
from sys import maxsize

from .._diagnose.applications.accounts import Account, accounts
from .._diagnose.applications.following import CODES
from .._diagnose.applications.job_failures import next_run_by, outage_behind
from .._diagnose.applications.outages import DAY, has_had_outage
from .._diagnose.applications.progress import next_try, worth_waiting_until
from .._diagnose.applications.start_order import says_that_it_waits
from .._diagnose.applications.wording import state_of, title_of
from .._diagnose.common.failure_rules import search
from .._diagnose.views.leases import names_of
from ..model import Cluster, Diagnosis
from . import recovery_wait

__all__ = ["ApplicationsWait"]

_RECENT = 3600  # seconds after an outage in which a container in back-off gets another try
_BRIEF = 30  # seconds for a workload that neither an outage nor a repair has to do with, or that is deadlocked
_ROUTED = 60  # seconds in which a URL follows its pods


@dataclass
class ApplicationsWait:
    """The state of one wait. Times are epoch seconds."""

    began: int
    # The seconds that may pass without progress.
    limit: int
    # When the last repair ended; 0 without one.
    repaired: int
    # When a workload last got more ready pods than it has had in this wait.
    _progress: int = 0
    _most_ready: dict[str, int] = field(default_factory=dict)

    def reason(self, diagnosis: Diagnosis, cluster: Cluster) -> str:
        """Take note of the newest facts. Return what is still worth waiting for, or ""."""
        now, known = int(cluster.now.timestamp()), accounts(cluster)
        down = {f.object: known[f.object] for f in diagnosis.findings if f.code in CODES and f.object in known}
        self._note(down, now)
        deadline = max(self.began, self._progress) + self.limit
        if now >= deadline:
            return ""
        blocked = recovery_wait.stuck_on(recovery_wait.expected(diagnosis.findings, cluster))
        blocked_nodes = {name for node in cluster.nodes if node.name in blocked for name in names_of(node)}
        changed, is_recent = max(self.repaired, self._progress), has_had_outage(cluster, _RECENT)
        needed = {finding.object for finding in diagnosis.findings if finding.code != "workload.down"}
        for name, account in down.items():
            if name in blocked or (account.pod and account.pod.node in blocked_nodes):
                continue
            until = worth_waiting_until(account, cluster, changed, self.began if is_recent else 0)
            if self._fails_by_itself(account) and name not in needed:
                is_older = account.own_fault and account.standstill == "critical"
                until = 0 if is_older else min(until, max(self.began, changed) + _BRIEF)
            if _awaits_its_peer(account, cluster) and name not in needed:
                until = min(until, max(changed, self.began if is_recent else 0) + _BRIEF)
            due = next_try(account.pod, cluster) if account.pod else 0
            if now < until and due < min(deadline, until):
                state = "is in back-off" if due else f"is not ready ({state_of(account, cluster)})"
                return f"{title_of(account.workload)} {state}"
        named = {finding.object for finding in diagnosis.findings}
        critical = {finding.object for finding in diagnosis.critical}
        for job in cluster.applications.jobs if cluster.applications else ():
            is_of_concern = job.object in critical or outage_behind(job, cluster)
            if job.object in named and is_of_concern and now < next_run_by(job, cluster, changed):
                return f"{job.kind} {job.name} has not succeeded yet"
        silent = next((found.about for found in diagnosis.critical if found.code == "workload.load_balancer_down"), "")
        if silent and now < max(changed, self.began if is_recent else 0) + _ROUTED:
            return f"the Service {silent} cannot be reached yet"
        failing = next((url for url, error in cluster.urls.items() if error), "")
        return f"{failing} does not answer" if failing and now < changed + _ROUTED else ""

    def _fails_by_itself(self, account: Account) -> bool:
        """Tell whether no outage is behind the failure, and no repair of this run is likely to end it."""
        if not account.is_unrelated:
            return False
        error = account.error
        may_be_of_cluster = not error.is_logged or search(error.text, "connection_fails", "application_lacks_server")
        is_old = 0 < account.since < self.began - DAY
        return bool(account.own_fault) or is_old or not (self.repaired and may_be_of_cluster)

    def _note(self, down: dict[str, Account], now: int) -> None:
        """Note progress. A workload that gains the same pod again only makes it once."""
        for name, most in self._most_ready.items():
            ready = down[name].workload.ready if name in down else maxsize
            if ready > most:
                self._most_ready[name], self._progress = ready, now
        for name, account in down.items():
            self._most_ready.setdefault(name, account.workload.ready)


def _awaits_its_peer(account: Account, cluster: Cluster) -> bool:
    """Tell whether the pod's own log proves a deadlock, which only the operator can end. Else it may be slow."""
    if not account.is_deadlocked or account.pod is None or cluster.applications is None:
        return False
    return says_that_it_waits(account.pod, account.workload, cluster.applications)
