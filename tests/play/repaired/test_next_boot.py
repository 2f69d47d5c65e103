"""What check-reboot answers about the cluster as the scenario leaves it."""

from __future__ import annotations

import json
import re

import pytest

from scenarios.nodes import ask, digest
from scenarios.runs import lab, play
from scenarios.story import Story

_RUNNING = "pgrep -x 'kubelet|containerd|etcd|kube-(apiserver|controller|scheduler|proxy)|pause' | sort"


@pytest.mark.last
@pytest.mark.only.with_args(lambda story: story.next_boot)
def test_check_reboot_answers_and_changes_nothing(story: Story) -> None:
    for number, case in enumerate(story.next_boot, 1):
        for fault in case.get("faults", ()):
            lab("break", "--name", story.lab, fault)
        if "cut" in case:
            lab("cut", "--name", story.lab, *case["cut"])
            lab("start", "--name", story.lab, "--wait", *case["cut"])
            run = play(story, "recover-power-loss", f"next-boot-{number}-settled")  # it waits for the pods
            assert (run.rc, run.changed) == (0, 0), run.text
        if "before" in case:
            ask(story, "m1", case["before"])
        before, limit = digest(story), ("--limit", case["limit"]) if "limit" in case else ()
        run = play(story, "check-reboot", f"next-boot-{number}", *limit)
        assert (run.rc, {code for code, _ in run.findings}) == (case.get("rc", 0), set(case.get("finds", ()))), run.text
        assert [each for each in case["says"] if not re.search(each, run.text, re.MULTILINE)] == [], run.text
        assert (run.changed, digest(story)) == (0, before)
        if "untouched" in case:
            allow = json.dumps({"kuberevive_allow": case["untouched"]})
            run = play(story, "repair-reboot", f"next-boot-{number}-untouched", "-e", allow)
            assert (run.rc, run.changed, digest(story)) == (2, 0, before), run.text
        for node, script in case.get("by_hand", {}).items():
            ask(story, node, script)
        if "repair" in case:
            _repair(story, f"next-boot-{number}", case["repair"])


def _repair(story: Story, name: str, consents: list[str]) -> None:
    """--check changes nothing, the repair restarts nothing, and a second one finds nothing to do."""
    allow = ("-e", json.dumps({"kuberevive_allow": consents}))
    before, running = digest(story), [ask(story, node, _RUNNING) for node in story.nodes]
    preview = play(story, "repair-reboot", f"{name}-preview", "--check", *allow)
    assert (preview.changed > 0, digest(story)) == (True, before), preview.text
    run = play(story, "repair-reboot", f"{name}-repair", *allow)
    assert (run.rc, run.report["findings"], run.report["reboot"]["state"]) == (0, [], "would_come_back"), run.text
    assert [ask(story, node, _RUNNING) for node in story.nodes] == running
    again = play(story, "repair-reboot", f"{name}-again", *allow)
    assert (again.rc, again.changed) == (0, 0), again.text
