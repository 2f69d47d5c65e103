"""What must be on the disk, and what must not be done yet, in case the power is cut in the middle of a script."""

from __future__ import annotations

import subprocess
import tarfile
from pathlib import Path

import pytest
from builders.confined import confined
from builders.etcd_node import MANIFEST, etcd_node
from builders.probe_functions import probe_section
from builders.putting import sent_by
from builders.sh_files import sh_text
from builders.small_steps import Machine


@pytest.fixture
def machine(shell: list[str], tmp_path: Path) -> Machine:
    return Machine(tmp_path, shell)


def logged(machine: Machine, *names: str) -> str:
    """sh by which each call of these programs is written to the file calls."""
    return "".join(f'{name}() {{ echo "{name} $*" >>{machine.root}/calls; env {name} "$@"; }}\n' for name in names)


def calls(machine: Machine) -> list[str]:
    return (machine.root / "calls").read_text().splitlines()


@pytest.mark.needs("root")
def test_a_backup_is_on_the_disk_before_its_file_is_replaced(machine: Machine) -> None:
    key = machine.root / "ca.key"
    key.write_text("old")
    script = f"{logged(machine, 'dd', 'mv')}kr_backup {key}; echo new | kr_put {key} 600 0:0"
    assert machine.run("journal.sh", script).done
    flushed = next(
        n
        for n, call in enumerate(calls(machine))
        if f"of={machine.root}/vault/run1/files{key} conv=notrunc,fsync" in call
    )
    assert flushed < next(n for n, call in enumerate(calls(machine)) if call.startswith("mv -f"))


def test_what_goes_to_another_file_system_is_on_it_before_it_is_removed(machine: Machine) -> None:
    (machine.root / "data").mkdir()
    assert machine.run(
        "journal.sh", f"{logged(machine, 'sync', 'rm')}kr_carry {machine.root}/data {machine.root}/bin/data"
    ).done
    assert calls(machine)[:2] == [f"sync -f {machine.root}/bin/data", f"rm -rf {machine.root}/data"]


def test_no_other_file_system_is_waited_for_where_sync_takes_no_paths(machine: Machine) -> None:
    file = machine.root / "admin.conf"
    before = (file.read_text(), file.stat().st_mtime_ns)
    old = f'sync() {{ [ "${{1:-}}" != -f ] && echo "sync of all" >>{machine.root}/calls; }}\n{logged(machine, "dd")}'
    assert machine.run("journal.sh", f"{old}kr_flush /missing {file}; kr_flush_tree {machine.root}/bin").done
    assert calls(machine) == [f"dd if=/dev/null of={file} conv=notrunc,fsync"]
    assert (file.read_text(), file.stat().st_mtime_ns) == before


@pytest.mark.parametrize("has_room", [True, False])
def test_mails_are_not_removed_while_their_archive_is_only_in_memory(machine: Machine, has_room: bool) -> None:
    queue = machine.root / "maildrop"
    queue.mkdir()
    for number in range(150):
        (queue / str(number)).write_text(f"mail {number}")
    # No inode is free until mails are removed.
    full = f'[ {int(has_room)} = 1 ] && [ "$(ls {queue} | wc -l)" -lt 150 ]'
    before = f"""mkdir() {{ case $* in */vault*) {full} || return 1 ;; esac; env mkdir "$@"; }}
    kr_freeable_mail() {{ printf '8 mail\\t150\\tpack\\t{queue}\\n'; }}"""
    machine.places["kr_disk_space </dev/null"] = Path("kr_pack_mail .")
    assert machine.run("disk_space.sh", before).changed is has_room
    if has_room:
        with tarfile.open(f"{machine.root}/vault/run1/files{queue}.tar.gz") as archive:
            assert len(archive.getnames()) == 150
    left = {path.name: path.read_text() for path in queue.iterdir()}
    assert left == ({} if has_room else {str(number): f"mail {number}" for number in range(150)})
    assert not list((machine.root / "run").rglob("*.tar.gz"))


def test_a_kubelet_is_not_enabled_while_it_would_start_a_lost_member(machine: Machine) -> None:
    machine.program(
        "systemctl",
        f'echo "$*" >>{machine.root}/calls; case $1 in is-*) echo disabled ;; show) echo X=disabled ;; esac',
    )
    started = machine.run("kubelet_start.sh", "kr_kubelet_healthy() { false; }", etcd_loose="m2", healthz="")
    assert started.refused
    assert started.refused[0] == "etcd_not_held"
    enabled = machine.run("service_start.sh", start="", enable="containerd kubelet", lost="m2")
    assert "before that of m2 is held" in enabled.lines[-1]
    assert [call for call in calls(machine) if call.startswith("enable")] == ["enable containerd.service"]


