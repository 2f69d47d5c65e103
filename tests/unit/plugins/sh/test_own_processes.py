"""A node's own processes are not confused with others that share 15 characters of a name, or another cluster's."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from builders.probe_functions import probe_section, tool
from builders.processes import API_UID, STATIC_UID, Processes, container

KUBELET = "0::/system.slice/kubelet.service\n"
MANAGER = "/usr/local/bin/kube-controller-manager"
ETCD_UNIT = "0::/system.slice/etcd.service\n"


@pytest.fixture
def node(tmp_path: Path) -> Processes:
    """A node on which nothing runs yet."""
    return Processes(tmp_path)


def pids(shell: list[str], node: Processes, name: str, runs: str = "") -> list[str]:
    """What kr_own_pids says."""
    script = f"kr_val pids \"$(kr_own_pids '{name}' '{runs}' | tr '\\n' ' ')\""
    return probe_section(shell, script, root=node.root).value("pids").split()


@pytest.mark.parametrize("how", ["cgroupfs", "systemd"])
def test_a_static_pods_process_is_the_nodes_own(shell: list[str], node: Processes, how: str) -> None:
    node.add(7, "kube-controller-manager", "--kubeconfig=/x", exe=MANAGER, cgroup=container(1, how=how))
    node.add(8, "kubelet", exe="/usr/bin/kubelet (deleted)", cgroup=KUBELET)
    assert pids(shell, node, "kube-controller-manager") == ["7"]
    assert pids(shell, node, "kube-controller-manager", "static") == ["7"]
    assert pids(shell, node, "kubelet") == ["8"]
    assert pids(shell, node, "etcd") == []


@pytest.mark.parametrize("awk", ["awk", "busybox awk"])
def test_a_process_cannot_choose_names_that_are_run(shell: list[str], node: Processes, awk: str) -> None:
    """Any pod may call its program etcd, and its file as it likes."""
    place = node.root / "struck"
    for pid, name in enumerate(
        ("x\\", f"q touch {place} b\\", f'a"; touch {place}; $(touch {place}) `touch {place}` "'), 7
    ):
        node.add(pid, "etcd", exe=f"/{name}", cgroup=f"0::/{name}\n")
        (node.root / "proc" / str(pid) / "comm").write_text("etcd\n")
    node.add(20, "etcd", exe="/usr/bin/etcd", cgroup=ETCD_UNIT)
    path = tool(node.root / "bin", "awk", f'exec {shutil.which("awk") if awk == "awk" else awk} "$@"')
    script = 'kr_processes; kr_val own "$KR_PROGRAM_20 $KR_CGROUP_20"; kr_val other "${KR_PROGRAM_7:-}"'
    section = probe_section(shell, script, path, root=node.root)
    assert section.value("own") == "/usr/bin/etcd ,0::/system.slice/etcd.service"
    assert section.value("other") == "/x_"
    assert not place.exists()


def test_calicos_kube_controllers_is_no_controller_manager(shell: list[str], node: Processes) -> None:
    node.add(7, "/usr/bin/kube-controllers", cgroup=container(1, API_UID))
    node.add(8, "/tmp/kube-controllers", "9999")
    assert pids(shell, node, "kube-controller-manager") == []
    assert (
        probe_section(shell, "kr_started kube-controller-manager || kr_val none yes", root=node.root).value("none")
        == "yes"
    )
    node.add(9, MANAGER, cgroup=container(2))
    assert pids(shell, node, "kube-controller-manager") == ["9"]
    started = probe_section(shell, 'kr_val at "$(kr_started kube-controller-manager)"', root=node.root)
    assert started.number("at") == 1700000009


@pytest.mark.parametrize("how", ["cgroupfs", "systemd"])
def test_a_virtual_clusters_control_plane_is_not_the_nodes_own(shell: list[str], node: Processes, how: str) -> None:
    for pid, name in enumerate(("kube-apiserver", "etcd", "kube-scheduler", "kube-controller-manager", "kubelet"), 20):
        node.add(pid, name, net="pod", cgroup=container(pid, API_UID, how))  # its own network
        node.add(pid + 20, name, cgroup=container(pid + 20, API_UID, how))  # the node's network, and yet a workload
        assert pids(shell, node, name) == [], name


def test_where_kubelet_makes_no_cgroups_for_pods_the_link_to_the_log_tells(shell: list[str], node: Processes) -> None:
    for number in (1, 2, 3, 4):
        node.add(number, "etcd", cgroup=container(number, how="no qos"))
    node.link(1, "etcd", "kube-system", STATIC_UID)
    node.link(2, "etcd", "kube-system", API_UID)
    node.link(3, "etcd", "tenant", STATIC_UID)
    assert pids(shell, node, "etcd") == ["1", "4"]  # of the fourth nobody says that it is a pod's
    assert pids(shell, node, "etcd", "static") == ["1"]


def test_a_unit_runs_its_program_itself_or_in_a_container(shell: list[str], node: Processes) -> None:
    node.add(1, "/bin/bash", "/usr/local/bin/etcd", exe="/usr/local/bin/etcd", cgroup=ETCD_UNIT)  # docker run …
    (node.root / "proc/1/exe").unlink()
    (node.root / "proc/1/exe").symlink_to("/bin/bash")
    node.add(2, "/usr/local/bin/etcd", "--name=m1", cgroup=container(2, how="docker"))
    assert pids(shell, node, "etcd", "etcd") == ["2"]
    node.add(3, "/usr/bin/etcd", cgroup=ETCD_UNIT)
    node.add(4, "/opt/other/etcd", cgroup="0::/system.slice/other-etcd.service\n")
    assert pids(shell, node, "etcd", "etcd") == ["2", "3"]


def test_a_node_that_is_a_container_in_a_pod_still_knows_its_kubelet(shell: list[str], node: Processes) -> None:
    outer = "0::/kubepods/burstable/pod" + API_UID + "/" + "a" * 64
    (node.root / "proc/self/cgroup").write_text(outer + "\n")
    node.add(1, "/usr/bin/kubelet", cgroup=outer + "/kubelet\n")
    assert pids(shell, node, "kubelet") == ["1"]


DISCOVER = (
    'KR_UNIT_DIRS={root}/units; kr_discover; kr_val text "$ETCD_TEXT"; kr_val unit "$ETCD_UNIT"; '
    'kr_val api "$APISERVER_TEXT"'
)


@pytest.mark.parametrize("installed", [True, False], ids=["distribution's unit", "no unit"])
def test_a_workloads_etcd_is_no_member_of_this_node(
    shell: list[str], node: Processes, tmp_path: Path, installed: bool
) -> None:
    (tmp_path / "units").mkdir()
    if installed:
        (tmp_path / "units/etcd.service").write_text(f"[Service]\nExecStart=/usr/bin/etcd --data-dir={tmp_path}/none\n")
    node.add(1, "etcd", "--cert-file=/nowhere.crt", cgroup=container(1, API_UID))
    node.add(2, "/tmp/etcd", "--cert-file=/nowhere.crt")
    node.add(3, "kube-apiserver", "--client-ca-file=/data/ca.crt", cgroup=container(3, API_UID))
    script = DISCOVER.format(root=tmp_path)
    seen = probe_section(shell, script, root=tmp_path, KR_SET_MANIFESTS=str(tmp_path), KR_SET_KUBELET_CONFIG="/none")
    assert (seen.value("text"), seen.value("unit"), seen.value("api")) == ("", "", "")


def test_the_runtime_section_names_only_the_nodes_own_containers(shell: list[str], node: Processes) -> None:
    node.add(7, "kube-controller-manager", exe=MANAGER, cgroup=container(7))
    node.add(8, "/usr/bin/kube-controllers", cgroup=container(8))
    node.add(9, "kube-apiserver", cgroup=container(9, API_UID))
    node.add(10, "etcd", cgroup=ETCD_UNIT)
    reported = probe_section(shell, "kr_runtime_processes", root=node.root).all("process")
    assert reported == (f"kube-controller-manager {7:064x} 1700000007",)


def test_the_log_of_another_pod_with_the_same_container_is_not_read(shell: list[str], tmp_path: Path) -> None:
    own = tmp_path / f"var/log/pods/kube-system_kube-scheduler-m1_{STATIC_UID}/kube-scheduler"
    other = tmp_path / f"var/log/pods/kube-system_kube-scheduler-2-x_{API_UID}/kube-scheduler"
    for folder in (own, other):
        folder.mkdir(parents=True)
        (folder / "0.log").write_text("x\n")
    assert probe_section(shell, 'kr_pod_log kube-scheduler; kr_val log "$KR_LOG"', root=tmp_path).value("log") == str(
        own / "0.log"
    )
