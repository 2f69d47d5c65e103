"""A changed setting that nothing has evaluated gives "could not tell", and keeps a kubelet from being stopped."""

from __future__ import annotations

import re

import pytest
from builders.boot_probe import probed
from builders.next_boot import answer, changes, lab, with_boot, with_text

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.boot.next_kubelet import kubelet_doubts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact

CONFIG, TOML = "/var/lib/kubelet/config.yaml", "/etc/containerd/config.toml"
CRI = '[plugins."io.containerd.grpc.v1.cri"'
WORKER = lab().node("w1").boot
NOW = int(lab().now.timestamp())


def unknown(cluster):
    """The reasons for "could not tell". Nothing may be critical, and no edit may be guessed."""
    lines = answer(cluster)
    assert not any(line.startswith("critical") for line in lines), lines
    assert changes(cluster) == ""
    return "\n".join(line for line in lines if line.startswith("unknown"))


def doubts(cluster):
    return "\n".join(kubelet_doubts(cluster.node("w1"), cluster, cluster.node("w1").boot))


def with_flags(unit, *, added=(), removed=()):
    usual = WORKER.all(f"next.{unit}")
    lists = {f"now.{unit}": (*usual, *removed), f"next.{unit}": (*usual, *added), "same_flags": ()}
    return with_boot(lab(), lists=lists)


@pytest.mark.parametrize(
    ("lines", "named"),
    [
        ("memoryManagerPolicy: Static", "memoryManagerPolicy"),
        ('reservedSystemCPUs: "0-63"', "reservedSystemCPUs"),
        ("allowedUnsafeSysctls: [vm.max_map_count]", "allowedUnsafeSysctls"),
        ("kubeReserved:\n  cpu: '64'", "kubeReserved.cpu"),
        ("kubeReserved:\n  memory: 60%", "kubeReserved.memory"),
        ("kubeReserved:\n  ephemeral-storage: 9Ti", "kubeReserved.ephemeral-storage"),
        ("reservedMemory:\n- numaNode: 7\n  limits: {memory: 1Gi}", "reservedMemory"),
        ("cgroupRoot: /nowhere", "cgroupRoot"),
        ("topologyManagerScope: node", "topologyManagerScope"),
        ("nodeLeaseDurationSeconds: -1", "nodeLeaseDurationSeconds"),
        ("tlsCipherSuites: [TLS_AES_512_GCM_SHA256]", "tlsCipherSuites"),
        ("featureGates:\n  NodeSwap: true", "featureGates.NodeSwap"),  # the kubelet was not asked
        ("settingOfANewerKubelet: 1", "settingOfANewerKubelet"),
    ],
)
def test_a_setting_of_the_kubelet_is_named_with_its_line(lines, named):
    cluster = with_text(lab(), CONFIG, "", lines)
    place = rf"{named} (of the kubelet )?\({CONFIG}:\d+\)"
    assert re.search(place, "\n".join(answer(cluster)))
    assert re.search(place, doubts(cluster))


def test_such_a_setting_is_no_failure_and_is_not_taken_back():
    assert "only a start can test memoryManagerPolicy" in unknown(
        with_text(lab(), CONFIG, "", "memoryManagerPolicy: Static")
    )


@pytest.mark.parametrize("seconds_after_start", [-100, 0, 1])
def test_a_setting_with_which_the_kubelet_has_started_passes(seconds_after_start):
    cluster = with_text(lab(), CONFIG, "", "memoryManagerPolicy: Static")
    cluster = with_boot(cluster, stamps={CONFIG: (WORKER.processes["kubelet"].started + seconds_after_start, 999)})
    assert answer(cluster) == []
    assert doubts(cluster) == ""


def test_a_file_that_kubeadm_has_written_again_passes():
    cluster = with_text(lab(), CONFIG, "", "crashLoopBackOff: {}")
    assert answer(cluster) == []
    assert doubts(cluster) == ""


