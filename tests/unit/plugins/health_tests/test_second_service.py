"""Test that with IPVS, pods also connect to the DNS Service over TCP: a firewall may allow only UDP 53 and TCP 443."""

from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.probe_functions import probe_section, tool

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.health_tests.ring import requests_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.workloads.answers import answers_to
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.listing import (
    Listing,
    Place,
    RunningPod,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.pod_requests import (
    PodRequest,
    Services,
)

API = PodRequest("service", "w1", "shop/web", 7, "10.244.1.2", "10.96.0.1", 443, "tcp", "answered")
DNS = replace(API, function="dns", destination="169.254.25.10", port=53, protocol="udp", resolver="both")
SECOND = replace(API, destination="10.96.0.10", port=53, outcome="timeout")


@pytest.mark.parametrize(("device", "said"), [("kube-ipvs0", ("yes",)), ("eth0", ())])
def test_the_probe_notices_ipvs(shell, tmp_path, device, said):
    lines = "".join(f"echo '5: {device} inet 10.96.0.{n}/32 scope global {device}';" for n in (1, 10))
    assert probe_section(shell, "kr_kubelet_addresses", tool(tmp_path / "bin", "ip", lines)).all("ipvs") == said


def test_only_the_pods_of_a_node_with_ipvs_ask():
    place = Place("Ready", (RunningPod("shop/web", "1", "10.244.1.2"),))
    listed = Listing(Services("10.96.0.1", ("10.96.0.10",), ""), {"m1": place, "w1": place})
    due = requests_for(changed(captured("current", "healthy"), "w1", "kubelet", has_ipvs=True), listed)
    ports = {host: [each.word for each in some if each.health_test == "service"] for host, some in due.items()}
    assert ports == {"m1": ["443"], "w1": ["443", "53"]}


@pytest.mark.parametrize(
    ("questions", "failing"),
    [
        ((API, DNS, SECOND), ["10.96.0.10"]),
        ((API, DNS, SECOND, replace(SECOND, pod="shop/other", outcome="answered")), []),
        ((API, DNS, replace(SECOND, outcome="refused")), []),
        ((API, DNS, replace(SECOND, policy="the policy shop/only-udp")), []),
        ((API, replace(DNS, outcome="timeout"), SECOND), []),
        ((replace(API, outcome="timeout"), DNS, replace(SECOND, outcome="answered")), ["10.96.0.1"]),
    ],
)
def test_it_fails_the_function_only_if_nothing_else_explains_it(questions, failing):
    (own,) = (each for each in answers_to(questions) if each.proof.health_test == "service")
    assert [each.destination for each in own.requests if each.has_failed] == failing
