"""Facts of encryption at rest: an EncryptionConfiguration as the API server reads it, with fingerprints for keys.

Source: https://kubernetes.io/docs/reference/config-api/apiserver-config.v1/ and apiserver's
pkg/apis/apiserver/validation.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

import yaml

from ..records import FileFact, Section
from ..text.yaml_text import first_yaml

__all__ = [
    "Candidate",
    "ConfigRefused",
    "EncryptionFacts",
    "EncryptionProof",
    "Key",
    "KeyRecords",
    "Provider",
    "Rule",
    "parse",
    "read_document",
    "rules_of",
]

_SIZES = {"aescbc": (16, 24, 32), "aesgcm": (16, 24, 32), "secretbox": (32,)}
_PRINT = re.compile(r"sha256-([0-9a-f]{64})-(\d+)")
_KINDS = {
    ("apiserver.config.k8s.io/v1", "EncryptionConfiguration"),
    ("v1", "EncryptionConfig"),  # before 1.13
}


@dataclass(frozen=True)
class Key:
    """One key of a provider."""

    name: str
    # sha256 of the decoded key, hex
    fingerprint: str


@dataclass(frozen=True)
class Provider:
    """One encryption provider. aescbc, aesgcm and secretbox have keys; identity and kms have none."""

    kind: str
    keys: tuple[Key, ...] = ()
    # of a KMS plugin
    name: str = ""


@dataclass(frozen=True)
class Rule:
    """Resources and their providers. The first provider encrypts new records."""

    resources: tuple[str, ...]
    providers: tuple[Provider, ...]


@dataclass(frozen=True)
class EncryptionFacts:
    """What one master's apiserver is configured to read."""

    # of the flag, as the process sees it
    path: str
    # on the node, without its content; None: nothing is mounted there
    file: FileFact | None = None
    # --encryption-provider-config-automatic-reload
    reloads: bool = False
    # --etcd-prefix
    prefix: str = "/registry"
    rules: tuple[Rule, ...] = ()
    # why the apiserver would refuse it, with the line
    problem: str = ""
    # why it could not be read here: a form in which keys might have been sent
    withheld: str = ""


@dataclass(frozen=True)
class Candidate:
    """A configuration that is on a node: one that an apiserver is configured to read, or a copy beside it."""

    host: str
    path: str
    # an apiserver is configured to read this one
    current: bool
    rules: tuple[Rule, ...] = ()
    # why no apiserver would take it
    problem: str = ""
    # it has the keys of all masters, and was written by a run for the time of a rewrite
    union: bool = False


@dataclass(frozen=True)
class KeyRecords:
    """Records that one key decrypts."""

    # as the configurations name it
    resource: str
    provider: str
    # as the records say it; of kms the plugin's name
    key_name: str
    fingerprint: str
    count: int


@dataclass(frozen=True)
class EncryptionProof:
    """Which key decrypts how many of the records that etcd holds. No key and no content is in it."""

    at: datetime
    # why there is no proof; the rest is empty then
    why: str = ""
    # the master whose etcd was read
    read_at: str = ""
    opened: tuple[KeyRecords, ...] = ()
    # records that no local key is for: identity (plain text) and kms (by plugin)
    others: tuple[KeyRecords, ...] = ()
    # "<version> <plugin>[ key <id>]: <count> records"
    kms: tuple[str, ...] = ()
    # names of what no known key decrypts, the first of them
    closed: tuple[str, ...] = ()
    closed_count: int = 0
    # names of what is in no known format, the first of them
    unparsable: tuple[str, ...] = ()
    unparsable_count: int = 0
    # resources, as the configurations name them, of which there is any record
    seen: tuple[str, ...] = ()
    candidates: tuple[Candidate, ...] = ()
    # "<host>: why its configurations could not be read"
    unread: tuple[str, ...] = ()

    @property
    def encrypted(self) -> int:
        """Return the number of records that a local key should decrypt."""
        return sum(o.count for o in self.opened) + self.closed_count


class ConfigRefused(Exception):
    """No apiserver would take the configuration; the sentence says why, and holds no key."""


