"""Issues a client certificate for a kubelet: requested on the node, signed on a master, installed on the node."""

from __future__ import annotations

from collections.abc import Iterator

from ....model import Step
from ...step_report import StepResult
from ...work import Work
from .kubelet_credential_plan import CredentialArgs

__all__ = ["PARTS", "apply"]

PARTS = {
    "request": "kubelet_credential_request.sh",
    "sign": "request_sign.sh",
    "install": "kubelet_credential_install.sh",
}


def apply(work: Work, step: Step[CredentialArgs]) -> Iterator[StepResult]:
    """Request, sign and install the certificate. Only the CSR and the certificate, both public, leave a node."""
    args = {"cert": "", **step.args}
    if not step.args["relink"]:
        requested = work.pipe(PARTS["request"], args)
        yield work.outcome(requested, step.title)
        if requested.values.get("csr"):
            signed = work.pipe(PARTS["sign"], {**args, **requested.values}, at=step.args["signer"])
            yield work.outcome(signed, step.title)
            args["cert"] = signed.values["cert"]
    yield work.outcome(work.pipe(PARTS["install"], args), step.title)
