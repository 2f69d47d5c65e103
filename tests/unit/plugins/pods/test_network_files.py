"""Which CNI file is at fault, and pods that the cluster needs besides the network."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from builders.captured import changed
from builders.diagnosed import diagnose
from builders.pods import with_pods, without_sandbox

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.addons.faults import network_fault
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.workloads.network_files import removed_plugin
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.workloads.workloads import DAEMONSETS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.addons.addon_facts import AddonFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import Pods, StartError, WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.advice import advice_for


def config(name="lab", subnet="10.244.3.0/24", **more):
    plugin = {"type": "bridge", "bridge": "cni0", "ipam": {"type": "host-local", "subnet": subnet}, **more}
    return json.dumps({"name": name, "plugins": [plugin]}, indent=1)


RIGHT, FLANNEL = config(), '{"name": "cbr0", "plugins": [{"type": "flannel"}]}'
FAILS, UNUSED = without_sandbox("never seen before"), Pods(is_listed=True, unused_network="/etc/cni/net.d/0.conflist")


def looked(pods, texts, used=RIGHT, **needs):
    subject = with_pods(pods)
    now, (m1, *others, w1) = int(subject.now.timestamp()), subject.nodes
    files = tuple(FileFact(f"/etc/cni/net.d/{n}.conflist", "ok", mtime=now, content=t) for n, t in enumerate(texts))
    needs = {"network": m1.kubelet.needs.network or "lab", "network_config": files[0].path, **needs}
    kubelet = replace(w1.kubelet, needs=replace(w1.kubelet.needs, **needs))
    w1 = replace(
        w1, kubelet=kubelet, addons=AddonFacts(cni_files=files, cni_used=used, bridges={"cni0": "10.244.3.1/24"})
    )
    peer = AddonFacts(cni_files=(FileFact("/1.conflist", "ok", content=config(subnet="10.244.0.0/24")),))
    return w1, replace(subject, nodes=(replace(m1, addons=peer), *others, w1))


@pytest.mark.parametrize(
    ("pods", "texts", "used", "content"),
    [
        (UNUSED, [config(subnet="10.9.0.0/24")], "", RIGHT),
        (UNUSED, [config("other", bridge="br9"), RIGHT], RIGHT, ""),
        (UNUSED, [config(subnet="10.88.0.0/16", bridge="br9"), RIGHT], RIGHT, ""),
        (UNUSED, [config(mtu=1400), RIGHT], RIGHT, None),
        (FAILS, ["{", RIGHT], "", ""),
        (FAILS, [config(type="brigde")], RIGHT, RIGHT),
        (FAILS, [config(mtu=1)], "", RIGHT),
        (UNUSED, [config(mtu=1400)], RIGHT, None),
        (UNUSED, [FLANNEL, RIGHT], RIGHT, None),
        (FAILS, [RIGHT, config("podman")], RIGHT, None),
    ],
)
def test_the_first_file(pods, texts, used, content):
    node, subject = looked(pods, texts, used)
    fault = network_fault(node, subject)
    assert (fault and fault.content) == content
    roots = [(f.code, f.repair) for f in diagnose(subject)[0] if not f.cause]
    assert (roots == [("network.config_wrong", "network_revert")]) == (content is not None)


def test_pods_with_the_wrong_network_are_replaced_only_with_their_own_consent():
    node, subject = looked(UNUSED, [config("other", bridge="br9"), RIGHT])
    subject = changed(subject, node.name, "addons", cni_pods=("kube-system/kuberevive-canary-1", "shop/web-1"))
    findings = diagnose(subject)[0]
    steps, (no,) = plan(subject, findings)
    assert (steps, no.consent) == ((), "config.revert network.replace_pods")
    for allow, names in ((["config.revert"], None), (no.consent.split(), ["shop/web-1"])):
        (step,), __ = plan(replace(subject, allow=frozenset(allow)), findings)
        assert step.args.get("replaces", {}).get("names") == names


def test_a_plugin_is_only_gone_if_the_list_was_read_and_nothing_runs_it():
    pods = without_sandbox("open /run/flannel/subnet.env: no such file or directory")
    node, none = looked(pods, [FLANNEL])[0], AddonFacts(objects={DAEMONSETS: ()})
    assert not removed_plugin(node, none).is_repairable
    assert removed_plugin(looked(pods, [FLANNEL, RIGHT])[0], none).is_repairable
    canal = {"metadata": {"name": "canal"}, "spec": {"template": {"spec": {"containers": [{"image": "flannel:1"}]}}}}
    assert removed_plugin(node, AddonFacts(objects={DAEMONSETS: (canal,)})) is None
    assert removed_plugin(node, AddonFacts()) is None
    assert removed_plugin(replace(node, addons=replace(node.addons, cni_units=("flanneld.service",))), none) is None


def test_programs_in_another_directory_than_that_of_the_runtime():
    pods = without_sandbox('failed to find plugin "calico" in path [/usr/lib/cni]')
    __, subject = looked(pods, [RIGHT], plugins=("calico",), programs=(("/opt/cni/bin", ("calico",)),))
    first = diagnose(subject)[0][0]
    assert (first.code, first.repair) == ("kubelet.network_plugin_missing", "")
    assert advice_for(first, subject).command.endswith("ln -s /opt/cni/bin/calico /usr/lib/cni")


@pytest.mark.parametrize(("network", "codes"), [("macvlan-conf", []), ("cbr0", ["kubelet.pods_stuck"])])
def test_an_additional_network_is_the_pods_own(network, codes):
    subject = with_pods(without_sandbox(f'error adding container to network "{network}": Link not found'))
    assert [f.code for f in diagnose(subject)[0]] == codes


def test_dead_storage_and_a_dead_balancer():
    owners = ("DaemonSet/longhorn-csi-plugin", "DaemonSet/speaker", "ReplicaSet/calico-typha-5d", "ReplicaSet/web-5d")
    waiting = [WaitingPod(f"n{n}/p", "CrashLoopBackOff", 900, owner) for n, owner in enumerate(owners)]
    said = "driver name driver.longhorn.io not found in the list of registered CSI drivers"
    pod, error = WaitingPod("a/db-0", "ContainerCreating", 900), StartError("a/db-0", "volume", said, 9, 300, 9)
    found = diagnose(with_pods(Pods(is_listed=True, waiting=(*waiting, pod), errors=(error,))))[0]
    assert [(f.severity, f.about) for f in found] == [
        ("critical", "driver.longhorn.io"),
        *(("warning", name) for name in ("n0/longhorn-csi-plugin", "n1/speaker", "n2/calico-typha")),
    ]


@pytest.mark.parametrize(("status", "severity"), [("ContainerCreating", "warning"), ("Terminating", "critical")])
def test_a_driver_that_has_mounted_a_volume_is_no_typo_of_one_team(status, severity):
    said = "driver name ebs.csi.aws.com not found in the list of registered CSI drivers"
    pod, error = WaitingPod("a/db-0", status, 900), StartError("a/db-0", "volume", said, 9, 300, 9)
    (found,) = diagnose(with_pods(Pods(is_listed=True, waiting=(pod,), errors=(error,))))[0]
    assert (found.code, found.severity, found.explains) == ("node.storage_driver_missing", severity, ("a/db-0",))


def chained(text, *types):
    data = json.loads(text)
    return json.dumps({**data, "plugins": [*data["plugins"], *({"type": each} for each in types)]}, indent=1)


@pytest.mark.parametrize("plugin", ["istio-cni", "linkerd-cni", "bandwidth", "cilium-cni"])
def test_a_chained_plugin_is_never_removed(plugin):
    for texts in ([chained(RIGHT, plugin)], [chained(RIGHT, plugin), RIGHT]):
        assert network_fault(*looked(FAILS, texts)) is None
        fault = network_fault(*looked(without_sandbox(f'plugin type="{plugin}" failed (add): no agent'), texts))
        assert (fault.what, fault.is_repairable) == (f"chains the plugin {plugin}, which fails", False)
    fault = network_fault(*looked(FAILS, [chained(config(type="brigde"), plugin)]))
    assert json.loads(fault.content) == json.loads(chained(RIGHT, plugin))
    assert fault.diff == ('- line 5: "type": "brigde",', '+ line 5: "type": "bridge",')


def test_a_misspelt_chained_plugin_is_corrected():
    right = chained(RIGHT, "portmap")
    assert network_fault(*looked(FAILS, [chained(RIGHT, "protmap")], right)).content == right


def test_a_file_that_does_not_parse_keeps_its_chained_plugin():
    fault = network_fault(*looked(FAILS, [chained(RIGHT, "istio-cni").replace("},", "}", 1)]))
    assert not fault.is_repairable
    assert "istio-cni" in fault.advice
