"""The kernel refuses a write: when kube-proxy's ConfigMap is changed, when it must stay, and what others are told."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from builders.captured import changed
from test_faults import World, ago, healthy
from test_ready_elsewhere import Fleet, ready

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.addons import proxy_config
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.failure_rules import first_of, match
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.ending import Ending, Run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.advice import advice_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

KIND = "kind: KubeProxyConfiguration\n"
CONFIG = f"""{KIND}conntrack:
  maxPerCore: null
  min: null
  tcpBeLiberal: false
  tcpCloseWaitTimeout: null
  tcpEstablishedTimeout: null
  udpStreamTimeout: 0s
  udpTimeout: 45s
ipvs:
  udpTimeout: 10s
"""
OPEN = "open /proc/sys/net/netfilter/nf_conntrack_{}: {}".format
DENIED, READ_ONLY = OPEN("max", "permission denied"), OPEN("max", "read-only file system")
TIMEOUTS = ["tcpCloseWaitTimeout: 0s", "tcpEstablishedTimeout: 0s", "udpTimeout: 0s"]


class Proxy(Fleet):
    """kube-proxy as kubeadm installs it, on two nodes."""

    def __init__(self, text=CONFIG, name="kube-proxy"):
        super().__init__(text, name, "config.conf")
        self.container |= {
            "args": ["--config=/var/lib/kube-proxy/config.conf"],
            "securityContext": {"privileged": True},
        }
        self.pod["hostNetwork"] = True
        self.admitted = self.pod
        self.workload["status"]["desiredNumberScheduled"] = 2

    def _answer(self, path):
        if not path.partition("?")[0].endswith("pods/p"):
            return super()._answer(path)
        pod = {"spec": self.admitted, "status": {"containerStatuses": [{"name": "c", **self.state}]}}
        return json.dumps({"object": pod}) + "\n@code=200\n"

    def added(self):
        return [line.partition(": ")[2] for line in self.diff() if line.startswith("+")]

    def advice(self):
        return advice_for(self.diagnosed(), self.cluster).text


@pytest.mark.parametrize("since", [300, 10**6], ids=["started with this ConfigMap", "older"])
def test_the_configmap_stays_while_another_node_works(since):
    world = Proxy().crashes(DENIED).beside(ready(since=since), wanted=2)
    assert (world.diff(), world.diagnosed().host) == ([], "w1")
    assert "set that kernel value on its host" in world.advice()


def test_the_configmap_stays_while_most_nodes_show_nothing():
    assert Proxy().crashes(DENIED).beside(wanted=40).diff() == []


@pytest.mark.parametrize("status", ["ImagePullBackOff", "CreateContainerError", "Init:CrashLoopBackOff"])
def test_the_configmap_stays_while_another_node_has_not_tried_the_write(status):
    class Mixed(Proxy):
        def _seen(self, node):
            if node.name != "m2":
                return super()._seen(node)
            failing = super()._seen(healthy().node("w1")).kubelet.needs.pods
            pods = replace(failing, waiting=(replace(failing.waiting[0], name="kube-system/q", status=status),))
            return replace(node, kubelet=replace(node.kubelet, needs=replace(node.kubelet.needs, pods=pods)))

    assert Mixed().crashes(DENIED).beside(wanted=4).diff() == []


def test_a_pod_between_two_exits_does_not_count_as_working():
    assert Proxy().crashes(DENIED).beside(ready(since=1, last_run=1), wanted=2).added() == ["maxPerCore: 0"]


LOSSES = [
    ({"securityContext": {}}, {}, "securityContext.privileged: true"),
    ({"securityContext": {"privileged": True, "runAsUser": 1000}}, {}, "securityContext.runAsUser: 0"),
    ({}, {"hostNetwork": False}, "hostNetwork: true"),
]


@pytest.mark.parametrize("said", [DENIED, READ_ONLY])
@pytest.mark.parametrize(("container", "pod", "right"), LOSSES)
def test_a_lost_right_is_the_cause_and_only_that_field_is_taken_back(said, container, pod, right):
    world = Proxy().revised({**container, "image": "own:2"}, pod).crashes(said)
    (restored,) = (line for line in world.diff() if line.startswith("+"))
    assert right.partition(":")[0].partition(".")[0] in restored
    assert world.advice() == f"give the pods of DaemonSet kube-system/kube-proxy {right}"


@pytest.mark.parametrize(("container", "pod", "right"), LOSSES)
def test_a_right_that_no_revision_had_is_named_and_not_granted(container, pod, right):
    world = Proxy().crashes(READ_ONLY)
    world.container |= container
    world.pod |= pod
    assert world.diff() == []
    assert f"lacks {right}" in world.diagnosed().summary


def test_the_configmap_stays_if_only_the_pod_lacks_the_right():
    world = Proxy().crashes(READ_ONLY)
    world.admitted = {**world.pod, "containers": [{"name": "c"}]}
    assert world.diff() == []


def test_another_addon_gets_a_lost_right_back_but_is_not_blamed_for_having_none():
    said = "open /proc/sys/net/ipv4/ip_forward: read-only file system"
    assert Proxy(name="calico-node").revised({"securityContext": {}}).crashes(said).added() == ['{"privileged": true}']
    assert "keeps exiting" in World(name="kube-flannel-ds").crashes(said).diagnosed().summary


def test_an_addon_that_was_never_privileged_is_not_told_to_become_so():
    world = Proxy(name="kube-flannel-ds")
    world.container["securityContext"] = {"capabilities": {"add": ["NET_ADMIN"]}}
    world.revised({"securityContext": {}}).crashes("open /proc/sys/net/ipv4/ip_forward: permission denied")
    assert "NET_ADMIN" in world.added()[0]
    assert "privileged" not in world.advice()


def test_an_operators_configmap_is_only_named():
    world = Proxy().crashes(DENIED)
    world.map["metadata"]["ownerReferences"] = [{"kind": "KubeProxy", "name": "default"}]
    assert world.diff() == []
    assert any("KubeProxy default owns" in line for line in world.diagnosed().evidence)


def test_the_edit_needs_consent_and_the_question_names_helm():
    world = Proxy().crashes(DENIED)
    world.map["metadata"]["annotations"] = {"meta.helm.sh/release-name": "proxy"}
    assert "set conntrack.maxPerCore to 0 in configmap/kube-system/kube-proxy" in world.advice()
    steps, (question,) = plan(world.cluster, world.findings)
    assert (steps, question.consent) == ((), "object.change=configmap/kube-system/kube-proxy")
    assert "Helm release proxy owns" in question.reason
    (step,), __ = plan(replace(world.cluster, allow=frozenset([question.consent])), world.findings)
    (request,) = step.args["requests"]
    assert (request["restarts"], json.loads(request["back"][1])[-1]["value"]) == ("kube-system/kube-proxy", CONFIG)


@pytest.mark.parametrize(
    ("said", "added"),
    [
        (f'E0110 06:19:30.859034 1 run.go:72] "command failed" err="{DENIED}"', ["maxPerCore: 0"]),
        ("write /sys/module/nf_conntrack/parameters/hashsize: operation not supported", ["maxPerCore: 0"]),
        ("open /sys/module/nf_conntrack/parameters/hashsize: read-only file system", ["maxPerCore: 0"]),
        (READ_ONLY, ["maxPerCore: 0", *TIMEOUTS]),
        (OPEN("tcp_timeout_established", "permission denied"), TIMEOUTS),
        (OPEN("udp_timeout", "read-only file system"), ["udpTimeout: 0s"]),
        (OPEN("udp_timeout_stream", "permission denied"), []),  # this ConfigMap does not ask for that write
        (OPEN("max", "no such file or directory"), []),
        ("open /proc/sys/net/ipv4/conf/all/route_localnet: read-only file system", []),
        ("can't use the IPVS proxier: Ipvs not supported", []),
    ],
)
def test_the_refused_setting_and_those_that_would_fail_next_are_changed(said, added):
    assert Proxy().crashes(said).added() == added


def test_a_configmap_that_the_pod_has_not_read_stays():
    unused, newer = Proxy().crashes(DENIED), Proxy().crashes(DENIED)
    unused.container["args"] = ["--conntrack-max-per-core=65536"]
    newer.map["metadata"]["managedFields"][0]["time"] = ago(5)
    assert (unused.diff(), newer.diff()) == ([], [])


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("# größer\nconntrack:\n  maxPerCore: 9 # ours\n", "# größer\nconntrack:\n  maxPerCore: 0 # ours\n"),
        ("conntrack:\n  maxPerCore:\n  min: 1\n", "conntrack:\n  maxPerCore: 0\n  min: 1\n"),
        ("conntrack:\n    min: 1\n", "conntrack:\n    maxPerCore: 0\n    min: 1\n"),
        ("conntrack: {min: 1}\n", "conntrack: {maxPerCore: 0, min: 1}\n"),
        ("conntrack: {}\n", "conntrack: {maxPerCore: 0}\n"),
        ("conntrack:\nmode: ipvs\n", "conntrack: {maxPerCore: 0}\nmode: ipvs\n"),
        ("mode: ipvs", "mode: ipvs\nconntrack:\n  maxPerCore: 0\n"),
        ("conntrack:\n  maxPerCore: &size 9\n  min: *size\n", ""),
        ("ipvs: &shared {maxPerCore: 9}\nconntrack: *shared\n", ""),
    ],
)
def test_all_other_text_stays_or_nothing_is_changed(before, after):
    assert proxy_config.changed(KIND + before, {"maxPerCore": "0"}) == (after and KIND + after)


@pytest.mark.parametrize(
    ("said", "rule"),
    [
        (
            "[open /proc/sys/kernel/panic: permission denied, open /proc/sys/vm/x: permission denied]",
            "kernel_write_refused",
        ),
        ("sh: can't create /sys/kernel/mm/transparent_hugepage/enabled: Read-only file system", "kernel_write_refused"),
        ('sysctl: setting key "vm.max_map_count": Read-only file system', "kernel_write_refused"),
        ("mkdir /sys/fs/cgroup/kubepods: permission denied", "cgroup_write_refused"),
        ("open /var/lib/sys/a: read-only file system", "disk_unusable"),
        ("open /srv/proc/sys/a: permission denied", "file_closed"),
    ],
)
def test_only_the_kernels_files_get_the_kernels_advice(said, rule):
    assert match(said).rule.name == rule


def test_a_sandbox_that_may_not_write_a_sysctl_blames_no_disk():
    assert (
        "disks"
        not in first_of("open /proc/sys/net/ipv6/conf/eth0/accept_ra: read-only file system", "node").rule.advice
    )


@pytest.mark.parametrize("why", ["permission denied", "read-only file system"])
def test_the_kubelet_gets_the_kernels_advice(why):
    said = f'"Failed to start ContainerManager" err="open /proc/sys/vm/overcommit_memory: {why}"'
    now = int(healthy().now.timestamp())
    ending = Ending((Run((said,), now - 1, now, 1),) * 2)
    cluster = changed(healthy(), "w1", "kubelet", running=False, healthz="", active="activating", ending=ending)
    found = diagnosed(cluster).findings[0]
    assert "it may not write a setting of the kernel" in found.summary
    assert "set that kernel value on its host" in advice_for(found, cluster).text
