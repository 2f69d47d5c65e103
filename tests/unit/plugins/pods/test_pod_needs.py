"""Healthy kubelets whose pods do not start: what is missing on the node, and where it is taken from."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.workloads.pod_needs import donors
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import (
    ControllersFacts,
    Workload,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.units import Unit
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.connections import Unreached
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pod_needs import (
    ListensAt,
    NamedFile,
    PodNeeds,
    Reserved,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.pods import image_copy_apply as image_copy
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.runtime import image_transfer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, Refusal, Step, facts_of

RESOLVED = "/run/systemd/resolve/resolv.conf"
PULL = (
    'E1220 09:00:02.000000 1 pod_workers.go:1] "Error syncing pod, skipping" err="failed to \\"StartContainer\\" for'
    ' \\"kube-apiserver\\" with ImagePullBackOff: '
    '\\"Back-off pulling image \\\\\\"registry.k8s.io/kube-apiserver:v1.36.3\\\\\\"'
    '" pod="kube-system/kube-apiserver-m2"'
)


def lacking(host: str, *, units: tuple[Unit, ...] = (), config: str = "", **needs: Any) -> Cluster:
    """A healthy cluster, but for what pods need of that node."""
    subject = captured("current", "healthy")
    node = subject.node(host)
    kubelet = replace(facts_of(node, KubeletFacts), needs=PodNeeds(**needs))
    if config:
        assert kubelet.config is not None
        kubelet = replace(kubelet, config=replace(kubelet.config, content=f"{kubelet.config.content}\n{config}\n"))
    assert node.host is not None
    lacks = replace(node, kubelet=kubelet, host=replace(node.host, units=(*node.host.units, *units)))
    return replace(subject, nodes=tuple(lacks if n.name == host else n for n in subject.nodes))


def decided(subject: Cluster, code: str) -> tuple[tuple[Step, ...], tuple[Refusal, ...]]:
    findings, _ = diagnose(subject)
    assert {f.code for f in findings} == {code}
    return plan(subject, findings)


def test_a_healthy_cluster_lacks_nothing() -> None:
    findings, _ = diagnose(captured("current", "healthy"))
    assert findings == ()


def test_no_file_comes_from_a_node_whose_kubelet_trusts_another_cluster() -> None:
    healthy = captured("current", "healthy")
    foreign = changed(healthy, "m2", "kubelet", ca_public=("another",))
    assert donors(healthy.node("w1"), healthy.nodes) == ["m1", "m2", "m3"]
    assert donors(foreign.node("w1"), foreign.nodes) == ["m1", "m3"]


def test_a_stopped_systemd_resolved_is_started() -> None:
    unit = Unit("systemd-resolved", load="loaded", active="failed", enabled="enabled")
    subject = lacking(
        "w1", units=(unit,), resolver=RESOLVED, resolver_state="missing", resolver_instead="/etc/resolv.conf"
    )
    assert decided(subject, "kubelet.resolver_missing")[0] == ()
    (step,), refused = decided(subject.allowing(frozenset({"repair.apply=service_start"})), "kubelet.resolver_missing")
    assert (step.kind, step.args["start"], refused) == ("service_start", ["systemd-resolved"], ())
    after = registry.KINDS[step.kind].after(subject.node("w1"), step.args)
    assert diagnose(replace(subject, nodes=(*subject.masters, after)))[0] == ()


@pytest.mark.parametrize(
    "unit",
    [
        (),
        (Unit("systemd-resolved", load="masked", active="inactive", enabled="masked"),),
        (Unit("systemd-resolved", load="loaded", active="inactive", enabled="disabled"),),  # somebody wants it off
    ],
)
def test_without_it_the_kubelet_uses_another_file(unit: tuple[Unit, ...]) -> None:
    needs: dict[str, Any] = {"resolver": RESOLVED, "resolver_state": "missing", "resolver_instead": "/etc/resolv.conf"}
    (step,), _ = decided(
        lacking("w1", units=unit, config=f"resolvConf: {RESOLVED}", **needs), "kubelet.resolver_missing"
    )
    assert (step.kind, step.args["value"]) == ("kubelet_resolver", "/etc/resolv.conf")
    steps, (refusal,) = decided(lacking("w1", **needs), "kubelet.resolver_missing")
    assert (steps, "by a flag" in refusal.reason) == ((), True)
    only_itself = {**needs, "resolver_instead": ""}  # /etc/resolv.conf names 127.0.0.53: CoreDNS would ask itself
    steps, (refusal,) = decided(lacking("w1", **only_itself), "kubelet.resolver_missing")
    assert (steps, "no name server" in refusal.reason) == ((), True)


def test_reference_plugins_are_copied_and_others_are_not() -> None:
    programs = (("/opt/cni/bin", ("loopback",)),)
    network: dict[str, Any] = {"network_config": "/etc/cni/net.d/10-lab.conflist", "programs": programs}
    (step,), _ = decided(lacking("w1", plugins=("bridge", "loopback"), **network), "kubelet.network_plugin_missing")
    assert (step.kind, step.args["paths"]) == ("network_plugin", ["/opt/cni/bin/bridge"])
    both = lacking("w1", plugins=("calico", "bridge"), **network)
    (step,), _ = decided(both, "kubelet.network_plugin_missing")
    assert step.args["paths"] == ["/opt/cni/bin/bridge"]
    steps, (refusal,) = decided(predict(both, [step]), "kubelet.network_plugin_missing")
    assert (steps, "delete the pod of the network plugin on w1" in refusal.reason) == ((), True)


def test_a_file_that_may_hold_a_secret_is_not_copied() -> None:
    def lost(flag: str) -> tuple[NamedFile, ...]:
        return (NamedFile("kube-apiserver", flag, FileFact("/etc/kubernetes/x.yaml", "missing")),)

    (step,), _ = decided(lacking("m2", files=lost("--audit-policy-file")), "kubelet.named_file_missing")
    assert (step.kind, step.args["peers"], step.args["restart"]) == ("named_file", ["m1", "m3"], False)
    steps, (refusal,) = decided(lacking("m2", files=lost("--token-auth-file")), "kubelet.named_file_missing")
    assert (steps, "may contain a secret" in refusal.reason) == ((), True)


def test_an_image_that_cannot_be_pulled_is_copied_from_a_node_that_has_it() -> None:
    (step,), _ = decided(lacking("m2", errors=(PULL,)), "runtime.image_missing")
    assert (step.kind, step.args["images"]) == ("image_copy", ["registry.k8s.io/kube-apiserver:v1.36.3"])
    assert (step.args["peers"][:2], step.args["kubelet_root"]) == (["m1", "m3"], "/var/lib/kubelet")


@pytest.mark.parametrize(("container", "is_found"), [("kube-apiserver", False), ("init", True)])
def test_a_version_that_the_manifest_no_longer_names_is_not_missing(container: str, is_found: bool) -> None:
    line = PULL.replace("v1.36.3", "v1.36.30").replace("kube-apiserver", container, 1)
    assert [f.code for f in diagnose(lacking("m2", errors=(line,)))[0]] == ["runtime.image_missing"] * is_found


def answer(script: str, args: dict[str, Any], host: str) -> str:
    """m3 has the image; m1 has no room for a copy of it."""
    if args.get("do") == "pack" and host == "m1":
        return "@refused no_room a copy needs 512 MiB\n"
    replies = {
        "there": "@value machine x86_64\n",
        "pack": f"@value file /var/lib/kuberevive/run1/image-{args.get('machine')}.tar\n",
        "seen": "@value sha256 ab\n@value meta 9 600 root:root x86_64\n",
        "piece": "@value piece aGVsbG8=\n",
        "load": "@changed\n@did copied it from m3\n",
    }
    return f"{replies.get(str(args.get('do')), '')}@done\n"


def test_copies_of_images_stay_nowhere() -> None:
    work = Work(answer, "m2")
    args = {
        "images": ["a:1"],
        "peers": ["m1", "m3"],
        "runtime": "containerd",
        "socket": "/s",
        "healthz": "",
        "also": [],
        "damaged": [],
    }
    parts = list(image_copy.apply(work, planned("image_copy", args, "m2")))
    assert [(part.failed, part.changed) for part in parts] == [("", True), ("", False), ("", False), ("", False)]
    assert parts[2].lines == ("no container could be tried: the kubelet must pull the pause image first",)
    assert [where for script, where in work.asked if script == "image"] == [
        "m2",
        "m1",
        "m3",
        "m2",
        "m3",
        "m2",
        "m1",
        "m3",
        "m2",
        "m2",
    ]
    work = Work(lambda *_: "@done\n", "m2")
    with pytest.raises(StepRefused, match="no other node has a:1"):
        list(image_copy.apply(work, planned("image_copy", args, "m2")))


def test_images_that_no_peer_has_do_not_hold_up_the_others() -> None:
    loaded: list[str] = []

    def stores(script: str, args: dict[str, Any], host: str) -> str:
        loaded.extend([args["image"]] if args.get("do") == "load" else [])
        return "@done\n" if args.get("image", "").startswith("lost") else answer(script, args, host)

    args = {"images": ["lost:2", "a:1"], "damaged": ["lost:1"], "also": ["b:1"], "peers": ["m3"]}
    step = planned("image_copy", {**args, "runtime": "containerd", "socket": "/s", "healthz": ""}, "m2")
    work = Work(stores, "m2")
    with pytest.raises(StepRefused, match=r"no other node has lost:1.*no other node has lost:2"):
        list(image_copy.apply(work, step))
    assert loaded == ["a:1", "b:1"]
    assert "kubelet" in work.asked[-1][0]


def test_an_image_that_is_there_is_not_copied_and_the_kubelet_goes_on() -> None:
    done: list[str] = []

    def stores(script: str, args: dict[str, Any], host: str) -> str:
        done.append(args.get("do", script))
        return "@value there yes\n@value images r/pause:3\n@done\n"

    args = {"images": ["a:1"], "peers": ["m1"], "runtime": "containerd", "socket": "/s", "also": ["b:1"], "damaged": []}
    assert not any(part.changed for part in image_copy.apply(Work(stores, "m2"), planned("image_copy", args, "m2")))
    assert set(done) == {"there", "system", "finish", "pause", "test"}


def test_an_empty_store_that_no_peer_can_fill_is_a_refusal() -> None:
    args = {"images": [], "peers": ["m1"], "runtime": "containerd", "socket": "/s", "also": [], "damaged": []}
    with pytest.raises(StepRefused, match="no other node has a pause image"):
        list(image_copy.apply(Work(lambda *_: "@done\n", "w1"), planned("image_copy", args, "w1")))


def test_the_images_of_kube_system_come_from_a_peer_that_still_has_its_pods() -> None:
    """After a power loss of all nodes, the first peer may have lost its containers, too."""
    known = {"m1": "r/pause:3", "m3": "r/etcd:3 r/kube-proxy:v1 r/pause:3"}
    asked: list[str] = []

    def stores(script: str, args: dict[str, Any], host: str) -> str:
        asked.extend([args["image"]] if args["do"] == "there" else [])
        return f"@value images {known.get(host)}\n@value there yes\n@done\n"

    args = {"peers": ["m1", "m3"], "runtime": "containerd", "socket": "/s", "also": ["r/own:1"]}
    assert not any(
        p.changed for p in image_transfer.copy_needed(Work(stores, "w1"), planned("runtime_database", args, "w1"))
    )
    assert asked == ["r/pause:3", "r/own:1", "r/kube-proxy:v1"], "without the first, no pod starts"


def test_a_store_without_images_is_found_before_the_kubelet_runs() -> None:
    subject = captured("current", "healthy")
    m2 = subject.node("m2")
    m2 = replace(m2, runtime=m2.runtime and replace(m2.runtime, lost_images=True))
    (step,), _ = decided(
        replace(subject, nodes=tuple(m2 if n.name == "m2" else n for n in subject.nodes)), "runtime.image_missing"
    )
    assert (step.kind, step.args["images"], len(step.args["also"])) == ("image_copy", [], 4)


def test_an_address_that_is_gone_is_named_with_all_that_use_it() -> None:
    here, gone = ListensAt("etcd", "--listen-peer-urls", "10.0.0.3"), ListensAt("the kubelet", "--node-ip", "10.0.0.9")
    for used, interfaces, codes in (
        ((here,), (("eth0", "10.0.0.3"),), []),
        ((here, gone), (("eth0", "10.0.0.3"), ("cni0", "10.244.3.1")), ["host.address_changed"]),
        ((here, gone), (), []),  # nobody could list them
    ):
        subject = lacking("m3", listens_at=used)
        node = subject.node("m3")
        node = replace(node, kubelet=replace(facts_of(node, KubeletFacts), addresses=interfaces))
        findings, _ = diagnose(replace(subject, nodes=tuple(node if n.name == "m3" else n for n in subject.nodes)))
        assert [f.code for f in findings] == codes
        for finding in findings:
            assert finding.summary.startswith("m3 no longer has the address 10.0.0.9")
            assert finding.summary.endswith("it has 10.0.0.3 on eth0")


def test_kube_proxys_own_server_is_tried() -> None:
    subject = captured("current", "healthy")
    dead: dict[str, Any] = {
        "proxy_server": "10.9.9.9:6443",
        "unreached": (Unreached("10.9.9.9", 6443, "no route to host"),),
    }
    dead["workloads"] = (Workload("DaemonSet", "kube-proxy", 4, 4), Workload("Deployment", "coredns", 2, 2))
    nodes = [
        replace(n, controllers=replace(facts_of(n, ControllersFacts), **dead)) if n.is_master else n
        for n in subject.nodes
    ]
    findings, _ = diagnose(replace(subject, nodes=tuple(nodes)))
    assert [(f.code, f.host) for f in findings] == [("addon.proxy_server_unreachable", "m1")]
    assert "edit configmap kube-proxy" in findings[0].evidence[1]
    allowed = replace(subject, nodes=tuple(nodes), allow=frozenset({"addon.proxy_server_unreachable"}))
    assert [step.kind for step in plan(allowed, findings)[0]] == ["proxy_server"]
    (refusal,) = plan(replace(allowed, unseen=(Node("w2", ("workers",)),)), findings)[1]
    assert "without --limit" in refusal.reason


@pytest.mark.parametrize(
    ("count", "subnet", "found"), [(253, "10.244.3.0/24", True), (110, "10.244.3.0/24", False), (9000, "?", False)]
)
def test_a_range_without_free_addresses_is_found(count: int, subnet: str, found: bool) -> None:
    other = Reserved("/var/lib/cni/networks/podman", 254, "10.244.3.0/24")  # counted against the pods' range
    subject = lacking("w1", network="lab", reserved=(Reserved("/var/lib/cni/networks/lab", count, subnet), other))
    assert [f.code for f in diagnose(subject)[0]] == ["kubelet.pod_addresses_exhausted"] * found
    if found:
        (step,), _ = decided(subject, "kubelet.pod_addresses_exhausted")
        assert (step.kind, step.args["directories"]) == ("pod_addresses", ["/var/lib/cni/networks/lab"])


@pytest.mark.parametrize(
    ("config", "diagnosed"),
    [
        ("[cni]\n  bin_dir = '/opt/cni/bin'\n  conf_dir = \"/etc/cni/net.d\"\n", True),
        ("[cni]\n  bin_dirs = ['/opt/cni/bin']\n", True),
        ("[cni]\n  bin_dir = '/usr/local/cni/bin'\n", False),
        ("[cni]\n  conf_dir = '/etc/kubernetes/cni'\n", False),
        ("imports = ['/etc/containerd/conf.d/*.toml']\n", True),  # the default of containerd 2
        ("imports = ['/etc/containerd/conf.d/*.toml', '/srv/cni.toml']\n", False),
        ("imports = []\n[cni]\n  bin_dir = ''\n", True),  # as containerd writes its defaults
    ],
)
def test_plugins_are_missed_only_where_the_runtime_looks_for_them(config: str, diagnosed: bool) -> None:
    network: dict[str, Any] = {
        "network_config": "/etc/cni/net.d/10-lab.conflist",
        "programs": (("/opt/cni/bin", ("loopback",)),),
    }
    subject = lacking("w1", plugins=("bridge",), **network)
    node = subject.node("w1")
    assert node.runtime is not None
    assert node.runtime.config is not None
    file = replace(node.runtime.config, content=config)
    node = replace(node, runtime=replace(node.runtime, config=file))
    findings, _ = diagnose(replace(subject, nodes=(*subject.masters, node)))
    assert [f.code for f in findings] == ["kubelet.network_plugin_missing"] * diagnosed


def test_a_mirror_pod_is_not_given_as_the_reason() -> None:
    mirror = 'E1220 09:00:03.000000 1 kubelet.go:1] "Failed creating a mirror pod" pod="kube-system/kube-apiserver-m2"'
    assert PodNeeds(errors=(PULL, mirror)).error_of("kube-apiserver") == PULL
