"""Settings at which an error points: which get the value that the node shows, and which are left alone."""

from __future__ import annotations

import hashlib
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.pods import with_pods, without_sandbox

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.settings import changed_files, right_values
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.settings.errors import Error
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.settings.wrong_settings import corrections
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import (
    Available,
    ConfigFile,
    History,
    Peer,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan

NOW = 1_800_000_000
KUBELET, FLAGS, TOML = "/var/lib/kubelet/config.yaml", "/etc/default/kubelet", "/etc/containerd/config.toml"
UNIT, HOSTS_TOML = "/etc/systemd/system/kubelet.service", "/etc/containerd/certs.d/registry.k8s.io/hosts.toml"
FORMS = {KUBELET: "yaml", FLAGS: "env", TOML: "toml", UNIT: "unit", HOSTS_TOML: "toml"}
CONFIG, V2 = "kind: KubeletConfiguration\n", 'version = 2\n[plugins."io.containerd.grpc.v1.cri"]\n'
CNI = 'version = 2\n[plugins."io.containerd.grpc.v1.cri".cni]\n'
REAL = "/run/systemd/resolve/resolv.conf"
LOOP = Error('plugin/loop: Loop (127.0.0.1:5 -> :53) detected for zone "."', (), "kube-system/coredns", "w1")
NO_PAUSE = 'failed to get sandbox image "k8s.example/pause:3.6": failed to pull image "k8s.example/pause:3.6"'
NO_SOCKET = "dial unix /var/run/containerd/containerd.sock: connect: no such file or directory"
NO_PLUGIN = 'failed to find plugin "bridge" in path [/usr/lib/cni]'
PAUSES = Available(pause_images=("r.example/pause:3.9", "r.example/pause:3.10"))
SOCKET = Available(sockets=("/run/containerd/containerd.sock",))
ENDPOINT = "KUBELET_EXTRA_ARGS=--container-runtime-endpoint=unix://{}/containerd/containerd.sock\n"


def file(path, text, changed=1):
    return ConfigFile(path, FORMS.get(path, "other"), "ok", hashlib.sha256(text.encode()).hexdigest(), changed, text)


def with_history(cluster, texts, **more):
    files = {"kubelet": [], "runtime": []}
    for path, text in texts.items():
        files["runtime" if path == TOML else "kubelet"].append(file(path, text))
    history = History({name: tuple(own) for name, own in files.items()}, now=NOW, **more)
    return replace(cluster, nodes=tuple(replace(n, history=history) if n.name == "w1" else n for n in cluster.nodes))


@pytest.fixture
def corrected(monkeypatch):
    """Return the new texts by path that w1 gets for this error."""

    def texts_for(error, texts, available=None, needs=None, runtime=None, **history):
        errors = (Error(error, ()) if isinstance(error, str) else error,)
        for module in (right_values, changed_files):
            monkeypatch.setattr(module, "errors_on", lambda cluster, host: errors)
        cluster = captured("current", "healthy")
        needs = {"resolver": "/etc/resolv.conf", **(needs or {})}
        cluster = changed(cluster, "w1", "kubelet", needs=replace(cluster.node("w1").kubelet.needs, **needs))
        cluster = changed(cluster, "w1", "runtime", **runtime or {})
        cluster = with_history(cluster, texts, available=available or Available(), **history)
        return {file.path: text for found in corrections(cluster, "w1") for file, text in found.texts.items()}

    return texts_for


@pytest.mark.parametrize("servers", [("127.0.0.53",), ("::1",), ("192.0.2.1", "127.0.0.1")])
def test_coredns_gets_the_resolver_file_without_a_stub(corrected, servers):
    available = Available(resolvers={"/etc/resolv.conf": servers, REAL: ("192.0.2.1",)})
    assert corrected(LOOP, {KUBELET: CONFIG}, available) == {KUBELET: f"{CONFIG}resolvConf: {REAL}\n"}


def test_a_flag_is_corrected_along_with_the_setting_that_it_overrides(corrected):
    available = Available(resolvers={"/etc/resolv.conf": ("127.0.0.53",), REAL: ("192.0.2.1",)})
    texts = {KUBELET: f'{CONFIG}resolvConf: "/etc/resolv.conf"\n', FLAGS: 'A="--resolv-conf /etc/resolv.conf --v=2"\n'}
    assert corrected(LOOP, texts, available) == {
        path: text.replace("/etc/resolv.conf", REAL) for path, text in texts.items()
    }


@pytest.mark.parametrize(
    "resolvers",
    [
        {"/etc/resolv.conf": ("192.0.2.1",), REAL: ("192.0.2.2",)},
        {"/etc/resolv.conf": ("127.0.0.53",), REAL: ("127.0.0.1",)},
        {"/etc/resolv.conf": ("127.0.0.53",), REAL: ()},
    ],
    ids=["the loop is elsewhere", "another stub", "no server"],
)
def test_no_resolver_file_is_guessed(corrected, resolvers):
    assert corrected(LOOP, {KUBELET: CONFIG}, Available(resolvers=resolvers)) == {}


def test_a_stub_is_not_blamed_for_a_loop_on_a_node_without_one(corrected):
    available = Available(resolvers={"/etc/resolv.conf": ("127.0.0.53",), REAL: ("192.0.2.1",)})
    assert corrected(replace(LOOP, addon_host="m1"), {KUBELET: CONFIG}, available) == {}


def test_a_missing_resolver_file_in_a_flag_is_replaced(corrected):
    error, needs = f"open {REAL}: no such file or directory", {"resolver": REAL, "resolver_state": "missing"}
    available = Available(resolvers={"/etc/resolv.conf": ("192.0.2.1",)})
    texts = corrected(error, {FLAGS: f"A=--resolv-conf={REAL}\n"}, available, needs)
    assert texts == {FLAGS: "A=--resolv-conf=/etc/resolv.conf\n"}


def test_the_kubelet_gets_the_socket_of_the_runtime_that_has_its_pods(corrected):
    texts = corrected(NO_SOCKET, {FLAGS: ENDPOINT.format("/var/run")}, SOCKET, runtime={"socket_there": False})
    assert texts == {FLAGS: ENDPOINT.format("/run")}


@pytest.mark.parametrize("kind", ["crio", "docker"])
def test_a_runtime_that_is_down_is_not_replaced_by_one_with_old_pods(corrected, kind):
    runtime = {"socket_there": False, "kind": kind}
    assert corrected(NO_SOCKET, {FLAGS: ENDPOINT.format("/var/run")}, SOCKET, runtime=runtime) == {}


@pytest.mark.parametrize(
    ("programs", "right"),
    [
        (("/usr/bin/kubelet", "/usr/bin/runc"), "/usr/bin/kubelet"),
        (("/usr/bin/kubelet", "/opt/bin/kubelet"), ""),
        (("/usr/local/bin/kubelet", "/usr/bin/kubelet"), ""),
    ],
)
def test_a_unit_gets_the_one_program_of_that_name(corrected, programs, right):
    error = "Failed at step EXEC spawning /usr/local/bin/kubelet: No such file or directory"
    unit = "[Service]\nExecStart={} $ARGS\n"
    texts = corrected(error, {UNIT: unit.format("/usr/local/bin/kubelet")}, Available(programs=programs))
    assert texts == ({UNIT: unit.format(right)} if right else {})


def test_containerd_gets_the_path_of_runc(corrected):
    error = "fork/exec /usr/local/bin/runc: no such file or directory"
    texts = corrected(
        error, {TOML: f'{V2}BinaryName = "/usr/local/bin/runc"\n'}, Available(programs=("/usr/bin/runc",))
    )
    assert texts == {TOML: f'{V2}BinaryName = "/usr/bin/runc"\n'}


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (f"{V2}  sandbox_image = 'k8s.example/pause:3.6'\n", f"{V2}  sandbox_image = 'r.example/pause:3.10'\n"),
        (V2, f'{V2}  sandbox_image = "r.example/pause:3.10"\n'),
        (
            "version = 3\n",
            'version = 3\n\n[plugins."io.containerd.cri.v1.images".pinned_images]\n'
            '  sandbox = "r.example/pause:3.10"\n',
        ),
        (f'{V2}  sandbox_image = "r.example/pause:3.9"\n', ""),
        ('disabled_plugins = ["x"]\n', ""),
    ],
    ids=["replaced", "added", "added with its table", "the error is outdated", "the format is unknown"],
)
def test_containerd_gets_the_newest_pause_image_of_the_node(corrected, before, after):
    assert corrected(NO_PAUSE, {TOML: before}, PAUSES) == ({TOML: after} if after else {})


