"""Clusters of any size: a captured one whose worker is there many times, each with a name and an address of its own."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from dataclasses import replace

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import (
    ControllersFacts,
    NodeObject,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import from_plain, to_plain
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node
from builders.records import captured_answers, cluster_of

__all__ = ["many"]


def many(workers: int, strangers: int = 0, change: Callable[[Node], Node] = lambda node: node) -> Cluster:
    """The healthy one with so many workers, each changed so; strangers: nodes that are none of the inventory."""
    plain = cluster_of(captured_answers("current"))
    text = json.dumps(to_plain(change(plain.node("w1"))))
    names = [f"n{number:05}" for number in range(workers + strangers)]
    hosts = [_at_home(from_plain(Node, json.loads(re.sub(r"\bw1\b", name, text)))) for name in names[:workers]]
    masters = [replace(m, controllers=_log_sources(m.controllers, names)) for m in plain.masters if m.controllers]
    return replace(plain, nodes=(*masters, *hosts))


def _address(name: str) -> str:
    return f"10.78.{int(name[1:]) // 250}.{int(name[1:]) % 250 + 1}"


def _at_home(node: Node) -> Node:
    if node.kubelet is None:
        return node
    return replace(node, kubelet=replace(node.kubelet, addresses=(("eth0", _address(node.name)),)))


def _log_sources(facts: ControllersFacts, names: list[str]) -> ControllersFacts:
    """With a lease and a Node object of each."""
    lease = next(one for one in facts.leases if one.name == "w1")
    leases = tuple(replace(lease, name=name, holder=name) for name in names)
    objects = tuple(NodeObject(name, "True", addresses=(_address(name),)) for name in names)
    return replace(facts, leases=(*facts.leases, *leases), nodes=(*facts.nodes, *objects))
