"""The result of one diagnosis with its plan."""

from __future__ import annotations

from dataclasses import dataclass

from .findings import Finding, Outcome
from .steps import Refusal, Step

__all__ = ["Diagnosis", "Forecast"]


@dataclass(frozen=True)
class Forecast:
    """What --check expects of a run, besides the findings that would be left."""

    # Findings that the steps repair, or whose symptoms they remove.
    cleared: tuple[Finding, ...]
    # Findings whose causes are repaired; only running components can show that they are gone.
    awaited: tuple[Finding, ...]
    # Checks that can only have a result after the steps.
    unknown: tuple[Outcome, ...]


@dataclass(frozen=True)
class Diagnosis:
    """What is wrong, what will be done, what is refused, what is unknown."""

    findings: tuple[Finding, ...]
    steps: tuple[Step, ...]
    refusals: tuple[Refusal, ...]
    # The outcomes in state could_not_tell.
    unknown: tuple[Outcome, ...]
    # All outcomes, for tests and the report.
    outcomes: tuple[Outcome, ...] = ()
    # Repairs that are not possible yet; the run decides after its earlier steps.
    undecided: tuple[Refusal, ...] = ()
    # Set at the end of --check.
    forecast: Forecast | None = None
    # The findings that the operator has accepted. They are not among `findings`.
    accepted: tuple[Finding, ...] = ()
    # At the end of a renewal: those of the critical findings that are about applications which were down before it.
    down_before: tuple[Finding, ...] = ()

    @property
    def unproven(self) -> tuple[Outcome, ...]:
        """Return the vital checks that could not tell, and so keep the cluster from being called healthy."""
        return tuple(o for o in self.unknown if o.vital)

    @property
    def critical(self) -> tuple[Finding, ...]:
        """Return the critical findings, which mean that the cluster is broken."""
        return tuple(f for f in self.findings if f.severity == "critical")
