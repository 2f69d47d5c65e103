"""A repair that says "also after a reboot" is proven by a power cut."""

from __future__ import annotations

import pytest

from scenarios.runs import lab, play
from scenarios.story import Story


@pytest.mark.last
@pytest.mark.only.with_args(lambda story: story.rebooted)
def test_nothing_is_left_to_repair_after_a_power_cut(story: Story) -> None:
    lab("cut", "--name", story.lab, *story.rebooted)
    lab("start", "--name", story.lab, "--wait", *story.rebooted)
    run = play(story, "recover-power-loss", "rebooted")
    assert (run.rc, run.changed, set(run.findings)) == (0, 0, story.rebooted_leaves), run.text
