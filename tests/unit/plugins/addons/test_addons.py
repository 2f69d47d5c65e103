"""CoreDNS, kube-proxy and the like: named where everything else is well, and not while pods may still be starting."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.probe_functions import probe_section
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.apiserver import ApiserverFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers import controllers
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import (
    ControllersFacts,
    NodeObject,
    Workload,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pod_needs import PodNeeds
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac import RbacFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import cannot_settle
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.recovery_wait import stuck, wait_args
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Diagnosis, Node, facts_of

PROXY = Workload("DaemonSet", "kube-proxy", 4, 4)


def cluster(*workloads: Workload, up: int = 900) -> Cluster:
    """A healthy one whose API servers began so many seconds ago."""
    subject = captured("current", "healthy")

    def running(node: Node) -> Node:
        if not node.is_master:
            return node
        api, seen = facts_of(node, ApiserverFacts), facts_of(node, ControllersFacts)
        return replace(
            node, apiserver=replace(api, started=api.now - up), controllers=replace(seen, workloads=workloads or None)
        )

    return replace(subject, nodes=tuple(map(running, subject.nodes)))


def found(subject: Cluster) -> list[tuple[str, str, str]]:
    return [(f.code, f.severity, f.summary) for f in diagnose(subject)[0] if f.code.startswith("addon.")]


@pytest.mark.parametrize(
    ("workloads", "codes"),
    [
        ((PROXY, Workload("Deployment", "coredns", 2, 2)), []),
        ((PROXY, Workload("Deployment", "coredns", 1, 2)), []),
        ((PROXY, Workload("Deployment", "coredns", 0, 2)), [("addon.not_ready", "critical")]),
        ((PROXY, Workload("Deployment", "coredns", 0, 0)), []),  # somebody wants none
        (
            (PROXY, Workload("Deployment", "coredns", 2, 2), Workload("Deployment", "metrics-server", 0, 1)),
            [("addon.not_ready", "warning")],
        ),
        ((PROXY,), [("addon.missing", "critical")]),
        ((PROXY, Workload("DaemonSet", "node-local-dns", 4, 4)), [("addon.missing", "critical")]),
        ((PROXY, Workload("Deployment", "dns-autoscaler", 1, 1)), [("addon.missing", "critical")]),
        ((PROXY, Workload("Deployment", "rke2-coredns", 2, 2)), []),
        ((Workload("DaemonSet", "cilium", 4, 4), Workload("Deployment", "coredns", 2, 2)), []),
        (
            (Workload("DaemonSet", "kube-flannel", 4, 4), Workload("Deployment", "coredns", 2, 2)),
            [("addon.missing", "critical")],
        ),
    ],
)
def test_what_all_pods_need(workloads: tuple[Workload, ...], codes: list[tuple[str, str]]) -> None:
    assert [each[:2] for each in found(cluster(*workloads))] == codes


def test_a_finding_about_a_workload_names_it_instead_of_the_node_that_has_read_it() -> None:
    broken = cluster(PROXY, Workload("Deployment", "coredns", 0, 2))
    diagnosis = diagnosed(broken)
    (finding,) = (finding for finding in diagnosis.findings if finding.code == "addon.not_ready")
    assert (finding.host, finding.object) == ("m1", "deployment/kube-system/coredns")
    assert "addon.not_ready on deployment/kube-system/coredns:" in as_text(diagnosis, broken, show="diagnosis")


def test_while_pods_may_be_starting_nothing_is_said() -> None:
    silent = (PROXY, Workload("Deployment", "coredns", 0, 2))
    assert found(cluster(*silent, up=60)) == []
    states = {o.state for o in diagnose(cluster())[1] if o.code == "addon.not_ready"}
    assert "could_not_tell" in states


def test_the_tables_of_the_api_server_are_read(shell: list[str]) -> None:
    said = """{"cells":["coredns","1/2",2,1,"12d","coredns","r.example/coredns:1","k8s-app=kube-dns"],"object":null}
