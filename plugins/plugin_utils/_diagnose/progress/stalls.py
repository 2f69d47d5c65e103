"""The table from a failed test to the part that should have acted, and to what must be shown to work first. Pure."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from ipaddress import ip_network
from typing import NamedTuple

from ..._inspect.addons.addon_facts import AddonFacts, dig
from ..._inspect.experiments.experiments import NO_ENDPOINT, Attempt
from ...model import Cluster, Finding, Node
from ..addons.faults import lacks_pod_range
from ..addons.suspects import reader
from ..common.failure_rules import search
from ..edits.components import RUNTIME
from ..experiments.narrowing import made
from ..scheduling.closed_nodes import pending_pods
from ..views.leases import STALE, heartbeats, names_of, unelected
from ..views.pace import late_programs
from ..views.rbac import reporting_master
from ..views.working_apiservers import is_serving, serving
from ..workloads.answers import answers_of, failed_requests
from ..workloads.pod_needs import has_network_pods
from ..workloads.pods import obstacles, pods_of, unexplained
from ..workloads.roles import DNS, NETWORK, role_of, workload_of
from ..workloads.workloads import addons_in, listing
from .bottlenecks import bottlenecks

__all__ = ["NETWORK_POD", "STALLS", "Stall", "Suspect", "stall_of"]

NETWORK_POD = "the pod of the network plugin"
_API, _MANAGER, _SCHEDULER = "kube-apiserver", "kube-controller-manager", "kube-scheduler"
_SETTLED = 120  # seconds after which a kubelet or a server is no longer starting
_RECONNECTED = 90  # seconds after the start of an API server by which its clients watch again
_NODE_PREFIXES = {4: 24, 6: 64}  # the default length of a node's range, by IP version


class Suspect(NamedTuple):
    """A part that should have acted."""

    host: str
    # A component, NETWORK_POD, or NAMESPACE/POD.
    name: str


@dataclass(frozen=True)
class Stall:
    """One test that a part can fail by making no progress."""

    # The findings that can say that the test has failed.
    codes: tuple[str, ...]
    # What fails, as a clause.
    failure: str
    # The parts that should have acted, in the order of their restarts. None unless the finding shows this failure,
    # and the part is past its start.
    suspects: Callable[[Finding, Node, Cluster], list[Suspect]]
    # Each of these must be shown to work.
    needs: tuple[Callable[[Node, Cluster], bool], ...]
    # Whether the test passes. That its finding is gone is not enough: a restart hides most findings for a while.
    passes: Callable[[Node, Cluster], bool]
    # How long that may take after the restart: a controller takes its lease, and a kubelet reports.
    seconds: int = 90


def stall_of(finding: Finding, node: Node, cluster: Cluster) -> tuple[str, list[Suspect]] | None:
    """Return the name of the test and the parts to restart, if the finding shows that these make no progress."""
    if finding.cause or finding.severity != "critical":
        return None
    for name, stall in STALLS.items():
        suspects = stall.suspects(finding, node, cluster) if finding.code in stall.codes else []
        if suspects and all(need(node, cluster) for need in stall.needs) and _are_not_slow(suspects, cluster):
            return name, suspects
    return None


def _are_not_slow(suspects: list[Suspect], cluster: Cluster) -> bool:
    """Tell whether a measurement has shown that the components wait for no resource. Pods are not measured."""
    hosts = {suspect.host for suspect in suspects if suspect.name != NETWORK_POD and "/" not in suspect.name}
    nodes = map(cluster.node, hosts)
    return all(node.waits is not None and not node.waits.unread and not any(bottlenecks(node)) for node in nodes)


# What must work.


def _api_works(node: Node, cluster: Cluster) -> bool:
    """Tell whether the API servers have served for a while, and store the renewals of leases."""
    beats, servers = heartbeats(cluster), [master.apiserver for master in serving(cluster)]
    if beats is None or not servers or not any(pulse.fresh for pulse in beats.pulses.values()):
        return False
    return all(api is not None and api.started and api.now - api.started > _RECONNECTED for api in servers)


def _etcd_works(node: Node, cluster: Cluster) -> bool:
    members = [host.etcd for host in cluster.etcd_hosts if host.reachable]
    return bool(members) and all(member is not None and member.linearizable for member in members)


def _kubelet_reaches_api(node: Node, cluster: Cluster) -> bool:
    """Tell whether the kubelet is past its start, and a new connection with its credential gets an answer."""
    kubelet = node.kubelet
    if kubelet is None or not kubelet.healthy or (kubelet.active_for or 0) < _SETTLED:
        return False
    return kubelet.needs.pods.is_listed and not any(server.how for server in kubelet.unreached)


def _runtime_answers(node: Node, cluster: Cluster) -> bool:
    return node.runtime is not None and bool(node.runtime.answers)


def _pods_reach_each_other(node: Node, cluster: Cluster) -> bool:
    return all(request.function == "dns" for request in failed_requests(cluster))


# Who should have acted.


def _leader(component: str, cluster: Cluster) -> list[Suspect]:
    """Return the instance of a controller that has been in charge for a minute."""
    if component in unelected(cluster):
        return _instances(component, cluster)
    beats = heartbeats(cluster)
    pulse = beats.component(component) if beats else None
    if pulse is None or not pulse.fresh or pulse.lease.acquired is None or pulse.lease.renewed is None:
        return []
    if (pulse.lease.renewed - pulse.lease.acquired).total_seconds() <= STALE:
        return []
    holder = pulse.lease.holder.partition("_")[0]
    return [found for found in _instances(component, cluster) if holder in names_of(cluster.node(found.host))]


def _instances(component: str, cluster: Cluster) -> list[Suspect]:
    """Return the instances of a controller that have run for a minute, and have logged no refusal in that time."""
    found = []
    for master in cluster.masters:
        facts = master.controllers
        controller = facts.controller(component) if facts else None
        if facts is None or controller is None or not controller.started or facts.now - controller.started <= STALE:
            continue
        if controller.refusal_at is None or facts.now - controller.refusal_at.timestamp() > STALE:
            found.append(Suspect(master.name, component))
    return found


def _ignored_pods(cluster: Cluster) -> bool:
    return any(not pod.reason for pod in pending_pods(cluster))


def _unscheduled_canaries(cluster: Cluster) -> list[str]:
    return sorted(host for host, canary in cluster.pod_canaries.items() if search(canary.not_started, "not_scheduled"))


def _scheduler(finding: Finding, node: Node, cluster: Cluster) -> list[Suspect]:
    if finding.code == "node.pods_pending":
        is_shown = finding.about == _SCHEDULER
    else:  # one node stands for all
        is_shown = _unscheduled_canaries(cluster)[:1] == [node.name]
    return _leader(_SCHEDULER, cluster) if is_shown else []


def _manager_of_deployments(finding: Finding, node: Node, cluster: Cluster) -> list[Suspect]:
    is_shown = search(cluster.canary_messages.get(node.name, ""), "not_processed")
    return _leader(_MANAGER, cluster) if is_shown else []


def _manager_of_garbage(finding: Finding, node: Node, cluster: Cluster) -> list[Suspect]:
    """A collector that cannot list some kind waits for that kind, and a new one would, too."""
    controllers = (c for master in cluster.masters if master.controllers for c in master.controllers.controllers)
    return [] if any(controller.collector_line for controller in controllers) else _leader(_MANAGER, cluster)


def _manager_of_endpoints(finding: Finding, node: Node, cluster: Cluster) -> list[Suspect]:
    """The EndpointSlices of DNS have a pod that is gone, or none although the Service selects ready pods."""
    failing = _failing_dns_endpoints(finding, cluster)
    is_empty = any(attempt.result == NO_ENDPOINT for attempt in failing) and _selects_ready_dns_pods(cluster)
    is_shown = is_empty or any(_is_gone(attempt, cluster) for attempt in failing)
    return _leader(_MANAGER, cluster) if is_shown else []


def _failing_dns_endpoints(finding: Finding, cluster: Cluster) -> list[Attempt]:
    if finding.code == "node.pod_network_broken" and finding.about != "dns":
        return []
    return [attempt for tried in made(cluster, "endpoints") if tried.split.dns_name for attempt in tried.failing]


def _is_gone(attempt: Attempt, cluster: Cluster) -> bool:
    """Tell whether the API lacks the pod of this endpoint. Only the pods of control plane nodes are listed."""
    space, __, pod = attempt.program.partition("/")
    facts = cluster.node(attempt.host).controllers if attempt.host and space == "kube-system" else None
    if facts is None or not facts.pods:
        return False
    return pod not in facts.pods


def _selects_ready_dns_pods(cluster: Cluster) -> bool:
    """Tell whether all pods of DNS are ready, and each Service that pods ask has a selector that matches them."""
    master = reader(cluster)
    if master is None or master.addons is None:
        return False
    for addon in addons_in(master.addons):
        ready, wanted = addon.counts
        if addon.role is not DNS or not ready or ready < wanted:
            continue
        labels = dig(addon.whole, "spec", "template", "metadata", "labels") or {}
        specs = (service["spec"] for service in master.addons.objects.get(listing(addon.space, "services"), ()))
        selectors = [spec.get("selector") for spec in specs if spec.get("clusterIP") in cluster.services.dns]
        if selectors and all(selector and selector.items() <= labels.items() for selector in selectors):
            return True
    return False


def _manager_of_ranges(finding: Finding, node: Node, cluster: Cluster) -> list[Suspect]:
    """The manager must be told to allocate ranges, and have one for each Node."""
    master, beats = reader(cluster), heartbeats(cluster)
    facts = master.addons if master is not None else None
    if facts is None or beats is None or not facts.allocates_ranges or not lacks_pod_range(finding, cluster):
        return []
    try:
        ranges = min(_count_ranges(network, facts) for network in facts.pod_network.split(","))
    except ValueError:
        return []
    return [] if len(beats.names) > ranges else _leader(_MANAGER, cluster)


def _count_ranges(cidr: str, facts: AddonFacts) -> int:
    """Return how many Nodes can get a range of this network. Raises ValueError if a flag of the manager is invalid."""
    network = ip_network(cidr.strip(), strict=False)
    given = facts.node_prefixes.get(f"ipv{network.version}") or facts.node_prefixes.get("")
    bits = int(given or _NODE_PREFIXES[network.version]) - network.prefixlen
    return 1 << bits if 0 <= bits <= network.max_prefixlen else 0


def _candidate(finding: Finding, node: Node, cluster: Cluster) -> list[Suspect]:
    return _instances(finding.quoted[0], cluster)[:1]


def _silent_kubelet(finding: Finding, node: Node, cluster: Cluster) -> list[Suspect]:
    beats = heartbeats(cluster)
    pulse = beats.node(node) if beats else None
    return [Suspect(node.name, "kubelet")] if pulse is not None and not pulse.fresh else []


def _runtime_then_kubelet(node: Node) -> list[Suspect]:
    """Return the runtime, if its containers outlive its restart, and the kubelet."""
    keeps_containers = node.runtime is not None and node.runtime.keeps_containers
    names = (RUNTIME, "kubelet") if keeps_containers else ("kubelet",)
    return [Suspect(node.name, name) for name in names]


def _unready_runtime(finding: Finding, node: Node, cluster: Cluster) -> list[Suspect]:
    said = " ".join(finding.quoted[:1])
    has_network_file = node.kubelet is not None and bool(node.kubelet.needs.network)
    is_shown = search(said, "no_progress") or (has_network_file and search(said, "network_not_ready"))
    return _runtime_then_kubelet(node) if is_shown else []


def _starter_of_pods(finding: Finding, node: Node, cluster: Cluster) -> list[Suspect]:
    if node.kubelet is None:
        return []
    canary = cluster.pod_canaries.get(node.name)
    if unexplained(node) or (canary and search(canary.not_started, "not_taken_up")):
        return [Suspect(node.name, "kubelet")]
    errors = [obstacle.said for obstacle in obstacles(node, cluster) if obstacle.stops_all]
    # A network plugin that times out waits for something of its own.
    if errors and all(search(said, "no_progress") and "network" not in said for said in errors):
        return _runtime_then_kubelet(node)
    return []


def _hanging_apiserver(finding: Finding, node: Node, cluster: Cluster) -> list[Suspect]:
    hangs = _API in late_programs(node) and (node.paces or {}).get(_API) in ("stopped", "idle")
    return [Suspect(node.name, _API)] if hangs else []


def _stopped_etcd(finding: Finding, node: Node, cluster: Cluster) -> list[Suspect]:
    """An idle member may only wait for its peers."""
    return [Suspect(node.name, "etcd")] if (node.paces or {}).get("etcd") == "stopped" else []


def _dns_pods(finding: Finding, node: Node, cluster: Cluster) -> list[Suspect]:
    failing = _failing_dns_endpoints(finding, cluster)
    pods = {Suspect(attempt.host, attempt.program) for attempt in failing if "/" in attempt.program}
    return sorted(pod for pod in pods if pod.host and role_of(pod.name.rsplit("-", 2)[0]) == DNS)


def _network_pod(finding: Finding, node: Node, cluster: Cluster) -> list[Suspect]:
    is_shown = finding.about == "pod_to_pod" and has_network_pods(cluster)
    return [Suspect(node.name, NETWORK_POD)] if is_shown else []


# Whether the test passes.


def _schedules(node: Node, cluster: Cluster) -> bool:
    master = reporting_master(cluster)
    if master is None or master.rbac is None or master.rbac.source != "api" or master.rbac.unread.get("pending"):
        return False
    return not _ignored_pods(cluster) and node.name not in _unscheduled_canaries(cluster)


def _have_leaders(node: Node, cluster: Cluster) -> bool:
    beats = heartbeats(cluster)
    pulses = [beats.component(name) if beats else None for name in {_MANAGER, _SCHEDULER} - unelected(cluster)]
    return all(pulse is not None and pulse.fresh for pulse in pulses)


def _collects(node: Node, cluster: Cluster) -> bool:
    return node.name in cluster.pod_canaries and cluster.pod_canaries[node.name].garbage == "collected"


def _is_ready(node: Node, cluster: Cluster) -> bool:
    beats = heartbeats(cluster)
    return beats is not None and any(map(beats.is_healthy, names_of(node)))


def _starts_pods(node: Node, cluster: Cluster) -> bool:
    if (canary := cluster.pod_canaries.get(node.name)) and not canary.untried:
        return not canary.not_started
    if node.kubelet is None or not pods_of(node).is_listed:
        return False
    pods = pods_of(node)
    overdue = [pod for pod in pods.waiting if pod.age > STALE]
    if any(pod.status in ("Pending", "Unknown") for pod in overdue):
        return False
    # A pod that is still being created lacks something of its own, if one that is no older has started.
    ages = [pod.age for pod in overdue if pod.status == "ContainerCreating"]
    return not ages or (pods.newest is not None and pods.newest <= max(ages))


def _runs_network_pod(node: Node, cluster: Cluster) -> bool:
    if node.kubelet is None or not pods_of(node).is_listed:
        return False
    return not any(role_of(workload_of(pod)) is NETWORK for pod in pods_of(node).waiting)


def _answers(health_test: str) -> Callable[[Node, Cluster], bool]:
    def passes(node: Node, cluster: Cluster) -> bool:
        proofs = (answers.proof for host in cluster.asked for answers in answers_of(cluster, host))
        states = {proof.state for proof in proofs if proof.health_test == health_test}
        requests = (request for asked in cluster.asked.values() for request in asked.questions)
        is_erratic = any(request.was_missed for request in requests if request.function == health_test)
        return "works" in states and "fails" not in states and not is_erratic

    return passes


_OF_KUBELET = (_api_works, _kubelet_reaches_api)
STALLS = {
    "scheduling": Stall(
        ("node.pods_pending", "node.canary_failed"), "pods are not scheduled", _scheduler, (_api_works,), _schedules
    ),
    "deployments": Stall(
        ("apiserver.canary_failed",),
        "a Deployment is not processed",
        _manager_of_deployments,
        (_api_works,),
        lambda node, cluster: cluster.canaries.get(node.name) == "ok",
    ),
    "garbage": Stall(
        ("controllers.garbage_not_collected",),
        "garbage is not collected",
        _manager_of_garbage,
        (_api_works,),
        _collects,
    ),
    # Before "dns", which would replace a pod that is gone.
    "endpoints": Stall(
        ("node.pod_network_broken", "network.endpoint_fails"),
        "the EndpointSlices of DNS are not updated",
        _manager_of_endpoints,
        (_api_works,),
        _answers("dns"),
    ),
    "pod_range": Stall(
        ("addon.network_broken",),
        "the node gets no range for its pods",
        _manager_of_ranges,
        (_api_works,),
        _runs_network_pod,
        seconds=390,  # the pod of the network plugin may be in its longest back-off
    ),
    "election": Stall(
        ("controllers.lease_stale",), "a controller has no leader", _candidate, (_api_works,), _have_leaders
    ),
    "heartbeat": Stall(("node.not_ready",), "the node does not report", _silent_kubelet, _OF_KUBELET, _is_ready),
    "readiness": Stall(("node.not_ready",), "the node is not Ready", _unready_runtime, _OF_KUBELET, _is_ready),
    "pods": Stall(
        ("kubelet.pods_stuck", "node.canary_failed"),
        "pods do not start",
        _starter_of_pods,
        (*_OF_KUBELET, _runtime_answers),
        _starts_pods,
    ),
    "api": Stall(
        ("apiserver.not_ready",), "the API server does not answer", _hanging_apiserver, (_etcd_works,), is_serving
    ),
    "etcd": Stall(
        ("etcd.member_unreachable",),
        "etcd does not answer",
        _stopped_etcd,
        (),
        lambda node, cluster: node.etcd is not None and bool(node.etcd.linearizable),
    ),
    "dns": Stall(
        ("node.pod_network_broken", "network.endpoint_fails"),
        "names are not resolved",
        _dns_pods,
        (_api_works, _pods_reach_each_other),
        _answers("dns"),
    ),
    "pod_network": Stall(
        ("node.pod_network_broken",), "pods do not reach each other", _network_pod, _OF_KUBELET, _answers("pod_to_pod")
    ),
}
