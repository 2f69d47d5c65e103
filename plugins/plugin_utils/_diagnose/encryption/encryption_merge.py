"""Merges the masters' encryption configurations into one with all keys, and one with only the final key. Pure.

These documents contain keys: they are only kept in the memory of one worker process, and never printed.
"""

from __future__ import annotations

import base64
import copy
import hashlib
from collections.abc import Iterable, Mapping
from typing import Any

from ..._inspect.encryption.encryption import Candidate, KeyRecords
from ..._inspect.text.yaml_text import dump_yaml
from .aes_cbc import decrypt_cbc, encrypt_cbc
from .encryption_records import Record, fits_by_padding, opener, opens, read

__all__ = [
    "MARK",
    "RecordIndex",
    "WriteKey",
    "base_of",
    "final_config",
    "rewritten",
    "transition_config",
    "write_key_of",
]

# The first line of the configuration with the keys of all masters that is used while records are rewritten.
MARK = b"# kuberevive: keys of all masters, until every record is rewritten under the first one"

WriteKey = tuple[str, str, str]  # provider, name and fingerprint of the key that encrypts new records


class RecordIndex:
    """Which key decrypts which record: names, and the full records whose padding is valid with another key, too."""

    def __init__(self, keys: Mapping[tuple[str, str], bytes]) -> None:
        """Start an empty index. keys maps (provider, fingerprint) to the key."""
        self._keys = keys
        self._names: dict[tuple[str, str, str, str], list[str]] = {}  # (resource, provider, key's name, fingerprint)
        self._passing: list[tuple[Record, str, tuple[str, ...]]] = []  # record, its key's fingerprint, the others'

    def add(self, resource: str, records: Iterable[Record]) -> None:
        """Add the records that a key decrypts. Raises ValueError if the end of an aescbc record was not read."""
        for record in records:
            try:
                own = opener(record, self._keys)
            except ValueError:  # truncated: it is not changed, and reported as unreadable
                continue
            if not own:
                continue
            self._names.setdefault((resource, record.provider, record.key_name, own), []).append(record.name)
            others = self._passed_by(record, own)
            if others:
                self._passing.append((record, own, others))

    def _passed_by(self, record: Record, own: str) -> tuple[str, ...]:
        """Return the fingerprints of the wrong keys with which the record's padding is valid, too."""
        if record.provider != "aescbc":  # the others have a MAC
            return ()
        rivals = [(f, key) for (kind, f), key in self._keys.items() if kind == "aescbc" and f != own]
        return tuple(f for f, key in rivals if fits_by_padding(record, key))

    @property
    def opened(self) -> tuple[KeyRecords, ...]:
        """Return how many records of each resource each key decrypts."""
        return tuple(KeyRecords(*mark, len(names)) for mark, names in self._names.items())

    def not_under(self, keep: WriteKey) -> list[tuple[str, str]]:
        """Return (resource, name in etcd) of all records that are encrypted with another key than keep."""
        return [(mark[0], name) for mark, names in self._names.items() if mark[1:] != keep for name in names]

    def accidents(self, keep: WriteKey) -> list[tuple[Record, str]]:
        """Return the records to rewrite that an API server with all keys would decrypt with a wrong key.

        Each comes with the fingerprint of its right key.
        """
        if keep[0] != "aescbc":
            return []
        tried = {keep, *(mark[1:] for mark in self._names)}
        return [
            (record, own)
            for record, own, others in self._passing
            if (record.provider, record.key_name, own) != keep
            and any((record.provider, record.key_name, other) in tried for other in others)
        ]


def base_of(candidates: Iterable[Candidate], opened: Iterable[KeyRecords]) -> Candidate | None:
    """Choose the configuration whose first key is kept: an interrupted run's, else the one whose key decrypts most."""
    current = [c for c in candidates if c.current and c.rules and write_key_of(c)]
    unions = [c for c in current if c.union]
    if unions:
        return unions[0]
    counts: dict[WriteKey | None, int] = {}
    for each in opened:
        mark = (each.provider, each.key_name, each.fingerprint)
        counts[mark] = counts.get(mark, 0) + each.count
    return max(current, key=lambda c: counts.get(write_key_of(c), 0), default=None)


def write_key_of(candidate: Candidate) -> WriteKey | None:
    """Return the key that encrypts new records, or None if the first provider is identity or kms."""
    first = candidate.rules[0].providers[0]
    return (first.kind, first.keys[0].name, first.keys[0].fingerprint) if first.keys else None


def transition_config(
    base: Mapping[str, Any], opened: Iterable[KeyRecords], keys: Mapping[tuple[str, str], bytes]
) -> bytes:
    """Return the base configuration plus all other keys that decrypt records, directly after its first provider."""
    document = copy.deepcopy(dict(base))
    for rule in document["resources"]:
        behind = 1
        for each in opened:
            if _has(rule, each) or not ("*" in each.resource or each.resource in rule["resources"]):
                continue
            secret = base64.b64encode(keys[each.provider, each.fingerprint]).decode()
            rule["providers"].insert(behind, {each.provider: {"keys": [{"name": each.key_name, "secret": secret}]}})
            behind += 1
    return MARK + b"\n" + dump_yaml(document).encode()


def final_config(base: Mapping[str, Any], keep: WriteKey) -> bytes:
    """Return the base configuration with only the final key."""
    document = copy.deepcopy(dict(base))
    for rule in document["resources"]:
        kept = []
        for provider in rule["providers"]:
            ((kind, content),) = provider.items()
            if "keys" in (content or {}):
                content["keys"] = [k for k in content["keys"] if (kind, k["name"], _fingerprint(k["secret"])) == keep]
                if not content["keys"]:
                    continue
            kept.append({kind: content})
        rule["providers"] = kept
    return dump_yaml(document).encode()


def rewritten(name: str, value: bytes, key: bytes, keep: bytes, keep_name: str) -> bytes:
    """Decrypt a whole aescbc record with key, and encrypt it with keep. Raises ValueError if key does not fit."""
    record = read(name, value)
    if record.provider != "aescbc" or not opens(record, key):
        raise ValueError(f"{name} changed after it was read")
    return b"k8s:enc:aescbc:v1:%s:" % keep_name.encode() + encrypt_cbc(keep, decrypt_cbc(key, record.body))


def _has(rule: Mapping[str, Any], opened: KeyRecords) -> bool:
    """Return whether the rule contains the key that decrypts these records."""
    return any(
        key["name"] == opened.key_name and _fingerprint(key["secret"]) == opened.fingerprint
        for provider in rule["providers"]
        for kind, content in provider.items()
        if kind == opened.provider
        for key in (content or {}).get("keys") or []
    )


def _fingerprint(secret: str) -> str:
    return hashlib.sha256(base64.b64decode(secret)).hexdigest()
