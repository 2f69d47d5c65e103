"""The judge of the lab's shop."""

import pytest

from kr_lab.shop import unready, verdict_of

FIRST = ["1 w2 A 1 start", "2 w2 A 2 order"]
SECOND = ["9 w1 B 1 start", "9 w1 B 2 tick"]


@pytest.mark.parametrize(
    ("ledger", "lost", "second_writers", "unclean_stops"),
    [
        pytest.param(FIRST, 0, (), 0, id="one writer"),
        pytest.param([*FIRST, "3 w2 A 3 stop", *SECOND], 0, (), 0, id="moved"),
        pytest.param([*FIRST, *SECOND], 0, (), 1, id="moved after a power cut"),
        pytest.param([*FIRST, *SECOND, "9 w2 A 3 tick"], 0, ("w2",), 1, id="the old one still writes"),
        pytest.param([*FIRST, *SECOND, "9 w2 A 3 stop"], 0, ("w2",), 0, id="the old one stops too late"),
        pytest.param(SECOND, 2, (), 0, id="an empty volume"),
        pytest.param([FIRST[0], "2 w2 A 2 or"], 1, (), 0, id="a torn line"),
    ],
)
def test_the_ledger_shows_the_harm(ledger, lost, second_writers, unclean_stops) -> None:
    verdict = verdict_of((), ledger, FIRST)
    assert (verdict.lost, verdict.second_writers, verdict.unclean_stops) == (lost, second_writers, unclean_stops)
    assert verdict.is_harmed == bool(lost or second_writers)


def objects(replicas=2, ready="True"):
    return {
        "Deployment/web": {"spec": {"replicas": 2}, "status": {"readyReplicas": replicas}},
        "DaemonSet/agent": {},
        "CronJob/report": {"metadata": {"creationTimestamp": "1970-01-01T00:00:00Z"}},
        "Pod/agent-x": {"spec": {"nodeName": "w1"}, "status": {"conditions": [{"type": "Ready", "status": ready}]}},
    }


@pytest.mark.parametrize(
    ("found", "powered", "now", "down"),
    [
        (objects(), ["m1", "w1"], 100, []),
        (objects(replicas=1), ["m1", "w1"], 100, ["web lacks a replica"]),
        (objects(ready="False"), ["m1", "w1"], 100, ["agent is not ready on w1"]),
        (objects(ready="False"), ["m1"], 100, []),
        (objects(), ["m1", "w1", "w2"], 100, ["agent is not ready on w2"]),
        (objects(), ["m1", "w1"], 200, ["report is overdue"]),
        ({}, ["m1"], 100, [f"{name} is missing" for name in ("Deployment/web", "DaemonSet/agent", "CronJob/report")]),
    ],
)
def test_what_does_not_run_is_named(found, powered, now, down) -> None:
    assert unready(found, powered, now) == down
