"""Render report.html and report.md, for readers who did not see the run. Pure except for reading the templates."""

from __future__ import annotations

import base64
import hashlib
import re
import textwrap
from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from typing import Any

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from markupsafe import Markup

from ..._diagnose.applications.census import Census, census
from ..._diagnose.applications.containers import container_census
from ..._diagnose.cold.answers import RebootDiagnosis
from ..._diagnose.common.log_lines import tidy
from ..._diagnose.health_tests.table import Row, table
from ..._repair.step_report import StepReport, Wait
from ..._run import rerun
from ...model import Cluster, Diagnosis, Finding
from ..consequences import walk
from ..data.repairs import Repairs
from ..data.shapes import SummaryData
from ..entries import PLAN, PROBLEMS, Entry, Section, Writer
from ..no_cause import NoCause
from ..numbering import Numbering
from ..reboot_text import RebootRow, as_rows
from ..report import not_attempted, repairs_title, tone, verdict
from ..summary.customers import customer_sections
from ..summary.glance import certificates, glance
from ..summary.next_steps import chores, next_steps
from ..summary.opening import Opening, opening
from ..summary.to_do import to_do
from ..summary.upgrade_text import UpgradeText, upgrade_text
from ..terminal import command, plain
from ..what_changed import what_changed
from .changes import Past, change_timelines
from .connections import Connections, connections
from .expiries import Expiries, expiries
from .overview import Overview, overview
from .timeline import Timeline, timeline

__all__ = ["Page", "as_html", "as_markdown", "compile_templates", "page_of", "summary_of"]

_TEMPLATES = Path(__file__).parent / "templates"
_MOST = 1500  # findings that are listed one by one; report.json has all of them
_WORKLOADS = 20  # of each state, if the API cannot tell; report.json has all of them
# Words and punctuation in which neither Markdown nor a chat sees markup, a link or a mention.
_WITHOUT_MARKUP = re.compile(r"""(?=[A-Za-z0-9])(?:[A-Za-z0-9 ,;'"()%-]|[.:](?= |$)|(?<=\d):(?=\d)|(?<!:)/)*""")
_MANUAL = "https://github.com/kuberevive/kuberevive/blob/HEAD/"  # the repository of galaxy.yml


@dataclass
class Effect:
    """A problem on however many nodes, and what follows from it."""

    code: str
    severity: str
    hosts: list[str] = field(default_factory=list)
    # `hosts`, abbreviated for display.
    nodes: str = ""
    effects: dict[str, Effect] = field(default_factory=dict)


@dataclass(frozen=True)
class Page:
    """Everything that the HTML and Markdown reports show."""

    run: str
    # The time of the report, in UTC.
    made: str
    # critical | warning | healthy.
    tone: str
    opening: Opening
    next_step: Entry | None
    # What is to be done after the next step.
    to_do: list[Entry]
    verdict: str
    facts: list[str]
    functions: tuple[Row, ...]
    cluster: Overview
    problems: Section | None
    connections: Connections | None
    changes: list[Past]
    # At the end of --check.
    forecast: list[Section]
    unknown: Section | None
    plan: Section | None
    undecided: Section | None
    refused: Section | None
    # None if the run has only inspected the nodes.
    done: Section | None
    causes: list[Effect]
    findings: list[Finding]
    # Kind of repair -> how the operator calls the playbook that has it.
    playbooks: dict[str, str]
    # The number of findings that are not listed.
    left_out: int
    timeline: Timeline | None
    certificates: Expiries | None
    # The file beside the page with the logs from before the first repair, or empty.
    logs: str
    # Only at the end of a run.
    workloads: Census | None = None
    # The answers of check-reboot.
    reboot: tuple[RebootRow, ...] = ()
    accepted: Section | None = None
    no_cause: NoCause | None = None
    # The required URLs, and the containers on the nodes.
    customers: list[Section] = field(default_factory=list)
    # The versions, while an upgrade is not complete.
    upgrade: UpgradeText | None = None


