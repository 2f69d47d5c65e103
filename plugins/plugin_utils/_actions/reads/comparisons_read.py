"""Compare what must agree. A view that follows the API is read twice, so that a race gives no difference."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta, timezone

from ..._diagnose.common.grouping import grouped
from ..._diagnose.comparisons.occasions import FOLLOWING, due_comparisons, is_early
from ..._diagnose.inquiry import symptoms
from ..._inspect.comparisons.views import Comparison, Difference, Subject, Views, differences, lasting
from ..._transport.waiting import scaled
from ..comparisons.sampling import Sampler
from .read import ClusterRead, Known, Reader

__all__: list[str] = []

# Seconds between the two readings. A lease is renewed in that time, and kube-proxy may only write every ten seconds.
_PAUSE = 12

_Key = tuple[Subject, str]
_Item = tuple[Subject, str, datetime | None]


def _due(known: Known) -> Iterator[_Item]:
    """Yield each subject with its host, and with the time of the inspection that calls for the comparison."""
    cluster = known.observed
    if known.scope.purpose in ("trial", "wait") or cluster.asks_next_boot:
        return
    findings = known.diagnosis.findings
    for subject, host in due_comparisons(cluster, findings, symptoms(findings, known.cluster)):
        if not known.cluster.predicted or (subject, host) in cluster.comparisons:  # --check inspects again, too
            yield subject, host, cluster.node(host).seen_at


def _read(work: Reader, known: Known, items: Sequence[_Item]) -> dict[_Key, Comparison]:
    cluster, began = known.observed, datetime.now(timezone.utc)
    sampler, earlier = Sampler(work, known.store, cluster), cluster.comparisons
    views = sampler.sample(grouped((subject, host) for subject, host, __ in items))
    found = {key: _differences(reading) for key, reading in views.items()}
    doubted = [
        key for key in found if key[0] in FOLLOWING and found[key] and not _has_lasted(found[key], earlier.get(key))
    ]
    if doubted:
        time.sleep(scaled(_PAUSE))
        for key, reading in sampler.sample(grouped(doubted)).items():
            views[key], found[key] = reading, lasting(found[key], _differences(reading))
    made = {}
    for key, reading in views.items():
        early = is_early(cluster, *key, reading.age)
        made[key] = Comparison(
            at=began,
            differences=found[key],
            compared=len({*reading.own, *reading.other}),
            notes={odd.thing: note for odd in found[key] if (note := reading.notes.get(odd.thing))},
            age=reading.age,
            unread=reading.unread,
            is_early=early,
            has_differed=(bool(found[key]) and not early) or (key in earlier and earlier[key].has_differed),
        )
    return {**earlier, **made}


def _differences(views: Views) -> tuple[Difference, ...]:
    return () if views.unread else differences(views.own, views.other, views.optional)


def _has_lasted(found: tuple[Difference, ...], earlier: Comparison | None) -> bool:
    """Tell whether an earlier comparison of this run can stand for the first reading."""
    if earlier is None or datetime.now(timezone.utc) - earlier.at < timedelta(seconds=scaled(_PAUSE)):
        return False
    return lasting(earlier.differences, found) == found


ClusterRead("comparisons", 93, "the views that must agree", _due, _read).register()
