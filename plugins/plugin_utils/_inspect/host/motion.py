"""Whether anything advances on a node, as motion.sh has measured it."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

__all__ = ["Motion"]


@dataclass(frozen=True)
class Motion:
    """The newest measurement of one node, and the newest sign of progress that this run has seen there."""

    measured_at: datetime
    # A clause such as "etcd is loading its data"; empty if there was no sign.
    sign: str = ""
    sign_at: datetime | None = None
    # The run has waited for as long as clients need to try again, and no node has shown a sign in that time.
    is_overdue: bool = False
    # The steps that the run had tried by then, and when the last one ended.
    attempts: int = 0
    repaired_at: datetime | None = None
