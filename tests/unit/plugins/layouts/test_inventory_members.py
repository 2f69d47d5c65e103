"""Which machines a cluster has, by what its nodes say of each other."""

from __future__ import annotations

from datetime import datetime, timezone

from builders.etcd_nodes import SILENT, facts, members
from builders.parsed import parsed_controllers, parsed_etcd, parsed_kubelet

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import NodeObject
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import Member
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.inventory import machines
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node

NOW = datetime(2026, 1, 2, tzinfo=timezone.utc)
ETCD = "192.168.50.1"  # a network of its own, which the operator may not reach


def node(name: str, number: int, reachable: bool = True) -> Node:
    if not reachable:
        return Node(name, ("masters",), NOW, reachable=False, why="no route to host")
    voters = tuple(Member(str(i), f"m{i}", (f"https://{ETCD}{i}:2380",), ()) for i in (1, 2))
    listed = tuple(
        NodeObject(f"m{i}", ready="True", roles="control-plane", addresses=(f"10.0.0.1{i}",)) for i in (1, 2)
    )
    return Node(
        name,
        ("masters",),
        NOW,
        etcd=parsed_etcd(members=voters),
        kubelet=parsed_kubelet(
            node_name=f"m{number}", addresses=(("eth0", f"10.0.0.1{number}"), ("eth1", f"{ETCD}{number}"))
        ),
        controllers=parsed_controllers(api_answers=True, nodes=listed),
    )


def test_a_node_whose_etcd_uses_another_network_is_listed_once() -> None:
    for reachable in (True, False):
        second = [node(f"{ETCD}{i}", i, reachable) for i in (1, 2)]
        found = machines([node("10.0.0.11", 1), *second, node("10.0.0.12", 2)], ())
        assert len(found) == 2
        assert {each.why for each in found} == {""}


def test_a_member_that_waits_for_a_quorum_names_those_that_joined_after_it() -> None:
    waiting = Node("first", ("masters",), NOW, etcd=facts(1, **SILENT, last_members=members(4)))
    assert "m4" in {each.name for each in machines([waiting], ())}
