"""What the operator does next, the first thing first. Every run that ends with exit code 2 has at least one. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from ..._diagnose.cold.answers import RebootDiagnosis
from ..._diagnose.common.advice import Advice
from ..._diagnose.common.grouping import grouped
from ..._diagnose.common.log_lines import tidy
from ..._diagnose.common.node_gates import is_blank
from ..._diagnose.common.sizes import age
from ..._diagnose.engine import finding_types
from ..._diagnose.host.armed_shutdown import why_under_way
from ..._diagnose.site_findings import SiteFinding
from ..._diagnose.starting import makes_progress, sign_of_progress
from ..._diagnose.views.backups import last_backup
from ..._repair.binding import to_give
from ..._repair.step_report import StepReport
from ..._run import rerun
from ..._run.recovery_wait import expected
from ...model import Cluster, Diagnosis, Finding, Refusal, Step
from ..choices import listed
from ..consequences import with_consequences
from ..node_ranges import NodeNames
from ..numbering import Numbering
from ..report import COULD_NOT_TELL, REFUSED, REPAIRS, UNDECIDED, not_attempted, packages, skipped
from .advice import advice_for, where_to_run
from .headline import headline
from .login_steps import way_to_log_in
from .proof_steps import way_to_prove

__all__ = ["NextStep", "chores", "next_steps"]

_REPAIR = "Run the planned repairs"
_WAIT = "The cluster is still starting"


class NextStep(NamedTuple):
    """A whole sentence, and the words of a command."""

    text: str
    command: tuple[str, ...]
    # The kinds of repair that the command makes or allows. After a preview, a prompt offers the same.
    kinds: frozenset[str] = frozenset()
    # The operator only has to wait.
    is_wait: bool = False
    # The number of the problem, if all that the step asks for is to choose among what "Refused repairs" offers.
    decides: int = 0
    # The step in a few words, without a full stop. Every step with a command has them.
    task: str = ""
    # The node on which the command is typed; empty for the control machine.
    host: str = ""


Stopped = dict[tuple[str, str], Refusal]  # by code and host


class _Case(NamedTuple):
    """What the wording of a step depends on."""

    diagnosis: Diagnosis
    cluster: Cluster
    stopped: Stopped
    numbering: Numbering
    again: Collection[str]

    def section(self, no: Refusal) -> str:
        """Return the heading, in quotation marks, under which the report says why this repair was not made."""
        if no in self.diagnosis.refusals:
            return f'"{REFUSED}"'
        return f'"{UNDECIDED if no in self.diagnosis.undecided else REPAIRS}"'


def next_steps(
    diagnosis: Diagnosis,
    cluster: Cluster,
    done: Collection[StepReport] = (),
    inside: Collection[str] = (),
    again: Collection[str] = rerun.DEFAULT,
    *,
    is_after_run: bool = False,
    numbering: Numbering | None = None,
) -> list[NextStep]:
    """Return what the operator should do next: one entry per kind of root cause that the planned repairs leave.

    is_after_run: a run has tried to repair the cluster, even if `done` is empty. For the rest, see report_text.as_text.
    """
    if why_under_way(cluster):
        text = (
            "Let the shutdown finish, and switch the machines on again. If a shutdown without a deadline was "
            "interrupted, only wait until its lock has expired. Then run:"
        )
        return [NextStep(text, tuple(again), task="Wait until the shutdown has ended")]
    if other := cluster.locked_by:
        killed = f"If it was killed, add {other.break_option}."
        text = f"Change nothing while another run is repairing this cluster. {killed} When it has ended, run:"
        return [NextStep(text, tuple(again), task="Wait until the other run has ended")]
    names = NodeNames(node.name for node in (*cluster.hosts, *cluster.unseen))
    planned = not_attempted(diagnosis, done)
    found = []
    left = {(each.code, each.host) for each in diagnosis.findings}
    # The same command would do the same again, unless the problem of some step is gone.
    is_in_vain = (is_after_run or bool(done)) and all(
        each.state != "would" and any((code, each.host) in left for code in each.codes) for each in done
    )
    missed = [step for step in planned if not inside or step.host in inside]
    if (missed and not is_in_vain) or any(each.state == "would" for each in done):
        kinds = frozenset(each.kind for each in done if each.state == "would")
        found.append(NextStep(f"{_REPAIR}:", tuple(again), kinds, task=_REPAIR))
    elif planned and not missed:
        hosts = names.short(list(dict.fromkeys(step.host for step in planned)))
        words = tuple(word for word in again if not word.startswith(("-l ", "-l=")))
        found.append(NextStep(f"Repair {hosts}, too, which --limit has excluded:", words, task=f"Repair {hosts}"))
    stopped = _stopped(diagnosis, done)
    case = _Case(diagnosis, cluster, stopped, numbering or Numbering(diagnosis.findings), again)
    covered = {(code, step.host) for step in planned for code in step.codes}
    covered |= {(code, step.host) for step in skipped(diagnosis, done) for code in step.codes} - stopped.keys()
    # A run plans again after each step, which a prediction does only once.
    covered |= {(code, each.host) for each in done if each.state == "would" for code in each.codes} - stopped.keys()
    if planned:  # these refused repairs may become possible after the planned ones
        covered |= {(c, r.host) for r in (*diagnosis.refusals, *diagnosis.undecided) if r.later for c in r.codes}
    if restore := _from_backup(stopped, cluster, again):
        covered |= {key for key, no in stopped.items() if no.kind == "node_rebuild" and _lacks_backup(no, cluster)}
    # A master that does not answer may have newer data than the backup, so reaching that master comes first.
    found += restore if all(node.reachable or node.is_bare for node in cluster.masters) else []
    groups = _root_causes(diagnosis, cluster, covered, stopped)
    for same in groups:
        hosts = names.short(list(dict.fromkeys(tree[0].host for tree in same)))
        first = _for_problem(same[0], hosts, case)
        first = first._replace(task=f"{first.task} ({headline(same[0][0])})")
        found.append(_with_outcome(first, [each for tree in same for each in tree], done, stopped))
        found += _last_resort(same, case)
    found += restore
    told = covered | {(each.code, each.host) for same in groups for tree in same for each in tree}
    refusals = set(diagnosis.refusals)
    others = {no.kind: no for key, no in stopped.items() if key not in told and (key in left or no in refusals)}
    found += [_for_refusal(no, case) for no in others.values()]
    if missed and is_in_vain:
        # A failure comes first. Otherwise, these steps are what is most likely to help.
        found.insert(len(found) if any(each.undone for each in done) else 0, _for_missed(missed, names, case))
    if not diagnosis.critical:
        found += _for_unknown(diagnosis, cluster, names, again)
    if not found and skipped(diagnosis, done):
        failed = (each for each in done if each.undone and is_in_vain)
        text = next((f"{_outcome(s)} Remove the cause of that, then run:" for s in failed), f"{_REPAIR}:")
        found.append(NextStep(text, tuple(again), task="Run the repairs that were skipped"))
    return list(dict.fromkeys((*_for_quorum(diagnosis, again), *found)))


def _for_quorum(diagnosis: Diagnosis, again: Collection[str]) -> Iterator[NextStep]:
    """Yield the next step if a planned reboot may cost etcd its quorum, which needs no finding."""
    quorum = diagnosis.outlook.quorum if isinstance(diagnosis, RebootDiagnosis) else None
    if quorum is not None and quorum.state in ("would_be_lost", "could_not_tell"):
        text = "Reboot one etcd member at a time, and only while all others work. To see whether they do, run:"
        yield NextStep(text, rerun.another(again, "diagnose"), task="Make sure that etcd keeps its quorum")


def chores(done: Collection[StepReport], names: NodeNames) -> list[NextStep]:
    """Return what the run's repairs leave to the operator. No later run reports it, because no check finds it."""
    hosts = grouped((tidy(text).rstrip("."), step.host) for step in done for text in step.to_do)
    return [NextStep(f"{names.short(list(dict.fromkeys(on)))}: {text}.", ()) for text, on in hosts.items()]


