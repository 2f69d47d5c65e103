"""What a start waits for in vain: webhooks, the way to the API server, and registries."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.cold import daemonset, limited, pod, service, webhook, with_objects
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.boot.boot import BootFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import Endpoint
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.static_pods import StaticPod

HEALTHY = captured("current", "healthy")
PROXY, ENGINE = daemonset("kube-system/kube-proxy"), service("policy/engine")
VIP = "10.77.1.100"
EVERY = dict.fromkeys(("cluster", "m1", "m2", "m3", "w1"), "critical")
LATE, ALWAYS = {"cluster": "warning", "w1": "warning"}, {"cluster": "critical", "w1": "critical"}


def found(cluster):
    """Map "cluster" and each node to the worst severity of its waits."""
    findings, outcomes = diagnose(cluster, ("controllers",))
    assert [o for o in outcomes if o.code.startswith("cold.") and o.state == "could_not_tell"] == []
    own = sorted((f for f in findings if f.code.startswith("cold.")), key=lambda f: f.severity, reverse=True)
    return {"cluster" if f.code == "cold.cluster_waits" else f.host: f.severity for f in own}


def but(*spaces):
    term = {"key": "kubernetes.io/metadata.name", "operator": "NotIn", "values": list(spaces)}
    return {"namespaceSelector": {"matchExpressions": [term]}}


def test_a_usual_cluster_waits_for_nothing_and_is_read_in_one_round():
    rounds = []
    custom = webhook("*", "*", "cert-manager.io")
    assert found(with_objects(HEALTHY, PROXY, ENGINE, pod("policy/engine"), custom, rounds=rounds)) == {}
    assert len(rounds) == 1


@pytest.mark.parametrize(
    ("hook", "expected"),
    [
        (webhook(), LATE),
        (webhook(resource="pods/*"), LATE),
        (webhook(resource="pods/binding", **but("kube-system")), LATE),
        (webhook("UPDATE", "*", "*"), ALWAYS),
        (webhook("UPDATE", "*/status"), ALWAYS),
        (webhook("*", "leases", "coordination.k8s.io", **but("policy")), ALWAYS),
        (webhook(resource="serviceaccounts/token", **but("kube-system")), ALWAYS),
        (webhook(resource="*/*", **but("policy")), {"cluster": "critical"}),
        (webhook(**but("policy")), {"cluster": "warning"}),
        (webhook("*", "*", "*", matchConditions=[{"expression": "true"}]), LATE),
        (webhook("*", "*/*", "*", **but("policy", "kube-system")), {}),
        (webhook("*", "*/*", "*", failurePolicy="Ignore"), {}),
        (webhook(objectSelector={"matchLabels": {"inject": "yes"}}), {}),
        (webhook(namespaceSelector={"matchLabels": {"istio-injection": "enabled"}}), {}),
        (webhook("UPDATE", "pods"), {}),
        (webhook("DELETE", "*/*", "*"), {}),
        (webhook(group="metrics.k8s.io"), {}),
        (webhook(clientConfig={"url": "https://policy.example.org/pods"}), {}),
        (webhook(clientConfig={"url": "https://engine.policy.svc:443/pods"}), LATE),
    ],
)
def test_a_webhook(hook, expected):
    assert found(with_objects(HEALTHY, PROXY, ENGINE, pod("policy/engine"), hook)) == expected


def test_a_pod_that_is_never_evicted_and_keeps_its_address_needs_no_admission():
    own = pod("policy/engine", owner="DaemonSet", hostNetwork=True)
    assert found(with_objects(HEALTHY, PROXY, ENGINE, own, webhook("*", "*", "*", **but("kube-system")))) == {}


@pytest.mark.parametrize(
    ("hook", "expected"),
    [
        (webhook("UPDATE", "nodes/status", **but("policy", "kube-system")), LATE),
        (webhook(resource="*/*", **but("policy", "kube-system")), ALWAYS),
        (webhook(**but("policy", "kube-system")), {"cluster": "warning"}),
        (webhook(**but("policy", "kube-system", "kube-flannel")), {}),
    ],
)
def test_a_webhook_and_the_network_plugin(hook, expected):
    plugin = daemonset("kube-flannel/kube-flannel-ds")
    assert found(with_objects(HEALTHY, PROXY, plugin, ENGINE, pod("policy/engine"), hook)) == expected


def test_a_webhook_on_two_nodes_only_stops_a_reboot_of_both():
    objects = (PROXY, ENGINE, pod("policy/engine"), pod("policy/engine", "m2"), webhook("UPDATE", "*", "*"))
    assert found(with_objects(HEALTHY, *objects)) == {"cluster": "critical"}
    assert found(with_objects(limited(HEALTHY, "m2"), *objects)) == {"cluster": "critical"}
    assert found(with_objects(limited(HEALTHY, "m2", "w1"), *objects)) == {**ALWAYS, "m2": "critical"}


def served_at(address, hosts=("m1", "m2", "m3", "w1"), cluster=HEALTHY):
    for host in hosts:
        cluster = changed(cluster, host, "kubelet", kubeconfig_server=f"https://{address}:6443", endpoint=None)
    return cluster


def with_virtual_ip(hosts=("m1", "m2", "m3", "w1")):
    return changed(served_at(VIP, hosts), "m2", "kubelet", floating=(VIP,), addresses=(("eth0", VIP),))


def test_a_virtual_ip():
    holder, static = daemonset("kube-system/keepalived"), (StaticPod("/m/kube-vip.yaml", pod="kube-system/kube-vip"),)
    unnamed = daemonset("net/floater", env={"address": VIP})
    unnamed["spec"]["template"]["spec"]["containers"][0]["securityContext"] = {"privileged": True}
    assert found(with_objects(with_virtual_ip(), holder)) == {"cluster": "critical"}
    assert found(with_objects(with_virtual_ip(), unnamed)) == {"cluster": "critical"}
    assert found(with_objects(with_virtual_ip(), daemonset("app/client", env={"API": VIP}))) == {"cluster": "warning"}
    assert found(with_objects(with_virtual_ip(), daemonset("kube-system/kube-vip-ds"))) == {"cluster": "warning"}
    assert found(with_objects(changed(with_virtual_ip(), "m2", "kubelet", pods=static), holder)) == {}
    assert found(with_objects(with_virtual_ip(("m2", "m3", "w1")), holder)) == {}


def test_the_address_of_a_service_as_the_endpoint():
    api = service("default/api", "10.96.0.1", 6443, VIP)
    assert found(with_objects(served_at(VIP), api, daemonset("metallb-system/speaker"))) == {"cluster": "critical"}
    assert found(with_objects(served_at(VIP), api)) == {"cluster": "warning"}
    assert found(with_objects(served_at("10.96.0.1", ["w1"]), api, PROXY)) == {"w1": "critical"}


def test_a_local_balancer_that_is_no_static_pod():
    cluster = served_at("127.0.0.1")
    assert found(with_objects(cluster, daemonset("kube-system/nginx-proxy"))) == {"w1": "critical"}


def test_a_name_of_the_cluster_as_the_endpoint():
    endpoint = Endpoint("api.default.svc.cluster.local", "dns", "10.77.1.10")
    cluster = changed(
        served_at(endpoint.name, ["w1"]), "w1", "kubelet", endpoint=endpoint, cluster_domain="cluster.local"
    )
    assert found(with_objects(cluster)) == {"w1": "critical"}


@pytest.mark.parametrize(
    ("servers", "expected"),
    [
        (["127.0.0.53", "10.96.0.10"], dict.fromkeys(("m1", "m2", "m3", "w1"), "critical")),
        ([VIP], {"cluster": "critical"}),
        (["10.96.0.10", "10.77.1.1"], {}),
        (["127.0.0.53"], {}),
    ],
)
def test_name_servers_in_the_cluster(servers, expected):
    cluster = served_at("api.example.org")
    boot = BootFacts(texts={"resolvers": "\n".join(f"/etc/resolv.conf\t1\tnameserver {at}" for at in servers)})
    for node in cluster.nodes:
        cluster = changed(cluster, node.name, "kubelet", endpoint=Endpoint("api.example.org", "dns", "10.77.1.10"))
    cluster = replace(cluster, nodes=tuple(replace(node, boot=boot) for node in cluster.nodes))
    assert found(with_objects(cluster, service("dns/resolver", "10.96.0.10", 53, VIP))) == expected


def test_the_proxy_of_services_that_asks_through_a_service():
    api = service("default/kubernetes", "10.96.0.1")
    assert found(with_objects(changed(HEALTHY, "m1", "controllers", proxy_server="10.96.0.1:443"), api, PROXY)) == EVERY
    assert found(with_objects(HEALTHY, api, daemonset("kube-system/cilium"))) == dict.fromkeys(EVERY, "warning")
    assert (
        found(with_objects(HEALTHY, api, daemonset("kube-system/cilium", env={"KUBERNETES_SERVICE_HOST": VIP}))) == {}
    )


REGISTRY = service("store/images", "10.96.0.60", 443, VIP, node_port=30500)
INGRESS = {
    "kind": "ingresses",
    "metadata": {"namespace": "store"},
    "spec": {"rules": [{"host": "hub.example.org", "http": {"paths": [{"backend": {"service": {"name": "images"}}}]}}]},
}


@pytest.mark.parametrize(
    ("registry", "pull", "expected"),
    [
        ("10.96.0.60", "Always", EVERY),
        ("localhost:30500", "Always", EVERY),
        ("images.store.svc.cluster.local", "Always", EVERY),
        ("10.77.1.11:30500", "Always", ALWAYS),
        ("vip.example.org", "Always", ALWAYS),
        ("hub.example.org", "Always", ALWAYS),
        ("quay.io", "Always", dict.fromkeys(EVERY, "warning")),
        ("$(reboot).example.org", "Always", dict.fromkeys(EVERY, "warning")),
        ("10.96.0.60", "IfNotPresent", {}),
    ],
)
def test_the_registry_of_the_network_plugin(registry, pull, expected):
    plugin, rounds = daemonset("calico-system/calico-node", image=f"{registry}/node:1", pull=pull), []
    names = {"localhost": "127.0.0.1", "vip.example.org": VIP}
    nodes = changed(HEALTHY, "m1", "kubelet", addresses=(("eth0", "10.77.1.11"),))
    cluster = with_objects(nodes, plugin, REGISTRY, INGRESS, pod("store/images"), names=names, rounds=rounds)
    assert found(cluster) == expected
    assert "$" not in str(rounds)


def test_static_pods_and_a_registry_that_pull_from_the_cluster():
    pulling = {"image": f"{VIP}/any:1", "pull": "Always"}
    static = [pod(f"kube-system/etcd-{name}", name, "Node", **pulling) for name in ("m1", "m2", "m3")]
    assert found(with_objects(HEALTHY, REGISTRY, pod("store/images"), *static)) == {"cluster": "critical"}
    assert found(with_objects(HEALTHY, REGISTRY, pod("store/images"), static[0])) == {"cluster": "warning"}
    assert found(with_objects(HEALTHY, service("store/harbor", outside=VIP), pod("store/harbor", **pulling))) == ALWAYS


@pytest.mark.parametrize(
    "cluster", [with_objects(HEALTHY, code=403), replace(HEALTHY, asks_next_boot=True)], ids=["refused", "not asked"]
)
def test_unread_objects_are_never_fine(cluster):
    def unknown(subject):
        outcomes = diagnose(subject, ("controllers",))[1]
        return {(o.code, o.host) for o in outcomes if o.code.startswith("cold.") and o.vital}

    assert unknown(cluster) == {("cold.cluster_waits", "m1")}
    assert ("cold.node_waits", "w1") in unknown(limited(cluster, "w1"))
