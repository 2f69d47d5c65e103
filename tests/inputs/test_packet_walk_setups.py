"""The walk must agree with the real kernel under Calico's rules, in nftables mode, and with old or missing tools."""

import os
import shutil
from contextlib import ExitStack
from dataclasses import replace

import pytest
from builders.agents import CALICO_BGP, CALICO_VXLAN, NFTABLES_MODE, OLD_IPTABLES
from builders.namespaces import CONNECTIONS, Network

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.owners import PLUGIN, PROXY
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.path_repair import repair_paths
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.trip import NO_RULES
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.walk import walk

TO_POD, FROM_POD, TO_API, TO_DNS, *__, OF_KUBELET = CONNECTIONS
FIREWALL = "nft 'table inet f {{ chain c {{ type filter hook {} priority 10; {}; }}; }}'".format
MARKED = "iptables -A KUBE-FORWARD -m mark --mark 0x4000/0x4000 -j ACCEPT"
NO_BGP = "iptables -A INPUT -p tcp --dport 179 -j DROP"
NO_ROUTE = "ip route del 10.244.$O.0/24"
UNPRIVILEGED = ("setpriv", "--bounding-set", "-sys_module")


def without(program):
    return f"mkdir -p /run/without; touch /run/without/{program}"


@pytest.fixture
def network():
    if os.geteuid() or not all(map(shutil.which, ("ip", "nft", "iptables", "ipset", "setpriv"))):
        pytest.skip("needs root, iproute2, nftables, iptables and ipset")
    with ExitStack() as stack:
        made = Network(stack)
        made.listen("a", "10.244.1.2", 81)
        yield made


def prepared(network, both=":", a=":", b=":"):
    """Run a script on both nodes and one more on each, and return the dumps."""
    for host, own in (("a", a), ("b", b)):
        network.sh(host, f"set -e\n{both}\n{own}")
    return replace(network.world(), services=("10.96.0.1", "10.96.0.10"))


def lost_by(network, world, connection):
    """Return what the walk blames for a connection that the kernel does not make."""
    assert not network.connects(connection, 0.1)
    outcome = walk(world, connection)
    assert outcome.lost, outcome.hops
    return outcome.lost


def doubts(world, connection):
    """Return what is unread on a path on which nothing is blamed."""
    outcome = walk(world, connection)
    assert outcome.lost is None
    return " ".join(each.says for each in outcome.hops if each.state == "unread")


@pytest.mark.parametrize(
    "setup",
    [CALICO_VXLAN + OLD_IPTABLES, CALICO_BGP, NFTABLES_MODE],
    ids=["vxlan with old iptables", "bgp", "nftables"],
)
def test_a_healthy_setup_is_followed_to_the_end(network, setup):
    world = prepared(network, setup)
    assert network.reached(CONNECTIONS, CONNECTIONS) == set(CONNECTIONS)
    assert [(each, walk(world, each)) for each in CONNECTIONS if not walk(world, each).is_open] == []


@pytest.mark.parametrize(
    ("setup", "fault", "connection"),
    [
        (MARKED, "-P FORWARD DROP", TO_POD),
        (CALICO_BGP, "-A INPUT -p tcp -m multiport --dports 6443 -j DROP", OF_KUBELET),
    ],
    ids=["bridge", "calico"],
)
def test_an_accept_for_marked_packets_hides_no_drop_from_old_iptables(network, setup, fault, connection):
    world = prepared(network, f"{setup}\n{OLD_IPTABLES}", a=f"iptables {fault}")
    lost = lost_by(network, world, connection)
    assert (lost.host, lost.culprit) == ("a", f"iptables -t filter {fault}")
    assert not repair_paths(world, [connection]).left
    assert "without the program nft" in doubts(prepared(network, without("nft")), connection)


def test_a_rule_that_old_iptables_shows_in_part_is_not_rewritten(network):
    world = prepared(network, OLD_IPTABLES, a="iptables -I INPUT -p tcp --dport 6443 -j DROP")
    lost = lost_by(network, world, OF_KUBELET)
    assert ("only nft shows" in lost.culprit, lost.changes) == (True, ())


