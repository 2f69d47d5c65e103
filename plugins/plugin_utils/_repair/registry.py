"""The kinds of repair: their requirements, what they would change, and the phase of a run in which they are applied."""

from __future__ import annotations

import importlib
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import cache
from pathlib import Path
from typing import Any, Literal

from .._diagnose.file_owners import named_by
from .._inspect.edits.history import BLANKED
from ..model import Cluster, Finding, Node

__all__ = [
    "KINDS",
    "PHASES",
    "Case",
    "Option",
    "Plan",
    "Planned",
    "Refuse",
    "StepKind",
    "Undoing",
    "answered",
    "critical",
    "guarded",
    "load",
    "modules",
    "register",
]

# The order of the repair plays. A phase is a layer, or a part of a layer that must come earlier: before anything is started
# again, lost etcd members must be kept from starting.
PHASES = (
    *("rebuild", "etcd_hold", "host", "runtime", "pki_identity", "pki_trust", "pki", "kubelet", "etcd"),
    *("apiserver_encryption", "apiserver", "rbac", "controllers", "kubelet_serving"),
)


@dataclass(frozen=True)
class Planned:
    """The step is possible: its title for the operator, and plain JSON values for the action (no secrets)."""

    title: str
    args: dict[str, Any] = field(default_factory=dict)
    consent: str = ""  # the name in kuberevive_allow that the plan depended on, if it was not its findings'
    phase: str = ""  # a later one than that of its kind, for a repair that serves several layers

    def __post_init__(self) -> None:
        """Refuse a step that would write the redactor's placeholder to a node."""
        if any(BLANKED in str(self.args.get(name)) for name in ("content", "server")):
            raise Refuse(f"a value that may be a secret was not read, so do this manually: {self.title}")


class Refuse(Exception):
    """The step must not be applied: why, and what would be needed."""

    def __init__(
        self, reason: str, consent: str = "", *, later: bool = False, diff: tuple[str, ...] = (), is_final: bool = False
    ) -> None:
        """consent: the name that allows it, or several with spaces between them; empty: it cannot be allowed.

        later: an earlier repair of the same run may remove the reason. diff, is_final: as of Refusal.
        """
        super().__init__(reason)
        self.reason = reason
        self.consent = consent
        self.later = later
        self.diff = diff
        self.is_final = is_final

    def after(self, words: str) -> Refuse:
        """The same refusal of a repair that depends on this one, with these words before the reason."""
        return Refuse(f"{words}: {self.reason}", self.consent, later=self.later, diff=self.diff, is_final=self.is_final)


# (node, cluster, the findings it is to repair) -> what to do; raises Refuse. Pure.
Plan = Callable[[Node, Cluster, tuple[Finding, ...]], Planned]


When = Callable[[Finding, Node, Cluster], bool]


def _always(finding: Finding, node: Node, cluster: Cluster) -> bool:
    return True


