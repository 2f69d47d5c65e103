"""Tell whether a cluster that does not work yet is worth waiting for."""

from __future__ import annotations

from datetime import datetime, timezone

from .._diagnose import starting
from .._run import recovery_wait
from .._run.diagnosis import diagnosed
from .._run.store import RunStore
from ..model import Cluster, Diagnosis
from .reads.motion_read import FRESH, note_returns
from .step_base import StepBase

__all__ = ["canary_seconds", "has_changed", "has_stalled", "note_stillness", "was_still"]

_IN_VAIN, _UNREPAIRED = 15, 60  # the most seconds for a canary pod after a wait in vain, and in a run without repairs


def has_changed(store: RunStore) -> bool:
    """Tell whether a step of this run may have changed something."""
    return _count_changes(store) > 0


def note_stillness(store: RunStore, diagnosis: Diagnosis, cluster: Cluster) -> bool:
    """Remember and return whether nothing is on its way."""
    if not cluster.predicted:
        note_returns(store, diagnosis, cluster)
    is_still = recovery_wait.is_still(diagnosis, cluster)
    store.put_note("still", _count_changes(store) if is_still else None)
    return is_still


def was_still(store: RunStore) -> bool:
    """Tell whether the cluster was still at the last inspection, and no step has run since."""
    return bool(store.note("still") == _count_changes(store))


def _count_changes(store: RunStore) -> int:
    return sum(step.state in ("done", "failed") for step in store.steps())


def canary_seconds(cluster: Cluster, seconds: int) -> int:
    """Return how many of these seconds a canary pod is worth waiting for."""
    if starting.has_stalled(cluster):
        return min(seconds, _IN_VAIN)
    is_moving = recovery_wait.has_repaired(cluster) or any(motion.sign for motion in cluster.motions.values())
    return seconds if is_moving or starting.awaits_attempt(cluster) else min(seconds, _UNREPAIRED)


def has_stalled(work: StepBase, store: RunStore) -> bool:
    """Inspect and measure again, and tell whether nothing is on its way. Hosts that wait at once share the work."""
    with store.locked("stalled"):
        at, is_stalled = store.note("stalled") or (None, False)
        if at is None or datetime.now(timezone.utc) - at > FRESH:
            cluster = work.cluster_known()
            awaited = {finding.host for finding in diagnosed(cluster).findings if finding.settling}
            work.inspect_again(node.name for node in cluster.hosts if node.reachable and node.name in awaited)
            is_stalled = note_stillness(store, *work.evaluate("wait"))
            store.put_note("stalled", (datetime.now(timezone.utc), is_stalled))
        return bool(is_stalled)
