"""Re-signs certificates with the cluster's real CA so that they have expired, or soon will."""

from __future__ import annotations

import base64
import fnmatch
import re
from collections.abc import Iterable, Sequence
from datetime import datetime, timedelta, timezone

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

from kr_lab.host import LabError
from kr_lab.layouts import layout_of
from kr_lab.node import files_of, inside
from kr_lab.state import Lab, Node

__all__ = ["expire", "expire_text", "expired_copy"]

_YEAR, _LONGEST = timedelta(days=365), timedelta(days=3650)
_PEM = re.compile(r"-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----\n?", re.DOTALL)
_EMBEDDED = re.compile(r"(client-certificate-data: )(\S+)")


def expired_copy(certificate: x509.Certificate, ca_key: object, ended: datetime) -> x509.Certificate:
    """Return a copy of the certificate that expires at `ended`, with the same key, names, extensions and issuer.

    A certificate that was issued for decades keeps a long validity period.
    """
    life = certificate.not_valid_after_utc - certificate.not_valid_before_utc
    builder = (
        x509.CertificateBuilder()
        .subject_name(certificate.subject)
        .issuer_name(certificate.issuer)
        .public_key(certificate.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(ended - (_LONGEST if life > _LONGEST else _YEAR))
        .not_valid_after(ended)
    )
    for extension in certificate.extensions:
        builder = builder.add_extension(extension.value, extension.critical)
    return builder.sign(ca_key, hashes.SHA256())  # type: ignore[arg-type]  # a key of whatever kind the CA has


def expire_text(text: str, ca_keys: dict[str, bytes], ended: datetime) -> str:
    """Return the text of a PEM file or kubeconfig with its first (client) certificate expiring at `ended`."""

    def again(pem: str) -> str:
        certificate = x509.load_pem_x509_certificate(pem.encode())
        issuer = certificate.issuer.get_attributes_for_oid(x509.NameOID.COMMON_NAME)[0].value
        if issuer not in ca_keys:
            raise LabError(f"no CA '{issuer!s}' among the cluster's: {', '.join(ca_keys)}")
        key = serialization.load_pem_private_key(ca_keys[str(issuer)], None)
        return expired_copy(certificate, key, ended).public_bytes(serialization.Encoding.PEM).decode()

    embedded = _EMBEDDED.search(text)
    if embedded:
        fresh = again(base64.b64decode(embedded[2]).decode())
        return text.replace(embedded[2], base64.b64encode(fresh.encode()).decode())
    block = _PEM.search(text)
    if not block:
        raise LabError("neither a certificate nor a kubeconfig with one")
    return text.replace(block[0], again(block[0]), 1)


def expire(lab: Lab, nodes: Sequence[Node], files: Iterable[str] | str, left: timedelta) -> None:
    """Re-sign the certificates in the nodes' files so that they expire after `left`. Skip missing files.

    files is a list of paths, "control-plane" for all certificates of the control plane and etcd, or "kubelet" for the
    kubelet's client certificate.
    """
    layout = layout_of(lab.layout)
    kinds = {"control-plane": layout.certificates, "kubelet": (layout.kubelet_credential,)}
    if isinstance(files, str) and files not in kinds:
        raise LabError(f"expire: a list of files, or {' or '.join(kinds)}, not {files!r}")
    ca_keys = _ca_keys(lab)
    ended = datetime.now(timezone.utc).replace(tzinfo=None, microsecond=0) + left
    places = [each.rpartition("/") for each in (kinds[files] if isinstance(files, str) else files)]
    for node in nodes:
        with files_of(lab, node, (folder for folder, _, _ in places)) as root:
            for folder, _, name in places:
                there = (each.name for each in inside(root, folder).glob("*"))  # also links that only the node follows
                for path in (inside(root, f"{folder}/{each}") for each in fnmatch.filter(there, name)):
                    # Written over in place, so that owner, mode and links stay as they are.
                    path.write_text(expire_text(path.read_text(encoding="utf-8"), ca_keys, ended), encoding="utf-8")


def _ca_keys(lab: Lab) -> dict[str, bytes]:
    """Map each CA's common name to its private key."""
    found, authorities = {}, layout_of(lab.layout).authorities
    for node in (lab.nodes[0], *lab.etcd_machines[:1]):
        with files_of(lab, node, (path.rpartition("/")[0] for pair in authorities for path in pair)) as root:
            for cert, key in ((inside(root, cert), inside(root, key)) for cert, key in authorities):
                if key.exists():
                    subject = x509.load_pem_x509_certificate(cert.read_bytes()).subject
                    found[str(subject.get_attributes_for_oid(x509.NameOID.COMMON_NAME)[0].value)] = key.read_bytes()
    return found
