"""What a run costs on a healthy cluster is counted, because a time would differ on each machine."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

import pytest

from scenarios.nodes import ask
from scenarios.runs import play
from scenarios.story import ROOT, Story

pytestmark = [pytest.mark.last, pytest.mark.only.with_args(lambda story: story.budget)]
_LOG = "/run/curl-requests"
# Notes each request to an API server with its SSH session. A session that polls repeats a line, which counts once.
_CURL = f"""cat >/usr/local/bin/curl <<'END'
#!/bin/sh
read -r _ _ _ _ _ session _ </proc/self/stat
words=$*
case $words in *" -X "*) method=${{words#* -X }} ;; esac
for word; do case $word in https://*:6443/*) echo "$session ${{method%% *}} $word" >>{_LOG} ;; esac; done
exec /usr/bin/curl "$@"
END
chmod +x /usr/local/bin/curl"""


@pytest.fixture
def counted_curl(story: Story) -> Iterator[None]:
    for node in story.nodes:
        ask(story, node, _CURL)
    yield
    for node in story.nodes:
        ask(story, node, f"rm -f /usr/local/bin/curl {_LOG}")


def _cost(story: Story, playbook: str) -> Counter[str]:
    counts = story.out / "counts.txt"
    counts.write_text("", encoding="utf-8")
    for node in story.nodes:
        ask(story, node, f": >{_LOG}")
    env = {"ANSIBLE_CALLBACK_PLUGINS": str(ROOT / "tests/scenarios/callbacks"), "KUBEREVIVE_COUNTS": str(counts)}
    # On a slow machine, an inspection would be too old to be used again.
    run = play(story, playbook, f"budget-{playbook}", "-e", "survey_max_age=600", env=env)
    assert (run.rc, run.changed) == (0, 0), run.text
    cost = Counter(counts.read_text(encoding="utf-8").split())
    cost["requests"] = sum(len(set(ask(story, node, f"cat {_LOG}").splitlines())) for node in story.nodes)
    return cost


@pytest.mark.usefixtures("counted_curl")
@pytest.mark.parametrize("playbook", ["diagnose", "recover-power-loss"])
def test_a_healthy_run_keeps_to_its_budget(story: Story, playbook: str) -> None:
    budget, cost = story.budget[playbook], _cost(story, playbook)
    if not cost <= Counter(budget):  # a slow machine may have made this run look twice
        cost &= _cost(story, playbook)
    assert cost <= Counter(budget), f"{playbook} costs {dict(cost)}"
    assert all(cost[what] > most * 0.7 for what, most in budget.items()), f"lower the budget to {dict(cost)}"
