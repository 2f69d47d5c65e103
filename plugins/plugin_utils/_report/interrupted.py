"""Leftovers of runs that were killed on this machine, reported once by the next run.

Ansible removes its temporary directory when it ends, also after Ctrl-C. If it is still there and its process is not,
the run was killed: the terminal was closed, or the machine went down.
"""

from __future__ import annotations

import platform
import shutil
from collections.abc import Collection, Iterator
from contextlib import suppress
from pathlib import Path

from ansible import constants

from .._run.store import RunStore, is_running, this_machine
from .progress import event
from .terminal import Line

__all__ = ["ADDRESSES", "left_behind", "remove_notes"]

ADDRESSES = "addresses"  # the note with the addresses of a run's hosts


def left_behind(addresses: Collection[str] = ()) -> list[Line]:
    """Return lines that describe earlier runs that were killed, and delete those runs' notes.

    addresses: those of this run's hosts. The repairs of another cluster are left for the next run on that cluster.
    """
    lines: list[Line] = []
    own = Path(constants.DEFAULT_LOCAL_TMP)
    for directory in sorted(own.parent.glob("ansible-local-*/kuberevive")):
        with suppress(OSError):
            if directory.parent != own and _was_killed(directory) and not _has_repaired_others(directory, addresses):
                (directory / "machine").unlink()  # of several runs that start together, only one gets past this
                lines += _recap(RunStore(directory))
                shutil.rmtree(directory.parent)
    return lines


def remove_notes(process: int) -> None:
    """Delete the notes of a run that has just been interrupted. If it has made repairs, the next run reports these."""
    for directory in Path(constants.DEFAULT_LOCAL_TMP).parent.glob(f"ansible-local-{process}{'?' * 8}"):
        with suppress(OSError):
            if not any(_recap(RunStore(directory / "kuberevive"))):
                shutil.rmtree(directory)


def _was_killed(directory: Path) -> bool:
    """Return whether the run in the directory was started on this machine, and its process is gone."""
    try:
        machine = (directory / "machine").read_text(encoding="utf-8")
    except OSError:
        return False  # the run is another user's
    process = RunStore(directory).process
    if machine.partition("/")[0] != platform.node() or not process:
        return False
    return machine != this_machine() or not is_running(process)


def _has_repaired_others(directory: Path, addresses: Collection[str]) -> bool:
    store = RunStore(directory)
    theirs = store.note(ADDRESSES)
    return bool(theirs and addresses) and set(theirs).isdisjoint(addresses) and any(_recap(store))


def _recap(store: RunStore) -> Iterator[Line]:
    """Yield lines on what a killed run did; none if it was killed before its first repair."""
    done, unfinished = [s for s in store.steps() if s.state != "would"], list(store.unfinished())
    if not done and not unfinished:
        return
    yield from event("", "", f"An earlier run ({store.run_id}) was killed. What it did:", tone="warning")
    for report in done:
        yield from event("", f"  {report.host}", f"{report.state}: {report.title}")
    for step in unfinished:
        yield from event("", f"  {step.host}", f"interrupted: {step.title}", tone="warning")
    yield from event(
        "",
        "",
        f"Saved files are in /var/lib/kuberevive/{store.run_id} on these nodes. Every node is inspected again now.",
    )
