"""Which part is restarted for a failed test, when none is, and how the restart is proven."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from types import SimpleNamespace

import pytest
from builders.captured import captured, changed
from builders.small_steps import AT_ONCE, Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.progress.stalls import (
    NETWORK_POD,
    STALLS,
    stall_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.workloads.workloads import (
    DAEMONSETS,
    listing,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.addons.addon_facts import (
    AddonFacts,
    LastWords,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.experiments.experiments import (
    NO_ENDPOINT,
    Attempt,
    Experiment,
    Split,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.canary import PodCanary
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.pod_requests import (
    PodRequest,
    RequestResults,
    Services,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.waits import ProgramWaits, Waits
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import Pods, WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.scheduling.scheduling import PendingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.logs import Line
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.progress import stalled_restart_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.prompts.alternatives import choices_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

KIND, CONSENT = "stalled_restart", "repair.apply=stalled_restart"
PLEG = "PLEG is not healthy: pleg was last seen active 3m5s ago"
NO_CNI = "container runtime network not ready: reason:NetworkPluginNotReady message:cni plugin not initialized"


def ago(seconds):
    return captured("current", "healthy").now - timedelta(seconds=seconds)


def with_node(cluster, host, **fields):
    return replace(cluster, nodes=tuple(replace(n, **fields) if n.name == host else n for n in cluster.nodes))


def with_listed(cluster, field, name, **values):
    """Change a lease or a Node, as all masters list it."""
    for master in cluster.masters:
        items = tuple(replace(x, **values) if x.name == name else x for x in getattr(master.controllers, field))
        cluster = changed(cluster, master.name, "controllers", **{field: items})
    return cluster


def settled():
    """Return a measured cluster in which all has run for a day, and m2 leads."""
    cluster = replace(captured("current", "healthy"), allow=frozenset({CONSENT}))
    for node in cluster.nodes:
        needs = replace(
            node.kubelet.needs,
            pods=Pods(is_listed=True),
            network="pods",
            network_config="/etc/cni/net.d/10-pods.conflist",
        )
        cluster = changed(
            with_node(cluster, node.name, waits=Waits()), node.name, "kubelet", active_for=86400, needs=needs
        )
        if node.is_master:
            day = node.apiserver.now - 86400
            old = tuple(
                replace(c, started=day, kubeconfig_mtime=day, refusal_at=None) for c in node.controllers.controllers
            )
            cluster = changed(
                changed(cluster, node.name, "apiserver", started=day), node.name, "controllers", controllers=old
            )
    for name in ("kube-scheduler", "kube-controller-manager"):
        cluster = with_listed(cluster, "leases", name, holder="m2_1", acquired=ago(86400))
    return cluster


def pending(reason=""):
    pods = tuple(PendingPod(f"shop/web-{n}", "", ago(90), "default-scheduler", reason, reason) for n in (1, 2))
    return changed(settled(), "m1", "rbac", pending=pods)


def not_ready(message):
    return with_listed(settled(), "nodes", "w1", ready="False", message=message)


def silent():
    return with_listed(settled(), "leases", "w1", renewed=ago(600))


def canary(**result):
    return replace(settled(), pod_canaries={"w1": PodCanary(**result)})


def unprocessed():
    said = {"m1": "no controller has processed a Deployment within 30 s: HTTP 200"}
    return replace(settled(), canaries={"m1": "failed"}, canary_messages=said)


def hanging(pace):
    late = {"readyz": 0, "ask_error": "curl: (28) Operation timed out"}
    return with_node(changed(settled(), "m3", "apiserver", **late), "m3", paces={"kube-apiserver": pace})


def stopped_etcd():
    late = {"status": None, "linearizable": False, "ask_error": "curl: (28) Operation timed out"}
    return with_node(changed(settled(), "m3", "etcd", **late), "m3", paces={"etcd": "stopped"})


def with_needs(cluster, **needs):
    return changed(cluster, "w1", "kubelet", needs=replace(cluster.node("w1").kubelet.needs, **needs))


def restarted(cluster):
    return [r["title"] for step in diagnosed(cluster).steps if step.kind == KIND for r in step.args["restarts"]]


STALLED = {
    "pods get no node": (pending, ["kube-scheduler on m2"]),
    "a test pod gets no node": (lambda: canary(not_started="it was not scheduled"), ["kube-scheduler on m2"]),
    "a Deployment is ignored": (unprocessed, ["kube-controller-manager on m2"]),
    "garbage stays": (lambda: canary(garbage="left"), ["kube-controller-manager on m2"]),
    "no leader": (
        lambda: with_listed(settled(), "leases", "kube-scheduler", renewed=ago(600)),
        ["kube-scheduler on m1"],
    ),
    "a kubelet with a dead connection": (silent, ["kubelet on w1"]),
    "a kubelet ignores a pod": (lambda: canary(not_started="its status is Pending"), ["kubelet on w1"]),
    "PLEG": (lambda: not_ready(PLEG), ["containerd on w1", "kubelet on w1"]),
    "a good CNI file is not loaded": (lambda: not_ready(NO_CNI), ["containerd on w1", "kubelet on w1"]),
    "a stopped API server": (lambda: hanging("stopped"), ["kube-apiserver on m3"]),
    "a stopped member of etcd": (stopped_etcd, ["etcd on m3"]),
}


@pytest.mark.parametrize("case", STALLED)
def test_the_part_that_should_have_acted_is_restarted_with_consent(case):
    build, parts = STALLED[case]
    assert restarted(build()) == parts
    unasked = diagnosed(replace(build(), allow=frozenset()))
    assert (unasked.steps, [no.consent for no in unasked.refusals if no.kind == KIND]) == ((), [CONSENT])


@pytest.mark.parametrize(
    ("build", "said"),
    [(pending, "no pod is scheduled"), (stopped_etcd, "is killed"), (lambda: not_ready(PLEG), "kubectl exec")],
)
def test_the_question_says_what_the_restart_loses(build, said):
    cluster = replace(build(), allow=frozenset())
    proposed, __ = choices_for(diagnosed(cluster).refusals, cluster)
    effects = " ".join((*proposed.loses, *proposed.risks))
    assert proposed.loses
    assert said in effects
    assert "of your own" not in effects


def waiting_for_disk(cluster, host, program):
    return with_node(cluster, host, waits=Waits(programs=(ProgramWaits(program, 900, on_disk=1),)))


def kubelet_off():
    return changed(settled(), "w1", "kubelet", running=False, healthz="", active="inactive")


@pytest.mark.parametrize(
    ("build", "host", "program"),
    [
        (stopped_etcd, "m1", "etcd"),
        (lambda: hanging("idle"), "m1", "kube-apiserver"),
        (lambda: hanging("stopped"), "m1", "etcd"),
        (silent, "m1", "etcd"),
        (kubelet_off, "w1", "containerd"),
    ],
    ids=["another member", "another API server", "a stopped process", "other nodes report", "a stopped unit"],
)
def test_slowness_elsewhere_neither_hides_a_failure_nor_holds_back_its_repair(build, host, program):
    alone, beside = diagnosed(build()), diagnosed(waiting_for_disk(build(), host, program))
    assert alone.steps
    assert [step.id for step in beside.steps] == [step.id for step in alone.steps]
    assert [finding.cause for finding in beside.findings] == [""] * len(beside.findings)


STARVED = Waits(programs=(ProgramWaits("kube-scheduler", 900, ran=0.001, queued=2),))
LEFT_ALONE = {
    "the scheduler has a reason": lambda: pending("Unschedulable"),
    "the scheduler has a backlog": lambda: with_needs(pending(), pods=Pods(is_listed=True, newest=100)),
    "the leader is new": lambda: with_listed(pending(), "leases", "kube-scheduler", acquired=ago(20)),
    "an API server is new": lambda: changed(pending(), "m3", "apiserver", started=int(ago(30).timestamp())),
    "the leader is starved": lambda: with_node(pending(), "m2", waits=STARVED),
    "the leader was not measured": lambda: with_node(pending(), "m2", waits=Waits("no answer")),
    "--limit excludes the leader": lambda: with_node(pending(), "m2", outside=True),
    "it was tried already": lambda: replace(pending(), attempts={(KIND, "m1"): "failed"}),
    "the kubelet is starting": lambda: changed(silent(), "w1", "kubelet", active_for=30),
    "the kubelet's credential gets no answer": lambda: with_needs(silent(), pods=Pods()),
    "the CNI file is missing": lambda: with_needs(not_ready(NO_CNI), network="", network_config=""),
    "the node has another problem": lambda: with_needs(not_ready(PLEG), resolver="/x", resolver_state="missing"),
    "the API server is busy": lambda: hanging("busy"),
    "etcd does not answer either": lambda: changed(hanging("idle"), "m1", "etcd", linearizable=False),
}


@pytest.mark.parametrize("case", LEFT_ALONE)
def test_what_is_slow_starting_or_waiting_is_left_alone(case):
    assert restarted(LEFT_ALONE[case]()) == []


def test_no_new_controller_manager_evicts_the_pods_of_a_silent_node():
    assert restarted(with_listed(unprocessed(), "leases", "w1", renewed=ago(600))) == ["kubelet on w1"]


def asking(*outcomes, was_missed=False):
    """Return a cluster in which a pod of w1 has asked these (function, outcome), and one pod of CoreDNS is silent."""
    ends = ("w1", "shop/web", 7, "10.244.3.2", "10.96.0.10", 53, "udp")
    questions = tuple(PodRequest(function, *ends, outcome, was_missed=was_missed) for function, outcome in outcomes)
    silent_pod = Attempt("an endpoint", "fails", "is silent", host="m1", program="kube-system/coredns-5d78c9869d-x2x9z")
    tried = Experiment(Split("endpoints", "10.96.0.10:53", "w1", pid=7, dns_name="kubernetes"), (silent_pod,))
    return replace(settled(), asked={"w1": RequestResults(questions)}, experiments=(tried,))


def suspected(cluster, about):
    finding = Finding("node.pod_network_broken", "w1", "critical", "", about=about)
    return [suspect.name for suspect in (stall_of(finding, cluster.node("w1"), cluster) or ("", []))[1]]


def test_coredns_is_only_suspected_while_pods_reach_each_other():
    assert suspected(asking(("dns", "timeout")), "dns") == ["kube-system/coredns-5d78c9869d-x2x9z"]
    assert suspected(asking(("dns", "timeout"), ("pod_to_pod", "timeout")), "dns") == []


def test_dns_that_only_answers_now_and_then_is_not_cured():
    for was_missed in (False, True):
        cluster = asking(("dns", "answered"), was_missed=was_missed)
        assert STALLS["dns"].passes(cluster.node("w1"), cluster) is not was_missed


def test_a_network_plugin_is_only_suspected_if_it_has_pods():
    cluster = asking(("pod_to_pod", "timeout"))
    assert suspected(cluster, "pod_to_pod") == []
    assert suspected(with_needs(cluster, plugins=("calico",)), "pod_to_pod") == [NETWORK_POD]


def with_addons(cluster, host="m1", **facts):
    listed = changed(cluster, host, "controllers", workloads=()) if cluster.node(host).is_master else cluster
    return with_node(listed, host, addons=AddonFacts(**facts))


def without_dns_endpoints(selector, ready=2):
    template = {"metadata": {"labels": {"k8s-app": "kube-dns"}}, "spec": {"containers": [{"name": "coredns"}]}}
    coredns = {
        "metadata": {"name": "coredns", "namespace": "kube-system"},
        "spec": {"replicas": 2, "template": template},
        "status": {"readyReplicas": ready},
    }
    service = {"metadata": {"name": "kube-dns"}, "spec": {"clusterIP": "10.96.0.10", "selector": selector}}
    objects = {listing("kube-system", "deployments"): (coredns,), listing("kube-system", "services"): (service,)}
    cluster = with_addons(asking(("dns", "refused")), objects=objects)
    empty = replace(cluster.experiments[0], attempts=(Attempt("the Service", "fails", NO_ENDPOINT),))
    return replace(cluster, experiments=(empty,), services=Services("10.96.0.1", ("10.96.0.10",), ""))


def test_the_manager_is_suspected_if_dns_has_ready_pods_and_no_endpoint():
    right = {"k8s-app": "kube-dns"}
    assert suspected(without_dns_endpoints(right), "dns") == ["kube-controller-manager"]
    assert suspected(without_dns_endpoints(right, ready=0), "dns") == []
    assert suspected(without_dns_endpoints({"k8s-app": "other"}), "dns") == []
    assert suspected(without_dns_endpoints(None), "dns") == []


@pytest.mark.parametrize(
    ("pods", "part"),
    [
        ({"etcd-m1": "Running"}, "kube-controller-manager"),
        ({"coredns-5d78c9869d-x2x9z": "Running"}, "kube-system/coredns-5d78c9869d-x2x9z"),
        (None, "kube-system/coredns-5d78c9869d-x2x9z"),
    ],
    ids=["gone", "there", "not listed"],
)
def test_the_manager_is_suspected_if_the_pod_of_an_endpoint_is_gone(pods, part):
    assert suspected(changed(asking(("dns", "timeout")), "m1", "controllers", pods=pods), "dns") == [part]


def without_range(said='failed to acquire lease: node "w1" pod cidr not assigned', **flags):
    """Return a cluster in which Flannel keeps exiting on w1."""
    pod = WaitingPod("kube-flannel/kube-flannel-ds-x", "CrashLoopBackOff", 900, "DaemonSet/kube-flannel-ds")
    status = {"name": "c", "restartCount": 5, "lastState": {"terminated": {"reason": "Error"}}}
    path = f"{listing('kube-flannel', 'pods')}/kube-flannel-ds-x"
    objects = {DAEMONSETS: (), path: ({"status": {"containerStatuses": [status]}},)}
    flags = {"allocates_ranges": True, "pod_network": "10.244.0.0/16", **flags}
    cluster = with_addons(with_needs(settled(), pods=Pods(is_listed=True, waiting=(pod,))), objects=objects, **flags)
    return with_addons(cluster, "w1", words=(LastWords(pod.name, "c", (Line(ago(9), said),)),) * 2)


def test_the_manager_is_restarted_if_a_node_gets_no_range():
    assert restarted(without_range()) == ["kube-controller-manager on m2"]
    small = without_range(pod_network="10.244.0.0/24", node_prefixes={"": "27"})
    assert restarted(small) == ["kube-controller-manager on m2"]
    for cluster, is_cured in ((without_range(), False), (settled(), True)):
        assert STALLS["pod_range"].passes(cluster.node("w1"), cluster) is is_cured


@pytest.mark.parametrize(
    "site",
    [
        {"allocates_ranges": False},
        {"pod_network": "10.244.0.0/23"},
        {"pod_network": "fd00:10::/64"},
        {"pod_network": "10.244.0.0/16,fd00:10::/63"},
        {"node_prefixes": {"ipv4": "17"}},
        {"node_prefixes": {"": "16"}},
        {"said": "Unable to find default route"},
    ],
    ids=[
        "it allocates none",
        "none is left",
        "IPv6",
        "dual stack",
        "large ranges",
        "one range",
        "another error",
    ],
)
def test_a_manager_that_has_no_range_to_give_is_left_alone(site):
    assert "addon.network_broken" in [finding.code for finding in diagnosed(without_range(**site)).findings]
    assert restarted(without_range(**site)) == []


def applied(monkeypatch, broken, *afterwards):
    """Apply the step. afterwards: the cluster after each restart. Return the scripts' hosts, and the failure."""
    monkeypatch.setattr(stalled_restart_apply, "wait", lambda seconds, attempt: attempt())
    (step,), ran = diagnosed(broken).steps, []
    work = SimpleNamespace(
        host=step.host,
        store=SimpleNamespace(note=lambda name: None, put_note=lambda name, value: None),
        pipe=lambda script, args, at: ran.append((args.get("unit") or args["components"][0], at)),
        outcome=lambda answer, title: StepResult(changed=True),
        cluster_now=lambda: afterwards[len(ran) - 1],
    )
    return ran, [part.failed for part in stalled_restart_apply.apply(work, step)][-1]


