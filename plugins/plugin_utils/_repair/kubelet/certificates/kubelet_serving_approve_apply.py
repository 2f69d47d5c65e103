"""Checks and approves a kubelet's CSR for a serving certificate, and verifies the result."""

from __future__ import annotations

import base64
import hashlib
import json
import time
from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timezone

from ...._diagnose.kubelet.serving_csr import Expected, approval, newest_approvable, objection, requests_of
from ...._inspect.kubelet.csr import ServingRequest, read_request
from ....model import Step
from ...clients.etcd_client import ScriptFailed
from ...guards.kubelet_gate.in_step import need_gate
from ...step_report import StepResult
from ...work import StepRefused, Work
from .kubelet_serving_plan import ApproveArgs

with suppress(ImportError):  # ansible-core depends on it; only ansible-test imports this file without
    from cryptography import x509
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

__all__ = ["apply"]

_PATIENCE = 60  # seconds within which a restarted kubelet creates a CSR


@dataclass(frozen=True)
class _Pending:
    """The CSRs of the kubelet, read from an API server."""

    # The CSR to approve.
    request: ServingRequest | None
    # The unparsed CSR.
    line: str
    # Names of all CSRs.
    seen: frozenset[str]
    # Why none can be approved.
    why: str


def apply(work: Work, step: Step[ApproveArgs]) -> Iterator[StepResult]:
    """Approve the kubelet's CSR and verify the certificate. Restart a kubelet that has no approvable CSR first."""
    args, title = step.args, step.title
    asked = _ask(work, args, title, name=args.get("request", ""))
    if asked.request is None and args.get("request"):  # the kubelet may have made another one since
        asked = _ask(work, args, title)
    request, line = asked.request, asked.line
    if request is None:
        if args.get("request"):  # so the plan has not expected a restart
            need_gate(work, work.cluster_known(), step.host)
        again = {**args, "why": ", so that it requests a serving certificate"}
        yield work.outcome(work.pipe("kubelet_again.sh", again), title)
        request, line = _ask_again(work, args, title, asked.seen)
    yield _approve(work, title, args, request, line)
    proven = {**args, "public": _public(request)}
    yield work.outcome(work.pipe("kubelet_serving_prove.sh", proven), title)


def _ask_again(work: Work, args: ApproveArgs, title: str, seen: Collection[str]) -> tuple[ServingRequest, str]:
    """Wait for a new approvable CSR, and return it parsed and as JSON. Refuse if none comes."""
    until = time.monotonic() + _PATIENCE
    while (asked := _ask(work, {**args, "began": 0}, title, seen)).request is None:
        if time.monotonic() > until:
            waited = f"{args['node_name']} created no CSR that can be approved within {_PATIENCE} s"
            raise StepRefused("request", f"{waited}: {asked.why}")
        time.sleep(0.5)
    return asked.request, asked.line


def _ask(work: Work, args: ApproveArgs, title: str, seen: Collection[str] = (), name: str = "") -> _Pending:
    """Read the kubelet's pending CSRs, or only the one called `name`, and choose the one to approve."""
    sent = {**args["api"], "node_name": args["node_name"], "name": name}
    answer = work.pipe("kubelet_serving_ask.sh", sent, at=args["asker"])
    if why := work.outcome(answer, title).failed:
        raise ScriptFailed(why)
    api = answer.values.get("api", "v1")
    coded = {k: base64.b64decode(v).decode() for k, v in answer.values.items() if k.startswith("request_")}
    read = {line: read_request(line, api) for line in coded.values()}
    requests = [r for r in read.values() if r is not None]
    began = datetime.fromtimestamp(int(args["began"]), timezone.utc) if args.get("began") else None
    chosen = newest_approvable(requests, _expected(args), began, datetime.now(timezone.utc), seen)
    line = next((line for line, request in read.items() if chosen is not None and request == chosen), "")
    new = [r for r in requests_of(args["node_name"], requests) if r.name not in seen]
    why = "; ".join(f"{r.name}: {objection(r, _expected(args)) or 'too old'}" for r in new) or "there is no new CSR"
    return _Pending(chosen, line, frozenset(r.name for r in requests), why)


def _approve(work: Work, title: str, args: ApproveArgs, request: ServingRequest, line: str) -> StepResult:
    why = objection(request, _expected(args))  # checked again directly before it is approved
    if why:
        raise StepRefused("request", f"{request.name}: {why}")
    names = x509.load_pem_x509_csr(request.pem.encode()).extensions.get_extension_for_class(x509.SubjectAlternativeName)
    sent = {
        **args["api"],
        "name": request.name,
        "version": request.api,
        "body": json.dumps(approval(line, request.api, work.store.run_id)),
        "what": f"system:node:{args['node_name']} with {', '.join(str(name.value) for name in names.value)}",
    }
    answer = work.pipe("kubelet_serving_approve.sh", sent, at=args["asker"])
    return work.outcome(answer, title)


def _expected(args: ApproveArgs) -> Expected:
    """Return the node name, DNS names and addresses that a request is checked against."""
    return Expected(args["node_name"], tuple(args["names"]), tuple(args["addresses"]))


def _public(request: ServingRequest) -> str:
    """Return the SHA-256 of the request's public key."""
    key = x509.load_pem_x509_csr(request.pem.encode()).public_key()
    return hashlib.sha256(key.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)).hexdigest()
