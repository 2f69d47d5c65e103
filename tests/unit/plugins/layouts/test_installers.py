"""What Kubespray, kubeasz, KubeKey and sealos do differently, on a captured cluster that is changed accordingly."""

from __future__ import annotations

import base64
from dataclasses import replace
from datetime import timedelta

import pytest
from builders.captured import captured, changed
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.node_values import swaps_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import Endpoint
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.connections import Unreached
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.clients.api_access import common_server
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.lost_files.put_back_apply import apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.rbac import rbac_plan as rbac
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import KINDS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.calendar.owner import of_managed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

HEALTHY = captured("current", "healthy")
for each in HEALTHY.masters:  # the capture lacks them
    HEALTHY = changed(HEALTHY, each.name, "kubelet", addresses=(("eth0", each.apiserver.address),))
NAME = "apiserver.cluster.local"


def with_cert(cluster, host, name, **changes):
    certs = tuple(replace(c, **changes) if c.name == name else c for c in cluster.node(host).pki.certs)
    return changed(cluster, host, "pki", certs=certs)


def step(cluster, kind):
    allowed = cluster.allowing(frozenset({f"repair.apply={kind}"}))
    (found,) = (each for each in diagnosed(allowed).steps if each.kind == kind)
    return found


def with_pod(cluster, host, name):
    pod = replace(HEALTHY.node("m1").kubelet.pods[0], path=f"/etc/kubernetes/manifests/{name}.yml", pod=name)
    return changed(cluster, host, "kubelet", pods=(pod,))


def with_unit(cluster, host, name, **state):
    units = cluster.node(host).host.units
    unit = replace(cluster.node(host).host.unit("kubelet"), name=name, **state)
    return changed(cluster, host, "host", units=(*units, unit))


@pytest.mark.parametrize(("years", "days", "is_kubeadm"), [(1, 365, True), (5, 1825, False), (50, 3649, False)])
def test_a_successor_lives_as_long_unless_its_ca_ends_earlier(years, days, is_kubeadm):
    ends = HEALTHY.now + timedelta(days=20)
    cluster = with_cert(HEALTHY, "m1", "apiserver", not_after=ends, not_before=ends - timedelta(days=365 * years))
    args = step(cluster, "certs_renew").args
    assert (int(args["rows"][0].rpartition("|")[2]), bool(args["command"])) == (days, is_kubeadm)
    predicted = KINDS["certs_renew"].effect(cluster.node("m1"), args).pki.cert("apiserver")
    assert predicted.not_before <= cluster.now < predicted.not_after


def test_a_certificate_that_kubeadm_dated_back_to_its_ca_had_a_year():
    began, ends = HEALTHY.now - timedelta(days=1500), HEALTHY.now + timedelta(days=20)
    cluster = with_cert(HEALTHY, "m1", "ca", not_before=began)
    written = int((ends - timedelta(days=365)).timestamp())
    cluster = with_cert(cluster, "m1", "apiserver", not_before=began, not_after=ends, mtime=written)
    assert step(cluster, "certs_renew").args["days"] == 365


def test_a_loopback_address_is_not_published_for_the_cluster():
    assert common_server(HEALTHY.node("m2"), HEALTHY) == ""
    local = with_cert(HEALTHY, "m2", "admin.conf", server="https://127.0.0.1:6443")
    assert common_server(local.node("m2"), local) == f"https://{HEALTHY.node('m1').apiserver.endpoint}"


def test_a_kubelet_configuration_is_restored_with_the_address_of_its_node():
    cluster = HEALTHY
    for node in HEALTHY.masters:
        config = replace(
            node.kubelet.config, content=f'address: "{node.apiserver.address}"\n{node.kubelet.config.content}'
        )
        cluster = changed(cluster, node.name, "kubelet", config=config)
    lost = replace(cluster.node("m2").kubelet.config, state="empty", content="")
    cluster = changed(cluster, "m2", "kubelet", config=lost, config_kind_ok=False)
    assert (
        step(cluster, "kubelet_config").args["content"].startswith(f'address: "{HEALTHY.node("m2").apiserver.address}"')
    )


def test_a_drop_in_gets_the_name_and_address_of_its_node():
    def drop_in(name, more=""):
        return (
            f'Environment="KUBELET_EXTRA_ARGS=--node-ip={HEALTHY.node(name).apiserver.address} '
            f'--hostname-override={name}"{more}'
        )

    swaps = {name: swaps_of(HEALTHY.node(name), HEALTHY.node("m2")) for name in ("m1", "m3")}
    args = {"paths": ["/etc/x.conf"], "local": ["/etc/x.conf"], "peers": list(swaps), "cut": [], "useless": False}

    def written(text_of):
        texts = []

        def answers(script, given, host):
            if script == "file_put":
                texts.append(base64.b64decode(given["content"]).decode())
            return f"@value piece {base64.b64encode(text_of(host).encode()).decode()}\n@done\n"

        list(apply(Work(answers, "m2"), planned("unit_restore", {**args, "swaps": swaps}, "m2")))
        return texts

    assert written(drop_in) == [drop_in("m2")]
    with pytest.raises(StepRefused, match="in more than their names and addresses"):
        written(lambda peer: drop_in(peer, f"\n# of {peer}"))


