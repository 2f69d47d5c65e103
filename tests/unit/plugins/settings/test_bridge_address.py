"""bridge_address: when it is planned, and its script on a real bridge in a network namespace of its own."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import changed
from builders.diagnosed import diagnose
from builders.pods import with_pods, without_sandbox
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan

SAID = r"failed to set bridge addr: \"cni0\" already has an IP address different from 10.244.2.1/24"
BRIDGE = "ip link add cni0 type bridge; ip link set cni0 up; ip addr add {} dev cni0"
TUNNEL = "ip link add flannel.1 type bridge; ip link set flannel.1 up; ip addr add {} dev flannel.1"
SHOW = "trap 'kr_value now \"$(kr_addresses_of cni0)\"' EXIT"


@pytest.mark.parametrize(("plugin", "is_offered"), [("flannel", True), ("bridge", False)])
def test_only_the_subnet_of_flannel_is_set_and_with_consent(plugin, is_offered):
    cluster = with_pods(without_sandbox(SAID))
    needs = replace(cluster.node("w1").kubelet.needs, plugins=(plugin,), programs=(("/opt/cni/bin", (plugin,)),))
    cluster = changed(cluster, "w1", "kubelet", needs=needs)
    steps, refusals = plan(cluster, diagnose(cluster)[0])
    assert "bridge_address" not in [step.kind for step in steps]
    assert ("repair.apply=bridge_address" in [no.consent for no in refusals]) is is_offered


def run(shell, tmp_path, *before, address="10.244.2.1/24", **more):
    machine = Machine(tmp_path, ["unshare", "--net", *shell])
    return machine.run("bridge_address.sh", "\n".join((*before, SHOW)), bridge="cni0", address=address, **more)


@pytest.mark.needs("root", "ip", "unshare")
def test_the_address_is_replaced_once_and_put_back(shell, tmp_path):
    first = run(shell, tmp_path, BRIDGE.format("10.244.1.1/24"), TUNNEL.format("10.244.2.0/32"))
    assert first.changed
    assert first.values["now"] == "10.244.2.1/24"
    assert not run(shell, tmp_path, BRIDGE.format("10.244.2.1/24")).changed
    assert run(shell, tmp_path, BRIDGE.format("10.244.2.1/24"), back="true").values["now"] == "10.244.1.1/24"


@pytest.mark.needs("root", "ip", "unshare")
@pytest.mark.parametrize(
    "site",
    [
        TUNNEL.format("10.244.1.0/32"),
        "ip link add eth0 type bridge; ip link set eth0 up; ip route add 10.244.2.0/24 dev eth0",
        "ip addr add 192.0.2.1/24 dev cni0",
    ],
    ids=["the tunnel has the old subnet", "another node has the new one", "the site has added an address"],
)
def test_a_bridge_that_may_be_right_is_left_alone(shell, tmp_path, site):
    answer = run(shell, tmp_path, BRIDGE.format("10.244.1.1/24"), site)
    assert answer.refused
    assert answer.values["now"] == "10.244.1.1/24"


@pytest.mark.needs("root", "ip", "unshare")
@pytest.mark.parametrize(("routed", "is_set"), [("10.244.2.0/25", True), ("10.244.2.128/25", False)])
def test_a_subnet_below_256_addresses_is_told_from_its_neighbour(shell, tmp_path, routed, is_set):
    site = f"ip link add eth0 type bridge; ip link set eth0 up; ip route add {routed} dev eth0"
    assert run(shell, tmp_path, BRIDGE.format("10.244.1.1/25"), site, address="10.244.2.129/25").changed is is_set
