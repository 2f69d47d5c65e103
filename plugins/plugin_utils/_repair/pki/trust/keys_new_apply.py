"""Generates lost CAs and service account keys, and marks the cluster as moving to its control plane's keys."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime, timedelta, timezone

from ....model import Step
from ...step_report import StepResult
from ...work import Work
from .keys_new_plan import NewKeysArgs
from .shared_keys import NewFile, put

with suppress(ImportError):  # ansible-core depends on it; only ansible-test imports this file without
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes
    from cryptography.hazmat.primitives.asymmetric import rsa
    from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat

__all__ = ["apply", "generated"]


def apply(work: Work, step: Step[NewKeysArgs]) -> Iterator[StepResult]:
    """Mark the move to new keys, then generate the lost keys and write them to all masters.

    Without the mark, the next run would take the new keys for wrong ones.
    """
    yield work.outcome(work.pipe("mark.sh keys_accept.sh", step.args), step.title)
    for each in step.args["made"].values():
        content = generated(each["subject"])
        for host, files in each["files"].items():
            # Write the private key first: the other files can be recreated from it.
            ordered = sorted(files, key=lambda file: file["role"] != "key")
            new = [NewFile(f["path"], content[f["role"]], each["readers"], f["role"] == "certificate") for f in ordered]
            at = "" if host == step.host else host
            yield put(work, new, f"gave {at} a new" if at else "made a new", step.title, always=True, at=at)


def generated(subject: str) -> dict[str, bytes]:
    """Generate a key pair and, given a subject (RFC 4514), a CA as kubeadm does. Return PEM by SharedFile.role."""
    key, now = rsa.generate_private_key(65537, 2048), datetime.now(timezone.utc)
    content = {
        "key": key.private_bytes(Encoding.PEM, PrivateFormat.TraditionalOpenSSL, NoEncryption()),
        "public": key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo),
    }
    if subject:
        name, times = x509.Name.from_rfc4514_string(subject), (now - timedelta(minutes=5), now + timedelta(days=3650))
        unused = dict.fromkeys(
            ("content_commitment", "data_encipherment", "key_agreement", "crl_sign", "encipher_only", "decipher_only"),
            False,
        )
        builder = (
            x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number(), *times)
            .add_extension(
                x509.KeyUsage(digital_signature=True, key_encipherment=True, key_cert_sign=True, **unused), True
            )
            .add_extension(x509.BasicConstraints(ca=True, path_length=None), True)
            .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), False)
        )
        content["certificate"] = builder.sign(key, hashes.SHA256()).public_bytes(Encoding.PEM)
    return content
