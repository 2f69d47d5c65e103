"""Find out whether a change made on suspicion has helped, by rerunning the checks that found the problem."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping

from .._diagnose.addons.roles import CODES, OF_FILES
from .._diagnose.functions.functions import FUNCTIONS, Proof, broken_by
from .._transport.waiting import wait
from .step_report import Part
from .work import Work

__all__ = ["has_helped", "on_trial"]

# Seconds: longer than a kubelet needs to report, and a controller to take over a lease.
_PATIENCE = 60
# Seconds: a kubelet waits up to 122 before it tries a failed mount again, and then starts the pod.
_MOUNT_BACKOFF = 150


def has_helped(work: Work, suspected: Mapping[str, str]) -> bool:
    """Return whether one of these findings of the host goes away. suspected: the cause of each, by its code.

    A restart can hide a finding for a moment, so two inspections in a row must lack it.
    """
    gone: list[set[str]] = [set()]

    def attempt() -> str:
        """Inspect again, and return "" once a suspected finding has been absent twice in a row."""
        left = {f.code for f in work.findings_now() if f.host == work.host and f.cause in ("", suspected.get(f.code))}
        gone.append(set(suspected) - left)
        return "" if gone[-1] & gone[-2] else "the findings stay"

    return not wait(_PATIENCE, attempt) or (bool(gone[-1]) and not attempt())


def on_trial(
    work: Work,
    functions: Collection[str],
    change: Callable[[], Iterable[Part]],
    take_back: Callable[[], Iterable[Part]],
    seconds: int = _PATIENCE,
) -> Iterator[Part]:
    """Make a change, and take it back unless one of these functions of the cluster fails less than before.

    A change that breaks a working function is taken back, too. If nothing failed before, that is the only test.
    """
    # Only the second look finds these causes. A trial does not repeat that look, so their absence proves nothing.
    before = [each for each in work.proofs_known() if each.finding not in (*CODES, *OF_FILES)]
    done = Part()
    for part in change():
        done = done.then(part)
        yield part
    if done.failed or not done.changed:
        return

    try:
        if "volumes" in functions:
            wait(_MOUNT_BACKOFF, lambda: _unmounted(work))
        problem = wait(seconds, lambda: _against(before, work.proofs_now(), functions))
    except Exception:  # a change that cannot be tested must not stay
        yield from take_back()
        raise
    if problem:
        yield from take_back()
        yield Part(failed=f"the change was taken back, because the cluster could not {problem} with it")


def _unmounted(work: Work) -> str:
    """Inspect again, and return the id of a finding about pods that wait for a volume, or "". A warning counts, too."""
    return next((each.id for each in work.findings_now() if "volumes" in broken_by(each)), "")


def _against(before: Collection[Proof], now: Collection[Proof], functions: Collection[str]) -> str:
    """Return what the cluster cannot do after a change, or "" if the change has helped and broken nothing.

    A test that failed must succeed, not just be left out. Without such a test, a finding must be gone.
    """

    def keys(known: Collection[Proof], state: str) -> set[tuple[str, str, str, str]]:
        return {(each.function, each.host, each.part, each.finding) for each in known if each.state == state}

    failed = {key for key in keys(before, "fails") if key[0] in functions}
    tested = {key for key in failed if not key[3]}
    cured = (tested & keys(now, "works") if tested else failed) - keys(now, "fails")
    harmed = keys(now, "fails") & (keys(before, "works") - keys(before, "fails"))
    left = {key[0] for key in harmed or (() if cured else failed)}
    return " or ".join(title for name, title in FUNCTIONS.items() if name in left)
