"""Test which findings and repair steps follow from the routes and firewall rules that were recorded on lab nodes."""

import subprocess
from dataclasses import replace

import pytest
from builders.captured import changed
from builders.diagnosed import diagnose
from builders.firewalls import opened, opening
from builders.recorded_kernels import BLACKHOLE, TO_API, TO_POD, broken, first, planned
from builders.sh_files import sh_text
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.health_tests import Proof
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.network.failed import failed_connections
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.kernel_hops import (
    kernel_hops,
    world_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.path_repair import repair_paths
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.walk import walk
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.traces import Connection
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import trial
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.packets.packet_path_apply import apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.undo import changes_of, undo_of

CILIUM = (
    ("links", "", "8: cilium_host: <UP> mtu 1500\n9: cilium_vxlan: <UP> mtu 1500 \\    vxlan external dstport 8472\n"),
    ("routes", "via 10.77.2.11 dev eth0", "via 10.244.1.1 dev cilium_host"),
)


def roots(cluster):
    return {each.id: each for each in diagnose(cluster)[0] if each.severity == "critical" and not each.cause}


def hops(cluster):
    return kernel_hops(cluster, failed_connections(cluster)[-1])


@pytest.mark.parametrize("question", [TO_POD, TO_API])
def test_healthy_kernels_pass(question):
    assert {each.state for each in hops(broken(question=question))} == {"passes"}


def test_the_rule_is_the_only_root_cause_and_has_its_line():
    boot = "/etc/iptables/rules.v4:3:-A FORWARD -p udp -j DROP\n/etc/iptables/rules.v4:9:-A FORWARD -j DROP\n"
    found = roots(broken(first("-A FORWARD -j DROP"), ("boot", "", boot)))
    assert list(found) == ["network.packets_lost@w1"]
    assert found["network.packets_lost@w1"].evidence[:2] == (
        "iptables -t filter -A FORWARD -j DROP; /etc/iptables/rules.v4:9 sets this at boot",
        "m1 has no such rule",
    )


def test_the_payload_that_a_rule_looks_for_is_not_shown():
    said = str(hops(broken(first('-A FORWARD -m string ! --string "open hunter2" --algo bm -j DROP'))))
    assert "--string blanked --algo bm" in said
    assert "hunter2" not in said


def test_only_lines_about_the_network_leave_a_boot_file():
    sent = ["-A FORWARD -j REJECT", ":FORWARD DROP [0:0]", "net.ipv4.ip_forward = 0", "\ttcp dport 53 drop"]
    sent += ["ExecStart=/sbin/ip route add blackhole 10.244.0.0/24", "  post-up iptables -P FORWARD DROP"]
    kept = ["mysql -phunter2 -e 'DROP TABLE x'", "# -A FORWARD -j DROP", "send hunter2 via mail"]
    script = sh_text("packets.sh") + 'kr_limit() { grep -E "$4"; }; kr_redact() { cat; }; kr_boot_lines'
    assert subprocess.check_output(["sh", "-c", script], input="\n".join(sent + kept), text=True).splitlines() == sent


@pytest.mark.parametrize(
    ("line", "is_kept"),
    [
        ("{}", True),
        ("post-up iptables {}; mysql -p hunter2 -j x", True),
        ("ExecStart=/sbin/iptables {}", True),
        ("ExecStart=/sbin/iptables {} ; /bin/login hunter2", False),
    ],
)
def test_a_boot_line_keeps_its_rule_but_no_password(line, is_kept):
    rule = "-A INPUT ! -i lo -p tcp -m multiport --dports 2379,6443 -j REJECT"
    script = sh_text("redact.sh") + sh_text("packets.sh") + "kr_limit() { cat; }; kr_boot_lines"
    said = subprocess.check_output(["sh", "-c", script], input=f"/a:7:{line.format(rule)}", text=True)
    assert (said[:5], rule in said, "hunter2" in said) == ("/a:7:", is_kept, False)


@pytest.mark.parametrize(
    ("setting", "rest"),
    [
        ("/etc/netplan/a.yaml:7: mtu: 1420", ", key: hunter2}"),
        ("/etc/network/interfaces:7: up ip link set wg0 up", " && echo hunter2 | wg set wg0 listen-port 5"),
    ],
)
def test_what_follows_a_setting_in_a_file_of_the_network_stays_on_the_node(setting, rest):
    script = sh_text("redact.sh") + sh_text("packets.sh") + "kr_limit() { cat; }; kr_boot_lines"
    assert subprocess.check_output(["sh", "-c", script], input=setting + rest, text=True).strip() == setting


def test_forwarding_keeps_its_own_code():
    cluster = broken(("sysctls", "ip_forward:1", "ip_forward:0"), ("sysctls", "cni0/forwarding:1", "cni0/forwarding:0"))
    assert list(roots(changed(cluster, "w1", "host", ip_forward=False))) == ["host.ip_forward_off@w1"]


@pytest.mark.parametrize(
    "edits",
    [
        [first("-A FORWARD -m time --timestart 01:00:00 -j DROP")],
        [first("-A FORWARD -m set --match-set unread src -j ACCEPT", "-A FORWARD -j DROP")],
        [first("-A FORWARD -j NFQUEUE --queue-num 1")],
        [("nft_json", "", "{")],
        [*CILIUM, first("-A FORWARD -j DROP")],
    ],
)
def test_what_cannot_be_evaluated_is_neither_passed_nor_blamed(edits):
    assert {each.state for each in hops(broken(*edits))} - {"passes"} == {"unread"}


@pytest.mark.parametrize(
    ("edits", "words"),
    [
        ([first("-A FORWARD -m rpfilter --invert -j DROP", "-A FORWARD -j REJECT")], "rejects"),
        ([("sysctls", "nf_conntrack_count:", "nf_conntrack_count:9999999")], "table is full"),
        ([*CILIUM, first("-A OUTPUT -p udp -j DROP")], "UDP port 8472"),
        (
            [
                first("-A FORWARD -m set --match-set s dst,dst -j DROP"),
                ("ipsets", "", "create s hash:net,port family inet\nadd s 10.244.0.0/24,tcp:80\n"),
            ],
            "drops",
        ),
    ],
)
def test_a_certain_loss_is_blamed(edits, words):
    last = hops(broken(*edits))[-1]
    assert (last.state, words in last.says) == ("fails", True)


@pytest.mark.parametrize("address", ["10.96.0.10", "10.96.0.99"])
def test_a_service_without_endpoints_or_a_wrong_address_is_not_the_kernels_fault(address):
    question = replace(TO_API, function="dns", destination=address, port=53, protocol="udp")
    last = hops(broken(question=question))[-1]
    assert (last.kind, last.code) == ("Service", "")


def test_an_mtu_is_only_blamed_after_small_packets_have_passed():
    cluster = broken(("links", "mtu 1500", "mtu 576"))
    world, connection = world_of(cluster), failed_connections(cluster)[-1]
    assert walk(world, connection).lost is None
    assert "eth0 on w1 is 576" in walk(world, replace(connection, error="TLS handshake timeout")).lost.says


def test_a_bridge_gets_the_mtu_of_its_pods_back():
    world = world_of(broken())
    own = world.kernels["w1"].own
    narrow = replace(own, links={**own.links, "cni0": replace(own.links["cni0"], mtu=1450)})
    world = replace(world, kernels={**world.kernels, "w1": replace(world.kernels["w1"], own=narrow)})
    large = Connection("m1", "pod", "pod", "10.244.1.4", 9, "udp", to_host="w1", source="10.244.0.4", size=1451)
    (lost,) = repair_paths(world, [large]).corrected
    assert [" ".join(change.do) for change in lost.changes] == ["ip link set dev cni0 mtu 1500"]


@pytest.mark.parametrize(("login", "is_corrected"), [("10.77.2.1", True), ("10.77.2.11", False)])
def test_the_route_of_the_ssh_session_stays(login, is_corrected):
    world = world_of(broken(("routes", "", "10.77.2.11 via 10.77.2.99 dev eth0\n"), login=login))
    path_repair = repair_paths(world, [Connection("w1", "kubelet", "apiserver", "10.77.2.11", 6443)])
    assert (bool(path_repair.corrected), not path_repair.left) == (is_corrected, is_corrected)


def test_flushed_service_rules_replace_only_this_nodes_kube_proxy():
    (step,), __ = planned(broken(("nft.iptables", "-A PREROUTING", "#"), question=TO_API))
    assert [each["replaces"] for each in step.args["restarts"]] == [{"what": "proxy", "node": "w1"}]


def test_the_ports_of_a_node_include_the_tunnel():
    assert {ports[-1] for ports in opened(opening(broken(*CILIUM), "w1").args).values()} == {"udp:8472"}


@pytest.mark.parametrize(
    ("state", "fails_at", "verbs"),
    [("works", 0, "del add"), ("fails", 0, "del add back:del back:add"), ("works", 2, "del add back:del back:add")],
)
def test_changes_that_fail_or_do_not_help_are_taken_back(monkeypatch, state, fails_at, verbs):
    (step,), __ = planned(broken(BLACKHOLE))
    done = []

    def answers(script, args, host):
        done.append("back:" * (not args["make"]) + (args["make"] or args["take_back"]).split()[3])
        return "@failed no\n" if len(done) == fails_at else "@changed\n@did it\n@done\n"

    work = Work(answers, "w1")
    work.proofs_known = lambda: [Proof("pod_to_pod", "w1", "fails", "")]
    work.proofs_now = lambda: [Proof("pod_to_pod", "w1", state, "")]
    monkeypatch.setattr(trial, "wait", lambda seconds, attempt: attempt())
    assert any(part.failed for part in apply(work, step)) == ("back" in verbs)
    assert done == verbs.split()


def test_a_rollback_takes_the_last_change_back_first():
    journal = changes_of("t\tpacket_path@w1\tkernel 1 ip\x1fa\nt\tpacket_path@w1\tkernel 2 ip\x1fb\n")
    assert undo_of(journal, {}, ["packet_path"]).kernel == ("2 ip\x1fb", "1 ip\x1fa")
    assert undo_of(journal, {}).kernel == ()


@pytest.mark.parametrize(("local", "is_stale"), [("10.77.2.99", True), ("10.77.2.21", False)])
def test_a_tunnel_that_sends_from_an_earlier_address_of_its_node_is_named(local, is_stale):
    link = f"9: flannel.1: <UP,LOWER_UP> mtu 1450 \\    vxlan id 1 local {local} dev eth0 dstport 8472\n"
    cluster = broken(("links", "", link), ("routes", "via 10.77.2.11 dev eth0", "via 10.244.0.0 dev flannel.1 onlink"))
    found = roots(cluster).get("network.packets_lost@w1")
    assert (found is not None and f"sends from {local}, which is no longer" in found.summary) == is_stale
