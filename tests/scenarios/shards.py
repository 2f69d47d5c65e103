"""The part of make test-all that SHARD selects: "2/4", "missing" or "since:COMMIT" (docs/development/testing.md)."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Collection
from dataclasses import dataclass

from scenarios.memory import git
from scenarios.results import recorded_as_passed
from scenarios.story import Story, plays_all, plays_release

__all__ = ["Shard", "is_first_shard_of_all", "parse_shard", "selected_shard"]


@dataclass(frozen=True)
class Shard:
    """One of several equal parts, without the tests that have passed."""

    number: int = 1
    parts: int = 1
    not_due: Collection[str] = ()  # names of scenarios and of other lab tests

    def select(self, stories: list[Story]) -> list[Story]:
        """Return the stories to play. Each story belongs to exactly one part."""
        return [story for story in stories[self.number - 1 :: self.parts] if story.name not in self.not_due]


def parse_shard(text: str) -> Shard:
    """Return the shard that a value of SHARD means."""
    if text == "missing":
        return Shard(not_due=set(recorded_as_passed()))
    if text.startswith("since:"):
        return Shard(not_due=_passed_since(text.removeprefix("since:")))
    number, slash, parts = text.partition("/")
    if not (slash and number.isdigit() and parts.isdigit() and 1 <= int(number) <= int(parts)):
        raise ValueError(f"SHARD is a part of the scenarios, such as 2/4, missing or since:COMMIT, not {text!r}")
    return Shard(int(number), int(parts))


def selected_shard() -> Shard:
    """Return the shard of this run. Without SHARD, that is everything."""
    return parse_shard(os.environ.get("KUBEREVIVE_SHARD") or "1/1")


def is_first_shard_of_all() -> bool:
    """Return whether the lab tests that are no scenario are played."""
    return plays_all() and not plays_release() and selected_shard().number == 1


def _passed_since(commit: str) -> set[str]:
    """Return the names of the tests that passed on that commit, or on a later one of this branch."""
    try:
        first = git("rev-parse", "--verify", "--end-of-options", f"{commit}^{{commit}}").strip()
    except subprocess.CalledProcessError:
        raise ValueError(f"SHARD=since: needs a commit of this repository, not {commit!r}") from None
    recent = {each[:8] for each in (first, *git("rev-list", "--ancestry-path", f"{first}..HEAD").split())}
    return {name for name, on in recorded_as_passed().items() if on[:8] in recent}
