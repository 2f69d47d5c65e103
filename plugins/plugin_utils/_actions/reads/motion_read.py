"""Measure whether a cluster that does not work yet advances."""

from __future__ import annotations

import os
from collections.abc import Sequence
from datetime import datetime, timedelta, timezone

from ansible.errors import AnsibleError

from ..._inspect.host.motion import Motion
from ..._run import settling
from ..._run.proving import LAST_PHASE
from ..._run.store import RunStore
from ...model import Judgement
from ..look import in_parallel
from .read import ClusterRead, Known, Reader

__all__ = ["FRESH", "note_fewest_down"]

FRESH = timedelta(seconds=5)  # for which a measurement is used again
_LIMIT = 30  # seconds


def note_fewest_down(store: RunStore, judgement: Judgement) -> bool:
    """Remember how many components and nodes are down. Tell whether they are fewer than ever before in this run."""
    least, down = store.note("least-down"), settling.count_down(judgement)
    store.put_note("least-down", down if least is None else min(least, down))
    return least is not None and down < least


def _due(known: Known) -> list[str]:
    """Return the hosts to watch, if progress decides what follows: the advice to wait, or a wait without repairs."""
    scope, cluster = known.scope, known.cluster
    is_last = scope.purpose == "nothing" and not set(scope.phases) - {LAST_PHASE}
    may_wait = scope.purpose == "wait" or (is_last and not settling.has_repaired(cluster))
    if cluster.predicted or not (scope.is_verdict or may_wait):
        return []
    fresh = {host for host, motion in cluster.motions.items() if cluster.now - motion.measured_at <= FRESH}
    return [host for host in settling.to_watch(known.judgement, cluster) if host not in fresh]


def _read(work: Reader, known: Known, hosts: Sequence[str]) -> dict[str, Motion]:
    store, motions, parent = known.store, dict(known.cluster.motions), os.getpid()
    programs = settling.to_watch(known.judgement, known.cluster)

    def watch(host: str) -> None:
        if os.getpid() != parent:
            work.after_fork()
        try:
            answer = work.pipe("motion.sh", {"programs": programs[host]}, _LIMIT, host)
            store.put_note(f"motion-{host}", answer.values.get("sign", "") if answer.done else None)
        except AnsibleError:
            store.put_note(f"motion-{host}", None)

    in_parallel(hosts, watch)
    now = datetime.now(timezone.utc)
    recovered = "a component or a node has come back" if note_fewest_down(store, known.judgement) else ""
    for host in hosts:
        if (sign := store.note(f"motion-{host}")) is None:  # unmeasured is not still
            motions.pop(host, None)
        elif sign := sign or recovered:
            motions[host] = Motion(now, sign, now)
        else:
            earlier = motions.get(host, Motion(now))
            motions[host] = Motion(now, earlier.sign, earlier.sign_at)
    return motions


ClusterRead("motions", 100, "the progress of what is starting", _due, _read).register()
