"""Backups in words. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.retention import before_losses
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.backup import Proof, Receipt
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.backups import last_backup
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.certificates import age
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.sizes import human
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

__all__ = ["last_line", "listing", "proof_lines"]

_SHOWN = ("namespaces", "nodes", "deployments", "persistentvolumes", "secrets")
_LIMITS = 10


def last_line(cluster: Cluster) -> str:
    """For a diagnosis."""
    last = last_backup(cluster)
    return f"Last backup: {age(last[0], cluster.now)}, in {last[1]}" if last else "Last backup: none is known."


def proof_lines(proof: Proof) -> list[str]:
    """What its trial has shown, and what a restore needs besides it."""
    more = [f"Note: and {len(proof.limits) - _LIMITS} more."] if len(proof.limits) > _LIMITS else []
    notes = [*(f"Note: {each}." for each in proof.limits[:_LIMITS]), *more]
    if proof.problems:
        return notes
    objects = ", ".join(f"{name}: {proof.objects.get(name, 0)}" for name in _SHOWN)
    secrets = (
        f"the saved keys decrypt all {proof.decrypted} encrypted records"
        if proof.decrypted
        else "no record needs a saved key"
    )
    started = f"etcd starts from the snapshot, at revision {proof.revision} with {proof.keys} keys ({objects})"
    return [f"Proven: {started}; {secrets}; the saved keys of the CAs and service accounts match.", *notes]


def listing(receipts: Sequence[Receipt], location: str, now: datetime) -> list[str]:
    """A table, the oldest first."""
    if not receipts:
        return [f"There is no backup in {location}."]
    clusters = dict.fromkeys(each.cluster for each in receipts)
    before = {each.name for name in clusters for each in before_losses([r for r in receipts if r.cluster == name])}
    rows = [("MADE", "SIZE", "KEYS", "STATE", "ARCHIVE")]
    for each in receipts:
        state = "no receipt" if each.proof is None else "proven" if each.is_proven else "NOT PROVEN"
        keys = str(each.proof.keys) if each.proof else "?"
        rows.append((age(each.made, now), human(each.size), keys, state + "*" * (each.name in before), each.name))
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    lines = ["  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip() for row in rows]
    note = [
        "* The last one before the cluster lost half of its objects, or was created anew. Later ones do not replace it."
    ]
    return [f"Backups in {location}:", *lines, *(note if before else ())]
