"""Measure whether a cluster that does not work yet advances."""

from __future__ import annotations

import os
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta, timezone

from ..._diagnose.starting import crashing_pods
from ..._inspect.host.motion import Motion
from ..._run import recovery_wait
from ..._run.proving import LAST_PHASE
from ..._run.store import RunStore
from ..._transport.waiting import scaled
from ...model import Cluster, Diagnosis
from ..inspection import in_parallel
from .read import ClusterRead, Known, Reader
from .sections import ask_script

__all__ = ["FRESH", "has_waited", "note_returns", "note_wait"]

FRESH = timedelta(seconds=5)  # for which a measurement is used again
_LIMIT = 30  # seconds
# Seconds of waiting without a sign after which the run stops. Clients try again within a minute of a start or a repair,
# and the inspection before a wait takes a part of that.
_PATIENCE, _AFTER_REPAIR = 45, 90


def note_wait(store: RunStore) -> None:
    """Remember that the run waits, unless it has already done so since its last step."""
    if _waits_since(store) is None:
        store.put_note("waits-since", datetime.now(timezone.utc))


def has_waited(store: RunStore) -> bool:
    """Tell whether half of the run's patience is used up, so that it has to measure whether anything advances."""
    since = _waits_since(store)
    return since is not None and datetime.now(timezone.utc) - since > _patience(store) / 2


def _waits_since(store: RunStore) -> datetime | None:
    since: datetime | None = store.note("waits-since")
    return since if since is not None and since >= (_repaired_at(store) or since) else None


def _repaired_at(store: RunStore) -> datetime | None:
    return max((step.ended for step in store.steps() if step.ended and step.state in ("done", "failed")), default=None)


def _patience(store: RunStore) -> timedelta:
    return timedelta(seconds=scaled(_AFTER_REPAIR if _repaired_at(store) else _PATIENCE))


def note_returns(store: RunStore, diagnosis: Diagnosis, cluster: Cluster) -> bool:
    """Remember what is down. Tell whether something has come back for the first time: a crash loop is no progress."""
    before, back = store.note("down") or (set(), set())
    down = recovery_wait.what_is_down(diagnosis, cluster)
    store.put_note("down", (down, back | (before - down)))
    return bool(before - down - back)


def _due(known: Known) -> list[str]:
    """Return the hosts to watch, if progress decides what follows: the advice to wait, or a wait without repairs."""
    scope, cluster = known.scope, known.cluster
    is_last = scope.purpose == "nothing" and not set(scope.phases) - {LAST_PHASE}
    is_late = has_waited(known.store) and bool(known.diagnosis.critical or known.diagnosis.unproven)
    is_late = is_late or (scope.purpose == "wait" and has_waited(known.store))
    may_wait = scope.purpose == "wait" or (is_last and (is_late or not recovery_wait.has_repaired(cluster)))
    if cluster.predicted or not (scope.is_verdict or may_wait):
        return []
    fresh = {host for host, motion in cluster.motions.items() if cluster.now - motion.measured_at <= FRESH}
    return [host for host in recovery_wait.to_watch(known.diagnosis, cluster, has_waited=is_late) if host not in fresh]


def _read(work: Reader, known: Known, hosts: Sequence[str]) -> dict[str, Motion]:
    store, motions, parent = known.store, dict(known.cluster.motions), os.getpid()
    programs = recovery_wait.to_watch(known.diagnosis, known.cluster, has_waited=True)

    def watch(host: str) -> None:
        if os.getpid() != parent:
            work.after_fork()
        args = {"programs": programs.get(host, []), "crashing": crashing_pods(known.cluster.node(host))}
        answer = ask_script(work, host, "motion.sh", args, _LIMIT)
        store.put_note(f"motion-{host}", None if answer.unfinished else answer.values.get("sign", ""))

    in_parallel(hosts, watch)
    now = datetime.now(timezone.utc)
    has_returned = note_returns(store, known.diagnosis, known.cluster)
    recovered = "a component or a node has come back" if has_returned else ""
    for host in hosts:
        if (sign := store.note(f"motion-{host}")) is None:  # unmeasured is not still
            motions.pop(host, None)
        elif sign := sign or recovered:
            motions[host] = Motion(now, sign, now)
        else:
            earlier = motions.get(host, Motion(now))
            motions[host] = Motion(now, earlier.sign, earlier.sign_at)
    since = _waits_since(store)
    signs = (motion.sign_at for motion in motions.values() if motion.sign_at)
    is_overdue = since is not None and now - max((since, *signs)) > _patience(store)
    attempts, repaired_at = len(known.cluster.attempts), _repaired_at(store)
    return {
        host: replace(motion, is_overdue=is_overdue, attempts=attempts, repaired_at=repaired_at)
        for host, motion in motions.items()
    }


ClusterRead("motions", 100, "the progress of what is starting", _due, _read).register()