@code=200
{"cells":["kube-proxy",4,4,3,4,3,"kubernetes.io/os=linux","12d","kube-proxy","r.example/p:1","a=b"],"object":null}
@code=200
{"cells":["etcd-m1","1/1","Running","1 (5d ago)"]}
{"cells":["kube-scheduler-m1","0/1","Terminating",0]}
@code=200"""
    kinds = "leases:lease workloads:Deployment workloads:DaemonSet pods:pod"
    script = f"""printf '%s\\n' @code=200 '{said}' | kr_rows {kinds}; kr_val api asked"""
    section = probe_section(shell, script)
    assert controllers.parse(section).workloads == (
        Workload("Deployment", "coredns", 1, 2),
        Workload("DaemonSet", "kube-proxy", 3, 4),
    )
    assert controllers.parse(section).pods == {"etcd-m1": "Running", "kube-scheduler-m1": "Terminating"}


@pytest.mark.parametrize(
    ("left", "has_role", "wanted"),
    [
        (PROXY, True, [("warning", "addon_restore")]),
        (PROXY, False, []),  # kubeadm has never installed it
        (Workload("Deployment", "coredns", 2, 2), True, [("warning", "")]),  # the settings of kube-proxy are lost
    ],
)
def test_an_addon_that_was_deleted_with_its_config_map(
    left: Workload, has_role: bool, wanted: list[tuple[str, str]]
) -> None:
    subject = cluster(left)
    for master in subject.masters:
        seen = facts_of(master, RbacFacts)
        maps = tuple(name for name in seen.config_maps if not name.endswith(("/coredns", "/kube-proxy")))
        roles = {name: each for name, each in seen.objects.items() if has_role or "coredns" not in name}
        subject = changed(subject, master.name, "rbac", config_maps=maps, objects=roles)
    assert [(f.severity, f.repair) for f in diagnose(subject)[0] if f.code == "addon.missing"] == wanted
    calico = changed(subject, "w1", "kubelet", needs=PodNeeds(network_config="/etc/cni/net.d/10-calico.conflist"))
    assert [summary for _, _, summary in found(calico) if "kube-proxy" in summary] == []


@pytest.mark.parametrize(
    ("status", "up", "name", "state"),
    [
        ("Running", 900, "m1", "ok"),
        ("CrashLoopBackOff", 900, "m1", "ok"),  # of a second container
        ("Terminating", 900, "m1", "found"),
        ("", 900, "m1", "found"),
        ("", 60, "m1", "not_applicable"),
        ("", 900, "other", "not_applicable"),
        (None, 900, "m1", "could_not_tell"),
    ],
)
def test_a_mirror_pod_shows_what_runs(status: str | None, up: int, name: str, state: str) -> None:
    pods = {"kube-controller-manager-m1": "Running", "kube-scheduler-m1": "Running"}
    listed = None if status is None else pods | ({"kube-apiserver-m1": status} if status else {})
    subject = changed(
        changed(cluster(PROXY, up=up), "m1", "kubelet", active_for=900), "m1", "controllers", pods=listed, pods_of=name
    )
    assert [o.state for o in diagnose(subject)[1] if (o.code, o.host) == ("node.mirror_pod_outdated", "m1")] == [state]


@pytest.mark.parametrize(
    ("network", "severities"),
    [("10-ovn-kubernetes.conf", []), ("05-cilium.conflist", []), ("10-calico.conflist", ["warning"])],
)
def test_what_replaces_kube_proxy_may_run_in_a_namespace_of_its_own(network: str, severities: list[str]) -> None:
    subject = cluster(Workload("Deployment", "coredns", 2, 2))
    assert [severity for _, severity, _ in found(subject)] == ["critical"]

    def with_network(node: Node) -> Node:
        assert node.kubelet is not None
        needs = replace(node.kubelet.needs, network_config=f"/etc/cni/net.d/{network}")
        return replace(node, kubelet=replace(node.kubelet, needs=needs))

    other = replace(subject, nodes=tuple(map(with_network, subject.nodes)))
    assert [severity for _, severity, _ in found(other)] == severities


def test_the_object_of_a_machine_that_is_gone_hides_nothing() -> None:
    subject = cluster(PROXY, Workload("Deployment", "coredns", 0, 2))
    old = NodeObject("old-w9", "Unknown")
    nodes = [
        replace(n, controllers=replace(n.controllers, nodes=(*n.controllers.nodes, old)))
        if n.controllers and n.is_master
        else n
        for n in subject.nodes
    ]
    assert ("addon.not_ready", "critical") in [each[:2] for each in found(replace(subject, nodes=tuple(nodes)))]


@pytest.mark.parametrize(("status", "waits"), [("{}", "a pod of coredns to be ready"), ('{"readyReplicas":1}', None)])
def test_after_a_repair_the_run_waits_for_them(
    shell: list[str], tmp_path: Path, status: str, waits: str | None
) -> None:
    """The API servers kept running, and the only worker has just been repaired."""
    subject = cluster(PROXY, Workload("Deployment", "coredns", 0, 2))
    findings = tuple(f for f in diagnose(subject)[0] if f.code == "addon.not_ready")
    assert (len(findings), stuck(findings), cannot_settle(Diagnosis(findings, (), (), ()))) == (1, "", False)
    proxy, dns = wait_args(subject.nodes[0], list(subject.nodes), subject.now)["addons"]
    machine = Machine(tmp_path, shell)
    machine.answers({f"GET {proxy}": [(200, '{"numberReady":4}')], f"GET {dns}": [(200, status)]})
    answer = machine.run(
        "settle.sh",
        "kr_list() { echo @code=200; echo @code=200; }",
        **dict.fromkeys(("healthz", "nodes", "canary", "stuck"), ""),
        seconds=0,
        leaders="yes",
        unelected="kube-controller-manager\nkube-scheduler",
        confs=tmp_path / "admin.conf",
        addons=f"{proxy}\n{dns}",
    )
    assert (answer.done, answer.values.get("waits")) == (True, waits)
