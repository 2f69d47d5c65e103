"""The Services, workloads and pods that check-reboot has read, and which Service an address leads to. Pure."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from typing import NamedTuple
from urllib.parse import quote, urlsplit

from ..._inspect.addons.addon_facts import ApiObject, dig
from ..._inspect.cold.cold_facts import ColdFacts
from ..._inspect.text.logs import moment
from ...model import Cluster, Node, once
from ..addons.suspects import SERVICES
from ..views.leases import names_of
from ..views.node_names import canonical_address
from ..workloads.workloads import DAEMONSETS, listing

__all__ = ["INGRESSES", "Objects", "Route", "Wait", "is_address", "name_of", "place_of", "pod_spec", "written"]

INGRESSES = "/apis/networking.k8s.io/v1/ingresses"
_NAME = re.compile(r"[a-z0-9]([a-z0-9.-]*[a-z0-9])?")
_OF_SERVICE = re.compile(r"([a-z0-9-]+)\.([a-z0-9-]+)\.svc(\..*)?")


@dataclass(frozen=True)
class Wait:
    """Something that a start needs, and that only the running cluster provides."""

    # webhook | endpoint | registry
    kind: str
    text: str
    evidence: tuple[str, ...]
    # The hosts that run into it if they are down together; empty: any node, even alone.
    hosts: frozenset[str]
    # False if it depends on what cannot be read in advance, such as how long a node stays down.
    is_certain: bool = True
    # Whether the other nodes suffer, too.
    stops_cluster: bool = True
    # When the objects that cause it were last written, in epoch seconds; 0 if that is unknown.
    since: float = 0


class Route(NamedTuple):
    """The way in which an address leads to a Service."""

    service: ApiObject
    # The client's own node must translate the address, so it needs its kube-proxy first.
    is_local: bool


def name_of(whole: ApiObject) -> str:
    """Return NAMESPACE/NAME."""
    return f"{dig(whole, 'metadata', 'namespace')}/{dig(whole, 'metadata', 'name')}"


def pod_spec(whole: ApiObject) -> ApiObject:
    """Return the specification of a pod, or of the pods of a workload."""
    return dict(dig(whole, "spec", "template", "spec") or whole.get("spec") or {})


def written(*objects: ApiObject) -> float:
    """Return when the last of the objects was made or edited, in epoch seconds; 0 if one does not say."""
    times = []
    for about in (whole["metadata"] for whole in objects):
        edits = [entry.get("time") for entry in about.get("managedFields") or () if not entry.get("subresource")]
        is_untold = not edits and about.get("generation", 1) > 1
        times += [moment(str(time)) for time in (None if is_untold else about.get("creationTimestamp"), *edits)]
    return max(time.timestamp() for time in times if time) if all(times) else 0


def place_of(url: str) -> tuple[str, int]:
    """Return the host and the port of a URL or of HOST[:PORT]. The host is empty if it is no name or address."""
    try:
        parts = urlsplit(url if "://" in url else f"//{url}")
        host, port = parts.hostname or "", parts.port or 443
    except ValueError:
        return "", 0
    return (canonical_address(host) if _NAME.fullmatch(host) or is_address(host) else ""), port


def is_address(host: str) -> bool:
    """Tell whether the host is an IP address."""
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return False
    return True


class Objects:
    """Answers questions from what was read, and notes the paths and names that it lacked for them.

    So the read needs no list of its own: it asks all questions, and reads until nothing is lacking.
    """

    def __init__(self, cluster: Cluster, facts: ColdFacts) -> None:
        self.cluster, self._facts = cluster, facts
        self.lacking_paths: dict[str, None] = {}
        self.lacking_names: dict[str, None] = {}
        self.service_at = cache(self._service_at)  # every node asks for the same few addresses

    def listed(self, path: str) -> tuple[ApiObject, ...]:
        """Return the objects at this path."""
        if path not in self._facts.objects:
            self.lacking_paths[path] = None
        return self._facts.objects.get(path, ())

    @property
    def daemonsets(self) -> list[ApiObject]:
        """Return the DaemonSets that have pods."""
        return [workload for workload in self.listed(DAEMONSETS) if dig(workload, "status", "desiredNumberScheduled")]

    def service(self, space: str, name: str) -> ApiObject | None:
        """Return the Service of this name, or None."""
        return next((service for service in self.listed(SERVICES) if name_of(service) == f"{space}/{name}"), None)

    def pods_of(self, service: ApiObject) -> list[ApiObject]:
        """Return the running pods behind the Service."""
        labels = ",".join(f"{key}={value}" for key, value in (dig(service, "spec", "selector") or {}).items())
        if not labels:
            return []
        pods = self.listed(f"{listing(service['metadata']['namespace'], 'pods')}?labelSelector={quote(labels, '')}")
        return [pod for pod in pods if dig(pod, "status", "phase") == "Running"]

    def static_pods(self, node: Node) -> list[ApiObject]:
        """Return the mirror pods of the node's static pods in kube-system."""
        name = node.kubelet.node_name if node.kubelet is not None and node.kubelet.pods else ""
        path = f"{listing('kube-system', 'pods')}?resourceVersion=0&fieldSelector=spec.nodeName%3D{quote(name, '')}"
        return [pod for pod in self.listed(path) if self.owner_of(pod) == "Node"] if name else []

    @staticmethod
    def owner_of(pod: ApiObject) -> str:
        """Return the kind of the pod's owner, which is Node for a static pod."""
        return next((str(owner.get("kind")) for owner in dig(pod, "metadata", "ownerReferences") or ()), "")

    def hosts_of(self, pods: list[ApiObject]) -> frozenset[str]:
        """Return the inventory names of the pods' nodes."""
        names = (str(pod_spec(pod).get("nodeName")) for pod in pods)
        return frozenset(_hosts(self.cluster).get(name, name) for name in names)

    def route_to(self, host: str, port: int) -> Route | None:
        """Return the Service that a node reaches at this name or address, or None if that is outside the cluster."""
        if not host:
            return None
        if (named := _OF_SERVICE.fullmatch(host)) and (service := self.service(named[2], named[1])):
            return Route(service, is_local=True)
        if is_address(host):
            return self.service_at(host, port)
        if service := next(self._behind_ingress(host), None):
            return Route(service, is_local=False)
        if host not in self._facts.addresses:
            self.lacking_names[host] = None
        return self.service_at(self._facts.addresses.get(host, ""), port)

    def _service_at(self, address: str, port: int) -> Route | None:
        """Return the Service that has this address, or this port on the nodes, or None."""
        if not is_address(address := canonical_address(address)):
            return None
        is_loopback = ipaddress.ip_address(address).is_loopback
        is_of_node = is_loopback or address in _node_addresses(self.cluster)
        for service in self.listed(SERVICES):
            spec, outside = service["spec"], dig(service, "status", "loadBalancer", "ingress") or ()
            ports = spec.get("ports") or ()
            if address in (spec.get("clusterIPs") or (spec.get("clusterIP"),)):
                return Route(service, is_local=True)
            if is_of_node and any(p.get("nodePort") == port for p in ports):
                return Route(service, is_loopback)
            if address in (balancer.get("ip") for balancer in outside) and port in (p.get("port") for p in ports):
                return Route(service, is_local=False)
        return None

    def _behind_ingress(self, host: str) -> Iterator[ApiObject]:
        """Yield the Services to which an Ingress passes the requests for this name."""
        for ingress in self.listed(INGRESSES):
            rules = (rule for rule in dig(ingress, "spec", "rules") or () if rule.get("host") == host)
            for path in (path for rule in rules for path in dig(rule, "http", "paths") or ()):
                if service := self.service(ingress["metadata"]["namespace"], dig(path, "backend", "service", "name")):
                    yield service


@once
def _hosts(cluster: Cluster) -> dict[str, str]:
    return {name: node.name for node in (*cluster.unseen, *cluster.nodes) for name in names_of(node)}


@once
def _node_addresses(cluster: Cluster) -> frozenset[str]:
    return frozenset(
        canonical_address(at) for node in cluster.nodes if node.kubelet for __, at in node.kubelet.addresses
    )
