"""What passed on this very tree: `make test-all` is played over several sittings, and none of it twice."""

from __future__ import annotations

import hashlib
import os
import subprocess
from functools import cache
from pathlib import Path

from scenarios.results import recorded_as_passed
from scenarios.story import ROOT, Story

__all__ = ["commit_of", "not_due", "passed", "remember", "shard"]

# What a scenario is made of; the other scenarios and the unit tests are not.
_PARTS = (
    *("ansible.cfg", "collections", "galaxy.yml", "lab", "meta", "molecule/shared", "playbooks", "plugins"),
    *("requirements.txt", "roles", "tests/scenarios"),
)
_CACHE = Path(os.environ.get("KUBEREVIVE_CACHE") or Path.home() / ".cache" / "kuberevive") / "passed"


def passed(story: Story) -> float:
    """Seconds that it took when it passed on this tree; 0: it did not."""
    path = _CACHE / _made_of(story.name) / story.name
    return float(path.read_text(encoding="utf-8")) if path.exists() else 0


def remember(story: Story, seconds: float) -> None:
    """That it passed."""
    path = _CACHE / _made_of(story.name) / story.name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"{seconds:.0f}", encoding="utf-8")


def shard(stories: list[Story], wanted: str) -> list[Story]:
    """The part that "2/4" means: each goes to one part, however they are called. Other words: see docs/testing.md."""
    if wanted == "missing" or wanted.startswith("since:"):
        done = not_due(wanted)
        return [story for story in stories if story.name not in done]
    number, slash, parts = wanted.partition("/")
    if not (slash and number.isdigit() and parts.isdigit() and 1 <= int(number) <= int(parts)):
        raise ValueError(f"SHARD is a part of the scenarios, such as 2/4, missing or since:COMMIT, not {wanted!r}")
    return stories[int(number) - 1 :: int(parts)]


def not_due(wanted: str) -> set[str]:
    """Return the names of the scenarios and other tests that this SHARD leaves out because they have passed."""
    if wanted.startswith("since:"):
        return _passed_since(wanted.removeprefix("since:"))
    return set(recorded_as_passed()) if wanted == "missing" else set()


def _passed_since(commit: str) -> set[str]:
    """The scenarios that passed on that commit or on a later one of this branch."""
    try:
        first = _git("rev-parse", "--verify", "--end-of-options", f"{commit}^{{commit}}").strip()
    except subprocess.CalledProcessError:
        raise ValueError(f"SHARD=since: needs a commit of this repository, not {commit!r}") from None
    recent = {each[:8] for each in (first, *_git("rev-list", "--ancestry-path", f"{first}..HEAD").split())}
    return {name for name, on in recorded_as_passed().items() if on[:8] in recent}


def commit_of(*paths: str) -> str:
    """Return the commit that is checked out, with a + if the product, the lab or one of these paths differs from it."""
    changes = _git("status", "--porcelain", "--", *_PARTS, *paths)
    return _git("rev-parse", "--short=8", "HEAD").strip() + ("+" if changes else "")


def _git(*arguments: str) -> str:
    return subprocess.run(["git", *arguments], cwd=ROOT, capture_output=True, text=True, check=True).stdout


@cache
def _made_of(scenario: str) -> str:
    listed = _git("ls-files", "-coz", "--exclude-standard", "--", *_PARTS, f"molecule/{scenario}")
    total = hashlib.sha256()
    for name in sorted(set(listed.split("\0")) - {""}):
        path = ROOT / name
        total.update(name.encode() + b"\0" + (path.read_bytes() if path.is_file() else b"") + b"\0")
    return total.hexdigest()[:16]
