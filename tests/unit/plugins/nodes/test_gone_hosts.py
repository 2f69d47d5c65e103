"""A control plane node that will not come back: what the report says of it, and when its Node object is deleted."""

from __future__ import annotations

import base64
import json
from dataclasses import replace
from typing import Any

import pytest
import yaml
from builders.captured import captured
from builders.controller_nodes import API, BOTH, NOW, cluster, controllers, leases
from builders.diagnosed import diagnose
from builders.parsed import parsed_pki
from builders.sealed import sealed_answer

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import NodeObject
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.fencing.silent import SilentNode
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.nodes.node_delete_apply import apply, without
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node, Refusal, Step

THERE = NodeObject("m3", "Unknown", pods=("kube-system/etcd-m3", "shop/db-0"), volumes=("pvc-1",))
HOST = "host.gone=m3"
OBJECT = "node.gone=m3"


def decided(
    *allow: str, age: float = 900, there: NodeObject | None = THERE, **facts: Any
) -> tuple[tuple[Finding, ...], tuple[Step, ...], tuple[Refusal, ...]]:
    """Of two masters and a worker that are well, and m3, which nobody reaches."""
    objects = tuple(NodeObject(n, "True") for n in ("m1", "m2", "w1"))
    beats = leases({**dict.fromkeys((*BOTH, "m1", "m2", "w1"), 5.0), "m3": age})
    told = controllers(leases=beats, nodes=(*objects, *((there,) if there else ())), nodes_listed=True)
    each = {"controllers": told, "pki": parsed_pki(kubeadm="1.36.0"), **facts}
    away = Node("m3", ("masters",), NOW, reachable=False, why="no route to host", login="10.77.0.13")
    known = cluster(m1=each, m2=each)
    first = replace(known.nodes[0], silent={there.name: SilentNode()} if there else None)  # freed by now
    subject: Cluster = replace(known, nodes=(first, *known.nodes[1:], away), allow=frozenset(allow))
    findings = tuple(f for f in diagnose(subject, ("controllers",))[0] if f.code in ("node.gone", "host.unreachable"))
    return (findings, *plan(subject, findings))


def test_what_is_left_of_a_gone_node_and_how_it_is_replaced_is_reported() -> None:
    (away, left), steps, (refusal,) = decided(HOST)
    assert "kubeadm init phase upload-certs --upload-certs" in away.evidence[1]
    assert "kubeadm token create --print-join-command --certificate-key KEY" in away.evidence[2]
    assert all("on m1" in line for line in away.evidence[1:])
    assert (left.id, left.evidence) == (
        "node.gone@m1",
        ("pods: shop/db-0, kube-system/etcd-m3", "attached volumes: pvc-1"),
    )
    assert (steps, refusal.consent) == ((), OBJECT)


def test_a_cluster_that_kubeadm_did_not_make_is_told_no_command_of_kubeadm() -> None:
    for facts in ({"pki": parsed_pki()}, {"apiserver": replace(API, unit="kube-apiserver")}):
        (away, _), _, _ = decided(HOST, **facts)
        assert "kubeadm" not in " ".join(away.evidence)


def test_its_node_object_is_deleted_with_consent() -> None:
    _, (step,), refusals = decided(HOST, OBJECT)
    assert (step.kind, step.host, step.consent, refusals) == ("node_delete", "m1", OBJECT, ())
    assert step.args["nodes"] == {"m3": "2026-11-21T11:45:00"}


@pytest.mark.parametrize(
    "there",
    [
        replace(THERE, name="ip-10-77-0-13", addresses=("10.77.0.13",)),  # another name than in the inventory
        replace(THERE, name="m3.example.com"),
    ],
)
def test_it_is_found_by_its_address_or_its_name_with_a_domain(there: NodeObject) -> None:
    _, (step,), _ = decided(HOST, OBJECT, there=there)
    assert list(step.args["nodes"]) == [there.name]


def test_without_both_consents_or_while_its_kubelet_reports_nothing_is_deleted() -> None:
    (away,), steps, _ = decided(OBJECT)
    assert ("allow host.gone=m3" in away.evidence[-1], steps) == (True, ())
    _, steps, (refusal,) = decided(HOST, OBJECT, age=20)
    assert ("the machine is running" in refusal.reason, refusal.consent, steps) == (True, "", ())
    assert [f.code for f in decided(HOST, OBJECT, there=None)[0]] == ["host.unreachable"]  # it is deleted


