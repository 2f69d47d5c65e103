"""Merges the verdicts of a check that examines several disks or units."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from ..common.checklist import Found, Ok, Verdict

__all__ = ["merge_verdicts"]


def merge_verdicts(verdicts: Iterable[Verdict]) -> Verdict:
    """Merge verdicts into the one finding that a node has per code: worst severity, all summaries and evidence."""
    found = sorted((v for v in verdicts if isinstance(v, Found)), key=lambda v: v.severity != "critical")
    if not found:
        return Ok()
    evidence = tuple(line for v in found for line in v.evidence)
    return replace(found[0], summary="; ".join(v.summary for v in found), evidence=evidence)
