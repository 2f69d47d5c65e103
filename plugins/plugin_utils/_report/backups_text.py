"""Describe backups for the terminal. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from .._backup.retention import before_losses, is_same_cluster
from .._diagnose.common.sizes import age, human
from .._diagnose.views.backups import last_backup
from .._inspect.backup import Proof, Receipt
from ..model import Cluster

__all__ = ["last_line", "listing", "note_lines", "proof_lines"]

_SHOWN = ("namespaces", "nodes", "deployments", "persistentvolumes", "secrets")
_LIMITS = 10
_ETCD_ONLY = "etcd proven"


def last_line(cluster: Cluster) -> str:
    """Return the "Last backup:" line of a diagnosis."""
    last = last_backup(cluster)
    return f"Last backup: {age(last[0], cluster.now)}, in {last[1]}" if last else "Last backup: none is known."


def note_lines(limits: Sequence[str]) -> list[str]:
    """Return a note for each thing that a restore needs besides the backup."""
    more = [f"Note: and {len(limits) - _LIMITS} more."] if len(limits) > _LIMITS else []
    return [*(f"Note: {each}." for each in limits[:_LIMITS]), *more]


def proof_lines(proof: Proof) -> list[str]:
    """Return lines on what a successful trial proved, and on what a restore needs besides the backup."""
    notes = note_lines(proof.limits)
    if proof.problems:
        return notes
    objects = ", ".join(f"{name}: {proof.objects.get(name, 0)}" for name in _SHOWN)
    started = f"etcd starts from the snapshot, at revision {proof.revision} with {proof.keys} keys ({objects})"
    listed = f"an API server starts from the saved files, and lists all {proof.kinds} kinds"
    return [f"Proven: {started}; {listed}; the saved keys of the CAs and service accounts match.", *notes]


def listing(receipts: Sequence[Receipt], location: str, now: datetime) -> list[str]:
    """Return a table for each cluster and for each copy of one, the oldest backup first."""
    if not receipts:
        return [f"There is no backup in {location}."]
    groups: list[list[Receipt]] = []
    for each in reversed(receipts):
        group = next((known for known in groups if _belongs(each, known[-1])), [])
        if not group:
            groups.insert(0, group)
        group.insert(0, each)
    lines = [f"Backups in {location}:"]
    for group in groups:
        hosts = group[-1].hosts
        names = ", ".join(hosts[:5]) + (f" and {len(hosts) - 5} more" if len(hosts) > 5 else "")
        remark = "" if group[-1].fingerprints else " (machines not recorded, so never removed automatically)"
        lines += [f"Of {names or 'unknown hosts'}{remark}:", *_table(group, now)]
    if any(map(before_losses, groups)):
        lines.append("* The last one before the cluster was emptied or restored. Later ones do not replace it.")
    if any(_state(each) == _ETCD_ONLY for each in receipts):
        lines.append(f"{_ETCD_ONLY}: its test restore started no API server. verify-backup does the whole test.")
    return lines


def _belongs(receipt: Receipt, newest: Receipt) -> bool:
    """Return whether both backups are shown in one table."""
    if bool(receipt.fingerprints) != bool(newest.fingerprints):
        return False
    return is_same_cluster(receipt, newest) or not (receipt.hosts or newest.hosts)


def _state(receipt: Receipt) -> str:
    if receipt.is_unreadable:
        return "receipt unreadable"
    if receipt.proof is None:
        return "damaged" if receipt.is_damaged else "no receipt"
    if not receipt.is_proven:
        return "NOT PROVEN"
    return "proven" if receipt.proof.kinds else _ETCD_ONLY


def _table(receipts: Sequence[Receipt], now: datetime) -> list[str]:
    before = {each.name for each in before_losses(receipts)}
    rows = [("MADE", "SIZE", "KEYS", "STATE", "ARCHIVE")]
    for each in receipts:
        state = f"{_state(each)}*" if each.name in before else _state(each)
        keys = str(each.proof.keys) if each.proof else "?"
        rows.append((age(each.made, now), human(each.size), keys, state, each.name))
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return ["  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip() for row in rows]
