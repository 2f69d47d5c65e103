"""A CA, and the certificates and kubeconfigs that an installer gets from it."""

from __future__ import annotations

import base64
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from ipaddress import ip_address
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.x509.oid import ExtendedKeyUsageOID

from kr_lab.layouts.disk import Disk

__all__ = ["Authority", "Pair"]

_PEM = serialization.Encoding.PEM
_BOTH_WAYS = x509.ExtendedKeyUsage([ExtendedKeyUsageOID.SERVER_AUTH, ExtendedKeyUsageOID.CLIENT_AUTH])


@dataclass(frozen=True)
class Pair:
    """A certificate and its key, in PEM."""

    cert: str
    key: str

    def write(self, disk: Disk, cert: str, key: str) -> None:
        """Write the certificate and key to these paths. Only the owner can read the key."""
        disk.write(cert, self.cert)
        disk.write(key, self.key, 0o600)


class Authority(Pair):
    """A CA with an RSA key."""

    @classmethod
    def read(cls, disk: Disk, stem: str) -> Authority:
        """Load a kubeadm CA from STEM.crt and STEM.key."""
        return cls(disk.read(f"{stem}.crt"), disk.read(f"{stem}.key"))

    def lasting(self, years: int) -> Authority:
        """Return this CA with the same name and key, reissued for that many years."""
        old = x509.load_pem_x509_certificate(self.cert.encode())
        extensions = [(each.value, each.critical) for each in old.extensions]
        return Authority(self._signed(old.subject, old.public_key(), years, extensions), self.key)

    def issue(self, subject: str, years: int, hosts: Iterable[str] = ()) -> Pair:
        """Issue a new key and certificate for both server and client use. subject is in RFC 4514 form."""
        key = rsa.generate_private_key(65537, 2048)
        extensions: list[tuple[Any, bool]] = [(x509.BasicConstraints(False, None), True), (_BOTH_WAYS, False)]
        if names := [x509.IPAddress(ip_address(h)) if h[0].isdigit() else x509.DNSName(h) for h in hosts]:
            extensions.append((x509.SubjectAlternativeName(names), False))
        cert = self._signed(x509.Name.from_rfc4514_string(subject), key.public_key(), years, extensions)
        plain = serialization.PrivateFormat.TraditionalOpenSSL, serialization.NoEncryption()
        return Pair(cert, key.private_bytes(_PEM, *plain).decode())

    def kubeconfig(self, user: Pair, server: str) -> dict[str, Any]:
        """Return a kubeconfig with the CA and the user's certificate and key embedded."""
        ca, cert, key = (base64.b64encode(text.encode()).decode() for text in (self.cert, user.cert, user.key))
        return {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "cluster1", "cluster": {"certificate-authority-data": ca, "server": server}}],
            "users": [{"name": "user", "user": {"client-certificate-data": cert, "client-key-data": key}}],
            "contexts": [{"name": "default", "context": {"cluster": "cluster1", "user": "user"}}],
            "current-context": "default",
        }

    def _signed(self, subject: x509.Name, public: Any, years: int, extensions: Iterable[tuple[Any, bool]]) -> str:
        began = datetime.now(timezone.utc) - timedelta(minutes=5)
        issuer = x509.load_pem_x509_certificate(self.cert.encode()).subject
        ends = began + timedelta(days=365 * years)
        builder = x509.CertificateBuilder(issuer, subject, public, x509.random_serial_number(), began, ends)
        for extension, is_critical in extensions:
            builder = builder.add_extension(extension, is_critical)
        key: Any = serialization.load_pem_private_key(self.key.encode(), None, unsafe_skip_rsa_key_validation=True)
        return builder.sign(key, hashes.SHA256()).public_bytes(_PEM).decode()