def test_a_pause_image_that_a_peer_works_with_is_left_to_the_copy(corrected):
    config = captured("current", "healthy").node("m1").runtime.config.content
    (image,) = (word.strip("'\"") for word in config.split() if "/pause:" in word)
    error = NO_PAUSE.replace("k8s.example/pause:3.6", image)
    assert corrected(error, {TOML: config}, PAUSES) == {}


@pytest.mark.parametrize(("there", "is_set"), [(("bridge", "host-local"), True), (("bridge",), False)])
def test_containerd_looks_where_all_plugins_are(corrected, there, is_set):
    needs = {"plugins": ("bridge", "host-local"), "programs": (("/opt/cni/bin", there),)}
    texts = corrected(NO_PLUGIN, {TOML: f'{CNI}bin_dir = "/usr/lib/cni/"\n'}, needs=needs)
    assert texts == ({TOML: f'{CNI}bin_dir = "/opt/cni/bin"\n'} if is_set else {})


@pytest.mark.parametrize(
    ("configured", "is_set"), [("/var/lib/cni/conf", True), ("/etc/cni/multus/net.d", False), ("/opt/net.d", False)]
)
def test_containerd_reads_the_directory_that_has_a_network(corrected, configured, is_set):
    available = Available(cni_directories=("/etc/cni/net.d", "/opt/net.d"))
    texts = corrected("cni plugin not initialized", {TOML: f'{CNI}conf_dir = "{configured}"\n'}, available)
    assert texts == ({TOML: f'{CNI}conf_dir = "/etc/cni/net.d"\n'} if is_set else {})


