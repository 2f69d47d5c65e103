"""Waits on the controller while there is progress, and for a limited time without. Nodes use _sh/waiting.sh."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from typing import Any

from ansible.errors import AnsibleError

from .._inspect.etcd.etcd_content import SLOWEST
from .time_factor import TIME_FACTOR, factor_of

__all__ = ["adopt_factor", "for_size", "scaled", "wait"]

_factor = [1]  # of this process, which runs one task


def adopt_factor(action: Any, task_vars: Mapping[str, Any]) -> None:
    """Set the time factor of this process from the task's variables."""
    given = action._templar.template(task_vars[TIME_FACTOR]) if TIME_FACTOR in task_vars else 1
    try:
        _factor[0] = factor_of(given)
    except ValueError as error:
        raise AnsibleError(str(error)) from None


def scaled(seconds: int) -> int:
    """Multiply a time limit by the site's time factor."""
    return seconds * _factor[0]


def for_size(seconds: int, size: int) -> int:
    """Extend a time limit for a request that shows no progress while etcd reads a database of `size` bytes."""
    return seconds + size // SLOWEST


def wait(seconds: int, attempt: Callable[[], str], has_advanced: Callable[[], bool] = lambda: False) -> str:
    """Repeat `attempt` until it returns "", or nothing has advanced for `seconds`. Return the last problem or ""."""
    until = time.monotonic() + scaled(seconds)
    while problem := attempt():
        if has_advanced():
            until = time.monotonic() + scaled(seconds)
        elif time.monotonic() >= until:
            break
        time.sleep(0.5)
    return problem
