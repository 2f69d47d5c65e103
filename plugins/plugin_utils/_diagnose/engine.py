"""Run each check on every node that it concerns. A check that crashes does not hide the others."""

from __future__ import annotations

import importlib
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace

from .._inspect.distributions import foreign
from ..model import LAYERS, Cluster, Finding, Node, Outcome, once
from .applications.following import with_workload_causes
from .causes import link
from .common.advice import Advice
from .common.checklist import (
    CHECKS,
    AtBoot,
    Check,
    CouldNotTell,
    FindingType,
    Found,
    NotApplicable,
    Ok,
    Verdict,
)
from .common.node_gates import is_gone
from .common.runbooks import refs_for
from .edits.changed import with_changes
from .logs.following import with_headlines
from .paths.paths import with_hops
from .progress.slowness import TOO_SLOW, with_slow_causes
from .unanswered import explained
from .upgrade.signs import without_restarts
from .views.gone_hosts import joining
from .views.last_shutdown import is_late, last_shutdown

__all__ = ["at_boot", "causes", "diagnose", "finding_types", "layers_of", "load"]


@dataclass(frozen=True)
class _NotRun(CouldNotTell):
    """The check lacked its facts, or failed: no finding about the cluster explains that."""


# The files <subject>/<name>_checks.py. Within a layer, findings are reported in this order.
_ORDER = """
    host.shutdown addons.faults host.volumes
    addons.addons network.addresses apiserver.apiserver health_tests.health_tests runtime.cgroup_driver
    network.connections
    controllers.controllers controllers.controllers_restarting encryption.encryption network.endpoint etcd.etcd
    etcd.etcd_cluster apiserver.health_probes host.space host.host host.forwarding host.file_systems host.units
    kubelet.kubelet kubelet.kubelet_credential upgrade.ahead
    kubelet.kubelet_flags kubelet.kubelet_serving kubelet.mirror_pods nodes.node_names nodes.nodes pki.pki
    pki.pki_files pki.pki_identity pki.pki_loaded pki.pki_trust pods.pod_needs pods.pods rbac.rbac nodes.rebuild
    fencing.stranded nodes.roles runtime.runtime kubelet.static_pods upgrade.upgrade apiserver.webhooks paths.packets
    experiments.experiments
    runtime.layers pods.failed_pods volumes.stuck_volumes pki.stored_tokens holders.holders
    scheduling.scheduling host.kernel host.trial paths.paths runtime.churn boot.boot cold.cold cold.lasting
    applications.applications applications.jobs applications.deletions network.service_addresses
    settings.settings comparisons.stale etcd.retained progress.slowness
    upgrade.dropped
"""
_MODULES = [f"{__package__}.{name}_checks" for name in _ORDER.split()]

# The findings about a host on which no check can run.
_UNINSPECTED = FindingType(
    "host.unreachable",
    headline="the node cannot be inspected",
    at_boot="stays",
    runbooks=("the-run-refused-or-hung",),
    advice=Advice("check from its console that it runs and accepts SSH", "systemctl status sshd"),
)
_FOREIGN = FindingType(
    "host.distribution",
    headline="the node belongs to a Kubernetes distribution that is not supported",
    at_boot="stays",
    runbooks=("the-run-refused-or-hung",),
    advice=Advice("use the tools of its own distribution", "systemctl list-units --state=failed"),
    why_manual="that distribution has other files and services than kubeadm",
)


def load() -> None:
    """Import every file of checks (idempotent)."""
    for module in _MODULES:
        importlib.import_module(module)


def finding_types() -> dict[str, FindingType]:
    """Map the code of each finding to its declaration."""
    load()
    of_checks = [finding_type for known in CHECKS for finding_type in known.reports]
    return {finding_type.code: finding_type for finding_type in (_UNINSPECTED, _FOREIGN, *of_checks)}


def causes() -> dict[str, tuple[str, ...]]:
    """Map the code of each finding to its possible causes, the most direct first."""
    return {code: finding_type.explained_by for code, finding_type in finding_types().items()}


