"""The Services, nodes, running pods and network policies that pod_reads.sh lists."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..lists import Listed, read_lists, why_unread
from .questions import CANARY, Services

__all__ = ["POLICIES", "Listing", "Place", "RunningPod", "parse", "paths"]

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
)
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

    @property
    def all_pods(self) -> tuple[RunningPod, ...]:
        """Return the canary, if there is one, and the other pods."""
        return (self.canary, *self.pods) if self.canary else self.pods


@dataclass(frozen=True)
class Listing:
    """One answer of pod_reads.sh."""

    services: Services
    # By inventory name; only the nodes whose pods could be read.
    places: dict[str, Place] = field(default_factory=dict)
    policies: tuple[dict[str, Any], ...] = ()
    policies_unread: str = ""


def paths(nodes: Iterable[str], *, with_policies: bool) -> list[str]:
    """Return the API paths for the Node objects with these names, in the order that `parse` expects."""
    found = ["/api/v1/namespaces/default/services/kubernetes", "/api/v1/namespaces/kube-system/services"]
    for name in nodes:
        found.append(f"/api/v1/nodes/{name}?includeObject=Object&resourceVersion=0")
        found.append(f"/api/v1/pods?resourceVersion=0&fieldSelector=spec.nodeName%3D{name}")
    return [*found, *(f"/apis/{each}?includeObject=Object" for each in POLICIES if with_policies)]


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
    policies = [each for each in rest[2 * len(canaries) :] if each.code != 404]
    return Listing(
        Services("".join(_addresses(_rows(api))), _addresses(dns), ""),
        places,
        tuple(row["object"] for each in policies for row in _rows(each)),
        why_unread(policies),
    )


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
    )


def _pod(row: dict[str, Any], of_node: list[str]) -> RunningPod:
    name, ready, *__, address = row["cells"][:6]
    own = address if _ADDRESS.fullmatch(address) and address not in of_node else ""
    workload = row.get("generateName", name)
    return RunningPod(f"{row['namespace']}/{name}", row["uid"], own, ready, workload, row.get("labels", {}))
