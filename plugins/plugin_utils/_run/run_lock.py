"""The cluster lock, which lets only one run repair a cluster at a time."""

from __future__ import annotations

import getpass
import re
import time
from collections.abc import Callable, Collection, Iterable
from contextlib import suppress
from pathlib import Path

from .._inspect.host.run_lock import Holder, holder_of
from ..model import Node
from .store import RunStore, is_running, this_machine

__all__ = ["NotStored", "lock", "locked_by", "process_word", "unlock"]

_SPARE = 120  # seconds for which a lock is valid after the step that it was taken or renewed for
# Seconds after which a new step asks the nodes again: one may have rebooted, or the lock may have been broken.
_TRUSTED = 30

# Runs run_lock.sh on a control plane node. Returns the lock's other holder, or "". Raises NotStored.
Ask = Callable[[str, dict[str, str]], str]


class NotStored(Exception):
    """A node was lost after its inspection, or has no space for the lock."""


def locked_by(nodes: Iterable[Node], store: RunStore, broken: str = "") -> Holder | None:
    """Return another run that holds the lock on these nodes, or None. The run with the id `broken` is ignored."""
    holders = (node.host.locked_by for node in nodes if node.host is not None)
    return next((h for h in holders if h is not None and h.run != store.run_id and not _is_over(h, broken)), None)


def lock(
    store: RunStore, masters: Collection[str], seconds: int, ask: Ask, broken: str = "", *, is_renewal: bool = False
) -> str:
    """Take or renew the lock for at least `seconds`. Return why that failed, or "" on success.

    A majority of `masters`, the reachable ones, must store the lock, and none may hold another run's. A renewal needs
    no majority, because a step that has begun is always finished.
    """
    with store.locked("lock"):
        taken, until = store.lock()
        if until >= time.time() + seconds and (is_renewal or time.time() - taken < _TRUSTED):
            return ""
        seconds = max(seconds, round(until - time.time()) - _SPARE)  # a longer step may be running on another node
        args = {"owner": _owner(store), "seconds": str(seconds + _SPARE), "unlock": "", "over": ""}
        without: dict[str, str] = {}
        for host in masters:
            try:
                other = holder_of(ask(host, args))
                if other is not None and _is_over(other, broken):
                    other = holder_of(ask(host, {**args, "over": other.run}))
            except NotStored as why:
                without[host] = f"{host}: {why}"
                continue
            if other is not None:
                _unlock(store, [name for name in masters if name not in without], ask)
                return other.sentence
        has_majority = len(without) * 2 < len(masters)
        # Without a majority, the lock is kept only for the steps that have begun.
        if has_majority or any(store.unfinished()):
            store.put_lock(time.time() if has_majority else 0, time.time() + seconds + _SPARE)
        else:
            _unlock(store, [name for name in masters if name not in without], ask)
    if has_majority or is_renewal:
        return ""
    return (
        "the lock of the cluster could not be stored on a majority of the control plane nodes "
        f"({'; '.join(without.values())})"
    )


def unlock(store: RunStore, masters: Iterable[str], ask: Ask) -> None:
    """Release the cluster lock, unless a step of this run is still in progress."""
    with store.locked("lock"):
        if any(store.lock()) and not any(store.unfinished()):  # other nodes are repaired at the same time
            _unlock(store, masters, ask)


def _unlock(store: RunStore, masters: Iterable[str], ask: Ask) -> None:
    for host in masters:
        with suppress(NotStored):  # the lock expires by itself
            ask(host, {"unlock": "yes"})
    store.put_lock(0, 0)


def _owner(store: RunStore) -> str:
    """Describe this run for the lock: user, machine, and process id with its start time."""
    try:
        user = re.sub(r"\s", "_", getpass.getuser())
    except (KeyError, OSError):  # a container's user may have no name
        user = "unknown"
    return f"{user} {this_machine()} {process_word(store.process) if store.process else '-'}"


def process_word(process: int) -> str:
    """Name a process of this machine in a lock, so that a later run can tell whether the process has ended."""
    return f"{process}:{_started(process)}"


def _is_over(holder: Holder, broken: str) -> bool:
    """Tell whether a lock is void: the operator broke it, or its run was on this machine and has ended."""
    if holder.run == broken:
        return True
    process, __, started = holder.process.partition(":")
    if holder.machine != this_machine() or not process.isdigit():
        return False
    return not is_running(int(process)) or _started(int(process)) not in ("", started)


def _started(process: int) -> str:
    """Return a process's start time in kernel ticks, or "" if unknown. A later process may reuse the id."""
    try:
        return Path(f"/proc/{process}/stat").read_text(encoding="utf-8").rpartition(")")[2].split()[19]
    except (OSError, IndexError):
        return ""
