"""Fetches files with keys from nodes into this worker process's memory, for other nodes. Keys never enter a result.

A node encrypts its answer for a temporary certificate, because Ansible prints answers in debug mode. Data for a node is
sent over the stdin of SSH, which Ansible does not print. The worker process exits after its task, and its memory with
the keys is freed.
"""

from __future__ import annotations

import base64
import binascii
import hashlib
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime, timedelta, timezone
from typing import Any

from ..._diagnose.encryption.encryption_merge import MARK
from ..._inspect.encryption.encryption import Candidate, ConfigRefused, Rule, read_document, rules_of
from ..._transport.answer import Answer
from ..work import StepRefused
from .envelope import open_envelope

with suppress(ImportError):  # ansible-core depends on it; only ansible-test imports this file without
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import rsa

__all__ = ["Keyring", "KeyringError", "NoFile", "fingerprinted_rules", "unsealed"]


class KeyringError(Exception):
    """The answer cannot be decrypted or is incomplete; the message says why."""


class NoFile(KeyringError):
    """The answer is complete, and has no file."""


@dataclass
class Keyring:
    """The keys and configurations in the memory of one worker process. They are never printed."""

    _key: Any = field(default=None, repr=False)
    _certificate: Any = field(default=None, repr=False)
    _files: dict[tuple[str, str], bytes] = field(default_factory=dict, repr=False)  # (host, path) -> content
    _current: dict[str, str] = field(default_factory=dict, repr=False)  # host -> path
    unread: dict[str, str] = field(default_factory=dict, repr=False)  # host -> why

    def certificate(self) -> str:
        """Return the PEM certificate for which nodes encrypt their answers. Create it on first use."""
        if self._certificate is None:
            self._key = rsa.generate_private_key(65537, 2048)
            name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "kuberevive run")])
            now = datetime.now(timezone.utc)
            builder = x509.CertificateBuilder().subject_name(name).issuer_name(name).public_key(self._key.public_key())
            # Valid for all nodes, even if their clocks are wrong.
            builder = builder.not_valid_before(now - timedelta(days=3650)).not_valid_after(now + timedelta(days=3650))
            self._certificate = builder.serial_number(x509.random_serial_number()).sign(self._key, hashes.SHA256())
        pem: bytes = self._certificate.public_bytes(serialization.Encoding.PEM)
        return pem.decode()

    def forget_certificate(self) -> None:
        """Use another certificate for the next answer; the received configurations are kept."""
        self._certificate = self._key = None

    def fetch(self, host: str, send: Callable[[str], Answer], current: str = "") -> Answer:
        """Fetch a host's sealed files into the keyring and return the answer, or raise KeyringError.

        send runs the sealing script for a given certificate. current is the path of the main file. An incomplete answer
        is requested again with a new certificate: on a busy machine, about one in a hundred is incomplete.
        """
        for last in (False, True):
            answer = send(self.certificate())
            try:
                if "sealed" not in answer.values:
                    raise KeyringError(answer.late or answer.why)
                self.add(host, current, answer.values["sealed"])
                break
            except KeyringError:
                if last or answer.refused:  # a refusal is final
                    raise
                self.forget_certificate()
        return answer

    def add(self, host: str, current: str, sealed: str) -> None:
        """Decrypt and add the answer of a host. Raises KeyringError."""
        try:
            packed = open_envelope(base64.b64decode(sealed, validate=True), self._key).decode("ascii")
        except ValueError:
            raise KeyringError("the answer is incomplete or was encrypted for another run") from None
        self._current[host] = current
        path = ""
        coded: dict[str, list[str]] = {}
        for line in packed.splitlines():
            if line.startswith("@file "):
                path = line[6:]
            elif path:
                coded.setdefault(path, []).append(line)
        if not coded:
            raise NoFile(f"the answer contains neither {current} nor another file of its kind")
        for name, lines in coded.items():
            self._files[host, name] = base64.b64decode("".join(lines))

    def put(self, host: str, path: str, content: bytes, *, is_current: bool = False) -> None:
        """Add a file that has come another way. is_current: the API server of that host reads it."""
        self._files[host, path] = content
        self._current[host] = path if is_current else ""

    def content(self, host: str, path: str) -> bytes:
        """Return a fetched file's content. Raise KeyringError if the host did not send the file."""
        try:
            return self._files[host, path]
        except KeyError:
            raise KeyringError(f"{path} was not in the answer of {host}") from None

    def candidates(self) -> tuple[Candidate, ...]:
        """Return all fetched encryption configurations, with fingerprints instead of keys."""
        found = []
        for (host, path), content in self._files.items():
            current = self._current[host] == path
            try:
                found.append(
                    Candidate(host, path, current, fingerprinted_rules(_document(content)), union=MARK in content)
                )
            except ConfigRefused:
                # The check that reads it without keys reports the reason; this message could contain a key.
                found.append(Candidate(host, path, current, problem="kube-apiserver does not accept it"))
        return tuple(found)

    def keys(self) -> dict[tuple[str, str], bytes]:
        """Map (provider, fingerprint) to each key of all valid configurations."""
        found: dict[tuple[str, str], bytes] = {}
        for content in self._files.values():
            try:
                document = _document(content)
                fingerprinted_rules(document)
            except ConfigRefused:
                continue
            for provider, secret in _secrets(document):
                found[provider, hashlib.sha256(secret).hexdigest()] = secret
        return found

    def document(self, host: str, path: str) -> Any:
        """Return a parsed configuration, including its keys. Raise KeyringError or ConfigRefused on failure."""
        return _document(self.content(host, path))


def unsealed(send: Callable[[str], Answer]) -> Answer:
    """Return a script's answer, with the values that it gave to kr_seal_text. Raises StepRefused or KeyringError.

    send runs the script for a given certificate.
    """

    def accepted(cert: str) -> Answer:
        answer = send(cert)
        if answer.refused:
            raise StepRefused(*answer.refused)
        return answer

    keyring = Keyring()
    answer = keyring.fetch("", accepted)
    answer.values |= Answer(0, keyring.content("", "/dev/fd/4").decode(), "").values
    return answer


def _document(content: bytes) -> Any:
    return read_document(content.decode("utf-8", errors="replace"))


def fingerprinted_rules(document: Any) -> tuple[Rule, ...]:
    """Return a configuration's rules with fingerprints for keys, as the probe does. Raise ConfigRefused if invalid."""
    return rules_of(_fingerprinted(document))


def _fingerprinted(value: Any) -> Any:
    """Return the document with all secrets replaced by fingerprints, as the probe does."""
    if isinstance(value, dict):
        return {k: _fingerprint(v) if k == "secret" else _fingerprinted(v) for k, v in value.items()}
    if isinstance(value, list):
        return [_fingerprinted(v) for v in value]
    return value


def _fingerprint(value: Any) -> str:
    """Return the SHA-256 and length of a base64 key, or "" if the key is empty or invalid."""
    secret = _decoded(value)
    return f"sha256-{hashlib.sha256(secret).hexdigest()}-{len(secret)}" if secret else ""


def _decoded(value: Any) -> bytes:
    try:
        return base64.b64decode(str(value), validate=True)
    except (binascii.Error, ValueError):
        return b""


def _secrets(document: dict[str, Any]) -> Iterator[tuple[str, bytes]]:
    """Yield the provider type and the decoded secret of each key in an encryption configuration."""
    for rule in document["resources"]:
        for provider in rule["providers"]:
            for kind, content in provider.items():
                for key in (content or {}).get("keys") or []:
                    yield str(kind), _decoded(key["secret"])
