"""What the operator does next, the first thing first. Every run that ends with exit code 2 has at least one. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from .._diagnose.cold.answers import RebootJudgement
from .._diagnose.common.log_lines import tidy
from .._diagnose.common.node_gates import is_blank
from .._diagnose.common.sizes import age, grouped
from .._diagnose.site_findings import SiteFinding
from .._diagnose.starting import makes_progress, sign_of_progress
from .._diagnose.views.backups import last_backup
from .._repair.binding import to_give
from .._repair.consents import names_in
from .._repair.step_report import StepReport
from .._run import rerun
from .._run.settling import expected
from ..model import Cluster, Finding, Judgement, Refusal, Step
from .advice import advice_for
from .consequences import with_consequences
from .node_ranges import NodeNames
from .proof_steps import way_to_prove
from .report import not_attempted, packages, skipped

__all__ = ["NextStep", "first_of", "next_steps"]

_REPAIR = "Run the planned repairs."
_WAIT = "The cluster is still starting"


class NextStep(NamedTuple):
    """A whole sentence, and the words of a command."""

    text: str
    command: tuple[str, ...]
    # Only for an operator who cannot take the step before this one.
    is_last_resort: bool = False


def next_steps(
    judgement: Judgement,
    cluster: Cluster,
    done: Collection[StepReport] = (),
    inside: Collection[str] = (),
    again: Collection[str] = rerun.DEFAULT,
    *,
    is_after_run: bool = False,
) -> list[NextStep]:
    """Return what the operator should do next: one entry per kind of root cause that the planned repairs leave.

    is_after_run: a run has tried to repair the cluster, even if `done` is empty. For the rest, see report_text.as_text.
    """
    if other := cluster.locked_by:
        killed = f"If it was killed, add {other.break_option}."
        text = f"Change nothing while another run is repairing this cluster. {killed} When it has ended, run:"
        return [NextStep(text, tuple(again))]
    names = NodeNames(node.name for node in (*cluster.hosts, *cluster.unseen))
    planned = not_attempted(judgement, done)
    found = []
    left = {(each.code, each.host) for each in judgement.findings}
    # The same command would do the same again, unless the problem of some step is gone.
    is_in_vain = (is_after_run or bool(done)) and all(
        each.state != "would" and any((code, each.host) in left for code in each.codes) for each in done
    )
    missed = [step for step in planned if not inside or step.host in inside]
    if (missed and not is_in_vain) or any(each.state == "would" for each in done):
        found.append(NextStep(_REPAIR, tuple(again)))
    elif planned and not missed:
        hosts = names.short(list(dict.fromkeys(step.host for step in planned)))
        words = tuple(word for word in again if not word.startswith(("-l ", "-l=")))
        found.append(NextStep(f"Repair {hosts}, too, which --limit has excluded:", words))
    stopped = _stopped(judgement, done)
    covered = {(code, step.host) for step in planned for code in step.codes}
    covered |= {(code, step.host) for step in skipped(judgement, done) for code in step.codes} - stopped.keys()
    if planned:  # these refused repairs may become possible after the planned ones
        covered |= {(c, r.host) for r in (*judgement.refusals, *judgement.undecided) if r.later for c in r.codes}
    if restore := _from_backup(stopped, cluster, again):
        covered |= {key for key, no in stopped.items() if no.kind == "node_rebuild" and _lacks_backup(no, cluster)}
    # A master that does not answer may have newer data than the backup, so reaching that master comes first.
    found += restore if all(node.reachable or node.is_bare for node in cluster.masters) else []
    groups = _root_causes(judgement, cluster, covered, stopped)
    for same in groups:
        hosts = names.short(list(dict.fromkeys(tree[0].host for tree in same)))
        first = _for_problem(same[0], hosts, stopped, cluster, again)
        found.append(_with_outcome(first, [each for tree in same for each in tree], done))
        found += _last_resort(same, stopped, cluster, again)
    found += restore
    told = covered | {(each.code, each.host) for same in groups for tree in same for each in tree}
    refusals = set(judgement.refusals)
    others = {no.kind: no for key, no in stopped.items() if key not in told and (key in left or no in refusals)}
    found += [_for_refusal(no, cluster, again) for no in others.values()]
    if missed and is_in_vain:
        # A failure comes first. Otherwise, these steps are what is most likely to help.
        found.insert(len(found) if any(each.undone for each in done) else 0, _for_missed(missed, names, again))
    if not judgement.critical:
        found += _for_unknown(judgement, cluster, names, again)
    if not found and skipped(judgement, done):
        failed = (each for each in done if each.undone and is_in_vain)
        step = next(
            (NextStep(f"{_outcome(s)} Remove the cause of that, then run:", tuple(again)) for s in failed), None
        )
        found.append(step or NextStep(_REPAIR, tuple(again)))
    return list(dict.fromkeys((*_for_quorum(judgement, again), *found)))


def _for_quorum(judgement: Judgement, again: Collection[str]) -> Iterator[NextStep]:
    """Yield the next step if a planned reboot may cost etcd its quorum, which needs no finding."""
    quorum = judgement.outlook.quorum if isinstance(judgement, RebootJudgement) else None
    if quorum is not None and quorum.state in ("would_be_lost", "could_not_tell"):
        text = "Reboot one etcd member at a time, and only while all others work. To see whether they do, run:"
        yield NextStep(text, rerun.another(again, "diagnose"))


def first_of(steps: Sequence[NextStep]) -> list[NextStep]:
    """Return the first next step and its last resort, for an operator who cannot solve the problem by hand."""
    return [*steps[:1], *(each for each in steps[1:2] if each.is_last_resort)]


def _for_missed(steps: Sequence[Step], names: NodeNames, again: Collection[str]) -> NextStep:
    """Return the next step for planned repairs that a whole run has not begun."""
    hosts = names.short([step.host for step in steps if step.kind == steps[0].kind])
    text = (
        f"This run has not tried {steps[0].kind} on {hosts}: it left out the phase {steps[0].phase}, or the node"
        " did not answer or show the problem at that moment. Run all phases, without tags. If that has been done,"
        f" solve {', '.join(steps[0].codes)} by hand:"
    )
    return NextStep(text, tuple(again))


def _outcome(report: StepReport) -> str:
    """Say how a step has ended whose problem is still there."""
    if not report.undone:
        return f"On {report.host}, {report.kind} has run, but the problem is left."
    return f'On {report.host}, "{report.title}" did not succeed: {tidy(report.why).rstrip(".")}.'


def _with_outcome(step: NextStep, findings: Sequence[Finding], done: Collection[StepReport]) -> NextStep:
    """Begin the next step with what the run has tried in vain against these findings, unless it says that already."""
    own = {(each.code, each.host) for each in findings}
    tried = [s for s in done if s.state != "would" and any((code, s.host) in own for code in s.codes)]
    last = next((each for each in reversed(tried) if each.undone), tried[-1] if tried else None)
    if last is None or f'"{last.title}"' in step.text or (not last.undone and step.text.startswith(_WAIT)):
        return step
    return step._replace(text=f"{_outcome(last)} {step.text}")


Stopped = dict[tuple[str, str], Refusal]  # by code and host


def _stopped(judgement: Judgement, done: Collection[StepReport]) -> Stopped:
    """Map (code, host) to the reason why its repair was refused, is undecided or has failed."""
    undone = [
        Refusal(s.kind, s.host, s.codes, f'"{s.title}" did not succeed: {s.why}', s.consent) for s in done if s.undone
    ]
    return {
        (code, each.host): each for each in (*judgement.undecided, *undone, *judgement.refusals) for code in each.codes
    }


def _from_backup(stopped: Stopped, cluster: Cluster, again: Collection[str]) -> list[NextStep]:
    """Return the command that opens a backup, if a repair lacks one, and one is known or nothing else can help."""
    last, is_lost = last_backup(cluster), bool(cluster.masters) and all(map(is_blank, cluster.masters))
    is_wanted = any(_lacks_backup(no, cluster) for no in stopped.values())
    if cluster.backup is not None or not ((is_wanted or is_lost) if last else (is_wanted and is_lost)):
        return []
    values = {"kuberevive_backup": last[1] if last else "LOCATION", "kuberevive_backup_key": "KEYFILE"}
    which = (
        f"the backup from {age(last[0], cluster.now)}"
        if last
        else "a backup, if you have one (its directory or bucket is LOCATION)"
    )
    if last and last[1].startswith("s3://"):
        which += "; storage that is not Amazon's also needs -e kuberevive_backup_endpoint=URL"
    text = f"Restore what is lost from {which}. Replace KEYFILE with the file of its private key, and run:"
    return [NextStep(text, rerun.with_values(rerun.another(again, "restore-cluster") if is_lost else again, values))]


def _lacks_backup(no: Refusal, cluster: Cluster) -> bool:
    return cluster.backup is None and no.wants_backup


def _root_causes(
    judgement: Judgement, cluster: Cluster, covered: Collection[tuple[str, str]], stopped: Stopped
) -> list[list[tuple[Finding, ...]]]:
    """Return the root causes that need the operator, each with its consequences, grouped by code.

    Critical groups come first, and among them those that a consent would repair. Before all of these comes a volume
    that is not on its disk: the consent to start its pod anyway is the last resort.
    """
    trees = [(root, *more) for root, more in with_consequences(expected(judgement.findings, cluster))]
    groups: dict[tuple[bool, bool, str, str], list[tuple[Finding, ...]]] = {}
    for tree in trees:
        consent = _consent(tree, stopped)
        is_critical = any(each.severity == "critical" for each in tree)
        is_harmless = tree[0].severity == "info" or tree[0].settling
        if consent or not ((tree[0].code, tree[0].host) in covered or (is_harmless and not is_critical)):
            groups.setdefault((not is_critical, not consent, tree[0].code, consent), []).append(tree)
    return [groups[key] for key in sorted(groups, key=lambda key: (not key[2].startswith("host.volume_"), *key[:2]))]


def _consent(tree: Sequence[Finding], stopped: Stopped) -> str:
    """Return the consent that the root cause needs, or a consequence's if the root cause can never be repaired."""
    own = stopped.get((tree[0].code, tree[0].host))
    asking = tree[:1] if tree[0].repair and not (own and own.is_final) else tree
    return next((to_give(no) for f in asking if (no := stopped.get((f.code, f.host))) and no.consent), "")


