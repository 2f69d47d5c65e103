"""Gives a node its old address back, after nobody has answered at it."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..step_report import Part
from ..work import Work

__all__ = ["apply"]

_SCRIPT = "host_address.sh"


def apply(work: Work, step: Step) -> Iterator[Part]:
    """The other control plane nodes are asked first. The node itself asks last, immediately before it takes the address."""
    for host in step.args["askers"]:
        yield work.outcome(work.pipe(_SCRIPT, {**step.args, "do": "ask"}, 60, at=host), f"{step.title}: {host}")
    yield work.outcome(work.pipe(_SCRIPT, {**step.args, "do": "add"}), step.title)
