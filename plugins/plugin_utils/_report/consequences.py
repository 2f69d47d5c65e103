"""Which findings are root causes, and what follows from each. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ..model import Finding

__all__ = ["walk", "with_consequences"]


def walk(findings: Collection[Finding]) -> Iterator[tuple[int, Finding]]:
    """Every finding once, after the one that caused it, with the number of its causes: 0 is a root cause.

    A finding whose cause is not among them counts as a root cause, and so does one of several that name each other.
    """
    following: dict[str, list[Finding]] = {}
    for finding in findings:
        following.setdefault(finding.cause, []).append(finding)
    known = {finding.id for finding in findings}
    seen: set[int] = set()
    for root in [*following.pop("", []), *(f for f in findings if f.cause not in known), *findings]:
        waiting = [(0, root)]
        while waiting:
            depth, finding = waiting.pop()
            if id(finding) not in seen:
                seen.add(id(finding))
                yield depth, finding
                waiting += [(depth + 1, each) for each in reversed(following.pop(finding.id, []))]


def with_consequences(findings: Collection[Finding]) -> list[tuple[Finding, tuple[Finding, ...]]]:
    """Each root cause with everything that follows from it, directly or not."""
    roots: list[tuple[Finding, list[Finding]]] = []
    for depth, finding in walk(findings):
        if depth:
            roots[-1][1].append(finding)
        else:
            roots.append((finding, []))
    return [(root, tuple(consequences)) for root, consequences in roots]
