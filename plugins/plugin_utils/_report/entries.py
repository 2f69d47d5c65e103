"""What the reports say: one entry for each problem, repair or reason, however many nodes it is about. Pure."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable
from typing import NamedTuple

from .._diagnose.common.grouping import grouped
from .._diagnose.common.log_lines import tidy
from .._diagnose.common.sizes import counted
from .._diagnose.site_findings import SiteFinding
from .._repair.step_report import StepReport
from .._run import rerun
from ..model import Cluster, Diagnosis, Finding, Forecast, Outcome, Refusal, Step
from .alike import NodeMessage, Wording
from .choices import Listed, listed, without_choice
from .node_ranges import NodeNames
from .numbering import Numbering, Problem, numbered
from .report import COULD_NOT_TELL, REFUSED, UNDECIDED, packages
from .terminal import Tone, has_command

__all__ = ["PLAN", "PROBLEMS", "Entry", "Section", "Writer"]

PLAN = "Plan (each node is inspected again first):"
PROBLEMS = "Problems, root causes first:"
_FEW = 3  # the threshold above which nodes are only counted, and similar lines are cut to two
_MOST = 40  # the same threshold for similar lines where full detail is wanted
_SEVERITIES = ("critical", "warning", "info")
_SUBJECT = re.compile(r"^\S+: |/\S+|subject=.*")  # what a line is about: a name at its start, a path, a certificate


class Entry(NamedTuple):
    """A problem, a step or a reason, on however many nodes."""

    text: str
    # A number or sign for the margin.
    mark: str = ""
    tone: Tone = ""
    details: tuple[str, ...] = ()
    follows: str = ""
    command: tuple[str, ...] = ()
    # The variants of `text` on other nodes.
    also: tuple[str, ...] = ()
    # Pages of the manual.
    refs: tuple[str, ...] = ()
    # Shown verbatim, because indentation may be all that differs.
    diff: tuple[str, ...] = ()
    choices: tuple[Listed, ...] = ()
    # The node on which the command is typed; empty for the control machine.
    host: str = ""


class Section(NamedTuple):
    """Entries of one kind."""

    title: str
    entries: list[Entry]


class Writer:
    """Builds the sections of a report, merging what is the same on several nodes."""

    def __init__(self, cluster: Cluster, numbering: Numbering, again: Collection[str], is_brief: bool = False) -> None:
        """Prepare for one report. `again`: see rerun. Set is_brief for a terminal, which cannot fold details away."""
        self.cluster, self.numbering, self.again = cluster, numbering, again
        self.names = NodeNames(node.name for node in (*cluster.hosts, *cluster.unseen))
        self.wording = Wording(cluster)
        self.is_brief = is_brief

    def _sentences(self, said: Iterable[tuple[str, str]]) -> list[str]:
        """Turn (host, text) pairs into one "nodes: text" sentence per distinct text."""
        found = []
        for each in self.wording.grouped(NodeMessage(host, tidy(text), None) for host, text in said):
            found.append(f"{self.names.short(each.hosts)}: {each.text}")
            if each.others:
                found.append(f"likewise, with their own names and numbers: {self.names.short(each.others)}")
        return found

    def _entry(self, before: str, said: Iterable[tuple[str, str]], mark: str = "", tone: Tone = "") -> Entry:
        first, *others = self._sentences(said)
        return Entry(f"{before}{first}", mark, tone, also=tuple(others))

    def listed(self, found: Iterable[tuple[str, str]]) -> str:
        """Format (code, host) pairs as "code on nodes; code on nodes"."""
        hosts: dict[str, dict[str, None]] = {}
        for code, host in found:
            hosts.setdefault(code, {})[host] = None
        return "; ".join(
            f"{code} on {self.names.short(on) if len(on) <= _FEW + 1 else counted(on, _noun(code, on))}"
            for code, on in hosts.items()
        )

    def codes(self, findings: Iterable[Finding]) -> str:
        """List the findings' codes with their nodes, the most severe first."""
        return self.listed((f.code, f.place) for f in sorted(findings, key=lambda f: _SEVERITIES.index(f.severity)))

    def problems(
        self,
        title: str,
        problems: Iterable[Problem],
        refusals: Iterable[Refusal],
        is_quoted: Callable[[Finding], bool] = lambda finding: False,
    ) -> Section | None:
        """Return the section of these problems, or None. is_quoted: the report has a finding's summary already."""
        stuck = {(code, refusal.host) for refusal in refusals for code in refusal.codes}
        entries = [self._problem(each, stuck, is_quoted) for each in problems]
        return Section(title, entries) if entries else None

    def accepted(self, diagnosis: Diagnosis) -> Section | None:
        """Return the section of accepted findings, with one entry for each code and reason, or None."""
        alike = grouped(((f.code, f.accepted), (f.place, f.summary)) for f in diagnosis.accepted)
        entries = [self._entry(f"{code} (reason: {reason}) on ", said, " -") for (code, reason), said in alike.items()]
        return Section("Accepted, and not repaired:", entries) if entries else None

    def _problem(
        self, problem: Problem, stuck: Collection[tuple[str, str]], is_quoted: Callable[[Finding], bool]
    ) -> Entry:
        """Return the numbered entry for a group of root causes and the findings that they explain."""
        findings, one, explained = problem.roots, problem.roots[0], self.codes(problem.consequences)
        is_by_hand = any(not f.repair or (f.code, f.host) in stuck for f in findings) and one.severity != "info"
        said = ((each.place, "see the answers above" if is_quoted(each) else each.summary) for each in findings)
        return self._entry(_labelled(one), said, f"{problem.number:2}", one.severity)._replace(
            details=self._evidence(findings, is_by_hand),
            follows=f"explains: {explained}" if explained else "",
            refs=one.refs if is_by_hand or not self.is_brief else (),
        )

    def _evidence(self, findings: Collection[Finding], is_by_hand: bool) -> tuple[str, ...]:
        """Return the first node's evidence, plus other nodes' lines that say something new or hold a command.

        With is_by_hand the operator has to decide from the evidence, so less of it is cut.
        """
        said = [(each.host, dict.fromkeys(map(tidy, _without_advice(each)))) for each in findings]
        hosts = grouped((line, host) for host, lines in said for line in lines)
        known: set[str] = set()
        shown: dict[str, list[str]] = {}
        for host, lines in said:
            kinds = {line: self.wording.outline(host, line) for line in lines}
            shown |= {line: hosts[line] for line, kind in kinds.items() if kind not in known or has_command(line)}
            known.update(kinds.values())
        return self._details(shown, {each.host for each in findings}, is_whole=is_by_hand)

    def _details(
        self, lines: dict[str, list[str]], every: Collection[str] = (), is_whole: bool = False
    ) -> tuple[str, ...]:
        """Format detail lines, cutting many that differ only in their subject to two and a count.

        `lines` maps each line to its nodes. `every` holds the entry's nodes: a line that all have needs no names.
        """
        shapes = {line: _SUBJECT.sub("", self.wording.outline(on[0], line)) for line, on in lines.items()}
        alike = grouped((shape, line) for line, shape in shapes.items())
        found = []
        for line, on in lines.items():
            same = alike[shapes[line]]
            is_many = len(same) > (_FEW if self.is_brief and not is_whole and not has_command(line) else _MOST)
            if not is_many or line in same[:2]:
                found.append(line if len(on) == len(every) else f"{self.names.example(on)}: {line}")
            if is_many and line == same[1]:
                hosts = dict.fromkeys(host for each in same[2:] for host in lines[each])
                where = "" if len(hosts) == len(every) else f" of {self.names.short(hosts)}"
                found.append(f"{len(same) - 2} more such lines{where} are in report.json")
        return tuple(found)

    def could_not_tell(self, diagnosis: Diagnosis) -> Section | None:
        """Return the section of checks without a result: an entry per reason, and one for all that findings explain."""
        reported = {finding.id for finding in diagnosis.findings}
        own = [each for each in diagnosis.unknown if each.cause not in reported]
        said = [NodeMessage(host, o.lacks or tidy(o.why), o) for o in own for host in (o.on or (o.host,))]
        entries = []
        for reason in self.wording.grouped(said):
            vital = {each.code: each.vital for each in reason.items if each.vital}
            hosts, lacks = self.names.short(reason.hosts), reason.items[0].lacks
            text = f"no {lacks} on {hosts}: install {packages(lacks)}" if lacks else f"{hosts}: {reason.text}"
            if reason.others:
                text += f" (likewise on {self.names.short(reason.others)})"
            unknown = () if diagnosis.critical else tuple(vital.values())
            entries.append(Entry(text, " *", "warning", unknown) if vital else Entry(text))
        entries.sort(key=lambda entry: not entry.mark)
        what = " (*: the cluster cannot be called healthy without it)" if entries and entries[0].mark else ""
        if explained := [each for each in diagnosis.unknown if each.cause in reported]:
            if not entries:
                return Section(_because(explained), [])
            entries.append(Entry(_because(explained).rstrip(".")))
        return Section(f"{COULD_NOT_TELL}{what}:", entries) if entries else None

    def plan(
        self, title: str, steps: Iterable[Step], inside: Collection[str], has_choices: bool = True
    ) -> Section | None:
        """Return a section with one entry per kind of repair, in run order, or None if there are no steps."""

        def words(step: Step) -> str:
            consent = f" [consent given: {step.consent}]" if step.consent else ""
            return f"{step.title}{consent}{' (excluded by --limit)' if inside and step.host not in inside else ''}"

        entries = [
            self._entry("", ((step.host, words(step)) for step in same), " -")._replace(
                choices=listed(same, self.cluster, self.again) if has_choices else ()
            )
            for same in grouped((step.kind, step) for step in steps).values()
        ]
        return Section(title, entries) if entries else None

    def refused(
        self, refusals: Collection[Refusal], elsewhere: Callable[[Refusal], str] = lambda refusal: ""
    ) -> Section | None:
        """Return the section of refused repairs, each with the operator's choices.

        `elsewhere` returns the words that stand for a refusal which is explained in another place, or "".
        """
        entries, of_host = [], grouped((each.host, each) for each in refusals)
        for same in _by_repair(refusals):
            # The entry also stands for the refusals that only pass its reason on.
            every = (r for each in same for r in of_host[each.host] if r is each or each.reason.startswith(r.repeats))
            numbers = sorted({self.numbering.number(code, each.host) for each in every for code in each.codes} - {0})
            before = f"{numbered(numbers).capitalize()}, {_codes(same)}" if numbers else _codes(same)
            is_elsewhere = all(map(elsewhere, same))
            choices = () if is_elsewhere else listed(same, self.cluster, self.again)
            said = ((r.host, elsewhere(r) if is_elsewhere else without_choice(r.reason, choices)) for r in same)
            entry = self._entry(before, said, tone="warning")
            if not is_elsewhere:
                entry = entry._replace(diff=self._diffs(same), choices=choices)
            entries.append(entry)
        return Section(f"{REFUSED}:", entries) if entries else None

    def _diffs(self, refusals: Collection[Refusal]) -> tuple[str, ...]:
        """Return the refusals' distinct diffs, each headed by its nodes if there are several."""
        hosts = grouped((each.diff, each.host) for each in refusals if each.diff)
        if len(hosts) == 1:
            return next(iter(hosts))
        lines = [line for diff, on in list(hosts.items())[:_FEW] for line in (f"on {self.names.short(on)}:", *diff)]
        return (*lines, "those of the other nodes are in report.json") if len(hosts) > _FEW else tuple(lines)

    def undecided(self, refusals: Collection[Refusal]) -> Section | None:
        """Return the section of repairs that are not possible now, but may be after earlier steps."""
        entries = [
            self._entry(_codes(same), ((each.host, each.reason) for each in same)) for same in _by_repair(refusals)
        ]
        return Section(f"{UNDECIDED}; the run decides after the steps before them:", entries) if entries else None

    def forecast(self, expected: Forecast) -> list[Section]:
        """Return the sections on what --check expects the steps to clear, and on what only a run can show."""
        found = []
        if expected.cleared:
            found.append(Section("Expected to be cleared:", [Entry(self.codes(expected.cleared))]))
        entries = [Entry(f"whether these go away: {self.codes(expected.awaited)}")] if expected.awaited else []
        if expected.unknown:
            entries.append(Entry(f"the result of {counted(expected.unknown, 'check')} of what is not running now"))
        return [*found, Section("Only the run can show:", entries)] if entries else found

    def would_be_left(self, diagnosis: Diagnosis) -> Section | None:
        """Return the section of problems that the steps of --check would not repair, or None."""
        title = "Would be left:"
        left = {self.numbering.of_finding(finding) for finding in diagnosis.findings}
        known = [each.number for each in self.numbering.present if each.number in left]
        entries = [Entry(numbered(known))] if known else []
        shown = {tidy(line) for each in self.numbering.present for root in each.roots for line in root.evidence}
        later = self.problems(title, self.numbering.later, diagnosis.refusals)
        for entry in later.entries if later else ():
            entries.append(entry._replace(details=tuple(line for line in entry.details if line not in shown)))
        return Section(title, entries) if entries else None

    def done(self, done: Collection[StepReport]) -> list[Entry]:
        """Return an entry per kind of repair and result, with the reason and any consent if it did not succeed."""
        kinds = grouped(((each.kind, each.state), each) for each in done)
        entries = []
        for (__, state), same in kinds.items():
            said = ((each.host, f"{each.title}: {each.why}" if each.undone else each.title) for each in same)
            before = "on " if state == "would" else f"{state} on "
            entry = self._entry(before, said, tone="critical" if same[0].undone else "")
            choices = listed(same, self.cluster, self.again) if same[0].undone else ()
            entries.append(entry._replace(details=self.changes(same), choices=choices))
        return entries

    def changes(self, done: Iterable[StepReport]) -> tuple[str, ...]:
        """Return the lines in which these steps report their changes. What they leave to do is a next step."""
        lines: dict[str, list[str]] = {}
        for each in done:
            for line in (*each.changes, *(() if self.is_brief else each.diff)):
                lines.setdefault(tidy(line), []).append(each.host)
        return self._details(lines)

    def backups(self, done: Collection[StepReport]) -> list[Entry]:
        """Return entries for the run directories and, if anything can be undone, the rollback command."""
        backups = grouped((each.backup, each.host) for each in done if each.backup)
        entries = [Entry(f"saved files on {self.names.short(hosts)}: {path}") for path, hosts in backups.items()]
        undoable = [each for each in done if each.undoable and each.backup]
        if undoable:
            whole = all(each.undoable for each in done if each.state == "done")
            which = (
                "this" if whole else f"the renewal of certificates on {self.names.short([s.host for s in undoable])}"
            )
            words = rerun.another(self.again, "rollback", kuberevive_run=undoable[0].backup.rpartition("/")[2])
            entries.append(Entry(f"to undo {which}:", command=words))
        return entries


