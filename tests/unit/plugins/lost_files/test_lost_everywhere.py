"""A file that no node has any more comes from the backup, the cluster's own record, or a default; never unasked."""

from __future__ import annotations

from dataclasses import replace

import pytest
import yaml
from builders.captured import captured, changed
from builders.probe_functions import follow_up_script, probe_section

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads.history_read import _awaits_config_map
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.failure import failure_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.kubelet.kubelet_config import PROVISIONAL
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits import mirror_pods
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.ending import Ending, PathState, Run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import ConfigFile, History
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet_state import Checkpoint
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.guards.kubelet_gate import put_off
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.wire import coded

HEALTHY = captured("current", "healthy")
HEALTHY = replace(HEALTHY, nodes=(HEALTHY.node("m1"), HEALTHY.node("w1")))
CONFIG = HEALTHY.node("m1").kubelet.config
RECORD = f"{CONFIG.content}maxPods: 123\n"
ALLOWED = frozenset({"config.recreate"})
UNIT, DROP_IN = "/lib/systemd/system/kubelet.service", "/lib/systemd/system/kubelet.service.d/10-kubeadm.conf"


def everywhere(cluster, layer, **facts):
    for node in cluster.nodes:
        cluster = changed(cluster, node.name, layer, **facts)
    return cluster


def with_needs(cluster, **needs):
    return everywhere(cluster, "kubelet", needs=replace(cluster.node("m1").kubelet.needs, **needs))


def with_record(cluster, text, is_from_api=False):
    history = History(stored=mirror_pods.Stored({}, text, is_from_api))
    return replace(cluster, nodes=tuple(replace(node, history=history) for node in cluster.nodes))


def without_config(record):
    """Nothing runs, and etcd's files have this text."""
    lost = {"config": FileFact(CONFIG.path, "missing"), "config_kind_ok": False, "running": False, "healthz": ""}
    cluster = everywhere(HEALTHY, "kubelet", **lost)
    return with_record(changed(cluster, "m1", "apiserver", listening=False, readyz=0, started=0), record)


def steps(cluster, kind):
    return {step.host: step for step in diagnosed(replace(cluster, allow=ALLOWED)).steps if step.kind == kind}


def refusals(cluster, kind):
    return {refusal.host: refusal for refusal in diagnosed(cluster).refusals if refusal.kind == kind}


def assert_asks(cluster, kind, hosts=("m1", "w1")):
    assert [step for step in diagnosed(cluster).steps if step.kind == kind] == []
    assert {host: no.consent for host, no in refusals(cluster, kind).items()} == dict.fromkeys(hosts, "config.recreate")


def test_the_configuration_comes_from_its_config_map_with_consent():
    cluster = without_config(RECORD)
    assert_asks(cluster, "kubelet_config")
    assert "+ maxPods: 123" in refusals(cluster, "kubelet_config")["w1"].diff
    planned = steps(cluster, "kubelet_config")
    assert [yaml.safe_load(planned[host].args["content"])["maxPods"] for host in ("m1", "w1")] == [123, 123]


@pytest.mark.parametrize(("path", "is_blamed"), [(CONFIG.path, False), ("/var/lib/kubelet/confg.yaml", True)])
def test_the_line_that_names_the_file_is_only_blamed_for_an_unusual_path(path, is_blamed):
    said = f'"command failed" err="failed to load kubelet config file: open {path}: no such file or directory"'
    unit = ConfigFile(DROP_IN, "unit", text=f"[Service]\nExecStart=/usr/bin/kubelet --config={path}\n")
    ending = Ending((Run((said,), 99, 100, 1),), {"/usr/bin/kubelet": PathState(1, "-rwxr-xr-x")})
    cluster = changed(without_config(RECORD), "w1", "kubelet", active="activating", ending=ending)
    node = replace(cluster.node("w1"), history=History({"kubelet": (unit,)}))
    failure = failure_of(replace(cluster, nodes=(cluster.node("m1"), node)), node, "kubelet")
    assert failure.rule.name == "file_missing"
    assert bool(failure.places) == is_blamed


