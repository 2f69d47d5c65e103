"""The Services, nodes, running pods and network policies that pod_reads.sh lists, and what the policies refer to."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ..lists import Listed, read_lists, why_unread
from .pod_requests import CANARY, Services

__all__ = ["POLICIES", "Listing", "Place", "RunningPod", "Surroundings", "parse", "paths", "referred", "with_referred"]

POLICIES = (
    "networking.k8s.io/v1/networkpolicies",
    "crd.projectcalico.org/v1/networkpolicies",
    "crd.projectcalico.org/v1/globalnetworkpolicies",
    "cilium.io/v2/ciliumnetworkpolicies",
    "cilium.io/v2/ciliumclusterwidenetworkpolicies",
    "crd.antrea.io/v1beta1/networkpolicies",
    "crd.antrea.io/v1beta1/clusternetworkpolicies",
    "policy.networking.k8s.io/v1alpha1/adminnetworkpolicies",
    "policy.networking.k8s.io/v1alpha1/baselineadminnetworkpolicies",
    "policy.networking.k8s.io/v1alpha2/clusternetworkpolicies",
    # Last, because a pod may serve them, and then they hang while the pod network is down.
    "projectcalico.org/v3/networkpolicies",
    "projectcalico.org/v3/globalnetworkpolicies",
)
_WHOLE = "includeObject=Object"
_NAMESPACES = "/api/v1/namespaces"
_APISERVERS = "/api/v1/namespaces/default/endpoints/kubernetes"
_DNS_PODS = f"/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-dns&{_WHOLE}"
_ADDRESS = re.compile(r"[0-9a-f]*[.:][0-9a-f.:]+")
_DNS = {"kube-dns", "coredns"}


@dataclass(frozen=True)
class RunningPod:
    """A pod whose containers run."""

    # NAMESPACE/NAME
    name: str
    uid: str
    # Empty if the pod uses the network of its node.
    address: str
    # As kubectl shows it: 1/2.
    ready: str = "1/1"
    # The beginning of the name that the pod shares with its replicas.
    workload: str = ""
    labels: dict[str, str] = field(default_factory=dict)

    @property
    def namespace(self) -> str:
        """Return the pod's namespace."""
        return self.name.partition("/")[0]


@dataclass(frozen=True)
class Place:
    """A node and its running pods."""

    # As kubectl shows it: Ready,SchedulingDisabled.
    status: str
    pods: tuple[RunningPod, ...] = ()
    # This run's canary, which is not in `pods`.
    canary: RunningPod | None = None
    # spec.podCIDRs
    ranges: tuple[str, ...] = ()
    # Its first InternalIP; empty if it has none.
    address: str = ""

    @property
    def all_pods(self) -> tuple[RunningPod, ...]:
        """Return the canary, if there is one, and the other pods."""
        return (self.canary, *self.pods) if self.canary else self.pods


@dataclass(frozen=True)
class Surroundings:
    """What the rules of network policies refer to. Whatever is missing here is unknown."""

    # The labels of each namespace.
    namespaces: dict[str, dict[str, str]] = field(default_factory=dict)
    # The address and port of each endpoint of the Service kubernetes. An empty address stands for further ones.
    apiservers: tuple[tuple[str, int], ...] = ()
    dns_pods: tuple[RunningPod, ...] = ()


@dataclass(frozen=True)
class Listing:
    """One answer of pod_reads.sh."""

    services: Services
    # By inventory name; only the nodes whose pods could be read.
    places: dict[str, Place] = field(default_factory=dict)
    policies: tuple[dict[str, Any], ...] = ()
    policies_unread: str = ""
    # Whether the API has the policies of Cilium.
    has_cilium: bool = False
    surroundings: Surroundings = field(default_factory=Surroundings)


def paths(nodes: Iterable[str], *, with_policies: bool) -> list[str]:
    """Return the API paths for the Node objects with these names, in the order that `parse` expects."""
    found = ["/api/v1/namespaces/default/services/kubernetes", "/api/v1/namespaces/kube-system/services"]
    for name in nodes:
        found.append(f"/api/v1/nodes/{name}?{_WHOLE}&resourceVersion=0")
        found.append(_pods_of(name))
    return [*found, *(f"/apis/{each}?{_WHOLE}" for each in POLICIES if with_policies)]


