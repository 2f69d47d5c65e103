"""What the components start with after the next boot, and the thirteen faults as the lab's nodes have reported them."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest
from builders.captured import captured, changed
from builders.next_boot import answer, changes, lab, with_boot, with_text
from builders.sh_files import sh_text

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.boot.derivation import after_boot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.boot.runtime import full_name
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common import checklist
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.kubelet import start_needs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect import probe_script
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.boot.boot import Mount, NeededPath
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import Endpoint
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.connections import Unreached
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Output
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

CONFIG, TOML, FLAGS = (
    "/var/lib/kubelet/config.yaml",
    "/etc/containerd/config.toml",
    "/var/lib/kubelet/kubeadm-flags.env",
)
CRI = "plugins.io.containerd.grpc.v1.cri."
PAUSE = "registry.k8s.io/pause:3.10"


def worker():
    return lab().node("w1").boot


def root():
    return next(mount for mount in worker().mounts if mount.point == "/")


def setting(old, new):
    return with_text(lab(), CONFIG, old, new)


def flag(word, said=""):
    cluster = with_text(lab(), FLAGS, '="', f'="{word} ')
    cluster = with_boot(cluster, lists={"next.kubelet": (*worker().all("next.kubelet"), word)})
    return with_boot(cluster, tests={"kubelet": Output(123 * bool(said), said)})


def containerd(line, key, value, **more):
    return with_boot(with_text(lab(), TOML, "", line), runtime_settings={key: value}, **more)


def mounted(*mounts):
    return with_boot(lab(), mounts=(*worker().mounts, *mounts))


def without_image(name, **more):
    return with_boot(lab(), images=tuple(image for image in worker().images if name not in image), **more)


def unresolved():
    return {"unresolved": ("registry.k8s.io",)}


def test_a_healthy_lab_would_come_back():
    assert answer(lab()) == []


def test_thirteen_faults_are_named_and_repaired_without_a_restart():
    kinds = (f"repair.apply={kind}" for kind in ("swap_off", "ip_forward", "bridge_netfilter"))
    cluster = replace(with_boot(lab("thirteen"), paths={"/data": "missing"}), allow=frozenset({"boot.edit", *kinds}))
    diagnosis = diagnosed(after_boot(cluster))
    assert {(finding.host, finding.code) for finding in diagnosis.findings} == {
        *(("m1", code) for code in ("runtime.config_empty", "host.service_disabled", "host.swap_on")),
        *(("m1", code) for code in ("boot.unit_fails", "boot.setting_rejected", "runtime.image_missing")),
        *(("w1", code) for code in ("boot.mount_fails", "boot.firewall_closes", "host.bridge_unfiltered")),
        *(("w1", code) for code in ("host.ip_forward_off", "kubelet.host_name_changed", "runtime.cgroup_driver")),
        *(("w1", code) for code in ("boot.address_lost", "boot.route_lost")),
    }
    assert [refusal.kind for refusal in diagnosis.refusals] == ["runtime_config"]  # it would restart containerd
    by_hand = {("w1", "boot.address_lost"), ("w1", "boot.route_lost"), ("m1", "runtime.config_empty")}
    assert {(step.host, code) for step in diagnosis.steps for code in step.codes} == {
        (finding.host, finding.code) for finding in diagnosis.findings
    } - by_hand
    assert all(step.kind in registry.WITHOUT_RESTART and step.args["keeps_kubelet"] for step in diagnosis.steps)


def test_an_edit_needs_consent():
    diagnosis = diagnosed(after_boot(lab("thirteen")))
    assert {refusal.kind: refusal.consent for refusal in diagnosis.refusals} == {
        "boot_edit": "boot.edit",
        "runtime_config": "",
        **{kind: f"repair.apply={kind}" for kind in ("swap_off", "ip_forward", "bridge_netfilter")},
    }
    assert "boot_edit" not in {step.kind for step in diagnosis.steps}


def of_workload(**more):
    return with_boot(lab(), workload_images=("registry.k8s.io/shop:1",), **more)


def gate(said):
    return with_boot(setting("", "featureGates:\n  Gone: true"), tests={"gates": Output(1, f'err="{said}"')})


HARMLESS = {
    "a gate that the kubelet takes": lambda: gate("failed to load kubelet config file, path: /dev/null/none"),
    "an application's image that a registry has": of_workload,
    "ciphers": lambda: setting("", "tlsCipherSuites: [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, TLS_AES_128_GCM_SHA256]"),
    "reservations": lambda: setting("", "systemReserved: {cpu: 100m, pid: '99'}\nenforceNodeAllocatable: [pods]"),
    "a truth value and a number as Kubernetes spells them": lambda: setting("", "failSwapOn: n\nmaxPods: 1e2"),
    "a comment": lambda: setting("", "# ours"),
    "valid settings": lambda: setting(
        "", "maxPods: 200\nevictionHard:\n  memory.available: 200Mi\n  nodefs.available: 1%"
    ),
    "a known flag": lambda: flag("--v=2"),
    "a label of the site": lambda: flag("--node-labels=rack=a,node.kubernetes.io/disk=ssd"),
    "the node's own name": lambda: flag("--hostname-override=w1"),
    "the native snapshotter": lambda: containerd('snapshotter = "native"', f"{CRI}containerd.snapshotter", "native"),
    "an image that no pod uses": lambda: without_image("kube-scheduler"),
    "a drifting hardware clock": lambda: with_boot(lab(), hardware_skew=90),
    "the kubelet's own bind mount": lambda: mounted(
        Mount("/var/lib/kubelet", root().device, "/var/lib/kubelet", "ext4", "/dev/vda", "rw")
    ),
    "a mount elsewhere": lambda: mounted(Mount("/mnt", "8:1", "/", "ext4", "/dev/sda1", "rw")),
}

HARMFUL = {
    "an application's image, and no registry": (
        lambda: of_workload(lists=unresolved()),
        "critical .*shop:1, which is gone, and no registry answers",
        "^$",
    ),
    "no logs": (
        lambda: setting("", "enableDebuggingHandlers: false"),
        "critical .*enableDebuggingHandlers",
        "- enableDebuggingHandlers",
    ),
    "no YAML": (
        lambda: setting("clusterDomain", "  clusterDomain"),
        "critical kubelet.config_missing",
        "^(?s:(?!.*clusterDomain))",
    ),
    "another DNS server": (
        lambda: setting("10.96.0.10", "10.96.0.9"),
        "critical .*clusterDNS",
        r"\+ clusterDNS: \[10.96.0.10\]",
    ),
    "all memory reserved": (
        lambda: setting("", "kubeReserved:\n  memory: 64Gi"),
        "critical .*leaves pods no memory",
        "- +memory: 64Gi",
    ),
    "the other cgroup driver": (
        lambda: setting("Driver: systemd", "Driver: cgroupfs"),
        "critical .*cgroupDriver",
        r"\+ cgroupDriver: systemd",
    ),
    "the kernel's defaults": (
        lambda: setting("", "protectKernelDefaults: true"),
        "critical host.kernel_value",
        "vm.overcommit_memory",
    ),
    "an unknown gate": (
        lambda: gate("unrecognized feature gate: Gone"),
        "critical .*gate Gone",
        "Gone: true",
    ),
    "a locked gate": (
        lambda: gate("cannot set feature gate Gone to true, feature is locked to false"),
        "critical .*gate Gone, which this kubelet has locked",
        "Gone: true",
    ),
    "an invalid value": (
        lambda: flag("--max-pods=x", 'invalid argument "x" for "--max-pods" flag'),
        "critical .*rejects the value of --max-pods",
        "- --max-pods=x",
    ),
    "another name": (
        lambda: flag("--hostname-override=w9"),
        "critical .*certificate is that of w1",
        "- --hostname-override=w9",
    ),
    "a forbidden label": (
        lambda: flag("--node-labels=node-role.kubernetes.io/a="),
        "critical .*must not give itself",
        "- --node-labels",
    ),
    "another socket": (
        lambda: flag("--container-runtime-endpoint=unix:///run/a.sock"),
        "critical .*where containerd listens",
        "a.sock",
    ),
    "a lost kubelet": (
        lambda: with_boot(lab(), paths={"/usr/bin/kubelet": "missing"}, stamps={"/usr/bin/kubelet": (0, 0)}),
        "critical .*/usr/bin/kubelet",
        "^restore /usr/bin/kubelet from the running process$",
    ),
    "a runc that does not run": (
        lambda: with_boot(lab(), tests={"runc": Output(139, "")}),
        "critical .*runc does not run",
        "copy .*runc from",
    ),
    "a plugin without its mode": (
        lambda: with_boot(lab(), paths={"/opt/cni/bin/loopback": "file"}),
        "critical .*loopback is not executable",
        "^make .* executable$",
    ),
    "no CRI": (
        lambda: containerd('disabled_plugins = ["cri"]', "disabled_plugins", "cri"),
        "critical .*disabled_plugins",
        "- disabled_plugins",
    ),
    "another root": (
        lambda: containerd('root = "/data"', "root", "/data", needs=()),
        "critical .*is .*, which does not have its images",
        r"\+ /var/lib/containerd",
    ),
    "another sandbox image": (
        lambda: with_boot(
            with_text(lab(), TOML, "3.10", "9"),
            runtime_settings={f"{CRI}sandbox_image": PAUSE[:-4] + "9"},
            lists=unresolved(),
        ),
        "critical runtime.image_missing: the sandbox image",
        rf"\+ {PAUSE}",
    ),
    "a lost image": (
        lambda: without_image("kube-proxy", lists=unresolved()),
        "critical .*kube-proxy.*no registry answers",
        "^copy .*kube-proxy",
    ),
    "a lost image, and a registry": (lambda: without_image("pause"), "unknown: .*only its registry", "^copy .*pause"),
    "a link into memory": (
        lambda: with_boot(lab(), needs=(NeededPath("kubelet", "--config", CONFIG, "/run/config.yaml"),)),
        "critical .*/run/config.yaml, which is in memory",
        "replace the link",
    ),
    "a manifest in /tmp, which the boot empties": (
        lambda: with_boot(
            lab(),
            needs=(NeededPath("kubelet", "manifest", CONFIG, "/tmp/a/pod.yaml"),),
            lists={"files.tmpfiles": ("/usr/lib/tmpfiles.d/tmp.conf",)},
            texts={"tmpfiles": "/usr/lib/tmpfiles.d/tmp.conf\t1\tD /tmp 1777 root root -"},
        ),
        "critical .*/tmp/a/pod.yaml, and the boot empties /tmp",
        "replace the link",
    ),
    "a dead battery": (
        lambda: with_boot(lab(), hardware_skew=-(10**8)),
        "critical host.clock_wrong",
        "^set the hardware clock",
    ),
    "a kernel without modules": (
        lambda: with_boot(lab(), kernels=("6.1", "6.2"), next_modules={}),
        "critical .*lacks the module",
        "^$",
    ),
}


@pytest.mark.parametrize("name", HARMLESS)
def test_a_harmless_change_raises_no_alarm(name):
    assert answer(HARMLESS[name]()) == []


@pytest.mark.slow
@pytest.mark.parametrize("name", HARMFUL)
def test_a_harmful_change_is_named_with_its_cause_and_has_a_repair(name):
    make, said, done = HARMFUL[name]
    cluster = make()
    assert re.search(said, "\n".join(answer(cluster))), answer(cluster)
    assert re.search(done, changes(cluster)), changes(cluster)


@pytest.mark.parametrize(
    ("declared", "severity", "said"),
    [
        ("stays", "critical", ["critical host.new: new"]),
        ("stays", "warning", []),
        ("risk", "warning", ["warning host.new: new"]),
        ("fails", "warning", ["critical host.new: new"]),
        ("may_pass", "critical", ["unknown: a reboot may not cure this: new"]),
        ("cured", "critical", []),
    ],
)
def test_a_new_check_says_itself_what_a_boot_does_to_its_finding(monkeypatch, declared, severity, said):
    engine.load()
    monkeypatch.setattr(engine, "CHECKS", [*engine.CHECKS])
    monkeypatch.setattr(checklist, "CHECKS", engine.CHECKS)
    checklist.check("host.new", headline="", on="workers", needs=(), at_boot=declared)(
        lambda *about: checklist.Found(severity, "new")
    )
    assert answer(replace(lab())) == said


def test_what_forbids_a_restart_also_keeps_the_node_from_coming_back(monkeypatch):
    lack = start_needs.Lack("a new need is not met", ())
    monkeypatch.setattr(start_needs, "_of_runtime", lambda node: [lack] if node.name == "w1" else [])
    assert answer(replace(lab())) == ["critical boot.unit_fails: runtime would not start again: a new need is not met"]


def test_a_node_whose_section_is_unread_is_unknown():
    unread = replace(lab().node("w1"), boot=None, sections={**lab().node("w1").sections, "boot": "timeout"})
    assert answer(replace(lab(), nodes=(lab().node("m1"), unread))) == [
        "unknown: what the boot uses was not read: timeout"
    ]


def test_a_kubelet_that_is_down_for_no_known_reason_is_unknown():
    down = changed(lab(), "w1", "kubelet", running=False, healthz="")
    assert [line.partition(":")[0] for line in answer(down)] == ["unknown"]


def test_a_new_server_in_the_kubeconfig_is_taken_back():
    kubelet, wrong = lab().node("w1").kubelet, "https://gone.example.org:6443"
    cluster = with_boot(lab(), stamps={kubelet.kubeconfig.path: (int(lab().now.timestamp()), 1)})
    endpoint = replace(kubelet.endpoint, name="gone.example.org", source="dns", address="")
    cluster = changed(cluster, "w1", "kubelet", kubeconfig_server=wrong, endpoint=endpoint)
    assert f"- {wrong}\n+ {lab().node('m1').kubelet.kubeconfig_server}" in changes(cluster)


def test_a_repair_that_restarts_is_left_to_a_recovery():
    needs = replace(lab().node("w1").kubelet.needs, resolver="/etc/gone", resolver_state="missing")
    assert "left to kuberevive recover" in changes(changed(lab(), "w1", "kubelet", needs=needs))


def test_a_diagnosis_neither_reads_nor_judges_the_next_boot():
    assert "kr_boot_" not in probe_script.assemble(probe_script.LIMITS).replace("kr_boot_wants", "")
    assert [o for o in diagnosed(captured("current", "healthy")).outcomes if o.code.startswith("boot.")] == []


@pytest.mark.parametrize(
    ("image", "stored"),
    [
        ("nginx", "docker.io/library/nginx:latest"),
        ("calico/node:v3", "docker.io/calico/node:v3"),
        ("localhost:5000/a", "localhost:5000/a:latest"),
        ("quay.io/a:1@sha256:0f", "quay.io/a@sha256:0f"),
    ],
)
def test_an_image_is_compared_by_its_full_name(image, stored):
    assert full_name(image) == stored


def cut_off(cluster, source="hosts", line="10.77.0.99 api.lab.internal"):
    """A new connection of w1 fails, while its kubelet still renews its lease."""
    cluster = with_boot(cluster, texts={"etc_hosts": f"/etc/hosts\t2\t{line}"})
    endpoint = Endpoint("api.lab.internal", source, "10.77.0.99") if source else None
    return changed(cluster, "w1", "kubelet", endpoint=endpoint, unreached=(Unreached("10.77.0.99", 6443, "refused"),))


@pytest.mark.parametrize("others", ["10.77.0.10 api.lab.internal", "10.77.0.10 other"])
def test_a_line_of_hosts_that_only_a_new_kubelet_reads_is_named_whether_or_not_a_repair_is_known(others):
    cluster = cut_off(with_boot(lab(), "m1", texts={"etc_hosts": f"/etc/hosts\t2\t{others}"}))
    (said,) = answer(cluster)
    assert said.startswith("critical kubelet.endpoint_unreachable: /etc/hosts:2 gives api.lab.internal the address")
    assert ("+ 10.77.0.10" in changes(cluster)) == ("api" in others)


@pytest.mark.parametrize(("source", "severity"), [("", "critical"), ("dns", "warning")])
def test_a_connection_that_cannot_be_made_again_is_named_whatever_its_cause(source, severity):
    (said,) = answer(cut_off(lab(), source, "::1 localhost"))
    assert said.startswith(f"{severity} kubelet.endpoint_unreachable: only the running kubelet still has a connection")


def test_a_new_server_in_the_kubeconfig_is_named():
    cluster = cut_off(lab(), "", "::1 localhost")
    stamps = {cluster.node("w1").kubelet.kubeconfig.path: (int(cluster.now.timestamp()), 1)}
    (said,) = answer(with_boot(cluster, stamps=stamps))
    assert "kubelet.conf names the server" in said


@pytest.mark.needs("ldd")
@pytest.mark.parametrize("damage", ["none", "removed", "emptied"])
def test_a_library_that_only_the_running_process_still_has_is_named(tmp_path, damage):
    """A copy of bash needs a library under a name that only this test has."""
    program, library = tmp_path / "runc", tmp_path / "libtinfX.so.6"
    program.write_bytes(Path(shutil.which("bash")).read_bytes().replace(b"libtinfo.so.6", library.name.encode()))
    program.chmod(0o755)
    listed = subprocess.run(["ldd", shutil.which("bash")], capture_output=True, text=True, check=True).stdout
    if damage != "removed":
        library.write_bytes(Path(re.search(r"/\S*libtinfo\S*", listed)[0]).read_bytes() * (damage == "none"))
    scripts = "\n".join(map(sh_text, ("base.sh", "probe_lib.sh", "boot.sh", "boot_starts.sh")))
    script = f"{scripts}\nexport LD_LIBRARY_PATH={tmp_path}; KR_FACTOR=1 KR_STARTED=$NL{program}; kr_boot_libraries"
    said = subprocess.run(["sh", "-s"], input=script, capture_output=True, text=True, check=False).stdout
    lost = tuple(re.findall(r"lost_library\t(.*)", said)) * 2  # ldd repeats a library for each object that needs it
    lines = answer(with_boot(lab(), lists={"lost_library": lost}))
    expected = f"critical boot.path_lost: {program} cannot start without .*libtinfX.so.6, which is gone or damaged"
    assert [bool(re.match(expected, line)) for line in lines] == ([] if damage == "none" else [True])


@pytest.mark.parametrize(
    ("line", "known", "is_rejected"),
    [
        ('"cniVersion": "1.3.0"', "0.3.1,1.0.0", True),
        ('"cniVersion":"0.3"', "0.3.0,0.3.1", True),
        ('"cniVersion": "1.0.0"', "0.3.1,0.4.0", True),
        ('"cniVersion": "1.0.0"', "0.3.1,1.0.0", False),
        ('"cniVersion": "1.1.0", "cniVersions": ["1.0.0"]', "0.3.1,1.0.0", False),
        ('"cniVersion": "1.3.0"', "", False),
    ],
)
def test_a_version_of_cni_that_a_plugin_does_not_support_is_named(tmp_path, line, known, is_rejected):
    path, plugin, file = lab().node("w1").kubelet.needs.network_config, tmp_path / "bridge", tmp_path / "10.conflist"
    versions = json.dumps({"cniVersion": "1.0.0", "supportedVersions": known.split(",")})
    plugin.write_text(f"#!/bin/sh\necho '{versions}'\n")
    plugin.chmod(0o755)
    file.write_text(f'{{\n{line}, "name": "lab", "plugins": [{{"type": "bridge"}}]}}')
    scripts = "\n".join(map(sh_text, ("base.sh", "probe_lib.sh", "boot.sh", "boot_starts.sh")))
    script = f"{scripts}\nkr_boot_is_binary() {{ :; }}; KR_FACTOR=1 KR_CNI_FILE={file}; kr_boot_cni_versions {plugin}"
    said = subprocess.run(["sh", "-s"], input=script, capture_output=True, text=True, check=False).stdout
    lines = answer(with_boot(lab(), lists={"cni_versions": tuple(re.findall(r"cni_versions\t(.*)", said))}))
    expected = f"critical boot.setting_rejected: pods get no network: {path} has the cniVersion .* supports {known}"
    assert [bool(re.match(expected, line)) for line in lines] == [True] * is_rejected


@pytest.mark.parametrize(
    ("line", "is_hidden"),
    [
        ("/srv/new /var/lib/kubelet none bind", True),
        ("tmpfs /var/lib/kubelet tmpfs defaults", True),
        ("/var/lib/kubelet /var/lib/kubelet none bind,shared", False),
    ],
)
def test_the_kubelets_bind_onto_its_own_directory_is_not_the_mount_of_a_new_line(line, is_hidden):
    assert "/var/lib/kubelet" in [mount.point for mount in lab().node("m1").boot.mounts]
    texts = {"fstab": f"/etc/fstab\t1\t{line}"}
    lines = answer(with_boot(lab(), "m1", texts=texts, stamps={"/etc/fstab": (int(lab().now.timestamp()), 1)}))
    assert ["on /var/lib/kubelet, which hides" in line for line in lines] == [True] * is_hidden


@pytest.mark.parametrize("name", ["scheduler.conf", "controller-manager.conf", "admin.conf"])
def test_a_wrong_port_in_a_controllers_kubeconfig_is_a_failure_with_a_repair(name):
    wrong = "https://10.77.0.11:8443"
    certs = tuple(replace(cert, server=wrong) if cert.name == name else cert for cert in lab().node("m1").pki.certs)
    cluster = changed(lab(), "m1", "pki", certs=certs, silent=(name,))
    (said,) = answer(cluster)
    is_needed = name != "admin.conf"
    assert said.startswith(f"{'critical' if is_needed else 'warning'} pki.kubeconfig_server_silent")
    assert (f"- {wrong}\n+ https://10.77.0.11:6443" in changes(cluster)) == is_needed


@pytest.mark.parametrize(("name", "is_needed"), [("etcd-healthcheck-client", False), ("etcd-server", True)])
def test_only_a_certificate_that_a_start_needs_keeps_a_node_down(name, is_needed):
    certs = tuple(replace(c, key_state="missing") if c.name == name else c for c in lab().node("m1").pki.certs)
    assert bool(answer(changed(lab(), "m1", "pki", certs=certs))) == is_needed
