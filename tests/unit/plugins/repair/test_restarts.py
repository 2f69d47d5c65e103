"""No repair stops a running component that could not start again."""

from __future__ import annotations

import inspect
import re
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest
from builders.captured import captured, changed
from builders.work import planned

from ansible_collections.kuberevive.cluster.plugins.action.step import ActionModule
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.components import is_running
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.failure import COMPONENTS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.kubelet.start_needs import lacks
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pod_needs import NamedFile
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.lost_files.put_back_apply import ROWS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.restarts import guard_restart
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.arguments import with_needs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import read_script, script_path


def healthy():
    return captured("current", "healthy")


def without_cert(name, **state):
    certs = healthy().node("m1").pki.certs
    return changed(healthy(), "m1", "pki", certs=tuple(replace(c, **state) if c.name == name else c for c in certs))


def without_file(host, component, path):
    kubelet = healthy().node(host).kubelet
    needs = replace(kubelet.needs, files=(NamedFile(component, "--flag", FileFact(path, "missing")),))
    ca = replace(kubelet.ca, state="missing") if path == kubelet.ca.path else kubelet.ca
    return changed(healthy(), host, "kubelet", needs=needs, ca=ca)


def emptied_worker():
    cluster = without_file("w1", "the kubelet", "/etc/kubernetes/pki/ca.crt")
    lost = FileFact("/etc/kubernetes/kubelet.conf", "missing")
    return changed(cluster, "w1", "kubelet", kubeconfig=lost, kubeconfig_problem="is missing")


@pytest.mark.parametrize("situation", ["current/healthy", "current/units", "legacy/healthy"])
def test_a_healthy_master_lacks_nothing(situation):
    cluster = captured(*situation.split("/"))
    for component in COMPONENTS:
        assert is_running(cluster.node("m1"), component)
        assert lacks(cluster.node("m1"), cluster, component) == []


@pytest.mark.parametrize(
    ("kind", "args", "broken", "said"),
    [
        (
            "rbac_bootstrap",
            {},
            lambda: without_file("m1", "kube-apiserver", "/etc/audit.yaml"),
            "audit.yaml is missing",
        ),
        ("component_restart", {}, lambda: without_cert("front-proxy-ca", state="empty"), "front-proxy-ca.crt is empty"),
        ("etcd_restart", {"components": ["etcd"]}, lambda: without_cert("etcd-peer", key_state="missing"), "peer.key"),
        (
            "controller_restart",
            {"components": ["kube-scheduler"]},
            lambda: without_cert("scheduler.conf", state="empty"),
            "scheduler.conf is empty",
        ),
        ("runtime_start", {"shim": ""}, lambda: changed(healthy(), "m1", "runtime", config_problem="cut"), "damaged"),
        (
            "pod_tokens",
            {},
            lambda: without_file("m1", "the kubelet", "/etc/kubernetes/pki/ca.crt"),
            "ca.crt is missing",
        ),
    ],
)
def test_a_restart_is_refused_with_what_is_missing(kind, args, broken, said):
    step = planned(kind, args)
    assert guard_restart(step, healthy(), (), ()) == step
    assert said in guard_restart(step, broken(), (), ()).reason


def test_the_standalone_kubelet_of_an_etcd_host_needs_no_files_of_a_cluster_node():
    gone = FileFact("/gone", "missing")
    files = {"kubeconfig": gone, "flags_env": gone, "client": None, "kubeconfig_cert": ""}
    cluster = changed(healthy(), "m1", "kubelet", kubeconfig_problem="missing", **files)
    needed = {each.repairs[0] for each in lacks(cluster.node("m1"), cluster, "kubelet")}
    assert needed == {"kubelet_kubeconfig", "kubelet_credential", "kubelet_flags_file"}
    assert lacks(replace(cluster.node("m1"), groups=("etcd",)), cluster, "kubelet") == []


def test_a_rolling_restart_minds_all_masters():
    cluster = without_file("m3", "kube-apiserver", "/etc/audit.yaml")
    assert "kube-apiserver of m3" in guard_restart(planned("encryption_rewrite", {}), cluster, (), ()).reason


def test_the_missing_file_comes_before_the_restart():
    assert [(each.kind, each.args.get("relies_on")) for each in diagnosed(emptied_worker()).steps] == [
        ("named_file", None),
        ("kubelet_kubeconfig", ["named_file"]),
        ("kubelet_start", ["kubelet_kubeconfig", "named_file"]),
    ]


@pytest.mark.parametrize("state", ["refused", "failed"])
def test_the_kubelet_keeps_running_after_that_repair_did_not_succeed(state):
    result = diagnosed(replace(emptied_worker(), attempts={("named_file", "w1"): state}))
    assert [each.kind for each in result.refusals] == ["kubelet_kubeconfig", "kubelet_start"]


def test_only_the_repair_of_its_last_file_stops_the_kubelet():
    cluster = changed(healthy(), "m1", "kubelet", config_kind_ok=False, kubeconfig_problem="is missing")
    first, last = planned("kubelet_config", {}), planned("kubelet_kubeconfig", {})
    assert guard_restart(first, cluster, (), [last]).args == {"keeps_kubelet": True}
    assert guard_restart(last, cluster, [first], ()).args == {"relies_on": ["kubelet_config"]}


@pytest.mark.parametrize(("host", "state"), [("m1", "refused"), ("m1", "failed"), ("m2", "done")])
def test_a_step_does_not_begin_unless_what_it_relies_on_was_done(host, state):
    reports = [SimpleNamespace(kind="named_file", host=host, state=state)]
    action = SimpleNamespace(store=SimpleNamespace(steps=lambda since: reports))
    step = planned("component_restart", {"relies_on": ["named_file"]})
    with pytest.raises(StepRefused, match="run named_file first"):
        ActionModule._check_relied_on(action, step)
    reports.append(SimpleNamespace(kind="named_file", host="m1", state="done"))
    ActionModule._check_relied_on(action, step)


STOPS = re.compile(
    r"(systemctl|kr_start_kubelet|kr_unit_start \S+ \S+) (restart|stop)"
    r"|kr_(stop_kubelet|kubelet_stop|put_stopped|new_kubelet|kubelet_anew|rt_stop|runtime_up r)"
)
UNGUARDED = {
    "etcd_hold": "a member without data must not start, whatever that costs",
    "kubelet_hold": "it only stops a kubelet that runs no pod, and must not start one",
    "proxy_relist": "it only ends a kube-proxy that updates no rule, and the rules stay",
    "disk_space": "it only stops such a member",
    "swap_off": "it stops units of swap",
    "node_rebuild": "it gives a blank machine all its files",
    "unit_restore": "it only stops a kubelet that runs without its flags",
}


def test_every_repair_whose_scripts_stop_something_is_guarded():
    registry.load()
    stopping, libraries = set(), ("kubelet_lib.sh", "runtime_lib.sh", "etcd_hold.sh")
    for name, kind in registry.KINDS.items():
        named = kind.scripts or Path(kind.apply_module().__file__).read_text()
        if name in ROWS:  # file_put.sh only stops what a row names as the reader of its file
            named = inspect.getsource(ROWS[name])
            if re.search(r'LostFile\(.*"(kubelet|runtime)"', named):
                named += " file_put.sh"
        paths = [script_path(each) for each in with_needs(" ".join(re.findall(r"\w+\.sh\b", named)))]
        if any(
            STOPS.search(read_script(path)) for path in paths if "_repair" in path.parts and path.name not in libraries
        ):
            stopping.add(name)
    assert {name for name in stopping if not registry.KINDS[name].restarts} == UNGUARDED.keys()
