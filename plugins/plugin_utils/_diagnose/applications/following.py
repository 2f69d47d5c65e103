"""Follow a workload that does not run to the finding that explains it. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from urllib.parse import urlsplit

from ...model import Cluster, Finding
from ..apiserver.webhooks import unanswered
from ..common.failure_rules import search
from ..common.health_tests import BREAKS, shown_by
from ..common.shared_causes import NO_POD_STARTS
from ..logs.errors import read_error, webhook_in
from ..logs.following import causes_of_pods_error
from ..views.rbac import reporting_master
from .accounts import Account, accounts
from .job_failures import job_accounts
from .silence import host_of, silent_nodes
from .waiting import behind_service, behind_url, waits

__all__ = ["CODES", "cause_of", "with_workload_causes"]

# The findings that say that an application does not work.
CODES = (
    "workload.down",
    "workload.node_at_fault",
    "workload.needed_down",
    "workload.required_down",
    "workload.url_failed",
)
_OF_JOBS = ("workload.job_failed", "workload.required_down")
_OF_SILENCE = ("node.not_ready", "host.unreachable", "node.object_missing", "kubelet.down")
_OF_A_NODE = (
    *("node.storage_driver_missing", "kubelet.pods_stuck", "runtime.down", "node.takes_no_pods"),
    *("node.essential_pod_down", "node.not_ready"),
)
_OF_ANY_POD = ("node.pods_killed", "host.volume_unmounted", "host.volume_on_wrong_disk", "host.disk_full")
_OF_CONTROLLERS = ("controllers.down", "controllers.lease_stale")
_OF_THE_NETWORK = ("pod_to_pod", "service", "dns")


def with_workload_causes(findings: tuple[Finding, ...], cluster: Cluster) -> tuple[Finding, ...]:
    """Give its cause to each finding about a workload, and to each about a URL or a webhook that a workload serves."""
    of_workloads = tuple(_followed(finding, findings, cluster) for finding in findings)
    return tuple(_with_backend(finding, of_workloads, cluster) for finding in of_workloads)


def _followed(finding: Finding, findings: Sequence[Finding], cluster: Cluster) -> Finding:
    if finding.cause:
        return finding
    if finding.code in CODES and (account := accounts(cluster).get(finding.object)):
        return finding.following(cause_of(account, findings, cluster))
    if finding.code in _OF_JOBS and finding.object in job_accounts(cluster):
        return finding.following(_of_servers(finding.object, findings, cluster))
    return finding


def _with_backend(finding: Finding, findings: Sequence[Finding], cluster: Cluster) -> Finding:
    """Put the failure of a URL or of webhooks below the finding about the workload behind their Service."""
    causes: list[Finding | None] = []
    if finding.code == "workload.url_failed":
        urls = (url for url in cluster.urls if finding.object == f"url/{urlsplit(url).netloc}")
        causes = [_about(server, findings) for url in urls for server in behind_url(url, cluster)]
    elif finding.code == "apiserver.webhook_unavailable":
        causes = [_crashing_backend(service, findings, cluster) for service in _dead_webhooks(cluster)]
    cause = causes[0] if causes and all(causes) and not finding.cause else None
    return finding.following(cause) if cause else finding


def _dead_webhooks(cluster: Cluster) -> list[str]:
    """Return the Service of each webhook that rejects requests for want of a ready pod."""
    master = reporting_master(cluster)
    webhooks = master.rbac.webhooks if master is not None and master.rbac is not None else ()
    return [webhook.service for webhook in webhooks if webhook.closed and webhook.ready is False]


def _crashing_backend(service: str, findings: Sequence[Finding], cluster: Cluster) -> Finding | None:
    """Return the finding about a workload behind the Service that fails by itself. A webhook may block any other."""
    servers = (server for server in behind_service(service, cluster) if server.error.ending or server.lacks_image)
    crashing = (_about(server, findings) for server in servers)
    return next((finding for finding in crashing if finding and not finding.cause), None)


def cause_of(account: Account, findings: Sequence[Finding], cluster: Cluster) -> Finding | None:
    """Return the most direct finding that explains the account, or None.

    A failure that is older than the outage only follows from a finding that names its pod, keeps it from starting, or
    is about the server that it waits for.
    """
    others = [finding for finding in findings if finding.code not in CODES]
    if certain := next(_certain(account, others, cluster), None):
        return certain
    if cause := _of_servers(account.workload.object, findings, cluster):
        return cause
    is_unexplained_stop = account.standstill == "critical" and not account.own_fault
    if account.is_unrelated and not is_unexplained_stop:
        return None
    return next(_likely(account, others, cluster), None)


def _of_servers(name: str, findings: Sequence[Finding], cluster: Cluster) -> Finding | None:
    """Return the finding about the nearest server that the workload or Job with this object waits for, or None."""
    for server in waits(cluster).get(name, ()):
        others = [finding for finding in findings if finding.code not in CODES]
        if cause := _about(server, findings) or next(_certain(server, others, cluster), None):
            return cause
    return None


def _about(account: Account, findings: Sequence[Finding]) -> Finding | None:
    """Return the finding that says that the account's workload does not run, or None."""
    own = (finding for finding in findings if finding.object == account.workload.object)
    return next((finding for finding in own if finding.code in CODES), None)


