"""Copies the CAs and service account keys of the cluster to a control plane node."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from contextlib import suppress

from ...._inspect.pki.certificates import load_pems
from ....model import Step
from ...step_report import StepResult
from ...work import StepRefused, Work
from .key_sources import RestoredFile
from .keys_restore_plan import KeysArgs
from .shared_keys import NewFile, fetched, put

with suppress(ImportError):  # ansible-core depends on it; only ansible-test imports this file without
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives.serialization import (
        Encoding,
        PublicFormat,
        load_pem_private_key,
        load_pem_public_key,
    )

__all__ = ["apply"]


def apply(work: Work, step: Step[KeysArgs]) -> Iterator[StepResult]:
    """Fetch and verify all source files, and only then write them to the node."""
    files = step.args["files"]
    hosts = dict.fromkeys(each["host"] for each in files if each["source"])
    read = {
        host: fetched(work, host, (f["source"] for f in files if f["host"] == host and f["source"])) for host in hosts
    }
    new = []
    for each in files:
        content = _verified(each, read[each["host"]][each["source"]]) if each["source"] else each["ca"]["pem"].encode()
        new.append(
            NewFile(each["path"], content, each["readers"], each["role"] == "certificate", retired=each["retired"])
        )
    if step.args.get("mark"):
        yield work.outcome(work.pipe("mark.sh", {"mark": step.args["mark"]}), step.title)
    yield put(work, new, "restored", step.title)


def _verified(file: RestoredFile, content: bytes) -> bytes:
    """Return the content to write, without private keys unless the target is a key file.

    Refuses unless the content has the public key that was judged to be right.
    """
    is_private = b"PRIVATE KEY-" in content
    certs = load_pems(content.decode(errors="replace"))
    try:
        if file["role"] != "certificate" and is_private:
            keys = [load_pem_private_key(content, None).public_key()]
        else:
            keys = [cert.public_key() for cert in certs] or [load_pem_public_key(content)]
    except (ValueError, TypeError, UnsupportedAlgorithm):
        keys = []
    ders = (key.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo) for key in keys)
    if file["key"] not in (hashlib.sha256(der).hexdigest() for der in ders) or (
        file["role"] == "key" and not is_private
    ):
        raise StepRefused("changed", f"{file['source']} on {file['host']} changed after it was inspected: run again")
    if file["role"] == "key" or not is_private:
        return content
    if file["role"] == "certificate":
        return b"".join(cert.public_bytes(Encoding.PEM) for cert in certs)
    return keys[0].public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo)
