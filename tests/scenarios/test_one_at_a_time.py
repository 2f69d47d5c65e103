"""The guarantees of the lock and of current facts in docs/safety.md. Only in make test-all, in its first shard.

Two runs at the same time are part of the scenarios: see meanwhile.py.
"""

from __future__ import annotations

import json
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from scenarios.interrupts import cut_off
from scenarios.nodes import ask, succeeds
from scenarios.recovery import is_kept, on_a_lab
from scenarios.runs import Run, command, environment, lab, play
from scenarios.shards import is_first_shard_of_all
from scenarios.story import Story

__test__ = is_first_shard_of_all()

_HOME = "/run/kuberevive"
_CONFIG = "/var/lib/kubelet/config.yaml"  # of w1
_WAITING = "ls -l /proc/[0-9]*/fd/9 | grep -q run_lock.lock"
_VALID = 810  # seconds: the time limit of the step with its margins, and two minutes
_UNCOVERED = 4  # seconds after an inspection in which a change is not noticed: two, and what is lost by rounding


@pytest.fixture(scope="module")
def cluster() -> Iterator[tuple[Story, dict[str, Any]]]:
    story = Story("one-at-a-time", "", "legacy")
    with on_a_lab(story) as data:
        yield story, data


@pytest.fixture
def broken(cluster: tuple[Story, dict[str, Any]]) -> Iterator[Story]:
    """Check the data after each test, so that a loss is recorded as a failure of the test that caused it."""
    story, data = cluster
    lab("break", "--name", story.lab, "kubelet.config_cut")
    yield story
    assert is_kept(story, data)


@contextmanager
def stalled(story: Story) -> Iterator[None]:
    """A run that has locked m1 and m2 waits ten seconds for m3."""
    holder = ask(story, "m3", f"mkdir -p {_HOME}; flock -F {_HOME}/run_lock.lock sleep 900 >&- 2>&- & echo $!")
    try:
        yield
    finally:
        ask(story, "m3", f"kill {holder}")


def config(story: Story) -> str:
    return ask(story, "w1", f"cat {_CONFIG}")


def locked(story: Story) -> list[str]:
    return [host for host in story.masters if succeeds(story, host, f"test -s {_HOME}/run")]


def refusals(run: Run) -> str:
    return "\n".join(step["msg"] for step in run.report["done"] if step["state"] == "refused")


def killed_elsewhere(story: Story, folder: Path) -> list[str]:
    """The words of the lock that a run on the machine "jump" has left."""
    elsewhere = ["unshare", "--uts", "sh", "-c", 'hostname jump && exec "$@"', "sh"]
    argv = [*elsewhere, *command(story, story.playbook, folder)]
    env = {**environment(), "ANSIBLE_LOCAL_TEMP": str(folder / "tmp")}
    with stalled(story):
        cut_off(argv, env, folder / "output.txt", lambda: succeeds(story, "m3", _WAITING))
    return ask(story, "m1", f"cat {_HOME}/run").split()


def test_a_lock_that_is_not_renewed_expires(broken: Story, tmp_path: Path) -> None:
    """The time that it would take is subtracted from its end, not waited for."""
    killed_elsewhere(broken, tmp_path)
    assert {"m1", "m2"} <= set(locked(broken))
    for host in broken.masters:
        aged = f"awk '{{ $NF -= {_VALID}; print }}' run >aged && mv aged run"
        ask(broken, host, f"cd {_HOME} && [ ! -s run ] || {{ {aged}; }}")
    run = play(broken, broken.playbook, "lock-expired")
    assert (run.rc, locked(broken)) == (0, []), run.log


def test_the_lock_of_a_run_that_was_killed_elsewhere_counts_until_it_is_broken(broken: Story, tmp_path: Path) -> None:
    before = config(broken)
    holder, user, *_ = killed_elsewhere(broken, tmp_path)
    for playbook in ("diagnose", broken.playbook):
        run = play(broken, playbook, f"locked-{playbook}", "-e", "kuberevive_break_lock=20200101T000000Z-other")
        assert f"{holder}, started by {user} on jump" in json.dumps(run.report["findings"]), run.log
        assert (run.rc, run.changed, config(broken)) == (2, 0, before), run.log
    run = play(broken, broken.playbook, "lock-broken", "-e", f"kuberevive_break_lock={holder}")
    assert (run.rc, locked(broken)) == (0, []), run.log


def test_a_majority_has_to_store_the_lock(broken: Story) -> None:
    before = config(broken)
    for host in ("m2", "m3"):
        ask(broken, host, f"mkdir -p {_HOME} && mount -t tmpfs -o size=4k full {_HOME} && echo >{_HOME}/filler")
    minority = play(broken, broken.playbook, "minority")
    after = config(broken), locked(broken)
    ask(broken, "m2", f"umount {_HOME}")
    majority = play(broken, broken.playbook, "majority")
    ask(broken, "m3", f"umount {_HOME}")
    assert "could not be stored on a majority" in refusals(minority), minority.log
    assert (minority.rc, minority.changed, after) == (2, 0, (before, [])), minority.log
    assert (majority.rc, locked(broken)) == (0, []), majority.log


def test_a_file_that_was_edited_after_the_inspection_is_not_replaced(broken: Story) -> None:
    with stalled(broken), ThreadPoolExecutor(1) as beside:
        running = beside.submit(play, broken, broken.playbook, "edited")
        while not running.done() and not succeeds(broken, "m3", _WAITING):
            wait([running], 0.2)
        time.sleep(_UNCOVERED)
        edited = ask(broken, "w1", f"sed -i '1i # a colleague is working on this' {_CONFIG} && cat {_CONFIG}")
    run = running.result()
    assert f"{_CONFIG} was changed after it was inspected" in refusals(run), run.log
    assert (run.rc, config(broken)) == (2, edited), run.log
    assert play(broken, broken.playbook, "inspected-again").rc == 0
