"""Members of etcd on workers and on machines of their own, and inventories that the machines contradict."""

from __future__ import annotations

from dataclasses import replace

import pytest
import yaml
from builders.diagnosed import diagnose
from builders.etcd_nodes import EMPTY, NOW, SILENT, cluster, codes, decide, facts, kinds, members, url
from builders.parsed import parsed_apiserver, parsed_etcd, parsed_pki

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.etcd_membership import quorum
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_content import Position
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.restore.etcd_quorum_plan import _strangers
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.inventory import inventory, machines
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.observe import observe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

SERVERS = tuple(url(n).replace("2380", "2379") for n in (1, 2, 3))
OF_ALL = {"initial_cluster": tuple(f"m{n}={url(n)}" for n in (1, 2, 3)), "initial_state": "existing"}


def host(name, groups, etcd, servers=()):
    api = parsed_apiserver(listening=True, readyz=200, etcd_servers=servers) if servers else None
    return Node(name, groups, NOW, sections={"etcd": "ok"}, etcd=etcd, apiserver=api)


def external(*etcd):
    master = host("cp", ("masters",), parsed_etcd(present=False), SERVERS)
    return Cluster((master,), NOW, etcd_only=tuple(host(f"e{n}", ("etcd",), each) for n, each in enumerate(etcd, 1)))


def role_findings(subject):
    return [(f.host, f.severity) for f in diagnose(subject, ("host",))[0] if f.code == "host.role_differs"]


def on_workers(first, second):
    return cluster(
        host("m1", ("masters",), first, SERVERS), host("w1", ("workers",), second), host("w2", ("workers",), facts(3))
    )


def test_members_on_workers_count_for_the_quorum():
    subject = on_workers(facts(1, **EMPTY, **OF_ALL), facts(2))
    findings, steps, _ = decide(subject)
    assert "etcd.quorum_lost" not in {f.code for f in findings}
    assert kinds(steps) == ["etcd_hold@m1", "etcd_member_replace@m1"]
    assert role_findings(subject) == [("w1", "info"), ("w2", "info")]


def test_a_lost_member_on_a_worker_is_found():
    assert "etcd.member_data_lost@w1" in codes(decide(on_workers(facts(1), facts(2, **EMPTY)))[0])


def test_lost_members_on_etcd_hosts_explain_the_lost_quorum():
    findings = decide(external(facts(1, **SILENT), facts(2, **EMPTY), facts(3, **EMPTY)))[0]
    assert [f.cause for f in findings if f.code == "etcd.quorum_lost"] == ["etcd.member_data_lost@e2"]


def test_a_lost_member_on_an_etcd_host_is_replaced():
    assert decide(external(facts(1), facts(2), facts(3)))[0] == ()
    assert kinds(decide(external(facts(1), facts(2, **EMPTY), facts(3)))[1]) == [
        "etcd_hold@e2",
        "etcd_member_replace@e2",
    ]


@pytest.mark.parametrize(("last", "steps"), [(3, ["etcd_hold@e2", "etcd_member_replace@e2"]), (900, [])])
def test_a_member_that_systemd_has_started_on_an_empty_directory_is_still_lost(last, steps):
    anew = facts(2, **SILENT, **{**OF_ALL, "initial_state": "new"}, db_used=20480, wal_end=Position(1, last, last))
    assert kinds(decide(external(facts(1), anew, facts(3)))[1]) == steps


def test_a_blank_member_whose_log_is_unread_does_not_count_as_usable():
    anew = facts(2, **SILENT, **{**OF_ALL, "initial_state": "new"}, db_used=20480)
    assert quorum(external(facts(1), anew, facts(3))).good == ("e1", "e3")


@pytest.mark.parametrize("group", ["etcd", "workers"])
def test_the_etcd_of_another_application_is_left_alone(group):
    other = {"peer_urls": (url(9),), "client_urls": (url(9),), "initial_cluster": (f"db={url(9)}",)}
    node = host("db", (group,), facts(1, **EMPTY, **other))
    subject = external(facts(1), facts(2), facts(3))
    field = "etcd_only" if group == "etcd" else "nodes"
    subject = replace(subject, **{field: (*getattr(subject, field), node)})
    assert decide(subject) == ((), (), ())
    assert role_findings(subject) == [("db", "warning")] * (group == "etcd")


