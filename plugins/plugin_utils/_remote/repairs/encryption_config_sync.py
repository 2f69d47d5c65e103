"""Restores the encryption configuration of an API server from the master whose keys decrypt all records, and restarts it."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.encryption import Candidate
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.encryption_client import EncryptionClient
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.etcd_client import snapshot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.keyring import Keyring, KeyringError
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.work import StepRefused, Work
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import Part
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import from_plain
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

__all__ = ["apply"]


def apply(work: Work, step: Step) -> Iterator[Part]:
    """The configuration is only kept in the memory of this process."""
    args = dict(step.args)
    proven = from_plain(Candidate, dict(args.pop("proven")))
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
    """Its content. Refuses if it has changed since it was verified."""
    now = next((c for c in keyring.candidates() if (c.host, c.path) == (proven.host, proven.path)), None)
    if now is None or now.rules != proven.rules:
        raise StepRefused("changed", f"{proven.path} on {proven.host} changed after it was verified: run again")
    return keyring.content(proven.host, proven.path)
