"""A kubelet or containerd that an update has moved ahead: the finding, what follows from it, and what is left alone."""

from __future__ import annotations

import shlex
from dataclasses import replace

import pytest
from builders.admitting import admission_of, with_admission
from builders.captured import captured, changed
from builders.next_boot import answer, changes, lab, with_boot

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.upgrade.ahead_misfits import hosts_to_read
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import (
    ConfigFile,
    History,
    Package,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import StartError, WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Output
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.upgrade.ahead_programs import (
    InstalledPackage,
    Program,
    Programs,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.guards.kubelet_gate.gate import (
    check_kubelet,
    is_harmless,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import Refuse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.advice import advice_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.next_steps import next_steps
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

AHEAD, UNFIT = "kubelet.version_too_new", "runtime.version_unfit"
UPDATED = 1_799_000_000
FAILED = 'E1220 09:00:00.000000 1 run.go:72] "command failed" err="{}"'
NO_FLAG = "failed to parse kubelet flag: unknown flag: --{}"
NO_CRI = "failed to run Kubelet: rpc error: code = Unimplemented desc = unknown service runtime.{}.RuntimeService"
CGROUP_V1 = "kubelet is configured to not run on a host using cgroup v1"
GATE = "failed to set feature gates from initial flags-based config: unrecognized feature gate: Gone"


def with_node(cluster, host, **fields):
    return replace(cluster, nodes=tuple(replace(n, **fields) if n.name == host else n for n in cluster.nodes))


def with_master(cluster, host, version, *, answers=True):
    pods = cluster.node(host).kubelet.pods
    pods = tuple(replace(pod, image=pod.image.replace(":v1.36.3", f":v{version}")) for pod in pods)
    cluster = changed(cluster, host, "kubelet", pods=pods, version=f"v{version}")
    return changed(cluster, host, "rbac", version=version if answers else "")


def cluster_of(plane, kubelet, error="", *, answers=True):
    """The control plane has one version, and the kubelet of w1 another. With an error, that kubelet exits."""
    cluster = captured("current", "healthy")
    for master in cluster.masters:
        cluster = with_master(cluster, master.name, plane, answers=answers)
        objects = tuple(replace(node, version=f"v{plane}") for node in master.controllers.nodes)
        cluster = changed(cluster, master.name, "controllers", nodes=objects)
    cluster = changed(cluster, "w1", "kubelet", version=f"v{kubelet}")
    exits = {"running": False, "healthz": "", "active": "activating", "log_tail": (FAILED.format(error),)}
    return changed(cluster, "w1", "kubelet", **exits) if error else cluster


def program(name, version, old="", running="", **package):
    """A program whose package an update has replaced. The repositories still have the version from before."""
    change = Package(UPDATED, name, old, f"{version}-1.1")
    package = {"manager": "apt", "offered": (old,) if old else (), "change": change, **package}
    owner = InstalledPackage(name=name, version=change.new, **package)
    return {name: Program(f"/usr/bin/{name}", version, running, UPDATED, owner)}


def read(cluster, programs, repositories=()):
    return with_node(cluster, "w1", programs=Programs(programs, repositories))


def causes(cluster):
    return {finding.code: finding.cause.partition("@")[0] for finding in diagnosed(cluster).findings}


def advice(cluster, code=AHEAD):
    (finding,) = (finding for finding in diagnosed(cluster).findings if finding.code == code)
    return advice_for(finding, cluster)


@pytest.mark.parametrize("kubelet", ["1.33.4", "1.33.11", "1.32.0", "1.30.2"])
def test_a_kubelet_within_the_skew_policy_gets_no_finding_and_no_read(kubelet):
    cluster = cluster_of("1.33.4", kubelet)
    assert (causes(cluster), hosts_to_read(cluster)) == ({}, [])


def test_a_kubelet_is_not_sent_back_while_the_control_plane_is_being_upgraded():
    cluster = changed(with_master(captured("current", "healthy"), "m2", "1.37.2"), "w1", "kubelet", version="v1.37.2")
    assert AHEAD not in causes(cluster)


def test_without_an_api_server_the_manifests_tell_the_version():
    assert AHEAD in causes(cluster_of("1.33.4", "1.34.3", answers=False))


def test_without_manifests_the_program_of_the_api_server_is_asked():
    cluster = cluster_of("1.34.3", "1.35.0", CGROUP_V1, answers=False)
    for master in cluster.masters:
        cluster = changed(changed(cluster, master.name, "kubelet", pods=()), master.name, "apiserver", unit="api")
    assert hosts_to_read(cluster) == ["m1", "m2", "m3"]
    cluster = with_node(cluster, "m2", programs=Programs({"kube-apiserver": Program("/bin/kube-apiserver", "1.34.3")}))
    assert hosts_to_read(cluster) == ["w1"]


def test_a_newer_kubelet_in_the_path_that_no_unit_starts_is_no_finding():
    assert causes(read(cluster_of("1.33.4", "1.34.3"), program("kubelet", "1.33.4", running="1.33.4"))) == {}


@pytest.mark.parametrize(
    ("error", "code"),
    [
        (NO_FLAG.format("pod-infra-container-image"), "kubelet.flag_rejected"),
        (NO_FLAG.format("register-schedulable"), "kubelet.flag_rejected"),
        (CGROUP_V1, "kubelet.cgroup_outdated"),
        (GATE, "kubelet.down"),
    ],
)
def test_the_version_is_the_root_cause_and_no_setting_is_adapted_to_it(error, code):
    cluster = read(cluster_of("1.34.3", "1.35.0", error), program("kubelet", "1.35.0", "1.34.2-1.1"))
    diagnosis = diagnosed(cluster.allowing(frozenset({"kubelet.cgroup_outdated", "config.revert"})))
    assert [(f.code, f.severity) for f in diagnosis.findings if not f.cause] == [(AHEAD, "critical")]
    assert causes(cluster)[code] == AHEAD
    assert diagnosis.steps == ()
    (step,) = next_steps(diagnosed(cluster), cluster)
    assert "kubelet=1.34.2-1.1" in step.command[0]


def test_an_accepted_version_gets_the_repairs_that_it_needs():
    cluster = cluster_of("1.34.3", "1.35.0", NO_FLAG.format("pod-infra-container-image"))
    accept = [{"code": AHEAD, "hosts": ["w1"], "reason": "the control plane follows today", "until": ""}]
    steps = diagnosed(replace(cluster, settings={"kuberevive_accept": accept})).steps
    assert [step.kind for step in steps] == ["kubelet_flags", "kubelet_start"]


def test_only_the_flags_that_the_fitting_version_lacks_too_are_removed():
    removal = diagnosed(cluster_of("1.34.3", "1.35.0", NO_FLAG.format("network-plugin"))).steps[0]
    assert "network-plugin" in removal.args["flags"]
    assert "pod-infra-container-image" not in removal.args["flags"]


@pytest.mark.parametrize(("edited", "cause"), [(UPDATED - 60, AHEAD), (UPDATED + 60, "")])
def test_a_flag_that_was_written_after_the_update_is_not_blamed_on_it(edited, cause):
    cluster = read(cluster_of("1.33.4", "1.34.3", NO_FLAG.format("max-pod")), program("kubelet", "1.34.3"))
    file = ConfigFile("/etc/default/kubelet", "env", changed=edited, text="KUBELET_EXTRA_ARGS=--max-pod=9\n")
    cluster = with_node(cluster, "w1", history=History({"kubelet": (file,)}, now=UPDATED + 99))
    assert causes(cluster)["kubelet.flag_rejected"] == cause


def test_a_kubelet_that_is_down_for_another_reason_is_still_repaired():
    cluster = changed(cluster_of("1.33.4", "1.34.3"), "w1", "kubelet", running=False, healthz="", active="inactive")
    assert causes(cluster)["kubelet.down"] == ""
    assert [step.kind for step in diagnosed(cluster).steps] == ["kubelet_start"]


def with_pods(cluster, status, *errors):
    needs = cluster.node("w1").kubelet.needs
    pods = replace(needs.pods, is_listed=True, waiting=(WaitingPod("shop/web", status, 900),), errors=errors)
    return changed(cluster, "w1", "kubelet", needs=replace(needs, pods=pods))


@pytest.mark.parametrize(("plane", "kubelet", "pods"), [("1.30.4", "1.31.0", ("shop/web",)), ("1.31.4", "1.32.0", ())])
def test_a_kubelet_that_cannot_list_the_services_explains_its_pods(plane, kubelet, pods):
    findings = diagnosed(with_pods(cluster_of(plane, kubelet), "CreateContainerConfigError")).findings
    assert [finding.explains for finding in findings if finding.code == AHEAD] == [pods]


@pytest.mark.parametrize(("running", "asks"), [("1.33.4", True), ("", True), ("1.34.3", False)])
def test_no_restart_switches_to_the_newer_program_unasked(running, asks):
    cluster = read(cluster_of("1.33.4", "1.34.3"), program("kubelet", "1.34.3", running=running))
    cluster = with_admission(cluster, admission_of())
    assert is_harmless(cluster.node("w1"), cluster) != asks
    if asks:
        with pytest.raises(Refuse) as refused:
            check_kubelet(cluster.node("w1"), cluster)
        assert (refused.value.consent, "version 1.34.3" in refused.value.reason) == ("node.restart_kubelet", True)


def test_check_reboot_blames_the_update_and_keeps_the_flag():
    cluster = read(changed(lab(), "w1", "kubelet", version="v1.40.0"), program("kubelet", "1.40.0", running="1.20.0"))
    cluster = with_boot(cluster, tests={"kubelet": Output(123, FAILED.format(NO_FLAG.format("node-ip")))})
    (line,) = answer(cluster)
    assert line.startswith(f"critical {AHEAD}: the kubelet would start as version 1.40.0")
    assert changes(cluster) == ""


@pytest.mark.parametrize(("updated", "is_removed"), [(4_000_000_000, False), (1, True)])
def test_check_reboot_keeps_the_old_flag_of_a_newer_kubelet_that_already_exits(updated, is_removed):
    programs = {"kubelet": Program("/usr/bin/kubelet", "1.40.0", changed=updated)}
    cluster = read(changed(lab(), "w1", "kubelet", version="v1.40.0"), programs)
    running = {unit: process for unit, process in cluster.node("w1").boot.processes.items() if unit != "kubelet"}
    cluster = with_boot(with_boot(cluster, processes={}), processes=running)
    cluster = with_boot(cluster, tests={"kubelet": Output(123, FAILED.format(NO_FLAG.format("node-ip")))})
    assert ("--node-ip" in changes(cluster)) == is_removed
    blamed = "boot.setting_rejected" if is_removed else AHEAD
    assert any(line.startswith(f"critical {blamed}") and "--node-ip" in line for line in answer(cluster))


def ahead(repositories=(), running="1.33.4", **package):
    programs = program("kubelet", "1.34.3", "1.33.2-1.1", running, **package)
    return advice(read(cluster_of("1.33.4", "1.34.3"), programs, repositories))


@pytest.mark.parametrize(
    ("package", "target"),
    [
        ({"offered": ("1.34.3-1.1", "1.33.9-1.1", "1.33.4-1.1", "1.33.2-1.1")}, "kubelet=1.33.2-1.1"),
        ({"offered": ("1.34.3-1.1", "1.33.9-1.1", "1.33.4-1.1")}, "kubelet=1.33.4-1.1"),
        ({"offered": ("1.33.9-1.1", "1.33.10-2.1", "1.33.10-1.1", "1.3.30-1")}, "kubelet=1.33.10-2.1"),
        ({"offered": (), "cached": {"1.33.2-1.1": "/c/k $(id); x.deb"}}, "/c/k $(id); x.deb"),
        ({"offered": None, "change": None}, "kubelet=1.33.4-*"),
    ],
)
def test_the_best_version_that_can_be_had_is_one_word_of_the_command(package, target):
    assert shlex.split(ahead(**package).command)[-5:] == [target, "&&", "apt-mark", "hold", "kubelet"]


@pytest.mark.parametrize(
    ("package", "command"),
    [
        (
            {"manager": "dnf", "can_hold": True},
            "dnf downgrade -y --disableexcludes=all kubelet-1.33.2-1.1 && dnf versionlock add kubelet",
        ),
        (
            {"manager": "yum"},
            "yum downgrade -y --disableexcludes=all kubelet-1.33.2-1.1 && yum install -y yum-plugin-versionlock"
            " && yum versionlock add kubelet",
        ),
        ({"manager": "zypper"}, "zypper -n install --oldpackage kubelet=1.33.2-1.1 && zypper -n addlock kubelet"),
    ],
)
def test_each_package_manager_gets_its_own_command(package, command):
    assert ahead(**package).command == command


def test_the_repository_of_the_fitting_minor_version_is_set_first():
    found = ahead(("/etc/apt/k 8s.list",), offered=("1.34.3-1.1",))
    assert "is in none of the repositories" in found.text
    assert "core:/stable:/v1.33|' '/etc/apt/k 8s.list' && apt-get update && apt-get install" in found.command


@pytest.mark.parametrize(("running", "restarts"), [("1.33.4", False), ("1.34.3", True)])
def test_the_command_only_restarts_a_kubelet_that_does_not_fit(running, restarts):
    found = ahead(running=running)
    assert ("try-restart kubelet" in found.command, "drain" in found.text) == (restarts, restarts)


def test_a_newer_process_whose_package_is_back_only_needs_a_restart():
    cluster = read(cluster_of("1.33.4", "1.33.4"), program("kubelet", "1.33.4", running="1.34.3"))
    assert advice(cluster).command == "systemctl restart kubelet"


def test_a_plain_file_is_named():
    cluster = read(cluster_of("1.33.4", "1.34.3"), {"kubelet": Program("/opt/bin/kubelet", "1.34.3")})
    assert advice(cluster).text.startswith("replace /opt/bin/kubelet with kubelet 1.33.4")


def with_config(cluster, text):
    return changed(cluster, "w1", "runtime", config=replace(cluster.node("w1").runtime.config, content=text))


@pytest.mark.parametrize(
    ("plane", "kubelet", "cri", "containerd", "code", "target"),
    [
        ("1.25.5", "1.26.0", "v1", ("1.5.9", ""), AHEAD, "kubelet=1.25.5-00"),
        ("1.26.0", "1.26.0", "v1", ("1.5.9", ""), UNFIT, "kubelet=1.25.5-00"),
        ("1.26.0", "1.26.0", "v1", ("1.5.9", "1.6.12-0ubuntu1"), UNFIT, "containerd=1.6.12-0ubuntu1"),
        ("1.22.9", "1.22.9", "v1alpha2", ("2.1.5", "1:1.7.28-1~jammy"), UNFIT, "containerd=1:1.7.28-1~jammy"),
    ],
)
def test_programs_without_a_common_cri(plane, kubelet, cri, containerd, code, target):
    cluster = with_config(cluster_of(plane, kubelet, NO_CRI.format(cri)), "version = 2\n")
    assert hosts_to_read(cluster) == ["w1"]
    cluster = read(cluster, program("kubelet", kubelet, "1.25.5-00") | program("containerd", *containerd))
    assert causes(cluster) == {code: "", "kubelet.down": code}
    assert target in shlex.split(advice(cluster, code).command)


@pytest.mark.parametrize(("kubelet", "containerd"), [("1.26.0", "1.6.0"), ("1.24.3", "2.1.5"), ("1.33.4", "2.3.7")])
def test_the_same_error_of_programs_that_fit_has_another_cause(kubelet, containerd):
    cluster = read(cluster_of(kubelet, kubelet, NO_CRI.format("v1")), program("containerd", containerd, "1.5.9-1"))
    assert UNFIT not in causes(cluster)


def refusing(edited, old):
    """containerd 2.1.5 runs without CRI, because of its configuration."""
    said = 'failed to load plugin: invalid cri image config: "mirrors" cannot be set when "config_path" is provided'
    cluster = with_config(cluster_of("1.33.4", "1.33.4"), "version = 2\n")
    cluster = changed(cluster, "w1", "runtime", config_fault="cri_refused", config_problem=said, cri_refusal=said)
    file = ConfigFile("/etc/containerd/config.toml", "toml", changed=edited, text="version = 2\n")
    programs = program("containerd", "2.1.5", old)
    history = History({"runtime": (file,)}, now=UPDATED + 99, packages=(programs["containerd"].package.change,))
    return read(with_node(cluster, "w1", history=history), programs)


def test_a_configuration_that_only_the_new_containerd_rejects_is_kept():
    cluster = refusing(UPDATED - 9000, "1.7.28-1")
    assert causes(cluster)["runtime.config_empty"] == UNFIT
    assert diagnosed(cluster).steps == ()
    assert "containerd=1.7.28-1" in advice(cluster, UNFIT).command


@pytest.mark.parametrize(("edited", "old"), [(UPDATED + 60, "1.7.28-1"), (UPDATED - 60, "2.1.4-1"), (UPDATED - 60, "")])
def test_a_later_edit_a_patch_release_or_a_first_installation_is_no_misfit(edited, old):
    cluster = refusing(edited, old)
    assert (UNFIT in causes(cluster), hosts_to_read(cluster)) == (False, [])


def old_image(config, old):
    said = 'media type "application/vnd.docker.distribution.manifest.v1+prettyjws" is no longer supported'
    error = StartError("shop/web", "image", said, count=5, first=500, last=10)
    cluster = with_pods(with_config(cluster_of("1.33.4", "1.33.4"), config), "ImagePullBackOff", error)
    return read(cluster, program("containerd", "2.1.5", old, "2.1.5"))


def test_images_of_schema_1_only_count_after_an_update():
    assert "containerd=1.7.28-1" in advice(old_image("version = 2", "1.7.28-1"), UNFIT).command
    assert UNFIT not in causes(old_image("version = 2", ""))


def test_no_command_installs_a_containerd_that_cannot_read_the_configuration():
    assert advice(old_image("version = 3", "1.7.28-1"), UNFIT).command.startswith("ls -l ")
