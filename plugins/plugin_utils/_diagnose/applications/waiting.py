"""Which workload waits for which other one that does not run. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from urllib.parse import urlsplit

from ..._inspect.applications.applications import NAMED_SERVICES, Service
from ...model import Cluster, once
from ..common.failure_rules import search
from ..workloads.roles import DNS, NETWORK, PROXY, role_of
from .accounts import Account, accounts
from .job_failures import job_accounts
from .wording import title_of

__all__ = ["Wait", "behind_service", "behind_url", "dated", "lacks", "signs", "waits"]

_SIGNS = 3  # servers that a finding names
_HOST = r"[a-z0-9][a-z0-9.-]{0,252}"
_WORD = re.compile(rf"(?<![\w.-]){_HOST}(?![\w-])")
# A word that the line itself calls a server: by a port behind it, by its form, or by the words before it.
_SERVER = re.compile(
    rf"(?<![\w.-])({_HOST})(?=:\d{{2,5}}\b)|(?<![\w.-])(\d{{1,3}}(?:\.\d{{1,3}}){{3}})\b"
    rf"|\[([0-9a-f:]{{2,39}})\]:\d|(?:://(?:blanked@)?|\bhost=|\blookup |\b(?:at|on|host|name) [\"'])({_HOST})"
)
_NO_SERVER = re.compile(r"blanked|.*\.(?:go|java|js|py|rb|ts|php)")  # also a place in the source, with its line


@dataclass(frozen=True)
class Wait:
    """A server that a workload lacks."""

    # The account of the server's workload; None for a Service behind which no workload is known.
    server: Account | None
    # How that is known, as a clause.
    sign: str
    # False if only the settings of the waiting pod name the server.
    is_in_error: bool = True


@once
def waits(cluster: Cluster) -> dict[str, tuple[Account, ...]]:
    """Map the object of each workload or Job that waits to the workload that it waits for, and to those behind that.

    Of workloads that wait for each other, one has no entry, so every chain has an end.
    """
    open_waits = {name: [wait for wait in lacks(cluster, name) if wait.server] for name in _clients(cluster)}
    chains: dict[str, tuple[Account, ...]] = {name: () for name, own in open_waits.items() if not own}
    while left := [name for name in open_waits if name not in chains]:
        known = len(chains)
        for name in left:
            servers = (wait.server for wait in open_waits[name] if wait.server)
            if server := next((server for server in servers if server.workload.object in chains), None):
                chains[name] = (server, *chains[server.workload.object])
        if len(chains) == known:
            chains[_first_of_cycle(left[0], open_waits, cluster)] = ()
    return {name: chain for name, chain in chains.items() if chain}


@once
def _clients(cluster: Cluster) -> dict[str, Account]:
    """Return the accounts of all that may wait. A Job or a CronJob is never a server."""
    return job_accounts(cluster) | accounts(cluster)


def _first_of_cycle(name: str, open_waits: dict[str, list[Wait]], cluster: Cluster) -> str:
    """Return the workload at which to cut the cycle that this one leads to: the least certain wait, then the oldest."""
    way: list[str] = []
    while name not in way:
        way.append(name)
        name = next(wait.server.workload.object for wait in open_waits[name] if wait.server)
    cycle = way[way.index(name) :]
    return min(cycle, key=lambda member: (open_waits[member][0].is_in_error, accounts(cluster)[member].since, member))


def dated(account: Account, cluster: Cluster) -> Account:
    """Give a workload the outage of what it waits for, if that is a later one than its own.

    Most clients crash a few times after a boot. If the next cut comes within minutes, their starts look like one loop.
    """
    for server in reversed(waits(cluster).get(account.workload.object, ())):
        if account.outage and server.outage not in ("", account.outage) and server.since > account.since:
            return replace(account, outage=server.outage, since=server.since)
    return account


@once
def lacks(cluster: Cluster, name: str) -> tuple[Wait, ...]:
    """Return the servers that the workload or Job with this object lacks, the most certain first."""
    if (account := _clients(cluster).get(name)) is None:
        return ()
    found = _of_program(account, cluster) if _has_run(account) else _of_kubernetes(account, cluster)
    return tuple({wait.sign: wait for wait in found if wait.server is not account}.values())


def signs(cluster: Cluster, name: str) -> list[str]:
    """Return a line of evidence for each of the first servers that the workload or Job with this object lacks."""
    return [f"{name.partition('/')[2]}: {wait.sign}" for wait in lacks(cluster, name)[:_SIGNS]]


def _has_run(account: Account) -> bool:
    """Tell whether the pod's program runs or has crashed. Otherwise its log is from before the outage."""
    containers = account.pod.containers if account.pod else ()
    return bool(account.error.ending) or any(container.running_since for container in containers)


