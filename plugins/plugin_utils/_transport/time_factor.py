"""The one variable that scales all time limits. Pure."""

from __future__ import annotations

from contextlib import suppress

from .._typed.values import whole

__all__ = ["TIME_FACTOR", "factor_of"]

TIME_FACTOR = "kuberevive_time_factor"
_LARGEST = 100


def factor_of(value: object) -> int:
    """Parse the time factor, or raise ValueError with advice. The factor is whole, because sh has only integers."""
    with suppress(ValueError):
        if 1 <= (factor := whole(value)) <= _LARGEST:
            return factor
    raise ValueError(f"{TIME_FACTOR} must be a whole number from 1 to {_LARGEST}, not '{value}': -e {TIME_FACTOR}=3")
