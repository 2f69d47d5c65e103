"""What a file of etcd has and lacks, in words. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.salvage import Salvage

__all__ = ["losses", "saved"]

_KINDS = 12
_NAMES = 10


def _some(names: Sequence[str]) -> str:
    return ", ".join(names[:_NAMES]) + (", and others (see report.json)" if len(names) > _NAMES else "")


def saved(found: Salvage) -> str:
    """By kind, the most frequent first."""
    kinds = [f"{count} {kind}" for kind, count in found.kinds.items()]
    others = f", and {len(kinds) - _KINDS} other kinds" if len(kinds) > _KINDS else ""
    logged = f"; changes that only the write-ahead log has: {found.from_log}" if found.from_log else ""
    return f"{found.objects} objects are saved ({', '.join(kinds[:_KINDS])}{others}){logged}"


def losses(found: Salvage) -> Iterator[str]:
    """What is or may be lost or older, and what is done about it."""
    if found.gaps:
        known = f", among them {found.lost_changes} recent ones" if found.lost_changes else ""
        yield (
            f"changes are lost in {found.gaps} place{'s' * (found.gaps > 1)} from revision {found.first_gap} on{known}: objects that"
            " were last changed then are missing, or in an earlier state"
        )
    elif found.is_damaged:
        yield "it is damaged, but other pages and the write-ahead log have all that was destroyed"
    for names, words in (
        (found.lost, "lost, unless they had been deleted"),
        (found.older, "in an earlier state"),
        (found.doubtful, "they come back although they may have been deleted"),
        (found.volumes, "these get the policy Retain, because their claim is lost"),
    ):
        if names:
            yield f"{words}: {_some(names)}"
    if found.orphans:
        yield f"{found.orphans} objects no longer name their lost owner, so that they are not deleted"
    if found.gaps and found.unread:
        yield f"the owners of {found.unread} encrypted objects are unknown: Kubernetes deletes those whose owner is lost"
    if found.left_out:
        yield f"{found.left_out} requests in the log are left out, because they are not known to be committed, or not understood"
