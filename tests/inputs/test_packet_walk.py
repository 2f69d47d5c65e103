"""The walk of a packet must agree with the real kernel, and its changes must open the path and be undoable there."""

import os
import shutil
from contextlib import ExitStack

import pytest
from builders.namespaces import CONNECTIONS, Network

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.path_repair import repair_paths
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.walk import walk
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.packets.packet_path_apply import rows

VXLAN = """
ip link add flannel.1 address 02:00:00:00:00:0$N up type vxlan id 1 dstport 8472 dev eth0 nolearning
ip addr add 10.244.$N.0/32 dev flannel.1
ip route replace 10.244.$O.0/24 via 10.244.$O.0 dev flannel.1 onlink
ip neigh add 10.244.$O.0 dev flannel.1 lladdr 02:00:00:00:00:0$O
bridge fdb add 02:00:00:00:00:0$O dev flannel.1 dst 10.0.0.$O
"""
NFT = "nft 'table inet f {{ chain c {{ type filter hook {} priority 0; {}; }}; }}'"
# Name -> what breaks the node a, and words of the blame. Without words, nothing is broken.
MENDED = {
    "healthy": ("iptables -A INPUT -p tcp --dport 23 -j DROP; ip rule add fwmark 7 prohibit", ""),
    "bridge down": ("ip link set cni0 down", "cni0 of a is down"),
    "no gateway": ("ip addr flush cni0", "lacks the address 10.244.1.1"),
    "no bridge": ("ip link del cni0", "cni0 of the pods on a is gone"),
    "detached": ("ip link set veth2 nomaster", "veth2 of the pod at 10.244.1.2 is detached"),
    "wrong bridge": ("ip link add x up type bridge; ip link set veth2 master x", "in the wrong bridge x"),
    "veth down": ("ip link set veth2 down", "veth2 of a is down"),
    "no arp": ("ip link set cni0 arp off", "ARP is off"),
    "stolen address": ("ip addr add 10.244.2.2/32 dev lo", "has the address 10.244.2.2"),
    "no route": ("ip route del 10.244.2.0/24", "no route to 10.244.2.2"),
    "no own route": ("ip route del 10.244.1.0/24", "no route to 10.244.1."),
    "blackhole": ("ip route replace blackhole 10.244.2.0/24", "discards them"),
    "wrong gateway": ("ip route add 10.244.2.0/25 via 10.0.0.77", "the wrong way"),
    "node unreachable": ("ip route add unreachable 10.0.0.2", "discards them"),
    "rule": ("ip rule add to 10.244.0.0/16 prohibit", "an ip rule"),
    "vpn": ("ip route add default via 10.0.0.9 table 7; ip rule add from 10.244.1.0/24 lookup 7", "to table 7"),
    "neighbour": ("ip neigh replace 10.0.0.2 dev eth0 lladdr 02:00:00:00:09:09", "wrong MAC address"),
    "queue": ("tc qdisc add dev cni0 root pfifo limit 0", "the queue"),
    "no forwarding": ("echo 0 >/proc/sys/net/ipv4/ip_forward", "ip_forward is 0"),
    "one interface": ("echo 0 >/proc/sys/net/ipv4/conf/cni0/forwarding", "cni0.forwarding is 0"),
    "unfiltered": ("echo 0 >/proc/sys/net/bridge/bridge-nf-call-iptables", "bridge-nf-call-iptables is 0"),
    "policy": ("iptables -P FORWARD DROP", "the policy of the iptables chain FORWARD"),
    "legacy": ("iptables-legacy -A FORWARD -j REJECT", "iptables-legacy chain FORWARD"),
    "comment": ("""iptables -I INPUT -s 10.244.0.0/16 -m comment --comment 'a "b" $(c) *' -j DROP""", "chain INPUT"),
    "replies": ("iptables -I OUTPUT -p tcp --sport 6443 -j DROP", "drops replies"),
    "raw": ("iptables -t raw -A PREROUTING -i cni+ -j DROP", "chain PREROUTING"),
    "mark": ("iptables -t mangle -A PREROUTING -i eth0 -j MARK --set-mark 7; ip rule add fwmark 7 prohibit", "ip rule"),
    "dnat": ("iptables -t nat -I PREROUTING -d 10.96.0.10 -j DNAT --to-destination 10.0.0.99", "10.0.0.99 instead"),
    "snat": ("iptables -t nat -I POSTROUTING -s 10.244.1.0/24 -o eth0 -j SNAT --to-source 10.0.0.99", "the source"),
    "notrack": ("iptables -t raw -A PREROUTING -d 10.96.0.0/12 -j NOTRACK", "from the rules of their Service"),
    "nft policy": (NFT.format("input", "policy drop; ct state vmap { established : accept }"), "the policy of the nft"),
    "nft set": (NFT.format("forward", "tcp dport { 22, 70-90 } counter drop"), "a rule of the nftables chain c"),
    "nft own": (NFT.format("forward", "ip saddr 10.244.0.0/16 ip daddr 10.244.0.0/16 reject"), "rejects"),
    "three": ("ip link set cni0 down; ip route del 10.244.2.0/24; iptables -I FORWARD -j DROP", "is down"),
    "vxlan healthy": (":", ""),
    "vxlan port": ("iptables -A INPUT -p udp -j DROP", "UDP port 8472"),
}
OWNED = {
    "flushed": ("iptables -t nat -F", "kube-proxy"),
    "network policy": ("iptables -N cali-x; iptables -A cali-x -j DROP; iptables -I FORWARD -j cali-x", "policy"),
    "vxlan entry": ("bridge fdb del 02:00:00:00:00:02 dev flannel.1", "the network plugin"),
}


