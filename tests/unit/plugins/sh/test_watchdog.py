"""A step returns within its time limit, whatever hangs, and what it must restore is restored; in the three shells.

No test measures time, which a busy machine stretches. A second of the step is a tenth of one, and the first begins when
the step is where the test wants it. What must not be waited for takes so long that the test would run into its own
timeout.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import threading
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pytest
from builders.confined import confined
from builders.marked import left, living, marked

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import joined
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer

LONG = 7654
SLEEP = f"""#!/bin/sh
echo "$1" >>@/slept
until [ -e @/begun ]; do {shutil.which("sleep")} 0.02; done
exec {shutil.which("sleep")} $(($1 / 10)).$(($1 % 10))
"""


@dataclass
class Node:
    """Runs a step as the controller would send it."""

    home: Path
    shell: list[str]

    def run(
        self,
        step: str,
        limit: int = LONG,
        grace: int = LONG,
        hung: int = 6 * LONG,
        begun: Callable[[], bool] = lambda: True,
    ) -> Answer:
        """Run a step and return its answer; a child that holds the channel blocks this. begun says when time starts."""
        (self.home / "bin").mkdir(exist_ok=True)
        (self.home / "bin" / "sleep").write_text(SLEEP.replace("@", str(self.home)), encoding="utf-8")
        (self.home / "bin" / "sleep").chmod(0o755)
        text = joined(
            "", ["KR_RUN=run1", "KR_STEP=try@here", f"KR_LIMIT={limit}", f"KR_GRACE={grace}", f"KR_HUNG={hung}"]
        )
        text = confined(text.replace("\necho @done\n}", f"\n{step}\necho @done\n}}"), self.home)
        env = {**marked(str(self.home)), "PATH": f"{self.home}/bin:{os.environ['PATH']}"}
        over = threading.Event()
        clock = threading.Thread(target=self._begin, args=(begun, over))
        clock.start()
        try:
            done = subprocess.run(
                [*self.shell, "-s"], input=text, env=env, capture_output=True, text=True, timeout=300, check=False
            )
        finally:
            over.set()
            clock.join()
        return Answer(done.returncode, done.stdout, done.stderr)

    def _begin(self, begun: Callable[[], bool], over: threading.Event) -> None:
        while not begun() and not over.wait(0.02):
            pass
        (self.home / "begun").touch()

    def runs(self, *programs: str) -> bool:
        """Whether the step has come to these programs."""
        return {*programs} <= {line.split()[0] for line in living(str(self.home))}


@pytest.fixture
def node(shell: list[str], tmp_path: Path) -> Node:
    """With one shell after the other."""
    return Node(tmp_path, shell)


def test_a_step_that_ends_in_time_says_all_it_said_and_leaves_nothing_behind(node: Node) -> None:
    answer = node.run('kr_did "repaired"; echo odd >&2; printf half')
    assert (answer.rc, answer.done, answer.changed, answer.lines, answer.late) == (0, False, True, ["repaired"], "")
    assert answer.rest == ["odd", "half@done"]
    answer = node.run("kr_did repaired")
    assert (answer.rc, answer.done, answer.rest) == (0, True, [])
    assert left(str(node.home)) == []


@pytest.mark.parametrize(("end", "rc"), [("kr_fail broken", 4), ("kr_refuse no reason", 3), ("exit 7", 7)])
def test_how_a_step_ended_is_kept(node: Node, end: str, rc: int) -> None:
    answer = node.run(f"trap 'echo @did restored' EXIT; {end}")
    assert (answer.rc, answer.done, answer.lines) == (rc, False, ["restored"])


def test_a_step_that_hangs_in_a_read_costs_its_limit_and_runs_its_trap(node: Node, tmp_path: Path) -> None:
    """The trap takes longer than what hung may live on, and is waited for, but not for all of its grace."""
    os.mkfifo(tmp_path / "fifo")
    step = f"trap 'sleep 4; kr_did restored' EXIT; kr_trap_signals; cat {tmp_path}/fifo; kr_did went-on"
    answer = node.run(step, limit=1, begun=lambda: node.runs("cat"))
    assert answer.late == "did not finish within 1 s: cat is still running"
    assert answer.lines == ["restored"]
    assert not answer.done


def test_a_hang_inside_of_a_pipeline_and_a_function_is_found(node: Node, tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "fifo")
    hang = f"kr_try() {{ echo x | while read -r kr_x; do (cat {tmp_path}/fifo | sort); done; }}"
    step = f"{hang}; kr_text=$(kr_try); kr_did went-on"
    answer = node.run(step, limit=1, begun=lambda: node.runs("cat", "sort"))
    assert answer.late == "did not finish within 1 s: cat is still running, sort is still running"
    assert (answer.lines, answer.done) == ([], False)


def test_a_child_that_ignores_term_is_killed_and_the_trap_runs_then(node: Node, tmp_path: Path) -> None:
    """It is asked first: what it does on TERM is done."""
    mule = tmp_path / "mule"
    mule.write_text(f"#!/bin/bash\ntrap 'echo asked >{tmp_path}/asked' TERM\n: >{tmp_path}/deaf\nwhile :; do :; done\n")
    mule.chmod(0o755)
    step = f"trap 'kr_did restored' EXIT; kr_trap_signals; {mule}; kr_did went-on"
    answer = node.run(step, limit=1, begun=(tmp_path / "deaf").exists)
    assert answer.late == "did not finish within 1 s: mule is still running"
    assert (answer.lines, answer.done) == (["restored"], False)
    assert (tmp_path / "asked").exists()
    assert [parts for parts in left(str(node.home)) if str(mule) in parts] == []


@pytest.mark.needs("kill")
def test_a_child_that_cannot_be_ended_does_not_keep_the_channel_open(node: Node, tmp_path: Path) -> None:
    """The child acts like one in state D: it is left off every kill list, and holds our stdout and stderr."""
    pid = tmp_path / "pid"
    stuck = f"(setsid sh -c 'echo $$ >{pid}.new; mv {pid}.new {pid}; exec sleep {LONG}' &) ; while :; do sleep 1; done"
    answer = node.run(stuck, limit=1, begun=pid.exists)
    assert answer.late.startswith("did not finish within 1 s: ")
    end(pid)


def end(pid: Path) -> None:
    """End the process that has written its number there. It fails where that has ended by itself."""
    subprocess.run(["kill", pid.read_text(encoding="utf-8").strip()], check=True)


# The parent of a vfork waits in state D until its child runs another program, which this one never does.
_VFORK = "import ctypes; c = ctypes.CDLL(None); c.vfork() or c.pause()"


def test_a_process_that_only_waits_for_a_disk_ends_the_step_before_its_limit(node: Node) -> None:
    hang = f"{sys.executable} -c '{_VFORK}'"
    answer = node.run(f"trap 'kr_did restored' EXIT; kr_trap_signals; {hang}; kr_did went-on", hung=6)
    assert re.fullmatch(r"made no progress for 6 s: python3?[\d.]* waits for the disk.*", answer.late), answer.late
    assert (answer.lines, answer.done) == (["restored"], False)


def test_a_step_that_waits_for_something_else_has_all_its_time(node: Node, tmp_path: Path) -> None:
    """It waits until the guard has looked at it nine times, three more than a process gets that waits for a disk."""
    answer = node.run(f'until [ "$(grep -cx 1 {tmp_path}/slept)" -ge 10 ]; do sleep 2; done; kr_did repaired', hung=6)
    assert (answer.late, answer.lines, answer.done) == ("", ["repaired"], True)


@pytest.mark.needs("kill")
def test_a_step_whose_child_goes_on_alone_is_not_waited_for(node: Node, tmp_path: Path) -> None:
    answer = node.run(f"sleep {LONG} & echo $! >{tmp_path}/pid; kr_did repaired")
    assert (answer.done, answer.rc) == (True, 0)
    end(tmp_path / "pid")


@pytest.mark.parametrize(
    "trap", ["trap '' TERM", f"trap 'sleep {LONG}' EXIT; kr_trap_signals"], ids=["deaf", "slow-trap"]
)
def test_a_step_that_will_not_end_is_killed_after_its_grace(node: Node, tmp_path: Path, trap: str) -> None:
    answer = node.run(
        f"{trap}; : >{tmp_path}/set; while :; do sleep 1; done", limit=1, grace=4, begun=(tmp_path / "set").exists
    )
    assert answer.late.startswith("did not finish within 1 s")
    assert not answer.done


def test_progress_lets_a_step_outlast_its_limit(node: Node, tmp_path: Path) -> None:
    """Each round tells of progress and waits for one of the guard's looks; its limit is that of four of them."""
    looks = f"$(grep -cx 5 {tmp_path}/slept 2>/dev/null)"
    step = (
        f'until [ "0{looks}" -ge 10 ]; do kr_progress 1 2 copy; sleep 1; done; kr_did copied; while :; do sleep 1; done'
    )
    answer = node.run(step, limit=20, hung=30)
    assert (answer.lines, answer.late.partition(":")[0]) == (["copied"], "did not finish within 20 s")
    assert set(answer.rest) == {"@progress 1 2 copy"}


@pytest.mark.parametrize("end", ['kr_fail "$said"', 'kr_refuse no "$said"', 'echo "$said" >&2; exit 1'])
def test_the_error_of_a_tool_is_redacted(node, end):
    answer = node.run(f"said='no pull from https://me:hunter2@mirror.example'; {end}")
    assert answer.why == "no pull from https://blanked@mirror.example"
    assert not any("hunter2" in path.read_text() for path in node.home.rglob("journal"))
