"""The kinds of repair: their requirements, what they would change, and the phase in which they run."""

from __future__ import annotations

import importlib
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import InitVar, dataclass, field, replace
from functools import cache
from pathlib import Path
from types import ModuleType
from typing import Any, Generic, Literal, TypedDict, TypeVar, cast

from .._diagnose.common.file_owners import named_by
from .._inspect.edits.history import BLANKED
from ..model import Args_co, Choice, Cluster, Finding, Node, effects_of
from .binding import for_host, hunks_of
from .consents import OF_THE_HOST
from .file_change import FileChange
from .phases import PHASES

__all__ = [
    "KINDS",
    "WITHOUT_RESTART",
    "Case",
    "Conditions",
    "Option",
    "PathsArgs",
    "Plan",
    "Planned",
    "Refuse",
    "Restarts",
    "StepKind",
    "Undoing",
    "Visits",
    "critical",
    "guarded",
    "load",
    "modules",
    "with_repairs",
    "with_sh",
]

# The repairs of the next boot. These restart nothing, or not with the argument keeps_kubelet.
WITHOUT_RESTART = frozenset(
    (
        *("boot_edit", "boot_restore", "service_start", "swap_off", "ip_forward", "bridge_netfilter", "kernel_setting"),
        *("unit_restore", "hosts_entry", "network_plugin", "network_config", "named_file", "image_copy"),
        *("kubelet_config", "kubelet_kubeconfig", "kubelet_credential", "kubelet_checkpoint"),
        *("certs_renew", "keys_restore", "ca_update"),
    )
)


_Args = TypeVar("_Args", bound=Mapping[str, object])


class Conditions(TypedDict, total=False):
    """The arguments that the engine reads, of any kind of step."""

    # The hosts whose lost etcd members must be held before the step.
    unheld: str
    # The step restarts working components, so it is refused after it has failed on another node.
    working: str | bool
    # The kinds of earlier steps that must have succeeded when this one begins.
    relies_on: list[str]
    # A later step repairs more of the kubelet's files, and only the last one stops the kubelet. Or the step is for
    # the next boot.
    keeps_kubelet: bool
    # The hosts whose running kubelets the step stops and starts again, besides what its kind's `restarts` says.
    pauses: list[str]
    # The step restarts the kubelet of a node that is Ready, so it runs on one node at a time.
    alone: bool
    # The planned step that starts that kubelet again, as plain values. It follows before the next node's turn.
    then: Mapping[str, object]


class PathsArgs(TypedDict):
    """The arguments of a step of which Python only needs the files."""

    paths: list[str]


def with_sh(args: _Args, sh: Mapping[str, object]) -> _Args:
    """Return the typed arguments together with arguments that only scripts read."""
    return cast(_Args, {**sh, **args})


@dataclass(frozen=True)
class Planned(Generic[Args_co]):
    """The step is possible: its title for the operator, and plain JSON values for the action (no secrets)."""

    title: str
    # If Python reads any of these, a TypedDict declares them: Planned[ItsArgs], and Step[ItsArgs] where it is applied.
    args: Args_co = field(default_factory=cast(Any, dict))
    # The consents that this step needs, besides those of its findings. Without them, the planner refuses the step.
    consent: str = ""
    # A later phase than the kind's own, for a repair that serves several layers.
    phase: str = ""
    # More arguments, which only scripts read, and which their headers declare.
    sh: InitVar[Mapping[str, object] | None] = None
    # As in Refuse, for the question that the planner asks if a consent is missing.
    covers: Collection[str] = ()
    # The step and its alternatives, if the operator has any.
    choices: tuple[Choice, ...] = ()

    def __post_init__(self, sh: Mapping[str, object] | None) -> None:
        """Add `sh` to the arguments. Refuse a step that would write the redactor's placeholder to a node."""
        object.__setattr__(self, "args", with_sh(self.args, sh or {}))
        if any(BLANKED in str(self.args.get(name)) for name in ("content", "server")):
            raise Refuse(f"a value that may be a secret was not read, so do this manually: {self.title}")


