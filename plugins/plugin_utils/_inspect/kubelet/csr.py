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
    uid: str
    version: str  # resourceVersion: of exactly this object
    created: datetime | None
    username: str  # who asked, as the API server knew it
    groups: tuple[str, ...]
    usages: tuple[str, ...]
    signer: str
    pem: str  # the request itself
    api: str = "v1"  # version of certificates.k8s.io it was read in


def read_requests(text: str) -> tuple[ServingRequest, ...] | None:
    """Newest first; None unless all were read. text: what kr_rows prints of them, behind @version= unless that is v1."""
    listed = read_lists(text)[-1]
    if listed.why:
        return None
    api = "v1beta1" if "@version=v1beta1" in listed.lines else "v1"
    found = (read_request(line, api) for line in listed.lines if line.startswith('{"metadata":'))
    return tuple(sorted(filter(None, found), key=lambda r: (str(r.created), r.name), reverse=True))


def read_request(line: str, api: str) -> ServingRequest | None:
    """One of them, possibly followed by the end of the list; nothing unless it is pending."""
    try:
        data, __ = json.JSONDecoder().raw_decode(line)
        meta, spec = data["metadata"], data["spec"]
        pem = base64.b64decode(spec["request"]).decode("ascii")
        waits = not (data.get("status") or {})
        if not waits:
            return None
        return ServingRequest(
            name=str(meta["name"]),
            uid=str(meta["uid"]),
            version=str(meta["resourceVersion"]),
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
