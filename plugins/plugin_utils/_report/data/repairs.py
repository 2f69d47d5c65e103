"""What report.json says about repairs: the consent that each needs, and commands that a script can execute.

A command for the terminal names its consents. An argument list has their bound forms instead, because no person reads
the next plan before a script runs it.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from functools import cached_property

from ..._diagnose.common.grouping import grouped
from ..._diagnose.site_findings import SiteFinding
from ..._repair.binding import name_of
from ..._repair.consents import meaning, names_in
from ..._repair.step_report import StepReport
from ..._run import rerun
from ...model import Cluster, Diagnosis, Finding, Refusal, Step
from ..choices import Listed, listed
from .shapes import CommandData, FindingData, Joined, RefusalData, ToDoData

__all__ = ["Repairs"]

_Repair = Refusal | StepReport | Step
_PLACEHOLDER = re.compile(r"(?:^@?|=)(CHECKFILE|INVENTORY|KEYFILE|LOCATION|PATH)$")


class Repairs:
    """The planned, refused and finished repairs of one report. `again`: see rerun."""

    def __init__(
        self, diagnosis: Diagnosis, cluster: Cluster, done: Collection[StepReport], again: Collection[str]
    ) -> None:
        self._cluster, self._again = cluster, again
        refusals = (*diagnosis.refusals, *diagnosis.undecided)
        tried: tuple[Refusal | StepReport, ...] = (*refusals, *done)
        self._asking = [repair for repair in tried if repair.consent]
        self._refusals_of = grouped((refusal.host, refusal) for refusal in refusals)
        # A later pair replaces an earlier one: what a repair lacks says more than what it has.
        pairs: list[tuple[_Repair, str]] = [(step, step.given_consent) for step in done]
        pairs += [(step, step.consent) for step in diagnosis.steps]
        pairs += [(repair, repair.consent) for repair in self._asking]
        self._consent_for = {
            (repair.kind, repair.host, code): consent for repair, consent in pairs for code in repair.codes if consent
        }

    def findings(self, findings: Iterable[Finding]) -> list[Joined[Finding, FindingData]]:
        """Return the findings, each with the consent of its repair. Most consents are only known from the plan."""
        found: list[Joined[Finding, FindingData]] = []
        for finding in findings:
            consent = finding.consent or self._consent_for.get((finding.repair, finding.host, finding.code), "")
            advice = finding.advice if isinstance(finding, SiteFinding) else ""
            playbook = rerun.playbook_for(finding.repair)
            found.append(Joined(replace(finding, consent=consent), {"playbook": playbook, "advice": advice}))
        return found

    def refusals(self, refusals: Iterable[Refusal]) -> list[Joined[Refusal, RefusalData]]:
        """Return the refusals, each with its choices and with what its consents mean."""
        return [Joined(each, {"choices": self.choices(each), "means": _means(each.consent)}) for each in refusals]

    def choices(self, repair: _Repair) -> list[Joined[Listed, CommandData]]:
        """Return the choices about one repair."""
        return [Joined(choice, _command(choice.command, consents)) for choice, consents in self._with_consents(repair)]

    def to_do(self, text: str, words: Sequence[str], host: str) -> ToDoData:
        """Return a next step. host: where its command is typed, if that is not the control machine.

        The command of a choice stands for all repairs that offer it, so it gets the bound consents of all of them.
        """
        command = _command(() if host else words, self._consents_of_commands.get(tuple(words), ()))
        return {"text": text, "command": " ".join(words), "host": host, **command}

    @cached_property
    def _consents_of_commands(self) -> dict[tuple[str, ...], set[str]]:
        found: dict[tuple[str, ...], set[str]] = {}
        for repair in self._asking:
            for choice, consents in self._with_consents(repair):
                found.setdefault(choice.command, set()).update(consents)
        return found

    def _with_consents(self, repair: _Repair) -> list[tuple[Listed, set[str]]]:
        """Pair each choice about the repair with the consents of its command, in the bound form if there is one."""
        forms = grouped((name_of(form), form) for form in self._bound_consents(repair))
        # What the operator has allowed by its name stays allowed.
        forms = {name: bound for name, bound in forms.items() if name not in self._cluster.allow}
        return [
            (choice, {form for name in choice.allowed for form in forms.get(name, (name,))})
            for choice in listed([repair], self._cluster, self._again)  # type: ignore[arg-type]  # a list of one type
        ]

    def _bound_consents(self, repair: _Repair) -> list[str]:
        """Return the bound consents that the repair lacks. If it only waits for another repair, that one's, too."""
        waits_for: list[Refusal] = []
        if isinstance(repair, Refusal) and repair.repeats:
            waits_for = [other for other in self._refusals_of[repair.host] if other.reason.startswith(repair.repeats)]
        return [form for each in (repair, *waits_for) for form in names_in(each.bound_consent)]


def _command(words: Collection[str], consents: Collection[str]) -> CommandData:
    """Return the command as an argument list, with these consents in place of its own, and its placeholders."""
    argv = rerun.argument_list(rerun.allowing(words, consents) if words and consents else words)
    return {"argv": argv, "placeholders": [found[1] for found in map(_PLACEHOLDER.search, argv) if found]}


def _means(consent: str) -> str:
    """Return the explanations of all the consents that the text names."""
    return ". ".join(filter(None, map(meaning, names_in(consent))))
