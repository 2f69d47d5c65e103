"""The report for a terminal: what matters most comes first, and each sentence comes once. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace

from .._diagnose.applications.census import Census, census
from .._diagnose.applications.containers import container_census
from .._diagnose.cold.answers import RebootDiagnosis
from .._diagnose.common.log_lines import tidy
from .._diagnose.health_tests.table import Row, table
from .._repair.step_report import StepReport
from .._run import rerun
from ..model import Cluster, Diagnosis, Refusal, Step
from . import choices, reboot_text
from .changes_text import as_section
from .entries import PLAN, PROBLEMS, Entry, Section, Writer
from .manual import see, where_is_manual
from .no_cause import NoCause, as_screen
from .numbering import Numbering, Problem
from .report import NOT_ATTEMPTED, SKIPPED, not_attempted, repairs_title, skipped, tone, verdict
from .report_full import in_full
from .summary.customers import customer_sections
from .summary.glance import glance, own_checks
from .summary.next_steps import chores, next_steps
from .summary.opening import Opening, opening
from .summary.to_do import LEFT, NEXT, ToDo, to_do
from .summary.upgrade_text import upgrade_text
from .terminal import WIDTH, Line, Paint, Tone, aligned, command, filled, plain, printed, wrapped
from .told import Item, Told
from .what_changed import what_changed

__all__ = ["as_text", "items_of"]

_WORKLOADS = 10  # listed without -v
_CONTAINERS = 50  # workloads that are listed with -v, if the API cannot tell
_GOES_ON = "This run now makes its repairs, and then reports what is left."
_TONES: dict[str, Tone] = {"critical": "critical", "warning": "warning"}


def as_text(
    diagnosis: Diagnosis,
    cluster: Cluster,
    *,
    show: str,
    inside: Collection[str] = (),
    done: Collection[StepReport] = (),
    again: Collection[str] = rerun.DEFAULT,
    full: bool = False,
    paint: Paint | None = None,
    columns: int = WIDTH,
    told: Told | None = None,
    observed: tuple[Diagnosis, Cluster] | None = None,
    is_check: bool = False,
    prompted: Collection[str] | None = None,
    no_cause: NoCause | None = None,
    files: str = "",
) -> str:
    """Render the report for a terminal.

    show: "diagnosis", "end" (what a run has done and what is left), or "plan" (what precedes a run's repairs).
    inside: the hosts of --limit.
    again: the command that repairs this cluster (see rerun).
    full: every finding of every node, with all its evidence.
    told: what the command has printed before; None if no run has begun.
    observed: at the end of --check, the diagnosis and the cluster without the predicted steps.
    prompted: the kinds of repair about which a prompt follows this report; None unless it is the command's preview.
    files: the sentence that says where the report is saved.
    """
    is_end, now = show == "end", observed or (diagnosis, cluster)
    numbering = Numbering(diagnosis.findings, observed[0].findings if observed else None)
    writer = Writer(cluster, numbering, again, is_brief=True)
    body = _Body(writer, diagnosis, now, inside, told or Told(), prompted or ())
    ended, old = (done, [each.number for each in body.old]) if is_end else (None, [])
    first = opening(diagnosis, cluster, numbering, done=ended, observed=observed, is_check=is_check, old=old)
    is_again = prompted is not None and body.has_only_old_problems  # the same preview, with more consents
    parts = body.again(done) if is_again else body.at_the_end(done) if is_end else body.before(show == "plan")
    sections = [each for each in parts if each]
    if full:
        every = in_full(diagnosis, writer, done if is_end else None, inside, observed[0] if observed else None)
        middle = [line if line.tone == "command" else Line(tidy(line.text), line.tone) for line in every]
        middle += _all_lines([as_section(what_changed(*now), writer.names, is_brief=False)], columns)
    else:
        middle = list(_all_lines(sections, columns))
    if show == "plan":
        first = first.without_problems if body.has_only_old_problems else first
        top = _opening(first, None, tone(diagnosis), columns, "Applications, before the repairs")
        return printed([*top, *map(Line, filled(_GOES_ON, columns, rest="")), *middle, Line(""), Line("")], paint)

    steps = next_steps(
        diagnosis, cluster, done, inside, again, is_after_run=is_end and told is not None, numbering=numbering
    )
    offered = () if prompted is None else {*prompted, *(step.kind for step in done)}
    work = to_do(steps, chores(done, writer.names), sections, offered)
    lines = list(_opening(first.without_problems if is_again else first, work.first, tone(now[0]), columns))
    if isinstance(diagnosis, RebootDiagnosis):
        lines += [Line(""), *reboot_text.as_lines(diagnosis.outlook)]
    lines += [*middle, *_all_lines([writer.accepted(diagnosis)], columns)]
    lines += as_screen(no_cause, columns, full=full) if no_cause else ()
    if not cluster.asks_next_boot and not is_again:
        lines += _of_cluster(writer, *now, columns, full=full, is_end=is_end)
    lines += [*_all_lines([_left(work)], columns), Line("")]
    has_refs = any(entry.refs for each in sections for entry in each.entries) or (full and bool(diagnosis.findings))
    for text in (files, where_is_manual() if has_refs else ""):
        lines += map(Line, filled(text, columns))
    return printed([*lines, Line(verdict(diagnosis, cluster), tone(diagnosis)), Line("")], paint)


def items_of(diagnosis: Diagnosis, show: str, done: Collection[StepReport] = ()) -> Iterator[Item]:
    """Yield what a report of this kind describes, or leaves to the prompt that follows it."""
    yield from diagnosis.findings
    yield from diagnosis.unknown
    yield from (each for each in diagnosis.refusals if show != "plan" or not _is_decision(each))
    yield from diagnosis.steps
    yield from done


def _is_decision(refusal: Refusal) -> bool:
    """Tell whether the operator has to choose. That stands at the end of a run, where no progress pushes it away."""
    return bool(refusal.consent or refusal.wants_backup)


class _Body:
    """Builds the sections between a report's first lines and its health tests."""

    def __init__(
        self,
        writer: Writer,
        diagnosis: Diagnosis,
        now: tuple[Diagnosis, Cluster],
        inside: Collection[str],
        told: Told,
        prompted: Collection[str],
    ) -> None:
        self._writer, self._diagnosis, self._now = writer, diagnosis, now
        self._inside, self._told, self._prompted = inside, told, prompted

    def before(self, is_plan: bool) -> Iterator[Section | None]:
        """Yield the sections of a diagnosis, or of the plan of a run."""
        writer, diagnosis = self._writer, self._diagnosis
        yield self._new_problems()
        yield self._changes()
        steps = [step for step in diagnosis.steps if not self._told.has(step)]
        title = PLAN if len(steps) == len(diagnosis.steps) else "Plan, besides the repairs of the preview:"
        yield writer.plan(title, steps, self._inside, has_choices=not is_plan)
        yield writer.undecided(diagnosis.undecided)
        yield writer.refused(
            [r for r in diagnosis.refusals if not (is_plan and (_is_decision(r) or self._told.has(r)))]
        )
        yield self._unknown()

    def at_the_end(self, done: Collection[StepReport]) -> Iterator[Section | None]:
        """Yield the sections of a run's final report. A preview has the problems first, and a run its repairs."""
        writer, diagnosis = self._writer, self._diagnosis
        problems = (self._new_problems(), self._old_problems(), self._changes())
        if all(step.state == "would" for step in done):
            yield from (*problems, self._predicted(done))
        else:
            yield from (self._repairs(done), *problems)
        if diagnosis.forecast:
            yield from writer.forecast(diagnosis.forecast)
            yield writer.would_be_left(diagnosis)
        yield self._untried(NOT_ATTEMPTED, not_attempted(diagnosis, done))
        yield self._untried(SKIPPED, skipped(diagnosis, done))
        yield writer.refused(diagnosis.refusals, self._elsewhere)
        yield self._unknown()

    def again(self, done: Collection[StepReport]) -> Iterator[Section | None]:
        """Yield the sections of a preview that follows another report of the same problems."""
        yield self._predicted(done)
        yield self._writer.would_be_left(self._diagnosis) if self._diagnosis.forecast else None
        yield self._writer.refused(self._diagnosis.refusals, self._elsewhere)

    @property
    def old(self) -> list[Problem]:
        """Return the problems that an earlier report has described."""
        return list(filter(self._is_told, self._writer.numbering.present))

    @property
    def has_only_old_problems(self) -> bool:
        """Tell whether there are problems, and an earlier report has described all of them."""
        present = self._writer.numbering.present
        return bool(present) and all(map(self._is_told, present))

    def _is_told(self, problem: Problem) -> bool:
        return all(map(self._told.has, problem.roots))

    def _new_problems(self) -> Section | None:
        diagnosis, new = self._diagnosis, [p for p in self._writer.numbering.present if not self._is_told(p)]
        answers = reboot_text.as_lines(diagnosis.outlook) if isinstance(diagnosis, RebootDiagnosis) else ()
        quoted = "\n".join(line.text for line in answers)
        return self._writer.problems(PROBLEMS, new, diagnosis.refusals, lambda each: tidy(each.summary) in quoted)

    def _old_problems(self) -> Section | None:
        """Return the problems that an earlier report has described, by their number and code."""
        old = [f"problem {p.number} ({p.roots[0].code})" for p in self.old]
        return Section("Still there, as described above:", [Entry("; ".join(old))]) if old else None

    def _changes(self) -> Section | None:
        """Return what changed on the nodes, unless an earlier report has shown that with its problems."""
        if any(map(self._told.has, self._now[0].findings)):
            return None
        return as_section(what_changed(*self._now), self._writer.names)

    def _unknown(self) -> Section | None:
        """Return the checks without a result. Vital ones are repeated if they decide the verdict."""
        diagnosis, told = self._diagnosis, self._told
        due = tuple(each for each in diagnosis.unknown if not told.has(each) or (each.vital and not diagnosis.critical))
        return self._writer.could_not_tell(replace(diagnosis, unknown=due))

    def _predicted(self, done: Collection[StepReport]) -> Section | None:
        """Return the repairs of a preview. All are listed, because the operator may confirm them next."""
        planned = {(step.kind, step.host): step for step in self._now[0].steps}
        steps = [
            replace(planned[each.kind, each.host], title=each.title)
            if (each.kind, each.host) in planned
            else Step(each.kind, "", each.host, each.title, each.codes)
            for each in done
        ]
        return self._writer.plan(repairs_title(done), steps, ())

    def _repairs(self, done: Collection[StepReport]) -> Section:
        """Return the run's repairs. A planned step that succeeded shows its changes, not its title."""
        writer = self._writer
        well = [step for step in done if not step.undone and step.changes and self._told.has_planned(step)]
        others = writer.done([step for step in done if step not in well])
        return Section(repairs_title(done), [*map(Entry, writer.changes(well)), *others, *writer.backups(done)])

    def _untried(self, title: str, steps: Collection[Step]) -> Section | None:
        """Return a section of steps that were not made. Those of the plan are only named by their findings."""
        new = self._writer.plan(title, [step for step in steps if not self._told.has(step)], self._inside)
        old = self._writer.listed((code, step.host) for step in steps if self._told.has(step) for code in step.codes)
        entries = [*([Entry(f"the planned repairs of {old}", " -")] if old else ()), *(new.entries if new else ())]
        return Section(title, entries) if entries else None

    def _elsewhere(self, refusal: Refusal) -> str:
        """Say where a refusal is explained, or return "" if that is here."""
        if self._told.has(refusal):
            return "as described above"
        is_prompted = refusal.consent and refusal.kind in self._prompted
        return "needs your consent, for which the prompt below asks" if is_prompted else ""


def _opening(
    first: Opening, next_step: Entry | None, colour: Tone, columns: int, label: str = "Applications"
) -> Iterator[Line]:
    """Yield the first lines of a report."""
    yield Line("")
    yield from (Line(text, colour) for text in filled(first.state, columns, rest=""))
    for each in first.problems:
        mark = f"{each.number:2}" if each.number else ""
        yield from wrapped(each.text, _TONES.get(each.severity, ""), first=mark, columns=columns)
    if first.applications:
        yield from map(Line, filled(f"{label}: {first.applications}", columns))
    if next_step:
        yield from map(Line, filled(f"{NEXT}: {next_step.text}", columns))
        yield from command(next_step.command, columns)


def _left(work: ToDo) -> Section | None:
    """Return the list with which a report ends."""
    first = [Entry(f"{work.first_task}: see the next step, at the top.", " -")] if work.first_task else []
    return Section(f"{LEFT}:", [*first, *work.rest]) if first or work.rest else None


def _of_cluster(
    writer: Writer, diagnosis: Diagnosis, cluster: Cluster, columns: int, *, full: bool, is_end: bool
) -> Iterator[Line]:
    """Yield the lines on workloads and health tests, and the facts that are worth knowing."""
    if upgrade := upgrade_text(cluster, writer.names):
        yield from map(Line, ("", *filled(f"{upgrade.summary}:", columns)))
        yield from (Line(f"   {row}") for row in aligned(upgrade.rows))
        yield from (Line(text) for note in upgrade.notes for text in filled(note, columns, "   ", "     "))
    yield from _all_lines(customer_sections(cluster, writer.names, _CONTAINERS if full else _WORKLOADS), columns)
    workloads = None if container_census(cluster) else census(diagnosis, cluster)
    if workloads and (workloads.not_ready or workloads.unread):
        yield from _lines(_of_workloads(workloads, None if full else _WORKLOADS), columns)
    if not cluster.predicted:
        rows = table(cluster, diagnosis.findings)
        yield from _health_tests(rows if full else [_by_number(row, writer) for row in rows], columns, full=full)
    if facts := list((own_checks if is_end else glance)(diagnosis, cluster, writer.names)):
        yield Line("")
        yield from (Line(text) for fact in facts for text in filled(fact, columns))


def _by_number(row: Row, writer: Writer) -> Row:
    """Refer to the problem by its number if the row only quotes its summary."""
    quoted = (p.number for p in writer.numbering.present if any(row.why.startswith(f.summary) for f in p.roots))
    number = next(quoted, 0) if row.state == "fails" else 0
    return replace(row, why=f"see problem {number}") if number else row


def _health_tests(rows: Collection[Row], columns: int, *, full: bool) -> Iterator[Line]:
    """Yield the table of health tests. Those with the same result share a row, and only -v says how one was proven."""
    alike: dict[tuple[str, str], list[str]] = {}
    for row in sorted(rows, key=lambda row: row.state):
        alike.setdefault((row.state, row.why if full or row.state != "works" else ""), []).append(row.title)
    for row in (each for each in rows if each.gaps):
        alike.setdefault(("not_proven", row.gaps), []).append(row.title)
    yield from (Line(""), Line("Health tests:"))
    for (state, why), titles in alike.items():
        margin = f"   {state.replace('_', ' '):12}"
        for text in filled(", ".join(titles) + (why and f": {why}"), columns, margin, " " * len(margin)):
            yield Line(text, "critical" if state == "fails" else "warning" if state == "not_proven" else "")


def _of_workloads(workloads: Census, most: int | None) -> Section:
    """Return the first of the workloads that do not run, or why none is known. The verdict has their count."""
    shown = workloads.not_ready[:most]
    entries = [Entry(workload.line) for workload in shown]
    if more := workloads.total - workloads.ready - len(shown):
        entries.append(Entry(f"and {more:,} more: kubectl get deployments,statefulsets,daemonsets -A"))
    unread = f"The state of the workloads could not be read: {plain(workloads.unread).rstrip('.')}."
    return Section("Workloads that do not run:" if entries else unread, entries)


def _all_lines(sections: Iterable[Section | None], columns: int) -> Iterator[Line]:
    return (line for each in sections if each for line in _lines(each, columns))


def _lines(section: Section, columns: int) -> Iterator[Line]:
    yield Line("")
    yield from map(Line, filled(section.title, columns))
    for before, entry in zip((None, *section.entries), section.entries, strict=False):
        if before and before.choices:
            yield Line("")
        yield from wrapped(entry.text, entry.tone, first=entry.mark, columns=columns)
        for text in entry.also:
            yield from wrapped(text, entry.tone, columns=columns)
        for detail in entry.details:
            yield from wrapped(detail, "detail", first="   -", columns=columns)
        yield from (Line(f"       {line}") for line in entry.diff)
        yield from wrapped(entry.follows, columns=columns)
        if entry.refs:
            yield from wrapped(see(entry.refs), "detail", columns=columns)
        yield from command(entry.command, columns)
        yield from choices.as_lines(entry.choices, columns)
