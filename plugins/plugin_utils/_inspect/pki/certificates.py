"""Parses the X.509 certificates in probed files and kubeconfigs into Cert facts, for all layers."""

from __future__ import annotations

import hashlib
import re
import warnings
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import lru_cache

from ..records import FileFact
from ..text.kubeconfig import User, decoded, read_kubeconfig

with suppress(ImportError):  # ansible-core depends on it; only ansible-test imports this file without
    from cryptography import x509
    from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
    from cryptography.x509.oid import NameOID

__all__ = [
    "Authorities",
    "Cert",
    "cert_of_kubeconfig",
    "cert_of_pem",
    "described",
    "embedded_cas",
    "fingerprints",
    "is_signed_by",
    "load_pems",
    "names_issuers_serial",
    "public_sha256",
    "rest_of_bundle",
    "signer",
    "with_key",
]

Authorities = tuple[tuple[str, "x509.Certificate"], ...]

_PEM = re.compile(r"-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----", re.DOTALL)
# In base64, after the two lengths: version 3 and serial number 0. B instead of the last A makes the number 4.
_SERIAL_ZERO = re.compile(r"(-----\s+MII.{8}gAwIBAgIB)A(?=[A-P])")
_USAGES = {"1.3.6.1.5.5.7.3.1": "serverAuth", "1.3.6.1.5.5.7.3.2": "clientAuth"}


@dataclass(frozen=True)
class Cert:
    """One certificate with its key: a pair of files, or the inside of a kubeconfig, or a CA."""

    # kubeadm's name: apiserver, etcd-server, admin.conf, ca … or the path if kubeadm has none
    name: str
    path: str
    # pair | kubeconfig | ca | user_kubeconfig (a copy of admin.conf in a home directory)
    kind: str
    # ok | missing | empty | nul | unreadable | dangling | unparsable | withheld, in_image (not inspected)
    state: str
    key_path: str = ""
    # ok | missing | empty | unparsable | mismatch | unknown
    key_state: str = "unknown"
    # RFC 4514
    subject: str = ""
    issuer: str = ""
    common_name: str = ""
    organizations: tuple[str, ...] = ()
    not_before: datetime | None = None
    not_after: datetime | None = None
    # DNS:x, IP:y
    sans: tuple[str, ...] = ()
    # serverAuth, clientAuth
    usages: tuple[str, ...] = ()
    # hash of the DER certificate, hex
    sha256: str = ""
    # hash of the public key (SubjectPublicKeyInfo DER), hex
    public_sha256: str = ""
    # name of the CA of this node whose key verifies the signature, or empty
    signed_by: str = ""
    # kubeconfig: server URL
    server: str = ""
    owner: str = ""
    # kubeconfig: of the embedded client certificate as written there, in base64
    content_sha256: str = ""
    # kubeconfig: the cluster of its current context
    cluster_name: str = ""
    # the file's modification time, epoch seconds
    mtime: int = 0
    # kubeconfig: whether this cluster's CA signed it; None: no CA to try
    from_authority: bool | None = None
    # kubeconfig: the file of the certificate, if it names one
    cert_path: str = ""
    # user_kubeconfig: root, or the only other user who can change the file; empty if several can, or unknown
    keeper: str = ""
    # ca: public_sha256 of the key in key_path
    key_sha256: str = ""
    # the certificate itself
    pem: str = field(default="", repr=False)
    # kubeconfig: the CAs that it embeds, in base64 as written there
    authority: str = field(default="", repr=False)

    def expired(self, now: datetime) -> bool:
        """Return whether the certificate has expired by `now`; False if it could not be read."""
        return self.not_after is not None and self.not_after <= now


def load_pems(text: str) -> tuple[x509.Certificate, ...]:
    """Return the parsable certificates of a PEM text, in order.

    Raises RuntimeError if cryptography rejects an intact certificate, which must not be reported as damaged.
    """
    found: list[x509.Certificate] = []
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")  # CAs made by kubeadm up to 1.20 have serial number 0
        for block in _PEM.findall(text):
            try:
                found.append(x509.load_pem_x509_certificate(block.encode()))
            except ValueError:
                if _is_intact_with_serial_zero(block):
                    raise RuntimeError(
                        "the Python package cryptography on the control machine rejects the serial "
                        "number 0 of kubeadm's CAs:"
                        " pip install 'cryptography<51'"
                    ) from None
    return tuple(found)


def _is_intact_with_serial_zero(block: str) -> bool:
    """Return whether a PEM block parses once its serial number 0 is changed.

    The package cryptography has announced that it will reject that number.
    """
    try:
        x509.load_pem_x509_certificate(_SERIAL_ZERO.sub(r"\1B", block).encode())
    except ValueError:
        return False
    return True


def fingerprints(text: str) -> tuple[str, ...]:
    """Return the SHA-256 of each certificate (DER) in a PEM text, or () if any cannot be parsed."""
    found = load_pems(text)
    whole = len(found) == text.count("-----BEGIN CERTIFICATE-----")
    return tuple(hashlib.sha256(c.public_bytes(Encoding.DER)).hexdigest() for c in found) if whole else ()


def public_sha256(certificate: x509.Certificate) -> str:
    """Return the SHA-256 of the certificate's public key (DER), which equals the probe's hash for the key file."""
    try:
        der = certificate.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
    except (ValueError, UnsupportedAlgorithm):
        return ""
    return hashlib.sha256(der).hexdigest()


def signer(certificate: x509.Certificate, authorities: Iterable[tuple[str, x509.Certificate]]) -> str:
    """Return the name of the CA whose key verifies the certificate's signature, or ""."""
    for name, authority in authorities:
        try:
            certificate.verify_directly_issued_by(authority)
        except (ValueError, TypeError, InvalidSignature, UnsupportedAlgorithm):
            continue
        return name
    return ""


