"""Find out whether a change made on suspicion has helped, by rerunning the checks that found the problem."""

from __future__ import annotations

from collections.abc import Mapping

from .._transport.waiting import wait
from .work import Work

__all__ = ["has_helped"]

# Seconds: longer than a kubelet needs to report, and a controller to take over a lease.
_PATIENCE = 60


def has_helped(work: Work, suspected: Mapping[str, str]) -> bool:
    """Return whether one of these findings of the host goes away. suspected: the cause of each, by its code.

    A restart can hide a finding for a moment, so two inspections in a row must lack it.
    """
    gone: list[set[str]] = [set()]

    def attempt() -> str:
        """Inspect again, and return "" once a suspected finding has been absent twice in a row."""
        left = {f.code for f in work.findings_now() if f.host == work.host and f.cause in ("", suspected.get(f.code))}
        gone.append(set(suspected) - left)
        return "" if gone[-1] & gone[-2] else "the findings stay"

    return not wait(_PATIENCE, attempt) or (bool(gone[-1]) and not attempt())