def test_such_a_group_does_not_hide_a_control_plane_node_that_is_off():
    database = host("db", ("etcd",), facts(9, members=(), initial_cluster=()))
    off = Node("m3", ("masters",), reachable=False), Node("db2", ("etcd",), reachable=False)
    subject = replace(cluster(facts(1), facts(2), off[0]), etcd_only=(database, off[1]))
    assert [each.name for each in subject.etcd_hosts] == ["m1", "m2", "m3"]


def test_an_etcd_host_that_is_off_counts_and_a_control_plane_node_without_a_member_does_not():
    subject = external(facts(1), facts(2))
    off = Node("cp2", ("masters",), reachable=False), Node("e3", ("etcd",), reachable=False)
    subject = replace(subject, nodes=(*subject.nodes, off[0]), etcd_only=(*subject.etcd_only, off[1]))
    assert [each.name for each in subject.etcd_hosts] == ["e1", "e2", "e3"]


def test_external_etcd_that_the_inventory_lacks_is_named():
    (finding,) = decide(external())[0]
    assert (finding.code, finding.severity) == ("etcd.hosts_unlisted", "info")
    assert "10.77.0.11, 10.77.0.12, 10.77.0.13" in finding.summary


def test_a_working_member_outside_the_inventory_is_not_stale():
    four = [facts(n, members=members(4)) for n in (1, 2, 3)]
    assert "etcd.member_stale_entry@m1" in codes(decide(cluster(*four))[0])
    assert decide(cluster(replace(four[0], hashes=(("4", "1"),)), *four[1:]))[0] == ()
    used = host("m1", ("masters",), four[0], (*SERVERS, url(4)))
    assert decide(cluster(used, *four[1:]))[0] == ()


def test_members_that_are_in_use_count_although_the_member_list_is_lost():
    alone = host("m1", ("masters",), facts(1, **EMPTY, **OF_ALL), SERVERS)
    assert _strangers(alone.etcd, cluster(alone)) == [url(2), url(3)]


@pytest.mark.parametrize(
    ("listed", "runs", "roles", "severity"),
    [
        (("masters",), "etcd", ("etcd",), "critical"),
        (("masters",), "kubelet etcd standalone", ("etcd",), "critical"),
        (("masters", "etcd"), "kubelet etcd", ("masters", "etcd"), ""),
        (("etcd",), "kubelet kubernetes etcd", ("workers", "etcd"), "info"),
        (("workers",), "kubelet kubernetes control-plane", ("workers",), "warning"),
        (("etcd",), "etcd", ("etcd",), ""),
        (("masters", "etcd"), "kubelet kubernetes control-plane etcd", ("masters", "etcd"), ""),
    ],
)
def test_the_machine_decides_its_role(listed, runs, roles, severity):
    kubelet = "yes" if "kubelet" in runs else "no"
    node = observe("a", listed, f"@kuberevive 2 E\nE uid 0\nE kubelet {kubelet}\nE runs {runs}\nE end\n", (), NOW, NOW)
    assert (node.reachable, node.groups) == (True, roles)
    subject = Cluster((), NOW, etcd_only=(node,)) if node.is_etcd_only else Cluster((node,), NOW)
    assert role_findings(subject) == [("a", severity)] * bool(severity)


def test_a_member_of_this_cluster_among_the_masters_is_treated_as_an_etcd_host():
    subject = external(facts(1), facts(2), facts(3))
    subject = replace(subject, etcd_only=tuple(replace(each, listed_as=("masters",)) for each in subject.etcd_only))
    assert role_findings(subject) == [("e1", "info"), ("e2", "info"), ("e3", "info")]


def test_the_inventory_gets_a_group_of_etcd_hosts():
    master = replace(external().nodes[0], name="10.77.0.5")
    first = host("10.77.0.11", ("etcd",), facts(1))
    groups = yaml.safe_load(inventory(machines([master, first], []), {}, []))["all"]["children"]
    addresses = {
        name: sorted(each["ansible_host"] for each in group["hosts"].values()) for name, group in groups.items()
    }
    assert addresses == {"masters": ["10.77.0.5"], "workers": [], "etcd": ["10.77.0.11", "10.77.0.12", "10.77.0.13"]}


def test_only_an_etcd_host_without_a_member_and_certificates_was_reset():
    subject = external(facts(1), parsed_etcd(present=False))
    hosts = tuple(replace(each, pki=parsed_pki(), sections={"etcd": "ok", "pki": "ok"}) for each in subject.etcd_only)
    found = [f.host for f in diagnose(replace(subject, etcd_only=hosts))[0] if f.code == "etcd.host_reset"]
    assert found == ["e2"]