def test_the_kubelet_is_only_restarted_if_the_runtime_was_not_enough(monkeypatch):
    broken = not_ready(PLEG)
    assert applied(monkeypatch, broken, settled()) == ([("containerd", "")], "")
    assert applied(monkeypatch, broken, broken, settled()) == ([("containerd", ""), ("kubelet", "")], "")


def test_a_finding_that_the_restart_only_hides_is_no_cure(monkeypatch):
    hidden = with_listed(pending(), "leases", "kube-scheduler", acquired=ago(5))
    assert diagnosed(hidden).findings == ()
    ran, failure = applied(monkeypatch, pending(), hidden)
    assert ran == [("kube-scheduler", "m2")]
    assert "the restart of kube-scheduler on m2 did not help: pods are not scheduled" in failure


@pytest.mark.parametrize(("mode", "is_restarted"), [("process", True), ("control-group", False)])
def test_a_runtime_is_not_restarted_if_that_ends_its_containers(shell, tmp_path, mode, is_restarted):
    machine = Machine(tmp_path, shell)
    pid = f"if [ -e {tmp_path}/new ]; then echo MainPID=8; else echo MainPID=7; fi"
    answers = f"*KillMode*) echo KillMode={mode} ;; *LoadState*) echo LoadState=loaded ;; *MainPID*) {pid} ;;"
    machine.program("systemctl", f'case "$*" in {answers} restart*) : >{tmp_path}/new ;; esac')
    healthy = f"{AT_ONCE}; kr_rt_answers() {{ :; }}; kr_kubelet_healthy() {{ :; }}"
    answer = machine.run("unit_restart.sh", healthy, unit="containerd", runtime="containerd", socket="", healthz="")
    assert (answer.done, (tmp_path / "new").exists()) == (is_restarted, is_restarted), vars(answer)