def _for_missed(steps: Sequence[Step], names: NodeNames, case: _Case) -> NextStep:
    """Return the next step for planned repairs that a whole run has not begun."""
    hosts = names.short([step.host for step in steps if step.kind == steps[0].kind])
    what = case.numbering.name(steps[0].codes, steps[0].host)
    text = (
        f"This run has not tried to repair {what}: its command or its tags leave that repair out, or {hosts} did not"
        " answer or show the problem at that moment. If this command, without tags, does not try it either, solve it"
        " by hand:"
    )
    return NextStep(text, tuple(case.again), task=f"Repair {what}")


def _outcome(report: StepReport) -> str:
    """Say how a step has ended whose problem is still there."""
    if not report.undone:
        return f"On {report.host}, the repair has run, but the problem is left."
    return f'On {report.host}, a repair did not succeed: "{REPAIRS}" says why.'


def _with_outcome(
    step: NextStep, findings: Sequence[Finding], done: Collection[StepReport], stopped: Stopped
) -> NextStep:
    """Begin the next step with what the run has tried in vain against these findings, unless it says that already."""
    own = {(each.code, each.host) for each in findings}
    tried = [s for s in done if s.state != "would" and any((code, s.host) in own for code in s.codes)]
    last = next((each for each in reversed(tried) if each.undone), tried[-1] if tried else None)
    root = findings[0].code, findings[0].host
    if last is None or (root in stopped and stopped[root].kind == last.kind if last.undone else step.is_wait):
        return step
    if not last.undone and (no := stopped.get(root)) and no.consent and no.kind == last.kind:
        return step._replace(text=f"On {last.host}, this run has repaired all that it was allowed to. {step.text}")
    return step._replace(text=f"{_outcome(last)} {step.text}", decides=0)


