"""Find the Service that has taken the address of a server of the cluster, whose clients kube-proxy then diverts."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator
from dataclasses import dataclass

from ..._inspect.addons.addon_facts import ApiObject, dig
from ..._inspect.network.traces import Connection
from ..._inspect.packets.netfilter import Chain
from ...model import Cluster, Finding, once
from ..addons.suspects import SERVICES, reader
from ..common.object_edits import Field, ObjectEdit
from ..network.failed import doubted_connections
from ..network.hops import Hop
from ..packets.filtering import shown
from ..packets.kernel_hops import world_of
from ..workloads.workloads import Cause, edited, listing

__all__ = ["TAKEN", "Taken", "diverted", "releasing_edits", "taken_hop"]

TAKEN = "network.address_taken"
_OF_NODES = {"apiserver": "the API server", "etcd": "etcd", "kubelet": "a kubelet"}
_SERVERS = {**_OF_NODES, "service": "the API server", "dns": "the cluster's DNS"}
# The comment of kube-proxy's rule for an address that is not the Service's own.
_COMMENT = re.compile(r'"([a-z0-9-]+/[a-z0-9-]+)\S* (?:external|loadbalancer) IP"')
_IPVS = "kube-ipvs0"


@dataclass(frozen=True)
class Taken:
    """A connection whose address belongs to a Service, too."""

    connection: Connection
    # The node that reports: the one that has read the Services.
    host: str
    says: str
    # None if only kube-proxy's rule is left, because kube-proxy cannot learn that the Service has changed.
    cause: Cause | None
    # The chain and the index of that rule on the client's node, if it is one of iptables and was read.
    rule: tuple[Chain, int] | None

    @property
    def bypass(self) -> list[str]:
        """Return the words that insert a rule with which the node's own connections skip those of kube-proxy."""
        each, tool = self.connection, self.rule[0].tool if self.rule else ""
        words = f"{tool} -w -t nat -I OUTPUT -d {each.address} -p tcp --dport {each.port} -j RETURN"
        return words.split() if tool and each.server == "apiserver" else []


@once
def diverted(cluster: Cluster) -> dict[Connection, Taken]:
    """Map each failed connection that kube-proxy sends to the pods of a Service to what is known about that."""
    master = reader(cluster)
    services = master.addons.objects.get(SERVICES) if master is not None and master.addons is not None else None
    if master is None or services is None:
        return {}
    # The usual Service has neither an external address nor a port on the nodes.
    exposed = [each for each in services if each["spec"].get("externalIPs") or each["spec"].get("type") != "ClusterIP"]
    found = (_taken(cluster, master.name, exposed, each) for each in doubted_connections(cluster) if each.address)
    return {each.connection: each for each in found if each is not None}


def taken_hop(cluster: Cluster, connection: Connection) -> Hop | None:
    """Return the hop at which kube-proxy diverts the connection, or None."""
    if (taken := diverted(cluster).get(connection)) is None:
        return None
    origin = f"on {connection.host}: {shown(*taken.rule)}" if taken.rule else ""
    if taken.cause is not None:
        command, advice = taken.cause.edit.command, "take the address off that Service"
    else:
        command, advice = shlex.join(taken.bypass), f"let kube-proxy on {connection.host} reach the API server"
    return Hop("NAT", taken.host, "fails", taken.says, TAKEN, origin, command=command, advice=advice)


def releasing_edits(finding: Finding, cluster: Cluster) -> list[ObjectEdit]:
    """Return the edits that take the addresses off their Services."""
    return [each.cause.edit for each in diverted(cluster).values() if each.cause and each.cause.edit.fields]


def _taken(cluster: Cluster, host: str, services: list[ApiObject], connection: Connection) -> Taken | None:
    if connection.server not in _SERVERS:
        return None
    kernel = world_of(cluster).kernels.get(connection.host)
    rule = next(_rules_for(kernel.chains, connection), None) if kernel else None
    # In the mode IPVS, each node holds the address itself, with all its ports.
    held = kernel.own.addresses if kernel else ()
    is_held = any((each.device, each.address) == (_IPVS, connection.address) for each in held)
    what = f"port {connection.port} of {connection.address}, where clients expect {_SERVERS[connection.server]}"
    for service in (each for each in services if not _leads_to_apiservers(each)):
        if claim := _claim(cluster, service, connection, is_held):
            about = service["metadata"]
            says = f"the Service {about['namespace']}/{about['name']} has taken {what}, with its {claim[0]}"
            path = f"{listing(about['namespace'], 'services')}/{about['name']}"
            return Taken(connection, host, says, edited(says, path, service, *claim[1]), rule)
    name = "".join(_COMMENT.findall(rule[0].rules[rule[1]].text)) if rule else ""
    if name and not any(_claim(cluster, each, connection, is_held) for each in services):
        return Taken(connection, host, f"kube-proxy still gives {what}, to the Service {name}", None, rule)
    return None


def _leads_to_apiservers(service: ApiObject) -> bool:
    """Tell whether the Service may be the load balancer of the API itself."""
    selector = dig(service, "spec", "selector")
    return not selector or "kube-apiserver" in selector.values()


def _claim(
    cluster: Cluster, service: ApiObject, connection: Connection, is_held: bool
) -> tuple[str, list[Field]] | None:
    """Return the field by which the Service gets the connection, and the change that ends this, if one is known."""
    spec, address = service["spec"], connection.address
    ports = [
        (at, each) for at, each in enumerate(spec.get("ports") or ()) if each["protocol"].lower() == connection.protocol
    ]
    if is_held or any(each["port"] == connection.port for __, each in ports):
        if address in (old := spec.get("externalIPs") or []):
            # One edit takes off all such addresses: a Service may have those of several masters.
            taken = {each.address for each in doubted_connections(cluster) if is_held or each.port == connection.port}
            return "externalIPs", [Field("/spec/externalIPs", old, [each for each in old if each not in taken] or None)]
        if any(each.get("ip") == address for each in dig(service, "status", "loadBalancer", "ingress") or ()):
            return "load balancer's address", []  # its controller would assign the address again
    for at, each in ports if connection.to_host and connection.server in _OF_NODES else ():
        if each.get("nodePort") == connection.port:  # without one, the API server assigns another
            return "nodePort", [Field(f"/spec/ports/{at}/nodePort", connection.port, None)]
    return None


def _rules_for(chains: tuple[Chain, ...], connection: Connection) -> Iterator[tuple[Chain, int]]:
    """Yield the NAT rules with which kube-proxy gives the connection's address and port to a Service."""
    for chain in (each for each in chains if (each.table, each.name) == ("nat", "KUBE-SERVICES")):
        for at, rule in enumerate(chain.rules):
            is_for_it = f"-d {connection.address}/" in rule.text and f"--dport {connection.port} " in rule.text
            yield from [(chain, at)] if is_for_it and _COMMENT.search(rule.text) else []
