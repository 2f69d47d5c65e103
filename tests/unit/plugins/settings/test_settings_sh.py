"""What the node reports for the correction of settings, and how failing pods get a new sandbox."""

from __future__ import annotations

from builders.probe_functions import follow_up_script, probe_section, tool
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits import history


def test_only_the_sandbox_of_the_named_pod_is_ended(shell, tmp_path):
    machine = Machine(tmp_path, shell, places={"/var/log/pods": tmp_path / "pods", "/proc/[0-9]*": tmp_path / "proc/*"})
    for pod in ("kube-system_coredns-1_aa-bb", "kube-system_coredns-12_cc-dd"):
        (tmp_path / "pods" / pod).mkdir(parents=True)
    for pid, uid, name in ((1, "aa_bb", "coredns"), (2, "aa_bb", "pause"), (3, "cc_dd", "pause")):
        (tmp_path / f"proc/{pid}").mkdir(parents=True)
        (tmp_path / f"proc/{pid}/cgroup").write_text(f"0::/kubepods.slice/kubepods-pod{uid}.slice/a.scope\n")
        (tmp_path / f"proc/{pid}/comm").write_text(f"{name}\n")
    noted = f'kill() {{ echo "$*" >>{tmp_path}/killed; }}'
    assert machine.run("sandboxes_end.sh", noted, pods="kube-system/coredns-1").changed
    assert (tmp_path / "killed").read_text() == "-TERM 2\n"


def test_containerd_tells_its_pause_images_and_the_snapshotter_that_has_them(shell, tmp_path):
    for name in ("overlayfs/snapshots/1", "native/snapshots", "zfs/snapshots/1"):
        (tmp_path / f"io.containerd.snapshotter.v1.{name}").mkdir(parents=True)
    rows = "".join(f"io.containerd.snapshotter.v1 {row}\\n" for row in ("overlayfs - ok", "native - ok", "zfs - skip"))
    images = "r.example/pause:3.9\\nr.example/pause@sha256:1\\nr.example/web:1\\n"
    tool(tmp_path / "bin", "ctr", f"case $* in *plugins*) printf '{rows}' ;; *) printf '{images}' ;; esac")
    script = f"{follow_up_script(tmp_path)}\nkr_toml() {{ echo root={tmp_path}; }}\n"
    script += "KR_SOCKET=none kr_available_in_containerd"
    available = history.parse(probe_section(shell, script, tmp_path / "bin")).available
    assert available.pause_images == ("r.example/pause:3.9",)
    assert available.snapshotters == ("overlayfs",)


def test_the_comments_of_hosts_stay_on_the_node(shell, tmp_path):
    (tmp_path / "hosts").write_text("192.0.2.1 registry # hunter2\n")
    script = f"{follow_up_script(tmp_path)}\nKR_COMPONENT=host\nkr_config table {tmp_path}/hosts\nkr_config_stamps"
    found = history.parse(probe_section(shell, script))
    assert found.files == {}
    assert [file.text for file in found.host_files] == ["192.0.2.1 registry #blanked\n"]
    assert found.host_files[0].sha256
