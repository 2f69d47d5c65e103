"""What a run waits for after its repairs, and whether the remaining problems can resolve by themselves. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace
from datetime import datetime
from typing import Any

from .._diagnose.applications.following import CODES as OF_WORKLOADS
from .._diagnose.causes import causes_of
from .._diagnose.edits.components import COMPONENTS_OF
from .._diagnose.edits.failure import RUNTIME
from .._diagnose.starting import (
    exits,
    has_just_started,
    has_recurred_since,
    has_stalled,
    is_starting,
    makes_progress,
    repeats,
)
from .._diagnose.views.leases import names_of, unelected
from .._diagnose.views.working_apiservers import serving
from .._diagnose.workloads.addons import awaited, unserved
from .._diagnose.workloads.roles import role_of, workload_of
from .._inspect.apiserver.apiserver import ApiserverFacts
from .._inspect.text.manifests import ManifestUnreadable, component_of, pod_of
from .._repair.clients.api_access import asking_args, peer_url
from .._repair.registry import KINDS
from .._repair.step_report import StepReport
from ..model import Cluster, Diagnosis, Finding, Node, by_key

__all__ = [
    "NO_OBSTACLE",
    "awaits_api",
    "awaits_restore",
    "expected",
    "has_repaired",
    "is_still",
    "is_unproven_yet",
    "may_get_api",
    "others_may_recover",
    "repaired",
    "starts_addon",
    "stuck",
    "stuck_on",
    "to_watch",
    "wait_args",
    "what_is_down",
]

# Critical findings that are no reason to stop waiting: the others may recover without that node, and pods start after a
# repair.
NO_OBSTACLE = ("host.unreachable", "addon.not_ready", "workload.load_balancer_down", *OF_WORKLOADS)
_WATCHED = 10  # nodes besides the control plane
# The findings of a component or a node that is down, with the programs that have to come up.
_PROGRAMS = {
    **COMPONENTS_OF,
    "runtime.down": ("containerd", "dockerd", "crio"),
    "etcd.quorum_lost": ("etcd",),
    "controllers.lease_stale": ("kube-controller-manager", "kube-scheduler"),
    "node.not_ready": ("kubelet",),
}


def expected(findings: Iterable[Finding], cluster: Cluster, done: Iterable[StepReport] = ()) -> tuple[Finding, ...]:
    """Clear `settling` on each finding that has no reason to resolve by itself.

    That is so if its repair failed, or if nothing makes progress. A repair counts as progress until the run has waited
    in vain, or an error has come twice since the last step in `done`. A check cannot tell this from its own symptom.
    """
    has_changed = has_repaired(cluster) and not has_stalled(cluster)
    last = max((step.ended for step in done if step.ended), default=None)

    def may_pass(finding: Finding) -> bool:
        """Return whether the finding may still go away by itself."""
        has_failed = cluster.attempts.get((finding.repair, finding.host)) == "failed"
        has_failed = has_failed or (last is not None and has_recurred_since(finding, cluster, last))
        return not has_failed and (has_changed or makes_progress(finding, cluster))

    return tuple(replace(each, settling=False) if each.settling and not may_pass(each) else each for each in findings)


def is_unproven_yet(diagnosis: Diagnosis, cluster: Cluster) -> bool:
    """Tell whether a vital check lacks its result while the add-ons are on their way, so that waiting can prove it."""
    is_awaited = bool(diagnosis.unproven and unserved(cluster)) and not has_stalled(cluster)
    return is_awaited and any(is_starting(cluster, node) for node in _telling(cluster))


def _telling(cluster: Cluster) -> list[Node]:
    """Return the nodes that were measured, or all if none was. The others have no problem and no waiting add-on."""
    return [node for node in cluster.nodes if node.name in cluster.motions or not cluster.motions]


def is_still(diagnosis: Diagnosis, cluster: Cluster) -> bool:
    """Tell whether the run has waited in vain, or has repaired nothing while no finding and no node is on its way."""
    if has_stalled(cluster):
        return True
    if has_repaired(cluster) or any(each.settling for each in expected(diagnosis.findings, cluster)):
        return False
    return not is_unproven_yet(diagnosis, cluster) and not any(has_just_started(cluster, n) for n in cluster.nodes)


def to_watch(diagnosis: Diagnosis, cluster: Cluster, *, has_waited: bool = False) -> dict[str, list[str]]:
    """Map the hosts that have to be measured to their programs that do not work yet.

    Until the run has waited for a while, nothing is measured unless a problem may pass by itself, and no start of the
    last moments says that it will.
    """
    nodes = {node.name: node for node in cluster.hosts if node.reachable and not node.distribution}
    hopeful = [f for f in diagnosis.findings if f.settling and f.host in nodes and not repeats(f, cluster)]
    hosts = [each.host for each in hopeful if each.severity == "critical"]
    if has_waited or (unserved(cluster) and (hosts or diagnosis.unproven)):
        hosts += [name for name, node in nodes.items() if starts_addon(node)]
        hosts += [each.host for each in diagnosis.unproven if each.host in nodes]
    if not has_waited and all(has_just_started(cluster, nodes[host]) for host in hosts):
        return {}
    central = (node.name for node in cluster.control_plane if node.name in nodes)
    return {
        host: sorted({name for each in hopeful if each.host == host for name in _PROGRAMS.get(each.code, ())})
        for host in (*central, *list(dict.fromkeys(hosts))[:_WATCHED])
    }


def starts_addon(node: Node, besides: Collection[str] = ()) -> bool:
    """Tell whether the pod of an add-on waits on this node. `besides` has add-ons, as NAMESPACE/NAME, to leave out."""
    waiting = map(workload_of, node.kubelet.needs.pods.waiting if node.kubelet is not None else ())
    return any(role_of(name) and name not in besides for name in waiting)


def what_is_down(diagnosis: Diagnosis, cluster: Cluster) -> set[str]:
    """Return the ids of the findings about components and nodes that are down, and the add-ons that wait on a node."""
    nodes = ((node.name, node.kubelet.needs.pods.waiting) for node in cluster.nodes if node.kubelet is not None)
    addons = {f"{name}@{host}" for host, pods in nodes for name in map(workload_of, pods) if role_of(name)}
    return addons | {finding.id for finding in diagnosis.findings if finding.code in _PROGRAMS}


def has_repaired(cluster: Cluster) -> bool:
    """Tell whether this run may have changed something. A failed step may have done part of its work."""
    return any(state != "refused" for state in cluster.attempts.values())


def awaits_api(diagnosis: Diagnosis, cluster: Cluster) -> bool:
    """Tell whether this run's repairs may yet bring back API servers or kubelets, which controller repairs need."""
    if "done" not in cluster.attempts.values() or awaits_restore(diagnosis):
        return False
    masters = (node for node in cluster.masters if node.reachable)
    if all(
        any(exits(cluster, node, name) for name in (RUNTIME, "kubelet", "etcd", "kube-apiserver")) for node in masters
    ):
        return False
    return any(each.settling for each in expected(diagnosis.findings, cluster))