@dataclass(eq=False)
class Refuse(Exception):
    """The step must not be applied: why, and what would be needed. See model.Refusal for the fields."""

    reason: str
    # May hold several names, separated by spaces.
    consent: str = ""
    later: bool = False
    diff: tuple[str, ...] = ()
    is_final: bool = False
    wants_backup: bool = False
    repeats: tuple[str, ...] = ()
    # Only if a narrower consent exists. Otherwise the planner binds `consent` to what the question shows.
    bound_consent: str = ""
    # Each thing that a yes allows, such as a path or a name, without what changes by itself. By default the hunks of
    # the diff; without a diff, a yes only answers this very reason, and what the proposed choice says.
    covers: Collection[str] = ()
    choices: tuple[Choice, ...] = ()
    change: str = ""

    def __post_init__(self) -> None:
        """Make the reason the exception's message, and fill in what a yes covers."""
        super().__init__(self.reason)
        said = (repr([each.does, *effects_of([each]).values()]) for each in self.choices if each.is_proposed)
        self.covers = tuple(self.covers) or hunks_of(self.diff) or ("\n".join((self.reason, *said)),)

    def after(self, words: str) -> Refuse:
        """Return a copy with these words before the reason, for a repair that depends on the refused one."""
        return replace(self, reason=f"{words}: {self.reason}", repeats=(*self.repeats, self.reason))


# (node, cluster, the findings it is to repair) -> what to do; raises Refuse. Pure.
Plan = Callable[[Node, Cluster, tuple[Finding, ...]], Planned[Args_co]]


When = Callable[[Finding, Node, Cluster], bool]


def _always(*about: object) -> bool:
    return True