def test_a_drop_for_marked_packets_is_not_blamed_without_nft(network):
    drop = "iptables -N KUBE-FIREWALL; iptables -A KUBE-FIREWALL -m mark --mark 0x8000/0x8000 -j DROP"
    world = prepared(network, f"{drop}; iptables -I INPUT -j KUBE-FIREWALL; {without('nft')}\n{OLD_IPTABLES}")
    assert network.connects(OF_KUBELET, 20)
    assert "without the program nft" in doubts(world, OF_KUBELET)


@pytest.mark.parametrize(
    ("fault", "words"),
    [
        (FIREWALL("input", "udp dport 4789 drop"), "UDP port 4789"),
        ("iptables -A FORWARD -j REJECT", "chain FORWARD on a rejects"),
        ("ip link set cali2 down", "cali2 of a is down"),
    ],
    ids=["tunnel", "forward", "interface"],
)
def test_a_loss_behind_an_unread_ipset_is_named(network, fault, words):
    assert words in lost_by(network, prepared(network, CALICO_VXLAN + without("ipset"), a=fault), TO_POD).says


def test_only_a_privileged_pod_lends_its_ipset(network):
    network.run_as("b", "calico-node")
    network.run_as("a", "kube-proxy", *UNPRIVILEGED)
    world = prepared(network, CALICO_VXLAN + without("ipset"), a="ipset flush peers")
    assert "on a cannot be evaluated without the program ipset" in doubts(world, TO_POD)
    network.run_as("a", "calico-node")
    assert "non-allowed hosts" in lost_by(network, network.world(), TO_POD).culprit


@pytest.mark.parametrize("fault", ["ipset flush peers", "iptables -D cali-to-wl-dispatch 1"])
def test_what_calico_has_not_learnt_is_no_policy(network, fault):
    lost = lost_by(network, prepared(network, CALICO_VXLAN, a=fault), TO_POD)
    assert (lost.host, lost.owner, "5473" in lost.command) == ("a", PLUGIN, True)


def test_a_drop_by_a_policy_stays_with_the_policies(network):
    lost = lost_by(network, prepared(network, CALICO_VXLAN, a="iptables -I cali-tw-any -j DROP"), TO_POD)
    assert lost.command == "kubectl get networkpolicies -A"


@pytest.mark.parametrize(
    ("setup", "fault", "words"),
    [
        (CALICO_BGP, "ip route del 10.244.1.2", "route of a for packets to 10.244.1.2"),
        (CALICO_BGP, "ip route add default via 10.0.0.9 table 7; ip rule add from 10.244.2.0/24 lookup 7", "table 7"),
        (FIREWALL("prerouting", "fib saddr . iif oif missing drop"), "ip route add 10.244.1.2 dev eth0", "wrong way"),
    ],
    ids=["no route", "ip rule", "nftables"],
)
def test_the_route_is_blamed_for_the_drop_of_a_reverse_path_filter(network, setup, fault, words):
    lost = lost_by(network, prepared(network, setup, a=fault), FROM_POD)
    assert (words in lost.says, lost.kind in ("route", "ip rule")) == (True, True)


@pytest.mark.parametrize("third", [":", "ip route add 10.244.3.0/24 via 10.0.0.3 proto bird"], ids=["all", "some"])
def test_routes_that_are_gone_are_blamed_on_the_closed_port_of_bgp(network, third):
    world = prepared(network, f"{CALICO_BGP}\n{NO_ROUTE}; {NO_BGP}; {third}")
    world = replace(world, nodes={**world.nodes, "10.0.0.3": "c"})
    lost = lost_by(network, world, TO_POD)
    assert ("--dport 179 -j DROP" in lost.culprit, "BGP" in lost.says, bool(lost.changes)) == (True, True, True)


