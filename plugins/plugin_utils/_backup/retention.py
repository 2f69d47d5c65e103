"""Decides which backups of a cluster are no longer needed. Pure."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from datetime import timedelta

from .._inspect.backup import Receipt

__all__ = ["before_losses", "is_same_cluster", "outdated"]

_UNPROVEN = 3  # how many unproven backups are kept after the newest proven one
_RESTORE = 1_000_000_000  # a restore of etcd raises the revision by at least so much


def is_same_cluster(one: Receipt, other: Receipt) -> bool:
    """Return whether two backups share their CA and most of their machines. A drill or a clone only shares the CA.

    If a receipt has no fingerprints, compare the host names. That is a guess, on which no removal may rest.
    """
    is_exact = one.fingerprints and other.fingerprints
    first, second = (set(each.fingerprints if is_exact else each.hosts) for each in (one, other))
    return one.cluster == other.cluster and 2 * len(first & second) > max(len(first), len(second))


def outdated(stored: Sequence[Receipt], new: Receipt, days: int, weeks: int) -> list[Receipt]:
    """Return the backups that the new one makes needless. stored: all of the location, the oldest first.

    Only days and weeks with a proven backup count, so a job that fails for a month removes nothing.
    """
    receipts = [each for each in stored if each.fingerprints and new.fingerprints and is_same_cluster(each, new)]
    last = {(frozenset(each.hosts), each.fingerprints): each.name for each in receipts if each.is_proven}
    kept = {new.name, *last.values(), *(each.name for era in _eras(receipts) for each in _kept(era, days, weeks))}
    newest = max((each.made for each in receipts if each.is_proven), default=None)
    later = [each for each in receipts if each.proof and not each.is_proven and (newest is None or each.made > newest)]
    kept |= {each.name for each in later[-_UNPROVEN:]}
    return [each for each in receipts if each.proof is not None and each.name not in kept]


def before_losses(receipts: Sequence[Receipt]) -> list[Receipt]:
    """Return each last backup of one cluster before it was emptied, restored or created anew."""
    return [era[-1] for era in _eras(receipts)[:-1]]


def _eras(receipts: Sequence[Receipt]) -> list[list[Receipt]]:
    """Split the proven backups where a later one cannot replace the earlier ones.

    That is where the cluster was created anew, lost half of its objects, or was restored or rolled back.
    """
    eras: list[list[Receipt]] = []
    uid, most, revision = "", 0, 0
    for receipt, proof in ((each, each.proof) for each in receipts if each.proof and each.is_proven):
        if not eras or proof.uid != uid or 2 * proof.own < most or not 0 <= proof.revision - revision < _RESTORE:
            eras.append([])
            most = 0
        eras[-1].append(receipt)
        uid, most, revision = proof.uid, max(most, proof.own), proof.revision
    return eras


def _kept(era: list[Receipt], days: int, weeks: int) -> list[Receipt]:
    """Return the backups to keep: the era's last 12 hours, and the last of each of its newest days and weeks."""

    def last_of_each(period: Callable[[Receipt], Hashable], count: int) -> list[Receipt]:
        return list({period(each): each for each in era}.values())[::-1][:count]

    # Somebody may have made a backup just before a risky change, and another after it.
    recent = [each for each in era if era[-1].made - each.made < timedelta(hours=12)]
    daily = last_of_each(lambda each: each.made.date(), days)
    return [*recent, *daily, *last_of_each(lambda each: each.made.isocalendar()[:2], weeks)]
