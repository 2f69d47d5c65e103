"""Carries etcd's expensive answers (hashes, metrics) from one inspection of a run to the next."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

from .etcd import EtcdFacts
from .etcd_content import SMALL

__all__ = ["comparable", "known_already", "with_earlier"]


def comparable(facts: EtcdFacts) -> dict[str, str]:
    """Return the collected hashes by member ID, or none if the members have compacted up to different revisions."""
    return dict(facts.hashes) if len({data.partition("@")[2] for __, data in facts.hashes}) == 1 else {}


def known_already(own: EtcdFacts | None, everybody: Iterable[EtcdFacts]) -> dict[str, str]:
    """Return the settings that tell a node's probe which requests to skip.

    The leader may change during a run, so the comparisons of all nodes count.
    """
    return {
        "FSYNCS": "known" if own and own.fsyncs else "",
        "HASH": str(own.status.revision) if own and own.status and own.data_hash else "",
        "HASHES": " ".join(",".join(ids) for facts in everybody for ids in _settled(facts) if ids),
    }


def _settled(facts: EtcdFacts) -> Iterator[list[str]]:
    """Yield groups of member IDs that need no further comparison. With much data, a failed attempt counts, too."""
    yield list(comparable(facts))
    if facts.hash_errors and facts.status is not None and (facts.status.in_use or facts.status.db_size) >= SMALL:
        yield list(dict((*facts.hashes, *facts.hash_errors)))


def with_earlier(new: EtcdFacts, old: EtcdFacts) -> EtcdFacts:
    """Complete the new facts with the earlier answers that the probe did not ask for again."""
    is_asked = bool(new.hashes or new.hash_errors)
    has_fewer = not is_asked or comparable(new).keys() < comparable(old).keys()
    # Under the alarm, no data changes.
    is_frozen = bool(new.status and old.status and new.status.accused and new.status.revision == old.status.revision)
    return replace(
        new,
        fsyncs=new.fsyncs or old.fsyncs,
        hashes=old.hashes if has_fewer else new.hashes,
        hash_errors=new.hash_errors if is_asked else old.hash_errors,
        data_hash=new.data_hash or (old.data_hash if is_frozen else ""),
    )
