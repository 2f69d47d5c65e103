"""The list of checks: how a check and its findings are declared, and the verdicts that it can give."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Literal

from ...model import Cluster, Node, Severity
from .advice import READ_LOG, Advice
from .health_tests import declare

__all__ = [
    "CHECKS",
    "AtBoot",
    "Check",
    "CheckFunction",
    "CouldNotTell",
    "FindingType",
    "Found",
    "NotApplicable",
    "Ok",
    "Verdict",
    "check",
]


@dataclass(frozen=True)
class Ok:
    """Checked, and nothing is wrong."""


@dataclass(frozen=True)
class NotApplicable:
    """This node has no such thing."""

    why: str = ""


@dataclass(frozen=True)
class CouldNotTell:
    """The facts are inconclusive; never treat this as ok."""

    why: str
    # Overrides Check.vital, for a check that is vital only in this situation.
    vital: str = ""
    # Missing tools that kept the check from an answer.
    lacks: tuple[str, ...] = ()
    # The hosts that lack those tools; by default the checked node.
    on: tuple[str, ...] = ()

    @classmethod
    def from_masters(cls, why: str, cluster: Cluster, layer: Literal["controllers", "rbac"]) -> CouldNotTell:
        """Return the verdict for what no master could read from the API, with the tools that the masters lack."""
        lacks = {m.name: tools for m in cluster.masters if (tools := (getattr(m, layer) or m).lacks)}
        on = tuple(lacks) if layer == "controllers" else ()  # only the reason for unread leases names each master
        return cls(why, lacks=tuple(tool for tools in lacks.values() for tool in tools), on=on)


@dataclass(frozen=True)
class Found:
    """Something is wrong. See model.Finding for the fields; _repair chooses the repair."""

    severity: Severity
    summary: str
    evidence: tuple[str, ...] = ()
    settling: bool = False
    # Set only if one check reports several codes.
    code: str = ""
    # "<code>@<host>", set only if the check knows better than explained_by. The finding's own id makes it a root cause.
    cause: str = ""
    about: str = ""
    quoted: tuple[str, ...] = ()
    differences: tuple[int, ...] = ()
    object: str = ""
    explains: tuple[str, ...] = ()
    reason: str = ""
    fault: str = ""
    values: Mapping[str, str | tuple[str, ...]] = field(default_factory=dict, compare=False)


Verdict = Ok | NotApplicable | CouldNotTell | Found
# What a boot does to a finding (see boot/next_boot.py).
# stays: if the finding is critical, its node would not come back. A warning has no bearing on the boot.
# risk: the same, but a warning puts the boot at risk.
# fails: even a warning keeps the node from coming back. It is only a warning because the component still runs.
# may_pass: the finding is about a process or the running kernel, so only a reboot shows whether it lasts.
# cured: a boot ends the finding.
AtBoot = Literal["stays", "risk", "fails", "may_pass", "cured"]
CheckFunction = Callable[[Node, Cluster], "Verdict | Iterable[Verdict]"]


@dataclass(frozen=True)
class FindingType:
    """What holds for every finding with one code."""

    code: str
    # The problem in a few plain words, for the first lines of a report. The finding's summary gives the particulars.
    headline: str
    at_boot: AtBoot
    # The headline of a critical finding, if that differs.
    critical_headline: str = ""
    # The possible causes, the most direct first (see causes.py).
    explained_by: tuple[str, ...] = ()
    # The health tests whose failure the finding explains (see health_tests.BREAKS).
    breaks: tuple[str, ...] = ()
    # Pages of docs/runbooks, without ".md". Without one, the report links to the catalogue.
    runbooks: tuple[str, ...] = ()
    # What the operator does if no repair is made. Of several, the first counts whose placeholders all have a value.
    advice: Advice | tuple[Advice, ...] = READ_LOG
    # If no repair handles the finding: why a person has to, as a clause that follows "because".
    why_manual: str = ""

    @property
    def all_advice(self) -> tuple[Advice, ...]:
        """Return the advice as a sequence, the most exact first."""
        return (self.advice,) if isinstance(self.advice, Advice) else self.advice


@dataclass(frozen=True)
class Check:
    """A registered check: its function, its findings, where it runs and which facts it needs."""

    # The first one gives the check its code.
    reports: tuple[FindingType, ...]
    function: CheckFunction
    # Which machines the check runs for; see _concerned.
    on: str
    # Layers of the node that must have been read.
    needs: tuple[str, ...] = field(default_factory=tuple)
    # The check's layer, if its code does not start with one.
    of: str = ""
    # Why the cluster cannot be called healthy while this check has no answer; empty if the check is not vital.
    vital: str = ""
    # The code of another vital check whose ok on the same node also answers this one.
    covered_by: str = ""
    # For cluster-wide checks: the one node that reports. If it returns None, every node does.
    reported_by: Callable[[Cluster], Node | None] | None = None
    # The check needs only other nodes' facts, so it also runs for hosts outside --limit.
    unseen: bool = False

    @property
    def code(self) -> str:
        """Return the code of the check, which is that of its first finding."""
        return self.reports[0].code

    @property
    def codes(self) -> tuple[str, ...]:
        """Return the codes of all findings that the check can report."""
        return tuple(finding_type.code for finding_type in self.reports)

    @property
    def layer(self) -> str:
        """Return the check's layer, by default the first word of its code."""
        return self.of or self.code.partition(".")[0]


CHECKS: list[Check] = []


def check(
    code: str,
    *,
    headline: str,
    critical_headline: str = "",
    on: str = "all",
    needs: Iterable[str],
    at_boot: AtBoot,
    layer: str = "",
    vital: str = "",
    covered_by: str = "",
    reported_by: Callable[[Cluster], Node | None] | None = None,
    unseen: bool = False,
    explained_by: tuple[str, ...] = (),
    breaks: tuple[str, ...] = (),
    runbooks: tuple[str, ...] = (),
    advice: Advice | tuple[Advice, ...] = READ_LOG,
    why_manual: str = "",
    also: tuple[FindingType, ...] = (),
) -> Callable[[CheckFunction], CheckFunction]:
    """Return a decorator that registers a check and its finding. Check and FindingType explain the arguments.

    If a layer in `needs` was not read on a node, the check's answer there is "could not tell".
    `also` declares the further findings of a check that reports several codes.
    """
    first = FindingType(
        code,
        headline=headline,
        at_boot=at_boot,
        critical_headline=critical_headline,
        explained_by=explained_by,
        breaks=breaks,
        runbooks=runbooks,
        advice=advice,
        why_manual=why_manual,
    )
    reports = (first, *also)
    declare({finding_type.code: finding_type.breaks for finding_type in reports})

    def register(function: CheckFunction) -> CheckFunction:
        CHECKS.append(
            Check(
                reports,
                function,
                on=on,
                needs=tuple(needs),
                of=layer,
                vital=vital,
                covered_by=covered_by,
                reported_by=reported_by,
                unseen=unseen,
            )
        )
        return function

    return register