@pytest.mark.parametrize(
    ("old", "new", "named"),
    [
        ("", "maxPods: many", "maxPods"),
        ("", "maxPods: '200'", "maxPods"),
        ("", "maxPods: 2", "maxPods"),
        ("", "maxPods: {}", "maxPods"),
        ("", "failSwapOn: 'false'", "failSwapOn"),
        ("", "podPidsLimit: 2", "podPidsLimit"),
        ("", "containerLogMaxFiles: 1", "containerLogMaxFiles"),
        ("", "tlsCipherSuites: [ECDHE-RSA-AES256-GCM-SHA384]", "tlsCipherSuites"),
        ("", "enforceNodeAllocatable: [pods, system-reserved]", "enforceNodeAllocatable"),
        ("", "enforceNodeAllocatable: pods", "enforceNodeAllocatable"),
        ("", "cgroupsPerQOS: false", "cgroupsPerQOS"),
        ("", "serializeImagePulls: true\nmaxParallelImagePulls: 5", "maxParallelImagePulls"),
        ("CriticalPods: 0s", "CriticalPods: 1m", "shutdownGracePeriodCriticalPods"),
        ("", "imageGCHighThresholdPercent: 70", "imageGCHighThresholdPercent"),
        ("", "imageGCLowThresholdPercent: 85", "imageGCLowThresholdPercent"),
        ("", "kubeReserved:\n  disk: 1Gi", "kubeReserved.disk"),
        ("", "kubeReserved:\n  pid: 100", "kubeReserved.pid"),
        ("", "kubeReserved:\n  memory: 1%", "kubeReserved.memory"),
        ("", "kubeReserved:\n  memory: 100K", "kubeReserved.memory"),
        ("", "evictionHard:\n  memory.available: 50MB", "evictionHard.memory.available"),
        ("", "evictionHard:\n  memory.free: 50Mi", "evictionHard.memory.free"),
        ("", "evictionSoft:\n  memory.available: 50Mi", "evictionSoft.memory.available"),
        ("syncFrequency: 0s", "syncFrequency: 10", "syncFrequency"),
        ("Driver: systemd", "Driver: system", "cgroupDriver"),
        ("v1beta1", "v2", "apiVersion"),
        ("apiVersion: kubelet.config.k8s.io/v1beta1", "# none", "apiVersion"),
    ],
)
def test_what_the_kubelet_would_reject_is_never_passed_and_keeps_it_from_being_stopped(old, new, named):
    cluster = with_text(lab(), CONFIG, old, new)
    assert named in unknown(cluster)
    assert named in doubts(cluster)


@pytest.mark.parametrize(
    ("text", "named"),
    [
        ("apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\ncgroupRoot: /a\n", "test cgroupRoot"),
        ("maxPods: 200\n", "test /etc/kubelet.d/9.conf"),
    ],
)
def test_a_drop_in_counts_like_the_file(text, named):
    path = "/etc/kubelet.d/9.conf"
    files, stamps = {path: FileFact(path, "ok", content=text)}, {path: (NOW, len(text))}
    assert named in unknown(with_boot(lab(), lists={"kubelet_config": (CONFIG, path)}, files=files, stamps=stamps))


@pytest.mark.parametrize(
    ("unit", "change"),
    [
        ("kubelet", {"added": ["--reserved-cpus=0-63"]}),
        ("kubelet", {"added": ["--memory-manager-policy=Static"]}),
        ("kubelet", {"added": ["--max-pods=-1"]}),
        ("kubelet", {"added": ["--node-labels=rack=a:b"]}),
        ("kubelet", {"added": ["--exit-on-lock-contention"]}),
        ("kubelet", {"removed": ["--kube-reserved=cpu=1"]}),
        ("containerd", {"added": ["--state=/mnt/state"]}),
    ],
)
def test_a_flag_that_was_only_parsed_is_named(unit, change):
    ((flag,),) = change.values()
    assert f"only a start can test {flag.partition('=')[0]}" in unknown(with_flags(unit, **change))


@pytest.mark.parametrize(
    ("unit", "change"),
    [
        ("kubelet", {"added": ["--max-pods=200"]}),
        ("kubelet", {"removed": ["--v=4", "--max-pods=200"]}),
        ("containerd", {"added": ["--log-level=debug"]}),
    ],
)
def test_an_evaluated_flag_passes(unit, change):
    assert answer(with_flags(unit, **change)) == []


@pytest.mark.parametrize(
    ("lines", "named"),
    [
        (f'{CRI}.registry.configs."a".tls]\nca_file = "/gone"', "ca_file"),
        ('[metrics]\naddress = "192.0.2.1:1338"', "address"),
        ("NoPivotRoot = true", "nopivotroot"),
        ("[grpc]\n  uid = [\n 1,\n ]", "uid"),
    ],
)
def test_a_setting_of_containerd_is_named_with_its_line(lines, named):
    assert f"only a start can test {named} ({TOML}:" in unknown(with_text(lab(), TOML, "", lines))


def test_the_limit_on_oom_scores_passes():
    lines = '[plugins."io.containerd.grpc.v1.cri"]\n  restrict_oom_score_adj = true\n'
    assert answer(with_text(lab(), TOML, "", lines)) == []


