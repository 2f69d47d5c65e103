"""Choose the add-ons and nodes that get the follow-up read, and what is read of them. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection
from typing import NamedTuple
from urllib.parse import quote

from ..._inspect.addons.addon_facts import AddonFacts
from ..._inspect.pods.pods import WaitingPod
from ...model import Cluster, Finding, Node, once
from ..apiserver.webhooks import every_hook, unanswered
from ..experiments.narrowing import BLOCKS, blocking_steps
from ..network.failed import doubted_connections
from ..views.leases import heartbeats
from ..views.working_apiservers import serving
from ..workloads.answers import failed_requests
from ..workloads.network_files import is_suspect
from ..workloads.pods import faltering, pods_of
from ..workloads.roles import DNS, role_of, workload_of
from ..workloads.workloads import DAEMONSETS, KUBEADM, PROXY_MAP, Addon, addons_in, listing

__all__ = [
    "SERVICES",
    "Down",
    "detail_paths",
    "down_pods",
    "failed_health_tests",
    "list_paths",
    "nodes_to_ask",
    "pod_paths",
    "providers",
    "reader",
]

SERVICES = "/api/v1/services"
# Pods of one workload, and nodes with a suspect CNI configuration, that are read at once.
_PODS, _NODES = 3, 20
# The most pods of one workload that are listed, and the nodes whose pods stand for those of a larger one.
_LISTED, _SAMPLE = 50, 10
# These findings have a repair that edits an object, whose managers the question names.
_EDITING = ("apiserver.aggregated_api_down", "apiserver.webhook_unavailable", BLOCKS, "addon.proxy_server_unreachable")


class Down(NamedTuple):
    """A pod of an add-on that is not ready."""

    node: Node
    pod: WaitingPod

    @property
    def path(self) -> str:
        """Return the API path of the pod."""
        space, __, name = self.pod.name.partition("/")
        return f"{listing(space, 'pods')}/{name}"


@once
def down_pods(cluster: Cluster) -> dict[str, list[Down]]:
    """Map NAMESPACE/NAME of each add-on to a few of its pods that fail."""
    found: dict[str, list[Down]] = {}
    for node in (each for each in cluster.nodes if each.kubelet is not None):
        for pod in faltering(node):
            if role_of(name := workload_of(pod)) and re.fullmatch(r"[a-z0-9-]+/[a-z0-9.-]+", pod.name):
                found.setdefault(name, []).append(Down(node, pod))
    return {name: pods[:_PODS] for name, pods in found.items()}


@once
def failed_health_tests(cluster: Cluster) -> frozenset[str]:
    """Return the health tests with a failed test request, and pod_address if pods get no sandbox."""
    stuck = {"pod_address" for node in cluster.nodes if node.kubelet is not None and node.kubelet.needs.stuck}
    return frozenset({each.function for each in failed_requests(cluster)} | stuck)


def reader(cluster: Cluster) -> Node | None:
    """Return the control plane node that reads the objects."""
    return next((n for n in serving(cluster) if n.controllers and n.controllers.workloads is not None), None)


def nodes_to_ask(cluster: Cluster, findings: Collection[Finding]) -> dict[str, list[str]]:
    """Map each host that gets the read to the pods whose last words it reads. Empty if nothing fails."""
    master = reader(cluster)
    if master is None or master.controllers is None:
        return {}
    asked: dict[str, list[str]] = {}
    if suspects := [node.name for node in cluster.nodes if is_suspect(node, cluster)]:
        peers = [n.name for n in cluster.nodes if n.kubelet is not None and n.name not in suspects]
        asked = {name: [] for name in (*suspects[:_NODES], *peers[:1])}
    for node, pod in (each for pods in down_pods(cluster).values() for each in pods):
        asked.setdefault(node.name, []).append(pod.name)
    for host in providers(cluster):
        asked.setdefault(host, [])
    is_idle = any(role_of(each.name) and not each.ready for each in master.controllers.workloads or ())
    edits = any(each.code in _EDITING for each in findings)
    has_failures = failed_health_tests(cluster) or doubted_connections(cluster)
    return {master.name: [], **asked} if asked or is_idle or edits or has_failures else {}


@once
def providers(cluster: Cluster) -> dict[str, list[str]]:
    """Map a few hosts to the add-ons of kube-system whose health test fails. Their pods may look ready, or be young."""
    master = reader(cluster)
    asking = list(dict.fromkeys(each.host for each in failed_requests(cluster)))[:_PODS]
    found: dict[str, list[str]] = {}
    for each in (master.controllers.workloads or ()) if master and master.controllers and asking else ():
        name = f"kube-system/{each.name}"
        if (role := role_of(name)) and failed_health_tests(cluster) & set(role.health_tests):
            waiting = [n.name for n in cluster.nodes if n.kubelet and name in map(workload_of, pods_of(n).waiting)]
            for host in dict.fromkeys((*asking, *waiting[:_PODS])):
                found.setdefault(host, []).append(name)
    return found


def list_paths(cluster: Cluster) -> list[str]:
    """Return the lists in which the add-ons are, and the Services if one of them may have taken an address."""
    spaces = sorted({"kube-system", *(name.partition("/")[0] for name in down_pods(cluster))})
    services = [SERVICES] if doubted_connections(cluster) else []
    return [DAEMONSETS, *(listing(space, "deployments") for space in spaces), *services]


def detail_paths(cluster: Cluster, facts: AddonFacts) -> list[str]:
    """Return the paths of what belongs to the listed add-ons that may be at fault."""
    paths = [each.path for pods in down_pods(cluster).values() for each in pods]
    for addon in addons_in(facts):
        paths += [listing(addon.space, "services")] if addon.resource == "deployments" else []
        has_failed = addon.name in down_pods(cluster) or failed_health_tests(cluster) & set(addon.role.health_tests)
        if has_failed or not addon.counts[0]:
            paths += [addon.path, addon.revisions_path, addon.unbound_path, *addon.map_paths]
            paths += [KUBEADM] if addon.role is DNS else []
            paths += pod_paths(cluster, addon)
    return list(dict.fromkeys((*paths, *_edited_paths(cluster))))


def pod_paths(cluster: Cluster, addon: Addon) -> list[str]:
    """Return the lists that show whether an add-on with a failing pod is ready elsewhere."""
    if addon.name not in down_pods(cluster) or not addon.counts[0]:
        return []
    if addon.counts[1] <= _LISTED:
        return [addon.pods_path]
    beats = heartbeats(cluster)
    names = sorted(beats.names) if beats else []
    return [f"{addon.unbound_path}{quote(name, '')}" for name in names[:: len(names) // _SAMPLE + 1]]


def _edited_paths(cluster: Cluster) -> list[str]:
    """Return the objects that other repairs may edit."""
    failing = (*unanswered(cluster), *(hook for hook in every_hook(cluster) if hook.name in blocking_steps(cluster)))
    hooks = dict.fromkeys(f"/apis/admissionregistration.k8s.io/v1/{hook.configuration}" for hook in failing)
    apis = (each for node in cluster.masters if node.rbac is not None for each in node.rbac.aggregated)
    orphans = [f"/apis/apiregistration.k8s.io/v1/apiservices/{each.name}" for each in apis if each.is_orphan]
    return [PROXY_MAP, *hooks, *orphans]
