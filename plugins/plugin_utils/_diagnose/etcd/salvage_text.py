"""Describes for the operator what a salvage saves and loses. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..._inspect.etcd.salvage import RETAINED, Salvage

__all__ = ["losses", "saved"]

_KINDS = 12
_NAMES = 10


def _some(names: Sequence[str]) -> str:
    """Join the first names, and refer to report.json for the rest."""
    return ", ".join(names[:_NAMES]) + (", and others (see report.json)" if len(names) > _NAMES else "")


def saved(found: Salvage) -> str:
    """Describe how many objects are saved of each kind, the most frequent first."""
    kinds = [f"{count} {kind}" for kind, count in found.kinds.items()]
    others = f", and {len(kinds) - _KINDS} other kinds" if len(kinds) > _KINDS else ""
    logged = f"; changes that only the write-ahead log has: {found.from_log}" if found.from_log else ""
    return f"{found.objects} objects are saved ({', '.join(kinds[:_KINDS])}{others}){logged}"


def losses(found: Salvage) -> Iterator[str]:
    """Yield sentences on what is or may be lost or outdated, and what is done about it."""
    if found.gaps:
        known = f", among them {found.lost_changes} recent ones" if found.lost_changes else ""
        yield (
            f"changes are lost in {found.gaps} place{'s' if found.gaps > 1 else ''} from revision {found.first_gap} "
            f"on{known}: objects that were last changed then are missing, or in an earlier state"
        )
    elif found.is_damaged:
        yield "it is damaged, but other pages and the write-ahead log have all that was destroyed"
    for names, words in (
        (found.lost, "lost, unless they had been deleted"),
        (found.older, "in an earlier state"),
        (found.doubtful, "they come back although they may have been deleted"),
        (found.unverified, "unverified, because no checksum covers these large values"),
        (found.volumes, "these get the policy Retain, because their claim is lost"),
    ):
        if names:
            yield f"{words}: {_some(names)}"
    if found.orphans:
        yield f"{found.orphans} objects no longer name their lost owner, so that they are not deleted"
    if found.retained:
        yield (
            f"{found.retained} volumes get the policy Retain as a precaution, and their earlier policy as the label"
            f" {RETAINED}: set it back when you have checked their claims"
        )
    yield from _risks(found)
    if found.left_out:
        yield (
            f"{found.left_out} requests in the log are left out, because they are not known to be committed, "
            "or not understood"
        )


def _risks(found: Salvage) -> Iterator[str]:
    if found.unread:
        why = "; ".join(found.key_problems) or "no key on the control plane nodes fits, or their form is unknown"
        risk = (
            " Kubernetes deletes those whose owner or claim is lost, a volume with its data, and" if found.gaps else ""
        )
        yield (
            f"{found.unread} objects could not be read ({why}), so{risk} a damaged one makes every list of its"
            f" resource fail: {_some(found.closed)}"
        )
    if found.stranded:
        yield (
            "Kubernetes deletes these pods unless their lost Node object is back within a minute, and nothing replaces"
            f" them: {_some(found.stranded)}"
        )
