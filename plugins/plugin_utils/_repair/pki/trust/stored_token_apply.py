"""Renew the rejected tokens in Secrets, and replace the pods that fail with them."""

from __future__ import annotations

from collections.abc import Iterator

from ....model import Step
from ...primitives.replace_pods.pod_replacement import Replacer
from ...step_report import StepResult
from ...work import Work
from .stored_token_plan import StoredTokenArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[StoredTokenArgs]) -> Iterator[StepResult]:
    """Replace no pod unless a token was renewed."""
    renewed = work.outcome(work.pipe("stored_tokens.sh", step.args), step.title)
    yield renewed
    if renewed.changed and "replaces" in step.args:
        yield from Replacer(work, step.args).replace_all(step.args["replaces"])
