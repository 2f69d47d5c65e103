"""A node whose pods were freed takes pods again after its boot."""

from __future__ import annotations

import pytest

from scenarios.runs import lab, play
from scenarios.story import Story

_KUBELET_WORKS = "for _ in $(seq 90); do curl -fs http://127.0.0.1:10248/healthz && exit 0; sleep 1; done; exit 1"


@pytest.mark.last
@pytest.mark.only.with_args(lambda story: any(kind == "node_fence" for kind, _ in story.steps))
def test_the_shop_serves_without_the_node_and_the_taint_goes_when_it_is_back(story: Story) -> None:
    lab("shop", "--name", story.lab, "--wait", "120")
    lab("start", "--name", story.lab, *story.off)
    for name in story.off:
        lab("exec", "--name", story.lab, name, "--", "sh", "-c", _KUBELET_WORKS)
    run = play(story, "recover-power-loss", "returned")
    assert (run.rc, set(run.findings)) == (0, set()), run.text
    assert {host for kind, host in run.steps("done") if kind == "node_unfence"} == set(story.off), run.text
    lab("shop", "--name", story.lab, "--wait", "120")
