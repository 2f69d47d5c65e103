"""The report for a terminal: whole sentences, each of them once. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace

from .._diagnose.applications.census import Census, census
from .._diagnose.cold.answers import RebootJudgement
from .._diagnose.common.log_lines import tidy
from .._diagnose.functions.table import Row, table
from .._repair.step_report import StepReport
from .._run import rerun
from ..model import Cluster, Judgement
from . import reboot_text
from .backups_text import last_line
from .changes_text import as_section
from .consequences import with_consequences
from .entries import PLAN, Entry, Section, Writer
from .manual import see
from .next_steps import first_of, next_steps
from .no_cause import NoCause, as_screen
from .printed_plan import PrintedPlan
from .report import NOT_ATTEMPTED, SKIPPED, end, not_attempted, repairs_title, skipped, tone, verdict
from .report_full import in_full
from .terminal import WIDTH, Line, Paint, command, filled, plain, printed, wrapped
from .what_changed import NodeChanges, what_changed

__all__ = ["as_text"]

_WORKLOADS = 10  # listed without -v


def as_text(
    judgement: Judgement,
    cluster: Cluster,
    *,
    show: str,
    inside: Collection[str] = (),
    done: Collection[StepReport] = (),
    again: Collection[str] = rerun.DEFAULT,
    full: bool = False,
    paint: Paint | None = None,
    columns: int = WIDTH,
    told: PrintedPlan | None = None,
    is_last: bool = True,
    no_cause: NoCause | None = None,
    files: str = "",
) -> str:
    """Render the report for a terminal.

    show: "plan" (findings and steps), "diagnosis" (also the repair command) or "end" (what was done and what is left).
    inside: the hosts of --limit.
    again: the command that repairs this cluster (see rerun), shown with the consent that a refused repair needs.
    full: every finding of every node, with all its evidence.
    told: what the plan of this run has printed. is_last: no report follows, so this one has the verdict.
    files: the sentence that says where the report is saved.
    """
    writer = Writer(cluster, is_brief=True)
    if full:
        every = in_full(judgement, cluster, done if show == "end" else None, inside, again)
        lines = [line if line.tone == "command" else Line(tidy(line.text), line.tone) for line in every]
        if changes := as_section(what_changed(judgement, cluster), writer.names, is_brief=False):
            lines += _lines(changes, columns)
    else:
        sections = (
            _at_the_end(writer, judgement, done, inside, again, told)
            if show == "end"
            else _before(writer, judgement, what_changed(judgement, cluster), inside, again)
        )
        lines = [line for each in sections if each for line in _lines(each, columns)]
    if is_last and (accepted := writer.accepted(judgement)):
        lines = [*_lines(accepted, columns), *lines]
    if show != "plan" and not cluster.predicted and not cluster.asks_next_boot:
        lines += _functions(table(cluster, judgement.findings), columns, full=full)
    if show != "plan" and (workloads := census(judgement, cluster)) and (workloads.not_ready or workloads.unread):
        lines += _lines(_of_workloads(workloads, None if full else _WORKLOADS), columns)
    has_plan = show == "diagnosis" and any(not inside or step.host in inside for step in judgement.steps)
    would = sum(step.state == "would" for step in done)
    if isinstance(judgement, RebootJudgement):
        lines += [Line(""), *reboot_text.as_lines(judgement.outlook)]
    elif show == "diagnosis":
        lines += [Line(""), *map(Line, filled(plain(last_line(cluster)), columns))]
    lines += as_screen(no_cause, columns, full=full) if no_cause else ()
    has_next = show != "plan" and not has_plan and end(judgement, would, done, repairs=show == "end")[1]
    if has_next:
        is_after_run = show == "end" and told is not None
        first = first_of(next_steps(judgement, cluster, done, inside, again, is_after_run=is_after_run))
        lines += _lines(Section("Next step:", [Entry(each.text, command=each.command) for each in first]), columns)
    if is_last:
        if show != "diagnosis" or has_next or cluster.asks_next_boot:
            lines.append(Line(""))
        lines += map(Line, filled(plain(files), columns) if files else ())
        lines.append(Line(verdict(judgement, cluster), tone(judgement)))
    if has_plan:
        return printed([*lines, Line("To repair it:"), *command(again, columns)], paint)
    return printed([*lines, Line("")], paint)


def _functions(rows: Collection[Row], columns: int, *, full: bool) -> Iterator[Line]:
    """Yield the table of functions. Those with the same result share a row, and only -v says how one was proven."""
    alike: dict[tuple[str, str], list[str]] = {}
    for row in sorted(rows, key=lambda row: row.state):
        alike.setdefault((row.state, row.why if full or row.state != "works" else ""), []).append(row.title)
    for row in (each for each in rows if each.gaps):
        alike.setdefault(("not_proven", row.gaps), []).append(row.title)
    yield from (Line(""), Line("Functions of the cluster:"))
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
    return Section("Workloads that do not run:" if entries else f"{plain(workloads.sentence)}.", entries)


def _before(
    writer: Writer, judgement: Judgement, changes: list[NodeChanges], inside: Collection[str], again: Collection[str]
) -> Iterator[Section | None]:
    """Yield the sections of a plan or a diagnosis."""
    yield writer.problems(judgement)
    yield as_section(changes, writer.names)
    yield writer.could_not_tell(judgement)
    yield writer.plan(PLAN, judgement.steps, inside)
    yield writer.undecided(judgement.undecided)
    yield writer.refused(judgement.refusals, again)


def _at_the_end(
    writer: Writer,
    judgement: Judgement,
    done: Collection[StepReport],
    inside: Collection[str],
    again: Collection[str],
    told: PrintedPlan | None,
) -> Iterator[Section | None]:
    """Yield the sections of a run's final report, only referring to what its plan has already printed."""
    earlier = told or PrintedPlan()
    yield from _repairs(writer, done, again, earlier)
    if judgement.forecast:
        yield from writer.forecast(judgement.forecast)
    trees = with_consequences(judgement.findings)
    old = [(root, *more) for root, more in trees if earlier.has(root) and all(f.id in earlier.ids for f in more)]
    known = {id(finding) for each in old for finding in each}
    new = replace(judgement, findings=tuple(f for f in judgement.findings if id(f) not in known))
    if new.findings or not (old or judgement.forecast or (told and not done)):
        yield writer.problems(new)
    if old:
        title = "Would be left" if judgement.forecast else "Still there"
        yield Section(f"{title}, as described above:", [Entry(writer.codes(each[0] for each in old))])
    yield writer.could_not_tell(replace(judgement, unknown=tuple(o for o in judgement.unknown if not earlier.has(o))))
    left = not_attempted(judgement, done)
    steps = writer.plan(NOT_ATTEMPTED, [step for step in left if not earlier.has(step)], inside)
    if numbers := earlier.numbers(left, writer.names):
        steps = Section(NOT_ATTEMPTED, [Entry(numbers), *(steps.entries if steps else ())])
    yield steps
    yield writer.plan(SKIPPED, skipped(judgement, done), inside)
    # After repairs, the plan has left the screen, and a decision needs its reason beside its command.
    has_repaired = any(step.state != "would" for step in done)
    refusals = [each for each in judgement.refusals if not earlier.has(each) or (each.consent and has_repaired)]
    yield writer.refused(refusals, again)


def _repairs(
    writer: Writer, done: Collection[StepReport], again: Collection[str], told: PrintedPlan
) -> Iterator[Section]:
    """Yield the section on the run's repairs. A planned step that succeeded shows its changes, not its title."""
    title = repairs_title(done)
    if not done:
        yield Section(title, [])
    elif all(step.state == "would" for step in done):
        numbers = told.numbers(done, writer.names)
        more = writer.done([step for step in done if not told.has(step)], again)
        yield Section(title, [Entry(f"{numbers}{', and also' if more else ''}"), *more] if numbers else more)
    else:
        well = [step for step in done if not step.undone and step.lines and told.plan]
        changes = [Entry(line) for line in writer.changes(well)]
        others = writer.done([step for step in done if step.undone or not (step.lines and told.plan)], again)
        yield Section(title, [*changes, *others, *writer.backups(done, again)])


def _lines(section: Section, columns: int) -> Iterator[Line]:
    yield Line("")
    yield from map(Line, filled(section.title, columns))
    for entry in section.entries:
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