def test_without_a_record_only_the_control_plane_gets_defaults_and_both_nodes_a_second_turn():
    cluster = without_config("")
    assert_asks(cluster, "kubelet_config")
    (step,) = steps(cluster, "kubelet_config").values()
    settings, real = yaml.safe_load(step.args["content"]), yaml.safe_load(CONFIG.content)
    assert step.host == "m1"
    for name in ("clusterDNS", "clusterDomain", "staticPodPath"):
        assert settings[name] == real[name]
    assert put_off.put_off_hosts(diagnosed(replace(cluster, allow=ALLOWED))) == {"m1", "w1"}


def test_provisional_defaults_keep_the_cgroups_of_the_running_pods():
    cluster = everywhere(without_config(""), "kubelet", has_cgroup_v2=True, cgroup_drivers=("cgroupfs",))
    (step,) = steps(everywhere(cluster, "runtime", config=None), "kubelet_config").values()
    assert yaml.safe_load(step.args["content"])["cgroupDriver"] == "cgroupfs"


def test_provisional_defaults_are_replaced_in_the_same_run_and_never_copied():
    provisional = replace(CONFIG, content=PROVISIONAL + CONFIG.content)
    cluster = changed(HEALTHY, "m1", "kubelet", config=provisional)
    cluster = changed(cluster, "w1", "kubelet", config=FileFact(CONFIG.path, "missing"), config_kind_ok=False)
    attempts = {("kubelet_config", "m1"): "done", ("kubelet_start", "m1"): "done"}
    cluster = replace(with_record(cluster, RECORD, is_from_api=True), allow=ALLOWED, attempts=attempts)
    turn = put_off.second_turn(diagnosed(cluster), cluster, {"m1", "w1"})
    assert [f"{step.kind}@{step.host}" for step in turn] == [
        *("kubelet_config@m1", "kubelet_config@w1"),
        *("kubelet_start@m1", "kubelet_start@w1"),
    ]
    assert [step.args["origin"] for step in turn[:2]] == ["the ConfigMap kubelet-config"] * 2
    assert turn[0].args["rejected"] == f"{CONFIG.size} {CONFIG.mtime}"


def test_the_config_map_is_read_again_when_the_api_server_is_back():
    dead = without_config("")
    back = changed(dead, "m1", "apiserver", listening=True, readyz=200)
    for host in ("m1", "w1"):
        assert not _awaits_config_map(dead, dead.node(host))
        assert _awaits_config_map(back, back.node(host))
        read = with_record(back, RECORD, is_from_api=True)
        assert not _awaits_config_map(read, read.node(host))


def test_the_answer_of_an_api_server_is_known_as_such(shell, tmp_path):
    record = version(200, 123)
    (tmp_path / "answer").write_bytes(record[record.index(b"k8s\0") :].rstrip(b"\0") + b"\n@code=200\n")
    script = f"kr_as() {{ cat {tmp_path}/answer; }}\nkr_stored_in_api ConfigMap configmaps/kubelet-config"
    stored = mirror_pods.parse(probe_section(shell, follow_up_script(tmp_path) + script), "m1")
    assert stored.is_from_api
    assert yaml.safe_load(stored.kubelet_config)["maxPods"] == 123


@pytest.mark.parametrize(
    "record",
    [
        RECORD.replace("mode: Webhook", "mode: AlwaysAllow"),
        RECORD.replace("enabled: false", "enabled: true"),
        RECORD.replace("/etc/kubernetes/manifests", "/var/lib/kubelet/pods/a"),
        f"{RECORD}staticPodURL: http://pods.example/\n",
    ],
    ids=["authorization", "anonymous", "manifests", "url"],
)
def test_bytes_in_the_files_of_etcd_cannot_open_a_kubelet(record):
    assert record != RECORD
    assert [step.args["is_provisional"] for step in steps(without_config(record), "kubelet_config").values()] == [True]