@pytest.mark.parametrize("closed", [":", NO_BGP], ids=["open", "one way"])
def test_a_port_of_bgp_that_one_node_can_reach_is_not_blamed(network, closed):
    world = prepared(network, f"{CALICO_BGP}\n{NO_ROUTE}", a=closed)
    assert "TCP port 179" in doubts(world, TO_POD)
    lost = lost_by(network, prepared(network, "ip route del default"), TO_POD)
    assert (lost.kind, "TCP port 179" in lost.command) == ("route", True)


@pytest.mark.parametrize("fault", ["iptables -D cali-to-wl-dispatch 1", "ip neigh del 10.244.2.0 dev vxlan.calico"])
def test_a_closed_port_of_typha_explains_what_calico_has_not_learnt(network, fault):
    closed = "iptables -A INPUT -p tcp --dport 5473 -j DROP"
    world = prepared(network, CALICO_VXLAN, a=fault, b=closed)
    assert lost_by(network, world, TO_POD).owner == PLUGIN
    network.run_as("b", "calico-typha")
    lost = lost_by(network, network.world(), TO_POD)
    assert (lost.host, "--dport 5473" in lost.culprit, "Typha" in lost.says) == ("b", True, True)


def test_the_way_to_typha_may_be_lost_by_the_plugin_itself(network):
    network.run_as("b", "calico-typha")
    world = prepared(network, CALICO_VXLAN, a="ip route add blackhole 10.0.0.2 proto 80")
    assert lost_by(network, world, FROM_POD).culprit.startswith("blackhole 10.0.0.2")


def test_a_drop_behind_a_map_of_backends_is_named(network):
    world = prepared(network, NFTABLES_MODE, a=FIREWALL("forward", "tcp dport 80-81 drop"))
    assert "tcp dport 80-81 drop" in lost_by(network, world, TO_DNS).culprit
    world = prepared(network, a="nft delete table inet f; " + FIREWALL("forward", "tcp dport 81 drop"))
    assert "port 81 of 10.244.1.2" in walk(world, TO_DNS).lost.says


@pytest.mark.parametrize(
    "flush",
    ["flush ruleset", "flush table kube-proxy", "flush map kube-proxy served", "flush chain kube-proxy nat-prerouting"],
)
def test_a_flushed_table_of_kube_proxy_is_left_to_a_new_pod(network, flush):
    lost = lost_by(network, prepared(network, NFTABLES_MODE, b=f"nft {flush}"), TO_API)
    assert (lost.host, lost.code, lost.owner) == ("b", NO_RULES, PROXY)


def test_tables_that_are_flushed_everywhere_are_only_missed_where_kube_proxy_runs(network):
    assert "no rule that was read" in doubts(prepared(network, "nft flush ruleset"), TO_API)
    network.run_as("b", "kube-proxy")
    assert lost_by(network, prepared(network), TO_API).code == NO_RULES
    assert "no rule that was read" in doubts(prepared(network, "iptables -t mangle -N KUBE-PROXY-CANARY"), TO_API)


def test_tables_that_were_not_read_are_not_missing(network):
    network.run_as("b", "kube-proxy", *UNPRIVILEGED)
    assert "nft is missing" in doubts(prepared(network, NFTABLES_MODE, b=without("nft")), TO_API)


def test_a_service_without_endpoints_is_no_fault_of_the_table(network):
    moved = "delete element kube-proxy served { 10.96.0.10 . tcp . 53 }"
    moved += "; add element kube-proxy empty { 10.96.0.10 . tcp . 53 : drop }"
    lost = lost_by(network, prepared(network, f"{NFTABLES_MODE}nft '{moved}'"), TO_DNS)
    assert ("no endpoint" in lost.says, lost.code) == (True, "")


def test_only_the_cni_file_in_use_names_the_bridge(network):
    files = """cd /run/etc/cni/net.d; echo '"bridge": "cni-podman0", "subnet": "10.88.0.0/16"' >p.conf
        echo '"subnet": "10.244.'$N'.0/24"' >a.conflist"""
    world = prepared(network, files, a="ip link del cni0")
    assert "the bridge cni0 of the pods on a is gone" in lost_by(network, world, TO_POD).says
    assert world.kernels["a"].subnets == ("10.244.1.0/24",)