def parse(text: str, canaries: Mapping[str, str]) -> Listing:
    """Parse the lists. `canaries` maps each host that was asked about to the name of its canary pod, or to ""."""
    api, system, *rest = read_lists(text, 2 + 2 * len(canaries) + len(POLICIES))
    if why := why_unread((api, system)):
        return Listing(Services(unread=f"the Services could not be read: {why}"))
    dns = (row for row in _rows(system) if {row["cells"][0], row.get("labels", {}).get("k8s-app")} & _DNS)
    places = {
        host: _place(_rows(node)[0], _rows(pods), canary)
        for (host, canary), node, pods in zip(canaries.items(), rest[::2], rest[1::2], strict=False)
        if _rows(node) and not pods.why
    }
    served = {name: each for name, each in zip(POLICIES, rest[2 * len(canaries) :], strict=False) if each.code != 404}
    # Beside Calico's custom resources, its v3 is usually an aggregated API that only repeats them.
    is_repeated = any(name.startswith("crd.projectcalico.") for name in served)
    policies = [each for name, each in served.items() if not (each.why and is_repeated and "/v3/" in name)]
    return Listing(
        Services("".join(_addresses(_rows(api))), _addresses(dns), ""),
        places,
        tuple(row["object"] for each in policies for row in _rows(each)),
        why_unread(policies),
        any(name.startswith("cilium.io/") for name in served),
    )


def referred(listed: Listing) -> list[str]:
    """Return the API paths of what the listed policies refer to."""
    return [_NAMESPACES, _APISERVERS, _DNS_PODS] if listed.policies else []


def with_referred(listed: Listing, results: list[str], text: str) -> Listing:
    """Add the answer to the paths that `referred` has returned."""
    lists = dict(zip(results, read_lists(text, len(results)), strict=False))

    def of(part: str) -> list[dict[str, Any]]:
        return [row for path, each in lists.items() if part in path for row in _rows(each)]

    known = Surroundings(
        namespaces={row["cells"][0]: row.get("labels", {}) for row in _rows(lists[_NAMESPACES])},
        apiservers=tuple(each for row in of(_APISERVERS) for each in _endpoints(row["cells"][1])),
        dns_pods=tuple(_pod(row, []) for row in of(_DNS_PODS) if row["cells"][2] == "Running"),
    )
    return replace(listed, surroundings=known)


def _pods_of(node: str) -> str:
    return f"/api/v1/pods?resourceVersion=0&fieldSelector=spec.nodeName%3D{node}"


def _name(row: dict[str, Any]) -> str:
    return f"{row['namespace']}/{row['cells'][0]}"


def _endpoints(cell: str) -> list[tuple[str, int]]:
    """Parse a cell such as "10.0.0.1:6443,[fd00::2]:6443 + 2 more..."."""
    found = [(address, int(port)) for address, port in re.findall(r"\[?([0-9a-f.:]+)\]?:(\d+)", cell)]
    return [*found, *(("", port) for __, port in found[:1] if "more" in cell)]


def _rows(listed: Listed) -> list[dict[str, Any]]:
    return [json.loads(line) for line in listed.lines if line.startswith("{")]


def _addresses(services: Iterable[dict[str, Any]]) -> tuple[str, ...]:
    return tuple(row["cells"][2] for row in services if _ADDRESS.fullmatch(row["cells"][2]))


def _place(node: dict[str, Any], rows: list[dict[str, Any]], canary: str) -> Place:
    """Build a Place from rows with the columns of `kubectl get -o wide`. Leave out the canaries of other runs."""
    pods = [_pod(row, node["cells"][5:7]) for row in rows if row["cells"][2] == "Running"]
    return Place(
        status=node["cells"][1],
        pods=tuple(pod for pod in pods if not pod.name.startswith(CANARY)),
        canary=next((pod for pod in pods if pod.name == f"kube-system/{canary}" and pod.address), None),
        ranges=tuple(node.get("podCIDRs", ())),
        address=next((each for each in node["cells"][5:6] if _ADDRESS.fullmatch(each)), ""),
    )


def _pod(row: dict[str, Any], of_node: list[str]) -> RunningPod:
    name, ready, *__, address = row["cells"][:6]
    own = address if _ADDRESS.fullmatch(address) and address not in of_node else ""
    workload = row.get("generateName", name)
    return RunningPod(_name(row), row["uid"], own, ready, workload, row.get("labels", {}))
