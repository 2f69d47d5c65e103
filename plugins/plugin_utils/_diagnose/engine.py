"""Register the checks and run each on every node that it concerns. A check that crashes does not hide the others."""

from __future__ import annotations

import importlib
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Literal

from .._inspect.distributions import foreign
from ..model import LAYERS, Cluster, Finding, Node, Outcome, Severity, once
from .causes import link
from .complaints.following import with_headlines
from .edits.changed import with_changes
from .functions.functions import declare
from .network.paths import with_hops
from .node_gates import is_gone
from .nodes.gone_hosts import joining
from .runbooks import refs_of
from .unanswered import explained

__all__ = [
    "CHECKS",
    "AtBoot",
    "CouldNotTell",
    "Found",
    "NotApplicable",
    "Ok",
    "Verdict",
    "at_boot",
    "causes",
    "check",
    "judge",
    "layers_of",
    "load",
]


@dataclass(frozen=True)
class Ok:
    """Checked, and nothing is wrong."""


@dataclass(frozen=True)
class NotApplicable:
    """This node has no such thing."""

    why: str = ""


@dataclass(frozen=True)
class CouldNotTell:
    """The facts are inconclusive; never treat this as ok."""

    why: str
    # Overrides Check.vital, for a check that is vital only in this situation.
    vital: str = ""
    # Missing tools that kept the check from an answer.
    lacks: tuple[str, ...] = ()
    # The hosts that lack those tools; by default the checked node.
    on: tuple[str, ...] = ()

    @classmethod
    def from_masters(cls, why: str, cluster: Cluster, layer: Literal["controllers", "rbac"]) -> CouldNotTell:
        """Return the verdict for what no master could read from the API, with the tools that the masters lack."""
        lacks = {m.name: tools for m in cluster.masters if (tools := (getattr(m, layer) or m).lacks)}
        on = tuple(lacks) if layer == "controllers" else ()  # only the reason for unread leases names each master
        return cls(why, lacks=tuple(tool for tools in lacks.values() for tool in tools), on=on)


@dataclass(frozen=True)
class _NotRun(CouldNotTell):
    """The check lacked its facts, or failed: no finding about the cluster explains that."""


@dataclass(frozen=True)
class Found:
    """Something is wrong. See model.Finding for the fields; _repair chooses the repair."""

    severity: Severity
    summary: str
    evidence: tuple[str, ...] = ()
    settling: bool = False
    # Set only if one check reports several codes.
    code: str = ""
    # "<code>@<host>", set only if the check knows better than explained_by. The finding's own id makes it a root cause.
    cause: str = ""
    about: str = ""
    quoted: tuple[str, ...] = ()
    differences: tuple[int, ...] = ()
    object: str = ""


Verdict = Ok | NotApplicable | CouldNotTell | Found
# What a boot does to a finding (see boot/next_boot.py).
# stays: if the finding is critical, its node would not come back. A warning has no bearing on the boot.
# risk: the same, but a warning puts the boot at risk.
# fails: even a warning keeps the node from coming back. It is only a warning because the component still runs.
# may_pass: the finding is about a process or the running kernel, so only a reboot shows whether it lasts.
# cured: a boot ends the finding.
AtBoot = Literal["stays", "risk", "fails", "may_pass", "cured"]
CheckFunction = Callable[[Node, Cluster], "Verdict | Iterable[Verdict]"]


@dataclass(frozen=True)
class Check:
    """A registered check: its function, where it runs and which facts it needs."""

    code: str
    function: CheckFunction
    # Which machines the check runs for; see _concerned.
    on: str
    # Layers of the node that must have been read.
    needs: tuple[str, ...] = field(default_factory=tuple)
    # The check's layer, if its code does not start with one.
    of: str = ""
    # Why the cluster cannot be called healthy while this check has no answer; empty if the check is not vital.
    vital: str = ""
    # The code of another vital check whose ok on the same node also answers this one.
    covered_by: str = ""
    # For cluster-wide checks: the one node that reports. If it returns None, every node does.
    reported_by: Callable[[Cluster], Node | None] | None = None
    # The check needs only other nodes' facts, so it also runs for hosts outside --limit.
    unseen: bool = False
    # The possible causes of the check's finding (see causes.py).
    explained_by: tuple[str, ...] = ()
    # Other codes that the check reports -> their possible causes.
    also: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    # Each code that the check reports -> what a boot does to its finding.
    at_boot: Mapping[str, AtBoot] = field(default_factory=dict)

    @property
    def layer(self) -> str:
        """Return the check's layer, by default the first word of its code."""
        return self.of or self.code.partition(".")[0]


