"""Decides which backups of a cluster are no longer needed. Pure."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from datetime import timedelta

from .._inspect.backup import Receipt

__all__ = ["before_losses", "is_same_cluster", "outdated"]

_UNPROVEN = 3  # how many unproven backups are kept at least, after the newest proven one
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

    Proven backups are counted apart from the later unproven ones, and only a proven one removes any of them. One whose
    test restore only started etcd, before 2.0.0, counts as proven: a site may have no better one.
    """
    receipts = [each for each in stored if each.fingerprints and new.fingerprints and is_same_cluster(each, new)]
    proven = [each for each in receipts if each.is_proven]
    last = {(frozenset(each.hosts), each.fingerprints): each for each in proven}
    later = [each for each in receipts if each.proof and (not proven or each.made > proven[-1].made)]
    # Where no backup can be proven, the unproven ones are the only history.
    eras = (*_eras(proven), *_eras([each for each in later if each.proof and each.proof.revision]))
    kept = [new, *last.values(), *later[-_UNPROVEN:], *(each for era in eras for each in _kept(era, days, weeks))]
    names = {each.name for each in (kept if new.is_proven else (*kept, *proven))}
    return [each for each in receipts if each.proof is not None and each.name not in names]


def before_losses(receipts: Sequence[Receipt]) -> list[Receipt]:
    """Return each last backup of one cluster before it was emptied, restored or created anew."""
    return [era[-1] for era in _eras([each for each in receipts if each.is_proven])[:-1]]


def _eras(receipts: Sequence[Receipt]) -> list[list[Receipt]]:
    """Split the backups where a later one cannot replace the earlier ones.

    That is where the cluster was created anew, lost half of its objects, or was restored or rolled back.
    """
    eras: list[list[Receipt]] = []
    uid, most, revision = "", 0, 0
    for receipt, proof in ((each, each.proof) for each in receipts if each.proof):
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
