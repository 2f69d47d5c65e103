"""Lets a kubelet register its node again, after an API server has confirmed that the Node object is gone."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..step_report import Part
from ..work import Work

__all__ = ["apply"]


def apply(work: Work, step: Step) -> Iterator[Part]:
    """Confirm that the Node object is gone, then restart the kubelet. A master asks: workers lack admin rights."""
    args = dict(step.args)
    asked = work.pipe("api.sh x509.sh admin.sh node_absent.sh", args.pop("absent"), at=args.pop("asker"))
    confirmed = work.outcome(asked, step.title)
    yield confirmed
    if not confirmed.failed:
        yield work.outcome(work.pipe("api.sh x509.sh admin.sh kubelet_lib.sh node_register.sh", args), step.title)