def critical(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """For codes whose findings only need a repair if they are critical."""
    return finding.severity == "critical"


@dataclass(frozen=True)
class Case:
    """A finding code that a repair is for. when and asks are pure."""

    code: str
    when: When = _always  # whether it is the repair for this finding; otherwise another one is, or none
    consent: str = ""  # the name that must be in kuberevive_allow
    asks: When = _always  # whether this finding needs that consent


@dataclass(frozen=True)
class Option:
    """An option of a repair's module."""

    variable: str  # the playbook variable with the same meaning
    kind: str  # Ansible's name of the type
    doc: str


@dataclass(frozen=True)
class Undoing:
    """Whether rollback.yml undoes a repair, by its journal.

    if_named: only on request, because the node would lack something. needless: nothing lasts, it only starts or stops something.
    """

    when: Literal["always", "if_named", "never", "needless"]
    why: str = ""  # for if_named and never
    stops: bool = False  # the undo may stop the etcd member of its node, so the others must have a quorum without it
    unless: Callable[[Mapping[str, Any]], bool] | None = None  # by the args of a step: its undo is going to be refused

    def is_due(self, args: Mapping[str, Any]) -> bool:
        """Whether rollback.yml would undo a step with these args right afterwards, without being asked for it by name."""
        return self.when == "always" and not (self.unless and self.unless(args))


@dataclass(frozen=True)
class StepKind:
    """One kind of repair."""

    kind: str  # also the module kuberevive.cluster.<kind>
    phase: str  # one of PHASES
    order: int  # within the phase, on one host
    plan: Plan  # the consent that its findings need is checked afterwards
    # Only if --check needs more than that its findings are repaired: see predict.py.
    effect: Callable[[Node, Mapping[str, Any]], Node] | None = None
    answers: tuple[
        str | Case, ...
    ] = ()  # codes of the findings that it repairs; if several repairs match, the first in the order of a run is used
    scripts: str = (
        ""  # names of sh files, separated by blanks; empty: <kind>_apply.py runs them, on several nodes or in parts
    )
    limit: int = 600  # seconds that one of them may take on a node
    alone: bool | Callable[[Mapping[str, Any]], bool] = (
        False  # applied to one node at a time, always or with these args
    )
    # The layers of its own node that it can change, if it neither needs nor changes another node, and starts nothing. Such repairs
    # run side by side, and only these layers are inspected again. Empty: it may change anything on any node.
    touches: tuple[str, ...] = ()
    signs: bool = False  # issues certificates: refused while this node's clock is wrong
    holds: bool = False  # only keeps something from starting: allowed even if the mount of the data is missing
    # It begins without a majority for the lock. always: it makes space for the lock. after_change: if the run has changed its node,
    # for it starts what that may have stopped.
    urgent: Literal["", "always", "after_change"] = ""
    then: str = ""  # the kind that must follow on the same host, because this one leaves something stopped
    needs: tuple[str, ...] = ()  # it is skipped while one of these findings is left on its node, and not being repaired
    starts: str = ""  # the component whose unit it only starts (see failure.py): skipped if that keeps exiting
    # Scripts that only read until they call kr_no_obstacle. They run before a consent is asked for, which is needless if they refuse.
    precheck: str = ""
    precheck_at: str = ""  # the argument that names the host on which they run; empty: that of the step
    leads_to: tuple[str, ...] = ()  # later phases in which the host may need something because of it
    # (node, args) -> files that it moves, empties or overwrites: refused if another component uses one of them.
    moves: Callable[[Node, Mapping[str, Any]], Iterable[str]] | None = None
    undo: Undoing = field(kw_only=True)

    options: Mapping[str, Option] = field(default_factory=dict)  # of the module, if it is called without a plan
    doc: str = ""  # the module's documentation: a line, and paragraphs in Ansible's markup (tests/generated.py)

    @property
    def cases(self) -> tuple[Case, ...]:
        """The findings that it is for."""
        return tuple(Case(each) if isinstance(each, str) else each for each in self.answers)

    def after(self, node: Node, args: Mapping[str, Any]) -> Node:
        """The node with the effect of a step, if it has one."""
        return self.effect(node, args) if self.effect else node

    def is_alone(self, args: Mapping[str, Any]) -> bool:
        """Whether a step with these args is applied to one node at a time."""
        return self.alone(args) if callable(self.alone) else self.alone


KINDS: dict[str, StepKind] = {}


def register(kind: StepKind) -> StepKind:
    """Add a kind to KINDS."""
    if kind.phase not in PHASES:
        raise ValueError(f"step kind {kind.kind}: unknown phase {kind.phase}")
    if kind.moves is not None:
        kind = replace(kind, plan=guarded(kind.plan, kind.moves))
    KINDS[kind.kind] = kind
    return kind


def guarded(plan: Plan, moves: Callable[[Node, Mapping[str, Any]], Iterable[str]]) -> Plan:
    """The same plan, refused if another component of the node uses a file that it would move."""

    def decide(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
        decided = plan(node, cluster, findings)
        for path in moves(node, decided.args):
            if who := named_by(node, path):
                raise Refuse(f"{path} is also used by {who}, so it is not moved")
        return decided

    return decide


def answered(cluster: Cluster, findings: Iterable[Finding]) -> tuple[Finding, ...]:
    """The findings, each with its repair and the consent that this repair needs."""
    load()
    cases: dict[str, list[tuple[str, Case]]] = {}
    for kind in sorted(KINDS.values(), key=lambda k: (PHASES.index(k.phase), k.order)):
        for case in kind.cases:
            cases.setdefault(case.code, []).append((kind.kind, case))
    return tuple(_answered(f, cases[f.code], cluster) if f.code in cases else f for f in findings)


def _answered(finding: Finding, cases: list[tuple[str, Case]], cluster: Cluster) -> Finding:
    try:
        node = cluster.node(finding.host)
        repair = next((kind for kind, case in cases if case.when(finding, node, cluster)), "")
        consent = next((case.consent for __, case in cases if case.consent and case.asks(finding, node, cluster)), "")
    except Exception as error:  # a bug in one repair must not hide the others
        why = f"the repair for this finding could not be determined: {type(error).__name__}: {error}"
        return replace(finding, evidence=(*finding.evidence, why))
    return replace(finding, repair=repair, consent=consent)


@cache
def modules(half: str) -> dict[str, str]:
    """Map NAME to the full module name of each file NAME_plan.py, or of each file NAME_apply.py."""
    top = Path(__file__).parent
    paths = {path.stem.removesuffix(f"_{half}"): path.relative_to(top) for path in top.rglob(f"*_{half}.py")}
    return {name: ".".join((str(__package__), *path.with_suffix("").parts)) for name, path in sorted(paths.items())}


def load() -> None:
    """Import all files that register repairs (idempotent)."""
    for module in modules("plan").values():
        importlib.import_module(module)
