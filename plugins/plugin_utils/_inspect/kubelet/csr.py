"""The kubelets' serving certificate requests, as an API server reports them."""

from __future__ import annotations

import base64
import binascii
import json
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from ..lists import read_lists
from ..text.logs import moment

__all__ = ["SIGNER", "ServingRequest", "read_request", "read_requests"]

SIGNER = "kubernetes.io/kubelet-serving"


@dataclass(frozen=True)
class ServingRequest:
    """A CertificateSigningRequest that waits for somebody to approve or deny it."""

    name: str
    created: datetime | None
    # The user who made the request, as the API server authenticated it.
    username: str
    groups: tuple[str, ...]
    usages: tuple[str, ...]
    signer: str
    # The request itself.
    pem: str
    # The version of certificates.k8s.io in which the request was read.
    api: str = "v1"


def read_requests(text: str) -> tuple[ServingRequest, ...] | None:
    """Parse the pending CSRs that kr_rows printed, newest first. Return None if the list is incomplete."""
    listed = read_lists(text)[-1]
    if listed.why:
        return None
    api = "v1beta1" if "@version=v1beta1" in listed.lines else "v1"
    found = (read_request(line, api) for line in listed.lines if line.startswith('{"metadata":'))
    return tuple(sorted(filter(None, found), key=lambda r: (str(r.created), r.name), reverse=True))


def read_request(line: str, api: str) -> ServingRequest | None:
    """Parse the CSR at the start of a JSON line. Return None unless it is well-formed and pending."""
    try:
        data, __ = json.JSONDecoder().raw_decode(line)
        meta, spec = data["metadata"], data["spec"]
        pem = base64.b64decode(spec["request"]).decode("ascii")
        waits = not (data.get("status") or {})
        # These two tie an approval to the very request that was checked.
        if not waits or "uid" not in meta or "resourceVersion" not in meta:
            return None
        return ServingRequest(
            name=str(meta["name"]),
            created=moment(str(meta.get("creationTimestamp") or "")),
            username=str(spec.get("username") or ""),
            groups=_strings(spec.get("groups")),
            usages=_strings(spec.get("usages")),
            signer=str(spec.get("signerName") or ""),
            pem=pem,
            api=api,
        )
    except (ValueError, KeyError, TypeError, AttributeError, binascii.Error):
        return None


def _strings(value: Any) -> tuple[str, ...]:
    return tuple(str(word) for word in value) if isinstance(value, list) else ()
