"""The paths of volumes that a node has lost, as an API server tells them."""

import pytest
from builders.silent import compact, pod, volume
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.volume_paths import parse


@pytest.fixture
def machine(shell, tmp_path):
    return Machine(tmp_path, shell)


def read(machine, pods_status=200):
    pods = [pod("db-0", claim="data-db-0", volumes=[{"name": "up", "hostPath": {"path": "/mnt/my files"}}])]
    volumes = [volume("pv-1", "data-db-0", "w1", local={"path": "/mnt/pgdata"}), volume("pv-2", "far")]

    def table(items):
        return compact({"rows": [{"cells": [], "object": item} for item in items]})

    machine.answers(
        {"GET /api/v1/pods": [(pods_status, table(pods))], "GET /api/v1/persistentvolumes": [(200, table(volumes))]}
    )
    answer = machine.run("volume_paths.sh", nodes="w1", precheck="yes")
    assert answer.done, answer.why
    assert "hunter2" not in "".join(answer.rest)
    return parse(answer.rest, 1)


def test_an_api_server_tells_the_paths(machine):
    found = read(machine)
    assert found.pods["uid-db-0"].host_paths == ("/mnt/my files",)
    assert found.pods["uid-db-0"].claims == ("shop/data-db-0",)
    assert found.claims["shop/data-db-0"].volume == "pv-1"
    assert {name: stored.path for name, stored in found.volumes.items()} == {"pv-1": "/mnt/pgdata"}


@pytest.mark.parametrize("status", [403, 404])
def test_a_list_that_is_refused_tells_nothing(machine, status):
    found = read(machine, status)
    assert str(status) in found.unread
    assert found.volumes == {}