def parse(section: Section) -> EncryptionFacts | None:
    """Build the encryption facts from the probe's section; return None if the API server has no such flag."""
    path = section.value("encryption_path")
    if not path:
        return None
    reloads = section.value("encryption_reload") == "true"
    base = EncryptionFacts(path, reloads=reloads, prefix=section.value("encryption_prefix", "/registry"))
    place = section.value("encryption_file")
    if not place:
        return base
    fact = section.file(place)
    base = replace(base, file=replace(fact, content="", link=""))
    if fact.state != "ok":
        return base
    unparsable = re.findall(r"^@withheld (\d+)$", fact.content, re.MULTILINE)
    if unparsable:
        why = f"line {unparsable[0]} of {place} uses an unsupported YAML form (supported: block style, key: value)"
        return replace(base, withheld=why)
    try:
        return replace(base, rules=rules_of(read_document(fact.content)))
    except ConfigRefused as refused:
        return replace(base, problem=str(refused))


def read_document(text: str) -> Any:
    """Parse the YAML. Raises ConfigRefused, with the line number and without any of the text."""
    try:
        return first_yaml(text)
    except yaml.MarkedYAMLError as error:
        line = error.problem_mark.line + 1 if error.problem_mark else 0
        raise ConfigRefused(f"line {line}: invalid YAML ({error.context or 'parsing'})") from None
    except (yaml.YAMLError, ValueError):
        raise ConfigRefused("it is not valid YAML") from None


def rules_of(document: Any) -> tuple[Rule, ...]:
    """Validate a configuration whose keys were replaced by fingerprints, and return its rules. Raises ConfigRefused."""
    if not isinstance(document, dict) or (document.get("apiVersion"), document.get("kind")) not in _KINDS:
        raise ConfigRefused("it is not an EncryptionConfiguration of apiserver.config.k8s.io/v1")
    return tuple(_rule(number, entry) for number, entry in enumerate(_list(document, "resources", "it"), 1))


def _list(entry: Any, key: str, where: str) -> list[Any]:
    """Return the list under `key`, or raise ConfigRefused if it is missing or empty."""
    value = entry.get(key) if isinstance(entry, dict) else None
    if not isinstance(value, list) or not value:
        raise ConfigRefused(f"{where} has no list '{key}'")
    return value


def _rule(number: int, entry: Any) -> Rule:
    where = f"resources[{number}]"
    resources = tuple(str(name) for name in _list(entry, "resources", where))
    providers = [_provider(f"{where}.providers[{i}]", p) for i, p in enumerate(_list(entry, "providers", where), 1)]
    return Rule(resources, tuple(providers))


def _provider(where: str, entry: Any) -> Provider:
    if not isinstance(entry, dict) or len(entry) != 1:
        # The usual cause is "keys:" beside "- aescbc:" instead of below it.
        named = ", ".join(map(str, entry)) if isinstance(entry, dict) else repr(entry)
        raise ConfigRefused(f"{where} must contain exactly one provider, but contains {named}: check the indentation")
    (kind, content), *__ = entry.items()
    if kind not in (*_SIZES, "identity", "kms"):
        raise ConfigRefused(f"{where}: unknown provider '{kind}'")
    if content is not None and not isinstance(content, dict):
        raise ConfigRefused(f"{where}.{kind} must be a map: check the indentation")
    if kind == "identity":
        return Provider(kind)
    if kind == "kms":
        return Provider(kind, name=str((content or {}).get("name", "")))
    return Provider(
        str(kind), tuple(_key(f"{where}.{kind}", kind, k) for k in _list(content, "keys", f"{where}.{kind}"))
    )


def _key(where: str, kind: str, entry: Any) -> Key:
    name = str(entry.get("name") or "") if isinstance(entry, dict) else ""
    match = _PRINT.fullmatch(str(entry.get("secret"))) if isinstance(entry, dict) else None
    if not name or match is None:
        raise ConfigRefused(f"{where}: a key needs a name and a base64-encoded secret")
    fingerprint, size = match.group(1), int(match.group(2))
    if size not in _SIZES[kind]:
        wanted = " or ".join(map(str, _SIZES[kind]))
        raise ConfigRefused(f"{where}: key {name} has {size} bytes, but {kind} needs {wanted}")
    return Key(name, fingerprint)
