"""Follow a pod's request through NodeLocal DNS and IPVS, with the rules that were recorded on such a lab node."""

import re
from dataclasses import replace

import pytest
from builders.diagnosed import diagnose
from builders.recorded_kernels import FIXTURES, TO_API, broken, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.addons.faults import edits_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.paths.paths import paths
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.workloads.workloads import (
    DAEMONSETS,
    listing,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.addons.addon_facts import AddonFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.packets.ipvs_text import read_ipvs

CACHE, DNS = "169.254.25.10", "10.96.0.10"
TO_CACHE = replace(TO_API, function="dns", destination=CACHE, port=53, protocol="udp", resolver="both")
COREFILE = f"""cluster.local:53 {{
    bind {CACHE}
    forward . {DNS} {{
        force_tcp
    }}
}}
.:53 {{
    bind {CACHE}
    forward . 10.77.2.1
}}
"""
ADDRESSES = "".join(
    f"9: {device}    inet {address}/32 scope global\n"
    for device, address in (("nodelocaldns", CACHE), ("kube-ipvs0", "10.96.0.1"), ("kube-ipvs0", DNS))
)


def workload(name, **pod):
    labels = {"k8s-app": name}
    template = {"metadata": {"labels": labels}, "spec": pod}
    return {
        "metadata": {"name": name, "namespace": "kube-system", "uid": name},
        "spec": {"selector": {"matchLabels": labels}, "template": template},
        "status": {"observedGeneration": 1, "readyReplicas": 1, "numberReady": 2, "desiredNumberScheduled": 2},
    }


def service(name="coredns", address=DNS, protocols=("UDP", "TCP")):
    ports = [{"name": each, "port": 53, "protocol": each, "targetPort": 53} for each in protocols]
    spec = {"clusterIP": address, "selector": {"k8s-app": "coredns"}, "ports": ports}
    return {"metadata": {"name": name, "namespace": "kube-system", "uid": name}, "spec": spec}


def kubespray(*edits, question=TO_CACHE, services=None, corefile=COREFILE):
    """Return a cluster whose worker has IPVS and the cache. Each edit is a pattern in its rules, and the new text."""
    cluster, recorded = broken(("addresses", "", ADDRESSES), question=question), (FIXTURES / "w1-ipvs.txt").read_text()
    for old, new in edits:
        recorded, count = re.subn(old, new, recorded)
        assert count
    cluster.node("w1").traces.packets.texts.update(re.findall(r"(?ms)^== (\S+)\n(.*?)(?=^== |\Z)", recorded))
    containers, volumes = [{"args": ["-upstreamsvc", "upstream"]}], [{"configMap": {"name": "cache"}}]
    config = {"metadata": {"name": "cache", "namespace": "kube-system", "uid": "c"}, "data": {"Corefile": corefile}}
    objects = {
        DAEMONSETS: (workload("nodelocaldns", containers=containers, volumes=volumes),),
        listing("kube-system", "deployments"): (workload("coredns", containers=[{}]),),
        listing("kube-system", "services"): (service(),) if services is None else services,
        f"{listing('kube-system', 'configmaps')}/cache": (config,),
    }
    facts = AddonFacts(objects=objects)
    return replace(
        cluster, nodes=tuple(replace(each, addons=facts) if each.is_master else each for each in cluster.nodes)
    )


def hops(cluster):
    return [each for each in paths(cluster)[-1].hops if each.kind != "client"]


def dns_fault(cluster):
    return next((each for each in diagnose(cluster)[0] if each.code == "addon.dns_broken"), None)


@pytest.mark.parametrize(("question", "backend"), [(TO_API, "6443 of 10.77.2.11"), (TO_CACHE, "53 of 10.244.0.")])
def test_healthy_rules_pass_as_far_as_the_backend(question, backend):
    cluster = kubespray(question=question)
    assert {each.state for each in hops(cluster)} == {"passes"}
    assert any(f"to port {backend}" in each.says for each in hops(cluster))
    assert dns_fault(cluster) is None


def test_a_rule_between_the_cache_and_coredns_is_named_and_repaired():
    rule = "-A OUTPUT -d 10.244.0.0/16 -p tcp -m tcp --dport 53 -j DROP"
    cluster = kubespray(("(?=-A KUBE-NODE-PORT )", f"{rule}\n"))
    assert (hops(cluster)[-1].code, rule in hops(cluster)[-1].origin) == ("network.packets_lost", True)
    (step,), __ = planned(cluster)
    assert (step.kind, step.args["functions"]) == ("packet_path", ["dns"])


def test_a_cache_without_force_tcp_is_followed_over_udp():
    drop = ("(?=-A KUBE-NODE-PORT )", "-A OUTPUT -p tcp -j DROP\n")
    assert {each.state for each in hops(kubespray(drop, corefile=COREFILE.replace("force_tcp", "")))} == {"passes"}


@pytest.mark.parametrize(
    ("edit", "code", "words"),
    [
        (("(?s)\nTCP  0A.*", "\n"), "network.service_rules_missing", "virtual server of IPVS"),
        (("Masq    1", "Masq    0"), "", "knows no endpoint"),
        (("(?=-A KUBE-NODE-PORT )", "-A INPUT -d 10.96.0.0/12 -j DROP\n"), "network.packets_lost", "chain INPUT"),
    ],
)
def test_a_loss_at_ipvs_is_named(edit, code, words):
    last = hops(kubespray(edit, question=TO_API))[-1]
    assert (last.state, last.code, words in last.says) == ("fails", code, True)


def test_the_table_of_ipvs_may_have_ipv6_and_direct_routing():
    address = "[fd00:0000:0000:0000:0000:0000:0000:000{}]:0035".format
    text = f"UDP  {address('a')} rr persistent 10800000 80000000\n  -> {address(4)}      Route   1      0   0\n"
    assert read_ipvs(text) == {("udp", "fd00::a", 53): (("fd00::4", 53, False),)}


def test_a_deleted_service_is_created_at_the_address_that_the_cache_asks():
    cluster = kubespray(services=())
    assert edits_for(dns_fault(cluster), cluster)[0].creates["spec"]["clusterIP"] == DNS
    assert f"DaemonSet kube-system/nodelocaldns asks {DNS}" in dns_fault(cluster).evidence[0]


def test_the_port_that_only_the_cache_needs_is_added():
    cluster = kubespray(services=(service(protocols=("UDP",)),))
    assert [each["protocol"] for each in edits_for(dns_fault(cluster), cluster)[0].fields[0].new] == ["UDP", "TCP"]


def test_a_cache_that_asks_an_earlier_address_gets_that_of_the_service():
    cluster = kubespray(services=(service(address="10.96.0.3"),))
    (edit,) = edits_for(dns_fault(cluster), cluster)
    assert (edit.fields[0].new, edit.restarts) == (COREFILE.replace(DNS, "10.96.0.3"), "kube-system/nodelocaldns")


def test_a_cache_may_ask_a_server_outside_the_services():
    assert dns_fault(kubespray(corefile=COREFILE.replace(DNS, "10.77.2.1"))) is None


def test_the_upstream_service_of_the_usual_manifest_is_followed_or_missed():
    corefile = COREFILE.replace(DNS, "__PILLAR__CLUSTER__DNS__")
    both = (service(address="10.96.0.3"), service("upstream"))
    assert any(f"DNS at {DNS}:53 over TCP" in each.says for each in hops(kubespray(corefile=corefile, services=both)))
    assert "Service kube-system/upstream, which" in dns_fault(kubespray(corefile=corefile)).summary
