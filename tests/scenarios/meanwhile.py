"""Disturbances during a repair: a disk that freezes, or a second operator who starts the same playbook."""

from __future__ import annotations

import time
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from threading import Event

from scenarios.nodes import ask, succeeds
from scenarios.runs import play
from scenarios.story import Story

__all__ = ["meanwhile"]

_PAUSE = 0.2  # seconds between two questions whether it is time


@contextmanager
def meanwhile(story: Story) -> Iterator[None]:
    """Let the story's events happen, each once it is time. Ends the phase where one never came to it."""
    events = story.meanwhile
    over = Event()
    with ThreadPoolExecutor(max(1, len(events))) as pool:
        running: list[Future[str]] = [
            pool.submit(_happen, story, f"meanwhile-{number}", event, over) for number, event in enumerate(events, 1)
        ]
        try:
            yield
        finally:
            over.set()
    for each in running:
        print(each.result())


def _happen(story: Story, name: str, event: tuple[str, str, str], over: Event) -> str:
    at, when, script = event
    while not succeeds(story, at, when):
        if over.is_set():
            raise AssertionError(f"scenario {story.name}: {name}: the run ended before this came true on {at}:\n{when}")
        time.sleep(_PAUSE)
    if script:
        ask(story, at, script)
        return f"{name}: on {at}: {script}"
    run = play(story, story.playbook, name)
    # 2: the first run had not finished when this one ended
    said = " ".join(run.text.split())
    if run.rc not in (0, 2) or run.steps("done") or "another run is repairing this cluster" not in said:
        raise AssertionError(
            f"scenario {story.name}: {name} ended with rc {run.rc} and {run.steps('done')}; see {run.log}"
        )
    return f"{name}: another operator's {story.playbook} changed nothing, because a run was in progress"