@pytest.mark.parametrize("record", [RECORD, ""], ids=["record", "defaults"])
def test_a_node_that_gave_pods_their_own_cpus_gets_no_other_policy(record):
    state = Checkpoint("/var/lib/kubelet/cpu_manager_state", assigns=True, policy="static")
    cluster = replace(changed(without_config(record), "m1", "kubelet", checkpoints=(state,)), allow=ALLOWED)
    assert "cpuManagerPolicy: static" in refusals(cluster, "kubelet_config")["m1"].reason


def test_the_kubeconfigs_come_from_those_of_the_control_plane():
    own = HEALTHY.node("w1").kubelet
    lost = FileFact(own.kubeconfig.path, "missing")
    planned = steps(everywhere(HEALTHY, "kubelet", kubeconfig=lost, kubeconfig_problem="missing"), "kubelet_kubeconfig")
    assert planned.keys() == {"m1", "w1"}
    assert planned["w1"].args["server"] == own.kubeconfig_server
    assert planned["w1"].args["ca_data"] == own.kubeconfig_authority


@pytest.mark.parametrize(
    ("units", "facts", "path"),
    [
        ({UNIT: "ok"}, {"standalone": "now"}, DROP_IN),
        ({UNIT: "ok"}, {"standalone": "next"}, DROP_IN),
        ({UNIT: "ok", DROP_IN: "empty"}, {}, DROP_IN),
        ({UNIT: "nul", DROP_IN: "ok"}, {}, UNIT),
        ({DROP_IN: "ok"}, {"load": "not-found", "running": False, "version": "v1.36.3"}, UNIT),
    ],
)
def test_the_unit_of_the_kubelet_gets_a_default(units, facts, path):
    files = tuple(FileFact(name, state) for name, state in units.items())
    cluster = everywhere(with_needs(HEALTHY, unit_files=files, lines={}), "kubelet", **facts)
    assert_asks(cluster, "unit_restore")
    texts = steps(cluster, "unit_restore")["w1"].args["texts"]
    assert list(texts) == [path]
    assert "\nExecStart=/usr/bin/kubelet" in texts[path]


def test_no_default_takes_a_kubelet_away_from_the_directory_of_its_volumes():
    moved = everywhere(HEALTHY, "kubelet", root="/data/kubelet")
    without_drop_in = everywhere(with_needs(moved, unit_files=(FileFact(UNIT, "ok"),)), "kubelet", standalone="next")
    assert steps(without_drop_in, "unit_restore") == {}
    lost = FileFact("/var/lib/kubelet/kubeadm-flags.env", "missing")
    facts = {"flags_env": lost, "running": False, "version": "v1.26.3", "addresses": (("eth0", "10.0.0.5"),)}
    assert steps(everywhere(moved, "kubelet", **facts), "kubelet_flags_file") == {}


def test_a_drop_in_that_is_only_overridden_is_not_written():
    files = (FileFact(UNIT, "ok"), FileFact(DROP_IN, "ok"))
    assert steps(everywhere(with_needs(HEALTHY, unit_files=files), "kubelet", standalone="now"), "unit_restore") == {}


@pytest.mark.parametrize(("addresses", "is_known"), [(["10.0.0.5"], True), (["10.0.0.5", "192.168.0.5"], False)])
def test_lost_flags_name_the_runtime_but_guess_no_address(addresses, is_known):
    lost = FileFact("/var/lib/kubelet/kubeadm-flags.env", "missing")
    own = tuple((f"eth{number}", address) for number, address in enumerate(addresses))
    cluster = everywhere(HEALTHY, "kubelet", flags_env=lost, running=False, version="v1.26.3", addresses=own)
    planned = steps(cluster, "kubelet_flags_file")
    assert ("w1" in planned) == is_known
    if is_known:
        assert_asks(cluster, "kubelet_flags_file")
        socket = HEALTHY.node("w1").runtime.socket
        assert planned["w1"].args["content"] == f'KUBELET_KUBEADM_ARGS="--container-runtime-endpoint=unix://{socket}"\n'


