"""Healthy clusters without kubeadm's layout: etcd runs on some masters or none, or is reached in an unusual way."""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from builders.diagnosed import diagnose
from builders.etcd_nodes import MANIFESTS, NOW, SILENT, cluster, codes, decide, facts, kinds, status
from builders.parsed import parsed_apiserver, parsed_etcd, parsed_pki

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.pki.certificates import managed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views import etcd_membership
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd import etcd
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import EtcdFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.certificates import Cert
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.pki import PkiFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact, Output, Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.clients.etcd_args import voter_args
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node

FILES = (
    "--etcd-cafile=/pki/etcd/ca.crt",
    "--etcd-certfile=/pki/etcd-client.crt",
    "--etcd-keyfile=/pki/etcd-client.key",
)
REMOTE = tuple(f"https://10.77.0.1{i}:2379" for i in (1, 2, 3))


def without(number: int, servers: tuple[str, ...] = REMOTE, pki: PkiFacts | None = None) -> Node:
    api = parsed_apiserver(address=f"10.77.0.1{number}", etcd_servers=servers, flags=FILES)
    none = parsed_etcd(present=False)
    return Node(f"m{number}", ("masters",), NOW, sections={"etcd": "ok"}, etcd=none, apiserver=api, pki=pki)


@pytest.mark.parametrize("members", [{}, SILENT], ids=["living", "down"])
def test_masters_without_etcd_beside_masters_with_it_are_no_finding(members: dict[str, Any]) -> None:
    """kubespray: five control planes, three of etcd."""
    subject = cluster(*(facts(i, **members) for i in (1, 2, 3)), without(4), without(5))
    findings, outcomes = diagnose(subject, ("etcd",))
    assert [f for f in findings if f.host in ("m4", "m5")] == []
    assert {o.state for o in outcomes if o.host in ("m4", "m5")} == {"ok", "not_applicable"}
    assert etcd_membership.quorum(subject).voters == 3
    assert voter_args(subject.node("m4")) == {
        "voter_ca": "/pki/etcd/ca.crt",
        "voter_cert": "/pki/etcd-client.crt",
        "voter_key": "/pki/etcd-client.key",
    }


@pytest.mark.parametrize("servers", [("https://127.0.0.1:2379",), (*REMOTE, "https://10.77.0.12:2379"), ()])
def test_a_master_whose_manifest_is_gone_is_still_named(servers: tuple[str, ...]) -> None:
    findings, _, _ = decide(cluster(facts(1), without(2, servers), facts(3)))
    assert codes(findings) == ["etcd.manifest_broken@m2"]
    # Its API server asks the others only, but the list has a member here.
    findings, _, _ = decide(cluster(facts(1), without(2, REMOTE[:1]), facts(3)))
    assert codes(findings) == ["etcd.manifest_broken@m2"]


def test_whether_a_member_belongs_on_a_master_is_not_known_where_its_api_server_was_not_read() -> None:
    unread = replace(without(4), apiserver=None)
    findings, outcomes = diagnose(cluster(*(facts(i) for i in (1, 2, 3)), unread), ("etcd",))
    assert findings == ()
    assert [o.state for o in outcomes if (o.code, o.host) == ("etcd.manifest_broken", "m4")] == ["could_not_tell"]


def test_external_etcd_leaves_nothing_open_and_its_old_files_are_nobodys() -> None:
    over = NOW - timedelta(days=1)
    old = Cert("etcd-server", "/pki/etcd/server.crt", "pair", "ok", sha256="x", not_after=over, signed_by="ca")
    api = replace(old, name="apiserver", path="/pki/apiserver.crt", not_after=NOW + timedelta(days=300))
    subject = cluster(
        *(without(i, ("https://etcd.example:2379",), parsed_pki("/pki", certs=(old, api))) for i in (1, 2, 3))
    )
    findings, outcomes = diagnose(subject, ("etcd",))
    assert [f.id for f in findings] == ["etcd.hosts_unlisted@m1"]
    assert {o.state for o in outcomes} == {"ok", "not_applicable", "found"}
    assert [c.name for c in managed(subject.node("m1"))] == ["apiserver"]
    stacked = replace(subject.node("m1"), etcd=facts(1))
    assert [c.name for c in managed(stacked)] == ["etcd-server", "apiserver"]


