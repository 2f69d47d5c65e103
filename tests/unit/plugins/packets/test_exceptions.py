"""Test how narrow the planned exceptions and the advice are, on the kernels that were recorded on lab nodes."""

import json
import re
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.firewalls import opened, opening
from builders.recorded_kernels import BLACKHOLE, FIXTURES, broken, first, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.needs import Need
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.openings import (
    evaluate_openings,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.path_repair import (
    by_hand,
    repair_paths,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.trip import World
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.connections import Unreached
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.traces import Connection, Traces
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.packets.packets import parse, read_kernel
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import read_probe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.run_undo import describe_changes
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.undo import Undo

M1, W1, PODS = "10.77.2.11", "10.77.2.21", "10.244.0.0/16"
TO_POD = Connection("w1", "pod", "pod", "10.244.0.4", 80, to_host="m1", source="10.244.1.4")
TO_KUBELET = Connection("m1", "kube-apiserver", "kubelet", W1, 10250, to_host="w1")


def dumps(host, *lines, **texts):
    """Return the dumps of a node, with these lines before the other rules of the filter table."""
    found = parse(read_probe((FIXTURES / f"{host}.txt").read_text()).sections["packets"])
    saved = found.texts["nft.iptables"].replace("-A INPUT", "\n".join((*lines, "-A INPUT")), 1)
    return replace(found, texts={**found.texts, "nft.iptables": saved, **texts})


def corrected(*lines, connection=TO_POD, **texts):
    kernels = {"m1": read_kernel(dumps("m1")), "w1": read_kernel(dumps("w1", *lines, **texts))}
    pods = {TO_POD.source: "w1", TO_POD.address: "m1"}
    return repair_paths(
        World(kernels, {M1: "m1", W1: "w1"}, pods, (PODS,), ("10.96.0.0/12",), (), ("6443",)), [connection]
    )


def exceptions(path_repair):
    lines = (line for lost in path_repair.corrected for each in lost.changes for line in each.now)
    return [line.partition(": ")[2].partition(" -m comment")[0] for line in lines if "kuberevive -j" in line]


def test_the_consent_shows_all_hops_and_opens_only_for_the_cluster():
    steps, (refusal,) = planned(broken(BLACKHOLE, first("-A FORWARD -j DROP")), ())
    assert (steps, refusal.consent) == ((), "network.open_path")
    own = "+ iptables filter KUBEREVIVE-692a3bfa:"
    assert [line.partition(" -m comment")[0] for line in refusal.diff if line[0] in "+-"] == [
        "- route blackhole 10.244.0.0/24",
        "+ ip route add 10.244.0.0/24 via 10.77.2.11 dev eth0",
        "- iptables filter FORWARD: -j DROP",
        "+ iptables filter FORWARD: -j KUBEREVIVE-692a3bfa",
        f"{own} -j DROP",
        f"{own} -s 10.244.0.0/16 -d 10.244.0.0/16",
        f"{own} -s 10.244.0.0/16 -d 10.77.2.11,10.77.2.21 -p tcp --dport 6443",
        f"{own} -s 10.77.2.11,10.77.2.21 -d 10.244.0.0/16",
        f"{own} -s 10.244.0.0/16 -d 10.77.2.11,10.77.2.21 -m conntrack --ctstate established,related",
    ]
    moved = planned(broken(BLACKHOLE, first("-A FORWARD -p sctp -j ACCEPT", "-A FORWARD -j DROP")), ())[1][0]
    assert moved.diff == refusal.diff, "the number of a rule is no part of the question"


@pytest.mark.parametrize(
    ("lines", "words"),
    [
        ((":cali-x -", "-A FORWARD -j DROP", "-A FORWARD -j cali-x", "-A cali-x -j DROP"), "get networkpolicies"),
        ((":ufw-x -", ":FORWARD DROP", "-A FORWARD -j ufw-x"), "in the configuration of ufw"),
    ],
)
def test_no_exception_skips_network_policies_or_a_firewalls_tool(lines, words):
    steps, (refusal,) = planned(broken(first(*lines)))
    assert (steps, words in refusal.reason) == ((), True)


def test_without_a_cluster_cidr_the_subnets_of_the_nodes_count():
    (step,), __ = planned(broken(BLACKHOLE, first("-A FORWARD -j REJECT"), networks=()))
    assert [each["do"][2] for each in step.args["changes"]] == ["del", "add", "filter", *["-t"] * 4]


def test_an_exception_that_the_rule_could_never_meet_is_left_out():
    assert exceptions(corrected(f"-A FORWARD -s {PODS} -p tcp -m tcp --dport 80 -j DROP")) == [
        f"-s {PODS} -d {PODS}",
        f"-s {PODS} -d {M1},{W1} -m conntrack --ctstate established,related",
    ]


@pytest.mark.parametrize(
    ("rule", "connection", "is_deleted"),
    [
        (f"-A FORWARD -s {PODS} -d 10.244.0.0/24 -j DROP", TO_POD, True),
        (f"-A FORWARD -s {PODS} -d 10.244.0.0/24 -m comment --comment x -j DROP", TO_POD, False),
        (f"-A INPUT -s {M1}/32 -p tcp -m tcp --dport 10250 -j DROP", TO_KUBELET, True),
        (f"-A INPUT -s {M1}/32 -p tcp -m multiport --dports 22,10250 -j DROP", TO_KUBELET, False),
        (f"-A INPUT -s {M1}/32 -j DROP", TO_KUBELET, False),
    ],
)
def test_a_rule_is_only_deleted_if_it_stops_nothing_else_and_has_no_comment(rule, connection, is_deleted):
    (lost,) = corrected(rule, connection=connection).corrected
    assert lost.stays != is_deleted


@pytest.mark.parametrize(
    "lines",
    [
        [f'-A FORWARD -s {PODS} -d {PODS} -m comment --comment "SEC-4711 quarantine, do not remove" -j DROP'],
        ['-A FORWARD -m comment --comment "Don\\\'t touch" -j DROP'],
        ["-A FORWARD -m comment --comment OPS-1234 -j REJECT"],
        [":QUARANTINE -", "-A FORWARD -j QUARANTINE", "-A QUARANTINE -j DROP"],
        [":X -", '-A FORWARD -m comment --comment "closed on purpose" -j X', "-A X -j DROP"],
    ],
)
def test_a_rule_that_is_marked_as_deliberate_is_only_named(lines):
    path_repair = corrected(*lines)
    assert (path_repair.corrected, "marked as deliberate" in path_repair.left[0].says) == ((), True)
    assert "-j RETURN" in by_hand(path_repair.left[0])


@pytest.mark.parametrize("rule", ["-j DROP", f"-s {PODS} -d {PODS} -j DROP"])
def test_the_preview_of_a_rollback_names_the_rule_that_returns(rule):
    (lost,) = corrected(f"-A FORWARD {rule}").corrected
    said = describe_changes(Undo(kernel=("1 " + "\x1f".join(lost.changes[0].undo),)))
    assert said == [f"unless the node has booted, put this rule back into the chain FORWARD of iptables: {rule}"]


def test_a_comment_on_another_rule_marks_nothing():
    assert corrected(":X -", "-A FORWARD -m comment --comment SEC-4711 -j X", "-A FORWARD -j DROP").corrected


def test_the_rules_of_crowdsec_are_left_to_it():
    path_repair = corrected(":CROWDSEC_CHAIN -", "-A FORWARD -j CROWDSEC_CHAIN", "-A CROWDSEC_CHAIN -j DROP")
    assert (path_repair.corrected, by_hand(path_repair.left[0])) == ((), "cscli decisions list --ip 10.244.1.4")


def test_a_network_policy_behind_the_rule_still_decides():
    lines = (":cali-x -", "-A FORWARD -j DROP", "-A FORWARD -j cali-x")
    assert corrected(*lines).corrected
    denied = corrected(*lines, "-A cali-x -j DROP")
    assert (denied.corrected, "policy" in denied.left[0].owner) == ((), True)


def test_a_verdict_map_gets_no_exception_because_it_is_several_rules():
    place = {"family": "inet", "table": "f"}
    entries = {"set": [[22, {"drop": None}], [80, {"drop": None}]]}
    vmap = {"vmap": {"key": {"payload": {"protocol": "tcp", "field": "dport"}}, "data": entries}}
    objects = [
        {"chain": {**place, "name": "c", "hook": "forward"}},
        {"rule": {**place, "chain": "c", "handle": 2, "expr": [vmap]}},
    ]
    text = "table inet f {\n\t\ttcp dport vmap { 22 : drop, 80 : drop } # handle 2\n}"
    path_repair = corrected(nft_json=json.dumps({"nftables": objects}), nft_text=text)
    assert (path_repair.corrected, "vmap" in path_repair.left[0].culprit) == ((), True)


def test_the_payload_in_a_neighbour_of_a_deleted_rule_stays_out_of_the_undo():
    knock = '-A FORWARD -p udp -m string --string "open hunter2" --algo bm -j ACCEPT'
    (lost,) = corrected(knock, f"-A FORWARD -s {PODS} -d {PODS} -j DROP").corrected
    assert lost.changes[0].undo[4] == "1:-p udp -m string "
    assert "hunter2" not in str(lost.changes)


def test_with_ipvs_pods_get_all_services_and_no_port_of_the_node():
    own = dumps("w1").texts["addresses"] + "\n9: kube-ipvs0    inet 10.96.0.1/32 scope global kube-ipvs0"
    saved = dumps("w1", ":INPUT DROP").texts["nft.iptables"].replace("-A PREROUTING", "-A UNUSED")
    connection = replace(TO_POD, server="service", address="10.96.0.1", port=443, to_host="")
    path_repair = corrected(connection=connection, addresses=own, **{"nft.iptables": saved})
    assert exceptions(path_repair) == [f"-s {PODS} -d 10.96.0.0/12"]


def test_the_advice_does_not_overrule_the_operators_own_rule():
    (lost,) = corrected(":ufw-user-forward -", "-A FORWARD -j ufw-user-forward", "-A ufw-user-forward -j DROP").left
    assert lost.command.endswith("ufw status numbered")


OTHER = "10.77.2.22"
WANTED = [Need("input", 4, source, "", "tcp", str(port)) for source in (M1, OTHER) for port in (2379, 10250)]
BLAMED = "-A INPUT -p tcp -m multiport --dports 2379,10250 -j REJECT"


@pytest.mark.parametrize(
    ("lines", "closed"),
    [
        ([BLAMED, "-A INPUT -j DROP", ":INPUT DROP"], []),
        ([f"-A INPUT -s {OTHER}/32 -j DROP", BLAMED], [(OTHER, 2379), (OTHER, 10250)]),
        ([BLAMED, f"-A INPUT ! -s {M1}/32 -p tcp -m tcp --dport 2379 -j DROP"], [(OTHER, 2379)]),
        ([":X -", BLAMED, "-A INPUT -p tcp -m tcp --dport 2379 -j X", "-A X -j DROP"], [(M1, 2379), (OTHER, 2379)]),
        ([BLAMED, f"-A INPUT -s {OTHER}/32 -j ACCEPT", f"-A INPUT -s {OTHER}/32 -j DROP"], []),
        ([":f2b-x -", "-A INPUT -j f2b-x", f"-A f2b-x -s {M1}/32 -j REJECT"], [(M1, 2379), (M1, 10250)]),
        ([f"-A INPUT -s {M1}/32 -m comment --comment quarantine -j DROP"], [(M1, 2379), (M1, 10250)]),
    ],
)
def test_open_ports_leaves_closed_what_another_rule_closes_on_purpose(lines, closed):
    diagnosed = evaluate_openings(read_kernel(dumps("w1", *lines)), WANTED, [Need("input", 4, M1, "", "tcp", "10250")])
    assert [(each.source, int(each.port)) for each in WANTED if each not in diagnosed.opened] == closed
    assert len(diagnosed.kept) == bool(closed)


def test_open_ports_lists_every_rule_that_it_may_skip():
    lines = (BLAMED, "-A INPUT -m set --match-set unread src -j DROP", "-A INPUT -p udp -j DROP", ":INPUT DROP")
    diagnosed = evaluate_openings(read_kernel(dumps("w1", *lines)), WANTED, WANTED[:1])
    assert {each.removeprefix("iptables -t filter ") for each in diagnosed.skipped} == {*lines[:2], "-P INPUT DROP"}


def with_closed_kubelet(*lines, failed=()):
    """Return a cluster in which m1 does not reach the kubelet of w1."""
    cluster = captured("current", "healthy")
    for host, address in (("m1", M1), ("w1", W1)):
        cluster = changed(cluster, host, "kubelet", addresses=(("eth0", address), ("docker0", f"172.17.{host[1]}.1")))
    unreached = (Unreached(W1, 10250, "timeout"),)
    cluster = changed(cluster, "m1", "controllers", kubelets=(W1,), kubelets_unreached=unreached)
    traces = Traces((), packets=replace(dumps("w1", *lines), failed=failed))
    return replace(cluster, nodes=tuple(replace(n, traces=traces) if n.name == "w1" else n for n in cluster.nodes))


def test_the_question_of_open_ports_shows_what_is_opened_and_skipped():
    with pytest.raises(registry.Refuse) as no:
        opening(with_closed_kubelet(BLAMED), "w1", ())
    assert no.value.consent == "network.open_ports"
    assert no.value.diff[1].startswith("+ accept TCP port 10250 from ")
    assert (M1 in no.value.diff[1], "172.17" in no.value.diff[1]) == (True, False)
    assert no.value.diff[2:] == (f"these packets then skip: iptables -t filter {BLAMED}",)


def test_open_ports_lifts_no_quarantine():
    with pytest.raises(registry.Refuse, match="SEC-4711") as no:
        opening(with_closed_kubelet(f"-A INPUT -s {M1}/32 -m comment --comment SEC-4711 -j DROP"), "w1")
    assert not no.value.consent


def test_etcd_is_not_opened_for_workers():
    ports = opened(opening(with_closed_kubelet(), "m2").args)
    assert (ports[W1], ports[M1]) == (["tcp:6443", "tcp:10250"], ["tcp:2379", "tcp:2380", "tcp:6443", "tcp:10250"])


def test_no_tool_gets_a_rule_for_a_node_that_another_rule_keeps_out():
    cluster = with_closed_kubelet(BLAMED, f"-A INPUT ! -s {M1}/32 -p tcp -j DROP")
    rows = opening(cluster, "w1").args["first"]
    assert {row.partition("\x1f")[0] for row in rows} == {"firewall-cmd", "ufw", "iptables", "nft"}
    assert set(re.findall(r"10(?:\.\d+){3}", " ".join(rows))) == {M1}


def test_the_question_says_that_the_rules_could_not_be_read():
    for cluster, host in ((with_closed_kubelet(), "m2"), (with_closed_kubelet(failed=("nft_json",)), "w1")):
        with pytest.raises(registry.Refuse) as no:
            opening(cluster, host, ())
        assert "could not be read" in no.value.diff[-1]