@pytest.mark.parametrize(("text", "is_remade"), [("\0\0\0", True), ('root = "/data\n[grpc\n', False)])
def test_containerd_gets_defaults_unless_its_file_has_edits(text, is_remade):
    damaged = replace(HEALTHY.node("w1").runtime.config, content=text)
    cluster = everywhere(HEALTHY, "runtime", config=damaged, config_problem="it is no TOML", config_fault="syntax")
    planned = steps(cluster, "runtime_config")
    assert bool(planned) == is_remade
    if is_remade:
        assert_asks(cluster, "runtime_config")
        is_systemd = yaml.safe_load(CONFIG.content)["cgroupDriver"] == "systemd"
        assert f"SystemdCgroup = {str(is_systemd).lower()}" in planned["w1"].args["content"]


@pytest.mark.parametrize(("program", "repair"), [("calico", "network_pod"), ("bridge", "network_config")])
def test_a_network_plugin_writes_its_configuration_again(program, repair):
    lost = {"network": "", "network_config": "", "network_state": "missing", "plugins": (), "network_lost_for": 900}
    cluster = with_needs(HEALTHY, **lost, programs=(("/opt/cni/bin", (program,)),))
    message = "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady"
    nodes = tuple(replace(node, ready="False", message=message) for node in cluster.node("m1").controllers.nodes)
    findings = diagnosed(changed(cluster, "m1", "controllers", nodes=nodes)).findings
    assert {finding.repair for finding in findings if finding.code == "kubelet.network_config_missing"} == {repair}


def version(revision, pods, name=b"kubelet-config"):
    """The ConfigMap as etcd's database has it. Without a number of pods, it is encrypted."""
    text = f"kind: KubeletConfiguration\nmaxPods: {pods}\n".encode()
    config_map = coded(1, coded(1, name)) + coded(2, coded(1, b"kubelet") + coded(2, text))
    value = b"k8s\0" + coded(1, coded(1, b"v1") + coded(2, b"ConfigMap")) + coded(2, config_map)
    if not pods:
        value = b"k8s:enc:aescbc:v1:a:" + b"\x99" * 900
    key = coded(1, b"/registry/configmaps/kube-system/" + name)
    return key + coded(2, 200) + coded(3, revision) + coded(4, 1) + coded(5, value) + bytes(100)


@pytest.mark.parametrize(
    ("versions", "pods"),
    [
        ([version(200, 110), version(70000, 123), *(version(300 + n, 120) for n in range(5))], 123),
        ([version(900, 123, b"kubelet-config-1.20"), version(200, 110, b"kubelet-config-1.19")], 123),
        ([version(200, 110), version(900, 123, b"kubelet-config-mine")], 110),
        ([version(900, 123)[:90] + bytes(900), version(900, 123), version(200, 110)], 123),
        ([version(200, 110), version(900, None)], None),
    ],
    ids=["old revisions", "old names", "another name", "a torn copy", "encrypted since"],
)
def test_the_newest_revision_counts_and_no_secret_leaves_the_node(shell, tmp_path, versions, pods):
    (tmp_path / "data/member/snap").mkdir(parents=True)
    secret = b"/registry/secrets/shop/database k8s\0 hunter2"
    (tmp_path / "data/member/snap/db").write_bytes(b"".join([*versions, secret]))
    script = follow_up_script(tmp_path).replace("/var/lib/etcd", f"{tmp_path}/none")
    section = probe_section(shell, f"{script}KR_SET_NODE=m1 ETCD_TEXT=--data-dir={tmp_path}/data\nkr_stored_in_etcd")
    stored = mirror_pods.parse(section, "m1")
    assert (yaml.safe_load(stored.kubelet_config) or {}).get("maxPods") == pods
    assert not stored.is_from_api
    assert "hunter2" not in repr(section.bodies)


def test_the_mark_of_provisional_defaults_passes_the_redactor(shell, tmp_path):
    (tmp_path / "config.yaml").write_text(f"{PROVISIONAL}kind: KubeletConfiguration\n")
    section = probe_section(shell, f"kr_guarded {tmp_path}/config.yaml config")
    assert section.file(f"{tmp_path}/config.yaml").content.startswith(PROVISIONAL)
