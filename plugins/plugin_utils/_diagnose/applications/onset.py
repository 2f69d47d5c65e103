"""Since when a pod has not worked, by the starts of its containers that its node has kept. Pure.

The API cannot tell: a container without a readiness probe is ready for a moment at each start of a crash loop.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ..._inspect.applications.applications import Boot, Container, NodeRuns, Pod
from .outages import boots_of

__all__ = ["LONGEST_BACK_OFF", "SAME_MOMENT", "Onset", "back_off", "failures_in_a_row", "has_started", "onset"]

LONGEST_BACK_OFF = 300  # seconds
SAME_MOMENT = 10  # seconds by which two records of the same moment may differ
_SLACK = 30  # seconds that a start may take
_SKEW = 60  # seconds by which a clock may be off without misleading
_SHUTDOWN = 600  # seconds for which a node may run after its kubelet has ended the pods
_LOOP = 3  # starts in quick succession that make a crash loop
_LONG_LOOP = 7  # the same, if the time of its end is unknown: many pods fail a few times before they work
_RESUMED = 300  # seconds around the start of a kubelet in which its containers start again


@dataclass(frozen=True)
class Onset:
    """When a pod's failure began."""

    since: int
    # The boot until which the pod ran, if it has not worked since.
    ran_until: Boot | None = None


def has_started(pod: Pod) -> bool:
    """Tell whether a container of the pod has ever run."""
    return any(container.running_since or container.ending or container.restarts for container in pod.containers)


def back_off(failures: int) -> int:
    """Return the seconds for which the kubelet waits after this many failures in a row, at most."""
    return min(LONGEST_BACK_OFF, 10 << min(max(failures - 1, 0), 5))


def onset(pod: Pod, runs: NodeRuns | None, now: int, resumed: int = 0) -> Onset:
    """Return when the pod's failure began. Without the records of its node, it may be older.

    resumed: when the kubelet of that node started.
    """
    since = pod.unready_since or pod.deleted or (now if has_started(pod) else pod.created)
    if runs is None:
        return Onset(since)
    starts = {container: runs.starts.get(f"{pod.uid}/{container.name}", ()) for container in pod.containers}
    failing = (failures_in_a_row(c, times, runs.boots, now, resumed) for c, times in starts.items() if not c.is_ready)
    since = min((since, *(times[0] for times in failing if times)))
    for boot in boots_of(runs):
        before = [time for times in starts.values() for time in times if time < boot.began]
        firsts = [next((time for time in times if time >= boot.began), now) for times in starts.values()]
        was_shut_down = "shutdown" in pod.message.lower()
        earliest = max(boot.after - (_SHUTDOWN if was_shut_down else SAME_MOMENT), max(before, default=0) + 1)
        if before and earliest <= since <= max(firsts) + SAME_MOMENT:
            return Onset(min(since, boot.began), boot)
    if runs.boots and _is_by_wrong_clock(since, pod, runs, now):
        return Onset(runs.boots[-1].began)
    return Onset(since)


def _is_by_wrong_clock(time: int, pod: Pod, runs: NodeRuns, now: int) -> bool:
    """Tell whether a time before the last boot may have been written after it, by a clock that was behind."""
    booted = runs.boots[-1].began
    if time >= booted:
        return False
    if time < pod.created - _SKEW:
        return True
    was_behind = 0 < runs.clock_at_boot < booted - _SKEW
    return was_behind and runs.clock_at_boot <= time <= runs.clock_at_boot + now - booted


def failures_in_a_row(
    container: Container, starts: Sequence[int], boots: Sequence[Boot], now: int, resumed: int = 0
) -> Sequence[int]:
    """Return the last starts of the container, as far back as each was soon followed by the next."""
    ending = container.ending
    has_crashed = ending is not None and ending.began and not any(ending.began < boot.began for boot in boots)
    run = min(LONGEST_BACK_OFF, max(0, ending.ended - ending.began)) if ending and has_crashed else 0
    series = (*starts, now)

    def is_quick(index: int) -> bool:
        """Tell whether the run from this start was as short as a crash. A run that a boot has ended may not be."""
        boot = _boot_between(series[index], series[index + 1], boots)
        booted = max((known.began for known in boots if known.began <= series[index]), default=0)
        failures = 1 + sum(time >= booted for time in starts[max(0, index - 6) : index])
        end = boot.after if boot else series[index + 1]
        if end - series[index] > back_off(failures) + 2 * run + _SLACK:
            # No container is started while the kubelet is stopped. A run may have restarted the kubelet once more.
            was_stopped = boot is None and series[index] < resumed - _RESUMED < end < resumed + _RESUMED
            return was_stopped and failures >= _LONG_LOOP and all(map(is_quick, range(index - _LONG_LOOP + 1, index)))
        earlier = range(index - _LOOP + 1, index)
        return boot is None or (failures >= _LOOP and all(map(is_quick, earlier)))

    first = len(starts)
    while first and is_quick(first - 1):
        first -= 1
    return starts[first:]


def _boot_between(earlier: int, later: int, boots: Sequence[Boot]) -> Boot | None:
    return next((boot for boot in boots if earlier < boot.began <= later), None)
