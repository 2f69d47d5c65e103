"""The report in full, for -v: every finding of every node with its evidence. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace
from pathlib import Path

from .._diagnose.common.sizes import counted, grouped
from .._repair.binding import to_give
from .._repair.consents import meaning, names_in
from .._repair.step_report import StepReport
from .._run import rerun
from ..model import Cluster, Finding, Judgement, Outcome, Refusal, Step
from .consequences import walk
from .manual import see
from .report import NOT_ATTEMPTED, not_attempted, packages, repairs_title
from .terminal import Line, command

__all__ = ["in_full"]

_PLAN = "Repairs that a run would make, in this order (each node is inspected again first):"
_OF_THE_RUN = "Checks that only the run can answer:"


def in_full(
    judgement: Judgement,
    cluster: Cluster,
    done: Collection[StepReport] | None,
    inside: Collection[str],
    again: Collection[str],
) -> Iterator[Line]:
    """Yield the lines of the full report.

    `done` holds the step reports at the end of a run, and is None when the plan is shown. For the rest, see as_text.
    """
    yield Line("")
    if done is not None:
        yield from _done(done, cluster, again)
    yield from _findings(judgement, again)
    yield from _unproven(judgement.unproven)
    yield from _unknown_lines(judgement.unknown)
    if done is None:
        yield from _plan(_PLAN, judgement.steps, inside)
    else:
        yield from _plan(NOT_ATTEMPTED, not_attempted(judgement, done), inside)
    yield from _refused(judgement.refusals, cluster, again)
    if judgement.undecided:
        yield from (Line(""), Line("Not possible yet:"))
        yield from (Line(f"  {r.host}: {r.reason} ({', '.join(r.codes)})") for r in judgement.undecided)
    if judgement.forecast:
        yield from _expected("Expected to be cleared:", judgement.forecast.cleared)
        yield from _expected("Only the run can show whether these go away:", judgement.forecast.awaited)
        yield from _unknown_lines([replace(each, vital="") for each in judgement.forecast.unknown], _OF_THE_RUN)


def _expected(title: str, findings: Collection[Finding]) -> Iterator[Line]:
    """Yield the title and one line for each finding, or nothing if there are no findings."""
    if findings:
        yield from (Line(""), Line(title))
    yield from (Line(f"  {each.host}  {each.code}: {each.summary}") for each in findings)


def _findings(judgement: Judgement, again: Collection[str]) -> Iterator[Line]:
    if judgement.findings:
        yield Line("Problems (root cause first):")
    elif not judgement.forecast:
        but = ", but vital checks had no result" if judgement.unproven else ""
        yield Line(f"No {'other ' if judgement.accepted else ''}problems found{but}.")
    for depth, finding in walk(judgement.findings):
        indent = "  " + "    " * depth
        arrow = "-> " if depth else ""
        title = f"{indent}{arrow}{finding.severity.upper():8} {finding.place}  {finding.code}: {finding.summary}"
        yield Line(title, finding.severity)
        yield from (Line(f"{indent}         {line}") for line in finding.evidence)
        if playbook := rerun.playbook_for(finding.repair):
            yield Line(f"{indent}         repaired by {rerun.mention(Path(playbook).stem, again)}")
        if finding.refs and not depth:
            yield Line(f"{indent}         {see(finding.refs)}")


def _unproven(unproven: Collection[Outcome]) -> Iterator[Line]:
    """Yield the vital checks without a result, grouped by missing tool or reason, with what to do."""
    if unproven:
        yield from (
            Line(""),
            Line("Vital checks without a result (the cluster cannot be called healthy without them):"),
        )
    for group in grouped((o.lacks or o.why, o) for o in unproven).values():
        yield Line(f"  {_reason(group)}: {counted(group, 'check')}", "warning")
        for same in grouped((o.code, o) for o in group).values():
            hosts = ", ".join(dict.fromkeys(o.host for o in same))
            yield Line(f"      {same[0].code} of {hosts}: {same[0].vital}")
        lacks = group[0].lacks
        to_do = f"install {packages(lacks)} there" if lacks else "fix the reason given above"
        yield Line(f"      to do: {to_do}, then run the playbook again")


def _reason(group: list[Outcome]) -> str:
    """Return why a group of checks had no result, and on which hosts."""
    if group[0].lacks:
        return f"no {group[0].lacks} on {', '.join(dict.fromkeys(host for o in group for host in o.on))}"
    return f"{', '.join(dict.fromkeys(o.host for o in group))}: {group[0].why}"


def _unknown_lines(unknown: Collection[Outcome], title: str = "Other checks without a result:") -> Iterator[Line]:
    """Yield the non-vital checks without a result, merging nodes that have the same ones."""
    codes: dict[tuple[str, str], list[str]] = {}
    for outcome in unknown:
        if not outcome.vital:
            codes.setdefault((outcome.host, outcome.why), []).append(outcome.code)
    hosts: dict[tuple[str, str], list[str]] = {}
    for (host, why), those in codes.items():
        hosts.setdefault((", ".join(those), why), []).append(host)
    if hosts:
        yield from (Line(""), Line(title))
    for (group, why), on in hosts.items():
        yield Line(f"  {', '.join(on)}  {group}: {why}")


def _plan(title: str, steps: Collection[Step], inside: Collection[str]) -> Iterator[Line]:
    if steps:
        yield from (Line(""), Line(title))
    for number, step in enumerate(steps, 1):
        consent = f"  [consent given: {step.consent}]" if step.consent else ""
        outside = "  (excluded by --limit)" if inside and step.host not in inside else ""
        yield Line(f"  {number:2}. {step.host}: {step.title}{consent}{outside}")


def _refused(refusals: Collection[Refusal], cluster: Cluster, again: Collection[str]) -> Iterator[Line]:
    """Yield the section of refused repairs, with their diffs and how to give consent."""
    if refusals:
        yield from (Line(""), Line("Refused:"))
    for refusal in refusals:
        yield Line(f"  {refusal.host}: {refusal.reason} ({', '.join(refusal.codes)})", "warning")
        yield from (Line(f"      {line}") for line in refusal.diff)
        yield from _allowing(to_give(refusal), cluster, again)


def _allowing(consent: str, cluster: Cluster, again: Collection[str]) -> Iterator[Line]:
    """Yield what a consent means, and the command that gives it."""
    if consent:
        yield from (Line(f"      {name} means: {meaning(name)}") for name in names_in(consent) if meaning(name))
        yield Line("      to allow it:")
        yield from command(rerun.allowing(again, {*cluster.allow, *names_in(consent)}))


def _done(done: Collection[StepReport], cluster: Cluster, again: Collection[str]) -> Iterator[Line]:
    """Yield the section of attempted repairs, with their results and saved files."""
    yield Line(repairs_title(done))
    if not done:
        return
    before: tuple[str, str, str] | None = None
    for step in done:
        mark = (step.host, step.title, step.state)
        if mark != before:  # the parts of one step share one heading
            yield Line(f"  {step.host}  {step.state:7} {step.title}")
        before = mark
        for line in step.lines:
            yield Line(f"            {line}")
        if step.undone:
            yield Line(f"            {step.why}", "critical")
            yield from _allowing(step.consent, cluster, again)
    kept = dict.fromkeys(f"{step.host}:{step.backup}" for step in done if step.backup)
    if kept:
        yield from (Line(""), Line("Saved files: " + ", ".join(kept)))
    yield Line("")
