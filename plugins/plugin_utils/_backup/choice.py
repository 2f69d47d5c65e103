"""Chooses the backup that a run uses, and finds the others that the operator may prefer. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from .._diagnose.views.backups import Traits
from .._inspect.backup import Proof, Receipt
from .errors import BackupError
from .retention import before_losses, is_same_cluster

__all__ = ["chosen"]

_LOSSES = 2  # how many of the latest data losses are named; list-backups marks all
# A drop is clear from this share and number of objects on, or if any of these kinds has become fewer.
_DROP_SHARE, _DROP_OBJECTS = 0.1, 3
_WEIGHTY = ("namespaces", "persistentvolumes", "persistentvolumeclaims", "statefulsets")


def chosen(stored: Sequence[Receipt], traits: Traits, location: str) -> tuple[str, dict[str, str]]:
    """Return the newest proven archive of the cluster, else its newest, and the alternatives with their reasons.

    stored: the oldest first. Raise BackupError if no archive fits, or if those of several clusters fit equally.
    """
    if not stored:
        raise BackupError(
            f"there is no backup in {location}: name their directory, or one archive, in kuberevive_backup"
        )
    known = {each[:12] for each in traits.authorities}
    related = [each for each in stored if not known or each.cluster in known]
    if not related:
        raise BackupError(f"the backups in {location} are all of other clusters: correct kuberevive_backup")
    fitting = [
        each for each in related if _is_certain(each, traits) or not each.hosts or set(each.hosts) & set(traits.hosts)
    ]
    if not fitting:
        raise BackupError(
            f"the backups in {location} are all of other hosts, such as {_described(related[-1])}: "
            "to use one of them, name that archive in kuberevive_backup"
        )
    own = _own(fitting, traits, location)
    best = ([each for each in own if each.is_proven] or own)[-1]
    return best.name, {each.name: why for each, why in _alternatives(best, own, fitting, traits)}


def _is_certain(receipt: Receipt, traits: Traits) -> bool:
    """Return whether the backup was made on one of these machines, or the nodes remember it."""
    is_noted = bool(traits.authorities) and receipt.proof is not None and receipt.made == traits.noted
    return is_noted or bool(set(receipt.fingerprints) & set(traits.fingerprints))


def _own(fitting: list[Receipt], traits: Traits, location: str) -> list[Receipt]:
    """Leave out the backups of copies of the cluster."""
    if certain := [each for each in fitting if _is_certain(each, traits)]:
        last = certain[-1]
        # A later backup that only has the same host names would be remembered, too, if it was of this cluster.
        return [
            each
            for each in fitting
            if each in certain
            or (is_same_cluster(each, last) and (each.made < last.made or (each.fingerprints and last.fingerprints)))
        ]
    own = [each for each in fitting if each.hosts] or fitting
    last = ([each for each in own if each.fingerprints] or own)[-1]
    rivals = [each for each in own if not (is_same_cluster(each, last) if each.hosts else each.cluster == last.cluster)]
    if rivals:
        raise BackupError(
            f"{location} has backups of several clusters with these hosts, or of copies of one: "
            f"{_described(last)} and {_described(rivals[-1])}. Name one archive in kuberevive_backup; "
            "list-backups shows all"
        )
    return own


def _alternatives(
    best: Receipt, own: list[Receipt], fitting: list[Receipt], traits: Traits
) -> Iterator[tuple[Receipt, str]]:
    """Yield the backups that the operator may prefer to `best`, each with the reason."""
    lacking = set(traits.hosts) - set(best.hosts)
    for each in [each for each in own if each.is_proven and lacking & set(each.hosts)][-1:]:
        yield each, f"is older, but has the files of {', '.join(sorted(lacking & set(each.hosts)))}"
    emptied = before_losses(own)
    earlier = (each for each in own if each.is_proven and each.made < best.made)
    since = [each for each in earlier if not emptied or each.made > emptied[-1].made]
    yield from [(each, f"is older, but has {more}") for each in since if (more := _surplus(each, best))][-1:]
    for each in emptied[-_LOSSES:]:
        then, now = ((one.proof or Proof()).own for one in (each, best))
        yield each, f"is from before the cluster was emptied, restored or copied ({then} objects instead of {now})"
    newest = {_doubt(each, own): each for each in fitting if each.made > best.made}
    for doubt, each in newest.items():
        problem = f" ({each.proof.problems[0]})" if each.proof and each.proof.problems else ""
        yield each, f"is newer, but {doubt}{problem}"


def _surplus(earlier: Receipt, best: Receipt) -> str:
    """Say of what the earlier backup has clearly more, as before a namespace was deleted, or return ""."""
    then, now = (each.proof or Proof() for each in (earlier, best))
    counts = [(kind, then.objects.get(kind, 0), now.objects[kind]) for kind in _WEIGHTY if kind in now.objects]
    if then.own - now.own >= max(_DROP_OBJECTS, _DROP_SHARE * then.own):
        counts.insert(0, ("objects", then.own, now.own))
    return ", ".join(f"{more} {kind} instead of {fewer}" for kind, more, fewer in counts if more > fewer)


def _doubt(receipt: Receipt, own: list[Receipt]) -> str:
    """Say why a newer backup was not chosen."""
    if receipt.is_unreadable:
        return "has an unreadable receipt"
    if receipt.proof is None:
        return "is damaged" if receipt.is_damaged else "has no receipt"
    return "not proven" if receipt in own else "may be of a copy of this cluster"


def _described(receipt: Receipt) -> str:
    hosts = ", ".join(receipt.hosts[:3]) + ", ..." * (len(receipt.hosts) > 3)
    lack = "receipt unreadable" if receipt.is_unreadable else "no receipt"
    return f"{receipt.name} ({hosts or lack})"
