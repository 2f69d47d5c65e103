"""The files of a peer get this node's addresses, and keep the virtual IP."""

from __future__ import annotations

import random

import pytest
from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.node_values import swaps_of

HEALTHY = captured("current", "healthy")
VIP, PEER, OWN = "10.0.0.100", "10.0.0.11", "10.0.0.12"


def swaps(theirs, ours, endpoint="lb.example", member=PEER):
    cluster = changed(HEALTHY, "m1", "kubelet", addresses=tuple(theirs), kubeconfig_server=f"https://{endpoint}:6443")
    cluster = changed(cluster, "m1", "etcd", peer_urls=(f"https://{member}:2380",))
    cluster = changed(cluster, "m2", "kubelet", addresses=tuple(ours))
    return {old: new for old, new in swaps_of(cluster.node("m1"), cluster.node("m2")).items() if old != "m1"}


@pytest.mark.parametrize("interface", ["lo", "vrrp.51", "eth0"])
@pytest.mark.parametrize("known", [{}, {"endpoint": VIP, "member": "etcd.example"}])
@pytest.mark.parametrize("more", [[], [("lo", VIP)], [("docker0", "172.17.0.1")]])
def test_a_virtual_ip_that_the_probe_did_not_recognise_stays(interface, known, more):
    assert swaps([(interface, VIP), ("eth0", PEER)], [("eth0", OWN), *more], **known) == {PEER: OWN}


def test_the_endpoint_stays_even_if_an_address_is_free_for_it():
    assert swaps([("eth0", PEER), ("eth1", VIP)], [("eth0", OWN), ("eth1", "10.0.0.13")], VIP) == {PEER: OWN}


def test_each_network_is_mapped_also_if_the_peer_calls_its_own_api_server():
    theirs = [("eth0", PEER), ("eth1", "192.168.0.1"), ("eth0", "fd00::1")]
    ours = [("ens3", OWN), ("ens4", "192.168.0.2"), ("ens3", "fd00::2")]
    assert swaps(theirs, ours, PEER) == {PEER: OWN, "192.168.0.1": "192.168.0.2", "fd00::1": "fd00::2"}


def test_two_addresses_never_become_one():
    draw = random.Random(1)
    pool = [(name, f"10.0.{net}.{host}") for name in ("lo", "eth0") for net in (0, 1) for host in (11, 12, 100)]
    for _ in range(200):
        theirs = draw.sample(pool, 4)
        found, before = swaps(theirs, draw.sample(pool, 3), VIP), {address for _, address in theirs}
        assert (len({found.get(each, each) for each in before}), VIP in found) == (len(before), False)
