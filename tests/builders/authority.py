"""Re-signs the certificates of captured nodes with test CAs: unchanged, expired, or by a foreign CA."""

from __future__ import annotations

import base64
import hashlib
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from ipaddress import ip_address

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from cryptography.x509.oid import NameOID

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.certificates import load_pems
from builders.records import Answer, Answers

__all__ = ["Signer", "common_name"]

_PEM = re.compile(r"-----BEGIN CERTIFICATE-----(?:\\n|\n)[A-Za-z0-9+/=\\\n]+?-----END CERTIFICATE-----")
_DATA = re.compile(r"(certificate(?:-authority)?-data: *)([A-Za-z0-9+/=]+)")
_OF_CLUSTER = ("kubernetes", "etcd-ca", "front-proxy-ca")  # kubelets sign their own serving certificate


@dataclass
class Signer:
    """Reissues the cluster's CAs and every certificate that they signed. The same input gives the same result."""

    over: Callable[[str, str], bool] = lambda host, name: False  # which certificates, by their common names, have ended
    root: str = ""  # a company's root that signs the authorities
    served_by: str = ""  # a company's authority that signs what kube-apiserver shows
    names: Mapping[str, Mapping[str, str]] = field(
        default_factory=dict
    )  # host -> name in another's certificates -> its own
    later: timedelta = timedelta()  # moves the validity of all certificates, also of those that kubelets have signed
    _keys: dict[str, ec.EllipticCurvePrivateKey] = field(default_factory=dict)
    _made: dict[tuple[str, bytes], x509.Certificate] = field(default_factory=dict)
    _halves: dict[str, str] = field(default_factory=dict)  # sha256 of an old public half -> of the new one
    _host: str = ""  # whose answer it is: a kubelet's certificate is made for that name

    def signed(self, given: Answers) -> Answers:
        """All nodes' answers with the new ones in the places of the old."""
        return tuple(self._answer(a) for a in given)

    def _answer(self, answer: Answer) -> Answer:
        self._host, now = answer.name, answer.at
        changed = answer.everywhere(lambda text: self._text(text, now))
        text = re.sub(
            r"^pki\|val\tpem\t(.*)\|([^|\n]+)$",
            lambda f: "\n".join(f"pki|val\tpem\t{f[1]}|{_word(c)}" for c in self._chain(_of_word(f[2]), now)),
            changed.text,
            flags=re.MULTILINE,
        )
        text = re.sub(
            r"^(pki\|val\tpub\t.*)\|([^|\n]+)$", lambda f: f"{f[1]}|{self._half(f[2])}", text, flags=re.MULTILINE
        )
        text = re.sub(
            r"^(kubelet\|key\t.*\tok\t)([0-9a-f]{64})$", lambda f: f[1] + self._halves[f[2]], text, flags=re.MULTILINE
        )
        return Answer(answer.name, answer.groups, answer.at, text)

    def _half(self, word: str) -> str:
        """The public half of the authority's new key, in one word; that of a company's is nowhere on the nodes."""
        digest = hashlib.sha256(base64.b64decode(word)).hexdigest()
        return next(_public(c) for c in self._made.values() if _sha(_public(c)) == self._halves[digest])

    def _text(self, text: str, now: datetime) -> str:
        text = _PEM.sub(lambda found: self._pem(found[0], now), text)
        return _DATA.sub(lambda f: f[1] + _packed(_PEM.sub(lambda p: self._pem(p[0], now), _unpacked(f[2]))), text)

    def _pem(self, block: str, now: datetime) -> str:
        end = "\\n" if "\\n" in block else "\n"
        old = load_pems(block.replace("\\n", "\n"))
        assert len(old) == 1
        pems = [c.public_bytes(Encoding.PEM).decode().strip() for c in self._chain(old[0], now)]
        return "\n".join(pems).replace("\n", end)

    def _chain(self, old: x509.Certificate, now: datetime) -> list[x509.Certificate]:
        """What lies in its place: of an authority below a company's root that root as well."""
        if common_name(old.issuer) not in _OF_CLUSTER and not self.later:
            return [old]
        made = self._remade(old, now)
        return [made, self._root(self.root, now)] if self.root and old.issuer == old.subject else [made]

    def _remade(self, old: x509.Certificate, now: datetime) -> x509.Certificate:
        own = _is_kubelets(old) or (self._host in self.names and old.issuer != old.subject)
        mark = (self._host if own else "", old.fingerprint(hashes.SHA256()))
        if mark not in self._made:
            ends = (
                now - timedelta(minutes=30)
                if self.over(self._host, common_name(old.subject))
                else old.not_valid_after_utc
            )
            begins = min(old.not_valid_before_utc, ends - timedelta(days=365))
            self._made[mark] = self._made_of(old, begins + self.later, ends + self.later, now)
        self._halves[_sha(_public(old))] = _sha(_public(self._made[mark]))
        return self._made[mark]

    def _made_of(self, old: x509.Certificate, begins: datetime, ends: datetime, now: datetime) -> x509.Certificate:
        own, name = old.issuer == old.subject, common_name(old.issuer)
        by = self.root if own and self.root else name
        if self.served_by and common_name(old.subject) == "kube-apiserver":
            by = self.served_by
        company = by in (self.root, self.served_by)
        issuer = self._root(by, now).subject if company else old.issuer
        key = self._key(name) if own else ec.generate_private_key(ec.SECP256R1())
        builder = (
            x509.CertificateBuilder()
            .subject_name(_kubelets(old.subject, self._host) if _is_kubelets(old) else old.subject)
            .issuer_name(issuer)
            .public_key(key.public_key())
            .serial_number(x509.random_serial_number())
            .not_valid_before(begins)
            .not_valid_after(ends)
        )
        for extension in old.extensions:
            if not isinstance(extension.value, x509.AuthorityKeyIdentifier | x509.SubjectKeyIdentifier):
                builder = builder.add_extension(self._extension(extension.value), extension.critical)
        return builder.sign(self._key(by), hashes.SHA256())

    def _extension(self, value: x509.ExtensionType) -> x509.ExtensionType:
        names = self.names.get(self._host, {})
        if not isinstance(value, x509.SubjectAlternativeName) or not names:
            return value
        own = [(each, names.get(str(each.value), str(each.value))) for each in value]
        return x509.SubjectAlternativeName(
            [x509.IPAddress(ip_address(n)) if isinstance(old, x509.IPAddress) else x509.DNSName(n) for old, n in own]
        )

    def _root(self, name: str, now: datetime) -> x509.Certificate:
        mark = ("", name.encode())
        if mark not in self._made:
            subject = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)])
            self._made[mark] = (
                x509.CertificateBuilder()
                .subject_name(subject)
                .issuer_name(subject)
                .public_key(self._key(name).public_key())
                .serial_number(x509.random_serial_number())
                .not_valid_before(now - timedelta(days=900))
                .not_valid_after(now + timedelta(days=7000))
                .add_extension(x509.BasicConstraints(True, None), critical=True)
                .sign(self._key(name), hashes.SHA256())
            )
        return self._made[mark]

    def _key(self, name: str) -> ec.EllipticCurvePrivateKey:
        return self._keys.setdefault(name, ec.generate_private_key(ec.SECP256R1()))


def _is_kubelets(certificate: x509.Certificate) -> bool:
    return common_name(certificate.subject).startswith("system:node:")


def _kubelets(subject: x509.Name, host: str) -> x509.Name:
    """The same for the node of that name."""
    common = x509.NameAttribute(NameOID.COMMON_NAME, f"system:node:{host}")
    return x509.Name([common if each.oid == NameOID.COMMON_NAME else each for each in subject])


def common_name(name: x509.Name) -> str:
    """The CN of a name, or empty."""
    return next((str(each.value) for each in name.get_attributes_for_oid(NameOID.COMMON_NAME)), "")


def _public(certificate: x509.Certificate) -> str:
    return base64.b64encode(
        certificate.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
    ).decode()


def _sha(word: str) -> str:
    return hashlib.sha256(base64.b64decode(word)).hexdigest()


def _word(certificate: x509.Certificate) -> str:
    return base64.b64encode(certificate.public_bytes(Encoding.DER)).decode()


def _of_word(word: str) -> x509.Certificate:
    return load_pems(f"-----BEGIN CERTIFICATE-----\n{word}\n-----END CERTIFICATE-----\n")[0]


def _packed(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def _unpacked(text: str) -> str:
    return base64.b64decode(text).decode()
