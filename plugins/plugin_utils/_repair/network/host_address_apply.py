"""Give a node its old address back, if no other machine answers there."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..step_report import StepResult
from ..work import Work
from .host_address_plan import AddressArgs

__all__ = ["apply"]

_SCRIPT = "host_address.sh"


def apply(work: Work, step: Step[AddressArgs]) -> Iterator[StepResult]:
    """Check from the other control plane nodes that the address is free, then let the node check again and add it."""
    for host in step.args["askers"]:
        yield work.outcome(work.pipe(_SCRIPT, {**step.args, "do": "ask"}, 60, at=host), f"{step.title}: {host}")
    yield work.outcome(work.pipe(_SCRIPT, {**step.args, "do": "add"}), step.title)
