"""Applies certs_renew."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..step_report import StepResult
from ..work import Work
from .certificate_rows import RenewArgs
from .renewal import sign_and_renew

__all__ = ["apply"]


def apply(work: Work, step: Step[RenewArgs]) -> Iterator[StepResult]:
    """Renew the certificates of the step's host."""
    yield from sign_and_renew(work, step)
