"""Measure whether a cluster that does not work yet advances, and leave that in the run store."""

from __future__ import annotations

import os
from datetime import datetime, timedelta, timezone

from ansible.errors import AnsibleError

from .._inspect.host.motion import Motion
from .._repair.work import Work
from .._run import settling
from .._run.judgement import judged
from .._run.store import RunStore
from ..model import Cluster, Judgement
from .look import in_parallel

__all__ = ["has_changed", "has_stalled", "measure_motion", "note_stillness", "was_still"]

_FRESH = timedelta(seconds=5)  # for which a measurement, or a look of has_stalled, is used again
_LIMIT = 30  # seconds


def measure_motion(work: Work, store: RunStore, judgement: Judgement, cluster: Cluster) -> bool:
    """Watch the nodes on which only a measurement can show progress. Return whether there is anything new to judge."""
    known: dict[str, Motion] = dict(cluster.motions)
    programs = settling.to_watch(judgement, cluster)
    due = [host for host in programs if host not in known or cluster.now - known[host].measured_at > _FRESH]
    parent = os.getpid()

    def watch(host: str) -> None:
        if os.getpid() != parent:
            work.after_fork()
        try:
            answer = work.pipe("motion.sh", {"programs": programs[host]}, _LIMIT, host)
            store.put_note(f"motion-{host}", answer.values.get("sign", "") if answer.done else None)
        except AnsibleError:
            store.put_note(f"motion-{host}", None)

    in_parallel(due, watch)
    now, recovered = datetime.now(timezone.utc), _has_fewer_down(store, judgement)
    for host in due:
        if (sign := store.note(f"motion-{host}")) is None:  # unmeasured is not still
            known.pop(host, None)
        elif sign := sign or recovered:
            known[host] = Motion(now, sign, now)
        else:
            earlier = known.get(host, Motion(now))
            known[host] = Motion(now, earlier.sign, earlier.sign_at)
    store.put_note("motions", known)
    return bool(due)


def _has_fewer_down(store: RunStore, judgement: Judgement) -> str:
    """Return a sign of progress if fewer components and nodes are down than ever before in this run, else ""."""
    least, down = store.note("least-down"), settling.count_down(judgement)
    store.put_note("least-down", down if least is None else min(least, down))
    return "a component or a node has come back" if least is not None and down < least else ""


def has_changed(store: RunStore) -> bool:
    """Tell whether a step of this run may have changed something."""
    return any(step.state in ("done", "failed") for step in store.steps())


def note_stillness(store: RunStore, judgement: Judgement, cluster: Cluster) -> bool:
    """Remember and return whether nothing was repaired and nothing is on its way."""
    store.put_note("still", is_still := settling.is_still(judgement, cluster))
    return is_still


def was_still(store: RunStore) -> bool:
    """Tell whether the cluster was still at the last look, and no step has run since."""
    return bool(store.note("still")) and not has_changed(store)


def has_stalled(work: Work, store: RunStore) -> bool:
    """Inspect and measure again, and tell whether nothing is on its way. Hosts that wait at once share one look."""
    with store.locked("stalled"):
        at, is_stalled = store.note("stalled") or (None, False)
        if at is None or datetime.now(timezone.utc) - at > _FRESH:
            cluster = work.cluster_known()
            awaited = {each.host for each in judged(cluster).findings if each.settling}
            work.look_again(node.name for node in cluster.hosts if node.reachable and node.name in awaited)
            cluster = work.cluster_known()
            judgement = judged(cluster)
            if measure_motion(work, store, judgement, cluster):
                cluster = work.cluster_known()
            is_stalled = note_stillness(store, judgement, cluster)
            store.put_note("stalled", (datetime.now(timezone.utc), is_stalled))
        return bool(is_stalled)
