"""The directory in which a backup works on a node. The node removes it, and ends the test restore, when we are gone."""

from __future__ import annotations

import multiprocessing
import time
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from multiprocessing.connection import Connection

from ansible.errors import AnsibleError

from ..._backup.errors import BackupError
from ..._repair.transfer.archived import WORK, place_for
from ..._repair.work import Work
from ..._transport.waiting import scaled

__all__ = ["kept_place"]

_BEAT = 0.5  # seconds between two signs of life
_SILENCE = 60  # seconds without one, after which the node takes the controller for lost
_PATIENCE = 3600  # seconds to wait for another backup


@contextmanager
def kept_place(work: Work, hosts: Iterable[str]) -> Iterator[str]:
    """Create the directory on each of these hosts, after other backups have left them, and yield its path."""
    place = place_for(work, "backup")
    with ExitStack() as stack:
        for host in sorted(set(hosts)):  # in one order, so that two backups cannot wait for each other
            stack.enter_context(_kept(work, host, place))
        yield place


@contextmanager
def _kept(work: Work, host: str, place: str) -> Iterator[None]:
    """Hold a connection to the host during the block, in a process of its own."""
    if not work.streams(host):
        raise BackupError(f"the connection to {host} cannot stream a backup: use ssh or paramiko")
    context = multiprocessing.get_context("fork")
    ours, theirs = context.Pipe()
    keeper = context.Process(target=_keep, args=(work, host, place, theirs, ours))
    keeper.start()
    theirs.close()
    try:
        _await(work, host, place, ours)
        yield
    finally:
        with ours, suppress(OSError):
            ours.send("end")
        keeper.join()


def _await(work: Work, host: str, place: str, keeper: Connection) -> None:
    """Wait until the node has created the place. Raise BackupError if it refuses, or stays busy."""
    until, is_told = time.monotonic() + scaled(_PATIENCE), False
    while not work.pipe(WORK, {"do": "ready", "place": place}, 30, at=host).values.get("ready"):
        if keeper.poll():
            with suppress(EOFError):
                raise BackupError(f"{host}: {keeper.recv()}")
            raise BackupError(f"the connection to {host} was lost: run again")
        if time.monotonic() > until:
            raise BackupError(f"another backup still runs on {host}: run again when it has ended")
        if not is_told:
            work.say("", f"Waiting, because {host} is busy, as with another backup.")
            is_told = True


def _keep(work: Work, host: str, place: str, parent: Connection, other_end: Connection) -> None:
    """Send signs of life to the node until the parent process says "end" or dies. Tell the parent of an early end."""

    def beats() -> Iterator[bytes]:
        while not parent.poll(_BEAT):
            yield b"\n"

    other_end.close()
    work.after_fork()
    with suppress(OSError, KeyboardInterrupt):
        try:
            parent.send(work.pipe(WORK, {"do": "keep", "place": place}, _SILENCE, at=host, feed=beats()).why)
        except AnsibleError as error:
            parent.send(str(error))
        finally:
            work.leave()
