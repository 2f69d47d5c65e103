"""Clusters whose reports are worth reading: a thousand broken workers, and repairs that nobody makes unasked."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import Member
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import Checkpoint
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node
from builders.captured import captured
from builders.many import many

__all__ = ["crowd", "refusing"]

_STALE = Member("9", "old", ("https://10.77.1.99:2380",), ("https://10.77.1.99:2379",))


def refusing() -> Cluster:
    """A state file that may assign CPUs to pods, an etcd member of no host, and an expired CA from another issuer."""
    plain = captured("current", "healthy")
    return replace(plain, nodes=tuple(_awkward(node, plain) for node in plain.nodes))


def _awkward(node: Node, cluster: Cluster) -> Node:
    if node.is_master:
        assert node.etcd
        assert node.pki
        over = cluster.now - timedelta(days=1)
        certs = tuple(
            replace(c, not_after=over, issuer="CN=root") if c.name == "front-proxy-ca" else c for c in node.pki.certs
        )
        etcd = replace(node.etcd, members=(*node.etcd.members, _STALE))
        return replace(node, etcd=etcd, pki=replace(node.pki, certs=certs))
    assert node.kubelet
    broken = (Checkpoint("/var/lib/kubelet/cpu_manager_state", "nul"),)
    down = replace(node.kubelet, running=False, healthz="", active="activating")
    return replace(node, kubelet=replace(down, checkpoints=broken, cpu_policy="static"))


def crowd(workers: int) -> Cluster:
    """All workers are broken: expired certificates, most of them with a full disk, some out of reach."""
    plain = many(workers)
    return replace(plain, nodes=tuple(_broken(n, i) if not n.is_master else n for i, n in enumerate(plain.nodes)))


def _broken(node: Node, number: int) -> Node:
    if number % 100 == 50:
        return Node(node.name, node.groups, node.seen_at, reachable=False, why="ssh: connect to host: No route to host")
    assert node.kubelet
    assert node.kubelet.client
    assert node.kubelet.client.not_after
    assert node.host
    over = node.kubelet.client.not_after - timedelta(days=400, hours=number % 7)
    kubelet = replace(node.kubelet, running=False, healthz="", active="activating")
    kubelet = replace(kubelet, client=replace(node.kubelet.client, not_after=over))
    disks = tuple(replace(disk, free=number * 1_000) for disk in node.host.disks)
    return replace(node, kubelet=kubelet, host=replace(node.host, disks=disks) if number % 10 else node.host)
