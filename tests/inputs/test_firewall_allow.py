"""Test with real nftables that firewall_allow opens only what the cluster needs, and says whether the rules last."""

import os
import shutil
from contextlib import ExitStack
from dataclasses import replace

import pytest
from builders.firewalls import NEEDED, Firewalled, allowing, cluster_with
from builders.namespaces import Network

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.traces import Connection
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import Refuse

USUAL = "iif lo accept\nct state vmap { established : accept, related : accept, invalid : drop }"
# Name -> the ends of the chains for input, forward and output.
DEFAULTS = {
    "policies": ("policy drop;", "policy drop;", "policy drop;"),
    "last rules": ("counter reject", "drop", ""),
    "rate limit": ("policy drop;\npkttype host limit rate 5/second reject", "policy drop;", ""),
}
TO_SERVICE = Connection("b", "pod", "service", "10.96.5.5", 8080, source="10.244.2.2")
TO_CACHE = Connection("b", "pod", "dns", "169.254.25.10", 53, source="10.244.2.2")
TO_NODE_PORT = Connection("a", "balancer", "service", "10.0.0.2", 30080)
TO_BGP = Connection("a", "bird", "bgp", "10.0.0.2", 179)
OF_THE_SITE = Connection("b", "pod", "pod", "10.244.1.2", 25, source="10.244.2.2")


@pytest.fixture
def nodes(tmp_path):
    if os.geteuid() or not all(map(shutil.which, ("ip", "nft", "iptables"))):
        pytest.skip("needs root, iproute2, nftables and iptables")
    with ExitStack() as stack:
        yield Firewalled(Network(stack), tmp_path)


def boot(nodes, host):
    nodes.network.sh(host, "nft delete table inet f 2>/dev/null; nft -f /run/nftables.conf")


def close(nodes, host, ends, site="", is_enabled=True):
    """Give the node an nftables.service, and start it."""
    chains = zip(("input", "forward", "output"), (USUAL, site, USUAL), ends, strict=True)
    text = "".join(
        f"chain {hook} {{\ntype filter hook {hook} priority 0;\n{rules}\n{end}\n}}\n" for hook, rules, end in chains
    )
    nodes.network.sh(host, 'echo "$1" >/run/nftables.conf', f"table inet f {{\n{text}}}")
    nodes.systemctl(
        host, f"case $* in *is-enabled*) {str(is_enabled).lower()} ;; *) echo 'nft -f /run/nftables.conf ;' ;; esac"
    )
    boot(nodes, host)


@pytest.mark.parametrize("name", DEFAULTS)
def test_what_is_needed_passes_after_a_boot_too_and_is_taken_back(nodes, name):
    for host in "ab":
        close(nodes, host, DEFAULTS[name])
    listing = "nft -s list table inet f; cat /run/nftables.conf; ls /run"
    before, broken = nodes.network.sh("b", listing), nodes.cluster()
    assert all("also after a reload or a reboot" in nodes.allow(host, broken).lines[-1] for host in "ab")
    assert (nodes.reached(), nodes.allow("b", broken).changed) == (NEEDED, False)
    for host in "ab":
        boot(nodes, host)
    assert nodes.reached() == NEEDED
    assert nodes.run("b", "firewall_close.sh").changed
    assert nodes.network.sh("b", listing) == before


def test_rules_that_no_boot_loads_are_not_said_to_last(nodes):
    close(nodes, "b", DEFAULTS["policies"], is_enabled=False)
    said = "\n".join(nodes.allow("b").lines)
    assert ("only until the next boot" in said, "also after" in said) == (True, False)
    assert (nodes.roll_back("b").changed, nodes.roll_back("b").changed) == (True, False)


@pytest.mark.parametrize("name", ["policies", "last rules"])
def test_a_rule_of_the_site_holds_and_is_named(nodes, name):
    nodes.network.listen("a", "10.244.1.2", 25)
    assert nodes.network.connects(OF_THE_SITE, 5)
    close(nodes, "b", DEFAULTS[name], "tcp dport 25 reject")
    cluster = nodes.cluster()
    with pytest.raises(Refuse) as question:
        allowing(cluster, "w1", ())
    assert "stays in force, as a rule of the site: nft chain inet f forward: tcp dport 25 reject" in question.value.diff
    assert nodes.allow("b", cluster).changed
    assert OF_THE_SITE not in nodes.reached(OF_THE_SITE, awaited=NEEDED if name == "policies" else set())


def test_a_rule_for_an_interface_before_those_that_accept_is_no_default(nodes):
    close(nodes, "b", DEFAULTS["policies"], 'iifname "cni0" drop\nct state established accept')
    assert nodes.allow("b").changed
    assert not [each for each in nodes.reached(awaited=set()) if each.source == "10.244.2.2"]


def test_with_ipvs_and_calico_all_services_the_node_ports_the_cache_and_bgp_pass(nodes):
    """Listeners stand in for IPVS and the others: their packets pass the same hook."""
    more = {TO_SERVICE, TO_CACHE, TO_NODE_PORT, TO_BGP}
    for name, address in (("kube-ipvs0", TO_SERVICE.address), ("nodelocaldns", TO_CACHE.address)):
        nodes.network.sh("b", f"ip link add {name} type bridge; ip addr add {address}/32 dev {name}")
    nodes.network.sh("b", "ip route add blackhole 10.244.9.0/26 proto bird")
    for each in more:
        nodes.network.listen("b", "", each.port)
    close(nodes, "b", DEFAULTS["policies"])
    assert not more & nodes.reached(*more, awaited=set())
    nodes.allow("b")
    assert nodes.reached(*more, awaited=NEEDED | more) == NEEDED | more


TO_KUBELET = Connection("a", "kube-apiserver", "kubelet", "10.0.0.2", 10250)
CLOSING = {
    "iptables": "iptables -N OUT; iptables -A OUT -p tcp -j REJECT; iptables -I INPUT -j OUT",
    "another table": "iptables -t mangle -A INPUT -p tcp -j DROP",
    "nft and iptables": "iptables -P INPUT DROP; "
    "nft 'table inet f { chain c { type filter hook input priority 5; meta l4proto tcp reject; }; }'",
}


@pytest.mark.parametrize("name", CLOSING)
def test_only_the_ports_are_opened_on_a_node_whose_rules_were_not_read(nodes, name):
    nodes.network.sh("b", CLOSING[name])
    nodes.systemctl("b", "false")
    listing, to_etcd = "nft -s list ruleset", replace(TO_KUBELET, port=2379)
    before, unread = nodes.network.sh("b", listing), cluster_with({})
    assert not nodes.network.connects(TO_KUBELET, 0.2)
    assert (nodes.open_ports("b", unread).changed, nodes.open_ports("b", unread).changed) == (True, False)
    assert (nodes.network.connects(TO_KUBELET, 5), nodes.network.connects(to_etcd, 0.2)) == (True, False)
    assert (nodes.roll_back("b").changed, nodes.network.sh("b", listing)) == (True, before)