@pytest.mark.parametrize("first", ["87-podman-bridge.conflist", "10-containerd-net.conflist", "99-loopback.conf"])
def test_containerd_is_not_pointed_at_a_network_of_one_machine(corrected, first):
    available, needs = Available(cni_directories=("/etc/cni/net.d",)), {"network_config": f"/etc/cni/net.d/{first}"}
    assert corrected("cni plugin not initialized", {TOML: f'{CNI}conf_dir = "/opt/net.d"\n'}, available, needs) == {}


@pytest.mark.parametrize("used", [("overlayfs",), ()])
def test_only_the_snapshotter_with_the_images_replaces_one_that_fails(corrected, used):
    texts = corrected(
        'failed to find snapshotter "zfs"', {TOML: f'{V2}snapshotter = "zfs"\n'}, Available(snapshotters=used)
    )
    assert texts == ({TOML: f'{V2}snapshotter = "overlayfs"\n'} if used else {})


@pytest.mark.parametrize(
    ("error", "now", "right"),
    [
        (
            "dial tcp 192.0.2.9:443: no route",
            "192.0.2.9 registry\n192.0.2.7 new\n",
            "192.0.2.1 registry\n192.0.2.7 new\n",
        ),
        ("lookup registry: no such host", "192.0.2.7 new\n", "192.0.2.7 new\n192.0.2.1 registry\n"),
        ("dial tcp 192.0.2.1:443: refused", "192.0.2.1 registry\n192.0.2.7 new\n", ""),
        ("read tcp 192.0.2.7:5->192.0.2.1:443: reset", "192.0.2.1 registry\n192.0.2.7 new\n", ""),
    ],
    ids=["another address", "a lost line", "the server is down", "only the client is new"],
)
def test_only_the_lines_of_hosts_that_the_error_names_are_taken_back(corrected, error, now, right):
    copies = {"/etc/hosts": (file("/etc/hosts.bak", "192.0.2.1 registry\n192.0.2.5 old\n"),)}
    texts = corrected(error, {}, host_files=(file("/etc/hosts", now, NOW - 60),), copies=copies)
    assert texts == ({"/etc/hosts": right} if right else {})


