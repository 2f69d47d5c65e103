"""Undoes a scenario's first repair, and repairs again. tests/play/repaired/test_undo.py checks the records."""

from __future__ import annotations

import json
import re
from dataclasses import asdict, dataclass

from scenarios.nodes import ask, digest
from scenarios.runs import Run, play
from scenarios.story import Story

__all__ = ["AfterUndo", "after_undo", "attributes", "hashes", "of_killed_runs", "undo"]

_HOMES = "/var/lib/kuberevive /run/kuberevive /dev/shm/kuberevive"
_JOURNALS = f"find {_HOMES} -maxdepth 2 -name journal -exec cat {{}} +"
_BACKUPS = f"find {_HOMES} -type f -size -2M -exec sha256sum {{}} +"
_ATTRIBUTES = re.compile(r"(/.+) ([0-7]{1,4} \S+:\S+ [a-z] .*)")


@dataclass(frozen=True)
class AfterUndo:
    """A node right after the undo."""

    files: dict[str, str]  # path -> sha256
    backups: dict[str, str]  # the same, of all runs
    attributes: dict[str, str]  # path -> mode, owner, type and the target of a link
    journal: str  # of all runs


def hashes(lines: list[str]) -> dict[str, str]:
    """Path -> sha256, from those of the lines that sha256sum wrote."""
    return {line[66:]: line[:64] for line in lines if line[64:67] == "  /"}


def attributes(lines: list[str]) -> dict[str, str]:
    """Path -> mode, owner, type and the target of a link, from the lines of a digest."""
    return {found[1]: found[2] for line in lines if (found := _ATTRIBUTES.fullmatch(line))}


def undo(story: Story, repair: Run) -> bool:
    """Whether anything was undone. That includes the repairs that the operator has to name."""
    asked = {"kuberevive_run": repair.report["run"], "kuberevive_undo": story.settings.get("kuberevive_undo", ["all"])}
    run = play(story, "rollback", "rollback", "-e", json.dumps(asked))
    for name, lines in digest(story).items():
        backups = hashes(ask(story, name, _BACKUPS, rc=None).splitlines())
        node = AfterUndo(hashes(lines), backups, attributes(lines), ask(story, name, _JOURNALS, rc=None))
        (story.out / "rollback" / f"{name}.json").write_text(json.dumps(asdict(node)), encoding="utf-8")
    for step in repair.report["done"]:
        if step["kind"] == "swap_off":  # a kubelet only minds swap when it starts
            ask(story, step["host"], "systemctl restart kubelet", rc=None)
    for script in story.dormant.values():
        ask(story, "m1", script)
    return run.changed > 0


def after_undo(story: Story, name: str) -> AfterUndo:
    """What undo() has recorded of that node."""
    return AfterUndo(**json.loads((story.out / "rollback" / f"{name}.json").read_text(encoding="utf-8")))


def of_killed_runs(story: Story) -> set[tuple[str, str]]:
    """Return kind and host of the journals' steps, if runs were killed. Such runs may finish steps, but no report."""
    names = story.on if story.interrupt else ()
    rows = (line.split("\t") for name in names for line in ask(story, name, f"{_JOURNALS} 2>/dev/null; :").splitlines())
    return {(row[1].partition("@")[0], row[1].partition("@")[2]) for row in rows if len(row) > 2}
