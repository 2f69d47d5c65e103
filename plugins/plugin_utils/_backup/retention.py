"""Which backups of a cluster are no longer needed. Pure."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from datetime import timedelta

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.backup import Receipt

__all__ = ["before_losses", "outdated"]

_UNPROVEN = 3  # so many are kept as long as no proven one follows them


def outdated(receipts: Sequence[Receipt], days: int, weeks: int) -> list[Receipt]:
    """receipts: of one cluster, the oldest first. days, weeks: of so many that have a backup, the newest one is kept.

    Only days with a proven backup count, so a job that fails for a month removes nothing. One without a receipt is never removed.
    """
    kept = {each.name for era in _eras(receipts) for each in _kept(era, days, weeks)}
    newest = max((each.made for each in receipts if each.is_proven), default=None)
    later = [each for each in receipts if each.proof and not each.is_proven and (newest is None or each.made > newest)]
    kept |= {each.name for each in later[-_UNPROVEN:]}
    return [each for each in receipts if each.proof is not None and each.name not in kept]


def before_losses(receipts: Sequence[Receipt]) -> list[Receipt]:
    """Each last backup before the cluster was emptied."""
    return [era[-1] for era in _eras(receipts)[:-1]]


def _eras(receipts: Sequence[Receipt]) -> list[list[Receipt]]:
    """The proven ones. A new era, which replaces no earlier one, begins if the cluster was created anew or lost half its objects."""
    eras: list[list[Receipt]] = []
    uid, most = "", 0
    for receipt, proof in ((each, each.proof) for each in receipts if each.proof and each.is_proven):
        if not eras or proof.uid != uid or 2 * proof.own < most:
            eras.append([])
            most = 0
        eras[-1].append(receipt)
        uid, most = proof.uid, max(most, proof.own)
    return eras


def _kept(era: list[Receipt], days: int, weeks: int) -> list[Receipt]:
    def last_of_each(period: Callable[[Receipt], Hashable], count: int) -> list[Receipt]:
        return list({period(each): each for each in era}.values())[::-1][:count]

    # Somebody may have made one just before a risky change, and another one after it.
    recent = [each for each in era if era[-1].made - each.made < timedelta(hours=12)]
    daily = last_of_each(lambda each: each.made.date(), days)
    return [*recent, *daily, *last_of_each(lambda each: each.made.isocalendar()[:2], weeks)]
