"""Turn findings into ordered steps and refusals. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import fields, replace
from typing import Any

from ..._diagnose.common.node_gates import clock_problem, exclusion, is_blank
from ..._diagnose.etcd.etcd_split import wrong_cluster
from ..._diagnose.views.node_names import named_twice
from ..._inspect.distributions import foreign
from ...codec import to_plain
from ...model import Choice, Cluster, Finding, Node, Refusal, Step, by_key, once
from .. import pod_counts, registry
from ..binding import bind, for_host, is_covered, name_of
from ..consents import names_in, to_apply
from ..guards.kubelet_gate.gate import check_kubelets
from ..guards.shutdown_gate import ENDS_SHUTDOWN, check_shutdown
from ..guards.upgrade_gate import check_upgrade
from ..guards.volume_gate import check_volumes
from ..phases import PHASE, PHASES
from ..registry import Refuse
from . import edited_objects
from .misfits import why_held_back
from .prerequisites import skip_futile_steps

__all__ = ["if_allowed", "plan", "rank", "rounds", "rounds_after_failure", "without_finding"]

# These consents change the findings themselves, so planning again with the same findings says nothing about them.
_CHANGE_FINDINGS = ("host.gone=", "pki.keys_from=", "host.address_move=", "etcd.start_empty", "pki.new_keys")


def plan(cluster: Cluster, findings: tuple[Finding, ...]) -> tuple[tuple[Step, ...], tuple[Refusal, ...]]:
    """Plan the repairs of the findings. Return the steps in run order (phase, order, host), and the refusals."""
    registry.load()
    wanted, known = _by_step(findings), by_key(findings)
    held = {key: why for key, grouped in wanted.items() if (why := why_held_back(grouped, known))}
    steps, refusals = _decide_all(cluster, {key: grouped for key, grouped in wanted.items() if key not in held})
    refusals += [Refusal(kind, host, _codes(wanted[host, kind]), why) for (host, kind), why in held.items()]
    # Follow-up steps (StepKind.then) inherit the findings of the step before them, whose consent is already checked.
    following = tuple(
        replace(finding, repair=then, consent="")
        for step in steps
        if (then := registry.KINDS[step.kind].then) and (step.host, then) not in wanted and not cluster.asks_next_boot
        for finding in wanted[step.host, step.kind]
    )
    more, refused = _decide_all(cluster, _by_step(following))
    steps = sorted(steps + more, key=rank)
    kept, skipped = skip_futile_steps(cluster, findings, steps, refusals + refused)
    return _with_own_starts(kept), (*refusals, *refused, *skipped)


def _with_own_starts(steps: Sequence[Step]) -> tuple[Step, ...]:
    """Give each step that stops the kubelet of a Ready node its start, which must come before the next stop."""
    planned = {(step.kind, step.host): step for step in steps}

    def with_start(step: Step) -> Step:
        start = planned.get((registry.KINDS[step.kind].then, step.host))
        if start is None or not step.args.get("alone") or step.args.get("keeps_kubelet"):
            return step
        return replace(step, args={**step.args, "then": to_plain(start)})

    return tuple(map(with_start, steps))


def without_finding(kind: str, node: Node, cluster: Cluster, plan_it: registry.Plan[Any] | None = None) -> Step | None:
    """Plan a step that no finding asks for, with all the guards of a planned one. Return None if one refuses it.

    plan_it takes the place of the kind's own function.
    """
    registry.load()
    own = registry.KINDS[kind]
    step = _decide_bound(replace(own, plan=plan_it or own.plan), node, cluster, ())
    kept = skip_futile_steps(cluster, (), [step], ())[0] if isinstance(step, Step) else []
    return next(iter(kept), None)


def rounds(steps: Iterable[Step]) -> list[list[str]]:
    """Group the kinds of these steps into rounds that can run at once. A node has at most one step per round."""
    hosts: dict[str, set[str]] = {}
    for step in steps:
        hosts.setdefault(step.kind, set()).add(step.host)

    def is_independent(one: str, other: str) -> bool:
        first, second = registry.KINDS[one], registry.KINDS[other]
        return bool(first.touches and second.touches) and first.phase == second.phase and not hosts[one] & hosts[other]

    found: list[list[str]] = []
    for kind in hosts:
        if found and all(is_independent(kind, other) for other in found[-1]):
            found[-1].append(kind)
        else:
            found.append([kind])
    return found


def rounds_after_failure(planned: Sequence[Sequence[str]], failed: str) -> list[list[str]]:
    """Return the rounds that a host still runs after its step of that kind has failed."""
    registry.load()
    at = next((number for number, kinds in enumerate(planned, 1) if failed in kinds), 0)
    if failed in registry.KINDS and registry.KINDS[failed].may_fail:
        return [list(kinds) for kinds in planned[at:]]
    # An earlier step, or the failed one, may have stopped what such a step starts again.
    starting = {kind.then for kind in registry.KINDS.values()}
    return [[kind] for kinds in planned[at:] for kind in kinds if kind in starting]


def _decide_all(
    cluster: Cluster, wanted: dict[tuple[str, str], tuple[Finding, ...]]
) -> tuple[list[Step], list[Refusal]]:
    """Plan each wanted repair, by host and kind, and return the steps and the refusals."""
    steps: list[Step] = []
    refusals: list[Refusal] = []
    for (host, kind), grouped in wanted.items():
        node = cluster.node(host)
        if is_blank(node) and kind != "node_rebuild":
            continue  # a partial repair would not make it a node again
        decided = _decide_bound(registry.KINDS[kind], node, cluster, grouped)
        if isinstance(decided, Step):
            steps.append(decided)
        else:
            refusals.append(decided)
    return steps, refusals


def _decide_bound(
    kind: registry.StepKind, node: Node, cluster: Cluster, findings: tuple[Finding, ...]
) -> Step | Refusal:
    """Plan one kind of repair on one node. A bound consent only counts if it covers the question that the plan asks."""
    used: list[str] = []
    while True:
        allowed = cluster.allowing(frozenset(map(name_of, used)))
        try:
            step = _decide(kind, node, allowed, findings)
        except Refuse as first:
            if not (more := _covered(_forms(first, kind.kind, node, cluster), allowed)):
                no, then = _with_consent(_bound(first, kind.kind, node), kind, node, allowed, findings)
                no = _with_effects(no, then, allowed)
                return Refusal(
                    kind.kind, node.name, _codes(findings), **{f.name: getattr(no, f.name) for f in fields(no)}
                )
        else:
            if not (more := _covered(_optional_forms(kind, node, allowed, findings), allowed)):
                return replace(step, bound_consent=" ".join(used))
        used += more


def _bound(no: Refuse, kind: str, node: Node) -> Refuse:
    """Return the refusal with the bound form of its consent."""
    return replace(no, bound_consent=no.bound_consent or bind(no.consent, kind, node.name, no.covers))


def _forms(no: Refuse, kind: str, node: Node, cluster: Cluster) -> Iterator[str]:
    """Yield the bound consents that would answer the refusal."""
    if not for_host(cluster.bound, node.name):
        return
    # A repair that only waits for another one passes that one's question on, and has its answer.
    for asking in registry.KINDS if no.repeats else (kind,):
        yield from names_in(_bound(no, asking, node).bound_consent)
        # A consent to the step as such covers any reason, but no diff.
        yield from names_in("" if no.diff else bind(no.consent, asking, node.name))


def _optional_forms(
    kind: registry.StepKind, node: Node, cluster: Cluster, findings: tuple[Finding, ...]
) -> Iterator[str]:
    """Yield the bound consents with which a step that is possible without them would do more."""
    for name in sorted(for_host(cluster.bound, node.name) - cluster.allow):
        # An earlier try of this step may have stopped on the node for a consent that no plan asks for.
        yield bind(name, kind.kind, node.name)
        # A preview asks for the rest of a repair after it has predicted the part that needs no consent.
        with suppress(Refuse):
            whole = _planned(kind, node, cluster.allowing(frozenset((name,))), findings)
            if name in names_in(whole.consent):
                yield bind(name, kind.kind, node.name, whole.covers)


def _covered(forms: Iterable[str], cluster: Cluster) -> list[str]:
    """Return those of the bound consents that the operator gave, and whose names are not allowed yet."""
    return [
        each for each in dict.fromkeys(forms) if is_covered(each, cluster.bound) and name_of(each) not in cluster.allow
    ]


def _with_effects(no: Refuse, step: Step | None, cluster: Cluster) -> Refuse:
    """Add how many pods restart, and who will undo the edit. What restarts on all nodes is a risk of the consent."""
    own = (*pod_counts.of_step(cluster, step), *edited_objects.for_question(cluster, step)) if step else ()
    everywhere = tuple(filter(None, pod_counts.followers(cluster, no.consent)))
    choices = (*no.choices, Choice("", risks=everywhere, is_proposed=True)) if everywhere else no.choices
    return replace(no, reason=pod_counts.added(no.reason, own), choices=choices)


def if_allowed(refusal: Refusal, cluster: Cluster, findings: tuple[Finding, ...]) -> Step | None:
    """Return the step that would be planned if the refusal's consent were given, or None if that is not known yet."""
    own = tuple(f for f in findings if (f.host, f.repair) == (refusal.host, refusal.kind))
    no, allowed = Refuse(refusal.reason, refusal.consent), for_host(cluster.bound, refusal.host)
    cluster = cluster.allowing(allowed - set(names_in(refusal.consent)))
    return _with_consent(no, registry.KINDS[refusal.kind], cluster.node(refusal.host), cluster, own)[1]


