"""One run repairs a cluster at a time: whose lock counts, and how long this run's own one is valid."""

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

__all__ = ["NotStored", "lock", "locked_by", "unlock"]

_SPARE = 120  # seconds for which a lock is valid after the step that it was taken or renewed for
_TRUSTED = 30  # seconds after which a new step asks the nodes again: one may have rebooted, or somebody broken the lock

# Runs run_lock.sh on a control plane node, with these arguments. Returns who has the lock instead, or nothing. Raises NotStored.
Ask = Callable[[str, dict[str, str]], str]


class NotStored(Exception):
    """A node was lost after its inspection, or has no space for the lock."""


def locked_by(nodes: Iterable[Node], store: RunStore, broken: str = "") -> Holder | None:
    """Another run that is repairing the cluster, as its nodes report. broken: id of a run whose lock does not count."""
    holders = (node.host.locked_by for node in nodes if node.host is not None)
    return next((h for h in holders if h is not None and h.run != store.run_id and not _is_over(h, broken)), None)


def lock(
    store: RunStore, masters: Collection[str], seconds: int, ask: Ask, broken: str = "", *, is_renewal: bool = False
) -> str:
    """Take or renew the lock for at least that many seconds. Returns why this run cannot have it; empty: it has.

    masters: those that can be reached; a majority of them must store it, and none may have that of another run.
    is_renewal: within a step, which is finished in any case.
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
        if has_majority or any(store.unfinished()):  # without one, it is only kept for the steps that have begun
            store.put_lock(time.time() if has_majority else 0, time.time() + seconds + _SPARE)
        else:
            _unlock(store, [name for name in masters if name not in without], ask)
    if has_majority or is_renewal:
        return ""
    return f"the lock of the cluster could not be stored on a majority of the control plane nodes ({'; '.join(without.values())})"


def unlock(store: RunStore, masters: Iterable[str], ask: Ask) -> None:
    """Let other runs repair the cluster."""
    with store.locked("lock"):
        if any(store.lock()) and not any(store.unfinished()):  # other nodes are repaired at the same time
            _unlock(store, masters, ask)


def _unlock(store: RunStore, masters: Iterable[str], ask: Ask) -> None:
    for host in masters:
        with suppress(NotStored):  # it expires
            ask(host, {"unlock": "yes"})
    store.put_lock(0, 0)


def _owner(store: RunStore) -> str:
    try:
        user = re.sub(r"\s", "_", getpass.getuser())
    except (KeyError, OSError):  # a container's user may have no name
        user = "unknown"
    process = store.process
    return f"{user} {this_machine()} {f'{process}:{_started(process)}' if process else '-'}"


def _is_over(holder: Holder, broken: str) -> bool:
    """Its lock does not count: the operator says so, or it ran on this machine and was killed."""
    if holder.run == broken:
        return True
    process, __, started = holder.process.partition(":")
    if holder.machine != this_machine() or not process.isdigit():
        return False
    return not is_running(int(process)) or _started(int(process)) not in ("", started)


def _started(process: int) -> str:
    """When it began, as the kernel counts: a later process may have the same id. Empty: unknown."""
    try:
        return Path(f"/proc/{process}/stat").read_text(encoding="utf-8").rpartition(")")[2].split()[19]
    except (OSError, IndexError):
        return ""
