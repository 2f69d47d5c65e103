"""Static pods that run with an old certificate: which are restarted unasked, which with consent, and how."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.probe_functions import probe_section
from builders.small_steps import AT_ONCE, Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.static_pods import (
    StaticPod,
    static_pods,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.connections import Unreached
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import KINDS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.forecast import before_run

ADMIN, VIP, UID = "/etc/kubernetes/admin.conf", "10.77.0.100", "1" * 32
KIND, LOST, CONSENT = "static_pod_restart", "pki.virtual_ip_lost", "pki.loaded_before_renewal"


def with_pod(cluster, name="kube-vip", after=-60, image=""):
    """Give m1 a pod that started so many seconds after admin.conf was written."""
    node = cluster.node("m1")
    began = node.pki.cert("admin.conf").mtime + after
    pod = StaticPod(f"/m/{name}.yaml", "", f"kube-system/{name}", (ADMIN,), image=image, began=began, uid=UID)
    return changed(cluster, "m1", "kubelet", pods=(*node.kubelet.pods, pod))


def dead(situation="healthy", how="timed out", hosts=("m1", "m2", "m3", "w1")):
    """Return a cluster in which these kubelets do not reach the virtual IP."""
    cluster = captured("current", situation)
    for number, node in enumerate(cluster.nodes):
        own = node.apiserver.address if node.is_master else f"10.77.9.{number}"
        unreached = (Unreached(VIP, 6443, how),) * (node.name in hosts)
        cluster = changed(cluster, node.name, "kubelet", addresses=(("eth0", own),), unreached=unreached)
        cluster = changed(cluster, node.name, "kubelet", kubeconfig_server="https://api.lab.internal:6443")
        if node.is_master:
            leases = tuple(
                replace(x, renewed=x.renewed - timedelta(hours=1)) if x.name in hosts else x
                for x in node.controllers.leases
            )
            cluster = changed(cluster, node.name, "controllers", leases=leases)
    return cluster


def holding(host, address):
    cluster = dead()
    addresses = (*cluster.node(host).kubelet.addresses, ("eth0", address))
    return changed(cluster, host, "kubelet", addresses=addresses, floating=(address,))


def restarts(cluster, *allow):
    cluster = replace(cluster, allow=frozenset(allow))
    return [[each for each in some if each.kind == KIND] for some in plan(cluster, diagnose(cluster)[0])]


def test_kube_vip_is_the_cause_of_a_dead_virtual_ip_and_is_restarted_unasked():
    cluster = with_pod(dead())
    assert [(f.id, f.severity) for f in diagnose(cluster)[0] if not f.cause] == [(f"{LOST}@m1", "critical")]
    (step,), refusals = restarts(cluster)
    assert (step.args["pods"], refusals) == ([f"{UID}|kube-system/kube-vip|/m/kube-vip.yaml"], [])
    assert KINDS[KIND].is_alone(step.args)
    assert LOST not in {f.code for f in diagnosed(predict(cluster, [step])).findings}


WORKING = {
    "the address answers": lambda: with_pod(dead(hosts=())),
    "it answers other nodes": lambda: with_pod(dead(hosts=("w1",))),
    "a machine refuses there": lambda: with_pod(dead(how="refused")),
    "another node holds it": lambda: with_pod(holding("m2", VIP)),
    "the node holds that of a Service": lambda: with_pod(holding("m1", "10.77.0.200")),
    "the addresses were not read": lambda: with_pod(changed(dead(), "m1", "kubelet", addresses=())),
    "an unknown program": lambda: with_pod(dead(), "kube-vip-exporter"),
}


@pytest.mark.parametrize("case", WORKING)
def test_a_pod_that_may_be_working_needs_consent(case):
    steps, refusals = restarts(WORKING[case]())
    assert (steps, [each.consent for each in refusals]) == ([], [CONSENT])
    (step,), _ = restarts(WORKING[case](), CONSENT)
    assert step.args["working"]


def test_a_question_about_another_pod_does_not_hold_up_the_virtual_ip():
    cluster = with_pod(with_pod(dead()), "backup")
    assert [len(restarts(cluster, *allow)[0][0].args["pods"]) for allow in ((), (CONSENT,))] == [1, 2]


def test_a_newer_pod_and_an_etcd_are_left_alone():
    cluster = with_pod(with_pod(dead(), after=1), "store", image="registry.k8s.io/etcd:3.5.21-0")
    assert restarts(cluster, CONSENT) == [[], []]


def test_after_an_expiry_the_restart_is_planned_behind_the_renewal():
    cluster = changed(with_pod(dead("power-loss"), after=5), "m1", "kubelet", running=True)
    now = diagnosed(cluster)
    (finding,) = (f for f in now.findings if f.code == LOST)
    assert (finding.cause, f"{ADMIN} has expired" in finding.evidence[0]) == ("pki.kubeconfig_expired@m1", True)
    assert restarts(cluster)[0] == []
    order = [step.id for step in before_run(now, cluster).steps]
    assert order.index("certs_renew@m1") < order.index(f"{KIND}@m1")


def test_a_pod_does_not_get_the_processes_of_one_with_a_longer_name(shell, tmp_path):
    script = "APISERVER_MANIFEST= ETCD_MANIFEST= KCM_MANIFEST= SCHEDULER_MANIFEST=\n"
    for number, name in enumerate(("vip", "vip-exporter"), 1):
        path = tmp_path / f"{name}.yaml"
        path.write_text(f"kind: Pod\nmetadata: {{name: {name}}}\nspec: {{containers: [{{name: a, image: a}}]}}\n")
        script += f"kr_val static_pod {path}; kr_pod {path}; kr_val pod_began 'default_{name}-m1_u{number}|{number}'\n"
    assert [(pod.uid, pod.began) for pod in static_pods(probe_section(shell, script))] == [("u1", 1), ("u2", 2)]


def restarted(shell, root, stop, policy="Always", later=":"):
    """Run the script. `stop` is sh for what a stop leads to, and `later` for the next ten seconds."""
    for pid, name, uid in (("1", "pause", UID), ("2", "kube-vip", UID), ("3", "etcd", "9" * 32), ("x4", "new", UID)):
        (root / pid).mkdir()
        (root / pid / "comm").write_text(f"{name}\n")
        (root / pid / "cgroup").write_text(f"0::/kubepods-pod{uid}.slice/cri-containerd-{pid[-1] * 64}.scope\n")
    (root / "pod.yaml").write_text(f"spec:\n  restartPolicy: {policy}\n")
    (root / "stopped").touch()
    before = f"""{AT_ONCE}; KR_WAITED=0; cd {root}; kr_find_own() {{ :; }}; kr_rt_find_client() {{ :; }}
    kr_rt_stop() {{ echo "$1" >>stopped; {stop}; }}; sleep() {{ {later}; }}"""
    machine = Machine(root, shell, places={"/proc/": f"{root}/"})
    answer = machine.run("static_pod_restart.sh", before, runtime="containerd", pods=f"{UID}|a/vip|{root}/pod.yaml")
    return answer, (root / "stopped").read_text().split()


def test_only_the_containers_of_that_pod_are_stopped(shell, tmp_path):
    answer, stopped = restarted(shell, tmp_path, "rm -r 2; mv x4 4")
    assert (answer.done, answer.changed, answer.rest, stopped) == (True, True, [], ["2" * 64])


@pytest.mark.parametrize(("stop", "later"), [("rm -r 2", ":"), ("rm -r 2; mv x4 4", "rm -r 4")])
def test_the_step_fails_without_a_new_container_that_stays(shell, tmp_path, stop, later):
    assert "a/vip has no new containers" in restarted(shell, tmp_path, stop, later=later)[0].failure


def test_the_step_fails_if_the_old_container_stays(shell, tmp_path):
    assert "does not exit, not even after KILL" in restarted(shell, tmp_path, ":")[0].failure


@pytest.mark.parametrize("policy", ["Never", '"OnFailure"'])
def test_a_pod_that_the_kubelet_would_not_start_again_keeps_running(shell, tmp_path, policy):
    answer, stopped = restarted(shell, tmp_path, ":", policy)
    assert (answer.refused[0], stopped) == ("no_restart", [])
