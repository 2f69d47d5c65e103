"""Puts the current certificate of a CA into files and kubeconfigs."""

from __future__ import annotations

from collections.abc import Iterator

from ....model import Step
from ...step_report import StepResult
from ...work import Work
from .ca_renew_plan import CaUpdateArgs
from .shared_keys import NewFile, put

__all__ = ["apply"]


def apply(work: Work, step: Step[CaUpdateArgs]) -> Iterator[StepResult]:
    """Write the CA certificate, as it was inspected, into the step's files and kubeconfigs."""
    files = [
        NewFile(c["path"], c["ca"]["pem"].encode(), c["readers"], embedded=c["embedded"]) for c in step.args["copies"]
    ]
    yield put(work, files, "put the current CA certificate into", step.title, always=True)
