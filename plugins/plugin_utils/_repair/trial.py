"""Find out whether a change made on suspicion has helped, by rerunning the checks that found the problem."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping

from .._diagnose.functions.functions import FUNCTIONS
from .._transport.waiting import wait
from .step_report import Part
from .work import Work

__all__ = ["has_helped", "on_trial"]

# Seconds: longer than a kubelet needs to report, and a controller to take over a lease.
_PATIENCE = 60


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

    The change stays if none of the functions is known to fail before or after it.
    """
    before = work.proofs_known()
    failed = {(p.function, p.host) for p in before if p.state == "fails" and p.function in functions}
    worked = {(p.function, p.host) for p in before if p.state == "works"} - failed
    done = Part()
    for part in change():
        done = done.then(part)
        yield part
    if done.failed or not done.changed:
        return

    def attempt() -> str:
        """Test the functions again. Return what the cluster cannot do, or "" if the change has helped."""
        failing = {(p.function, p.host) for p in work.proofs_now(functions) if p.state == "fails"}
        left = failing & worked or (failed if failed <= failing else set())
        return " or ".join(FUNCTIONS[each] for each in FUNCTIONS if each in {function for function, __ in left})

    if problem := wait(seconds, attempt):
        yield from take_back()
        yield Part(failed=f"the change was taken back, because the cluster could not {problem} with it")
