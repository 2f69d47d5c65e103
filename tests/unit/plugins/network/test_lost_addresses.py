"""A node that lost the address of its components: what names it, the way back, and when the old one is added again."""

from __future__ import annotations

import base64
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pod_needs import ListensAt, Network
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.network import (
    host_address_apply as host_address,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.phases import PHASES
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo import run_undo
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.choices import in_one_line
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.preflight import problems
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Refusal, Step, facts_of

CODE = "host.address_changed"


HOSTS = {"m1": "10.77.1.11", "m2": "10.77.1.12", "m3": "10.77.1.13", "w1": "10.77.1.21"}
OLD, NEW = HOSTS["m3"], "10.77.1.113"
USED = (
    *(ListensAt("etcd", flag, OLD) for flag in ("--listen-peer-urls", "--listen-client-urls")),
    ListensAt("the kubelet", "--node-ip", OLD),
)


def moved(*networks: Network, allow: str = "", **others: Any) -> Cluster:
    """Return a cluster where m3 booted with a new address and etcd is down. others changes kubelet facts by node."""
    subject = captured("current", "healthy")
    nodes = []
    for each in subject.nodes:
        node = each
        kubelet = replace(facts_of(node, KubeletFacts), addresses=(("eth0", HOSTS[node.name]),))
        if node.name == "m3" and node.etcd is not None:
            needs = replace(
                kubelet.needs, listens_at=USED, networks=networks or (Network("eth0", f"{NEW}/24", "netplan"),)
            )
            kubelet = replace(kubelet, addresses=(("eth0", NEW), ("cni0", "10.244.2.1")), needs=needs)
            node = replace(node, login=NEW, etcd=replace(node.etcd, linearizable=None, status=None, listening=False))
        nodes.append(replace(node, kubelet=replace(kubelet, **others.get(node.name, {}))))
    return replace(subject, nodes=tuple(nodes), allow=frozenset({allow} - {""}))


def decided(subject: Cluster) -> tuple[Finding, tuple[Step, ...], tuple[Refusal, ...]]:
    """About the address alone."""
    (finding,) = (each for each in diagnose(subject)[0] if each.code == CODE)
    return finding, *plan(subject, (finding,))


def test_all_that_names_the_old_address_is_listed_with_the_command_that_gives_it_back() -> None:
    finding, _, _ = decided(moved())
    text = "\n".join(finding.evidence)
    for words in (
        "etcd: --listen-peer-urls, --listen-client-urls, --initial-advertise-peer-urls, --advertise-client-urls",
        "kube-apiserver: --advertise-address, its probes",
        "the kubelet: --node-ip",
        "certificates that are valid for it: /etc/kubernetes/pki/apiserver.crt",
        "/etc/kubernetes/pki/etcd/peer.crt",
        "etcd's member list: m3",
        f"ip address add {OLD}/32 dev eth0; to keep it, reserve it on the DHCP server, "
        "or configure eth0 (netplan) with it",
    ):
        assert words in text, text


def test_of_several_interfaces_that_with_an_address_of_the_network_is_named() -> None:
    other, near, pods = Network("eth0", "192.0.2.7/24"), Network("eth1", f"{NEW}/20"), Network("docker0", f"{NEW}/16")
    finding, _, _ = decided(moved(pods, other, near))
    assert f"{OLD}/32 dev eth1" in finding.evidence[-1]
    finding, steps, (refusal,) = decided(moved(other, pods, allow=CODE))
    assert "no interface has an address in the network" in finding.evidence[-1]
    assert (steps, refusal.kind, refusal.consent) == ((), "address_move", f"host.address_move=m3:{NEW}")


def test_with_consent_the_old_address_is_added_and_nothing_is_wrong_any_more() -> None:
    _, steps, (refusal,) = decided(moved())
    assert (steps, refusal.consent, "DHCP" in in_one_line(refusal, moved())) == ((), CODE, True)
    assert [each.consent.partition("=")[0] for each in refusal.choices] == ["host.address_move"]
    subject = moved(allow=CODE)
    _, (step,), _ = decided(subject)
    assert (step.kind, step.consent) == ("host_address", CODE)
    assert (step.args["address"], step.args["interface"]) == (OLD, "eth0")
    assert (step.args["askers"], step.args["members"]) == (["m1", "m2"], [HOSTS["m1"], HOSTS["m2"]])
    after = registry.KINDS[step.kind].after(subject.node("m3"), step.args)
    nodes = tuple(after if n.name == "m3" else n for n in subject.nodes)
    assert CODE not in {each.code for each in diagnose(replace(subject, nodes=nodes))[0]}


def test_the_address_of_another_node_is_not_taken() -> None:
    has_it = moved(allow=CODE, w1={"addresses": (("eth0", OLD),)})
    off = replace(has_it, nodes=(*(n for n in moved(allow=CODE).nodes if n.name != "m1"), clone_of_m1()))
    for subject, who in ((has_it, "w1"), (off, "m1")):
        _, steps, (refusal,) = decided(subject)
        assert (steps, refusal.reason, refusal.consent) == ((), f"{OLD} is the address of {who}", "")


def clone_of_m1() -> Any:
    """m1 is off, and the inventory has it at the address that m3 is configured with."""
    return replace(captured("current", "healthy").node("m1"), reachable=False, login=OLD, kubelet=None, etcd=None)


def test_the_others_are_asked_before_the_node_takes_it() -> None:
    args = {"askers": ["m1", "m2"], "address": OLD, **dict.fromkeys(("interface", "members", "now", "tool"), "")}
    work = Work(lambda *_: "", "m3")
    list(host_address.apply(work, planned("host_address", args, "m3")))
    assert [where for _, where in work.asked] == ["m1", "m2", "m3"]
    work = Work(lambda _, args, host: "@refused taken it answers\n" if host == "m2" else "", "m3")
    with pytest.raises(StepRefused, match="it answers"):
        list(host_address.apply(work, planned("host_address", args, "m3")))
    assert [where for _, where in work.asked] == ["m1", "m2"]


@pytest.mark.parametrize("login", [OLD, NEW])
def test_the_undo_does_not_remove_the_address_at_which_the_node_is_reached(login: str) -> None:
    journal = f"2026-12-20T03:15:00Z\thost_address@m3\taddress {OLD}/32 dev eth0\n"
    work = Work(lambda *_: f"@value journal {base64.b64encode(journal.encode()).decode()}\n@done\n", "m3")
    cluster = moved()
    node = replace(cluster.node("m3"), login=login)
    work.store = SimpleNamespace(run_id="run2", node=lambda _: node)  # type: ignore[assignment]  # a test double
    assert run_undo.read(work, "run1", (), cluster).addresses == ()  # only where the operator names it
    if login == OLD:
        with pytest.raises(StepRefused, match="change its ansible_host"):
            run_undo.read(work, "run1", ("all",), cluster)
    else:
        assert run_undo.read(work, "run1", ("all",), cluster).addresses == (f"{OLD}/32 eth0",)


MOVE = f"host.address_move=m3:{NEW}"


def with_etcd(subject: Cluster, names: str, **changes: Any) -> Cluster:
    nodes = (replace(n, etcd=replace(n.etcd, **changes)) if n.name in names and n.etcd else n for n in subject.nodes)
    return replace(subject, nodes=tuple(nodes))


def test_with_the_other_consent_the_node_is_moved_also_into_another_network() -> None:
    subject = moved(Network("eth0", "192.0.2.7/24"), allow=MOVE)
    _, (step,), _ = decided(subject)
    assert (step.kind, step.consent, step.args["peer_urls"]) == ("address_move", MOVE, [f"https://{NEW}:2380"])
    rows = [row.split("|") for row in step.args["certificates"]["rows"]]
    assert {row[0]: row[8] for row in rows} == dict.fromkeys(("apiserver", "etcd-server", "etcd-peer"), f"IP:{NEW}")
    assert {"/etc/kubernetes/scheduler.conf", "/etc/kubernetes/kubelet.conf"} < set(step.args["files"])
    after = registry.KINDS[step.kind].after(subject.node("m3"), step.args)
    assert diagnose(replace(subject, nodes=tuple(after if n.name == "m3" else n for n in subject.nodes)))[0] == ()


@pytest.mark.parametrize(
    ("allow", "others", "reason"),
    [
        ("host.address_move=m3:10.77.1.11", {}, "is not an address of m3"),
        ("host.address_move=m3:10.244.2.1", {}, "pod network"),
        (MOVE, {"m3": {"floating": (NEW,)}}, "virtual IP"),
        (MOVE, {"w1": {"addresses": (("eth0", NEW),)}}, "is also the address of w1"),
        (MOVE, {"m2": {"addresses": (("eth0", OLD),)}}, "m3 and m2 have exchanged an address"),
    ],
)
def test_to_which_address_a_node_is_not_moved(allow: str, others: dict[str, Any], reason: str) -> None:
    _, steps, (refusal,) = decided(moved(allow=allow, **others))
    assert (steps, reason in refusal.reason) == ((), True), refusal


SILENT: dict[str, Any] = {"status": None, "linearizable": None, "listening": False}
EMPTY: dict[str, Any] = {**SILENT, "data_there": False, "wal_files": 0}


def test_a_node_is_only_moved_if_there_can_be_a_quorum_with_it() -> None:
    subject = with_etcd(moved(allow=MOVE), "m2", **EMPTY)
    (step,) = decided(with_etcd(subject, "m1", **SILENT))[1]
    assert (step.phase, step.args["mark"]) == ("pki_trust", f"moved-{OLD}-{NEW}")
    _, steps, (refusal,) = decided(with_etcd(subject, "m1", **EMPTY))
    assert (steps, "have no quorum" in refusal.reason) == ((), True)


def test_no_member_is_replaced_at_an_address_that_its_node_does_not_have() -> None:
    subject = with_etcd(moved(allow=MOVE), "m3", **EMPTY)
    steps, refusals = plan(subject, diagnose(subject)[0])
    assert [step.kind for step in steps] == ["etcd_hold"]
    assert {each.kind for each in refusals} == {"address_move", "etcd_member_replace"}


def test_the_endpoint_in_the_admin_conf_of_another_node_follows_the_move() -> None:
    subject = moved(allow=MOVE)
    first = subject.nodes[0]
    assert first.pki is not None
    certs = tuple(replace(c, server=f"https://{OLD}:6443") if c.name == "admin.conf" else c for c in first.pki.certs)
    nodes = (replace(first, pki=replace(first.pki, certs=certs)), *subject.masters[1:])
    assert predicted(replace(subject, nodes=nodes)) == [
        *("address_move@m3", "address_follow@m1", "address_members@m3", "addon_follow@m1")
    ]


def predicted(subject: Cluster) -> list[str]:
    """The steps of a move, phase by phase."""
    taken = []
    for phase in PHASES:
        steps = [
            s
            for s in plan(subject, diagnose(subject)[0])[0]
            if s.phase == phase and s.kind.startswith(("address", "addon"))
        ]
        subject = predict(subject, steps)
        taken += [step.id for step in steps]
    return taken


def half_changed(allow: str = "") -> Cluster:
    """m1 alone, with its address in all its settings. Its certificates and the worker have one that nobody has."""
    whole, own, old = moved(), HOSTS["m1"], "10.77.1.111"
    m1, w1 = whole.node("m1"), whole.node("w1")
    certs = tuple(replace(c, sans=tuple(san.replace(own, old) for san in c.sans)) for c in m1.pki.certs)
    members = tuple(replace(m, peer_urls=(f"https://{old}:2380",)) for m in m1.etcd.members if m.name == "m1")
    m1 = replace(m1, pki=replace(m1.pki, certs=certs), etcd=replace(m1.etcd, members=members, hashes=()))
    w1 = replace(w1, kubelet=replace(w1.kubelet, kubeconfig_server=f"https://{old}:6443", endpoint=None))
    return replace(whole, nodes=(m1, w1), allow=frozenset(allow.split()))


def test_an_address_that_was_replaced_in_the_settings_alone_is_known_by_the_certificates() -> None:
    finding, steps, (refusal,) = decided(half_changed())
    assert finding.summary == "m1 has moved from 10.77.1.111 to 10.77.1.11, and the move is unfinished"
    assert (steps, refusal.consent) == ((), "host.address_move=m1:10.77.1.11")
    assert "etcd.member_stale_entry" not in {each.code for each in diagnose(half_changed())[0]}
    assert predicted(half_changed(refusal.consent)) == [
        *("address_move@m1", "address_follow@w1", "address_members@m1", "addon_follow@m1")
    ]


def test_an_address_that_a_member_advertises_behind_nat_has_not_changed() -> None:
    subject = with_etcd(half_changed(), "m1", peer_urls=("https://10.77.1.111:2380",))
    assert CODE not in {each.code for each in diagnose(subject)[0]}


def test_no_other_node_is_changed_before_the_move_has_begun() -> None:
    subject = half_changed("host.addresses_move")
    assert [step.id for step in plan(subject, diagnose(subject)[0])[0] if "follow" in step.kind] == []


@pytest.mark.parametrize("listed", [NEW, "10.77.1.77"], ids=["its address", "one that it has lost, too"])
def test_a_move_that_was_interrupted_is_finished_and_its_entry_is_not_stale(listed: str) -> None:
    facts = moved().node("m1").etcd
    assert facts is not None
    members = tuple(replace(m, peer_urls=(f"https://{listed}:2380",)) if m.name == "m3" else m for m in facts.members)
    subject = with_etcd(moved(allow=CODE), "m1 m2", members=members)
    assert "etcd.member_stale_entry" not in {each.code for each in diagnose(subject)[0]}
    _, steps, (refusal,) = decided(subject)
    assert (steps, refusal.consent) == ((), MOVE)
    (step,) = decided(replace(subject, allow=frozenset({CODE, MOVE})))[1]
    assert (step.kind, f"https://{listed}:2380" in step.args["old_urls"]) == ("address_move", True)


@pytest.mark.parametrize("value", ["", "=m3", "=m3:NEW_ADDRESS", f"=w9:{NEW}"])
def test_the_consent_names_a_node_and_an_address(value: str) -> None:
    (problem,) = problems({"masters": ["m3"], "workers": ["w1"]}, [MOVE, f"host.address_move{value}"], "2.19.0")
    assert "write host.address_move=HOST:ADDRESS" in problem


def test_the_plan_says_that_a_consent_also_replaces_the_pods_of_applications() -> None:
    def title(more: str) -> str:
        subject = half_changed(f"host.address_move=m1:10.77.1.11 {more}")
        for phase in PHASES:
            steps = [s for s in plan(subject, diagnose(subject)[0])[0] if s.phase == phase]
            if found := [s.title for s in steps if s.kind == "addon_follow"]:
                return found[0]
            subject = predict(subject, [s for s in steps if s.kind.startswith("address")])
        return ""

    assert title("addon.replace_pods") == f"{title('')}, also those of applications"