def test_the_defaults_of_containerd_pass():
    defaults = "[grpc]\n  max_recv_message_size = 16777216\n  tcp_address = ''\n"
    cluster = with_text(lab(), TOML, "", defaults.replace("'", '"'))
    assert "max_recv_message_size" in unknown(cluster)
    assert answer(with_boot(cluster, runtime_defaults=defaults)) == []


def test_the_files_that_containerd_imports_are_read(tmp_path):
    (tmp_path / "extra").mkdir()
    (tmp_path / "extra" / "gpu.toml").write_text("oom_score = 1\n")
    (tmp_path / "config.toml").write_text('version = 2\nimports = [\n  "extra/*.toml", # ours\n]\nroot = "/data"\n')
    calls = f'for path in $(kr_boot_imports {tmp_path}/config.toml); do kr_val imported "$path"; done'
    assert probed(tmp_path, calls).node("w1").boot.all("imported") == (f"{tmp_path}/extra/gpu.toml",)


@pytest.mark.parametrize(("age", "is_named"), [(3600, True), (-3600, False)])
def test_a_file_that_a_component_only_reads_at_its_start_is_named(tmp_path, age, is_named):
    policy, log, authority = (tmp_path / name for name in ("audit.yaml", "audit.log", "ca.crt"))
    for file in (policy, log, authority):
        file.write_text("text\n")
    flags = f"--audit-policy-file={policy}\n--audit-log-path={log}\n--client-ca-file={authority}"
    calls = f"kr_since() {{ KR_SINCE={NOW - age}; }}; kr_boot_component kube-apiserver '{flags}' ''"
    expected = "unknown: kube-apiserver has not started since the change of its configuration, "
    expected += f"and only a start can test {policy}"
    assert unknown(probed(tmp_path, calls)) == (expected if is_named else "")


@pytest.mark.parametrize(("age", "is_named"), [(5, True), (600, False)])
def test_a_manifest_is_evaluated_once_the_kubelet_has_had_time_for_it(age, is_named):
    path = "/etc/kubernetes/manifests/etcd.yaml"
    facts = {"lists": {"manifest": (f"etcd {NOW - 9000} {path}",)}, "stamps": {path: (NOW - age, 9)}, "read_at": NOW}
    assert ("may not have applied it" in unknown(with_boot(lab(), "m1", **facts))) == is_named


USUAL_OF_KUBESPRAY = """podPidsLimit: -1
kubeletCgroups: /system.slice/kubelet.service
eventRecordQPS: 50
maxParallelImagePulls: 1
kubeReserved:
  cpu: "100m"
  ephemeral-storage: "500Mi"
  pid: "1000"
systemReserved:
  cpu: "500m"
  ephemeral-storage: "500Mi"
"""


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("", USUAL_OF_KUBESPRAY),
        ("", "imageGCHighThresholdPercent: 70\nimageGCLowThresholdPercent: 60"),
        ("shutdownGracePeriod: 0s", "shutdownGracePeriod: 1m"),
        ("nodeStatusUpdateFrequency: 0s", 'nodeStatusUpdateFrequency: "10s"'),
        ("streamingConnectionIdleTimeout: 0s", "streamingConnectionIdleTimeout: 5m"),
        ("", "serverTLSBootstrap: false\nmakeIPTablesUtilChains: true\npodPidsLimit: 4096"),
    ],
)
def test_the_usual_settings_of_installers_pass(old, new):
    cluster = with_text(lab(), CONFIG, old, new)
    assert answer(cluster) == []
    assert doubts(cluster) == ""


def test_ciphers_without_the_one_that_http2_needs_do_not_pass():
    strong = "tlsCipherSuites: [TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"
    assert "tlsCipherSuites" in doubts(with_text(lab(), CONFIG, "", f"{strong}]"))
    assert doubts(with_text(lab(), CONFIG, "", f"{strong}, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]")) == ""


@pytest.mark.parametrize(("is_packaged", "expected"), [("true", False), ("false", True)])
def test_a_file_that_an_update_has_brought_passes(tmp_path, is_packaged, expected):
    (tmp_path / "storage.conf").write_text("[storage]\n")
    calls = f"kr_since() {{ KR_SINCE={NOW - 3600}; }}; kr_boot_is_new() {{ :; }}; "
    calls += f"kr_boot_is_packaged() {{ {is_packaged}; }}; kr_boot_read_once crio {tmp_path}/storage.conf"
    assert ("storage.conf" in unknown(probed(tmp_path, calls))) == expected
