"""Breaks the data plane of a 1+1 cluster in ways that a seed draws, and checks that each is named and repaired.

    PYTHONPATH=lab:tests .venv/bin/python -m scenarios.data_plane [--seed N] [--labs N] [NUMBER …]

Changes 1 to 30 are those of mishaps.py, and 31 to 60 those of stalls.py. Whether the cluster works is decided without
the product. Prints a row for each change, and the totals; docs/development/testing.md explains them.
"""

from __future__ import annotations

import json
import random
import re
import secrets
import time
from dataclasses import replace
from functools import partial
from shlex import quote

from scenarios import mishaps, stalls
from scenarios.mishaps import Scene
from scenarios.nodes import ask, succeeds
from scenarios.recovery import asked_for, is_kept, on_a_lab, repaired
from scenarios.runs import play
from scenarios.seeded import Outcome, main
from scenarios.story import Story
from scenarios.traffic import NODES, pods_and_service, pods_talk

__all__ = ["COUNT", "outcome_of", "works"]

COUNT = 60
_KUBECTL = "timeout 15 kubectl"


def outcome_of(seed: int, number: int) -> Outcome:
    """Play one change on a new cluster."""
    chance = random.Random(f"{seed}/{number}")
    kinds, encryption = (mishaps.KINDS, "") if number <= COUNT / 2 else (stalls.KINDS, "aescbc")
    story = Story(f"plane-{seed}-{number}", "", "v1.31", encryption, topology="1+1")
    with on_a_lab(story) as data:
        # These pods stay, so that both nodes have an application when the change comes.
        assert _start(story, "running", 180), f"{story.name}: the new cluster starts no pod"
        assert pods_talk(story, "running", 120), f"{story.name}: the new cluster has no network"
        kind = kinds[number % len(kinds)]
        mishap = kind(Scene(partial(ask, story), chance.choice(NODES), chance))
        ask(story, mishap.node, mishap.script)
        time.sleep(5)
        known = (number, kind.__name__[1:].replace("_", " "), mishap.says)
        if works(story, 30):
            return Outcome(*known, is_broken=False)
        seen = play(story, "diagnose", "diagnosis")
        first = next(iter(seen.report["findings"]), None)
        said = " ".join((first["host"], first["summary"], *first["evidence"])) if first else ""
        runs, __ = repaired(replace(story, allow=asked_for(seen)), most_runs=2)
        is_back = not runs[-1].rc and works(story, 90)
        return Outcome(
            *known,
            is_broken=True,
            first=f"{first['code']} on {first['host']}: {first['summary']}" if first else "no finding",
            is_called_healthy=seen.rc == 0 or (runs[-1].rc == 0 and not is_back),
            is_named=all(re.search(name, said, re.IGNORECASE) for name in mishap.names),
            is_repaired=is_back and bool(is_kept(story, data)),
        )


def works(story: Story, seconds: int) -> bool:
    """Tell whether the API, running pods and new pods work, in this order: a new pod can mend its node's bridge."""
    name = f"new-{secrets.token_hex(3)}"
    if not succeeds(story, "m1", f"{_KUBECTL} get secrets --all-namespaces"):
        return False
    # A taint may have evicted them. Nobody creates them again.
    if succeeds(story, "m1", "kubectl get pod running-m1 running-w1") and not pods_talk(story, "running", seconds):
        return False
    try:
        return _start(story, name, seconds) and pods_talk(story, name, seconds)
    finally:  # a pod that waits would be a hint for the product
        ask(story, "m1", f"{_KUBECTL} delete pod,service -l app={name}", rc=None)


def _start(story: Story, name: str, seconds: int) -> bool:
    """Create a pod on each node and their Service, and tell whether all pods become ready."""
    create = f"echo {quote(json.dumps(pods_and_service(name, story.nodes)))} | {_KUBECTL} create --validate=false -f -"
    return succeeds(
        story, "m1", f"{create} && kubectl wait --for=condition=Ready pod -l app={name} --timeout={seconds}s"
    )


if __name__ == "__main__":
    main(outcome_of, COUNT, __doc__)
