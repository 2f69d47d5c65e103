"""The report in full, for -v: every finding of every node with its evidence. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace
from pathlib import Path

from .._diagnose.common.grouping import grouped
from .._diagnose.common.sizes import counted
from .._repair.step_report import StepReport
from .._run import rerun
from ..model import Diagnosis, Finding, Outcome, Refusal, Step
from .choices import as_lines, listed
from .consequences import walk
from .entries import Writer
from .manual import see
from .report import NOT_ATTEMPTED, REFUSED, not_attempted, packages, repairs_title
from .terminal import WIDTH, Line

__all__ = ["in_full"]

_PLAN = "Repairs that a run would make, in this order (each node is inspected again first):"
_OF_THE_RUN = "Checks that only the run can answer:"


def in_full(
    diagnosis: Diagnosis,
    writer: Writer,
    done: Collection[StepReport] | None,
    inside: Collection[str],
    observed: Diagnosis | None,
) -> Iterator[Line]:
    """Yield the lines of the full report.

    `done` holds the step reports at the end of a run, and is None when the plan is shown. For the rest, see as_text.
    """
    if observed is not None:
        yield from _findings("Problems (root cause first):", observed, writer)
    if done is not None:
        yield from _done(done, writer)
    yield from _findings("Would be left:" if observed else "Problems (root cause first):", diagnosis, writer)
    yield from _unproven(diagnosis.unproven)
    yield from _unknown_lines(diagnosis.unknown)
    if done is None:
        yield from _plan(_PLAN, diagnosis.steps, inside)
    else:
        yield from _plan(NOT_ATTEMPTED, not_attempted(diagnosis, done), inside)
    yield from _refused(diagnosis.refusals, writer)
    if diagnosis.undecided:
        yield from (Line(""), Line("Not possible yet:"))
        yield from (Line(f"  {r.host}: {r.reason} ({', '.join(r.codes)})") for r in diagnosis.undecided)
    if diagnosis.forecast:
        yield from _expected("Expected to be cleared:", diagnosis.forecast.cleared)
        yield from _expected("Only the run can show whether these go away:", diagnosis.forecast.awaited)
        yield from _unknown_lines([replace(each, vital="") for each in diagnosis.forecast.unknown], _OF_THE_RUN)


def _expected(title: str, findings: Collection[Finding]) -> Iterator[Line]:
    """Yield the title and one line for each finding, or nothing if there are no findings."""
    if findings:
        yield from (Line(""), Line(title))
    yield from (Line(f"  {each.host}  {each.code}: {each.summary}") for each in findings)


def _findings(title: str, diagnosis: Diagnosis, writer: Writer) -> Iterator[Line]:
    if diagnosis.findings:
        yield from (Line(""), Line(title))
    for depth, finding in walk(diagnosis.findings):
        indent = "  " + "    " * depth
        arrow = "-> " if depth else f"{writer.numbering.of_finding(finding)} "
        text = f"{indent}{arrow}{finding.severity.upper():8} {finding.place}  {finding.code}: {finding.summary}"
        yield Line(text, finding.severity)
        yield from (Line(f"{indent}         {line}") for line in finding.evidence)
        if playbook := rerun.playbook_for(finding.repair):
            yield Line(f"{indent}         repaired by {rerun.mention(Path(playbook).stem, writer.again)}")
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
        yield Line(f"      to do: {to_do}, then run Kuberevive again")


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


def _refused(refusals: Collection[Refusal], writer: Writer) -> Iterator[Line]:
    """Yield the section of refused repairs, with their diffs and the choices."""
    if refusals:
        yield from (Line(""), Line(f"{REFUSED}:"))
    for refusal in refusals:
        yield Line(f"  {refusal.host}: {refusal.reason} ({', '.join(refusal.codes)})", "warning")
        yield from (Line(f"      {line}") for line in refusal.diff)
        yield from as_lines(listed([refusal], writer.cluster, writer.again), WIDTH, 6)


def _done(done: Collection[StepReport], writer: Writer) -> Iterator[Line]:
    """Yield the section of attempted repairs, with their results and saved files."""
    if done:
        yield from (Line(""), Line(repairs_title(done)))
    before: tuple[str, str, str] | None = None
    for step in done:
        mark = (step.host, step.title, step.state)
        if mark != before:  # the parts of one step share one heading
            yield Line(f"  {step.host}  {step.state:7} {step.title}")
        before = mark
        for line in step.changes:
            yield Line(f"            {line}")
        if step.undone:
            yield Line(f"            {step.why}", "critical")
            yield from as_lines(listed([step], writer.cluster, writer.again), WIDTH, 12)
    kept = dict.fromkeys(f"{step.host}:{step.backup}" for step in done if step.backup)
    if kept:
        yield from (Line(""), Line("Saved files: " + ", ".join(kept)))
