"""What the reports say: one entry for each problem, repair or reason, however many nodes it is about. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from itertools import islice
from typing import NamedTuple

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import rerun
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.alike import Alike, NodeMessage, Wording
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.consequences import with_consequences
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.node_ranges import NodeNames
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.report import (
    NOT_ATTEMPTED,
    not_attempted,
    packages,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.terminal import Tone
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import (
    Cluster,
    Finding,
    Judgement,
    Refusal,
    Step,
)

__all__ = ["Entry", "Section", "Writer"]

_MOST = 40  # lines of evidence for one problem
_FEW = 3  # so many nodes are named in a list of consequences
_PARTS = 6  # so many differences between nodes are shown
_SEVERITIES = ("critical", "warning", "info")


class Entry(NamedTuple):
    """A problem, a step or a reason, on however many nodes."""

    text: str
    mark: str = ""  # in the margin
    tone: Tone = ""
    details: tuple[str, ...] = ()
    follows: str = ""
    command: tuple[str, ...] = ()


class Section(NamedTuple):
    """Entries of one kind."""

    title: str
    entries: list[Entry]
    wide: bool = False  # gets priority when space is short


class Writer:
    """Finds out what is the same on several nodes."""

    def __init__(self, cluster: Cluster) -> None:
        self.names = NodeNames(node.name for node in (*cluster.nodes, *cluster.unseen))
        self.wording = Wording(cluster)
        self.allowed = cluster.allow

    def problems(self, judgement: Judgement) -> Section:
        """One entry for a root cause, however many nodes have it."""
        if not judgement.findings:
            but = ", but vital checks had no result" if judgement.unproven else ""
            return Section(f"No problems found{but}.", [])
        follows: dict[int, tuple[Finding, ...]] = {}
        roots: dict[tuple[str, str], list[NodeMessage[Finding]]] = {}
        for root, consequences in with_consequences(judgement.findings):
            follows[id(root)] = consequences
            roots.setdefault((root.code, root.severity), []).append(NodeMessage(root.host, root.summary, root))
        alike = [each for said in roots.values() for each in self.wording.by_host(said)]
        entries = [self._problem(number, each, follows) for number, each in enumerate(alike, 1)]
        return Section("Problems, root causes first (in full: -v or report.json):", entries, True)

    def _problem(self, number: int, each: Alike[Finding], follows: dict[int, tuple[Finding, ...]]) -> Entry:
        one = each.items[0]
        severity = "" if one.severity == "critical" else f" ({one.severity})"
        differs = "; ".join(f"{self.names.example(hosts)}: {part}" for part, hosts in each.differing[:_PARTS])
        if len(each.differing) > _PARTS:
            differs += f"; and {len(each.differing) - _PARTS} more"
        return Entry(
            f"{one.code} {self.names.short(each.hosts)}{severity}: {each.text}",
            f"{number:2}",
            one.severity,
            (*([differs] if differs else []), *islice(self._evidence(each.items), _MOST)),
            self._explained([finding for root in each.items for finding in follows[id(root)]]),
        )

    def _evidence(self, findings: Collection[Finding]) -> Iterator[str]:
        """That of the first node, and what others have that is of another kind."""
        hosts: dict[str, list[str]] = {}
        for each in findings:
            for line in each.evidence:
                hosts.setdefault(line, []).append(each.host)
        known: set[str] = set()
        for each in findings:
            kinds = {line: self.wording.outline(each.host, line) for line in each.evidence}
            for line, kind in kinds.items():
                if kind not in known:
                    yield f"{self.names.example(hosts[line])}: {line}"
            known.update(kinds.values())

    def _explained(self, consequences: list[Finding]) -> str:
        hosts: dict[str, list[str]] = {}
        for each in sorted(consequences, key=lambda finding: _SEVERITIES.index(finding.severity)):
            hosts.setdefault(each.code, []).append(each.host)
        listed = (f"{code} {self._few(on)}" for code, on in hosts.items())
        return f"explains: {', '.join(listed)}" if hosts else ""

    def _few(self, hosts: Iterable[str]) -> str:
        names = list(dict.fromkeys(hosts))
        return self.names.short(names) if len(names) <= _FEW else f"on {len(names)} nodes"

    def could_not_tell(self, judgement: Judgement) -> Section | None:
        """One entry for a reason, however many checks had no result because of it."""
        said = []
        for each in judgement.unknown:
            said += [NodeMessage(host, each.lacks or each.why, each) for host in (each.on or (each.host,))]
        entries = []
        for reason in self.wording.by_text(said):
            vital = {each.code: each.vital for each in reason.items if each.vital}
            hosts, lacks = self.names.short(reason.hosts), reason.items[0].lacks
            text = f"no {lacks} on {hosts}: install {packages(lacks)}" if lacks else f"{hosts}: {reason.text}"
            unknown = () if judgement.critical else tuple(vital.values())
            entries.append(Entry(text, " *", "warning", unknown) if vital else Entry(text))
        entries.sort(key=lambda entry: not entry.mark)
        what = " (*: the cluster cannot be called healthy without it)" if judgement.unproven else ""
        return Section(f"Could not tell{what}:", entries) if entries else None

    def plan(
        self, judgement: Judgement, inside: Collection[str], done: Collection[StepReport] | None
    ) -> Section | None:
        """One entry for a repair, in the order in which they are made. done: at the end of a run, what its steps did."""
        kinds: dict[str, list[NodeMessage[Step]]] = {}
        for step in judgement.steps if done is None else not_attempted(judgement, done):
            consent = f" [consent given: {step.consent}]" if step.consent else ""
            outside = " (excluded by --limit)" if inside and step.host not in inside else ""
            kinds.setdefault(step.kind, []).append(NodeMessage(step.host, f"{step.title}{consent}{outside}", step))
        alike = [each for said in kinds.values() for each in self.wording.by_text(said)]
        entries = [Entry(f"{self.names.short(each.hosts)}: {each.text}", f"{n:2}") for n, each in enumerate(alike, 1)]
        title = "Plan (each node is inspected again first):" if done is None else NOT_ATTEMPTED
        return Section(title, entries) if entries else None

    def refused(self, refusals: Collection[Refusal], again: Collection[str]) -> Section | None:
        """One entry for a reason, with the command that allows the repair, if anything can."""
        consents: dict[str, list[NodeMessage[Refusal]]] = {}
        for each in refusals:
            consents.setdefault(each.consent, []).append(NodeMessage(each.host, each.reason, each))
        entries = []
        for consent, said in consents.items():
            for reason in self.wording.by_text(_shortest(said)):
                codes = ", ".join(dict.fromkeys(code for refusal in reason.items for code in refusal.codes))
                entries.append(Entry(f"{codes} {self.names.short(reason.hosts)}: {reason.text}", tone="warning"))
            if consent:
                words = rerun.allowing(again, {*self.allowed, *consent.split()})
                entries[-1] = entries[-1]._replace(command=words)
        how = "; the command below a reason allows it" if any(consents) else ""
        return Section(f"Refused{how}:", entries, True) if entries else None

    def done(self, done: Collection[StepReport], again: Collection[str]) -> Section:
        """One entry for a repair, however many nodes it was made on; if it was not made, the reason, and the command that allows it."""
        steps: dict[tuple[str, str, str], list[StepReport]] = {}  # a step has a report for each of its parts
        for each in done:
            steps.setdefault((each.host, each.title, each.state), []).append(each)
        kinds: dict[tuple[str, str], list[NodeMessage[list[StepReport]]]] = {}
        for (host, title, state), parts in steps.items():
            why = f": {parts[-1].why}" if parts[-1].undone else ""
            kinds.setdefault((parts[0].kind, state), []).append(NodeMessage(host, f"{title}{why}", parts))
        entries = []
        for (__, state), said in kinds.items():
            for same in self.wording.by_text(said):
                lines = tuple(f"{part.host}: {line}" for part in same.items[0] for line in (*part.lines, *part.diff))
                tone: Tone = "critical" if same.items[0][-1].undone else ""
                consents = {parts[-1].consent for parts in same.items} - {""}
                words = rerun.allowing(again, {*self.allowed, *consents}) if consents else ()
                text = f"{state} {self.names.short(same.hosts)}: {same.text}"
                entries.append(Entry(text, "", tone, lines, command=words))
        backups: dict[str, list[str]] = {}
        for each in done:
            if each.backup:
                backups.setdefault(each.backup, []).append(each.host)
        entries += [Entry(f"backup {self.names.short(hosts)}: {path}") for path, hosts in backups.items()]
        if run := next((path.rpartition("/")[2] for path in backups), ""):
            entries.append(Entry(f"to undo this: playbooks/rollback.yml -e kuberevive_run={run}"))
        failed = any(each.undone for each in done)
        return Section("Repairs in this run:" if done else "No repair was made.", entries, failed)


def _shortest(said: Collection[NodeMessage[Refusal]]) -> list[NodeMessage[Refusal]]:
    """Without the reasons that only lead to another one of the same node."""
    reasons: dict[str, list[str]] = {}
    for each in said:
        reasons.setdefault(each.host, []).append(each.text)
    return [each for each in said if not any(each.text.endswith(f": {other}") for other in reasons[each.host])]
