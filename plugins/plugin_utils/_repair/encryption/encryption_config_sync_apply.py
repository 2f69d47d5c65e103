"""Restores an API server's encryption configuration from the master whose keys decrypt all records."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.encryption.encryption import Candidate
from ...codec import from_plain
from ...model import Step
from ..etcd.etcd_client import snapshot
from ..step_report import Part
from ..transfer.keyring import Keyring, KeyringError
from ..work import StepRefused, Work
from .encryption_client import EncryptionClient
from .encryption_plan import SyncArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[SyncArgs]) -> Iterator[Part]:
    """Save a snapshot, copy the proven configuration through memory only, and restart kube-apiserver."""
    args = step.args
    proven = from_plain(Candidate, args["proven"])
    yield snapshot(work, args)
    client = EncryptionClient(work)
    try:
        client.fetch(proven.host, proven.path)
        content = _proven(client.keyring, proven)
    except KeyringError as error:
        raise StepRefused(
            "not_fetched", f"the encryption configuration of {proven.host} could not be copied: {error}"
        ) from None
    yield client.put(args, "the encryption configuration that decrypts the records", content, step.title)


def _proven(keyring: Keyring, proven: Candidate) -> bytes:
    """Return the content of the proven configuration. Refuse if it has changed since it was verified."""
    now = next((c for c in keyring.candidates() if (c.host, c.path) == (proven.host, proven.path)), None)
    if now is None or now.rules != proven.rules:
        raise StepRefused("changed", f"{proven.path} on {proven.host} changed after it was verified: run again")
    return keyring.content(proven.host, proven.path)
