"""The certificates and keys in the files of a machine. Pure; keys are never printed."""

from __future__ import annotations

import base64
import binascii
import hashlib
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any

from .._inspect.backup import Machine
from .._inspect.pki.certificates import load_pems

with suppress(ImportError):  # ansible-core depends on it; only ansible-test imports this file without
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives import serialization

__all__ = ["EMBEDDED", "certificates_in", "fingerprint", "has_private_key", "keys_in", "pair_problems"]

EMBEDDED = re.compile(rb"""(client-(certificate|key)-data["']?: *["']?)([A-Za-z0-9+/=]+)""")  # in a kubeconfig
_KEY = re.compile(rb"-----BEGIN [A-Z ]*(PRIVATE|PUBLIC) KEY-----.*?-----END [A-Z ]*KEY-----", re.DOTALL)


def fingerprint(public_key: Any) -> str:
    """Return the SHA-256 of a public key, in the form of Cert.public_sha256."""
    der = public_key.public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
    return hashlib.sha256(der).hexdigest()


def _pems(content: bytes) -> bytes:
    """Return the content, followed by any client certificates and keys that a kubeconfig embeds, decoded."""
    parts = [content]
    for found in EMBEDDED.finditer(content):
        with suppress(binascii.Error):
            parts.append(base64.b64decode(found[3]))
    return b"\n".join(parts)


def certificates_in(content: bytes) -> list[Any]:
    """Return the certificates of a PEM file, or the client certificates of a kubeconfig, in order."""
    return list(load_pems(_pems(content).decode(errors="replace")))


def has_private_key(content: bytes) -> bool:
    """Return whether a PEM file or kubeconfig contains a private key, even a damaged one."""
    return b"PRIVATE KEY-" in _pems(content)


def keys_in(content: bytes) -> list[str]:
    """Return the fingerprints of a file's keys, then of its certificates' public keys."""
    return [*_keys(_pems(content)), *(fingerprint(each.public_key()) for each in certificates_in(content))]


def _keys(pems: bytes) -> Iterator[str]:
    """Yield the public key's fingerprint for each readable public or private key in the PEM data."""
    for found in _KEY.finditer(pems):
        with suppress(ValueError, TypeError, UnsupportedAlgorithm):
            if found[1] == b"PUBLIC":
                yield fingerprint(serialization.load_pem_public_key(found[0]))
            else:  # validation takes 50 ms per key, so only pair_problems does it
                key = serialization.load_pem_private_key(found[0], None, unsafe_skip_rsa_key_validation=True)
                yield fingerprint(key.public_key())


def pair_problems(
    machines: Sequence[Machine], contents: Mapping[str, Mapping[str, bytes]]
) -> tuple[list[str], list[str]]:
    """Check the key pairs of CAs and service accounts. Return the problems, and notes on CA keys that no node has."""
    problems, has_key = [], dict[str, bool]()
    for machine in machines:
        for pair in machine.pairs:
            files = (machine.file(pair.public), machine.file(pair.private))
            public, private = (contents[machine.name][each.path] if each else b"" for each in files)
            has_key[pair.name] = has_key.get(pair.name, False) or bool(private)
            if not keys_in(public):
                problems.append(f"{pair.public} of {machine.name} is missing or damaged")
            elif private and _valid_key(private) not in keys_in(public):
                problems.append(f"{pair.private} of {machine.name} does not match {pair.public}")
            elif pair.signs and not private:
                problems.append(f"{pair.private} of {machine.name} is missing or empty")
    return problems, [f"no node has the key of the CA {name}" for name, there in has_key.items() if not there]


def _valid_key(content: bytes) -> str:
    """Return the fingerprint of a private key, or an empty string if the key is invalid."""
    try:
        return fingerprint(serialization.load_pem_private_key(content, None).public_key())
    except (ValueError, TypeError, UnsupportedAlgorithm):
        return ""
