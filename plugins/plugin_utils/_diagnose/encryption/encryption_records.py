"""Determines which key decrypts which record in etcd, from the first block of the record. Pure; keys are never printed.

Formats: k8s.io/apiserver, pkg/storage/value/encrypt (aes, secretbox, envelope). Plain text begins with "k8s\\0"
(protobuf) or "{" (JSON) and text, so a key that yields either is the right one: one of 4 billion wrong keys does so by
accident.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field

from ..._inspect.encryption.encryption import KeyRecords

with suppress(ImportError):  # ansible-core depends on it; only ansible-test imports this file without
    from cryptography.hazmat.primitives.ciphers import Cipher
    from cryptography.hazmat.primitives.ciphers.algorithms import AES
    from cryptography.hazmat.primitives.ciphers.modes import CTR, ECB

__all__ = ["NEEDED", "Record", "RecordCount", "fits_by_padding", "opener", "opens", "read"]

_MARK = b"k8s:enc:"
_PROTOBUF = b"k8s\0"
_BLOCK = 16
_NONCE = 24
# Bytes of a value after its prefix that are needed to check a key.
NEEDED = {"aescbc": 2 * _BLOCK, "aesgcm": 12 + _BLOCK, "secretbox": _NONCE + _BLOCK + _BLOCK}
_LISTED = 50  # names that are kept; the counts include all


@dataclass(frozen=True)
class Record:
    """One value in etcd, as far as it was read."""

    # its key in etcd
    name: str
    # aescbc | aesgcm | secretbox | kms | identity (plain text) | unknown
    provider: str
    # from the prefix; for kms, the name of the plugin
    key_name: str = ""
    # of the provider's format
    version: str = ""
    body: bytes = field(default=b"", repr=False)
    # its last bytes, two blocks at least; empty: not read
    tail: bytes = field(default=b"", repr=False)


def read(name: str, value: bytes, tail: bytes = b"") -> Record:
    """Parse the prefix of a value."""
    if value.startswith((_PROTOBUF, b"{")):
        return Record(name, "identity")
    if not value.startswith(_MARK):
        return Record(name, "unknown")
    parts = value[len(_MARK) :].split(b":", 3)
    if len(parts) != 4:
        return Record(name, "unknown")
    provider, version, key_name, body = parts
    known = provider.decode("ascii", errors="replace")
    if known not in (*NEEDED, "kms"):
        return Record(name, "unknown")
    key = key_name.decode("utf-8", errors="replace")
    return Record(name, known, key, version.decode("ascii", errors="replace"), body, tail)


def opens(record: Record, key: bytes) -> bool:
    """Return whether the key decrypts the record. Raises ValueError for a truncated record or a wrong key length."""
    body = record.body
    if len(body) < NEEDED[record.provider]:
        raise ValueError(f"{record.name}: {len(body)} bytes are not enough to check a key")
    if record.provider == "secretbox":
        stream = _secretbox(key, body[:_NONCE])
        start = _NONCE + _BLOCK
        plain = _xor(body[start : start + _BLOCK], stream[start:])
    elif record.provider == "aescbc":
        plain = _xor(_decrypt_block(key, body[_BLOCK : 2 * _BLOCK]), body[:_BLOCK])
    else:
        # The first block of GCM is counter mode with counter 2; the tag is at the end of the value, which is not read.
        plain = Cipher(AES(key), CTR(body[:12] + b"\0\0\0\2")).decryptor().update(body[12 : 12 + _BLOCK])
    return plain.startswith(_PROTOBUF) or _json(plain)


def opener(record: Record, keys: Mapping[tuple[str, str], bytes]) -> str:
    """Return the fingerprint of the first key that decrypts the record, or "". Raises ValueError as opens() does."""
    return next((print_ for (kind, print_), key in keys.items() if kind == record.provider and opens(record, key)), "")


def fits_by_padding(record: Record, key: bytes) -> bool:
    """Return whether kube-apiserver would accept this key for the record.

    AES-CBC has no MAC, and with one in 255 wrong keys the padding is valid.
    """
    if record.provider != "aescbc":
        return opens(record, key)
    if len(record.tail) < 2 * _BLOCK:
        raise ValueError(f"{record.name}: its last blocks were not read")
    last = _xor(_decrypt_block(key, record.tail[-_BLOCK:]), record.tail[-2 * _BLOCK : -_BLOCK])
    size = last[-1]
    return 0 < size <= _BLOCK and last.endswith(bytes([size]) * size)


def _secretbox(key: bytes, nonce: bytes) -> bytes:
    """Encrypt zeros, which yields the nonce, the authenticator and the first block of the key stream."""
    try:
        from nacl.secret import SecretBox  # noqa: PLC0415  # only clusters with secretbox need it
    except ImportError:
        raise RuntimeError(
            "the provider secretbox needs the Python package PyNaCl on the control machine: pip install PyNaCl"
        ) from None
    return bytes(SecretBox(key).encrypt(bytes(_BLOCK), nonce))


def _decrypt_block(key: bytes, block: bytes) -> bytes:
    return Cipher(AES(key), ECB()).decryptor().update(block)  # one block: CBC is ECB and the block before


def _xor(one: bytes, other: bytes) -> bytes:
    return bytes(a ^ b for a, b in zip(one, other, strict=True))


def _json(plain: bytes) -> bool:
    """Return whether a decrypted block begins like JSON, in which custom resources are stored."""
    return plain.startswith(b'{"') and all(32 <= byte < 127 for byte in plain)


def _kms_key(record: Record) -> str:
    """Return " key ID" of a KMS v2 record (field 2 of its protobuf message), or "" if that was not read."""
    place, body = 0, record.body
    while record.version == "v2" and place < len(body):
        tag, place = _varint(body, place)
        if tag & 7 != 2:
            return ""
        size, place = _varint(body, place)
        if tag >> 3 == 2 and place + size <= len(body):
            return f" key {body[place : place + size].decode('utf-8', errors='replace')}"
        place += size
    return ""


def _varint(data: bytes, place: int) -> tuple[int, int]:
    value = shift = 0
    while place < len(data):
        byte = data[place]
        value, shift, place = value | (byte & 127) << shift, shift + 7, place + 1
        if byte < 128:
            break
    return value, place


class RecordCount:
    """Counts the records, so that only one page of them is kept in memory."""

    def __init__(self, keys: Mapping[tuple[str, str], bytes]) -> None:
        """Start at zero. keys maps (provider, fingerprint) to the key.

        Key names are ignored: two keys with the same name are the fault to find.
        """
        self._keys = keys
        self._opened: dict[tuple[str, str, str, str], int] = {}
        self._kms: dict[str, int] = {}
        self._others: dict[tuple[str, str, str, str], int] = {}
        self.seen: dict[str, None] = {}  # resources that have records
        self.closed: list[str] = []
        self.closed_count = 0
        self.unparsable: list[str] = []
        self.unparsable_count = 0

    def add(self, resource: str, records: Iterable[Record]) -> None:
        """Count each record under the key or provider that decrypts it, or as unreadable."""
        for record in records:
            self.seen[resource] = None
            if record.provider in ("identity", "kms"):
                mark = (resource, record.provider, record.key_name, "")
                self._others[mark] = self._others.get(mark, 0) + 1
            if record.provider == "identity":
                continue
            if record.provider == "kms":
                plugin = f"{record.version} {record.key_name}{_kms_key(record)}"
                self._kms[plugin] = self._kms.get(plugin, 0) + 1
            elif record.provider == "unknown":
                self._unparsable(record.name)
            else:
                self._try(resource, record)

    def _try(self, resource: str, record: Record) -> None:
        """Try the keys on the record, and count it as decrypted, undecryptable or unparsable."""
        try:
            fits = opener(record, self._keys)
        except ValueError:
            self._unparsable(record.name)
            return
        if fits:
            mark = (resource, record.provider, record.key_name, fits)
            self._opened[mark] = self._opened.get(mark, 0) + 1
            return
        self.closed_count += 1
        if len(self.closed) < _LISTED:
            self.closed.append(record.name)

    def _unparsable(self, name: str) -> None:
        """Count an unparsable record, and list its name if the list has room."""
        self.unparsable_count += 1
        if len(self.unparsable) < _LISTED:
            self.unparsable.append(name)

    @property
    def opened(self) -> tuple[KeyRecords, ...]:
        """Return how many records of each resource each key decrypts."""
        return tuple(KeyRecords(*mark, count) for mark, count in self._opened.items())

    @property
    def others(self) -> tuple[KeyRecords, ...]:
        """Return the counts of records in plain text or encrypted by KMS."""
        return tuple(KeyRecords(*mark, count) for mark, count in self._others.items())

    @property
    def kms(self) -> tuple[str, ...]:
        """Describe how many records each KMS plugin has encrypted."""
        return tuple(f"{plugin}: {count} records" for plugin, count in self._kms.items())
