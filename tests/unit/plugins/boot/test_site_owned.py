"""What the repair of the next boot does unasked, what it asks for, and what it leaves to the operator."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest
from builders.captured import changed
from builders.next_boot import answer, changes, lab, with_boot, with_files, with_text

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.boot.derivation import after_boot, machine_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.outlook import with_outlook
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.boot.boot import Mount, NeededPath, Source
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.boot.ownership import sources
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

SYSTEM = "/etc/systemd/system"
WORKER = lab().node("w1").boot
ROOT = "/dev/vda / ext4 errors=remount-ro 0 1"
STORE = "/var/lib/containerd"
RUNC = next(need for need in WORKER.needs if need.path == "runc")
DEVICES = (
    "/dev/vda /dev/vda  disk  block:virtio:pci",
    "/dev/sda /dev/sda  disk sata block:scsi:pci",
    "/dev/sda1 /dev/sda1 /dev/sda part  block:scsi:pci",
    "/dev/mapper/vg-plain /dev/dm-0 /dev/sda1 lvm  block",
    "/dev/mapper/crypt /dev/dm-1 /dev/sda1 crypt  block",
    "/dev/mapper/vg-secret /dev/dm-2 /dev/dm-1 lvm  block",
    "/dev/sdb /dev/sdb  disk iscsi block:scsi",
    "/dev/nbd0 /dev/nbd0  disk  block",
    "/dev/rbd0 /dev/rbd0  disk  block:rbd",
)


def unasked(cluster):
    return [step.title for step in diagnosed(after_boot(cluster)).steps]


def allowed(cluster):
    return unasked(replace(cluster, allow=frozenset({"boot.edit"})))


def active(home, name, *lines, files=None):
    """A unit of the site that runs before the kubelet, and is disabled."""
    text = "\n".join(("[Unit]", "Before=kubelet.service", "[Service]", *lines))
    cluster = with_files(home, {f"{SYSTEM}/{name}.service": text, **(files or {})})
    return with_boot(cluster, unit_states={f"{name}.service": "active"})


@pytest.mark.parametrize(
    "lines",
    [
        ("Type=oneshot", "RemainAfterExit=yes", "ExecStart=/bin/true"),
        ("RemainAfterExit=true", "ExecStart=/bin/true"),
        ("Type=oneshot", "ExecStart=/bin/true", "ExecStartPost=/bin/systemctl disable prepare"),
    ],
)
def test_a_one_time_unit_of_the_site_stays_as_it_is(tmp_path, lines):
    cluster = active(tmp_path, "prepare", *lines)
    (said,) = answer(cluster)
    assert (said.startswith("warning boot.unit_fails: prepare has run"), changes(cluster), allowed(cluster)) == (
        True,
        "",
        [],
    )


def test_another_unit_of_the_site_needs_consent_that_shows_its_commands(tmp_path):
    script = {"/usr/local/bin/agent": "#!/bin/sh\nrm -rf /srv/cache"}
    cluster = active(tmp_path, "agent", "ExecStart=/usr/local/bin/agent --token hunter2", files=script)
    assert (unasked(cluster), allowed(cluster)) == ([], ["enable agent.service"])
    assert changes(cluster).split("\n") == [
        "enable agent.service",
        f"  ExecStart: /usr/local/bin/agent ({SYSTEM}/agent.service:4)",
        "  its script: rm -rf /srv/cache (/usr/local/bin/agent:2)",
    ]


def test_sshd_is_only_enabled_with_consent(tmp_path):
    cluster = with_files(tmp_path, {f"{SYSTEM}/multi-user.target.wants/ssh.service": None})
    assert (unasked(cluster), allowed(cluster)) == ([], ["enable ssh.service"])


@pytest.mark.parametrize(("path", "is_free"), [(RUNC.path, True), ("mount", False), ("/usr/sbin/sshd", False)])
def test_only_a_program_of_kubernetes_is_made_executable_unasked(path, is_free):
    needs = (*WORKER.needs, NeededPath("kubelet", "program", "mount", "/usr/bin/mount"))
    cluster = with_boot(lab(), paths={path: "file"}, needs=needs)
    assert (bool(unasked(cluster)), len(allowed(cluster))) == (is_free, 1)


def test_the_hardware_clock_needs_consent_and_hwclock():
    cluster = with_boot(lab(), hardware_skew=-(10**8))
    assert (unasked(cluster), allowed(cluster)) == ([], ["set the hardware clock to the node's time"])
    cluster = with_boot(cluster, lists={"lacks_hwclock": ("yes",)})
    assert (allowed(cluster), "install the package util-linux-extra" in changes(cluster)) == ([], True)


def without_runc(system="debian 12", version="1.6.20"):
    own = {"system": ("debian 12",), "runtime_version": ("1.6.20",)}
    cluster = with_boot(lab(), paths={RUNC.path: "missing"}, stamps={RUNC.real: (0, 0)}, lists=own)
    return with_boot(cluster, "m1", lists={"system": (system,), "runtime_version": (version,)})


def test_a_program_is_copied_unasked_from_a_node_with_the_same_software():
    assert unasked(without_runc()) == [f"copy {RUNC.real} from the other nodes"]


@pytest.mark.parametrize(
    ("cluster", "shown"),
    [
        (without_runc(version="2.1.0"), "m1 has the system debian 12, the runtime containerd 2.1.0"),
        (without_runc(system="rocky 9.4"), "m1 has the system rocky 9.4"),
        (without_runc(version=""), "the runtime unknown"),
        (changed(without_runc(), "m1", "kubelet", version="v1.32.0"), "the kubelet v1.32.0"),
    ],
)
def test_a_program_of_other_software_needs_consent(cluster, shown):
    assert (unasked(cluster), shown in changes(cluster), len(allowed(cluster))) == ([], True, 1)


def test_no_program_comes_from_a_node_of_another_cluster():
    ours, stranger = lab().node("w1"), changed(lab(), "w1", "kubelet", ca_public=("other",)).node("w1")
    cluster = replace(lab(), nodes=(*lab().nodes, replace(ours, name="w2"), replace(stranger, name="w9")))
    assert sources(machine_of(cluster, "w1")) == ["w2", "m1"]


def mounted(source, cluster=None, options="rw,noatime,rw,seclabel,attr2,prjquota"):
    mount = Mount(STORE, "8:1", "/", "xfs", source, options)
    return with_boot(cluster or lab(), mounts=(*WORKER.mounts, mount), lists={"device": DEVICES})


@pytest.mark.parametrize("source", ["/dev/sda1", "/dev/mapper/vg-plain"])
def test_a_new_line_keeps_the_options_lets_the_boot_go_on_and_holds_its_user(source):
    assert changes(mounted(source)).split("\n") == [
        "/etc/fstab:",
        f"+ {source} {STORE} xfs noatime,prjquota,nofail 0 0",
        f"{SYSTEM}/containerd.service.d/kuberevive-var-lib-containerd.conf:",
        "+ [Unit]",
        f"+ RequiresMountsFor={STORE}",
    ]


@pytest.mark.parametrize(
    ("source", "cause"),
    [
        ("/dev/mapper/crypt", "/dev/mapper/crypt is encrypted"),
        ("/dev/mapper/vg-secret", "/dev/mapper/crypt is encrypted"),
        *(
            (source, f"{source} is not known to be a local")
            for source in ("/dev/sdb", "/dev/nbd0", "/dev/rbd0", "/dev/x")
        ),
    ],
)
def test_a_device_that_the_boot_may_not_set_up_gets_no_line(tmp_path, source, cause):
    stale = with_files(tmp_path, {"/etc/fstab": f"{ROOT}\nUUID=0a1b {STORE} xfs defaults 0 2"})
    for cluster in (mounted(source), mounted(source, stale)):
        (said,) = answer(cluster)
        assert (said.startswith("critical"), cause in said, changes(cluster)) == (True, True, "")


@pytest.mark.parametrize(
    ("source", "options", "crypttab", "is_unknown"),
    [
        ("/dev/mapper/crypt", "defaults", (), True),
        ("/dev/mapper/crypt", "defaults", ("crypt",), False),
        ("/dev/sdb", "defaults", (), True),
        ("/dev/sdb", "_netdev", (), False),
        ("/dev/sda1", "defaults", (), False),
    ],
)
def test_the_operators_own_line_for_such_a_device_is_no_proof(tmp_path, source, options, crypttab, is_unknown):
    cluster = mounted(source, with_files(tmp_path, {"/etc/fstab": f"{ROOT}\n{source} {STORE} xfs {options} 0 2"}))
    cluster = with_boot(cluster, sources={source: Source("special", "xfs", source)}, lists={"crypttab": crypttab})
    assert [line[:8] for line in answer(cluster)[-1:]] == (["unknown:"] if is_unknown else [])


def test_a_line_with_an_old_source_only_gets_another_source(tmp_path):
    cluster = with_files(tmp_path, {"/etc/fstab": f"{ROOT}\nUUID=0a1b {STORE} xfs _netdev,nofail,prjquota 0 2"})
    assert changes(mounted("/dev/sda1", cluster)).split("\n") == ["/etc/fstab, line 2:", "- UUID=0a1b", "+ /dev/sda1"]


@pytest.mark.parametrize(
    ("line", "state"),
    [
        ("UUID=0a1b /srv/postgresql ext4 defaults 0 2", "directory"),
        ("/dev/mapper/crypt /srv/postgresql ext4 defaults 0 2", "missing"),
        ("UUID=0a1b /srv/postgresql ext4 _netdev 0 2", "missing"),
        ("10.77.0.9:/a /srv/postgresql nfs defaults 0 0", "missing"),
    ],
)
def test_a_mount_that_may_carry_data_never_gets_nofail(tmp_path, line, state):
    cluster = with_boot(with_files(tmp_path, {"/etc/fstab": f"{ROOT}\n{line}"}), paths={"/srv/postgresql": state})
    assert ("/etc/fstab:2" in answer(cluster)[0], changes(cluster)) == (True, "")


def test_a_misspelt_option_is_corrected_and_not_dropped(tmp_path):
    cluster = with_files(tmp_path, {"/etc/fstab": f"{ROOT}\n/dev/sda1 {STORE} xfs noatime,prjqouta 0 2"})
    cluster = with_boot(mounted("/dev/sda1", cluster), sources={"/dev/sda1": Source("special", "xfs", "/dev/sda1")})
    assert changes(cluster).endswith("- prjqouta\n+ prjquota")


def test_a_line_with_which_the_node_has_booted_is_not_edited(tmp_path):
    path = "/etc/modprobe.d/a.conf"
    cluster = with_boot(with_files(tmp_path, {path: "install overlay /bin/true"}), stamps={path: (1, 1)})
    assert (allowed(cluster), "has not changed since the boot" in changes(cluster)) == ([], True)


@pytest.mark.parametrize("is_old", [True, False])
def test_only_a_line_that_the_boot_has_read_is_a_survived_risk(tmp_path, is_old):
    cluster = with_files(tmp_path, {"/etc/fstab": f"{ROOT}\n10.77.0.9:/a /mnt/a nfs defaults 0 0"})
    cluster = after_boot(with_boot(cluster, stamps={"/etc/fstab": (1, 1)}) if is_old else cluster)
    worker = with_outlook(diagnosed(cluster), cluster).outlook.nodes[1]
    assert [risk.survived for risk in worker.risks] == [is_old]


@pytest.mark.parametrize(
    ("version", "has_v2", "line", "is_refused"),
    [
        ("v1.35.0", False, "# a", True),
        ("v1.31.0", False, "failCgroupV1: true", True),
        ("v1.35.0", False, "failCgroupV1: false", False),
        ("v1.35.0", True, "# a", False),
        ("v1.34.2", False, "# a", False),
    ],
)
def test_a_new_kubelet_that_refuses_cgroup_v1_is_named(version, has_v2, line, is_refused):
    cluster = with_text(lab(), "/var/lib/kubelet/config.yaml", "", line)
    cluster = changed(cluster, "w1", "kubelet", version=version, has_cgroup_v2=has_v2)
    cluster = changed(cluster, "m1", "rbac", version=version.removeprefix("v"))  # or the kubelet would be too new
    assert any(re.match("critical .*does not start with cgroup v1", said) for said in answer(cluster)) == is_refused
    assert ("+ failCgroupV1: false" in changes(cluster)) == is_refused


@pytest.mark.parametrize("socket", ["/run/containerd/containerd.sock", "/run/other.sock"])
def test_the_socket_of_containerd_is_also_read_from_its_plugin(socket):
    lines = f'[plugins."io.containerd.server.v1.grpc"]\naddress = "{socket}"'
    cluster = with_text(lab(), "/etc/containerd/config.toml", "", lines)
    settings = {"grpc.address": "", "plugins.io.containerd.server.v1.grpc.address": socket}
    said = answer(with_boot(cluster, runtime_settings=settings))
    assert ["where the kubelet connects" in line for line in said] == ([True] if "other" in socket else [])


def test_a_lost_program_is_back_before_a_unit_that_names_it_is_copied():
    drop_in = next(path for path in WORKER.loaded["kubelet.service"] if path.endswith("10-kubeadm.conf"))
    lost = {"paths": {"/usr/bin/kubelet": "missing"}, "stamps": dict.fromkeys(("/usr/bin/kubelet", drop_in), (0, 0))}
    lists = {"now.kubelet": WORKER.all("next.kubelet"), "next.kubelet": (), "same_flags": ()}
    assert allowed(with_boot(lab(), lists=lists, **lost)) == [
        "restore /usr/bin/kubelet from the running process",
        f"copy {drop_in} from the other nodes",
    ]