def _noun(code: str, places: Collection[str]) -> str:
    """Return what the places of these findings are. The name of a node has no slash."""
    if not any("/" in place for place in places):
        return "node"
    return "workload" if code.startswith("workload.") else "object"


def _labelled(finding: Finding) -> str:
    """Return the start of a problem's entry: its code, its severity unless that is critical, then " on "."""
    return f"{finding.code}{'' if finding.severity == 'critical' else f' ({finding.severity})'} on "


def _without_advice(finding: Finding) -> tuple[str, ...]:
    """Return the finding's evidence. The advice of a site's check is left out if it is a next step."""
    if isinstance(finding, SiteFinding) and finding.severity != "info":
        return tuple(line for line in finding.evidence if line != f"advice: {finding.advice}")
    return finding.evidence


def _because(unknown: Collection[Outcome]) -> str:
    """Return a sentence that names the findings because of which these checks had no result."""
    causes = sorted({each.cause.partition("@")[0] for each in unknown})
    return f"{counted(unknown, 'check')} had no result because of {', '.join(causes)}."


def _by_repair(refusals: Collection[Refusal]) -> list[list[Refusal]]:
    """Group refusals by kind or shared reason, dropping those that only repeat another one of the same node."""
    reasons = grouped(((each.host, each.consent), each.reason) for each in refusals)
    first: dict[tuple[str, str], str] = {}  # the kind under which a reason is listed
    repairs: dict[tuple[str, str], list[Refusal]] = {}
    for each in refusals:
        # The reason for a consent goes on with what its repair restarts.
        if not any(
            reason.startswith(each.repeats) for reason in reasons[each.host, each.consent] if reason != each.reason
        ):
            kind = first.setdefault((each.reason, each.consent), each.kind)
            repairs.setdefault((kind, each.consent), []).append(each)
    return list(repairs.values())


def _codes(refusals: Iterable[Refusal]) -> str:
    """Return the start of the refusals' entry: their finding codes, then " on "."""
    return f"{', '.join(dict.fromkeys(code for each in refusals for code in each.codes))} on "
