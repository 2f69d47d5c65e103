"""calico-node logs why it ends as a warning, and then always the same words."""

import pytest
from test_faults import World, ago

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.addons.faults import last_words

LINE = "2026-01-02 03:04:05.678 [{}][9] startup/startup.go 571: {}".format


def ended(reason):
    lines = (LINE("WARNING", "an earlier warning"), LINE("WARNING", reason), LINE("INFO", "Clearing the address"))
    log = f"\n{ago(20)} stdout F ".join((*lines, LINE("WARNING", "Terminating"), "Calico node failed to start"))
    return World("", "calico-node").crashes(log)


@pytest.mark.parametrize(
    "reason",
    ["Calico node 'w2' is already using the IPv4 address 10.0.0.7.", "Couldn't autodetect an IPv4 address."],
)
def test_the_reason_is_the_last_warning(reason):
    assert ended(reason).diagnosed().summary.endswith(f"keeps exiting: {reason}")


def test_a_rejected_login_is_not_blamed_on_a_new_image():
    world = ended("Connection to the datastore is unauthorized error=connection is unauthorized: Unauthorized")
    assert world.revised({"image": "own:2"}).diagnosed() is None


@pytest.mark.parametrize("error", ["bird: Mesh_10_0_0_2: Error: Hold timer expired", "bird: Cannot open a socket"])
def test_routine_lines_of_bird_are_no_error(error):
    lines = (error, "bird: Mesh_10_0_0_2: State changed to start", "bird: Reconfigured")
    world = World("", "calico-node").down("Running")
    world.logs = [f"\n{ago(20)} stdout F ".join(lines)]
    world.diagnosed()
    assert [each.partition("w1: ")[2] for each in last_words(world.cluster, "kube-system/calico-node")][-1] == error