def _of_kubernetes(account: Account, cluster: Cluster) -> Iterator[Wait]:
    """Yield the servers without which a pod is not created or started: a webhook, a registry, or that of a volume."""
    text = account.error.text
    if _lacks_server(text):
        yield from _among(_servers_in(text), text, account, cluster)
    claim = cluster.applications.claims.get(account.unbound_claim) if cluster.applications else None
    if claim is not None and claim.uid:  # a provisioner names the volume by that UID, and so the pod that makes it
        for server in _servers(cluster).values():
            if claim.uid in server.workload.name:
                yield Wait(server, f"{title_of(server.workload)} is to make its volume, and does not run")


def _of_program(account: Account, cluster: Cluster) -> Iterator[Wait]:
    """Yield the servers that the program's last lines name. If these name none, yield those of its settings."""
    error = account.error
    if not _lacks_server(error.text) and search(error.text, "data_damaged", "names_a_fault"):
        return  # it fails for a reason of its own, whatever else it has missed before
    logged = (error.text if error.is_logged else "", *reversed(_logged(account, cluster)))
    lines = list(filter(_lacks_server, dict.fromkeys(logged)))
    named = [wait for line in lines for wait in _among(_servers_in(line) or _words_in(line), line, account, cluster)]
    yield from named
    if not named and not any(map(_servers_in, lines)) and (lines or _gives_no_reason(account)):
        yield from _in_settings(account, cluster)


def behind_service(name: str, cluster: Cluster) -> list[Account]:
    """Return the workloads for want of which the Service NAMESPACE/NAME has no ready pod."""
    service = _services(cluster).get(name)
    if service is None or service.has_ready_pod:
        return []
    servers = _servers(cluster)
    behind = [servers[workload] for workload in service.workloads if workload in servers]
    return [server for server in behind if service.has_ready_pod is False or not server.workload.ready]


def behind_url(url: str, cluster: Cluster) -> list[Account]:
    """Return the workloads that are down behind the Service with the URL's address or node port."""
    parts = urlsplit(url)
    services = _services(cluster).values()
    meant = (service for service in services if parts.hostname in service.addresses or parts.port in service.node_ports)
    return [server for service in meant for server in behind_service(service.name, cluster)]


@once
def _services(cluster: Cluster) -> dict[str, Service]:
    return {service.name: service for service in (cluster.applications.services if cluster.applications else ())}


@once
def _servers(cluster: Cluster) -> dict[str, Account]:
    """Return the accounts without those of the essential add-ons, whose own findings explain what fails with them."""
    every = accounts(cluster).items()
    return {name: account for name, account in every if role_of(account.workload.name) not in (DNS, PROXY, NETWORK)}


def _logged(account: Account, cluster: Cluster) -> list[str]:
    """Return the last lines of the pod's containers that are not ready."""
    if account.pod is None:
        return []
    failing = (container for container in account.pod.containers if not container.is_ready)
    return [line for container in failing for line in _lines_of(account, container.name, cluster)]


def _lines_of(account: Account, name: str, cluster: Cluster) -> list[str]:
    pod, facts = account.pod, cluster.applications
    runs = facts.nodes.get(pod.node) if facts and pod else None
    return [line.text for line in runs.words.get(f"{pod.uid}/{name}", ())] if runs and pod else []