@pytest.mark.parametrize(
    ("error", "now", "right"),
    [
        ("lookup registry: no such host", "192.0.2.2 api\n", "192.0.2.2 api\n192.0.2.1 registry\n"),
        (
            "dial tcp 192.0.2.9:443: refused",
            "192.0.2.9 registry\n192.0.2.2 api\n",
            "192.0.2.1 registry\n192.0.2.2 api\n",
        ),
    ],
)
def test_a_name_that_has_moved_does_not_get_its_old_address_with_another_name(corrected, error, now, right):
    copies = {"/etc/hosts": (file("/etc/hosts.bak", "192.0.2.1 api registry\n"),)}
    texts = corrected(error, {}, host_files=(file("/etc/hosts", now, NOW - 60),), copies=copies)
    assert texts == {"/etc/hosts": right}


@pytest.mark.parametrize(("age", "is_taken_back"), [(60, True), (40 * 86400, False)])
def test_a_new_name_server_gives_way_to_that_of_a_peer(corrected, age, is_taken_back):
    own = file("/etc/resolv.conf", "search a.example\nnameserver 192.0.2.9\n", NOW - age)
    peer = Peer("m1", (file("/etc/resolv.conf", "search b.example\nnameserver 192.0.2.1\n"),))
    texts = corrected("lookup registry.k8s.io on 192.0.2.9:53: i/o timeout", {}, host_files=(own,), host_peer=peer)
    assert texts == ({own.path: "search a.example\nnameserver 192.0.2.1\n"} if is_taken_back else {})


def test_a_new_mirror_is_only_removed_if_a_peer_works_without_it(corrected):
    own = file(HOSTS_TOML, 'server = "https://mirror.example"\n', NOW - 60)
    error = 'Head "https://mirror.example/v2/pause/manifests/3.9": EOF'
    assert corrected(error, {}, host_files=(own,), host_peer=Peer("m1", ())) == {HOSTS_TOML: None}
    assert corrected(error, {}, host_files=(own,)) == {}


def test_what_a_repair_has_replaced_is_no_earlier_version(corrected):
    copies = {"/etc/hosts": (file("/var/lib/kuberevive/run1/files/etc/hosts", "192.0.2.1 registry\n"),)}
    own = file("/etc/hosts", "192.0.2.9 registry\n", NOW - 60)
    assert corrected("dial tcp 192.0.2.9:443: refused", {}, host_files=(own,), copies=copies) == {}


def test_the_setting_explains_the_stuck_pods_and_its_repair_needs_consent():
    texts = {TOML: f'{V2}  sandbox_image = "k8s.example/pause:3.6"\n'}
    cluster = with_history(with_pods(without_sandbox(NO_PAUSE)), texts, available=PAUSES)
    findings, __ = diagnose(cluster)
    causes = {finding.code: finding.cause for finding in findings if finding.host == "w1"}
    assert causes["host.setting_wrong"] == ""
    assert causes["runtime.image_missing"] == "host.setting_wrong@w1"
    (refusal,) = (no for no in plan(cluster, findings)[1] if no.kind == "config_correct")
    assert refusal.consent == "config.correct"
    assert refusal.diff[-1] == '+   sandbox_image = "r.example/pause:3.10"'
    steps, __ = plan(replace(cluster, allow=frozenset(["config.correct"])), findings)
    assert steps[0].kind == "config_correct"
