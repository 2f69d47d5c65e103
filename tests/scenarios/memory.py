"""What passed on this very tree: `make test-all` is played over several sittings, and none of it twice."""

from __future__ import annotations

import hashlib
import os
import subprocess
from functools import cache
from pathlib import Path

from scenarios.story import ROOT, Story, plays_release

__all__ = ["commit_of", "git", "passed", "remember"]

# What a scenario is made of; the other scenarios and the unit tests are not.
_PARTS = (
    *("ansible.cfg", "collections", "galaxy.yml", "lab", "meta", "playbooks", "plugins"),
    *("requirements.txt", "roles", "tests/play", "tests/scenarios"),
)
_CACHE = Path(os.environ.get("KUBEREVIVE_CACHE") or Path.home() / ".cache" / "kuberevive") / "passed"


def passed(story: Story) -> float:
    """Seconds that it took when it passed on this tree; 0: it did not."""
    path = _path(story)
    return float(path.read_text(encoding="utf-8")) if path.exists() else 0


def remember(story: Story, seconds: float) -> None:
    """That it passed."""
    path = _path(story)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"{seconds:.0f}", encoding="utf-8")


def _path(story: Story) -> Path:
    """Return the file of a pass. One in make test-release may lack the undo, so make test-all does not take it."""
    return _CACHE / _made_of(story.name) / (f"{story.name}.release" if plays_release() else story.name)


def commit_of(*paths: str) -> str:
    """Return the commit that is checked out, with a + if the product, the lab or one of these paths differs from it."""
    changes = git("status", "--porcelain", "--", *_PARTS, *paths)
    return git("rev-parse", "--short=8", "HEAD").strip() + ("+" if changes else "")


def git(*arguments: str) -> str:
    """Run git in this repository, and return its output."""
    return subprocess.run(["git", *arguments], cwd=ROOT, capture_output=True, text=True, check=True).stdout


@cache
def _made_of(scenario: str) -> str:
    listed = git("ls-files", "-coz", "--exclude-standard", "--", *_PARTS, f"tests/stories/{scenario}.yml")
    total = hashlib.sha256()
    for name in sorted(set(listed.split("\0")) - {""}):
        path = ROOT / name
        total.update(name.encode() + b"\0" + (path.read_bytes() if path.is_file() else b"") + b"\0")
    return total.hexdigest()[:16]
