"""pod_again.sh against an API server that answers from a table: the pod may be the only copy of its settings."""

from __future__ import annotations

import copy
import json

import pytest
from builders.small_steps import AT_ONCE, Machine

PODS = "/api/v1/namespaces/billing/pods"
TRICKY = 'hunter2 \\" "uid":"x", } \\\\'
POD = {
    "kind": "Pod",
    "metadata": {
        "name": "ledger",
        "uid": "u1",
        "resourceVersion": "7",
        "labels": {"uid": "kept", "status": "kept"},
        "managedFields": [{"fieldsV1": {"f:spec": {"f:containers": {}}}}],
    },
    "spec": {
        "containers": [{"name": "a", "env": [{"name": "PASSWORD", "value": TRICKY}]}],
        "nodeSelector": {"nodeName": "kept"},
        "nodeName": "w1",
    },
    "status": {"phase": "Failed"},
}
EXISTS, GONE = (409, '{"reason":"AlreadyExists"}'), (404, "{}")


def text(pod):
    return json.dumps(pod, separators=(",", ":"))


def pod_with(part, **fields):
    pod = copy.deepcopy(POD)
    pod[part] |= fields
    return pod


def run(tmp_path, shell, pod=POD, posts=(EXISTS, (201, "{}")), gets=None, **args):
    machine = Machine(tmp_path, shell)
    there = (200, text(pod))
    machine.answers(
        {
            f"GET {PODS}/ledger": gets or [there, there, GONE],
            f"POST {PODS}": list(posts),
            f"DELETE {PODS}/ledger": [there],
        }
    )
    answer = machine.run("pod_again.sh", AT_ONCE, pod="billing/ledger", **(args or {"uid": "u1"}))
    assert "hunter2" not in f"{vars(answer)}{(tmp_path / 'bin/curl.arguments').read_text()}"
    return machine, answer


def made(machine):
    return json.loads(machine.asked("POST")[-1].split(" ", 2)[2])


def test_the_pod_is_saved_for_root_alone_and_made_with_all_its_settings(tmp_path, shell):
    machine, answer = run(tmp_path, shell)
    assert answer.done
    assert [line.split()[0] for line in machine.asked("POST", "DELETE")] == ["POST", "DELETE", "POST"]
    assert '"propagationPolicy":"Orphan","preconditions":{"uid":"u1"}' in machine.asked("DELETE")[0]
    spec = {key: value for key, value in POD["spec"].items() if key != "nodeName"}
    assert made(machine) == {
        "kind": "Pod",
        "metadata": {"name": "ledger", "labels": POD["metadata"]["labels"]},
        "spec": spec,
    }
    (saved,) = tmp_path.rglob("*pod-billing.ledger*")
    assert (json.loads(saved.read_text()), saved.stat().st_mode & 0o777) == (POD, 0o600)


@pytest.mark.parametrize(
    "pod",
    [
        pod_with("spec", volumes=[{"name": "data", "hostPath": {"path": "/srv"}}]),
        pod_with("metadata", managedFields=[{"fieldsV1": {"f:spec": {"f:containers": {}, "f:nodeName": {}}}}]),
        pod_with("metadata", managedFields=[]),
    ],
    ids=["its data is there", "its author has named the node", "unknown"],
)
def test_a_pod_that_belongs_on_its_node_stays_there(tmp_path, shell, pod):
    assert made(run(tmp_path, shell, pod)[0])["spec"]["nodeName"] == "w1"


@pytest.mark.parametrize(
    ("pod", "trial", "why"),
    [
        (pod_with("spec", volumes=[{"name": "v", "ephemeral": {"volumeClaimTemplate": {}}}]), EXISTS, "ephemeral"),
        (pod_with("metadata", finalizers=["example.com/keep"]), EXISTS, "finalizer"),
        (pod_with("metadata", labels={"job-name": "migrate"}), EXISTS, "another object"),
        (pod_with("metadata", uid="u2"), EXISTS, "replaced"),
        (pod_with("status", phase="Running"), EXISTS, "not ended"),
        (POD, (403, '{"message":"exceeded quota"}'), "exceeded quota"),
        (POD, (422, '{"message":"hunter2","reason":"Invalid"}'), "HTTP 422 Invalid"),
    ],
)
def test_a_pod_that_would_lose_something_is_not_deleted(tmp_path, shell, pod, trial, why):
    machine, answer = run(tmp_path, shell, pod, [trial])
    assert why in answer.refused[1]
    assert (machine.asked("DELETE"), list(tmp_path.rglob("unfinished-*"))) == ([], [])


@pytest.mark.parametrize("is_there", [False, True], ids=["still missing", "made by hand"])
def test_the_next_run_makes_a_pod_that_was_only_deleted(tmp_path, shell, is_there):
    assert "is saved as" in run(tmp_path, shell, posts=[EXISTS, (500, "{}")])[1].failure
    (mark,) = tmp_path.rglob("unfinished-pod-billing.ledger")
    for name in ("asked", "keys"):
        (tmp_path / f"bin/curl.{name}").unlink()
    now = (200, text(pod_with("metadata", uid="u2"))) if is_there else GONE
    machine, answer = run(tmp_path, shell, posts=[(201, "{}")], gets=[now], mark=mark)
    assert (answer.done, mark.exists(), machine.asked("DELETE")) == (True, False, [])
    assert len(machine.asked("POST")) == (not is_there)
