"""A cluster with the routes and firewall rules that were recorded on two lab nodes, and a request that has failed."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.network.failed import failed_connections
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.pod_requests import (
    PodRequest,
    RequestResults,
    Services,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.traces import Traces
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.packets.packets import parse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import read_probe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Refusal, Step

from .captured import captured, changed
from .diagnosed import diagnose

__all__ = ["BLACKHOLE", "FIXTURES", "TO_API", "TO_POD", "broken", "first", "planned"]

FIXTURES = Path(__file__).parents[1] / "fixtures/packets"
ADDRESSES = {"m1": "10.77.2.11", "w1": "10.77.2.21"}
TO_POD = PodRequest("pod_to_pod", "w1", "shop/web", 7, "10.244.1.4", "10.244.0.4", 80, "tcp", "timeout", "m1")
TO_API = replace(TO_POD, function="service", destination="10.96.0.1", port=443, destination_host="")
BLACKHOLE = ("routes", "10.244.0.0/24 via 10.77.2.11 dev eth0", "blackhole 10.244.0.0/24")


def first(*lines: str) -> tuple[str, str, str]:
    """Return the edit that puts these lines before the other rules of the filter table."""
    return "nft.iptables", "-A INPUT", "\n".join((*lines, "-A INPUT"))


def broken(
    *edits: tuple[str, str, str],
    question: PodRequest = TO_POD,
    login: str = "10.77.2.1",
    networks: tuple[str, ...] = ("10.244.0.0/16",),
) -> Cluster:
    """Return a cluster in which the request has failed. Each edit replaces a text in a dump of w1."""
    cluster = captured("current", "healthy")
    for host, address in ADDRESSES.items():
        cluster = changed(cluster, host, "kubelet", addresses=(("eth0", address),))
    cluster = replace(
        cluster, asked={"w1": RequestResults((question,))}, services=Services("10.96.0.1", ("10.96.0.10",), "")
    )
    traces = {}
    for host, address in ADDRESSES.items():
        dumps = parse(read_probe((FIXTURES / f"{host}.txt").read_text()).sections["packets"])
        for name, old, new in edits * (host == "w1"):
            assert old in dumps.texts.get(name, "")
            dumps.texts[name] = dumps.texts.get(name, "").replace(old, new, 1)
        dumps = replace(dumps, login=f"{login} 50000 {address} 22", pod_networks=networks)
        traces[host] = Traces(failed_connections(cluster), packets=dumps)
    return replace(cluster, nodes=tuple(replace(each, traces=traces.get(each.name)) for each in cluster.nodes))


def planned(
    cluster: Cluster, allow: tuple[str, ...] = ("network.open_path",)
) -> tuple[tuple[Step, ...], tuple[Refusal, ...]]:
    """Return the steps and the refusals."""
    cluster = replace(cluster, allow=frozenset(allow))
    return plan(cluster, diagnose(cluster)[0])
