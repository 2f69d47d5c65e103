"""In the real kernel, an exception must skip the blamed rule and no other, and its undo must restore every chain."""

import os
import random
import re
import shutil
from contextlib import ExitStack
from dataclasses import replace

import pytest
from builders.namespaces import CONNECTIONS, Network

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.path_repair import (
    by_hand,
    repair_paths,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.walk import walk
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.traces import Connection
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.packets.packet_path_apply import rows

PODS, PORTS = "10.244.0.0/16", (22, 2379, 10250)
# What nobody needs: the pods and the node b try the ports of the node a, which has the API server, and of a pod.
OF_NODE = {Connection("b", "pod", "node", "10.0.0.1", port, source="10.244.2.2") for port in PORTS}
OF_POD = {Connection("b", "pod", "pod", "10.244.1.2", port, source="10.244.2.2") for port in PORTS}
TRIED = {*CONNECTIONS, *OF_NODE, *OF_POD}
GUARD = f"-s {PODS} -p tcp -m multiport --dports 22,2379,10250 -j DROP"
NFT_GUARD = f"ip saddr {PODS} tcp dport {{ 22, 2379, 10250 }} drop"
HIGH = "-p tcp --dport 1024:65535 -j DROP"
LISTING = "iptables-save; iptables-legacy-save; ip6tables-save; nft -s list table inet f 2>&1; ip rule"


def table(hook, *rules, more=""):
    lines = "\n".join(rules)
    return f"nft -f - <<'E'\ntable inet f {{\n{more}\nchain c {{ type filter hook {hook} priority 0\n{lines}\n}}\n}}\nE"


def first(chain, *rules, tool="iptables"):
    return "\n".join(f"{tool} -I {chain} {each}" for each in reversed(rules))


OWN = "iptables -N OWN\n"
# Name -> the node, its rules, and what must stay closed.
KEPT = {
    "later ports": ("b", first("FORWARD", HIGH, GUARD), OF_NODE | OF_POD),
    "later network": ("b", first("FORWARD", "-p tcp --dport 80 -j DROP", f"-s {PODS} -d 10.0.0.0/24 -j DROP"), OF_NODE),
    "earlier": ("b", first("FORWARD", GUARD, "-j REJECT"), OF_NODE | OF_POD),
    "only the rule itself": ("b", first("FORWARD", "-j DROP"), OF_NODE),
    "twice": ("b", first("FORWARD", HIGH, GUARD, HIGH), OF_NODE | OF_POD),
    "calling chain": ("b", OWN + first("OWN", HIGH) + "\n" + first("FORWARD", "-j OWN", GUARD), OF_NODE | OF_POD),
    "called chain": ("b", OWN + first("OWN", GUARD) + "\n" + first("FORWARD", HIGH, "-j OWN"), OF_NODE | OF_POD),
    "not evaluated": ("b", first("FORWARD", HIGH, f"-m length --length 1:999 {GUARD}"), OF_NODE | OF_POD),
    "policy": ("b", "iptables -P FORWARD DROP", OF_NODE),
    "rule and policy": ("b", first("FORWARD", HIGH, GUARD) + "\niptables -P FORWARD DROP", OF_NODE | OF_POD),
    "legacy": ("b", first("FORWARD", HIGH, GUARD, tool="iptables-legacy"), OF_NODE | OF_POD),
    "raw": ("b", first("PREROUTING", HIGH, GUARD, tool="iptables -t raw"), OF_NODE | OF_POD),
    "mangle": ("b", first("POSTROUTING", HIGH, GUARD, tool="iptables -t mangle"), OF_NODE | OF_POD),
    "only for the cluster": ("b", first("FORWARD", f"-s {PODS} -d 10.0.0.1 -j DROP"), OF_NODE),
    "input": ("a", first("INPUT", f"-s {PODS} -j DROP"), OF_NODE),
    "output": ("a", first("OUTPUT", "-p tcp -j DROP", "-p tcp ! --sport 6443 -d 10.244.2.2 -j DROP"), set()),
    "raw replies": ("a", first("OUTPUT", "-p tcp -j DROP", tool="iptables -t raw"), OF_NODE),
    "nft": ("b", table("forward", "tcp dport 1024-65535 counter drop", NFT_GUARD), OF_NODE | OF_POD),
    "nft raw replies": ("a", table("output", "meta l4proto tcp drop").replace("priority 0", "priority -300"), OF_NODE),
    "nft calling chain": (
        *("b", table("forward", "jump own", NFT_GUARD, more='chain own { reject comment "the rest"; }')),
        OF_NODE | OF_POD,
    ),
    "nat": (
        "b",
        first(
            *("PREROUTING", "-p tcp -j REDIRECT --to-ports 3128"),
            "-p tcp -m multiport --dports 22,2379,10250 -j REDIRECT --to-ports 9",
            tool="iptables -t nat",
        ),
        OF_NODE | OF_POD,
    ),
    "ip rule": ("b", f"ip rule add from {PODS} to 10.0.0.1 prohibit", OF_NODE),
    "later ip rule": (
        "b",
        "ip rule add priority 200 ipproto tcp dport 2379-2380 prohibit; ip route add default via 10.0.0.9 table 7\n"
        "ip rule add priority 100 from 10.244.2.0/24 lookup 7",
        {each for each in OF_NODE | OF_POD if each.port == 2379},
    ),
    "vpn with a kill switch": (
        "b",
        "ip rule add from 10.244.2.0/24 prohibit; ip route add default via 10.0.0.9 table 7\n"
        "ip rule add from 10.244.2.0/24 lookup 7",
        OF_NODE,
    ),
}


@pytest.fixture
def network():
    if os.geteuid() or not all(map(shutil.which, ("ip", "nft", "iptables-legacy"))):
        pytest.skip("needs root, iproute2, nftables and iptables")
    with ExitStack() as stack:
        made = Network(stack)
        for pod in ("", "10.244.1.2"):
            for port in PORTS:
                made.listen("a", pod, port)
        assert made.reached(TRIED, TRIED) == TRIED
        yield made


def listed(network, host):
    """Return the rules of a node, without counters and empty tables."""
    lines = network.sh(host, LISTING).splitlines()
    return [re.sub(r" \[\d+:\d+\]", "", each) for each in lines if not re.match(r"[#*]|COMMIT|:\S+ ACCEPT", each)]


def repair(network, host, connections=CONNECTIONS, world=None):
    """Make the changes that the connections need, and return the lines that take them back."""
    path_repair = repair_paths(world or network.world(), connections)
    assert not path_repair.left
    made = list(
        rows("run", [{"host": m.host, "do": c.do, "undo": c.undo} for m in path_repair.corrected for c in m.changes])
    )
    network.change(host, "\n".join(each[1] for each in made))
    return "\n".join(each[2] for each in made[::-1])


@pytest.mark.release
@pytest.mark.parametrize("name", KEPT)
def test_what_was_closed_and_is_not_needed_stays_closed(network, name):
    host, rules, closed = KEPT[name]
    network.sh(host, f"set -e\n{rules}")
    before = listed(network, host)
    back = repair(network, host)
    assert back
    made = network.reached(TRIED, CONNECTIONS)
    assert (set(CONNECTIONS) - made, made & closed) == (set(), set())
    world = network.world()
    assert [each for each in CONNECTIONS if not walk(world, each).is_open] == []
    network.change(host, take_back=back)
    assert listed(network, host) == before


def test_a_rule_that_is_added_later_holds_too(network):
    network.sh("b", first("FORWARD", HIGH))
    repair(network, "b")
    assert network.reached(OF_POD, OF_POD) == OF_POD
    network.sh("b", f"iptables -A FORWARD {GUARD}")
    assert network.reached(OF_POD) == set()


def test_a_second_repair_adds_to_the_chain_of_the_first(network):
    network.sh("b", first("FORWARD", "-j DROP"))
    before, kubelet = listed(network, "b"), next(each for each in OF_NODE if each.port == 10250)
    backs = [repair(network, "b"), repair(network, "b", [kubelet])]
    assert network.reached(OF_NODE, [kubelet]) == {kubelet}
    assert len([each for each in listed(network, "b") if each.startswith(":KUBEREVIVE")]) == 1
    network.change("b", take_back="\n".join(backs[::-1]))
    assert listed(network, "b") == before


@pytest.mark.parametrize("rules", [first("FORWARD", HIGH, GUARD), table("forward", "counter drop", NFT_GUARD)])
def test_the_commands_for_the_operator_do_the_same(network, rules):
    network.sh("b", rules)
    (lost,) = repair_paths(network.world(), CONNECTIONS).corrected
    network.sh("b", by_hand(lost))
    assert network.reached(TRIED, CONNECTIONS) == set(CONNECTIONS)


IPV6 = """
echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
ip addr add fd00::$N/64 dev eth0 nodad; ip addr add fd44:$N::1/64 dev cni0 nodad; ip route add fd44:$O::/64 via fd00::$O
ip -n 10.244.$N.2 addr add fd44:$N::2/64 dev eth0 nodad; ip -n 10.244.$N.2 route add default via fd44:$N::1
"""
GUARD6 = "-s fd44::/16 -p tcp --dport 2379 -j DROP"


@pytest.mark.parametrize(
    "rules",
    [
        first("FORWARD", "-p tcp -j DROP", GUARD6, tool="ip6tables"),
        table("forward", "meta l4proto tcp drop", "ip6 saddr fd44::/16 tcp dport 2379 drop"),
    ],
    ids=["ip6tables", "nft"],
)
def test_so_it_is_with_ipv6(network, rules):
    for host in "ab":
        network.sh(host, f"set -e; {IPV6}")
    ends = (("fd44:1::2", 80), ("fd00::1", 6443), ("fd44:1::2", 2379), ("fd00::1", 22))
    tried = [Connection("b", "pod", "pod", *each, source="10.244.2.2") for each in ends]  # the name of its namespace
    assert network.reached(tried, tried) == set(tried)
    network.sh("b", rules)
    before, world = listed(network, "b"), network.world()
    world = replace(world, nodes={**world.nodes, "fd00::1": "a", "fd00::2": "b"}, pod_networks=(PODS, "fd44::/16"))
    back = repair(network, "b", [replace(tried[0], source="fd44:2::2")], world)
    assert network.reached(tried, tried[:2]) == set(tried[:2])
    network.change("b", take_back=back)
    assert listed(network, "b") == before


def random_rules(dice, is_nft):
    """Return a script that loads a firewall with one or two faults, and one that loads it without them."""
    ends = [("", "")] * 2 + [(f"-s {PODS}", f"ip saddr {PODS}"), ("-i cni0", "iifname cni0")]
    places = [("", "")] * 2 + [("-d 10.0.0.0/24", "ip daddr 10.0.0.0/24"), (f"-d {PODS}", f"ip daddr {PODS}")]

    def rule(ports, *verdicts):
        port, verdict = dice.choice(ports), dice.choice(verdicts)
        words = (dice.choice(ends), dice.choice(places), (f"-p tcp --dport {port}", f"tcp dport {port}"))
        text = " ".join(each[is_nft] for each in words)
        return f"{text.replace(':', '-')} {verdict.lower()}" if is_nft else f"{text} -j {verdict}"

    chains = {"FORWARD": [], "one": [], "two": []}
    rules = [(name, f"{'jump' if is_nft else '-j'} {to}", False) for name, to in (("FORWARD", "one"), ("one", "two"))]
    for __ in range(6):
        rules.append((dice.choice([*chains]), rule(PORTS, "DROP", "DROP", "REJECT", "ACCEPT", "RETURN"), False))
    for __ in range(dice.randint(1, 2)):
        rules.append(
            (dice.choice([*chains]), rule(("1:32767", "1024:32767", "1024:65535", "20:90"), "DROP", "REJECT"), True)
        )
    dice.shuffle(rules)

    def script(has_faults):
        kept = [(name, text) for name, text, is_fault in rules if has_faults or not is_fault]
        if is_nft:
            head = "add table inet f\ndelete table inet f\nadd table inet f\nadd chain inet f one\nadd chain inet f two"
            head += "\nadd chain inet f FORWARD { type filter hook forward priority 0; }"
            return "\n".join(("nft -f - <<'E'", head, *(f"add rule inet f {name} {text}" for name, text in kept), "E"))
        lines = (f"-A {name} {text}" for name, text in kept)
        return "\n".join(("iptables-restore <<'E'\n*filter\n:one -\n:two -", *lines, "COMMIT\nE"))

    return script(True), script(False)


@pytest.mark.parametrize("is_nft", [False, True])
def test_no_repair_of_a_random_firewall_opens_what_another_rule_closes(network, is_nft):
    dice, repairs = random.Random(87), 0
    for __ in range(int(os.environ.get("KUBEREVIVE_FIREWALLS", "6"))):
        broken, sound = random_rules(dice, is_nft)
        network.sh("b", sound)
        allowed = network.reached(TRIED, CONNECTIONS)
        network.sh("b", broken)
        rules, before = listed(network, "b"), network.reached(TRIED)
        back = repair(network, "b")
        after = network.reached(TRIED, {*CONNECTIONS, *before})
        assert {*CONNECTIONS, *before} <= after <= allowed, broken
        # A rule for the clients' ports only stops the replies, and nodes may send to pods.
        assert after & OF_NODE <= before or "65535" in broken, broken
        network.change("b", take_back=back)
        assert listed(network, "b") == rules, broken
        repairs += bool(back)
    assert repairs >= 3


THERE, BACK = "10.244.2.0/24 {}10.244.1.0/24", "10.244.1.0/24 {}10.244.2.0/24"
NEIGHBOURS = {
    "nft": table(
        *("forward", "udp dport 7 drop", *(f"ip saddr {each.format('ip daddr ')} drop" for each in (THERE, BACK))),
        "udp dport 9 drop",
    ),
    "iptables": first(
        *("FORWARD", "-p udp --dport 7 -j DROP", *(f"-s {each.format('-d ')} -j DROP" for each in (THERE, BACK))),
        "-p udp --dport 9 -j DROP",
    ),
}
ON_TOP = {"nft": "nft insert rule inet f c udp dport 1 drop", "iptables": first("FORWARD", "-p udp --dport 1 -j DROP")}


@pytest.mark.parametrize("tool", NEIGHBOURS)
def test_deleted_neighbours_return_to_their_places_although_numbers_and_handles_have_changed(network, tool):
    network.sh("b", NEIGHBOURS[tool])
    world = network.world()
    network.sh("b", ON_TOP[tool])
    before = listed(network, "b")
    back = repair(network, "b", world=world)
    assert len(listed(network, "b")) == len(before) - 2
    for line in back.splitlines():  # as a trial does
        network.change("b", take_back=line)
    assert listed(network, "b") == before


def test_a_journal_of_1_2_0_with_the_handle_of_a_deleted_rule_is_undone(network):
    network.sh("b", NEIGHBOURS["nft"])
    before, marks = listed(network, "b"), "mkdir -p /run/kuberevive/kernel; cd /run/kuberevive/kernel; touch 3 4"
    network.sh("b", f"nft delete rule inet f c handle 3; nft delete rule inet f c handle 4; {marks}")
    journal = [
        f"{handle} " + "\x1f".join((*f"nft insert rule inet f c position {handle + 1}".split(), text))
        for handle, text in (
            (4, f"ip saddr {BACK.format('ip daddr ')} drop"),
            (3, f"ip saddr {THERE.format('ip daddr ')} drop"),
        )
    ]
    network.change("b", take_back="\n".join(journal))
    assert listed(network, "b") == before


def test_an_undo_tries_every_change_and_names_what_is_left(network):
    network.sh("b", "ip route replace blackhole 10.244.1.0/24\n" + NEIGHBOURS["nft"])
    back = repair(network, "b")
    network.sh("b", "nft delete table inet f")
    for __ in range(2):
        with pytest.raises(
            AssertionError, match=r"^NOT taken back: nft inet f: put back into c: ip saddr .*; nft inet f"
        ):
            network.change("b", take_back=back)
    assert "blackhole 10.244.1.0/24" in network.sh("b", "ip route")


@pytest.mark.parametrize(
    ("rules", "reload"),
    [
        (first("FORWARD", HIGH), f"iptables -F; iptables -X; iptables -A FORWARD {HIGH}"),
        (table("forward", "counter drop"), "nft delete table inet f\n" + table("forward", "counter drop")),
        (table("forward", "counter drop"), "nft delete table inet f"),
    ],
    ids=["iptables", "nft", "stopped"],
)
def test_nothing_is_left_to_undo_after_the_firewall_was_loaded_again(network, rules, reload):
    network.sh("b", rules)
    back = repair(network, "b")
    network.sh("b", reload)
    before = listed(network, "b")
    network.change("b", take_back=back)
    assert listed(network, "b") == before


def test_a_rule_that_has_gone_since_the_inspection_does_not_come_back(network):
    network.sh("b", first("FORWARD", HIGH))
    world = network.world()
    network.sh("b", f"iptables -D FORWARD {HIGH}")
    before = listed(network, "b")
    with pytest.raises(AssertionError, match="no longer has that rule"):
        repair(network, "b", world=world)
    assert listed(network, "b") == before
