"""The first experiments that a failure calls for. A cluster without a failure gets none. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from ipaddress import ip_address
from urllib.parse import urlsplit

from ..._inspect.experiments.experiments import Split
from ...model import Cluster, Finding, Node, once
from ..applications.accounts import Account, accounts
from ..applications.silence import host_of
from ..common.failure_rules import search
from ..controllers.controllers import COMPONENTS
from ..logs.errors import Unknown, Unreachable, read_error
from ..logs.logged_errors import API, error_behind, logged
from ..views.leases import names_of
from ..views.working_apiservers import serving
from .subjects import creation, lease_update, status_update

__all__ = ["askable", "for_lists", "for_services", "for_symptom", "openings"]

_MOST = 6  # experiments to begin with
_BACK_OFF = "controllers.crash_loop_backoff"
_PORTS = {"http": 80, "https": 443}
_NODES = 2  # on which the same symptom is followed


@once
def askable(cluster: Cluster) -> tuple[Node, ...]:
    """Return the masters whose API server has answered at all, the working ones first."""
    answering = (m for m in cluster.masters if m.reachable and m.apiserver is not None and m.apiserver.readyz)
    return tuple(sorted(answering, key=lambda master: master not in serving(cluster)))


def openings(symptoms: Collection[Finding], findings: Collection[Finding], cluster: Cluster) -> tuple[Split, ...]:
    """Return the experiments for these symptoms, and for the failures that no finding shows."""
    if not askable(cluster):
        return ()
    # A leader that keeps losing its lease ends up in back-off, which then explains its other findings.
    symptoms = (*symptoms, *(finding for finding in findings if finding.code == _BACK_OFF and not finding.cause))
    wanted: list[Split] = []
    for code in dict.fromkeys(symptom.code for symptom in symptoms):
        alike = {symptom.place: symptom for symptom in symptoms if symptom.code == code}
        wanted += [split for symptom in list(alike.values())[:_NODES] for split in for_symptom(symptom, cluster)]
    causes = (finding for finding in findings if finding.severity == "critical" and not finding.cause)
    services = for_services(cluster) if all(cause in symptoms for cause in causes) else ()
    # A canary whose creation gets no answer has no result, so it is no symptom.
    canaries = cluster.pod_canaries.values()
    if canaries and all(canary.untried for canary in canaries) and any(canary.name for canary in canaries):
        wanted.append(creation("pods"))
    return tuple(dict.fromkeys((*for_lists(cluster), *services, *wanted)))[:_MOST]


def for_symptom(symptom: Finding, cluster: Cluster) -> Iterator[Split]:
    """Yield the experiments on the path of what the symptom says to fail."""
    if not askable(cluster):
        return
    code, host = symptom.code, symptom.host
    if code in ("controllers.lease_stale", "controllers.down", _BACK_OFF):
        name = next((name for name in COMPONENTS if name in symptom.quoted), COMPONENTS[0])
        yield lease_update("kube-system", name)
    elif code == "node.not_ready":
        node = next((node for node in (*cluster.hosts, *cluster.unseen) if node.name == host), Node(host, ()))
        yield from (lease_update("kube-node-lease", names_of(node)[0]), status_update(names_of(node)[0]))
    elif code == "apiserver.canary_failed":
        yield creation("configmaps")
    elif code == "apiserver.not_ready":
        yield Split("members", "", host)
    elif code == "node.canary_failed":
        canary = cluster.pod_canaries[host]
        is_created = canary.name and not canary.is_rejected
        yield Split("stages", f"kube-system/{canary.name}", host) if is_created else creation("pods")
    elif code in ("kubelet.pods_stuck", "node.essential_pod_down") and (kubelet := cluster.node(host).kubelet):
        yield from (Split("stages", pod.name, host) for pod in kubelet.needs.pods.waiting[:1])
    elif code == "node.pod_network_broken":
        yield from for_services(cluster)
    elif code == "workload.url_failed":
        urls = (url for url in map(urlsplit, cluster.urls) if symptom.object == f"url/{url.netloc}")
        yield from (Split("endpoints", f"{url.hostname}:{url.port or _PORTS[url.scheme]}", host) for url in urls)
    elif account := accounts(cluster).get(symptom.object):
        yield from _for_application(account, cluster)
    if logged_error := error_behind(symptom, cluster):
        yield from _for_server(logged_error.line, logged_error.host, cluster)


def _for_application(account: Account, cluster: Cluster) -> Iterator[Split]:
    """Yield the creation of a missing pod; or the start of a pod that has none yet, and the Service in its error."""
    if (pod := account.pod) is None:
        yield creation("pods", account.workload.object.split("/")[1])
    elif node := host_of(pod.node, cluster) if pod.node else askable(cluster)[0]:
        if not account.error.ending:
            yield Split("stages", pod.name, node.name)
        yield from _for_server(account.error.text, node.name, cluster) if node.reachable else ()


def _for_server(line: str, host: str, cluster: Cluster) -> Iterator[Split]:
    """Yield the experiment on the Service to which the error in this line says that a connection has failed."""
    if isinstance(error := read_error(line), Unreachable):
        address = error.address or error.host
        if _is_service(address, cluster):
            yield Split("endpoints", f"{address}:{error.port}", host)


def _is_service(address: str, cluster: Cluster) -> bool:
    networks = [network for m in cluster.masters if m.apiserver for network in m.apiserver.service_networks]
    try:
        return any(ip_address(address) in network for network in networks)
    except ValueError:
        return ".svc." in f"{address}."


@once
def for_lists(cluster: Cluster) -> tuple[Split, ...]:
    """Return the experiment on the lists of the first API server that logs that it cannot read what it stores."""
    for master in askable(cluster):
        errors = (error for error in logged(cluster, master.name) if error.component == API)
        lines = [error.line for error in errors if isinstance(error.error, Unknown)]
        matches = (search(line, "storage_unread") for line in lines if not search(line, "record_not_reached"))
        if found := [match for match in matches if match]:
            words = {word for match in found for word in re.findall(r"[a-z][\w.-]*", (match["list"] or "").lower())}
            return (Split("kinds", " ".join(sorted(words)), master.name),)
    return ()


@once
def for_services(cluster: Cluster) -> tuple[Split, ...]:
    """Return an experiment for each Service that has failed a pod, if only once. A cut-off pod shows nothing."""
    found: dict[str, Split] = {}
    for host, asked in cluster.asked.items():
        if any(request.function == "pod_to_pod" and request.has_failed for request in asked.questions):
            continue
        for request in asked.questions:
            is_failure = request.was_missed or (request.has_failed and not request.policy)
            if is_failure and request.destination in (cluster.services.api, *cluster.services.dns):
                subject = f"{request.destination}:{request.port}"
                found.setdefault(subject, Split("endpoints", subject, host, pid=request.pid, dns_name=request.name))
    return tuple(found.values())
