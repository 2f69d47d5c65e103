"""Adapts the files of one machine (the model) to another (the successor): names, addresses, certificates, keys.

Only the callback Successor.sign does I/O.
"""

from __future__ import annotations

import base64
import ipaddress
import re
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Any

from .._diagnose.views.node_values import swapped, without_own_values
from .._inspect.backup import Entry, Machine
from .pems import EMBEDDED, certificates_in, fingerprint, has_private_key, keys_in

with suppress(ImportError):  # ansible-core depends on it; only ansible-test imports this file without
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec, rsa

__all__ = ["Request", "Successor", "is_authority", "without_privileged_keys"]

Files = list[tuple[Entry, bytes]]
_ADMINISTRATORS = ("system:masters", "kubeadm:cluster-admins")
_USAGES = {"1.3.6.1.5.5.7.3.1": "serverAuth", "1.3.6.1.5.5.7.3.2": "clientAuth"}
_CERTIFICATE = re.compile(rb"-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----\n?", re.DOTALL)
_KEY = re.compile(rb"-----BEGIN [A-Z ]*PRIVATE KEY-----.*?-----END [A-Z ]*PRIVATE KEY-----\n?", re.DOTALL)
_SERVER = re.compile(r"(?m)^( +server: )\S+")


@dataclass(frozen=True)
class Request:
    """A request to sign a certificate modelled on an existing one."""

    like: Any  # x509.Certificate
    csr: bytes  # DER
    subject: str  # RFC 4514
    extensions: tuple[str, ...]  # as openssl reads them


@dataclass(frozen=True)
class _New:
    # PEM. Empty if no CA of the cluster signed the old certificate: its component then creates a new one.
    certificate: bytes
    key: bytes = field(repr=False)


@dataclass(frozen=True)
class Successor:
    """Rewrites a model's files for its successor."""

    # Maps the model's names and addresses to the successor's.
    swaps: Mapping[str, str]
    # Returns the signed certificate in DER, or no bytes.
    sign: Callable[[Request], bytes]
    # The server URL for all kubeconfigs. If empty, the URL is rewritten by swaps.
    server: str = ""

    def files(self, model: Files) -> Files:
        """Return the successor's files. Every key whose certificate names only the model is replaced or dropped."""
        there = {entry.path for entry, __ in model}
        renamed = {path: new for path in there if (new := self._renamed(path)) != path}
        # Some installers give each host the certificates of all, under their names.
        copies = {path for old, new in renamed.items() if new in there for path in (old, new)}
        issued: dict[str, _New] = {}
        for certificate in (c for entry, data in model if entry.path not in copies for c in certificates_in(data)[:1]):
            key = fingerprint(certificate.public_key())
            if key not in issued and self._names_model(certificate):
                issued[key] = self._issue(certificate)
        found = []
        for entry, data in model:
            pair = next((issued[key] for key in keys_in(data) if key in issued), None)
            if pair is None or pair.certificate:
                content = _with_pair(data, pair) if pair else data
                path = entry.path if entry.path in copies else renamed.get(entry.path, entry.path)
                found.append((replace(entry, path=path), self._text(entry, content, renamed)))
        return found

    def _renamed(self, path: str) -> str:
        """Swap the host name in a certificate's or key's file name. Other paths stay, as a node may be called etcd."""
        directory, __, name = path.rpartition("/")
        for old, new in self.swaps.items():
            name = re.sub(rf"(?<=-){re.escape(old)}(?=(-key)?\.(pem|crt|key)$)", new, name)
        return f"{directory}/{name}"

    def _text(self, entry: Entry, content: bytes, renamed: Mapping[str, str]) -> bytes:
        """Return a text file's content rewritten for the successor. PEM and binary files stay as they are."""
        if entry.kind != "file" or content.lstrip().startswith(b"-----") or b"\0" in content:
            return content
        text = swapped(content.decode(errors="surrogateescape"), self.swaps)
        for old, new in renamed.items():
            text = text.replace(f"/{old.rpartition('/')[2]}", f"/{new.rpartition('/')[2]}")
        if self.server and entry.form == "kubeconfig":
            text = _SERVER.sub(lambda found: found[1] + self.server, text)
        if entry.part == "kubelet":
            text = without_own_values(text)
        return text.encode(errors="surrogateescape")

    def _common_name(self, name: str) -> str:
        """Replace the model's name at the end of a common name with the successor's."""
        ending = next((old for old in self.swaps if re.search(rf"(^|[-:]){re.escape(old)}(@[0-9]+)?$", name)), "")
        return self.swaps[ending].join(name.rsplit(ending, 1)) if ending else name

    def _names_model(self, certificate: Any) -> bool:
        """Return whether a leaf certificate names the model where it would have to name the successor."""
        names = {name for __, name in _names(certificate)}
        lacks = any(old in names and new not in names for old, new in self.swaps.items())
        subject = (str(each.value) for each in certificate.subject.get_attributes_for_oid(x509.NameOID.COMMON_NAME))
        return not is_authority(certificate) and (lacks or any(self._common_name(each) != each for each in subject))

    def _issue(self, like: Any) -> _New:
        """Generate a key, and request a certificate modelled on `like` with the successor's names."""
        old = like.public_key()
        key: Any = (
            ec.generate_private_key(old.curve)
            if isinstance(old, ec.EllipticCurvePublicKey)
            else rsa.generate_private_key(65537, max(2048, getattr(old, "key_size", 0)))
        )
        subject = x509.Name(
            x509.NameAttribute(
                each.oid, self._common_name(each.value) if each.oid == x509.NameOID.COMMON_NAME else each.value
            )
            for each in like.subject
        )
        csr = x509.CertificateSigningRequestBuilder().subject_name(subject).sign(key, hashes.SHA256())
        own = {name for __, name in _names(like)}
        # A certificate that already names the successor lists all members, so the model's name stays.
        swaps = {old: new for old, new in self.swaps.items() if new not in own}
        extensions = {
            "keyUsage": "critical,digitalSignature,keyEncipherment",
            "extendedKeyUsage": ",".join(_usages(like)),
            "subjectAltName": ",".join(dict.fromkeys(f"{kind}:{swaps.get(name, name)}" for kind, name in _names(like))),
        }
        lines = tuple(f"{name}={value}" for name, value in extensions.items() if value)
        der = self.sign(Request(like, csr.public_bytes(serialization.Encoding.DER), subject.rfc4514_string(), lines))
        pem, plain = serialization.Encoding.PEM, serialization.NoEncryption()
        return _New(
            x509.load_der_x509_certificate(der).public_bytes(pem) if der else b"",
            key.private_bytes(pem, serialization.PrivateFormat.TraditionalOpenSSL, plain),
        )


