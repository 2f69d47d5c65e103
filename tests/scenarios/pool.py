"""Runs as many scenarios at once as the machine allows. A lab that is as good as new is reused."""

from __future__ import annotations

import math
import os
import re
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Sequence
from concurrent.futures import Future
from dataclasses import dataclass
from pathlib import Path
from threading import Condition, Thread, get_ident

from kr_lab.golden import vacant_indexes
from kr_lab.state import Lab
from scenarios.memory import commit_of, passed, remember
from scenarios.results import record
from scenarios.story import INHERITED, NO_UNDO, ROOT, Story, only_records, plays_all, plays_release
from scenarios.tier import release_tier

__all__ = ["MOST_LABS", "Pool", "Result", "labs_at_once", "say"]

MOST_LABS = 5  # at once: each needs a subnet, and one scenario takes three
_FAILED = re.compile(r"^=+ (FAILURES|ERRORS) =+$")
_LIMIT = 5400  # seconds for one scenario; the first one of a profile on a fresh machine also builds its binaries


@dataclass(frozen=True)
class Result:
    """How the play of a scenario ended."""

    rc: int
    seconds: float
    log: Path

    def tail(self, lines: int = 150) -> str:
        """The end of what it said."""
        return "\n".join(self.log.read_text(encoding="utf-8").splitlines()[-lines:])

    def reason(self, lines: int = 80) -> str:
        """What failed: from the first failed test on."""
        said = self.log.read_text(encoding="utf-8").splitlines()
        began = next((at for at, line in enumerate(said) if _FAILED.search(line)), max(0, len(said) - lines))
        return "\n".join(said[began:][:lines])


class Pool:
    """Starts at once; result() waits for one scenario."""

    def __init__(self, stories: Sequence[Story], width: int, nodes: float = math.inf) -> None:
        """width, nodes: the most labs at once, and the most nodes in them. A lab that is larger runs alone."""
        self._futures: dict[str, Future[Result]] = {story.name: Future() for story in stories}
        self._waiting: list[Story] = []
        for story in stories:
            if result := _played_before(story):
                self._futures[story.name].set_result(result)
            else:
                self._waiting.append(story)
        self._subnets: dict[int, int] = {}  # by thread: the one that its lab is going to take
        self._most_nodes = nodes
        self._playing: dict[int, Story] = {}  # by thread
        if width > 1:  # the short ones of the usual kind come last, so that all labs finish at about the same time
            kinds = Counter(story.kind for story in self._waiting)
            self._waiting.sort(key=lambda s: (not s.unattended, kinds[s.kind], not s.renews, not s.traceless))
        self._lock = Condition()
        for _ in range(width):
            Thread(target=self._work, daemon=True).start()

    @property
    def slowest(self) -> list[tuple[float, str]]:
        """Seconds and name of those that ended, the slowest first."""
        ended = ((f.result().seconds, name) for name, f in self._futures.items() if f.done() and not f.exception())
        return sorted(ended, reverse=True)

    def result(self, name: str) -> Result:
        """The end of that scenario."""
        return self._futures[name].result()

    def stop(self) -> None:
        """Start no further one."""
        with self._lock:
            self._waiting.clear()
            self._lock.notify_all()

    def _work(self) -> None:
        story, lab = self._next(), ""
        while story is not None:
            future, heir = self._futures[story.name], None
            try:
                result = _play(story, lab)
                heir = self._next(like=story) if result.rc == 0 and story.traceless and not only_records() else None
                if heir is None:
                    _down(lab or story.name, *story.labs[1:])
                future.set_result(result)
            except Exception as error:  # the test that waits for it shall raise it
                _down(lab or story.name, *story.labs[1:])
                future.set_exception(error)
            story, lab = (heir, lab or story.name) if heir else (self._next(), "")

    def _next(self, like: Story | None = None) -> Story | None:
        """Take the next scenario, or None. With like, take only one that can reuse that scenario's lab.

        Jobs know a cluster by the name of their scenario.
        """
        with self._lock:
            heirs = (s for s in self._waiting if like and s.kind == like.kind and not s.unattended)
            if story := next(heirs, None) if like else self._cheapest():
                self._waiting.remove(story)
                self._playing[get_ident()] = story
            return story

    def _cheapest(self) -> Story | None:
        """A golden cluster belongs to a subnet. While another lab is there, a second one would be made, in minutes."""
        self._subnets.pop(get_ident(), None)
        self._playing.pop(get_ident(), None)
        self._lock.notify_all()
        self._lock.wait_for(lambda: self._stories_that_fit() or not self._waiting)
        for story in self._stories_that_fit():
            if vacant := [index for index in _vacant(story) if index not in self._subnets.values()]:
                self._subnets[get_ident()] = vacant[0]
                return story
        return next(iter(self._stories_that_fit()), None)

    def _stories_that_fit(self) -> list[Story]:
        """Return the scenarios that may start now. Beside another lab, an emulated node misses its time limits."""
        if any(story.vm for story in self._playing.values()):
            return []
        room = self._most_nodes - sum(story.load for story in self._playing.values())
        return [story for story in self._waiting if not self._playing or (story.load <= room and not story.vm)]


