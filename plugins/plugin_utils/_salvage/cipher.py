"""Decrypts whole values as kube-apiserver does, and encrypts a changed value with the key that it had.

Formats: k8s.io/apiserver, pkg/storage/value/encrypt.
"""

from __future__ import annotations

import hmac
import os
from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from typing import NamedTuple

from .._diagnose.encryption.aes_cbc import decrypt_cbc, encrypt_cbc
from .._diagnose.encryption.encryption_records import NEEDED, Record, opens, read
from .wire import Malformed, coded, fields, number, parse_message, part, replaced

with suppress(ImportError):  # ansible-core depends on it; only ansible-test imports this file without
    from cryptography.exceptions import InvalidTag
    from cryptography.hazmat.primitives.ciphers.aead import AESGCM

__all__ = ["ENCRYPTED", "Keys", "NoKey", "Opened", "Wrapped"]

ENCRYPTED = b"k8s:enc:"
_NONCE, _INFO = 12, 32


class NoKey(Exception):
    """The value may be whole, but its key is not known."""


class Wrapped(NamedTuple):
    """A data key that only a KMS plugin can decrypt."""

    plugin: str
    version: str
    # The message DecryptRequest of that version of the KMS API.
    request: bytes


class Opened(NamedTuple):
    """A decrypted value, and the function that encrypts another content in its place."""

    plain: bytes
    seal: Callable[[bytes], bytes]


@dataclass(repr=False)
class Keys:
    """The keys of a cluster. They are only in memory."""

    # By provider and fingerprint. Names do not count, because two masters may have different keys of one name.
    local: Mapping[tuple[str, str], bytes] = field(default_factory=dict)
    # The names of the KMS plugins. In version 1, a name may contain colons.
    plugins: Collection[str] = ()
    unwrap: Callable[[Collection[Wrapped]], Mapping[Wrapped, bytes]] = lambda wanted: {}
    # Why keys are missing, for the operator.
    problems: set[str] = field(default_factory=set)
    _data_keys: dict[Wrapped, bytes] = field(default_factory=dict)
    _wanted: set[Wrapped] = field(default_factory=set)

    def open(self, name: bytes, value: bytes) -> Opened:
        """Decrypt the value of that key in etcd. Raises NoKey, or ValueError if the value is damaged."""
        if not value.startswith(ENCRYPTED):
            return Opened(value, bytes)
        record = read("", value)
        if record.provider == "kms":
            return self._of_kms(name, value, record)
        if record.provider in NEEDED:
            try:
                for (provider, __), key in self.local.items():
                    if provider == record.provider and opens(record, key):
                        return _with_prefix(value[: -len(record.body)], _CIPHERS[provider](key, name, record.body))
            except RuntimeError as error:  # a Python package is missing
                self.problems.add(str(error))
        raise NoKey

    def fetch(self) -> bool:
        """Ask the KMS plugins for the data keys that open has missed, once for each. Return whether any has come."""
        wanted, self._wanted = self._wanted, set()
        found = {each: key for each, key in self.unwrap(wanted).items() if len(key) == 32} if wanted else {}
        self._data_keys |= dict.fromkeys(wanted, b"") | found
        return bool(found)

    def _data_key(self, wrapped: Wrapped) -> bytes:
        """Return the unwrapped data key, or raise NoKey; note a key not yet asked for as wanted."""
        if wrapped not in self._data_keys:
            self._wanted.add(wrapped)
        if not self._data_keys.get(wrapped):
            raise NoKey
        return self._data_keys[wrapped]

    def _of_kms(self, name: bytes, value: bytes, record: Record) -> Opened:
        """Decrypt a KMS value, by the plugin and version that its prefix names."""
        heads = {each: f"k8s:enc:kms:{record.version}:{each}:".encode() for each in self.plugins}
        plugin = max((each for each, head in heads.items() if value.startswith(head)), key=len, default=None)
        if plugin is None or record.version not in ("v1", "v2"):
            raise NoKey
        of_version = self._of_kms_v1 if record.version == "v1" else self._of_kms_v2
        return _with_prefix(heads[plugin], of_version(plugin, name, value[len(heads[plugin]) :]))

    def _of_kms_v1(self, plugin: str, name: bytes, body: bytes) -> Opened:
        """Decrypt a KMS v1 value, which consists of a length, the wrapped data key and the ciphertext."""
        end = 2 + int.from_bytes(body[:2], "big")
        if end >= len(body):
            raise Malformed
        key = self._data_key(Wrapped(plugin, "v1", coded(1, b"v1beta1") + coded(2, body[2:end])))
        with suppress(ValueError):
            return _with_prefix(body[:end], _gcm(key, name, body[end:]))
        return _with_prefix(body[:end], _cbc(key, name, body[end:]))  # as Kubernetes before 1.25 writes it

    def _of_kms_v2(self, plugin: str, name: bytes, body: bytes) -> Opened:
        """Decrypt a KMS v2 value, whose body is the message EncryptedObject."""
        message = parse_message(body, (0, len(body)))
        data, key_id, source = (body[slice(*part(message, each))] for each in (1, 2, 3))
        if not (data and key_id and source):
            raise Malformed
        if number(message, 5) > 1:  # a later kind of data key
            raise NoKey
        spans = (span for at, span, __ in fields(body, (0, len(body))) if at == 4 and isinstance(span, tuple))
        annotations = b"".join(sorted(coded(4, body[slice(*span)]) for span in spans))
        request = coded(1, source) + coded(2, b"kuberevive") + coded(3, key_id) + annotations
        key, info = self._data_key(Wrapped(plugin, "v2", request)), data[: _INFO * number(message, 5)]
        if info:  # the data key is a seed: one block of HKDF-Expand
            key = hmac.digest(key, info + b"\1", "sha256")
        inner = _with_prefix(info, _gcm(key, name, data[len(info) :]))
        return Opened(inner.plain, lambda plain: replaced(body, (1,), {data: inner.seal(plain)}))


def _with_prefix(head: bytes, inner: Opened) -> Opened:
    """Return the decrypted value with a seal function that prepends head."""
    return Opened(inner.plain, lambda plain: head + inner.seal(plain))


def _cbc(key: bytes, name: bytes, body: bytes) -> Opened:
    """Decrypt an AES-CBC value, or raise Malformed."""
    try:
        return Opened(decrypt_cbc(key, body), lambda plain: encrypt_cbc(key, plain))
    except ValueError:
        raise Malformed from None


def _gcm(key: bytes, name: bytes, body: bytes) -> Opened:
    """Decrypt an AES-GCM value that is bound to its etcd key `name`, or raise Malformed."""

    def seal(plain: bytes) -> bytes:
        nonce = os.urandom(_NONCE)
        return nonce + AESGCM(key).encrypt(nonce, plain, name)

    try:
        return Opened(AESGCM(key).decrypt(body[:_NONCE], body[_NONCE:], name), seal)
    except InvalidTag:
        raise Malformed from None


def _secretbox(key: bytes, name: bytes, body: bytes) -> Opened:
    """Decrypt a secretbox value, or raise Malformed."""
    from nacl.exceptions import CryptoError  # noqa: PLC0415  # only clusters with secretbox need it
    from nacl.secret import SecretBox  # noqa: PLC0415  # only clusters with secretbox need it

    try:
        return Opened(SecretBox(key).decrypt(body), lambda plain: bytes(SecretBox(key).encrypt(plain)))
    except CryptoError:
        raise Malformed from None


_CIPHERS = {"aescbc": _cbc, "aesgcm": _gcm, "secretbox": _secretbox}
