"""What a run remembers of the previews that the same call of `kuberevive` has shown before its prompt."""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path

from .._repair.registry import KINDS
from .._report.told import Told
from .._run import call
from .._run.store import RunStore

__all__ = ["kinds_to_prompt", "note_told", "told_before"]

_PREVIEWS = "previews"  # the note of what the previews have printed


def told_before() -> Told:
    """Return what the earlier runs of this call have printed."""
    store = _store_of_call()
    return (store.note(_PREVIEWS) if store else None) or Told()


def note_told(told: Told) -> None:
    """Keep what this run has printed, for the later runs of this call."""
    if store := _store_of_call():
        store.put_note(_PREVIEWS, told)


def kinds_to_prompt(phases: Collection[str]) -> list[str] | None:
    """Return the kinds of repair about which the command asks after this run, or None if the run is no preview."""
    called = call.current()
    return [name for name, kind in KINDS.items() if kind.phase in phases] if called and called.is_preview else None


def _store_of_call() -> RunStore | None:
    """Return the store that the runs of one call share, or None if `kuberevive` has not started this run."""
    called = call.current()
    return RunStore(Path(called.results).with_name("printed")) if called and called.results else None
