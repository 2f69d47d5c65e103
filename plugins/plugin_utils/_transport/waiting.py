"""How the controller waits: as long as there is progress, and for a limited time without. _sh/waiting.sh does the same on a node."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from typing import Any

from ansible.errors import AnsibleError

from .time_factor import TIME_FACTOR, factor_of

__all__ = ["adopt_factor", "for_size", "scaled", "wait"]

_SLOWEST = 10 << 20  # bytes per second
_factor = [1]  # of this process, which runs one task


def adopt_factor(action: Any, task_vars: Mapping[str, Any]) -> None:
    """From now on, this process scales its time limits as the operator says."""
    given = action._templar.template(task_vars[TIME_FACTOR]) if TIME_FACTOR in task_vars else 1
    try:
        _factor[0] = factor_of(given)
    except ValueError as error:
        raise AnsibleError(str(error)) from None


def scaled(seconds: int) -> int:
    """That time limit at this site."""
    return seconds * _factor[0]


def for_size(seconds: int, size: int) -> int:
    """The time limit for a request that shows no progress, and for which etcd reads a database of so many bytes."""
    return seconds + size // _SLOWEST


def wait(seconds: int, attempt: Callable[[], str], has_advanced: Callable[[], bool] = lambda: False) -> str:
    """Repeats attempt until it returns no problem, or nothing has advanced for that time. Returns the last problem."""
    until = time.monotonic() + scaled(seconds)
    while problem := attempt():
        if has_advanced():
            until = time.monotonic() + scaled(seconds)
        elif time.monotonic() >= until:
            break
        time.sleep(0.5)
    return problem
