"""What the plan of a run has printed, so that the report at its end only refers to it. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass

from .._repair.step_report import StepReport
from ..model import Finding, Judgement, Outcome, Refusal, Step
from .entries import by_kind
from .node_ranges import NodeNames

__all__ = ["PrintedPlan"]


@dataclass(frozen=True)
class PrintedPlan:
    """A record of the printed plan. It omits evidence and step arguments, to stay small for the run store."""

    sentences: frozenset[tuple[str, ...]] = frozenset()
    # The steps of each numbered entry.
    plan: tuple[frozenset[tuple[str, ...]], ...] = ()
    # The ids of all findings, since consequences are printed only by name.
    ids: frozenset[str] = frozenset()

    @classmethod
    def of(cls, judgement: Judgement) -> PrintedPlan:
        """Record what the plan of this judgement prints."""
        said: tuple[Finding | Refusal | Outcome, ...] = (*judgement.findings, *judgement.refusals, *judgement.unknown)
        plan = tuple(frozenset(map(_key, same)) for same in by_kind(judgement.steps))
        return cls(
            frozenset(map(_key, said)).union(*plan), plan, frozenset(finding.id for finding in judgement.findings)
        )

    def has(self, item: Finding | Refusal | Outcome | Step | StepReport) -> bool:
        """Tell whether the plan printed this item in the same words."""
        return _key(item) in self.sentences

    def numbers(self, steps: Collection[Step | StepReport], names: NodeNames) -> str:
        """Refer to these steps by number, as in "steps 1, 3 of the plan above", or return "" if the plan has none."""
        keys = set(map(_key, steps))
        if self.plan and all(same <= keys for same in self.plan):
            return "all steps of the plan above"
        found = [
            f"{number}" if same <= keys else f"{number} (on {names.short(_hosts(same & keys))})"
            for number, same in enumerate(self.plan, 1)
            if same & keys
        ]
        return f"step{'s' if len(found) > 1 else ''} {', '.join(found)} of the plan above" if found else ""


def _hosts(keys: Iterable[tuple[str, ...]]) -> list[str]:
    return sorted(key[0] for key in keys)


def _key(item: Finding | Refusal | Outcome | Step | StepReport) -> tuple[str, ...]:
    """Return the fields that identify an item, with its host first."""
    if isinstance(item, Finding):
        return item.host, item.code, item.severity, item.summary
    if isinstance(item, Refusal):
        return item.host, item.kind, item.consent, item.reason
    if isinstance(item, Outcome):
        return item.host, item.code, item.why
    return item.host, item.kind, item.title