def _with_consent(
    no: Refuse, kind: registry.StepKind, node: Node, cluster: Cluster, findings: tuple[Finding, ...]
) -> tuple[Refuse, Step | None]:
    """Plan the repair as if its consent were given. Return the refusal to report, and the step or None.

    Nobody is asked for a consent that only leads to another refusal. If it leads to a second question, both are asked
    at once.
    """
    names = frozenset(names_in(no.consent))
    if not names or names <= cluster.allow or any(name.startswith(_CHANGE_FINDINGS) for name in names):
        return no, None
    try:
        return no, _decide(kind, node, cluster.allowing(names), findings)
    except Refuse as then:
        if then.later or names & set(names_in(then.consent)):
            return no, None
        if not then.consent:
            return then, None
        both = Refuse(f"{no.reason}; {then.reason}", f"{no.consent} {then.consent}", diff=(*no.diff, *then.diff))
        both.bound_consent = f"{no.bound_consent} {_bound(then, kind.kind, node).bound_consent}"
        both.wants_backup = no.wants_backup or then.wants_backup
        both.change = no.change or then.change
        both.choices = (*no.choices, *then.choices)
        return _with_consent(both, kind, node, cluster, findings)


def _decide(kind: registry.StepKind, node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Step:
    """Plan one kind of repair on one node and return its step, or raise Refuse."""
    _check_allowed(kind, node, cluster)
    planned = _planned(kind, node, cluster, findings)
    used = _given_consent(kind, planned, cluster, findings)
    of_volumes = check_volumes(kind, node, cluster, findings, planned.args)
    passed = check_kubelets(kind, node, cluster, planned.args)
    used = " ".join(filter(None, (used, of_volumes, *passed.consents)))
    seen = node.seen_at.isoformat() if node.seen_at else ""
    phase = planned.phase or kind.phase
    args = {**planned.args, "keeps_kubelet": True} if cluster.asks_next_boot else planned.args
    if passed.is_alone:
        args = {**args, "alone": True}
    step = Step(kind.kind, phase, node.name, planned.title, _codes(findings), args, used, seen, choices=planned.choices)
    warnings = edited_objects.warnings(cluster, step) if kind.edits else ()
    return replace(step, warnings=warnings if kind.then else (*warnings, *passed.warnings))


def _planned(kind: registry.StepKind, node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> registry.Planned:
    """Call the kind's own plan. Raise Refuse, also for a bug in it, which must not hide the other repairs."""
    try:
        return kind.plan(node, cluster, findings)
    except Refuse:
        raise
    except Exception as error:
        raise Refuse(f"{kind.kind} could not be planned: {type(error).__name__}: {error}") from error


def _given_consent(
    kind: registry.StepKind, planned: registry.Planned, cluster: Cluster, findings: tuple[Finding, ...]
) -> str:
    """Return the consent that covers the step, or "" if the step is free. Raise Refuse if a consent is missing."""
    needed = [consent for consent in (planned.consent, *(finding.consent for finding in findings)) if consent]
    if not needed and not kind.free:
        needed = [to_apply(kind.kind)]
    for name in (name for consent in needed for name in names_in(consent)):
        if name not in cluster.allow:
            no = Refuse(f"{planned.title}: this needs consent", name, covers=planned.covers, choices=planned.choices)
            no.change = planned.title if name == to_apply(kind.kind) else ""
            raise no
    return next(iter(needed), "")


def _check_allowed(kind: registry.StepKind, node: Node, cluster: Cluster) -> None:
    """Raise Refuse if no step of this kind may run on the node, whatever its findings are."""
    today = cluster.before_boot.node(node.name) if cluster.before_boot else node
    if not node.reachable and not node.is_bare:
        raise Refuse(f"this node is unreachable: {node.why}")
    if cluster.asks_next_boot and kind.kind not in registry.WITHOUT_RESTART:
        raise Refuse(f"{kind.kind} may restart or change what is running, so it is left to kuberevive recover")
    other = _foreign_node(cluster)
    if other is not None:
        raise Refuse(f"{other.name}: {foreign(other.distribution)}")
    check_shutdown(kind.kind, cluster)
    if cluster.locked_by is not None:
        raise Refuse(f"no node is changed: {cluster.locked_by.sentence}")
    if kind.kind == ENDS_SHUTDOWN:  # it needs no disk, and all other repairs wait for it
        return
    check_upgrade(node, cluster)
    if twice := named_twice(cluster):
        names = " and ".join(next(iter(twice.values())))
        raise Refuse(f"no node is changed: {names} are the same machine: remove one of them from the inventory")
    if why := exclusion(node, holds=kind.holds) and exclusion(today, holds=kind.holds):
        raise Refuse(f"this node is not changed: {why}")
    if PHASE[kind.phase].starts_kubelets and not _may_precede_restore(kind, node) and (why := wrong_cluster(cluster)):
        raise Refuse(f"{why}, so a kubelet that starts would stop its pods: restore etcd first", later=True)
    if kind.signs and (why := clock_problem(today, cluster.before_boot or cluster)):
        raise Refuse(f"{why}: new certificates would not be valid on all nodes; correct the clock first")


def _may_precede_restore(kind: registry.StepKind, node: Node) -> bool:
    """Tell whether the step may run before etcd is restored.

    The restore needs the masters' kubelets, but no restart of one that works.
    """
    return node.is_master and not (kind.phase != "controllers" and node.kubelet is not None and node.kubelet.healthy)


def _codes(findings: tuple[Finding, ...]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(f.code for f in findings))


@once
def _foreign_node(cluster: Cluster) -> Node | None:
    """Return the first node of another Kubernetes distribution, or None."""
    return next((n for n in cluster.nodes if n.distribution), None)


def _by_step(findings: tuple[Finding, ...]) -> dict[tuple[str, str], tuple[Finding, ...]]:
    """Group the findings that have a repair, and are not accepted, by (host, kind of repair)."""
    groups: dict[tuple[str, str], list[Finding]] = {}
    for finding in findings:
        if finding.repair and not finding.accepted:
            groups.setdefault((finding.host, finding.repair), []).append(finding)
    return {key: tuple(value) for key, value in groups.items()}


def rank(step: Step) -> tuple[int, int, str]:
    """Return the step's sort key: its phase, the order of its kind, its host."""
    kind = registry.KINDS[step.kind]
    return (PHASES.index(step.phase), kind.order, step.host)
