"""Which failures a slow program explains. Slowness only counts if something fails by it. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace

from ...model import Cluster, Finding, Node
from ..addons.faults import lacks_pod_range
from ..common.failure_rules import search
from ..edits.components import COMPONENTS_OF, RUNTIME, failed_component
from ..edits.failure import failure_of
from ..views.leases import heartbeats
from ..views.pace import daemon_of, late_programs
from .bottlenecks import Bottleneck, bottlenecks

__all__ = ["TOO_SLOW", "hosts_to_measure", "lost_leases", "programs_of", "with_slow_causes"]

TOO_SLOW = "host.too_slow"
_ETCD, _API, _MANAGER, _SCHEDULER = "etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"
_OF_THE_API = (_ETCD, _API)
_OF_A_NODE = (RUNTIME, "kubelet")
_LATELY = 180  # seconds
# The code of a finding -> the programs whose slowness can cause it. The kubelet and the runtime are those of the
# finding's node, and the others those of any node.
_WAITS_FOR = {
    **dict.fromkeys(("etcd.member_unreachable", "etcd.disk_slow", "etcd.leader_unstable"), (_ETCD,)),
    **dict.fromkeys(
        ("apiserver.down", "apiserver.not_ready", "apiserver.crash_loop_backoff", "apiserver.cache_outdated"),
        _OF_THE_API,
    ),
    **dict.fromkeys(
        (
            *("controllers.down", "controllers.crash_loop_backoff", "controllers.lease_stale"),
            *("controllers.restarting", "controllers.leader_unstable"),
        ),
        (*_OF_THE_API, _MANAGER, _SCHEDULER),
    ),
    **dict.fromkeys(("apiserver.canary_failed", "controllers.garbage_not_collected"), (*_OF_THE_API, _MANAGER)),
    **dict.fromkeys(("node.not_ready", "node.cache_outdated", "kubelet.pods_stuck"), (*_OF_THE_API, *_OF_A_NODE)),
    "node.pods_pending": (*_OF_THE_API, _SCHEDULER),
    "node.canary_failed": (*_OF_THE_API, _SCHEDULER, *_OF_A_NODE),
    "node.pod_network_broken": _OF_THE_API,
    "network.endpoint_fails": _OF_THE_API,
    "addon.network_broken": (*_OF_THE_API, _MANAGER),
    "addon.proxy_outdated": _OF_THE_API,
    "kubelet.down": _OF_A_NODE,
    "runtime.down": (RUNTIME,),
}
# These quote an error of the kubelet, if there is one. Slowness only explains some errors.
_QUOTING = ("node.not_ready", "kubelet.pods_stuck")
# The code of a finding about one instance -> the programs of which no other node's instance can cause it.
_ONLY_ITS_OWN = {
    **dict.fromkeys(("etcd.member_unreachable", "etcd.disk_slow"), (_ETCD,)),
    **dict.fromkeys(
        ("apiserver.down", "apiserver.not_ready", "apiserver.crash_loop_backoff", "apiserver.cache_outdated"), (_API,)
    ),
    **dict.fromkeys(
        ("controllers.down", "controllers.crash_loop_backoff", "controllers.restarting"), (_MANAGER, _SCHEDULER)
    ),
}
# These are about the past, and so no reason to measure.
_OF_THE_PAST = ("etcd.disk_slow", "etcd.leader_unstable", "controllers.leader_unstable")


def programs_of(node: Node) -> tuple[str, ...]:
    """Return the processes to measure on the node. Each comes before those that depend on it."""
    of_plane = (_ETCD, _API, _MANAGER, _SCHEDULER) if node.is_master or node.etcd is not None else ()
    return (*of_plane, *filter(None, [daemon_of(node)]), "kubelet")


def lost_leases(node: Node) -> list[str]:
    """Return the controllers that have just lost their lease, although their API server kept running."""
    facts, api = node.controllers, node.apiserver
    if facts is None or api is None or not api.started:
        return []
    restarted = (controller for controller in facts.controllers if facts.now - controller.started < _LATELY)
    return [c.name for c in restarted if c.lost_line and api.started < c.started - _LATELY]


def hosts_to_measure(findings: Collection[Finding], cluster: Cluster) -> list[Node]:
    """Return the nodes whose slowness would explain a failure that has no other cause, the control plane first."""
    symptoms = [finding for finding in findings if finding.code not in _OF_THE_PAST]
    wanted = {host for finding in symptoms for host, __ in _suspects(finding, cluster)}
    wanted |= {host for host, __ in _suspects_without_finding(cluster)}
    nodes = {node.name: node for node in (*cluster.control_plane, *cluster.hosts)}
    return [node for name, node in nodes.items() if name in wanted and node.reachable and not node.distribution]


def with_slow_causes(findings: tuple[Finding, ...], cluster: Cluster) -> tuple[Finding, ...]:
    """Make slowness the cause of the linked findings that it explains. Drop it where it explains nothing."""
    slow = {(node.name, found.program) for node in cluster.hosts for found in _reported(node, findings)}
    explaining = {host for host, __ in slow.intersection(_suspects_without_finding(cluster))}
    linked = []
    for finding in findings:
        slow_suspects = (suspect for suspect in _suspects(finding, cluster) if suspect in slow)
        host = next((host for host, program in slow_suspects if _explains(host, program, finding, cluster)), "")
        linked.append(replace(finding, cause=f"{TOO_SLOW}@{host}") if host else finding)
        if host and finding.code not in _OF_THE_PAST:
            explaining.add(host)
    idle = {finding.id for finding in findings if finding.code == TOO_SLOW and finding.host not in explaining}
    kept = (finding for finding in linked if finding.id not in idle)
    return tuple(finding.following(None) if finding.cause in idle else finding for finding in kept)


def _reported(node: Node, findings: Collection[Finding]) -> list[Bottleneck]:
    found = list(bottlenecks(node))
    return found if found and any((f.code, f.host) == (TOO_SLOW, node.name) for f in findings) else []


def _suspects(finding: Finding, cluster: Cluster) -> Iterator[tuple[str, str]]:
    """Yield host and name of each program whose slowness would explain the finding."""
    programs = _WAITS_FOR.get(finding.code, ())
    node = next((node for node in cluster.hosts if node.name == finding.host), None) if programs else None
    if node is None or finding.cause or _has_own_reason(finding, node, cluster):
        return
    for program in programs:
        if program in _OF_A_NODE:
            yield node.name, daemon_of(node) if program == RUNTIME else program
        else:
            yield from ((host.name, program) for host in cluster.control_plane)


def _explains(host: str, program: str, finding: Finding, cluster: Cluster) -> bool:
    """Tell whether the facts leave room for this slow program as the cause of the finding."""
    node = cluster.node(finding.host)
    if host != node.name and program in _ONLY_ITS_OWN.get(finding.code, ()):
        return False
    if finding.code == "node.not_ready" and program in _OF_THE_API and _is_silent_alone(node, cluster):
        return False
    return not any(_was_stopped(component, node, cluster) for component in COMPONENTS_OF.get(finding.code, ()))


def _was_stopped(component: str, node: Node, cluster: Cluster) -> bool:
    """Tell whether a signal has stopped the component's process, or nothing tries to start the component."""
    failed = failed_component(cluster, node, component)
    program = daemon_of(node) if component == RUNTIME else component
    return (failed is not None and failed.is_stopped) or (node.paces or {}).get(program) == "stopped"


