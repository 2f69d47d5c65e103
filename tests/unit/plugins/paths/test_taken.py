"""A Service that has taken the address of the API is named, and only that address is taken off."""

from __future__ import annotations

import json

import pytest
from builders.captured import changed
from builders.logging_errors import outcome, settled, with_node
from builders.small_steps import AT_ONCE, Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.addons.suspects import SERVICES, list_paths
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.addons.addon_facts import AddonFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.connections import Unreached
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.traces import Traces
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.packets.packets import Dumps

API, TAKEN, CONSENT = "10.77.1.10", "network.address_taken@m1", "object.change=service/team/web"
RULE = (
    f'-A KUBE-SERVICES -d {API}/32 -p tcp -m comment --comment "team/web external IP" -m tcp --dport 6443 -j KUBE-EXT-A'
)
RULES = {"nft.iptables": f"*nat\n:KUBE-SERVICES - [0:0]\n{RULE}\nCOMMIT\n"}
IPVS = {"addresses": f"9: kube-ipvs0    inet {API}/32 scope global kube-ipvs0"}


def service(port=6443, node_port=0, status=None, **spec):
    ports = [{"port": port, "protocol": "TCP", **({"nodePort": node_port} if node_port else {})}]
    spec = {"type": "ClusterIP", "selector": {"app": "web"}, "ports": ports, **spec}
    return {"metadata": {"namespace": "team", "name": "web", "uid": "1"}, "spec": spec, "status": status}


def refused(*services, address=API, dumps=None):
    """The kubelet of w1 still reports, but a new connection to its API server is refused."""
    facts = {"kubeconfig_server": f"https://{address}:6443", "unreached": (Unreached(address, 6443, "refused"),)}
    cluster = with_node(
        changed(settled(), "w1", "kubelet", **facts),
        "m1",
        addons=AddonFacts(objects={SERVICES: services}),
        login="10.77.1.11",
    )
    return with_node(cluster, "w1", traces=Traces(packets=Dumps(dumps))) if dumps else cluster


def test_services_are_only_listed_after_a_failed_connection():
    assert (SERVICES in list_paths(settled()), SERVICES in list_paths(refused())) == (False, True)


def test_the_service_and_its_rule_are_named_and_its_other_addresses_stay():
    cluster = refused(service(externalIPs=["10.77.1.99", API]), dumps=RULES)
    found, __, (refusal,) = outcome(cluster)
    assert f"the Service team/web has taken port 6443 of {API}" in found[TAKEN].summary
    assert (found[TAKEN].evidence[0], refusal.consent) == (f"on w1: iptables -t nat {RULE}", CONSENT)
    (step,) = outcome(cluster, CONSENT)[1]
    assert json.loads(step.args["requests"][0]["forth"][1])[-1]["value"] == ["10.77.1.99"]
    assert step.args["connections"] == [["w1", "kubelet", "apiserver"]]
    assert step.args["bypasses"] == {"w1": {"tool": "iptables", "address": API, "port": "6443"}}


def test_the_addresses_of_two_masters_are_taken_off_in_one_request():
    facts = {"kubeconfig_server": "https://10.77.1.12:6443", "unreached": (Unreached("10.77.1.12", 6443, "refused"),)}
    cluster = changed(refused(service(externalIPs=[API, "10.77.1.12"])), "m2", "kubelet", **facts)
    (step,) = outcome(cluster, CONSENT)[1]
    assert [json.loads(each["forth"][1])[-1]["op"] for each in step.args["requests"]] == ["remove"]


@pytest.mark.parametrize(
    ("cluster", "is_found", "is_offered"),
    [
        (lambda: refused(service(443, externalIPs=[API])), False, False),
        (lambda: refused(service(443, externalIPs=[API]), dumps=IPVS), True, True),
        (lambda: refused(service(80, 6443, type="NodePort"), address="10.77.1.11"), True, True),
        (
            lambda: refused(service(type="LoadBalancer", status={"loadBalancer": {"ingress": [{"ip": API}]}})),
            True,
            False,
        ),
        (
            lambda: refused(service(externalIPs=[API], selector={"component": "kube-apiserver"}), dumps=RULES),
            False,
            False,
        ),
        (lambda: refused(dumps=RULES), True, False),
    ],
    ids=["other port", "other port with IPVS", "node port", "load balancer", "the API's own", "only the rule is left"],
)
def test_relatives(cluster, is_found, is_offered):
    found, __, refusals = outcome(cluster())
    assert (TAKEN in found, CONSENT in [each.consent for each in refusals]) == (is_found, is_offered)


@pytest.mark.parametrize(("listed", "verbs"), [("", []), (RULE, ["-I", "-D"])])
def test_kube_proxy_is_only_led_past_a_rule_that_stays_and_only_for_a_while(shell, tmp_path, listed, verbs):
    machine, asked = Machine(tmp_path, shell), tmp_path / "asked"
    asked.touch()
    machine.program("iptables", f"case $4 in -S) echo '{listed}' ;; *) echo \"$4\" >>{asked} ;; esac")
    assert machine.run("service_bypass.sh", AT_ONCE, tool="iptables", address=API, port=6443).done
    assert asked.read_text().split() == verbs
