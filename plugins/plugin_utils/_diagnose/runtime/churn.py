"""Whether unrelated pods of a node keep losing their sandbox or being killed, and whether that is over. Pure.

A rollout or a Job makes new pods, a boot gives each pod one new sandbox, and an application that crashes ends by
itself. None of these is a loss.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import pairwise
from statistics import median

from ..._inspect.runtime.churn import Churn, Kill, OwnStep

__all__ = ["Loss", "Spell", "spell_of"]

_TOGETHER = 45  # seconds within which the losses of several pods are one event
_TWICE = 900  # seconds within which two losses of a pod are a pattern; otherwise it takes three
_SLACK = 60  # seconds by which a pod's new sandbox may follow its cause
_RETURN = 180  # seconds in which pods return, also if they have to wait for the API server
_PROOF = 90  # seconds without a loss that prove the repair of a known cause
# The repairs that remove a cause of churn.
_CURES = ("runtime_cgroup", "kernel_setting", "unit_limit")
# The suffixes that controllers give to the names of pods; their alphabet has no vowels.
_GENERATED = re.compile(r"(-[bcdfghjklmnpqrstvwxz2-9]{5,10}|-\d+)+$")


@dataclass(frozen=True, order=True)
class Loss:
    """A pod has lost its sandbox, or something outside of the pod has killed one of its containers."""

    at: int
    pod: str
    uid: str
    # "sandbox", "kill" or "memory"
    how: str

    @property
    def workload(self) -> str:
        """Return what related pods share. Static pods are all related: an operator moves their manifests together."""
        return _GENERATED.sub("", self.pod.partition("/")[2]) if "-" in self.uid else ""


@dataclass(frozen=True)
class Spell:
    """Churn that is not proven to be over."""

    # the oldest first
    losses: tuple[Loss, ...]
    # the usual seconds between two losses
    interval: int
    # seconds since a pod was last lost, or the cause was repaired
    quiet: int
    # the seconds of quiet that prove the end
    needed: int
    # a repair has changed the node since the last loss
    is_after_repair: bool


def spell_of(churn: Churn) -> Spell | None:
    """Return the node's churn, or None if there was none, or it has stayed away for long enough."""
    every = sorted(_losses(churn))
    own = {loss for step in churn.steps for loss in _caused_by(step, every)}
    losses = [loss for loss in every if loss not in own]
    interval = _interval_of_pods(losses) or _interval_of_events(losses)
    if not interval:
        return None
    later = [step for step in churn.steps if step.began > losses[-1].at]
    cures = [step.ended for step in later if step.kind in _CURES]
    # A loss during a repair is no sign of churn, but none of its end either.
    quiet = churn.now - max((every[-1].at, *cures))
    needed = _PROOF if cures else 2 * interval + _SLACK
    return Spell(tuple(losses), interval, max(quiet, 0), needed, bool(later)) if quiet < needed else None


def _caused_by(step: OwnStep, losses: list[Loss]) -> Iterator[Loss]:
    """Yield the losses during the step. One that ends all sandboxes also causes the next loss of each pod."""
    yield from (loss for loss in losses if step.began - _TOGETHER <= loss.at <= step.ended + _SLACK)
    if step.kind == "runtime_cgroup":
        after = (loss for loss in reversed(losses) if step.ended < loss.at <= step.ended + _RETURN)
        yield from {loss.uid: loss for loss in after}.values()


def _losses(churn: Churn) -> Iterator[Loss]:
    """Yield the lost sandboxes, and the kills that are not part of such a loss."""
    seen: set[str] = set()
    lost: dict[str, list[int]] = {}
    for box in churn.sandboxes:
        if box.attempt and (box.uid in seen or churn.since > churn.booted):
            lost.setdefault(box.uid, []).append(box.at)
            yield Loss(box.at, box.pod, box.uid, "sandbox")
        seen.add(box.uid)
    for kill in churn.kills:
        boxes, how = lost.get(kill.uid, []), "memory" if kill.reason == "OOMKilled" else "kill"
        if not _is_near(kill.ended, boxes):
            times = (at for at in _kill_times(churn, kill) if not _is_near(at, boxes))
            yield from (Loss(at, kill.pod, kill.uid, how) for at in times)


def _is_near(at: int, others: list[int]) -> bool:
    return any(abs(at - other) <= _SLACK for other in others)


def _kill_times(churn: Churn, kill: Kill) -> list[int]:
    """Return when the container was killed from outside. Its earlier ends are taken to be like its last one."""
    if not churn.since <= kill.ended <= churn.now + _SLACK or (kill.reason == "OOMKilled" and kill.is_limited):
        return []
    ends = [end for end in churn.ends if end.container == kill.container and end.uid in (kill.uid, "-")]
    last = min(ends, key=lambda end: abs(end.at - kill.ended), default=None)
    if last is not None and abs(last.at - kill.ended) <= _TOGETHER:
        return [] if last.was_asked else [end.at for end in ends if not end.was_asked]
    if kill.is_probed and kill.reason != "OOMKilled":
        return []
    # Without the runtime's log, only the start of the last run shows an earlier end.
    is_second = kill.restarts > 1 and kill.began > churn.since > churn.booted
    return [kill.began, kill.ended] if is_second else [kill.ended]


def _interval_of_pods(losses: list[Loss]) -> int:
    """Return the seconds between the losses of a pod if that repeats for unrelated pods, else 0."""
    by_pod: dict[tuple[str, str], list[int]] = {}
    for loss in losses:
        by_pod.setdefault((loss.workload, loss.uid), []).append(loss.at)
    gaps = {pod: _gaps(times, apart=5) for pod, times in by_pod.items()}
    repeated = {pod: max(own[-2:]) for pod, own in gaps.items() if len(own) > 1 or (own and own[0] <= _TWICE)}
    return int(median(repeated.values())) if len({workload for workload, __ in repeated}) > 1 else 0


def _interval_of_events(losses: list[Loss]) -> int:
    """Return the seconds between the losses if one pod after the other is hit, else 0."""
    gaps = _gaps((loss.at for loss in losses), apart=_TOGETHER)
    workloads = {loss.workload for loss in losses}
    return max(gaps[-3:]) if len(workloads) > 2 and len(gaps) > 2 else 0


def _gaps(times: Iterable[int], apart: int) -> list[int]:
    """Return the seconds between the events of these sorted times. Times that are not far `apart` are one event."""
    return [after - before for before, after in pairwise(times) if after - before > apart]
