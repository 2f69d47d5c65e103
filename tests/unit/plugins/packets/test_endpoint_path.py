"""Test the way of a node to a load balancer of the API that no node owns, and that other nodes reach."""

from dataclasses import replace

import pytest
from builders.recorded_kernels import broken, first

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.kernel_hops import world_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.path_repair import (
    by_hand,
    repair_paths,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.walk import walk
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.traces import Connection

API = "10.77.2.10"
DEAD = ("neighbours", "", "10.77.2.99 dev eth0 FAILED\n")


def nat(to):
    rule = f"-A OUTPUT -d {API}/32 -p tcp -m tcp --dport 6443 -j DNAT --to-destination {to}"
    return "nft.iptables", "-A PREROUTING", f"{rule}\n-A PREROUTING"


def held(device):
    return "addresses", "", f"1: {device}    inet {API}/32 scope global {device}\n"


def path_repair(*edits, endpoints=(API,)):
    world = replace(world_of(broken(*edits)), endpoints=endpoints)
    return repair_paths(world, [Connection("w1", "kubelet", "apiserver", API, 6443)])


@pytest.mark.parametrize(
    ("edits", "command"),
    [
        ([("routes", "", f"blackhole {API}\n")], f"ip route del blackhole {API}"),
        ([("routes", "", f"{API} via 10.77.2.99 dev eth0\n"), DEAD], f"ip route del {API} via 10.77.2.99"),
        ([("routes", "", "10.77.2.8/30 via 10.77.2.99 dev eth0\n"), DEAD], f"ip route add {API} dev eth0"),
        ([nat("10.77.2.99")], "iptables -w -t nat -"),
        ([held("lo")], f"ip addr del {API}/32 dev lo"),
    ],
)
def test_what_keeps_one_node_from_the_balancer_is_corrected(edits, command):
    found = path_repair(*edits)
    assert not found.left
    assert [by_hand(lost)[: len(command)] for lost in found.corrected] == [command]


def test_an_address_that_a_daemon_may_manage_is_only_named():
    (lost,) = path_repair(held("eth0")).left
    assert (lost.changes, "keepalived" in lost.command) == ((), True)


@pytest.mark.parametrize("edit", [nat("10.77.2.11"), ("routes", "", f"{API} via 10.77.2.1 dev eth0\n")])
def test_a_way_that_may_lead_to_an_api_server_is_not_blamed(edit):
    found = path_repair(edit)
    assert (found.corrected, found.left) == ((), ())


@pytest.mark.parametrize("edits", [[nat("10.77.2.99")], [held("lo")]])
def test_nothing_is_blamed_unless_another_node_reaches_the_balancer(edits):
    found = path_repair(*edits, endpoints=())
    assert (found.corrected, found.left) == ((), ())


@pytest.mark.parametrize(("port", "is_lost"), [(6443, True), (2379, False)])
def test_a_rule_that_stops_a_balancer_outside_the_inventory_is_blamed(port, is_lost):
    world = world_of(broken(first(f"-A INPUT -p tcp -m tcp --dport {port} -j REJECT")))
    lost = walk(world, Connection("w1", "balancer", "apiserver", "10.77.2.21", 6443, source=API, to_host="w1")).lost
    assert (lost is not None and f"rejects packets from {API} to TCP port 6443" in lost.says) == is_lost
