"""No packet of a running virtual machine leaves its lab, and faults reach that machine. Only in make test-all."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from builders.isolation import CONNECT, OUTCOMES, on_a_host

from kr_lab import qemu
from kr_lab.faults import Fault, Step, inject
from kr_lab.network import bridge_of
from kr_lab.node import node_sh, try_sh
from kr_lab.state import Lab, load
from scenarios.recovery import on_a_lab
from scenarios.shards import is_first_shard_of_all
from scenarios.story import ROOT, Story

__test__ = is_first_shard_of_all()

# The test's host borrows the machine's tap, and becomes its gateway.
_BORROW = """
tap=$1 gateway=$2 bridge=$3 program=$4; shift 4
ip link add node up type bridge; ip address add "$gateway/24" dev node
nsenter --net="$outside" ip link set "$tap" netns $$
trap 'ip link set "$tap" netns "$outside"; nsenter --net="$outside" ip link set "$tap" master "$bridge" up' EXIT
ip link set "$tap" master node up
"$@" ip neighbour flush dev eth0
"$@" python3 -c "$program"
"""


@pytest.fixture(scope="module")
def lab() -> Iterator[Lab]:
    story = Story("virtual-node", "", "v1.31", topology="1+1", vm=("w1",))
    with on_a_lab(story):
        yield load(story.lab)


def test_the_only_card_is_on_the_bridge_that_the_rules_isolate(lab):
    [node], bridge = lab.virtual_nodes, bridge_of(lab)
    assert node_sh(lab, node, "ls -d /sys/class/net/*/device").split() == ["/sys/class/net/eth0/device"]
    assert Path("/sys/class/net", qemu.tap(lab, node), "master").resolve().name == bridge
    listed = subprocess.check_output(["nft", "list", "table", "inet", lab.network], text=True)
    assert f'iifname "{bridge}" oifname != "{bridge}" reject' in listed


@pytest.mark.parametrize(("bridge", "error"), OUTCOMES)
def test_the_host_routes_nothing_out_of_the_bridge_of_a_virtual_machine(lab, bridge, error):
    [node] = lab.virtual_nodes
    on_node = [str(ROOT / "lab/lab"), "exec", "--name", lab.name, node.name, "--"]
    arguments = [qemu.tap(lab, node), lab.gateway, bridge_of(lab), CONNECT, *on_node]
    assert on_a_host(bridge, _BORROW, arguments).strip() == error


def test_a_fault_installs_a_program_with_its_libraries(lab):
    [node] = lab.virtual_nodes
    assert try_sh(lab, node, "haproxy -v").returncode == 127
    inject(lab, Fault("install", "", (node.name,), (Step("install", "/usr/sbin/haproxy", "nodes", ()),)))
    assert "HAProxy version" in node_sh(lab, node, "haproxy -v")


def test_a_fault_lets_a_certificate_expire_and_keeps_its_link_and_key(lab):
    [node], file = lab.virtual_nodes, "/var/lib/kubelet/pki/kubelet-client-current.pem"
    kept, is_valid = f"readlink {file}; openssl pkey -pubout -in {file}", f"openssl x509 -checkend 0 -in {file}"
    node_sh(lab, node, is_valid)
    before = node_sh(lab, node, kept)
    inject(lab, Fault("expire", "", (node.name,), (Step("expire", "kubelet", "nodes", ()),)))
    assert try_sh(lab, node, is_valid).stdout.strip() == "Certificate will expire"
    assert node_sh(lab, node, kept) == before