def _certain(account: Account, findings: Sequence[Finding], cluster: Cluster) -> Iterator[Finding]:
    workload, pod = account.workload, account.pod
    names = {workload.object, *(unready.name for unready in workload.pods)}
    yield from (finding for finding in findings if not names.isdisjoint(finding.explains))
    yield from (finding for finding in findings if finding.code.startswith("addon.") and finding.about == workload.name)
    for node in (node for node in workload.unready_on if node in silent_nodes(cluster)):
        yield from (finding for finding in findings if finding.object == f"node/{node}")
        yield from _on(node, _OF_SILENCE, findings, cluster)
    if pod is not None and not pod.node:  # its volume is on that node
        yield from _on(account.faulty_node, _OF_SILENCE, findings, cluster)
    if pod is not None and pod.node and not any(c.running_since or c.waits.endswith("BackOff") for c in pod.containers):
        yield from _on(pod.node, _OF_A_NODE, findings, cluster)
    if webhook := webhook_in(account.error.text):
        yield from (f for f in findings if f.code.startswith("apiserver.webhook") and webhook in f.summary)
        if any(dead.name == webhook for dead in unanswered(cluster)):
            yield from (finding for finding in findings if finding.code == "apiserver.webhook_unavailable")
    if pod is None or not (pod.node or account.error.text):
        yield from (finding for finding in findings if finding.code in _OF_CONTROLLERS)


def _likely(account: Account, findings: Sequence[Finding], cluster: Cluster) -> Iterator[Finding]:
    """Yield the findings that can cause an error of this kind, and then those that break what every pod needs."""
    node, text = account.pod.node if account.pod else "", account.error.text
    host = host_of(node, cluster)
    for cause in causes_of_pods_error(read_error(text)):
        code, __, where = cause.partition("@")
        yield from (f for f in findings if f.code == code and (where or (host and f.host == host.name)))
    yield from _on(node, (*_OF_ANY_POD, *_OF_A_NODE), findings, cluster)
    critical = [finding for finding in findings if finding.severity == "critical"]
    if not account.error.is_logged:  # an application that logs its error has been started
        yield from _on(node, NO_POD_STARTS, critical, cluster)
    is_of_network = search(text, "connection_fails", "application_lacks_server")
    needs = ("pod_address", "volumes", *(_OF_THE_NETWORK if is_of_network or not text else ()))
    needs += () if account.error.is_logged else ("start_pod",)
    for finding in critical:
        is_here = not node or (host is not None and finding.host == host.name)
        broken = (*BREAKS.get(finding.code, ()), f"{shown_by(finding)}@here")
        if any(need in broken or (is_here and f"{need}@here" in broken) for need in needs):
            yield finding
    if not node or account.outage.startswith("the loss of "):  # its place, or what it needs, is on a lost node
        for lost in silent_nodes(cluster):
            yield from _on(lost, _OF_SILENCE, critical, cluster)


def _on(node: str, codes: Sequence[str], findings: Sequence[Finding], cluster: Cluster) -> Iterator[Finding]:
    """Yield the findings of the Node's host that have these codes, in their order."""
    if host := host_of(node, cluster):
        yield from (
            finding for code in codes for finding in findings if (finding.code, finding.host) == (code, host.name)
        )