def page_of(
    diagnosis: Diagnosis,
    cluster: Cluster,
    *,
    run_id: str,
    is_check: bool = False,
    done: Collection[StepReport] | None = None,
    waits: Collection[Wait] = (),
    inside: Collection[str] = (),
    again: Collection[str] = rerun.DEFAULT,
    logs: str = "",
    observed: tuple[Diagnosis, Cluster] | None = None,
    no_cause: NoCause | None = None,
) -> Page:
    """Collect everything that the report shows.

    `done` holds the step reports at the end of a run, and is None before it. `observed` is the real state if
    `diagnosis` and `cluster` are a prediction. For the other arguments, see report_text.as_text.
    """
    numbering = Numbering(diagnosis.findings, observed[0].findings if observed else None)
    first = opening(diagnosis, cluster, numbering, done=done, observed=observed, is_check=is_check)
    writer = Writer(cluster, numbering, again)
    refused = writer.refused(diagnosis.refusals)
    plan = writer.plan(PLAN, diagnosis.steps if done is None else not_attempted(diagnosis, done), inside)
    repairs = None if done is None else Section(repairs_title(done), [*writer.done(done), *writer.backups(done)])
    forecast = [*writer.forecast(diagnosis.forecast), writer.would_be_left(diagnosis)] if diagnosis.forecast else []
    observed = observed or (diagnosis, cluster)
    rows = certificates(observed[1])
    kinds = {finding.repair for finding in observed[0].findings if rerun.playbook_for(finding.repair)}
    words = verdict(diagnosis, cluster).removeprefix("Verdict: ")
    steps = next_steps(
        diagnosis, cluster, done or (), inside, again, is_after_run=done is not None, numbering=numbering
    )
    work = to_do(steps, chores(done or (), writer.names), (refused, repairs))
    return Page(
        run=run_id,
        made=f"{cluster.now:%Y-%m-%d %H:%M} UTC",
        tone=tone(observed[0]),
        verdict=words,
        opening=first,
        next_step=work.first,
        to_do=work.rest,
        facts=glance(*observed, writer.names),
        functions=table(observed[1], observed[0].findings),
        cluster=overview(*observed, writer.names),
        problems=writer.problems(PROBLEMS, numbering.present, diagnosis.refusals),
        connections=connections(observed[1]),
        changes=change_timelines(what_changed(*observed), writer.names),
        forecast=[each for each in forecast if each],
        unknown=writer.could_not_tell(diagnosis),
        plan=plan,
        undecided=writer.undecided(diagnosis.undecided),
        refused=refused,
        done=repairs,
        causes=_causes(observed[0].findings, writer),
        findings=[finding for __, finding in walk(observed[0].findings)][:_MOST],
        playbooks={kind: rerun.mention(Path(rerun.playbook_for(kind)).stem, again) for kind in kinds},
        left_out=max(0, len(observed[0].findings) - _MOST),
        timeline=timeline(done or (), waits),
        certificates=expiries(rows, writer.names) if rows else None,
        logs=logs,
        workloads=None if container_census(observed[1]) else census(*observed),
        customers=customer_sections(observed[1], writer.names, _WORKLOADS),
        no_cause=no_cause,
        upgrade=upgrade_text(observed[1], writer.names),
        accepted=writer.accepted(diagnosis),
        reboot=as_rows(diagnosis.outlook, writer.names) if isinstance(diagnosis, RebootDiagnosis) else (),
    )


def summary_of(page: Page, repairs: Repairs) -> SummaryData:
    """Return the page's first lines and all that is to be done, for report.json."""
    entries = (page.next_step, *page.to_do) if page.next_step else ()
    return {
        "state": page.opening.state,
        "problems": [each.text for each in page.opening.problems],
        "applications": page.opening.applications,
        "to_do": [repairs.to_do(each.text, each.command, each.host) for each in entries],
    }


def _causes(findings: Collection[Finding], writer: Writer) -> list[Effect]:
    """Build the tree of causes and effects, merging findings that have the same code and parent."""
    roots: dict[str, Effect] = {}
    levels: list[Effect] = []
    entries: list[Effect] = []
    for depth, finding in walk(findings):
        del levels[depth:]
        beside = levels[-1].effects if levels else roots
        name = finding.code if depth else f"{finding.code} {finding.fault}"
        if name not in beside:
            beside[name] = Effect(finding.code, finding.severity)
            entries.append(beside[name])
        beside[name].hosts.append(finding.place)
        levels.append(beside[name])
    for entry in entries:
        entry.nodes = writer.names.short(list(dict.fromkeys(entry.hosts)))
    return list(roots.values())


def _shell(words: Iterable[str]) -> str:
    """Return the command as the terminal report prints it, without the indent."""
    return textwrap.dedent("\n".join(line.text for line in command(words)))


def as_html(page: Page) -> str:
    """Render the page as one self-contained HTML file. Text from nodes is escaped, and only our script may run."""
    script = (_TEMPLATES / "report.js").read_text(encoding="utf-8")
    digest = base64.b64encode(hashlib.sha256(script.encode()).digest()).decode()
    return (
        _environment(True)
        .get_template("report.html.j2")
        .render(page=page, manual=_MANUAL, script=script, digest=digest)
    )


def as_markdown(page: Page) -> str:
    """Render the first entries of each section as Markdown, for a ticket or a chat."""
    return _environment(False).get_template("report.md.j2").render(page=page).strip() + "\n"


def compile_templates() -> None:
    """Compile all templates now, so that each process that is forked later can render a page without doing so."""
    for path in _TEMPLATES.glob("*.j2"):
        _environment(".html" in path.suffixes).get_template(path.name)


@cache
def _environment(is_html: bool) -> Environment:
    made = Environment(
        loader=FileSystemLoader(_TEMPLATES),
        autoescape=is_html,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        finalize=_printable,
    )
    made.filters.update(code=_code, literal=_literal, shell=_shell, tidy=tidy)
    return made


def _printable(value: Any) -> Any:
    """Replace control and text-direction characters in a template value with "?", keeping newlines."""
    if not isinstance(value, str) or isinstance(value, Markup) or value.isprintable():
        return value
    return "\n".join(plain(line) for line in value.split("\n"))


def _literal(text: str) -> str:
    """Return the text for Markdown: as it is if none of it can be read as markup, and else as a code span."""
    return text if _WITHOUT_MARKUP.fullmatch(text) else _code(text)


def _code(text: str) -> str:
    """Wrap the text in a one-line Markdown code span, so that none of it is read as markup."""
    inner = plain(text).replace("`", "'")
    return f"`{inner}`"
