"""A canary pod: what its tables mean, and that it is always deleted."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose
from builders.small_steps import AT_ONCE, Machine
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.health_tests.canary import (
    _pod,
    delete_canaries,
    renew_canary,
    start_canary,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.canary import PodCanary
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore

SPACE = "/api/v1/namespaces/kube-system"
CREATE = "canary_pod.sh"


def pod(status: str, node: str = "w1") -> list[object]:
    return ["c", "0/1", status, "0", "3s", "<none>", node, "<none>", "<none>"]


def warning(reason: str) -> list[object]:
    return ["1s", "Warning", reason, "pod/c", "", "kubelet", 'no plugin "a" in [{b}]', "1s", 1, "c.1"]


def table(*rows: list[object]) -> list[tuple[int, str]]:
    return [(200, json.dumps({"rows": [{"cells": row, "object": None} for row in rows]}, separators=(",", ":")))]


@pytest.mark.parametrize(
    ("ready", "code", "refused"),
    [("Ready,SchedulingDisabled", 201, ""), ("NotReady", 201, "not_ready"), ("Ready", 403, "rejected")],
)
def test_the_pod_and_its_latest_warning_are_read(
    shell: list[str], tmp_path: Path, ready: str, code: int, refused: str
) -> None:
    machine = Machine(tmp_path, shell)
    machine.answers(
        {
            "GET /api/v1/nodes/w1": table(["w1", ready, "<none>"]),
            f"POST {SPACE}/pods": [(code, "{}")],
            f"GET {SPACE}/pods/c": table(pod("ContainerCreating")),
            f"GET {SPACE}/events": table(warning("Old"), warning("New")),
            "GET /apis/scheduling.k8s.io/v1/priorityclasses": table(),
        }
    )
    answer = machine.run(CREATE, AT_ONCE, do="create", name="c", node="w1", pod="{}", seconds=1)
    assert (answer.refused or ("",))[0] == refused
    assert not (tmp_path / "vault").exists()
    wanted = {} if refused else {"pod": pod("ContainerCreating"), "warning": warning("New")}
    assert {key: json.loads(value) for key, value in answer.values.items()} == wanted


def test_what_is_unread_is_not_taken_for_absent(shell: list[str], tmp_path: Path) -> None:
    machine = Machine(tmp_path, shell)
    machine.answers({"GET /api/v1/nodes/w1": table(["w1", "Ready"]), f"POST {SPACE}/pods": [(201, "{}")]})
    machine.answers({"GET /api/v1/nodes/w1": [(200, '{"rows":[')]})
    answer = machine.run(CREATE, AT_ONCE, do="create", name="c", node="w1", pod="{}", seconds=1)
    assert (answer.refused or ("",))[0] == "unread"


@pytest.mark.parametrize(("value", "default", "node"), [(1000, False, None), (-1, False, "w1"), (1000, True, "w1")])
def test_no_pod_is_evicted_for_it(
    shell: list[str], tmp_path: Path, value: int, default: bool, node: str | None
) -> None:
    machine = Machine(tmp_path, shell)
    classes = table(["a", value, default, "5d"])
    machine.answers(
        {"GET /api/v1/nodes/w1": table(["w1", "Ready"]), "GET /apis/scheduling.k8s.io/v1/priorityclasses": classes}
    )
    machine.run(CREATE, do="create", name="c", node="w1", seconds=1, pod=json.dumps(_pod("c", "w1", "pause")))
    assert json.loads(machine.asked("POST")[0].split(" ", 2)[2])["spec"].get("nodeName") == node


@pytest.mark.parametrize(("code", "garbage", "deletes"), [(404, "collected", 0), (200, "left", 1)])
def test_an_object_without_its_owner_must_go(shell, tmp_path, code, garbage, deletes):
    machine = Machine(tmp_path, shell)
    machine.answers(
        {
            "GET /api/v1/nodes/w1": table(["w1", "Ready"]),
            f"POST {SPACE}/pods": [(201, "{}")],
            f"POST {SPACE}/configmaps": [(201, "{}")],
            f"GET {SPACE}/configmaps/c": [(code, "{}")],
        }
    )
    answer = machine.run(CREATE, AT_ONCE, do="create", name="c", node="w1", pod="{}", seconds=1, garbage="true")
    assert (answer.values["garbage"], len(machine.asked("DELETE"))) == (garbage, deletes)


@pytest.mark.parametrize(
    ("values", "state", "words"),
    [
        ({"pod": pod("Running")}, "ok", ""),
        ({"pod": pod("Pending", "<none>")}, "found", "it was not scheduled"),
        (
            {"pod": pod("Pending", "<none>"), "warning": warning("FailedScheduling")},
            "could_not_tell",
            "FailedScheduling",
        ),
        ({"pod": pod("ContainerCreating"), "warning": warning("FailedCreatePodSandBox")}, "found", "no plugin"),
        ({"pod": pod("Evicted")}, "could_not_tell", "Evicted"),
        ({}, "could_not_tell", "is unknown"),
        ({"pod": pod("ContainerCreating"), "warning": warning("FailedMount")}, "found", "about='volumes'"),
        ({"error": "HTTP 500 failed calling webhook"}, "found", "could not be created: HTTP 500"),
    ],
)
def test_only_a_failure_is_a_finding(values: dict[str, Any], state: str, words: str) -> None:
    said = "".join(f"@value {k} {v if isinstance(v, str) else json.dumps(v)}\n" for k, v in values.items())
    cluster, work = captured("current", "healthy"), Work(lambda *_: f"@value image r/pause:3\n{said}@done\n", "w1")
    canary = start_canary(work, cluster.node("w1"), cluster.node("m2"), 1)
    findings, outcomes = diagnose(replace(cluster, pod_canaries={"w1": canary}))
    (outcome,) = (o for o in outcomes if o.host == "w1" and o.code == "node.canary_failed")
    assert outcome.state == state
    assert words in f"{outcome.why}{findings}"


def test_it_is_deleted_after_an_error_too(tmp_path: Path) -> None:
    done = []

    def answers(script: str, args: dict[str, Any], host: str) -> str:
        done.append(args["do"])
        return "@late timeout\n" if args["do"] == "create" else "@value image r/pause:3\n@done\n"

    cluster, work, store = captured("current", "healthy"), Work(answers), RunStore(tmp_path)
    work.variables["groups"] = {"masters": ["m1"], "workers": ["w1"]}
    store.put_node(cluster.node("m1"))
    renew_canary(work, store, cluster.node("w1"), 1, garbage=False)
    delete_canaries(work, store, ["w1"])
    assert store.pods() == {"w1": PodCanary("the test pod: timeout")}
    assert done == ["pause", "create", "delete"]


def test_the_canary_of_a_killed_run_is_deleted_if_it_has_not_started_for_an_hour(shell, tmp_path):
    ages = {"a1": "5s", "a2": "3m20s", "a3": "59m", "b1": "60m", "b2": "3h5m", "b3": "2d4h", "not-ours": "9d"}
    machine = Machine(tmp_path, shell)
    rows = (
        [f"kuberevive-canary-{name}", "0/1", "Pending", 0 if name < "b2" else "0", age] for name, age in ages.items()
    )
    machine.answers({f"GET {SPACE}/pods": table(*([*row, "<none>"] for row in rows))})
    assert machine.run(CREATE, do="delete", name="c").done
    deleted = [line.split()[1].rpartition("/")[2] for line in machine.asked("DELETE")]
    assert deleted == ["c", "pods", *(f"kuberevive-canary-b{n}" for n in (1, 2, 3))]


@pytest.mark.parametrize("end", ['","reason":"Forbidden","code":403}', ""])
def test_a_rejection_is_given_in_the_words_of_the_api_server(end):
    status = '{"kind":"Status","metadata":{},"message":"pods \\"c\\" is forbidden: exceeded quota' + end
    said = {"image": "@value image r/pause:3\n@done\n", "canary_pod": f"@refused rejected HTTP 403 {status}\n"}
    cluster, work = captured("current", "healthy"), Work(lambda name, *_: said[name], "w1")
    canary = start_canary(work, cluster.node("w1"), cluster.node("m2"), 1)
    assert canary.untried.endswith('HTTP 403: pods "c" is forbidden: exceeded quota')


@pytest.mark.parametrize(("is_still", "count", "polls"), [("true", 2, 3), ("true", 1, 9), ("", 2, 9)])
def test_in_a_still_cluster_the_wait_ends_once_the_error_of_the_pod_repeats(shell, tmp_path, is_still, count, polls):
    machine = Machine(tmp_path, shell)
    machine.answers(
        {
            "GET /api/v1/nodes/w1": table(["w1", "Ready"]),
            f"POST {SPACE}/pods": [(201, "{}")],
            f"GET {SPACE}/pods/c": table(pod("ContainerCreating")),
            f"GET {SPACE}/events": table([*warning("FailedCreatePodSandBox")[:8], count, "c.1"]),
        }
    )
    clock = "KR_TICK=0; kr_tick() { :; }; kr_between_polls() { KR_TICK=$((KR_TICK + 6)); }"
    machine.run(CREATE, clock, do="create", name="c", node="w1", pod="{}", seconds=48, is_still=is_still)
    assert sum(f"{SPACE}/pods/c" in line for line in machine.asked("GET")) == polls


@pytest.mark.parametrize(("has_image", "image"), [("m2", "r/pause:3"), ("", None)])
def test_a_node_whose_pause_image_was_pruned_is_tried_with_that_of_a_peer(has_image, image):
    cluster, images = captured("current", "healthy"), []

    def answer(script, args, host):
        if script == "canary_pod":
            images.append(json.loads(args["pod"])["spec"]["containers"][0]["image"])
        return "@value image r/pause:3\n@done\n" if (script, host) == ("image", has_image) else ""

    work = Work(answer, "w1")
    work.cluster_known = lambda: cluster
    start_canary(work, cluster.node("w1"), cluster.node("m1"), 1)
    assert images == [image] * bool(image)