# The files <subject>/<name>_checks.py. Within a layer, findings are reported in this order.
_ORDER = """
    addons.faults host.volumes
    addons.addons network.addresses apiserver.apiserver functions.functions runtime.cgroup_driver network.connections
    controllers.controllers controllers.controllers_restarting encryption.encryption network.endpoint etcd.etcd
    etcd.etcd_cluster apiserver.health_probes host.host kubelet.kubelet kubelet.kubelet_credential
    kubelet.kubelet_flags kubelet.kubelet_serving kubelet.mirror_pods nodes.node_names nodes.nodes pki.pki
    pki.pki_files pki.pki_identity pki.pki_loaded pki.pki_trust pods.pod_needs pods.pods rbac.rbac nodes.rebuild
    nodes.roles runtime.runtime kubelet.static_pods apiserver.webhooks packets.packets
    scheduling.scheduling host.kernel host.trial network.paths runtime.churn boot.boot cold.cold cold.lasting
"""
_MODULES = [f"{__package__}.{name}_checks" for name in _ORDER.split()]
CHECKS: list[Check] = []


def check(
    code: str,
    *,
    on: str = "all",
    needs: Iterable[str],
    at_boot: AtBoot | Mapping[str, AtBoot],
    layer: str = "",
    vital: str = "",
    covered_by: str = "",
    reported_by: Callable[[Cluster], Node | None] | None = None,
    unseen: bool = False,
    explained_by: tuple[str, ...] = (),
    also: Mapping[str, tuple[str, ...]] | None = None,
    breaks: tuple[str, ...] | Mapping[str, tuple[str, ...]] = (),
) -> Callable[[CheckFunction], CheckFunction]:
    """Return a decorator that registers a check. See Check for the arguments.

    If a layer in `needs` was not read on a node, the check's answer there is "could not tell".
    `breaks` names the functions of the cluster whose failure the finding explains (see functions.BREAKS). A check with
    several codes may give that, and `at_boot`, by code.
    """
    by_code = {name: at_boot[name] if isinstance(at_boot, Mapping) else at_boot for name in (code, *(also or ()))}
    declare(breaks if isinstance(breaks, Mapping) else {code: breaks})

    def register(function: CheckFunction) -> CheckFunction:
        how = (on, tuple(needs), layer, vital, covered_by, reported_by, unseen, explained_by, also or {})
        CHECKS.append(Check(code, function, *how, at_boot=by_code))
        return function

    return register


def load() -> None:
    """Import every file of checks (idempotent)."""
    for module in _MODULES:
        importlib.import_module(module)


def causes() -> dict[str, tuple[str, ...]]:
    """Map the code of each finding to its possible causes, the most direct first."""
    load()
    return {code: by for each in CHECKS for code, by in ((each.code, each.explained_by), *each.also.items())}


def at_boot() -> dict[str, AtBoot]:
    """Map the code of each finding to what a boot does to it."""
    load()
    declared = {code: effect for known in CHECKS for code, effect in known.at_boot.items()}
    return {"host.unreachable": "stays", "host.distribution": "stays", **declared}


def layers_of() -> dict[str, str]:
    """Map the code of each finding to the layer of its check."""
    load()
    return {code: each.layer for each in CHECKS for code in (each.code, *each.also)}


def judge(cluster: Cluster, layers: Iterable[str] = LAYERS) -> tuple[tuple[Finding, ...], tuple[Outcome, ...]]:
    """Run the checks of these layers. Return the findings, root causes first, and each check's outcome per node."""
    load()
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
                    findings.append(_finding(each, node, verdict))
    linked = with_headlines(link(with_hops(tuple(findings), cluster), cluster, causes()), cluster)
    return with_changes(linked, cluster), explained(_uncovered(outcomes), findings, cluster, layers_of())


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


def _finding(each: Check, node: Node, found: Found) -> Finding:
    return Finding(
        code=found.code or each.code,
        host=node.name,
        severity=found.severity,
        summary=found.summary,
        evidence=found.evidence,
        cause=found.cause,
        refs=refs_of(found.code or each.code),
        settling=found.settling,
        about=found.about,
        quoted=found.quoted,
        differences=found.differences,
        object=found.object,
    )


def _unreachable(node: Node, cluster: Cluster) -> Finding:
    """SSH fails, the login has no root rights, the host is no Kubernetes node, or its answer is unusable. The evidence
    gives the reason.

    Repair: `node_rebuild`, with consent, for a machine without a kubelet; otherwise reported. The other nodes are
    repaired as far as the etcd quorum allows.
    """
    more = joining(cluster) if is_gone(node, cluster) else (_GONE.format(node=node),)
    return Finding(
        code="host.unreachable",
        host=node.name,
        severity="critical",
        summary=f"{node.name} {_BARE if node.is_bare else _UNREACHABLE}",
        evidence=(node.why, *(more if node in cluster.control_plane and not node.is_bare else ())),
        refs=refs_of("host.unreachable"),
    )


_UNREACHABLE = "is unreachable over SSH: its state is unknown, and it will not be changed"
_BARE = "has nothing of Kubernetes: it was installed again, or is another machine"
_GONE = "if its machine will never come back, allow host.gone={node.name}: its etcd member is removed"


def _foreign(node: Node) -> Finding:
    """The node belongs to [another distribution](../README.md#which-clusters), such as k3s or Talos.

    Repair: reported only, with the tools of that distribution; no node is changed.
    """
    code = "host.distribution"
    return Finding(code, node.name, "critical", foreign(node.distribution), refs=refs_of(code))