def at_boot() -> dict[str, AtBoot]:
    """Map the code of each finding to what a boot does to it."""
    return {code: finding_type.at_boot for code, finding_type in finding_types().items()}


def layers_of() -> dict[str, str]:
    """Map the code of each finding to the layer of its check."""
    load()
    return {code: each.layer for each in CHECKS for code in each.codes}


def diagnose(cluster: Cluster, layers: Iterable[str] = LAYERS) -> tuple[tuple[Finding, ...], tuple[Outcome, ...]]:
    """Run the checks of these layers. Return the findings, root causes first, and each check's outcome per node."""
    declared = finding_types()
    wanted = set(layers)
    findings: list[Finding] = []
    outcomes: list[Outcome] = []
    for node in cluster.hosts:
        if not node.reachable:
            findings.append(_unreachable(node, cluster))
        elif node.distribution:
            findings.append(_foreign(node))
    for each in sorted((c for c in CHECKS if c.layer in wanted), key=_rank):
        for node in _concerned(cluster, each.on, each.unseen):
            for verdict in _run(each, node, cluster):
                outcomes.append(_outcome(each, node, verdict))
                if isinstance(verdict, Found):
                    findings.append(_finding(declared[verdict.code or each.code], node, verdict))
    findings, outcomes = without_restarts(findings, outcomes, cluster)
    followed = with_workload_causes(with_hops(tuple(findings), cluster), cluster)
    linked = link(followed, cluster, causes())
    if any(finding.code == TOO_SLOW for finding in linked):
        linked, outcomes = _with_slowness(linked, outcomes, cluster)
    linked = with_headlines(linked, cluster)
    return with_changes(linked, cluster), explained(_uncovered(outcomes), findings, cluster, layers_of())


def _with_slowness(
    linked: tuple[Finding, ...], outcomes: list[Outcome], cluster: Cluster
) -> tuple[tuple[Finding, ...], list[Outcome]]:
    """Let slowness explain what has no other cause. Where it explains nothing, its check is ok."""
    kept = with_slow_causes(linked, cluster)
    dropped = {(finding.code, finding.host) for finding in linked} - {(finding.code, finding.host) for finding in kept}
    outcomes = [replace(o, state="ok") if (o.code, o.host) in dropped else o for o in outcomes]
    return link(tuple(replace(f, cause=f.cause or f.id) for f in kept), cluster, causes()), outcomes


def _rank(each: Check) -> tuple[int, int]:
    """Sort checks by their layer, and then by the place of their file in _ORDER."""
    module = each.function.__module__
    return LAYERS.index(each.layer), _MODULES.index(module) if module in _MODULES else len(_MODULES)


def _uncovered(outcomes: list[Outcome]) -> tuple[Outcome, ...]:
    """Clear `vital` on each outcome whose covering check was ok on the same node."""
    cover = {each.code: each.covered_by for each in CHECKS}
    covering = set(cover.values())
    ok = {(o.code, o.host) for o in outcomes if o.state == "ok" and o.code in covering}
    return tuple(replace(o, vital="") if o.vital and (cover[o.code], o.host) in ok else o for o in outcomes)


@once
def _concerned(cluster: Cluster, on: str, unseen: bool) -> tuple[Node, ...]:
    """Return the reachable kubeadm machines in the scope that a check names with `on`."""
    members = tuple(n for n in cluster.etcd_only if cluster.is_etcd_host(n))
    nodes = {
        "all": (*cluster.nodes, *(n for n in cluster.unseen if unseen and not n.is_etcd_only)),  # nodes of Kubernetes
        "masters": cluster.masters,
        "workers": cluster.workers,
        "control_plane": cluster.control_plane,
        "kubelets": (*cluster.nodes, *(n for n in members if "kubelet" in n.runs)),
        "machines": (*cluster.nodes, *members),
        "rebooting": (*cluster.nodes, *members) if cluster.asks_next_boot else (),
        "hosts": cluster.hosts,  # also those that turn out to belong to something else
    }[on]
    return tuple(node for node in nodes if node.reachable and not node.distribution)