def test_the_node_object_of_another_host_is_never_taken_for_it() -> None:
    """w1 has taken the address over."""
    worker = NodeObject("w1", "Unknown", addresses=("10.77.0.13",))
    assert [f.code for f in decided(HOST, OBJECT, there=worker)[0]] == ["host.unreachable"]


def test_what_old_versions_of_kubeadm_know_of_it_is_removed() -> None:
    status = {"apiEndpoints": {n: {"advertiseAddress": n} for n in ("m1", "m3")}, "kind": "ClusterStatus"}
    text = yaml.safe_dump(status)
    assert yaml.safe_load(without(["m3"], text)) == {**status, "apiEndpoints": {"m1": {"advertiseAddress": "m1"}}}
    assert [without(["m2"], text), without(["m3", "m1"], text)] == ["", ""]
    assert [without(["m3"], other) for other in ("", "a: [", "apiEndpoints: 1", "- a")] == [""] * 4


@pytest.mark.parametrize("known", [True, False])
@pytest.mark.needs("openssl")
def test_kubeadm_forgets_it_after_its_node_object_was_deleted(known: bool) -> None:
    class Work:
        outcome = StepBase.outcome

        def __init__(self) -> None:
            self.done: list[tuple[str, dict[str, Any]]] = []

        def pipe(self, scripts: str, args: dict[str, Any], at: str = "") -> Answer:
            self.done.append((scripts.rsplit(maxsplit=1)[-1], args))
            data = {"ClusterStatus": "apiEndpoints: {m1: {bindPort: 1}, m3: {bindPort: 1}}"} if known else {}
            stored = base64.b64encode(json.dumps({"metadata": {"resourceVersion": "7"}, "data": data}).encode())
            if not scripts.endswith("kubeadm_config_get.sh"):
                return Answer(0, "@done", "")
            return Answer(0, sealed_answer(f"@value config {stored.decode()}", args["recipient"]), "")

    _, (step,), _ = decided(HOST, OBJECT)
    work: Any = Work()
    assert not [part.failed for part in apply(work, step) if part.failed]
    assert [script for script, _ in work.done] == [
        "node_delete.sh",
        "kubeadm_config_get.sh",
        *["kubeadm_config_put.sh"] * known,
    ]
    assert (work.done[0][1]["node"], work.done[0][1]["renewed"]) == ("m3", "2026-11-21T11:45:00")
    if known:
        patch = json.loads(base64.b64decode(work.done[2][1]["body"]))
        assert patch["metadata"] == {"resourceVersion": "7"}
        assert yaml.safe_load(patch["data"]["ClusterStatus"]) == {"apiEndpoints": {"m1": {"bindPort": 1}}}


def using(*servers: str, login: str = "10.77.1.13", allow: str = HOST) -> tuple[tuple[Step, ...], tuple[Refusal, ...]]:
    """The plan for the API server of m1 with these etcd servers."""
    subject = captured("current", "healthy")
    first = subject.node("m1")
    assert first.apiserver is not None
    assert first.apiserver.manifest is not None
    urls = tuple(f"https://{server}:2379" for server in servers)
    text = first.apiserver.manifest.content.replace("https://127.0.0.1:2379", ",".join(urls))
    manifest = replace(first.apiserver.manifest, content=text, size=len(text))
    first = replace(first, apiserver=replace(first.apiserver, etcd_servers=urls, manifest=manifest))
    away = Node("m3", ("masters",), reachable=False, login=login)
    subject = replace(subject, nodes=(first, subject.node("m2"), away), allow=frozenset({allow}))
    return plan(subject, tuple(each for each in diagnose(subject)[0] if each.code == "apiserver.etcd_server_gone"))


@pytest.mark.parametrize("servers", ["127.0.0.1 10.77.1.13", "m3 127.0.0.1", "m3 127.0.0.1 10.77.1.13"])
def test_it_is_removed_from_the_etcd_servers(servers: str) -> None:
    (step,), _ = using(*servers.split())
    assert "- --etcd-servers=https://127.0.0.1:2379\n" in base64.b64decode(step.args["content"]).decode()


def test_servers_that_stay() -> None:
    assert using("127.0.0.1", "10.77.1.13", allow="") == using("127.0.0.1", "10.77.1.130") == ((), ())
    assert (
        using("127.0.0.1", "10.77.1.12", login="10.77.1.12") == using("127.0.0.1", "m2", login="127.0.0.1") == ((), ())
    )
    steps, (refusal,) = using("m3")
    assert (steps, "no other etcd server" in refusal.reason) == ((), True)
