"""Restores an API server's encryption configuration from the master whose keys decrypt all records."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.encryption.encryption import Candidate
from ...codec import from_plain
from ...model import Step
from ..clients.etcd_client import snapshot
from ..step_report import StepResult
from ..work import Work
from .encryption_client import EncryptionClient
from .encryption_plan import SyncArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[SyncArgs]) -> Iterator[StepResult]:
    """Save a snapshot, copy the proven configuration through memory only, and restart kube-apiserver."""
    args = step.args
    proven = from_plain(Candidate, args["proven"])
    yield snapshot(work, args)
    client = EncryptionClient(work)
    content = client.content_of(proven)
    yield client.put(args, "the encryption configuration that decrypts the records", content, step.title)