def test_a_control_plane_node_does_not_get_the_virtual_address_of_the_workers():
    cluster = with_pod(HEALTHY, "w1", "kube-sealos-lvscare")
    cluster = changed(cluster, "w1", "kubelet", endpoint=Endpoint(NAME, "hosts", "10.103.97.2"))
    cluster = changed(cluster, "m1", "kubelet", endpoint=Endpoint(NAME, "dns", ""))
    assert step(cluster, "hosts_entry").args["address"] == HEALTHY.node("m1").apiserver.address


def cut_off(cluster, host):
    """No lease of it is known."""
    for master in cluster.masters:
        leases = tuple(each for each in master.controllers.leases if each.name != host)
        cluster = changed(cluster, master.name, "controllers", leases=leases)
    local = {"endpoint": Endpoint("localhost", "hosts", "127.0.0.1"), "kubeconfig_server": "https://localhost:6443"}
    return changed(cluster, host, "kubelet", unreached=(Unreached("127.0.0.1", 6443, "refused"),), **local)


def test_localhost_is_never_to_be_pointed_at_another_machine():
    cluster = cut_off(with_pod(HEALTHY, "w1", "nginx-proxy"), "w1")
    (found,) = (each for each in diagnosed(cluster).findings if each.code == "kubelet.endpoint_unreachable")
    assert "/etc/hosts" not in " ".join(found.evidence)
    assert "static pod in /etc/kubernetes/manifests/nginx-proxy.yml" in found.evidence[1]


def test_a_stopped_balancer_of_one_node_is_started():
    cluster = cut_off(with_unit(HEALTHY, "w1", "kube-lb", active="inactive"), "w1")
    assert "kube-lb" in step(cluster, "service_start").title


@pytest.mark.parametrize(
    ("name", "enabled", "is_started"),
    [
        ("kube-proxy", "enabled", True),
        ("image-cri-shim", "enabled", True),
        ("kube-proxy", "disabled", False),
        ("registry", "enabled", False),
    ],
)
def test_units_that_pods_need(name, enabled, is_started):
    steps = diagnosed(with_unit(HEALTHY, "w1", name, active="inactive", enabled=enabled)).steps
    assert [name in each.title for each in steps] == [True] * is_started


@pytest.mark.parametrize(("name", "is_named"), [("apiserver", True), ("etcd-server", False)])
def test_the_timer_of_an_installer_is_named_for_the_certificates_that_it_renews(name, is_named):
    cluster = changed(captured("current", "healthy"), "m1", "pki", timer="k8s-certs-renew.timer")
    node = cluster.masters[0]
    assert ("k8s-certs-renew.timer renews it" in of_managed(node.pki.cert(name), node, cluster).why) is is_named


@pytest.mark.parametrize(("address", "is_own"), [("10.96.0.10", False), ("169.254.25.10", True), ("10.96.0.3", True)])
def test_a_name_server_that_is_not_kubeadms_is_recognised(address, is_own):
    cluster = HEALTHY
    for node in HEALTHY.nodes:
        config = replace(node.kubelet.config, content=node.kubelet.config.content.replace("10.96.0.10", address))
        cluster = changed(cluster, node.name, "kubelet", config=config)
    assert rbac._plan_kubeadm_config(cluster.node("m1"), cluster, ()).args["has_own_dns"] is is_own


@pytest.mark.parametrize("services", ["10.96.0.0/99", "$(RANGE)", "10.96.0.0/30"])
def test_a_malformed_service_range_says_nothing_about_the_name_server(services):
    cluster = changed(HEALTHY, "m2", "apiserver", flags=(f"--service-cluster-ip-range={services}",))
    assert rbac._plan_kubeadm_config(cluster.node("m1"), cluster, ()).args["has_own_dns"] is False


def test_an_empty_environment_file_of_etcd_is_named():
    cluster = changed(HEALTHY, "m2", "etcd", unit="etcd", manifest=None, parses=False, empty_files=("/etc/etcd.env",))
    (found,) = (each for each in diagnosed(cluster).findings if each.code == "etcd.unit_damaged")
    assert found.summary.startswith("/etc/etcd.env is empty")


@pytest.mark.parametrize(("ranges", "hosts"), [("10.96.0.0/12", []), ("10.96.0.0/12,fd00::/112", ["w1"])])
def test_ipv6_forwarding_only_counts_with_ipv6_services(ranges, hosts):
    flags = (*HEALTHY.node("m1").apiserver.flags, f"--service-cluster-ip-range={ranges}")
    cluster = changed(changed(HEALTHY, "m1", "apiserver", flags=flags), "w1", "host", ipv6_forward=False)
    assert [each.host for each in diagnosed(cluster).findings if each.code == "host.ipv6_forward_off"] == hosts
