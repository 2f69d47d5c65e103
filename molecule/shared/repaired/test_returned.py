"""A node whose pods were freed takes pods again after its boot."""

from __future__ import annotations

import pytest

from scenarios.runs import lab, play
from scenarios.story import Story


@pytest.mark.last
@pytest.mark.only.with_args(lambda story: any(kind == "node_fence" for kind, _ in story.steps))
def test_the_shop_serves_without_the_node_and_the_taint_goes_when_it_is_back(story: Story) -> None:
    lab("shop", "--name", story.lab, "--wait", "120")
    lab("start", "--name", story.lab, *story.off)
    run = play(story, "recover-power-loss", "returned")
    assert (run.rc, set(run.findings)) == (0, set()), run.text
    assert {host for kind, host in run.steps("done") if kind == "node_unfence"} == set(story.off), run.text
    lab("shop", "--name", story.lab, "--wait", "120")