def is_signed_by(cert: Cert, authority: Cert) -> bool:
    """Return whether the CA's key verifies the certificate's signature. The two may come from different nodes."""
    return any(signer(each, (("ca", ca) for ca in load_pems(authority.pem))) for each in load_pems(cert.pem))


def names_issuers_serial(cert: Cert) -> bool:
    """Return whether the certificate names its CA's serial number, and so is tied to one certificate of that CA."""
    values = (extension.value for each in load_pems(cert.pem) for extension in each.extensions)
    return any(
        isinstance(v, x509.AuthorityKeyIdentifier) and v.authority_cert_serial_number is not None for v in values
    )


@lru_cache(maxsize=16)
def embedded_cas(authority: str) -> tuple[Cert, ...]:
    """Return the certificates in the certificate-authority-data of a kubeconfig."""
    return tuple(described(Cert("ca", "", "ca", "ok"), each) for each in load_pems(decoded(authority)))


def cert_of_pem(name: str, kind: str, file: FileFact, key_path: str = "", authorities: Authorities = ()) -> Cert:
    """Build a Cert from the first certificate in a PEM file."""
    found = load_pems(file.content) if file.usable else ()
    state = "ok" if found else ("unparsable" if file.usable else file.state)
    bare = Cert(name, file.path, kind, state, key_path, owner=file.owner, mtime=file.mtime)
    return replace(described(bare, found[0]), signed_by=signer(found[0], authorities)) if found else bare


def rest_of_bundle(cert: Cert, file: FileFact) -> tuple[Cert, ...]:
    """Return the file's certificates other than `cert`: further CAs of a bundle, or the rest of a chain."""
    found = load_pems(file.content) if cert.sha256 else ()
    bare = Cert(cert.name, cert.path, "ca", "ok", owner=cert.owner, mtime=cert.mtime)
    by_digest = {each.sha256: each for each in (described(bare, pem) for pem in found)}
    return tuple(each for digest, each in by_digest.items() if digest != cert.sha256)


def cert_of_kubeconfig(
    name: str,
    kind: str,
    file: FileFact,
    files: Mapping[str, FileFact],
    *,
    authorities: Authorities = (),
    user: User | None = None,
    must: bool = True,
) -> Cert:
    """Build a Cert from the client certificate of `user`, by default the kubeconfig's current user.

    A certificate that is not embedded is looked up in `files`. With `must`, a user without credentials is broken.
    """
    bare = Cert(name, file.path, kind, file.state, file.path, owner=file.owner, mtime=file.mtime)
    if not file.usable:
        return bare
    config = read_kubeconfig(file)
    if config is None:
        return replace(bare, state="unparsable")
    bare = replace(
        bare,
        server=config.server,
        cluster_name=config.cluster,
        authority=config.authority,
    )
    user = user or config.user
    if not user.has_certificate and (user.other_way or not must):
        return bare  # nothing to judge
    bare = replace(bare, key_path=user.key_path or file.path, cert_path=user.path)
    text, embedded = user.pem, user.embedded or ""
    if user.path:
        if user.path not in files:
            return replace(bare, state="withheld")
        text = files[user.path].content
    found = load_pems(text)
    if not found:
        return replace(bare, state="unparsable")
    cert = replace(described(bare, found[0]), signed_by=signer(found[0], authorities))
    return replace(cert, content_sha256=hashlib.sha256(embedded.encode()).hexdigest()) if embedded else cert


def with_key(cert: Cert, key: tuple[str, str] | None) -> Cert:
    """Return the Cert with its key_state set.

    `key` is (state, SHA-256 of the public half), or None if the private key was not inspected.
    """
    if key is None or key[0] == "no_openssl" or not cert.sha256:
        return cert
    state, digest = key
    if state == "together":
        state = "ok"  # the key is complete and as old as the certificate, so the probe did not compare them
    elif state != "ok":
        state = "missing" if state == "dangling" else state
    elif cert.public_sha256 and digest != cert.public_sha256:
        state = "mismatch"
    return replace(cert, key_state=state)


def described(cert: Cert, certificate: x509.Certificate) -> Cert:
    """Return `cert` with subject, validity, names and hashes filled in from the parsed certificate."""
    names = [str(a.value) for a in certificate.subject.get_attributes_for_oid(NameOID.COMMON_NAME)]
    organizations = certificate.subject.get_attributes_for_oid(NameOID.ORGANIZATION_NAME)
    return replace(
        cert,
        state="ok",
        subject=certificate.subject.rfc4514_string(),
        issuer=certificate.issuer.rfc4514_string(),
        common_name=names[0] if names else "",
        organizations=tuple(str(a.value) for a in organizations),
        not_before=certificate.not_valid_before_utc,
        not_after=certificate.not_valid_after_utc,
        sans=_sans(certificate),
        usages=_usages(certificate),
        sha256=hashlib.sha256(certificate.public_bytes(Encoding.DER)).hexdigest(),
        public_sha256=public_sha256(certificate),
        pem=certificate.public_bytes(Encoding.PEM).decode(),
    )


def _sans(certificate: x509.Certificate) -> tuple[str, ...]:
    try:
        names = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    except (x509.ExtensionNotFound, ValueError):
        return ()
    labels: dict[type, str] = {x509.DNSName: "DNS", x509.IPAddress: "IP", x509.UniformResourceIdentifier: "URI"}
    return tuple(f"{labels.get(type(n), 'other')}:{n.value}" for n in names)


def _usages(certificate: x509.Certificate) -> tuple[str, ...]:
    try:
        usages = certificate.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
    except (x509.ExtensionNotFound, ValueError):
        return ()
    return tuple(_USAGES.get(u.dotted_string, u.dotted_string) for u in usages)
