"""What the plan of a run has printed, so that the report at its end only refers to it. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass

from .._repair.step_report import StepReport
from ..model import Finding, Judgement, Outcome, Refusal, Step
from .entries import by_kind
from .node_ranges import NodeNames

__all__ = ["Told"]


@dataclass(frozen=True)
class Told:
    """Small enough to keep in the run's store: no evidence, and no arguments of steps."""

    sentences: frozenset[tuple[str, ...]] = frozenset()
    plan: tuple[frozenset[tuple[str, ...]], ...] = ()  # the steps of each number
    ids: frozenset[str] = frozenset()  # of the findings: consequences are only named

    @classmethod
    def of(cls, judgement: Judgement) -> Told:
        """After its report was printed."""
        said: tuple[Finding | Refusal | Outcome, ...] = (*judgement.findings, *judgement.refusals, *judgement.unknown)
        plan = tuple(frozenset(map(_key, same)) for same in by_kind(judgement.steps))
        return cls(
            frozenset(map(_key, said)).union(*plan), plan, frozenset(finding.id for finding in judgement.findings)
        )

    def has(self, item: Finding | Refusal | Outcome | Step | StepReport) -> bool:
        """Whether it was printed in the same words."""
        return _key(item) in self.sentences

    def numbers(self, steps: Collection[Step | StepReport], names: NodeNames) -> str:
        """Those of the steps that the plan has, by their numbers there; empty: it has none of them."""
        keys = set(map(_key, steps))
        if self.plan and all(same <= keys for same in self.plan):
            return "all steps of the plan above"
        found = [
            f"{number}" if same <= keys else f"{number} (on {names.short(_hosts(same & keys))})"
            for number, same in enumerate(self.plan, 1)
            if same & keys
        ]
        return f"step{'s' * (len(found) > 1)} {', '.join(found)} of the plan above" if found else ""


def _hosts(keys: Iterable[tuple[str, ...]]) -> list[str]:
    return sorted(key[0] for key in keys)


def _key(item: Finding | Refusal | Outcome | Step | StepReport) -> tuple[str, ...]:
    if isinstance(item, Finding):
        return item.host, item.code, item.severity, item.summary
    if isinstance(item, Refusal):
        return item.host, item.kind, item.consent, item.reason
    if isinstance(item, Outcome):
        return item.host, item.code, item.why
    return item.host, item.kind, item.title