@pytest.mark.needs("root")
@pytest.mark.parametrize(("failing", "is_noted"), [("mv", True), ("chown", False)])
def test_an_api_server_is_noted_right_before_its_keys_are_replaced(
    machine: Machine, failing: str, is_noted: bool
) -> None:
    args = {"what": "it", "file": machine.root / "secrets.conf", "mode": "600", "owner": "0:0", "content": "eA=="}
    runs = f"kr_find_own() {{ KR_PIDS=$$; }}; {failing}() {{ false; }}"
    assert machine.run("encryption_config.sh", runs, **args).failure
    assert (machine.root / "run/replaced-keys").exists() is is_noted


@pytest.mark.needs("root")
def test_a_member_has_its_note_from_before_its_manifest_is_moved(shell: list[str], tmp_path: Path) -> None:
    hold = sh_text("etcd_hold.sh")
    with etcd_node(tmp_path, MANIFEST) as node:
        (tmp_path / "kuberevive-held").mkdir()
        (tmp_path / "kuberevive-held/etcd-why").write_text("empty 0 0 1 of the data before its replacement\n")
        node.run(shell, "hold", text=f"{hold}\nkr_move_manifest() {{ kill -9 $$; }}", WHY="unusable panic")
        assert node.read("kuberevive-held/etcd-why").startswith("unusable 0 3 ")


@pytest.mark.needs("root")
def test_a_note_that_cannot_be_rewritten_stays(shell: list[str], tmp_path: Path) -> None:
    with etcd_node(tmp_path, MANIFEST) as node:
        node.run(shell, "hold", WHY="restoring run1 from m1")
        hold = sh_text("etcd_hold.sh") + "\nchown() { false; }"
        assert node.run(shell, "removed", text=hold, WHY="removed by a restore").returncode == 4
        assert node.read("kuberevive-held/etcd-why").startswith("restoring ")


def test_the_probe_sees_a_script_that_outlives_its_run(shell: list[str], tmp_path: Path) -> None:
    text = confined(f"{sh_text('lib.sh')}\n( kr_alone control_plane 1; echo locked; read -r _ )", tmp_path)
    look = confined(f"{sh_text('host.sh')}\nkr_host_repairing", tmp_path)
    with subprocess.Popen([*shell, "-c", text], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as script:
        assert script.stdout
        assert script.stdout.readline() == b"locked\n"
        assert probe_section(shell, look).value("repairing") == "yes"
    assert probe_section(shell, look).value("repairing") == ""


@pytest.mark.parametrize("place", ["vault", "run", "shm"])
def test_the_probe_sees_an_unfinished_repair_among_our_backups(shell: list[str], tmp_path: Path, place: str) -> None:
    mark = tmp_path / place / "run1" / "unfinished-images"
    mark.parent.mkdir(parents=True)
    mark.touch()
    look = confined(f"{sh_text('host.sh')}\nkr_host_unfinished", tmp_path)
    assert probe_section(shell, look).value("unfinished") == str(mark)
    assert probe_section(shell, f"id() {{ echo 4711; }}\n{look}").value("unfinished") == ""


@pytest.mark.needs("root")
@pytest.mark.parametrize("tail", ["\0" * 25, 'clusterDomain: "clus'], ids=["NUL bytes", "half a string"])
def test_a_configuration_with_a_damaged_end_is_not_taken_for_repaired(machine: Machine, tail: str) -> None:
    """Seed 5 of tests/chaos."""
    path, whole = machine.root / "config.yaml", "kind: KubeletConfiguration"
    path.write_text(f"{whole}\n{tail}")
    machine.program("systemctl", "exit 0")
    rejected = "" if "\0" in tail else f"{path.stat().st_size} {int(path.stat().st_mtime)}"
    args = sent_by("kubelet_config", path=path, content=whole, rejected=rejected)
    assert [machine.run("file_put.sh", **args).changed for _ in range(2)] == [True, False]
    assert path.read_text() == f"{whole}\n"


def test_that_the_kubelet_was_stopped_is_reported_as_a_change(machine: Machine) -> None:
    machine.program("systemctl", f'echo "$*" >>{machine.root}/calls')
    answer = machine.run("kubelet_stop.sh")
    assert (answer.changed, answer.lines, calls(machine)) == (True, ["stopped the kubelet"], ["stop kubelet.service"])