def _for_problem(
    tree: Sequence[Finding], hosts: str, stopped: Stopped, cluster: Cluster, again: Collection[str]
) -> NextStep:
    """Return the next step for a root cause: give a consent, wait, or solve it by hand."""
    root = tree[0]
    what = f"{root.code} on {hosts}"
    if isinstance(root, SiteFinding):
        return NextStep(f"Solve this by hand: {what}: {root.advice.rstrip('.')}. Then run:", tuple(again))
    if root.code == "cold.repair_not_lasting":
        return NextStep(
            f"Find out whether {hosts} would come back after a reboot:", rerun.another(again, "check-reboot")
        )
    if consent := _consent(tree, stopped):
        return _asking(what, consent, cluster, again)
    no = stopped.get((root.code, root.host))
    advice = advice_for(root, cluster)
    if root.settling and (no is None or no.later) and not advice.is_exact and makes_progress(root, cluster):
        sign = sign_of_progress(cluster, root.host)
        return NextStep(f"{_WAIT} ({what}){sign and f': {sign}'}. Wait two minutes, then run:", tuple(again))
    text = tidy(no.reason) if no is not None and not advice.is_exact else advice.text
    return NextStep(
        f"Solve this by hand: {what}: {text}. Then run again. Begin on {root.host} with:", (advice.command,)
    )