def _lacks_server(line: str) -> bool:
    return bool(search(line, "connection_fails", "application_lacks_server", "application_waits", "webhook_fails"))


def _gives_no_reason(account: Account) -> bool:
    """Tell whether the pod runs or crashes without saying why."""
    error = account.error
    return not error.text or error.is_ordinary or bool(search(error.text, "only_a_symptom"))


def _servers_in(line: str) -> list[str]:
    """Return the names and addresses that the line calls servers."""
    hosts = ("".join(groups).rstrip(".") for groups in _SERVER.findall(line))
    return [host for host in hosts if not _NO_SERVER.fullmatch(host)]


def _words_in(line: str) -> list[str]:
    """Return the words that have the form of a host name."""
    return [word.rstrip(".") for word in _WORD.findall(line)]


def _among(hosts: Iterable[str], line: str, account: Account, cluster: Cluster) -> Iterator[Wait]:
    """Yield the servers that are down among these names and addresses of the line."""
    space = account.workload.name.partition("/")[0]
    is_unresolved = bool(search(line, "name_not_resolved"))
    for host in hosts:
        names = list(_objects_named(host, space))
        service = _service_at(host, [name for pod, name in names if not pod], cluster)
        if service is None:
            yield from _without_service(host, names, cluster)
        elif service.is_headless or not is_unresolved:  # the name of any other Service resolves without a pod
            yield from _of_service(service, "its error names", cluster)


def _objects_named(host: str, space: str) -> Iterator[tuple[str, str]]:
    """Yield each meaning that a host name may have in this namespace, as a pod or "", and NAMESPACE/SERVICE."""
    labels = host.split(".")
    is_whole = "svc" in labels[2:]
    labels = labels[: labels.index("svc", 2)] if is_whole else labels
    if len(labels) == 1:
        yield "", f"{space}/{labels[0]}"
    elif len(labels) == 2:
        yield "", f"{labels[1]}/{labels[0]}"
        if not is_whole:
            yield labels[0], f"{space}/{labels[1]}"
    elif len(labels) == 3:
        yield labels[0], f"{labels[2]}/{labels[1]}"


def _service_at(host: str, names: Iterable[str], cluster: Cluster) -> Service | None:
    services = _services(cluster)
    by_name = (services[name] for name in names if name in services)
    return next(by_name, None) or next((service for service in services.values() if host in service.addresses), None)


def _without_service(host: str, names: list[tuple[str, str]], cluster: Cluster) -> Iterator[Wait]:
    """Yield the workloads with an unready pod of this name or address, or with this name and no ready pod."""
    pods = {f"{name.partition('/')[0]}/{pod}" if pod else name for pod, name in names}
    for server in _servers(cluster).values():
        workload = server.workload
        pod = next((pod for pod in workload.pods if pod.name in pods or pod.address == host), None)
        if pod is not None:
            yield Wait(server, f"its error names the pod {pod.name} of {title_of(workload)}, which is not ready")
        elif not workload.ready and ("", workload.name) in names:
            yield Wait(server, f"its error names {title_of(workload)}, which does not run either")


def _of_service(service: Service, words: str, cluster: Cluster) -> Iterator[Wait]:
    sign = f"{words} the Service {service.name}"
    servers = behind_service(service.name, cluster)
    for server in servers:
        yield Wait(server, f"{sign}, for which {title_of(server.workload)} has no ready pod")
    if service.has_ready_pod is False and not service.workloads:
        yield Wait(None, f"{sign}, which has no ready pod")


def _in_settings(account: Account, cluster: Cluster) -> Iterator[Wait]:
    """Yield the servers that are down among those that the pod's variables, arguments and mounted files name."""
    services = _services(cluster)
    for name in _lines_of(account, NAMED_SERVICES, cluster):
        if name in services:
            found = _of_service(services[name], "its settings name", cluster)
            yield from (replace(wait, is_in_error=False) for wait in found)
