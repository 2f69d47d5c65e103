"""Read the last lines of the pods that a critical finding is about, and of workloads and Jobs with a warning."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterable
from dataclasses import replace

from ..._diagnose.applications.accounts import accounts
from ..._diagnose.applications.silence import host_of
from ..._inspect.applications import pod_runs
from ..._inspect.applications.applications import Applications, Pod
from ..._run.store import RunStore
from ...model import Cluster, Finding
from ..inspection import in_parallel
from .read import Reader
from .sections import ask_sections

__all__ = ["public_names", "started_pods", "unread_pods", "with_logs"]

_MOST_NAMES = 2000
# These findings quote a line even as warnings, if the workload has ever worked.
_QUOTING = ("workload.down", "workload.job_failed")


def public_names(cluster: Cluster) -> str:
    """Return the names that a node may leave in an application's text, because the report has them anyway."""
    workloads = cluster.applications.workloads if cluster.applications else ()
    pods = [pod for workload in workloads for pod in workload.pods]
    qualified = [*(workload.name for workload in workloads), *(pod.name for pod in pods), *_idle_services(cluster)]
    names = dict.fromkeys(part for name in qualified for part in name.split("/"))
    return " ".join(list(names)[:_MOST_NAMES])


def _idle_services(cluster: Cluster) -> list[str]:
    """Return NAMESPACE/NAME of the Services that a pod may be waiting for."""
    services = cluster.applications.services if cluster.applications else ()
    return [service.name for service in services if not service.has_ready_pod][:_MOST_NAMES]


def started_pods(facts: Applications) -> list[Pod]:
    """Return the pods that may have a log, and whose nodes have answered."""
    pods = facts.pods
    answered = {node for node, runs in facts.nodes.items() if not runs.unread}
    return [pod for pod in pods if pod.node in answered and any(c.running_since or c.ending for c in pod.containers)]


def unread_pods(cluster: Cluster, findings: Collection[Finding]) -> list[Pod]:
    """Return the pods whose logs are still to be read. Only its log tells whether a pod fails with a rejected token."""
    facts = cluster.applications or Applications()
    critical = [finding for finding in findings if finding.severity == "critical"]
    named = {name for finding in critical for name in (finding.object, *finding.explains)}
    private = {name for name, account in accounts(cluster).items() if account.has_never_worked}
    named |= {finding.object for finding in findings if finding.code in _QUOTING} - private
    named |= {pod.name for workload in facts.workloads if workload.object in named for pod in workload.pods}
    named |= {pod.name for job in facts.jobs if job.object in named for pod in job.pods}
    rejected = set(cluster.stored_tokens.rejected)
    wanted = (pod for pod in started_pods(facts) if pod.name in named or rejected.intersection(pod.secrets))
    return [pod for pod in wanted if _log_names(pod)[0] not in facts.nodes[pod.node].words]


def with_logs(work: Reader, store: RunStore, cluster: Cluster, pods: Iterable[Pod]) -> Applications:
    """Return the cluster's applications with the logs of these pods. A log that could not be read has no lines."""
    facts = cluster.applications or Applications()
    by_host: dict[str, list[Pod]] = {}
    for pod in pods:
        if node := host_of(pod.node, cluster):
            by_host.setdefault(node.name, []).append(pod)
    names, services, parent = public_names(cluster), " ".join(_idle_services(cluster)), os.getpid()

    def ask(host: str) -> None:
        if os.getpid() != parent:
            work.after_fork()
        given = {"UIDS": " ".join(pod.uid for pod in by_host[host]), "PUBLIC": names, "SERVICES": services}
        section = ask_sections(work, cluster, host, ["pod_logs"], given)["pod_logs"]
        store.put_note(f"pod-logs-{host}", pod_runs.parse_logs(section))

    in_parallel(list(by_host), ask)
    nodes = dict(facts.nodes)
    for host, asked in by_host.items():
        runs = nodes[asked[0].node]
        empty = {name: () for pod in asked for name in _log_names(pod)}
        nodes[asked[0].node] = replace(runs, words=runs.words | empty | store.note(f"pod-logs-{host}"))
    return replace(facts, nodes=nodes)


def _log_names(pod: Pod) -> list[str]:
    return [f"{pod.uid}/{container.name}" for container in pod.containers]