def _last_resort(
    trees: Sequence[Sequence[Finding]], stopped: Stopped, cluster: Cluster, again: Collection[str]
) -> list[NextStep]:
    """Offer a consent that repairs a consequence, if no consent would repair the root cause."""
    asking = (no for tree in trees for f in tree if (no := stopped.get((f.code, f.host))) and no.consent)
    if _consent(trees[0], stopped) or (first := next(asking, None)) is None:
        return []
    step = _for_refusal(first, cluster, again)
    return [NextStep(f"If that is not possible, r{step.text[1:]}", step.command, is_last_resort=True)]


def _for_refusal(no: Refusal, cluster: Cluster, again: Collection[str]) -> NextStep:
    """Return the next step for a refused repair of a problem that outlasts its root cause."""
    what = f"{', '.join(no.codes)} on {no.host}"
    if no.consent:
        return _asking(what, to_give(no), cluster, again)
    return NextStep(f"Solve this by hand: {what}: {tidy(no.reason)}. Then run:", tuple(again))


def _asking(what: str, consent: str, cluster: Cluster, again: Collection[str]) -> NextStep:
    """Return the next step that asks for a consent, with the command that gives it."""
    text = f"Read why the repair of {what} needs your consent. If you agree, run:"
    return NextStep(text, rerun.allowing(again, {*cluster.allow, *names_in(consent)}))


def _for_unknown(
    judgement: Judgement, cluster: Cluster, names: NodeNames, again: Collection[str]
) -> Iterator[NextStep]:
    """Yield a next step for each reason why a vital check had no result."""
    for same in grouped((each.lacks, each) for each in judgement.unproven).values():
        hosts = names.short(list(dict.fromkeys(host for each in same for host in each.on or (each.host,))))
        if lacks := same[0].lacks:
            yield NextStep(f"Install {packages(lacks)} on {hosts}, then run:", tuple(again))
        elif way := way_to_prove(same, cluster, names, again):
            yield NextStep(*way)
        else:
            text = f"Remove the reason why {same[0].code} has no result on {same[0].host}: {tidy(same[0].why)}."
            if sign := sign_of_progress(cluster, same[0].host):
                slower = rerun.with_values(again, {"kuberevive_time_factor": "3"})
                yield NextStep(f"{text} The node may only be slow, because {sign}. To give it more time:", slower)
            else:
                yield NextStep(f"{text} Then run:", tuple(again))