def _is_silent_alone(node: Node, cluster: Cluster) -> bool:
    """Tell whether the node has renewed no lease for minutes, while the API stores the leases of all other nodes."""
    beats = heartbeats(cluster)
    own = beats.node(node) if beats else None
    if beats is None or own is None or own.age is None or own.age <= _LATELY:
        return False
    others = [beats.node(other) for other in cluster.nodes if other.reachable and other.name != node.name]
    return bool(others) and all(pulse is not None and pulse.fresh for pulse in others)


def _has_own_reason(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Tell whether the finding names an error that is no timeout, or its component exits for a reason of its own."""
    if finding.code == "addon.network_broken":
        return not lacks_pod_range(finding, cluster)
    if finding.code in _QUOTING and finding.quoted:
        return not search(finding.quoted[0], "no_progress", "network_not_ready")
    failures = (failure_of(cluster, node, name) for name in COMPONENTS_OF.get(finding.code, ()))
    return any(failure is not None and failure.is_own for failure in failures)


def _suspects_without_finding(cluster: Cluster) -> Iterator[tuple[str, str]]:
    """Yield the same for failures that no check reports: an answer that came too late, and a lease that was lost."""
    for node in cluster.hosts:
        late, lost = late_programs(node), lost_leases(node)
        yield from ((node.name, program) for program in (*late, *lost))
        if lost or _API in late:
            yield from ((host.name, program) for host in cluster.control_plane for program in _OF_THE_API)
