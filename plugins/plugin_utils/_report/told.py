"""What a command has printed so far, so that its later reports only refer to it. Pure."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from .._repair.step_report import StepReport
from ..model import Finding, Outcome, Refusal, Step

__all__ = ["Item", "Told"]

Item = Finding | Refusal | Outcome | Step | StepReport


@dataclass(frozen=True)
class Told:
    """A record of what is printed. It omits evidence and step arguments, to stay small for the run store."""

    keys: frozenset[tuple[str, ...]] = frozenset()

    def with_items(self, items: Iterable[Item]) -> Told:
        """Return the record with these items added."""
        every = list(items)
        repairs = ((each.host, each.kind) for each in every if isinstance(each, (Step, StepReport)))
        return Told(self.keys.union(map(_key, every), repairs))

    def has(self, item: Item) -> bool:
        """Tell whether this item was printed in the same words."""
        return _key(item) in self.keys

    def has_planned(self, step: StepReport) -> bool:
        """Tell whether this repair of this node was printed, even with another title: earlier steps change titles."""
        return (step.host, step.kind) in self.keys


def _key(item: Item) -> tuple[str, ...]:
    """Return the fields that identify an item. A step and its report have the same."""
    if isinstance(item, Finding):
        return item.host, item.code, item.severity, item.summary
    if isinstance(item, Refusal):
        return item.host, item.kind, item.consent, item.reason, *item.diff
    if isinstance(item, Outcome):
        return item.host, item.code, item.why
    return item.host, item.kind, item.title