def _stopped(diagnosis: Diagnosis, done: Collection[StepReport]) -> Stopped:
    """Map (code, host) to the reason why its repair was refused, is undecided or has failed."""
    undone = [Refusal(s.kind, s.host, s.codes, s.why, s.consent) for s in done if s.undone]
    return {
        (code, each.host): each for each in (*diagnosis.undecided, *undone, *diagnosis.refusals) for code in each.codes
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
    words = rerun.with_values(rerun.another(again, "restore-cluster") if is_lost else again, values)
    return [NextStep(text, words, task="Restore what is lost from a backup")]


def _lacks_backup(no: Refusal, cluster: Cluster) -> bool:
    return cluster.backup is None and no.wants_backup


def _root_causes(
    diagnosis: Diagnosis, cluster: Cluster, covered: Collection[tuple[str, str]], stopped: Stopped
) -> list[list[tuple[Finding, ...]]]:
    """Return the root causes that need the operator, each with its consequences, grouped by code and fault.

    Critical groups come first, and among them those that a consent would repair. Before all of these comes a volume
    that is not on its disk: the consent to start its pod anyway is the last resort.
    """
    trees = [(root, *more) for root, more in with_consequences(expected(diagnosis.findings, cluster))]
    groups: dict[tuple[bool, bool, str, str, str], list[tuple[Finding, ...]]] = {}
    for tree in trees:
        consent = to_give(no) if (no := _asking(tree, stopped)) else ""
        is_critical = any(each.severity == "critical" for each in tree)
        is_harmless = tree[0].severity == "info" or tree[0].settling
        if consent or not ((tree[0].code, tree[0].host) in covered or (is_harmless and not is_critical)):
            groups.setdefault((not is_critical, not consent, tree[0].code, consent, tree[0].fault), []).append(tree)
    return [groups[key] for key in sorted(groups, key=lambda key: (not key[2].startswith("host.volume_"), *key[:2]))]


def _asking(tree: Sequence[Finding], stopped: Stopped) -> Refusal | None:
    """Return the root cause's refusal that a consent lifts, or a consequence's if the cause can never be repaired."""
    own = stopped.get((tree[0].code, tree[0].host))
    asking = tree[:1] if tree[0].repair and not (own and own.is_final) else tree
    return next((no for f in asking if (no := stopped.get((f.code, f.host))) and no.consent), None)


def _for_problem(tree: Sequence[Finding], hosts: str, case: _Case) -> NextStep:
    """Return the next step for a root cause: give a consent, wait, or solve it by hand."""
    root, cluster, again = tree[0], case.cluster, tuple(case.again)
    what = case.numbering.name_of(root)
    if isinstance(root, SiteFinding):
        return NextStep(f"Solve {what} by hand: {root.advice.rstrip('.')}. Then run:", again, task=f"Solve {what}")
    if root.code == "cold.repair_not_lasting":
        text = f"Make the repair permanent, as {what} describes. To see whether {hosts} would come back, run:"
        return NextStep(text, rerun.another(again, "check-reboot"), task=f"Solve {what}")
    if root.code == "host.unreachable" and root.evidence and (way := way_to_log_in(root.host, root.evidence[0], again)):
        return NextStep(*way, task=f"Solve {what}")
    if asking := _asking(tree, case.stopped):
        return _for_consent((root.code,), root.host, asking, case)
    no = case.stopped.get((root.code, root.host))
    advice = advice_for(root, cluster)
    if root.settling and (no is None or no.later) and not advice.is_exact and makes_progress(root, cluster):
        sign = sign_of_progress(cluster, root.host)
        text = f"{_WAIT}{sign and f': {sign}'}. Wait two minutes for {what} to pass, then run:"
        return NextStep(text, again, is_wait=True, task=f"Wait for {what} to pass")
    return _by_hand(root, advice, no, case)


def _by_hand(finding: Finding, advice: Advice, no: Refusal | None, case: _Case) -> NextStep:
    """Return the next step that leaves a finding to the operator, and says why."""
    what = case.numbering.name_of(finding)
    declared = finding_types().get(finding.code)
    if no is not None:
        text = f"{case.section(no)} says why it was not repaired. With that in mind, {advice.text}."
    elif declared is not None and declared.why_manual and not finding.repair:
        text = f"{advice.text}. No repair is made, because {declared.why_manual}."
    else:
        text = f"{advice.text}."
    host, command = where_to_run(advice, finding, case.cluster)
    text = f"Solve {what} by hand: {text} Then run Kuberevive again. Begin on {host} with:"
    return NextStep(text, (command,), task=f"Solve {what}", host=host)


def _last_resort(trees: Sequence[Sequence[Finding]], case: _Case) -> list[NextStep]:
    """Offer a consent that repairs a consequence, if no consent would repair the root cause."""
    asking = (no for tree in trees for f in tree if (no := case.stopped.get((f.code, f.host))) and no.consent)
    if _asking(trees[0], case.stopped) or (first := next(asking, None)) is None:
        return []
    step, root = _for_refusal(first, case), trees[0][0]
    what = case.numbering.name_of(root)
    return [step._replace(text=f"If you cannot solve {what}, there is a last resort. {step.text}", decides=0)]


def _for_refusal(no: Refusal, case: _Case) -> NextStep:
    """Return the next step for a refused repair of a problem that outlasts its root cause."""
    what = case.numbering.name(no.codes, no.host)
    if no.consent:
        return _for_consent(no.codes, no.host, no, case)
    for finding in case.diagnosis.findings:
        if finding.host == no.host and finding.code in no.codes:
            return _by_hand(finding, advice_for(finding, case.cluster), no, case)
    text = f"Solve {what} by hand: {case.section(no)} says why it was not repaired. Then run:"
    return NextStep(text, tuple(case.again), task=f"Solve {what}")


def _for_consent(codes: Collection[str], host: str, no: Refusal, case: _Case) -> NextStep:
    """Return the next step that asks for a decision, with the command of the first choice."""
    first = next(each for each in listed([no], case.cluster, case.again) if each.command)
    what = case.numbering.name(codes, host)
    text = (
        f"The repair of {what} needs your decision."
        f" Read the choices under {case.section(no)}. For choice {first.letter}, run:"
    )
    number = case.numbering.of_root(codes, host) if no in case.diagnosis.refusals else 0
    return NextStep(text, first.command, frozenset((no.kind,)), decides=number, task=f"Choose what to do about {what}")


def _for_unknown(
    diagnosis: Diagnosis, cluster: Cluster, names: NodeNames, again: Collection[str]
) -> Iterator[NextStep]:
    """Yield a next step for each reason why a vital check had no result."""
    for same in grouped((each.lacks, each) for each in diagnosis.unproven).values():
        hosts = names.short(list(dict.fromkeys(host for each in same for host in each.on or (each.host,))))
        task = "Prove that the cluster is healthy"
        if lacks := same[0].lacks:
            yield NextStep(f"Install {packages(lacks)} on {hosts}, then run:", tuple(again), task=task)
        elif way := way_to_prove(same, cluster, names, again):
            yield NextStep(*way, task=task)
        elif cluster.is_from_archive and not same[0].has_run:
            text = "The archive is not enough to call the cluster healthy. Inspect the cluster itself:"
            yield NextStep(text, rerun.another(again, "diagnose"), task=task)
        else:
            text = f'Remove the reason why a vital check has no result on {hosts}: see * under "{COULD_NOT_TELL}".'
            if sign := sign_of_progress(cluster, same[0].host):
                slower = rerun.with_values(again, {"kuberevive_time_factor": "3"})
                text = f"{text} The node may only be slow, because {sign}. To give it more time:"
                yield NextStep(text, slower, task=task)
            else:
                yield NextStep(f"{text} Then run:", tuple(again), task=task)