def may_get_api(diagnosis: Diagnosis, cluster: Cluster) -> bool:
    """Tell whether no API server works, but one may come after this run's repairs, at the end of its back-off."""
    if serving(cluster) or awaits_restore(diagnosis):
        return False
    changed = {host for (__, host), state in cluster.attempts.items() if state == "done"}
    critical = {finding.id for finding in diagnosis.critical}
    final = (no for no in diagnosis.refusals if not no.later)
    blocked = {no.host for no in final if any(f"{code}@{no.host}" in critical for code in no.codes)}
    has_candidate = any(node.reachable and node.name not in blocked for node in cluster.masters)
    return has_candidate and any(node.name in changed for node in cluster.control_plane)


def stuck(findings: tuple[Finding, ...], done: Collection[tuple[str, str]] = (), phases: Collection[str] = ()) -> str:
    """Return the id of the first root cause in stuck_on, or ""."""
    return next(iter(stuck_on(findings, done, phases).values()), "")


def stuck_on(
    findings: tuple[Finding, ...], done: Collection[tuple[str, str]] = (), phases: Collection[str] = ()
) -> dict[str, str]:
    """Map each host or object with a critical finding that waiting will not resolve to the id of its root cause.

    Unreachable nodes do not count, nor do findings in `done` (see repaired) or those whose repair is in `phases`, which
    run right after the wait. Nor does a host whose components are starting, unless the open problem stops one of them.
    """
    known = by_key(findings)
    found: dict[str, str] = {}
    stopped, starting = set[str](), set[str]()
    for finding in (finding for finding in findings if finding.severity == "critical"):
        root = (finding, *causes_of(finding, known))[-1]
        is_due = root.repair in KINDS and KINDS[root.repair].phase in phases
        may_pass = root.settling or is_due or root.code in NO_OBSTACLE or (root.host, root.code) in done
        if not may_pass:
            found.setdefault(_subject(finding), root.id)
        if finding.code in _PROGRAMS:
            (starting if may_pass else stopped).add(finding.host)
    return {subject: root for subject, root in found.items() if subject in stopped or subject not in starting}