def _run(each: Check, node: Node, cluster: Cluster) -> Iterator[Verdict]:
    """Yield a check's verdicts for one node. Missing facts or an exception yield "could not tell"."""
    for layer in each.needs:
        if getattr(node, layer) is None or node.sections.get(layer, "ok") != "ok":
            yield _NotRun(
                f"layer {layer} was not inspected: {node.sections.get(layer, 'not requested')}", lacks=node.lacks
            )
            return
    try:
        reporter = each.reported_by(cluster) if each.reported_by is not None else None
        if reporter is not None and reporter.name != node.name:
            yield NotApplicable("reported by another control plane node")
            return
        verdicts = each.function(node, cluster)
        if isinstance(verdicts, Ok | NotApplicable | CouldNotTell | Found):
            yield verdicts
        else:
            yield from list(verdicts)
    except Exception as error:  # one check's mistake must not hide the other checks
        yield _NotRun(f"the check itself failed: {type(error).__name__}: {error}")


def _outcome(each: Check, node: Node, verdict: Verdict) -> Outcome:
    """Convert a verdict to an Outcome."""
    if isinstance(verdict, Found):
        return Outcome(verdict.code or each.code, node.name, "found")
    if isinstance(verdict, CouldNotTell):
        lacks = " and ".join(dict.fromkeys(verdict.lacks))
        on = (verdict.on or (node.name,)) if lacks else ()
        vital, has_run = verdict.vital or each.vital, not isinstance(verdict, _NotRun)
        return Outcome(each.code, node.name, "could_not_tell", verdict.why, vital, lacks, on, has_run=has_run)
    if isinstance(verdict, NotApplicable):
        return Outcome(each.code, node.name, "not_applicable", verdict.why)
    return Outcome(each.code, node.name, "ok")


def _finding(finding_type: FindingType, node: Node, found: Found) -> Finding:
    return Finding(
        code=finding_type.code,
        host=node.name,
        severity=found.severity,
        summary=found.summary,
        evidence=found.evidence,
        cause=found.cause,
        refs=refs_for(finding_type, (*found.quoted, *found.evidence)),
        settling=found.settling,
        about=found.about,
        quoted=found.quoted,
        differences=found.differences,
        object=found.object,
        explains=found.explains,
        reason=found.reason,
        fault=found.fault,
        values={name: (value,) if isinstance(value, str) else value for name, value in found.values.items()},
    )


def _unreachable(node: Node, cluster: Cluster) -> Finding:
    """SSH fails, the login has no root rights, the host is no Kubernetes node, or its answer is unusable. The evidence
    gives the reason.

    Repair: `node_rebuild`, with consent, for a machine without a kubelet; otherwise reported. The other nodes are
    repaired as far as the etcd quorum allows.
    """
    more = joining(cluster) if is_gone(node, cluster) else (_GONE.format(node=node),)
    summary = f"{node.name} {_BARE if node.is_bare else _UNREACHABLE}"
    if (stop := last_shutdown(cluster)) and is_late(node, cluster):
        more = ()
        summary = f"{node.name} has not answered since the shutdown of {stop.began:%Y-%m-%d %H:%M} UTC: switch it on"
    return Finding(
        code=_UNINSPECTED.code,
        host=node.name,
        severity="critical",
        summary=summary,
        evidence=(node.why, *(more if node in cluster.control_plane and not node.is_bare else ())),
        refs=refs_for(_UNINSPECTED),
    )


_UNREACHABLE = "is unreachable over SSH: its state is unknown, and it will not be changed"
_BARE = "has nothing of Kubernetes: it was installed again, or is another machine"
_GONE = "if its machine will never come back, allow host.gone={node.name}: its etcd member is removed"


def _foreign(node: Node) -> Finding:
    """The node belongs to [another distribution](../README.md#which-clusters), such as k3s or Talos.

    Repair: reported only, with the tools of that distribution; no node is changed.
    """
    return Finding(_FOREIGN.code, node.name, "critical", foreign(node.distribution), refs=refs_for(_FOREIGN))
