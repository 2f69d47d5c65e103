"""Test in network namespaces that the largest passing packet is measured, and that the cause of a loss is named."""

import os
import shutil
from contextlib import ExitStack
from dataclasses import replace

import pytest
from builders.namespaces import CONNECTIONS, Network
from builders.sh_files import sh_text

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.path_repair import repair_paths
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.walk import walk
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.traces import Connection
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.packets.packet_path_apply import rows

pytestmark = pytest.mark.skipif(os.geteuid() != 0 or not shutil.which("nft"), reason="needs root and nftables")

# The pod 10.244.1.2 on a asks. A process in its namespace stands for its container.
ASKING = """
NL='
' KR_FACTOR=1 KR_ARG_REQUESTS=$1 KR_ARG_SIZED=$2 KR_ARG_PORTS=$3
kr_limit() { timeout "$@"; }
kr_have() { command -v "$1" >/dev/null; }
kr_value() { :; }
holder=$(nsenter --net=/run/netns/10.244.1.2 sh -c 'sleep 60 >/dev/null 2>&1 & echo $!')
trap 'kill $holder' EXIT
"""
LONG = "-s 10.244.0.0/16 -m length --length"
NO_ICMP = "iptables -I OUTPUT -p icmp -j DROP"
NFT = "nft 'add table inet f; add chain inet f c { type filter hook forward priority 0; }; add rule inet f c %s drop'"
NARROW_ROUTE = "ip route replace 10.244.2.0/24 via 10.0.0.2 mtu lock 1300"


@pytest.fixture
def network():
    with ExitStack() as stack:
        yield Network(stack)


def ask(network, word, *args):
    script = sh_text("pod_requests.sh").replace("kr_pod_process() {", "kr_pod_process() { KR_POD_PID=$holder; return")
    said = network.sh("a", ASKING + script + sh_text("further_requests.sh"), *args)
    return [line.split()[1:] for line in said.splitlines() if line.startswith(word)]


def measured(network):
    """Return the size that the pod sends, and the size that passes."""
    (row,) = ask(network, "sized", "0 1 uid pod_to_pod 10.244.2.2 61009", "0 61009", "")
    return int(row[3]), int(row[4])


@pytest.mark.parametrize(
    ("host", "fault", "sizes"),
    [
        ("a", "true", (1500, 1500)),
        ("a", "ip link set eth0 mtu 1400", (1400, 1400)),  # the node tells the pod
        ("a", "ip -n 10.244.1.2 route replace default via 10.244.1.1 mtu 1450", (1450, 1450)),
        ("b", "iptables -I FORWARD -p udp -j DROP", (1500, 0)),
    ],
)
def test_a_path_that_does_not_lose_by_size_is_not_blamed(network, host, fault, sizes):
    network.sh(host, fault)
    assert measured(network) == sizes


@pytest.mark.parametrize(
    ("host", "fault", "passes", "named", "is_corrected"),
    [
        ("b", f"iptables -t raw -I PREROUTING -i eth0 {LONG} 1401:65535 -j DROP", 1400, "chain PREROUTING on b", True),
        ("a", "iptables -I FORWARD -m length ! --length 0:1499 -j DROP", 1499, "chain FORWARD on a", True),
        ("b", NFT % "meta length > 600", 600, "nftables chain c on b", True),
        ("b", "ip link set eth0 mtu 1280", 1284, "the MTU of eth0 on b is 1280", True),
        ("a", "ip link set veth2 mtu 1000", 1004, "the MTU of veth2 on a is 1000", True),
        ("a", f"{NARROW_ROUTE}; {NO_ICMP}", 1300, "the route to 10.244.2.0/24 on a has the MTU 1300", False),
    ],
)
def test_the_size_that_passes_is_measured_and_its_cause_named(network, host, fault, passes, named, is_corrected):
    network.sh(host, fault)
    assert measured(network) == (1500, passes)
    large, world = replace(CONNECTIONS[1], protocol="udp", port=61009, size=passes + 1), network.world()
    lost = walk(world, large).lost
    assert named in lost.says
    assert f"above {passes:,} bytes" in lost.says
    corrected = repair_paths(world, [large]).corrected
    assert bool(corrected) == is_corrected
    changes = [{"host": at.host, "do": each.do, "undo": each.undo} for at in corrected for each in at.changes]
    for at, row, __ in rows("run", changes):
        network.change(at, row)
    assert not is_corrected or measured(network) == (1500, 1500)


def test_a_node_port_that_answers_one_without_rules_and_those_behind_a_firewall_are_told_apart(network):
    network.sh(
        "b",
        """iptables -t nat -N KUBE-NODEPORTS; iptables -t nat -A KUBE-SERVICES -j KUBE-NODEPORTS
        iptables -t nat -A KUBE-NODEPORTS -p tcp --dport 30080 -j DNAT --to-destination 10.244.2.2:80
        iptables -t raw -A PREROUTING -p tcp --dport 30082 -j DROP""",
    )
    said = ask(network, "port", "", "", "\n".join(f"10.0.0.2 {port}" for port in (30080, 30081, 30082)))
    assert sorted(row[1:] for row in said) == [["30080", "answered"], ["30081", "reset"], ["30082", "timeout"]]
    world = network.world()
    tried = (Connection("a", "node", "node_port", "10.0.0.2", port, to_host="b") for port in (30080, 30081, 30082))
    served, missing, dropped = (walk(world, each).lost for each in tried)
    assert (served, missing.code, missing.owner) == (None, "network.service_rules_missing", "kube-proxy")
    assert "--dport 30082 -j DROP" in dropped.culprit
    assert dropped.changes[0].do[4] == "-D"


@pytest.mark.parametrize(
    ("rule", "code"),
    [
        ("-p tcp --dport 1024:65535 -j DROP", "network.packets_lost"),
        ("-p tcp --dport 30080 -m comment --comment 'do not open' -j DROP", ""),
    ],
)
def test_a_node_port_gets_no_exception_that_only_nodes_would_use(network, rule, code):
    network.sh("b", f"iptables -t raw -A PREROUTING {rule}")
    lost = walk(network.world(), Connection("a", "node", "node_port", "10.0.0.2", 30080, to_host="b")).lost
    assert (lost.code, lost.changes) == (code, ())
