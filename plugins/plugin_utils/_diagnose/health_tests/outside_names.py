"""Decide whether the cluster's DNS gets answers from its forwarders. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from ..._inspect.health_tests.further import Forwarder
from ...model import Cluster
from ..common.grouping import grouped
from ..common.health_tests import Proof

__all__ = ["OUTSIDE", "Zone", "name_proofs", "zones_on"]

OUTSIDE = "outside_names"
_GOOD = ("answered", "NXDOMAIN")
_SILENT = {"timeout": "does not answer", "refused": "refuses connections", "unreachable": "cannot be reached"}


class Zone(NamedTuple):
    """What the forwarders of one zone prove for one pod. CoreDNS needs only one of them."""

    proof: Proof
    evidence: tuple[str, ...] = ()


def zones_on(cluster: Cluster, host: str) -> list[Zone]:
    """Judge each zone that a pod of DNS on this host forwards."""
    results = cluster.asked[host].further.forwarders if host in cluster.asked else ()
    return [_judged(cluster, host, same) for same in grouped(((f.pod, f.zone), f) for f in results).values()]


def name_proofs(cluster: Cluster) -> Iterator[Proof]:
    """Yield what the forwarders prove."""
    return (zone.proof for host in cluster.asked for zone in zones_on(cluster, host))


def _judged(cluster: Cluster, host: str, servers: list[Forwarder]) -> Zone:
    names = "names outside the cluster" if servers[0].zone == "." else f"names in {servers[0].zone}"
    if good := [each for each in servers if each.for_pod in _GOOD]:
        return Zone(Proof(OUTSIDE, host, "works", f"the forwarder {good[0].address} answered"))
    of_cluster = {address for n in cluster.hosts if n.kubelet is not None for __, address in n.kubelet.addresses}
    if all(each.is_of_node and each.for_node in _SILENT and each.address not in of_cluster for each in servers):
        why = f"the resolver {servers[0].address} does not answer the nodes either; the site may be offline"
        return Zone(Proof(OUTSIDE, "", "not_tested", why))
    # A resolver that only knows the names of its site has an error for the root zone.
    if erring := [each for each in servers if each.for_pod not in _SILENT and each.for_node not in _GOOD]:
        why = f"the forwarder {erring[0].address} answers {erring[0].for_pod} for the zone {erring[0].zone}"
        return Zone(Proof(OUTSIDE, "", "not_tested", f"{why}, but may know other names"))
    why = f"CoreDNS on {host} cannot resolve {names}: its forwarder {_fails(servers[0])}"
    return Zone(Proof(OUTSIDE, host, "fails", why), tuple(f"{each.pod}: {_compared(each, host)}" for each in servers))


def _fails(server: Forwarder) -> str:
    return f"{server.address} {_SILENT.get(server.for_pod, f'answers {server.for_pod}')}"


def _compared(server: Forwarder, host: str) -> str:
    if server.for_node in _GOOD:
        return f"{_fails(server)}, but answers {host} itself: check masquerading, policies and the server's access list"
    if server.is_of_node:
        return f"{_fails(server)}, also from {host}"
    return f"{_fails(server)}, also from {host}, which has other servers: the Corefile or the pod may be out of date"
