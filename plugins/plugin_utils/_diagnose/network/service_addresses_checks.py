"""The check of the addresses at which customers reach the Services of the type LoadBalancer."""

from __future__ import annotations

from collections.abc import Iterator
from urllib.parse import urlsplit

from ..._inspect.applications.applications import LoadBalancer
from ...model import Cluster, Node, Severity
from ..applications.silence import why_stale
from ..applications.waiting import behind_service
from ..common.advice import Advice
from ..common.checklist import CouldNotTell, Found, NotApplicable, Ok, Verdict, check
from ..common.enumerations import briefly
from ..views.leases import lease_reporter
from .service_addresses import causes_of_silence, silent_addresses, why_untested

__all__: list[str] = []

_NEW = 60  # seconds in which a new Service gets its address and its pods
_PROVISIONING = 600  # seconds in which a cloud makes a load balancer


@check(
    "workload.load_balancer_down",
    headline="a LoadBalancer Service cannot be reached",
    on="masters",
    layer="controllers",
    needs=(),
    at_boot="cured",
    reported_by=lease_reporter,
    runbooks=("an-application-does-not-start",),
    advice=Advice(
        "look at the Service's events, the labels of the nodes, and the log of your load balancer",
        "kubectl -n {space} describe service {service}",
    ),
    why_manual="only you know which nodes and addresses your load balancer may use",
)
def _down(__: Node, cluster: Cluster) -> Iterator[Verdict]:
    """Nobody answers for the [address of a LoadBalancer Service](applications.md#loadbalancer-services), or the Service
    has no address or no ready pod. A warning if nothing shows that it is meant to work.

    Repair: reported only. A recovery waits for a minute after its last repair.
    """
    facts = cluster.applications
    if facts is None or facts.unread or cluster.asks_next_boot or why_stale(cluster):
        yield NotApplicable("the workloads were not read")
        return
    if facts.load_balancers_unread:
        yield CouldNotTell(f"the Services could not be read: {facts.load_balancers_unread}")
        return
    balancers = [one for one in facts.load_balancers if one.created < cluster.now.timestamp() - _NEW]
    found = list(filter(None, (_failure(balancer, cluster) for balancer in balancers)))
    yield from found
    if untested := [pair for balancer in balancers for pair in _untested(balancer, cluster)]:
        names = briefly(list(dict.fromkeys(name for name, __ in untested)))
        yield CouldNotTell(f"the address of {names} is not tested: {untested[0][1]}; a required URL would test it")
    elif not found:
        yield Ok() if balancers else NotApplicable("no Service has the type LoadBalancer")


def _failure(balancer: LoadBalancer, cluster: Cluster) -> Found | None:
    title = f"the LoadBalancer Service {balancer.name}"
    if not balancer.addresses:
        # Without any load balancer, such a Service stays pending for good, and is used through its NodePorts.
        others = cluster.applications.load_balancers if cluster.applications else ()
        is_overdue = balancer.created < cluster.now.timestamp() - _PROVISIONING
        has_failed = bool(balancer.events) or (is_overdue and any(other.addresses for other in others))
        is_needed = has_failed and balancer.ready_on != ()
        causes = [f"{event.reason}: {event.message}" for event in balancer.events]
        return _found("critical" if is_needed else "warning", balancer, f"{title} has no address", causes)
    if balancer.ready_on == ():
        if behind_service(balancer.name, cluster):  # that workload is reported
            return None
        return _found("warning", balancer, f"{title} selects no ready pod", [])
    silent = [address for address in silent_addresses(balancer, cluster) if not _serves_url(address, cluster)]
    if not silent:
        return None
    hosts = [host for host, answer in balancer.answers[silent[0]].items() if answer == "silent"]
    # The address of a Service without an endpoint is rightly silent, and the endpoints of this one may be unknown.
    is_cut_off = len(silent) == len(balancer.addresses) and balancer.ready_on is not None
    return _found(
        "critical" if is_cut_off else "warning",
        balancer,
        f"nobody answers for {briefly(silent)}, the address of {title}",
        list(causes_of_silence(balancer, cluster)),
        f"no neighbour has answered {briefly(hosts)}, and no node has the address",
    )


def _found(severity: Severity, balancer: LoadBalancer, what: str, causes: list[str], proof: str = "") -> Found:
    space, __, name = balancer.name.partition("/")
    return Found(
        severity,
        f"{what}: {causes[0]}" if causes else what,
        tuple(f"{balancer.name}: {line}" for line in (proof, *causes[1:]) if line),
        about=balancer.name,
        object=balancer.object,
        reason=causes[0] if causes else "",
        fault=causes[0] if causes else "",
        values={"space": (space,), "service": (name,)},
    )


def _untested(balancer: LoadBalancer, cluster: Cluster) -> Iterator[tuple[str, str]]:
    """Yield the Service's name with the reason, for each address about which nothing is known."""
    for address in balancer.addresses if balancer.ready_on != () else ():
        if not _serves_url(address, cluster) and (why := why_untested(balancer, address, cluster)):
            yield balancer.name, why


def _serves_url(address: str, cluster: Cluster) -> bool:
    """Tell whether a required URL with this address answers."""
    return any(urlsplit(url).hostname == address for url, error in cluster.urls.items() if not error)
