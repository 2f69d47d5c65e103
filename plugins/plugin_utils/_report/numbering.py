"""The numbers of a report's problems, by which its first lines, its sections and its next steps refer to them. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import NamedTuple

from .._diagnose.common.grouping import grouped
from ..model import Finding
from .consequences import with_consequences

__all__ = ["Numbering", "Problem", "numbered"]

_Tree = tuple[Finding, tuple[Finding, ...]]


class Problem(NamedTuple):
    """The root causes that have one code, severity and fault, on however many nodes, and all that follows from them."""

    number: int
    roots: tuple[Finding, ...]
    consequences: tuple[Finding, ...]


class Numbering:
    """The problems of one report."""

    def __init__(self, findings: Collection[Finding], observed: Collection[Finding] | None = None) -> None:
        """Number the findings. If they are what --check expects to be left, `observed` has those of the present."""
        now = with_consequences(findings if observed is None else observed)
        present = {(root.id, root.severity, root.summary) for root, __ in now}
        left = () if observed is None else with_consequences(findings)
        self.present = _problems(now, 1)
        # Those that only show after the predicted steps.
        self.later = _problems(
            (tree for tree in left if (tree[0].id, tree[0].severity, tree[0].summary) not in present),
            len(self.present) + 1,
        )
        every = (*self.present, *self.later)
        self._of_consequence = {(f.code, f.host): each.number for each in every for f in each.consequences}
        self._of_root = {(f.code, f.host): each.number for each in reversed(self.present) for f in each.roots}
        self._of_root |= {(f.code, f.host): each.number for each in reversed(self.later) for f in each.roots}
        self._of_object = {f.key: each.number for each in every for f in (*each.consequences, *each.roots) if f.object}

    def of_finding(self, finding: Finding) -> int:
        """Return the number of the problem that has this very finding, or 0. Workloads share a code and a host."""
        return self._of_object.get(finding.key) or self.number(finding.code, finding.host)

    def name_of(self, finding: Finding) -> str:
        """Return what name() does, for this very finding."""
        if finding.key in self._of_object and not finding.cause:
            return numbered([self._of_object[finding.key]])
        return self.name((finding.code,), finding.host)

    def number(self, code: str, host: str) -> int:
        """Return the number of the problem that has this finding, as a root cause or a consequence, or 0."""
        return self._of_root.get((code, host)) or self._of_consequence.get((code, host), 0)

    def of_root(self, codes: Iterable[str], host: str) -> int:
        """Return the number of the problem whose root cause is one of these findings of the host, or 0."""
        return next(filter(None, (self._of_root.get((code, host)) for code in codes)), 0)

    def name(self, codes: Collection[str], host: str) -> str:
        """Return "problem 2" for a root cause. Other findings have no number of their own, and go by their codes."""
        number = self.of_root(codes, host)
        return numbered([number]) if number else f"{', '.join(codes)} on {host}"


def numbered(numbers: Iterable[int]) -> str:
    """Return "problem 2", or "problems 2, 3 and 5"."""
    *first, last = map(str, sorted(set(numbers)))
    return f"problems {', '.join(first)} and {last}" if first else f"problem {last}"


def _problems(trees: Iterable[_Tree], first: int) -> list[Problem]:
    alike = grouped(((tree[0].code, tree[0].severity, tree[0].fault), tree) for tree in trees).values()
    return [
        Problem(number, tuple(root for root, __ in same), tuple(each for __, more in same for each in more))
        for number, same in enumerate(alike, first)
    ]