def _with_pair(content: bytes, new: _New) -> bytes:
    """Replace the key and the first certificate in a PEM file or kubeconfig. The rest of a chain stays."""

    def embedded(found: re.Match[bytes]) -> bytes:
        return found[1] + base64.b64encode(new.certificate if found[2] == b"certificate" else new.key)

    content = _CERTIFICATE.sub(lambda __: new.certificate, content, count=1)
    return EMBEDDED.sub(embedded, _KEY.sub(lambda __: new.key, content))


def _extension(certificate: Any, kind: Any) -> Any:
    with suppress(x509.ExtensionNotFound):
        return certificate.extensions.get_extension_for_class(kind).value
    return None


def _names(certificate: Any) -> Iterator[tuple[str, str]]:
    """Yield the type and value of each DNS name and IP address in the certificate."""
    if names := _extension(certificate, x509.SubjectAlternativeName):
        yield from (("DNS", each) for each in names.get_values_for_type(x509.DNSName))
        yield from (("IP", str(ipaddress.ip_address(each))) for each in names.get_values_for_type(x509.IPAddress))


def _usages(certificate: Any) -> list[str]:
    usages = _extension(certificate, x509.ExtendedKeyUsage) or ()
    return [_USAGES[each.dotted_string] for each in usages if each.dotted_string in _USAGES]


def is_authority(certificate: Any) -> bool:
    """Return whether the certificate is a CA's."""
    return bool(getattr(_extension(certificate, x509.BasicConstraints), "ca", False))


def without_privileged_keys(files: Files, machine: Machine, keeps: Collection[str] = ()) -> Files:
    """Return the files without the private keys that a machine outside the control plane must not have.

    A key stays only if its certificate is among the files and is neither a CA's nor an administrator's, or if keeps
    names its CA. Not even a worker's own backup brings back an administrator's key.
    """
    certificates = [each for __, data in files for each in certificates_in(data)[:1]]
    privileged = {
        fingerprint(each.public_key())
        for each in certificates
        if is_authority(each) or any(part.value in _ADMINISTRATORS for part in each.subject)
    }
    harmless = {fingerprint(each.public_key()) for each in certificates} - privileged
    own = {machine.resolved(pair.private) for pair in machine.pairs if pair.name in keeps}
    return [
        (entry, data)
        for entry, data in files
        if not has_private_key(data) or entry.path in own or (keys_in(data) and set(keys_in(data)[:1]) <= harmless)
    ]