@pytest.fixture
def network(name):
    if os.geteuid() or not all(map(shutil.which, ("ip", "nft", "iptables-legacy"))):
        pytest.skip("needs root, iproute2, nftables and iptables")
    with ExitStack() as stack:
        made = Network(stack)
        for host in "ab" * name.startswith("vxlan"):
            made.sh(host, f"set -e; {VXLAN}")
        made.sh("a", f"set -e; {(MENDED | OWNED)[name][0]}")
        yield made


def agreed(network, world):
    """Return what loses each failing connection, after the kernel has confirmed every outcome."""
    outcomes = {each: walk(world, each) for each in CONNECTIONS}
    for each, outcome in outcomes.items():
        assert outcome.lost or outcome.is_open, (each, outcome.hops)
        assert network.connects(each, 0.1 if outcome.lost else 20) == outcome.is_open, (each, outcome.lost)
    return {each: outcome.lost for each, outcome in outcomes.items() if outcome.lost}


@pytest.mark.parametrize("name", MENDED)
def test_a_fault_is_named_mended_and_brought_back(network, name):
    world, words = network.world(), MENDED[name][1]
    lost = agreed(network, world)
    assert {each.host for each in lost.values()} == set("a" * bool(words))
    assert words in " ".join(each.says for each in lost.values())
    path_repair = repair_paths(world, lost)
    assert not path_repair.left
    made = list(
        rows("run", [{"host": m.host, "do": c.do, "undo": c.undo} for m in path_repair.corrected for c in m.changes])
    )
    make, back = "\n".join(each[1] for each in made), "\n".join(each[2] for each in made[::-1])
    assert len(network.change("a", make).splitlines()) == len(made)
    assert network.change("a", make) == ""
    assert [each for each in CONNECTIONS if not network.connects(each, 20)] == []
    assert len(network.change("a", take_back=back).splitlines()) == len(made)
    assert network.change("a", take_back=back) == ""
    assert [each for each in lost if network.connects(each, 0.1)] == []


@pytest.mark.parametrize("name", OWNED)
def test_what_another_component_owns_is_only_named(network, name):
    world = network.world()
    path_repair = repair_paths(world, agreed(network, world))
    assert not path_repair.corrected
    assert {OWNED[name][1] in each.owner and bool(each.command) for each in path_repair.left} == {True}
