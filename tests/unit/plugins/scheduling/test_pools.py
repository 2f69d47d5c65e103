"""A taint is not removed in place of the repair of another node."""

from dataclasses import replace

import pytest
from builders.captured import changed
from test_scheduling import STRAY, cluster_with, pods

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import NodeObject
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import Pods
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.scheduling.scheduling import Taint
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

POOLS = [Taint("dedicated", "NoSchedule", "pci"), Taint("nvidia.com/gpu", "NoSchedule"), Taint("dmz", "NoExecute")]
UNREACHABLE = Taint("node.kubernetes.io/unreachable", "NoExecute")


def with_second_worker(cluster, own, ready="Unknown", is_listed=True):
    """Add the worker w2. It has no lease, unless it is Ready."""
    w1 = cluster.node("w1")
    kubelet = replace(w1.kubelet, needs=replace(w1.kubelet.needs, pods=own))
    for master in cluster.masters:
        facts = master.controllers
        leases = [replace(each, name="w2") for each in facts.leases if each.name == "w1" and ready == "True"]
        nodes = (*facts.nodes, NodeObject("w2", ready))
        cluster = changed(cluster, master.name, "controllers", nodes=nodes, leases=(*facts.leases, *leases))
    w2 = type(w1)("w2", w1.groups, reachable=False) if own is None else renamed(replace(w1, kubelet=kubelet))
    return replace(cluster, nodes=(*cluster.nodes, w2)) if is_listed else cluster


def renamed(node):
    return replace(node, name="w2", kubelet=replace(node.kubelet, node_name="w2"))


def offered(cluster):
    return " ".join(each.consent for each in diagnosed(cluster).refusals if each.kind == "object_change")


@pytest.mark.parametrize("taint", POOLS)
@pytest.mark.parametrize("own", [None, Pods(), pods(), pods(UNREACHABLE)], ids=["off", "unread", "open", "marked"])
def test_a_pool_keeps_its_taint_while_an_ordinary_worker_is_down(taint, own):
    cluster = with_second_worker(cluster_with(w1=pods(taint, others=0)), own)
    critical = {(each.code, each.host) for each in diagnosed(cluster).critical}
    assert "w2" in {host for __, host in critical}
    assert "node.none_schedulable" not in {code for code, __ in critical}
    assert offered(cluster) == ""


def test_a_node_outside_the_inventory_hides_no_outage_and_opens_no_pool():
    cluster = with_second_worker(cluster_with(w1=pods(POOLS[0], others=0)), None, is_listed=False)
    assert "node.none_schedulable" in {each.code for each in diagnosed(cluster).critical}
    assert offered(cluster) == ""


def test_a_worker_that_is_down_on_purpose_is_not_waited_for():
    cluster = with_second_worker(cluster_with(w1=pods(STRAY)), None)
    assert offered(replace(cluster, settings={"kuberevive_expected_down": ["w2"]})) == "object.change=node/w1"


def test_a_pool_that_is_down_is_not_waited_for():
    assert offered(with_second_worker(cluster_with("w1"), pods(POOLS[0]))) == "object.change=node/w1"


def test_an_idle_pool_keeps_its_taint_if_a_cordon_can_be_lifted():
    cluster = with_second_worker(cluster_with("w1"), pods(POOLS[0], others=0), ready="True")
    assert offered(cluster) == "object.change=node/w1"


def test_a_node_that_was_taken_out_of_service_is_only_reported():
    cluster = cluster_with(w1=pods(Taint("node.kubernetes.io/out-of-service", "NoExecute", "nodeshutdown")))
    assert [(each.code, each.repair) for each in diagnosed(cluster).critical] == [("node.none_schedulable", "")]
