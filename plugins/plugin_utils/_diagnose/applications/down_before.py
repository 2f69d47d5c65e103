"""Tell the applications that were down before a renewal from those that the renewal may have broken. Pure."""

from __future__ import annotations

from collections.abc import Mapping

from ...model import Cluster, Diagnosis, Finding
from .accounts import Account, accounts
from .outage_blame import HOUR

__all__ = ["down_before", "failures"]

_URL = "workload.url_failed"
_OF_THE_CLUSTER = ("workload.node_at_fault", "workload.pod_not_made")
_STARTING = 300  # seconds for which a pod without an error may only be on its way


def failures(diagnosis: Diagnosis, cluster: Cluster) -> dict[str, int]:
    """Map each workload, other object and URL that is known to fail to its number of ready pods."""
    known = accounts(cluster)
    found = {url: 0 for url, error in cluster.urls.items() if error}
    for finding in diagnosis.critical:
        if _is_of_application(finding, cluster) and finding.code != _URL and finding.object not in known:
            found[finding.object] = 0
    return found | {name: account.workload.ready for name, account in known.items() if _has_failed(account, cluster)}


def down_before(diagnosis: Diagnosis, cluster: Cluster, before: Mapping[str, int] | None) -> tuple[Finding, ...]:
    """Return the critical findings about applications that the run cannot have caused.

    before: the failures at the run's start, or None if the run has changed nothing.
    """
    findings = tuple(finding for finding in diagnosis.critical if _is_of_application(finding, cluster))
    if before is None:
        return findings
    without_proof = (name for name, account in accounts(cluster).items() if not _is_older(account, cluster))
    failing = failures(diagnosis, cluster)
    if any(name in failing and name not in before for name in without_proof):  # even if that is no finding
        return tuple(finding for finding in findings if _is_old_stop(finding, cluster))
    return tuple(finding for finding in findings if _is_no_worse(finding, cluster, before))


def _is_older(account: Account, cluster: Cluster) -> bool:
    """Tell whether the failure itself shows that this run is not behind it."""
    is_old = account.is_unrelated and 0 < account.since < cluster.now.timestamp() - HOUR
    return is_old or bool(account.own_fault)


def _is_old_stop(finding: Finding, cluster: Cluster) -> bool:
    """Tell whether the finding is about a workload that is not required, and that this run has not stopped."""
    account = accounts(cluster).get(finding.object)
    return finding.code == "workload.down" and account is not None and _is_older(account, cluster)


def _is_of_application(finding: Finding, cluster: Cluster) -> bool:
    """Tell whether the finding is about an application, and blames neither a node nor an earlier run."""
    account = accounts(cluster).get(finding.object)
    if finding.code in _OF_THE_CLUSTER or (account is not None and account.faulty_node):
        return False
    return finding.code.startswith("workload.")


def _has_failed(account: Account, cluster: Cluster) -> bool:
    """Tell whether the workload fails. A pod that is only starting might have come up without the run."""
    is_overdue = 0 < account.since < cluster.now.timestamp() - _STARTING
    return bool(account.error.text or account.error.ending or account.is_deadlocked or is_overdue)


def _is_no_worse(finding: Finding, cluster: Cluster, before: Mapping[str, int]) -> bool:
    if finding.code == _URL:  # its object only names the host, which several URLs may share
        return all(url in before for url, error in cluster.urls.items() if error)
    if _is_old_stop(finding, cluster):
        return True  # even if the workloads could not be read at the start
    account = accounts(cluster).get(finding.object)
    ready = account.workload.ready if account else 0
    return finding.object in before and ready >= before[finding.object]