def labs_at_once() -> int:
    """KUBEREVIVE_LABS, or one for each core."""
    return int(os.environ.get("KUBEREVIVE_LABS") or 0) or min(MOST_LABS, os.cpu_count() or 1)


def _vacant(story: Story) -> list[int]:
    size = (len(story.masters), len(story.nodes) - len(story.masters))
    return vacant_indexes(Lab(story.name, story.profile, "", "", "", 0, *size, story.encryption, story.control_plane))


def _down(*labs: str) -> None:
    for name in labs:
        subprocess.run([ROOT / "lab/lab", "down", "--name", name], capture_output=True, check=False)


def _played_before(story: Story) -> Result | None:
    """Where all are played one need not pass twice on the same tree."""
    seconds = passed(story) if plays_all() and not story.must_fail else 0
    if not seconds:
        return None
    say(f"scenario {story.name}: passed before on this tree, in {seconds:.0f} s")
    return Result(0, 0, story.out.with_suffix(".log"))


def _play(story: Story, lab: str) -> Result:
    """lab: that of an earlier scenario, which has passed; empty: a new one. It stays up."""
    began, commit = time.monotonic(), commit_of(f"tests/stories/{story.name}.yml")
    log = story.out.with_suffix(".log")
    log.parent.mkdir(parents=True, exist_ok=True)
    say(f"scenario {story.name}: started{f' on the lab of {lab}' if lab else ''}; follow it in {log.relative_to(ROOT)}")
    env = {key: value for key, value in os.environ.items() if not key.startswith(("ANSIBLE_", "PYTEST_"))}
    env.update(NO_COLOR="1", COLUMNS="160", PATH=f"{ROOT / '.venv/bin'}:{os.environ['PATH']}")
    if plays_release() and story.name not in release_tier().undone:
        env[NO_UNDO] = "yes"
    _down(*story.labs)  # of a run that was killed
    chosen = ["-m", "recorded"] if only_records() else []
    with log.open("w", encoding="utf-8") as output:
        done = subprocess.run(
            [sys.executable, "-m", "pytest", "-vv", "tests/play", f"--story={story.name}", *chosen],
            cwd=ROOT,
            env={**env, INHERITED: lab},
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            timeout=_LIMIT,
            check=False,
        )
    result = Result(done.returncode, time.monotonic() - began, log)
    if plays_all() and not story.must_fail:  # a pass in make test does not count: it leaves out the undo
        record(story.name, commit, result.seconds, has_passed=result.rc == 0)
        if result.rc == 0:
            remember(story, result.seconds)
    failed = "failed (it must; its test checks why)" if story.must_fail else "FAILED"
    say(f"scenario {story.name}: {failed if result.rc else 'passed'} in {result.seconds:.0f} s")
    return result


def say(text: str) -> None:
    """Beside pytest's own output: a run of an hour must show that it lives."""
    print(f"\n{time.strftime('%H:%M:%S')} {text}", file=sys.__stderr__, flush=True)
