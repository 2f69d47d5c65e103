"""Kills a repair midway, as if the controller lost power. The next run must continue from the cluster's state."""

from __future__ import annotations

import os
import random
import secrets
import signal
import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from scenarios.client import keep, served
from scenarios.nodes import succeeds
from scenarios.runs import LIMIT, command, environment
from scenarios.story import ROOT, Story

__all__ = ["EndedBefore", "Missed", "cut_off", "interrupt", "kill_at_random"]

_MARK = "KUBEREVIVE_INTERRUPTED"
_PAUSE = 0.2  # seconds between two questions whether it is time
_DYING = 30  # seconds a killed process may take to be gone
_MOMENTS = (3.0, 60.0)  # seconds after its begin, between which a renewal is killed at random
_HARM = 30  # seconds after which nothing of a kill may be seen any more
_HEALTHY = """cd /etc/kubernetes/pki/etcd
[ "$(kubectl --kubeconfig /etc/kubernetes/admin.conf --server "https://$(hostname -i | \
cut -d' ' -f1):6443" get --raw /readyz)" = ok ] &&
curl -sf -m 5 --cacert ca.crt --cert server.crt --key server.key -d '{"key":"AA=="}' \
https://127.0.0.1:2379/v3/kv/range"""


class Missed(Exception):
    """The run could not be killed at its moment; the sentence says why."""


class EndedBefore(Missed):
    """The run came to its own end first."""


def interrupt(story: Story, number: int, at: str, when: str) -> None:
    """Run the story's playbook, and kill it once `when` succeeds on that node. Save output in interrupted-<number>."""
    folder = story.out / f"interrupted-{number}"
    folder.mkdir(parents=True, exist_ok=True)
    output = folder / "output.txt"
    argv = command(story, story.playbook, folder, debug=story.debug)
    # Ansible takes its own temporary files away at its end, which this run does not reach.
    env = {**environment(story.debug), "ANSIBLE_LOCAL_TEMP": str(folder / "tmp")}
    try:
        cut_off(argv, env, output, lambda: succeeds(story, at, when))
    except Missed as missed:
        raise AssertionError(
            f"scenario {story.name}: interrupted-{number}: {missed}; it waited for this on {at}:\n{when}\nsee {output}"
        ) from None
    print(f"interrupted-{number}: killed when this had come true on {at}:\n{when}")


def kill_at_random(story: Story) -> None:
    """Interrupt renewals of long-lived certificates at random moments. No interruption may harm the cluster.

    Kills the whole run and only its connections in turn. A client sends requests throughout.
    """
    if not story.kills:
        return
    with served(story, wanted=True) as tallies:
        for number in range(1, story.kills + 1):
            folder = story.out / f"killed-{number}"
            folder.mkdir(parents=True, exist_ok=True)
            env = {**environment(), "ANSIBLE_LOCAL_TEMP": str(folder / "tmp")}
            argv = command(story, story.playbook, folder, "-e", "kuberevive_renew_all=true")
            after = random.uniform(*_MOMENTS)
            only = "ssh" if number % 2 == 0 else ""
            print(f"killed-{number}: {only or 'the run'} after {after:.1f} s", flush=True)
            at = time.monotonic() + after
            cut_off(
                argv,
                env,
                folder / "output.txt",
                lambda at=at: time.monotonic() >= at,  # type: ignore[misc]  # mypy cannot infer the default
                only=only,
            )
            _unharmed(story, number)
    keep(story, "killed.txt", tallies)


def _unharmed(story: Story, number: int) -> None:
    """Every API server is ready and every member of etcd reads with a quorum, now or within seconds."""
    deadline = time.monotonic() + _HARM
    while left := [name for name in story.masters if not succeeds(story, name, _HEALTHY)]:
        if time.monotonic() > deadline:
            raise AssertionError(f"scenario {story.name}: after kill {number} these are not well: {', '.join(left)}")
        time.sleep(1)


def cut_off(
    argv: Sequence[str],
    env: Mapping[str, str],
    output: Path,
    is_time: Callable[[], bool],
    limit: float = LIMIT,
    only: str = "",
) -> None:
    """Start it, wait until it is time, then kill it with all that it started. Raises Missed.

    only: kill just its processes of that name, and let it come to its own end.
    """
    mark = secrets.token_hex(16)
    with output.open("wb") as message:
        run = subprocess.Popen(
            argv,
            cwd=ROOT,
            env={**env, _MARK: mark},
            stdin=subprocess.DEVNULL,
            stdout=message,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
    try:
        _wait(run, is_time, limit)
        if only:
            _kill(f"{_MARK}={mark}".encode(), only, once=True)
            run.wait(limit)
            return
    finally:
        run.kill()  # first of all: it would miss its workers
        _kill(f"{_MARK}={mark}".encode())
        run.wait()
    if run.returncode != -signal.SIGKILL:
        raise EndedBefore(f"the run ended with rc {run.returncode} just when it was time to kill it")


def _wait(run: subprocess.Popen[bytes], is_time: Callable[[], bool], limit: float) -> None:
    began = time.monotonic()
    while not is_time():
        if run.poll() is not None:
            raise EndedBefore(f"the run ended with rc {run.returncode} before it was time to kill it")
        if time.monotonic() - began > limit:
            raise Missed(f"the run had worked for {limit:.0f} s, and it was still not time to kill it")
        time.sleep(_PAUSE)


def _kill(mark: bytes, only: str = "", once: bool = False) -> None:
    """Kill the processes whose environment has the mark. Ansible's workers and their ssh share no process group.

    Repeats until none is left, because one may be starting another. Spares ssh's control masters: the tests use them,
    too, and they close the sessions of killed clients.
    """
    deadline = time.monotonic() + _DYING
    while found := _marked(mark, only):
        if time.monotonic() > deadline:
            raise Missed(f"processes {found} do not end, {_DYING} s after they were killed")
        for pid in found:
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        if once:
            return
        time.sleep(0.02)


def _marked(mark: bytes, only: str = "") -> list[int]:
    found = []
    for place in Path("/proc").glob("[0-9]*/environ"):
        with suppress(OSError):  # it ended meanwhile, or it is not ours
            named = not only or (place.parent / "comm").read_text().strip() == only
            if named and mark in place.read_bytes().split(b"\0"):
                found.append(int(place.parent.name))
    return found