def critical(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Tell whether the finding is critical. Used as Case.when where only critical findings need the repair."""
    return finding.severity == "critical"


@dataclass(frozen=True)
class Case:
    """A finding code that a repair is for. when and asks are pure."""

    code: str
    # Whether this repair applies to the finding; otherwise another one does, or none.
    when: When = _always
    # The name that must be in kuberevive_allow.
    consent: str = ""
    # Whether this finding needs that consent.
    asks: When = _always


@dataclass(frozen=True)
class Option:
    """An option of a repair's module."""

    # The playbook variable with the same meaning.
    variable: str
    # Ansible's name of the type.
    kind: str
    doc: str
    # For an option that names things of the cluster. The module calls this if the option is set, also without a
    # finding. Raises Refuse for a wrong value. Returns why the value leaves nothing to repair, or "". Pure.
    examine: Callable[[Node, Cluster], str] | None = None
    # One host of the control plane makes this repair for the whole cluster.
    is_of_cluster: bool = False


@dataclass(frozen=True)
class Undoing(Generic[Args_co]):
    """Whether rollback.yml undoes a repair from its journal.

    "if_named" means only on request, because the node would then lack something. "needless" means that the repair
    leaves nothing to undo: it only starts or stops something.
    """

    when: Literal["always", "if_named", "never", "needless"]
    # The reason for if_named or never.
    why: str = ""
    # The undo may stop the etcd member of its node, so the others must have a quorum without it.
    stops: bool = False
    # Tells from a step's args that its undo would be refused.
    unless: Callable[[Args_co], bool] | None = None

    def is_due(self, args: Any) -> bool:
        """Tell whether rollback.yml would undo a step with these args without being asked for it by name."""
        return self.when == "always" and not (self.unless and self.unless(args))


@dataclass(frozen=True)
class Restarts(Generic[Args_co]):
    """The running components that a step may stop. The step is skipped if one could not start again (restarts.py)."""

    # "kubelet", "runtime" or a static pod such as "etcd"; or a function that takes several from a step's args.
    components: str | Callable[[Args_co], Iterable[str]]
    # Tells from a step's args whether the step stops anything.
    when: Callable[[Args_co], object] = _always
    # The step restarts them on every host of the control plane.
    everywhere: bool = False
    # (args, path) -> whether the step repairs the lack of this file. By default, start_needs.py names the repairs.
    repairs_path: Callable[[Args_co, str], bool] | None = None


@dataclass(frozen=True)
class Visits(Generic[Args_co]):
    """Where a step may uncover more work, so that the run must look there again (visits.py)."""

    # Later phases that visit the step's host.
    own: tuple[str, ...] = ()
    # Later phases that visit all hosts: for example, kubelets may wait for changes that a restore has lost.
    everyone: tuple[str, ...] = ()
    # Tells from a step's args whether `everyone` applies.
    when: Callable[[Args_co], bool] = _always
    # Takes from a step's args the other hosts that its own phase visits.
    others: Callable[[Args_co], Iterable[str]] | None = None
    # When its own phase visits a host that needs this repair.
    place: Literal["", "first", "last"] = ""


@dataclass(frozen=True)
class StepKind(Generic[Args_co]):
    """One kind of repair. Write StepKind[ItsArgs](…) if its plan returns Planned[ItsArgs]."""

    # The repair's name, which is also that of the module kuberevive.cluster.<kind>.
    kind: str
    # One of PHASES.
    phase: str
    # The position within the phase, on one host.
    order: int

    # --- How a step is planned ---
    # Plans the step. The consent that its findings need is checked afterwards.
    plan: Plan[Args_co]
    # Predicts the node after a step. Needed only if dropping the findings is not enough for --check: see predict.py.
    effect: Callable[[Node, Args_co], Node] | None = None
    # The codes of the findings that this kind repairs. If several kinds match, the first in run order is used.
    answers: tuple[str | Case, ...] = ()

    # --- When a step is refused or skipped ---
    # Why a step needs no consent: it only changes what belongs to Kubernetes (docs/consents.md lists these). Without
    # a reason, every step needs a consent: the one that its plan or its findings name, or else repair.apply=KIND.
    free: str = ""
    restarts: Restarts[Args_co] | None = None
    # (node, args) -> files that the step moves, empties or overwrites. Refused if another component uses one.
    moves: Callable[[Node, Args_co], Iterable[str]] | None = None
    # Issues certificates: refused while this node's clock is wrong.
    signs: bool = False
    # Only keeps something from starting: allowed even if the mount of the data is missing.
    holds: bool = False
    # The step is skipped while a finding with one of these codes is left on its node and is not being repaired.
    needs: tuple[str, ...] = ()
    # The step is skipped while its node has a critical problem that no finding of the step leads to.
    is_last_resort: bool = field(default=False, kw_only=True)
    # The component whose unit the step merely starts (see failure.py). Skipped if that component keeps exiting.
    starts: str = ""
    # Scripts that only read until they call kr_no_obstacle. They run first, so that nobody is asked to consent to a
    # repair that the node would refuse.
    precheck: str = ""
    # Takes the host for the precheck from a step's args; by default, the step's host.
    precheck_at: Callable[[Args_co], str] | None = None

    # --- What its question says ---
    # (cluster, args) -> sentences on how many pods restart. Not for args["replaces"], whose pods the precheck counts.
    counts: Callable[[Cluster, Args_co], Iterable[str]] | None = None
    # Takes from a step's args the paths of the API objects that it edits, whose managers may undo the edit.
    edits: Callable[[Args_co], Iterable[str]] | None = None

    # --- What --diff shows ---
    # Takes from a step's args, also from those for its scripts, the files that it writes, moves or deletes.
    files: Callable[[Any], Iterable[FileChange]] | None = field(default=None, kw_only=True)

    # --- How a step runs ---
    # Names of sh files, separated by spaces, which run on the step's host with its arguments.
    scripts: str = ""
    # Instead of `scripts`, for a step on several nodes or in parts: the name of a file *_apply.py, in whichever folder,
    # with the function apply(work, step). Several kinds may name the same file. Only a step that runs imports it.
    apply: str = field(default="", kw_only=True)
    # Seconds that one script may take on a node.
    limit: int = 600
    # Whether steps run on one node at a time; a function decides that from a step's args.
    alone: bool | Callable[[Args_co], bool] = False
    # The layers that the repair can change on its own node. Set only if it starts nothing and neither needs nor changes
    # another node: such repairs run side by side, and only these layers are inspected again. If empty, the repair may
    # change anything on any node.
    touches: tuple[str, ...] = ()
    # When a step may begin without a majority for the lock: "always" if it frees space for the lock; "after_change"
    # once the run has changed its node, because it starts what that change may have stopped.
    urgent: Literal["", "always", "after_change"] = ""

    # --- What follows a step ---
    # The host's other steps still run after a step has failed. Otherwise only those run that start what is stopped.
    may_fail: bool = False
    # The kind that must follow on the same host, because this one leaves something stopped.
    then: str = ""
    # A step fixes only the connections that were tried, so a second one may follow for those of the canary pods.
    is_partial: bool = False
    visits: Visits[Args_co] = field(default_factory=Visits)
    undo: Undoing[Args_co] = field(kw_only=True)

    # --- The module ---
    # The module's options, for a call without a plan.
    options: Mapping[str, Option] = field(default_factory=dict)
    # The module's documentation: a line, and paragraphs in Ansible's markup (tests/generated.py).
    doc: str = ""

    @property
    def cases(self) -> tuple[Case, ...]:
        """Return `answers` with every plain code turned into a Case."""
        return tuple(Case(each) if isinstance(each, str) else each for each in self.answers)

    def after(self, node: Node, args: Any) -> Node:
        """Return the node as a step with these args would leave it; unchanged if the kind has no effect."""
        return self.effect(node, args) if self.effect else node

    def is_alone(self, args: Any) -> bool:
        """Tell whether a step with these args runs on one node at a time."""
        if args.get("alone"):
            return True
        return self.alone(args) if callable(self.alone) else self.alone

    def apply_module(self) -> ModuleType:
        """Import the file that `apply` names."""
        return importlib.import_module(modules("apply")[self.apply])

    def register(self) -> None:
        """Add this kind to KINDS."""
        if self.phase not in PHASES:
            raise ValueError(f"step kind {self.kind}: unknown phase {self.phase}")
        KINDS[self.kind] = replace(self, plan=guarded(self.plan, self.moves)) if self.moves else self


KINDS: dict[str, StepKind] = {}


def guarded(plan: Plan[Args_co], moves: Callable[[Node, Args_co], Iterable[str]]) -> Plan[Args_co]:
    """Wrap a plan function so that it refuses to move a file that another component of the node uses."""

    def decide(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[Args_co]:
        decided = plan(node, cluster, findings)
        for path in moves(node, decided.args):
            if who := named_by(node, path):
                raise Refuse(f"{path} is also used by {who}, so it is not moved")
        return decided

    return decide


def with_repairs(cluster: Cluster, findings: Iterable[Finding]) -> tuple[Finding, ...]:
    """Return the findings with their repair, and the consent that it needs, filled in."""
    load()
    cases: dict[str, list[tuple[str, Case]]] = {}
    for kind in sorted(KINDS.values(), key=lambda k: (PHASES.index(k.phase), k.order)):
        for case in kind.cases:
            cases.setdefault(case.code, []).append((kind.kind, case))
    return tuple(_answered(f, cases[f.code], cluster) if f.code in cases else f for f in findings)


def _answered(finding: Finding, cases: list[tuple[str, Case]], cluster: Cluster) -> Finding:
    """Return the finding with its repair and its consent, each from the first case that applies."""
    # Some repairs are only chosen with their consent. Any other bound one must not change what was asked.
    cluster = cluster.allowing(for_host(cluster.bound, finding.host) & {*OF_THE_HOST, *(c.consent for __, c in cases)})
    try:
        node = cluster.node(finding.host)
        if cluster.asks_next_boot:
            quiet = (each for each in cases if each[0] in WITHOUT_RESTART and each[1].when(finding, node, cluster))
            cases = list(quiet)[:1] or cases
        repair = next((kind for kind, case in cases if case.when(finding, node, cluster)), "")
        consent = next((case.consent for __, case in cases if case.consent and case.asks(finding, node, cluster)), "")
    except Exception as error:  # a bug in one repair must not hide the others
        why = f"the repair for this finding could not be determined: {type(error).__name__}: {error}"
        return replace(finding, evidence=(*finding.evidence, why))
    return replace(finding, repair=repair, consent=consent)


@cache
def modules(half: str) -> dict[str, str]:
    """Map the name of each file *_plan.py, or of each file *_apply.py, to the full name of its module."""
    top = Path(__file__).parent
    paths = {path.name: path.relative_to(top) for path in top.rglob(f"*_{half}.py")}
    return {name: ".".join((str(__package__), *path.with_suffix("").parts)) for name, path in sorted(paths.items())}


def load() -> None:
    """Import all files that register repairs (idempotent)."""
    for module in modules("plan").values():
        importlib.import_module(module)
