"""A pod asks NodeLocal DNS, and its node lacks the cache."""

from dataclasses import replace

import pytest
from builders.captured import changed
from builders.diagnosed import diagnose
from builders.recorded_kernels import TO_POD, broken

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import Workload

CACHE = "169.254.25.10"
LINK = "90: nodelocaldns: <BROADCAST,NOARP> mtu 1500 qdisc noop state DOWN \\    dummy\n"


def asking(address=CACHE, holders=("m1",), workload="nodelocaldns", cluster_dns=None):
    """Return the root causes after a pod of w1 has asked that address in vain."""
    fields = {"function": "dns", "destination": address, "port": 53, "protocol": "udp", "destination_host": ""}
    cluster = broken(question=replace(TO_POD, **fields, name="kubernetes.default.svc.cluster.local", resolver="both"))
    for host in holders:
        texts = cluster.node(host).traces.packets.texts
        texts["links"] += LINK
        texts["addresses"] += f"90: nodelocaldns    inet {address}/32 scope global nodelocaldns\n"
    for master in cluster.masters:
        workloads = (*(master.controllers.workloads or ()), Workload("DaemonSet", workload, 3, 3))
        cluster = changed(cluster, master.name, "controllers", workloads=workloads)
    cluster = changed(cluster, "w1", "kubelet", cluster_dns=(cluster_dns or address,))
    return [each.id for each in diagnose(cluster)[0] if each.severity == "critical" and not each.cause]


@pytest.mark.parametrize(
    "case",
    [
        {},  # the interface of m1 is down, as that of each cache is
        {"holders": ()},
        {"address": "169.254.20.10", "workload": "node-local-dns"},
        {"address": "192.168.255.10"},
    ],
)
def test_the_node_without_the_cache_is_named(case):
    assert asking(**case) == ["network.dns_cache_missing@w1"]


@pytest.mark.parametrize(
    "case",
    [
        {"holders": ("m1", "w1")},
        {"workload": "other"},
        {"address": "10.96.0.10"},
        {"holders": (), "cluster_dns": "10.96.0.10"},
    ],
)
def test_neither_a_cache_nor_another_node_is_blamed_without_proof(case):
    assert asking(**case) == ["node.pod_network_broken@w1"]
