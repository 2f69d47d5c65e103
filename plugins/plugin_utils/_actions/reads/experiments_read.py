"""Narrow a failure down: try each part of its path alone, and split each part that fails again."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta, timezone

from ansible.errors import AnsibleError

from ..._diagnose.experiments.narrowing import PROVEN
from ..._diagnose.experiments.openings import openings
from ..._diagnose.inquiry import symptoms
from ..._inspect.experiments.experiments import Attempt, Experiment, Kind, Split
from ..._repair.registry import Refuse
from ..._repair.work import StepRefused
from ..._run.diagnosis import findings_of
from ..._run.proving import LAST_PHASE
from ..._transport.waiting import scaled
from ..experiments import list_parts, pod_parts, request_parts
from ..experiments.bench import Bench, Untried
from .read import ClusterRead, Known, Reader

__all__ = ["narrow_down"]

_PARTS: dict[Kind, Callable[[Bench, Split], Iterator[Attempt]]] = {
    "servers": request_parts.servers,
    "admission": request_parts.admission,
    "members": request_parts.members,
    "kinds": list_parts.kinds,
    "ranges": list_parts.ranges,
    "copies": list_parts.copies,
    "endpoints": pod_parts.endpoints,
    "stages": pod_parts.stages,
}
_MOST = 24  # experiments at a time
_SECONDS = 45  # after which no further request begins
_FRESH = timedelta(seconds=20)  # for which the results outlast an inspection
_PHASES = {"apiserver", "rbac", LAST_PHASE}  # whose repairs rely on an experiment
_ENDED = "experiments"  # the note of when the last ones ended


def _due(known: Known) -> Iterator[tuple[Split, ...]]:
    """Yield the experiments to begin with, if the results are missing or old. None at all drops the results."""
    scope, cluster = known.scope, known.cluster
    if cluster.predicted or cluster.asks_next_boot:
        return
    ended = known.store.note(_ENDED) if cluster.experiments else None
    steps = [step for step in known.store.steps(since=ended) if step.state in ("done", "failed")] if ended else []
    is_needed = scope.purpose not in ("trial", "wait") and (not scope.phases or not _PHASES.isdisjoint(scope.phases))
    if not is_needed or not scope.asks_pods:
        if any(not PROVEN.isdisjoint(step.codes) for step in steps):
            yield ()
        return
    is_old = bool(steps or (ended and any(n.seen_at and n.seen_at > ended + _FRESH for n in cluster.masters)))
    # What the results explain would otherwise no longer look like a symptom.
    findings = findings_of(replace(cluster, experiments=()))[0] if cluster.experiments else known.diagnosis.findings
    wanted = openings(symptoms(findings, cluster), findings, cluster)
    made = {experiment.split for experiment in cluster.experiments}
    if is_old or not made.issuperset(wanted):
        yield wanted


def _read(work: Reader, known: Known, due: Sequence[tuple[Split, ...]]) -> tuple[Experiment, ...]:
    found = narrow_down(Bench(work, known.cluster, time.monotonic() + scaled(_SECONDS)), due[0])
    known.store.put_note(_ENDED, datetime.now(timezone.utc))
    return found


def narrow_down(bench: Bench, first: Sequence[Split]) -> tuple[Experiment, ...]:
    """Make these experiments. A failing part is split next, so that the first failure is followed to its end."""
    made: dict[Split, Experiment] = {}
    waiting = list(first)
    while waiting:
        if (split := waiting.pop(0)) in made:
            continue
        if len(made) >= _MOST or not bench.seconds_left:
            made[split] = Experiment(split, untried=f"experiments end after {_MOST} or {scaled(_SECONDS)} s")
            continue
        made[split] = _made(bench, split)
        waiting[:0] = [further for attempt in made[split].failing for further in attempt.further]
    return tuple(made.values())


def _made(bench: Bench, split: Split) -> Experiment:
    attempts: list[Attempt] = []
    try:
        attempts.extend(_PARTS[split.kind](bench, split))
    except (Untried, AnsibleError, StepRefused, Refuse) as error:
        return Experiment(split, tuple(attempts), str(error))
    except (ValueError, LookupError) as error:  # costs this experiment, not the diagnosis
        return Experiment(split, tuple(attempts), f"an answer was not understood: {type(error).__name__}: {error}")
    return Experiment(split, tuple(attempts))


# After the connections, whose findings explain many symptoms, and before the consents and the logs.
ClusterRead("experiments", 105, "the parts of the failing paths", _due, _read).register()