def asked(**replies: str) -> EtcdFacts:
    script = "etcd, --name=m1, --data-dir=/d, --cert-file=/s.crt, --initial-cluster=m1=x"
    text = f"apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - command: [{script}]\n"
    path = f"{MANIFESTS}/etcd.yaml"
    values = {"manifest": path, "asked_with": "curl", "data_dir": "/d", "wal_dir": "/d/member/wal", "wal_files": "1"}
    values |= dict.fromkeys(("data_state", "member_state", "wal_state"), "ok")
    values |= {"asked_cert": "/client.crt", "asked_key": "/client.key"}
    outputs = {name: Output(0, output) for name, output in replies.items()}
    files = {path: FileFact(path, "ok", len(text), content=text)}
    return etcd.parse(Section("etcd", state="ok", values=values, files=files, outputs=outputs))


@pytest.mark.parametrize(("health", "reported"), [("true", "ok"), ("false", "found"), (None, "could_not_tell")])
def test_a_member_without_a_gateway_is_not_called_unreachable(health: str | None, reported: str) -> None:
    output = "" if health is None else f"{json.dumps({'health': health})}\n@http=200"
    read = asked(answers="404 page not found\n\n@http=404\n" * 4, health=output)
    assert (read.gateway_off, read.listening, read.linearizable) == (True, True, health and health == "true")
    assert (read.cert_file, read.key_file) == ("/client.crt", "/client.key"), "those that were answered"
    subject = cluster(*(replace(read, name=f"m{i}", peer_urls=facts(i).peer_urls) for i in (1, 2, 3)))
    findings, outcomes = diagnose(subject, ("etcd",))
    assert {f.summary.endswith("does not reach a quorum") for f in findings} <= {True}
    assert {o.state for o in outcomes if o.code == "etcd.member_unreachable"} == {reported}


def test_an_alarm_that_stops_all_writes_is_reported_once() -> None:
    full = [
        facts(i, status=status(i, errors=("memberID:42 alarm:NOSPACE ",), db_size=2_147_483_648)) for i in (1, 2, 3)
    ]
    findings, steps, _ = decide(cluster(*full))
    assert (codes(findings), findings[0].severity, findings[0].refs, kinds(steps)) == (
        ["etcd.no_space@m1"],
        "critical",
        ("docs/runbooks/mvcc-database-space-exceeded.md",),
        ["etcd_defragment@m1"],
    )
    assert len(findings[0].evidence) == 3


def test_no_kubelet_is_suspended_on_a_node_that_the_limit_excludes() -> None:
    whole = cluster(*(facts(i, status=status(i, errors=("memberID:42 alarm:NOSPACE ",))) for i in (1, 2, 3)))
    (step,) = decide(replace(whole, nodes=tuple(replace(n, outside=n.name == "m3") for n in whole.nodes)))[1]
    assert [own["peer"] for own in step.args["members"].values()] == ["m1", "m2"]


def test_members_whose_data_differs_are_named_and_nothing_is_done() -> None:
    """They answer "corrupt cluster" to every request, which was called a quorum that is not reached."""
    raised = ("memberID:2 alarm:CORRUPT ",)
    members = [
        facts(i, linearizable=False, status=replace(status(i, errors=raised), member_id=str(i), revision=100 + i))
        for i in (1, 2, 3)
    ]
    findings, steps, _ = decide(cluster(*members))
    roots = [f for f in findings if not f.cause]
    assert [(f.id, f.severity) for f in roots] == [("etcd.data_corrupt@m1", "critical")]
    assert "for the member on m2, whose data differs" in roots[0].summary
    assert roots[0].evidence == ("m1: revision 101", "m2: revision 102", "m3: revision 103")
    assert kinds(steps) == []