def _subject(finding: Finding) -> str:
    """Return the host of the finding, or the object or the other node that this host only reports."""
    is_reported = finding.code.startswith(("addon.", "node.")) and bool(finding.about)
    return finding.object or (finding.about if is_reported else finding.host)


def others_may_recover(diagnosis: Diagnosis, cluster: Cluster) -> bool:
    """Tell whether a node without an open problem was repaired or is starting, and can expect an API server."""
    blocked = stuck_on(diagnosis.findings)
    masters = [node for node in cluster.masters if node.reachable]
    has_api = any(node.name not in blocked or (node.apiserver and node.apiserver.serves) for node in masters)
    repaired_hosts = {host for (__, host), state in cluster.attempts.items() if state == "done"}
    starting = {finding.host for finding in diagnosis.findings if finding.settling and _subject(finding) not in blocked}
    return has_api and not awaits_restore(diagnosis) and bool((repaired_hosts | starting) - blocked.keys())


def awaits_restore(diagnosis: Diagnosis) -> bool:
    """Tell whether no API server can become ready until the operator allows a restore of etcd."""
    return any(r.consent and "etcd.quorum_lost" in r.codes for r in diagnosis.refusals)


def repaired(cluster: Cluster, steps: Iterable[StepReport]) -> set[tuple[str, str]]:
    """Return (host, code) of the findings repaired since their node was inspected: not every phase inspects all."""
    seen = {n.name: n.seen_at for n in cluster.hosts}
    return {
        (step.host, code)
        for step in steps
        if step.state == "done" and step.ended and (at := seen.get(step.host)) and at < step.ended
        for code in step.codes
    }


def wait_args(node: Node, nodes: list[Node], now: datetime, blocked: Mapping[str, str] | None = None) -> dict[str, Any]:
    """Return the arguments with which settle.sh on `node` waits for `nodes`. `blocked` is the result of stuck_on."""
    blocked = blocked or {}
    names = _object_names(nodes)
    api = node.apiserver if node.is_master and node.apiserver is not None and node.apiserver.present else None
    encryption = api.encryption if api is not None else None
    rules = encryption.rules if encryption is not None else ()
    cluster = Cluster(tuple(nodes), now)
    urls = {n.name: peer_url(n, cluster) for n in nodes if encryption and n.name != node.name and _serves(n)}
    return {
        "image": _image(api),
        # An encryption configuration that was not sent is assumed to cover Secrets, as nearly all do.
        "covered": list(dict.fromkeys(_plain(name) for rule in rules for name in rule.resources))
        or (["secrets"] if encryption is not None else []),
        "peers": [url for url in urls.values() if url],
        "unasked": [name for name, url in urls.items() if not url],
        "addons": awaited(cluster),
        "unelected": sorted(unelected(cluster)),
        "healthz": node.kubelet.healthz_at if node.kubelet else "",
        **asking_args(replace(node, apiserver=api)),
        "confs": node.layout.admin_confs,
        "nodes": [name for host, name in names.items() if host not in blocked],
        "blocked_nodes": [name for host, name in names.items() if host in blocked],
        "blocked_by": next(iter(blocked.values()), ""),
    }


def _image(api: ApiserverFacts | None) -> str:
    """Return an image for the test write: the API server's, which admission policies allow, or else pause.

    The image is never pulled, because the test object has no replicas.
    """
    content = api.manifest.content if api is not None and api.manifest is not None else ""
    try:
        return str(component_of(pod_of(content), "kube-apiserver")["image"])
    except (ManifestUnreadable, KeyError):
        return "registry.k8s.io/pause"


def _plain(resource: str) -> str:
    """Replace a wildcard resource with "secrets", the most important one that it covers."""
    return "secrets" if "*" in resource else resource


def _serves(node: Node) -> bool:
    """Return whether the node is a reachable master whose API server listens."""
    return node.reachable and node.is_master and node.apiserver is not None and node.apiserver.listening


def _object_names(nodes: list[Node]) -> dict[str, str]:
    """Map each reachable host to the name of its Node object, or to the most likely name."""
    known = {x.name for n in nodes if n.controllers is not None for x in n.controllers.nodes}
    called = {n.name: names_of(n) for n in nodes if n.reachable}
    return {host: next((name for name in names if name in known), names[0]) for host, names in called.items()}
