"""After webhook_ignore, the workloads that lack pods are retried at once, and no other workload is changed."""

from __future__ import annotations

import json

import pytest
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry

APPS = "/apis/apps/v1"
HOOK = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/engine"
CELLS = {
    "daemonsets": [["short", 10, 9, 9, 9, 9, "a=b,c=d"], ["unready", 3, 3, 0, 3, 0, "<none>"]],
    "replicasets": [["short", 2, 0, 0], ["old", 0, 0, 0], ["shrinking", 9, 10, 10]],
    "statefulsets": [["short", "9/10", "4d"], ["whole", "3/3", "4d"]],
}
SHORT = [f"{APPS}/namespaces/shop/{kind}/short/status" for kind in CELLS]


def table(rows):
    items = [{"cells": cells, "object": {"metadata": {"name": cells[0], "namespace": "shop"}}} for cells in rows]
    return json.dumps({"kind": "Table", "rows": items}, separators=(",", ":"))


@pytest.fixture
def machine(shell, tmp_path):
    made = Machine(tmp_path, shell)
    made.answers({f"GET {APPS}/{kind}": [(200, table(rows))] for kind, rows in CELLS.items()})
    made.answers({f"PATCH {path}": [(200, "{}")] for path in (HOOK, *SHORT)})
    return made


def ignored(machine, before=""):
    """Run the scripts of webhook_ignore, and return their lines after the one about the webhook."""
    registry.load()
    scripts = registry.KINDS["webhook_ignore"].scripts
    assert scripts.endswith("api_patch.sh workload_retry.sh")
    one_list_at_a_time = 'kr_api_pages() { curl "$KR_URL$4"; }'  # the stub of curl answers only one URL
    answer = machine.run(scripts, f"{one_list_at_a_time}\n{before}", paths=HOOK, bodies="[]")
    assert (answer.done, answer.failure) == (True, ""), answer.rest
    return answer.lines[1:]


def test_only_workloads_that_lack_pods_are_retried_and_no_annotation_stays(machine):
    assert ignored(machine) == ["made the controllers retry the workloads that lack pods (3)"]
    bodies = [f'{{"metadata":{{"annotations":{{"kuberevive.io/retry":{value}}}}}}}' for value in ('"run1"', "null")]
    assert machine.asked("PATCH") == [f"PATCH {HOOK} []", *(f"PATCH {at} {body}" for at in SHORT for body in bodies)]


@pytest.mark.parametrize(
    ("request_", "code", "reasons"),
    [
        (f"PATCH {SHORT[0]}", 403, ["shop/daemonsets/short could not be changed: HTTP 403"]),
        (f"PATCH {SHORT[0]}", 404, []),  # deleted meanwhile
        (f"GET {APPS}/daemonsets", 500, ["not all workloads could be listed: 500"]),
    ],
)
def test_a_failure_is_named_and_does_not_stop_the_other_workloads(machine, request_, code, reasons):
    machine.answers({request_: [(code, "{}")]})
    assert ignored(machine) == [
        "made the controllers retry the workloads that lack pods (2)",
        *(f"some pods may take 17 minutes to be created, because {reason}" for reason in reasons),
    ]


def test_the_retries_end_before_the_time_limit_of_the_step(machine):
    slow_patches = f"kr_list_clock() {{ KR_UP=$(($(grep -c ^PATCH {machine.root}/bin/curl.asked) * 100)); }}"
    assert ignored(machine, slow_patches) == [
        "made the controllers retry the workloads that lack pods (1)",
        "some pods may take 17 minutes to be created, because there are too many workloads",
    ]
