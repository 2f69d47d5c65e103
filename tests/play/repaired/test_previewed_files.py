"""The files that the predicted steps have really changed were named by --check --diff."""

from __future__ import annotations

import re
from fnmatch import fnmatchcase

import pytest

from scenarios.nodes import ask
from scenarios.runs import report_of
from scenarios.story import Story

_JOURNALS = "cat /var/lib/kuberevive/*/journal /run/kuberevive/*/journal /dev/shm/kuberevive/*/journal 2>/dev/null"
# Time, step, and what the step has done to a path.
_CHANGE = re.compile(r"^\S+\t(\w+)@(\S+)\t(?:put|aside|held|unheld|moved|removed|mode|owner) (/\S+)", re.MULTILINE)
_NAMED = re.compile(r"^(?:\+\+\+ after: )?([\w.-]+):(/\S*?):?(?: |$)", re.MULTILINE)
_OWN = re.compile(r"/(var/lib|run|dev/shm)/kuberevive/")


def _covers(named: str, path: str) -> bool:
    """A preview names a file, a pattern of files, or a directory."""
    return fnmatchcase(path, named) or path.startswith(f"{named.rstrip('/')}/") or named.startswith(f"{path}/")


@pytest.mark.only.with_args(lambda story: story.steps)
def test_the_preview_has_named_each_file_that_a_predicted_step_has_changed(story: Story) -> None:
    preview = story.out / "check" / "output.txt"
    named = _NAMED.findall(preview.read_text(encoding="utf-8", errors="replace"))
    predicted = {(step["kind"], step["host"]) for step in report_of(story, "check")["done"]}
    unnamed = set()
    for host in story.on:
        own = [path for where, path in named if where == host]
        # The journal has the target of a link, and the preview has the link.
        links = " ".join(path for path in own if re.fullmatch(r"[\w./-]+", path))
        own += ask(story, host, f"readlink -m {links}", rc=None).split() if links else []
        for kind, step_host, path in _CHANGE.findall(ask(story, host, _JOURNALS, rc=None)):
            if (kind, step_host) in predicted and not _OWN.match(path) and not any(_covers(one, path) for one in own):
                unnamed.add(f"{kind} has changed {host}:{path}")
    assert sorted(unnamed) == [], f"{preview} does not name these files: add them to `files=` of their kind"
