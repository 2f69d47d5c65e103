"""Which findings are root causes, and what follows from each. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from .._diagnose.common.grouping import grouped
from ..model import Finding, by_key

__all__ = ["walk", "with_consequences"]


def walk(findings: Collection[Finding]) -> Iterator[tuple[int, Finding]]:
    """Yield (depth, finding) once for every finding, each after its cause. Depth 0 is a root cause.

    A finding whose cause is not in `findings` counts as a root cause, and so does one finding of each cycle.
    """
    following = grouped((finding.cause_key, finding) for finding in findings)
    known = by_key(findings)
    seen: set[int] = set()
    for root in [*following.pop("", []), *(f for f in findings if f.cause_key not in known), *findings]:
        waiting = [(0, root)]
        while waiting:
            depth, finding = waiting.pop()
            if id(finding) not in seen:
                seen.add(id(finding))
                yield depth, finding
                effects = [*following.pop(finding.id, []), *following.pop(finding.key, [])]
                waiting += [(depth + 1, effect) for effect in reversed(effects)]


def with_consequences(findings: Collection[Finding]) -> list[tuple[Finding, tuple[Finding, ...]]]:
    """Return each root cause with all its direct and indirect consequences."""
    roots: list[tuple[Finding, list[Finding]]] = []
    for depth, finding in walk(findings):
        if depth:
            roots[-1][1].append(finding)
        else:
            roots.append((finding, []))
    return [(root, tuple(consequences)) for root, consequences in roots]
