"""Renews the certificates of one control plane node or etcd host."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from typing import cast

from ...model import Step
from ..clients.etcd_args import PeerArgs
from ..clients.etcd_client import snapshot
from ..step_report import StepResult
from ..work import Work
from .certificate_rows import RenewArgs

__all__ = ["SCRIPTS", "renew", "sign_and_renew"]

SCRIPTS = "certs_renew.sh"
_SIGN = "request_sign.sh"


def sign_and_renew(work: Work, step: Step[RenewArgs]) -> Iterator[StepResult]:
    """Renew the certificates, sending requests to another host if that has the CA key.

    In a working cluster, save an etcd snapshot first.
    """
    if step.args.get("peer"):
        yield snapshot(work, cast(PeerArgs, step.args))
    requests, signed = step.args.get("requests") or {}, []
    if requests:
        asked = work.pipe(SCRIPTS, {**step.args, "requested": list(requests), "now": int(time.time())})
        yield work.outcome(asked, step.title)
        for name, of in ((name, of) for name, of in requests.items() if f"request.{name}" in asked.values):
            args = {**of, "csr": asked.values[f"request.{name}"], "now": int(time.time())}
            answer = work.pipe(_SIGN, args, at=of["host"])
            yield work.outcome(answer, step.title)
            signed.append(f"{name}|{answer.values['cert']}")
    yield renew(work, {**step.args, "signed": signed}, step.title)


def renew(work: Work, args: Mapping[str, object], title: str) -> StepResult:
    """Run certs_renew.sh, passing the controller's time so that the node can check its clock before it signs."""
    return work.outcome(work.pipe(SCRIPTS, {**args, "now": int(time.time())}), title)
