"""Copies and reads in which uutils differ from GNU's coreutils."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from builders.probe_functions import probe_output
from builders.small_steps import Machine


@pytest.mark.needs("root")
def test_saving_a_link_keeps_its_owner_and_the_mode_of_its_target(shell: list[str], tmp_path: Path) -> None:
    file, link = tmp_path / "file", tmp_path / "link"
    file.touch()
    file.chmod(0o644)
    link.symlink_to(file)
    os.lchown(link, 12, 34)
    (tmp_path / "step.sh").write_text(f"kr_backup {link}\n")
    assert Machine(tmp_path, shell).run(str(tmp_path / "step.sh")).done
    saved = Path(f"{tmp_path}/vault/run1/files{link}")
    assert (saved.readlink(), saved.lstat().st_uid, saved.lstat().st_gid) == (file, 12, 34)
    assert file.stat().st_mode & 0o777 == 0o644


def test_saved_files_keep_their_mode_from_memory_to_disk(shell: list[str], tmp_path: Path) -> None:
    memory, disk = tmp_path / "run/run1/files", tmp_path / "vault/run1/files"
    for folder in (memory, disk):
        folder.mkdir(parents=True)
    (memory / "file").touch()
    (memory / "file").chmod(0o644)
    Machine(tmp_path, shell, places={"kr_disk_space </dev/null": Path("kr_move_backups")}).run("disk_space.sh")
    assert (disk / "file").stat().st_mode & 0o777 == 0o644


def test_a_block_with_a_newline_is_given_whole(shell: list[str], tmp_path: Path) -> None:
    (tmp_path / "db").write_text("a\n" + "b" * 4094)
    given = Machine(tmp_path, shell).run("etcd_give.sh", do="give", files=f"1 {tmp_path}/db").rest
    assert given[2].count("b") == 4094


def test_the_end_of_a_large_database_is_read_in_time(shell: list[str], tmp_path: Path) -> None:
    with (tmp_path / "db").open("wb") as sparse:
        sparse.seek(2**36)
        sparse.write(b"\n\x01")
    said = probe_output(shell, f"kr_etcd_bolt {tmp_path}/db 'BEGIN {{ if (read(2^36, 2)) print number(0, 2) }}'")
    (tmp_path / "db").unlink()
    assert said == "266\n"


@pytest.mark.needs("root")
@pytest.mark.parametrize("call", ["kr_clone @", "kr_carry @", "kr_move_backups", "mkdir -p @; kr_move_backups"])
def test_a_link_in_a_copied_directory_keeps_its_owner(shell: list[str], tmp_path: Path, call: str) -> None:
    memory, disk = tmp_path / "run/run1/files", tmp_path / "vault/run1/files"
    for folder in (memory / "a b", disk.parent):
        folder.mkdir(parents=True)
    (memory / "a b/link").symlink_to("elsewhere")
    os.lchown(memory / "a b/link", 12, 34)
    places = {"kr_disk_space </dev/null": Path(call.replace("@", f"{memory} {disk}"))}
    Machine(tmp_path, shell, places=places).run("disk_space.sh")
    copy = (disk / "a b/link").lstat()
    assert (copy.st_uid, copy.st_gid) == (12, 34)


def test_a_name_in_latin_1_hides_no_crowded_directory(shell: list[str]) -> None:
    script = r"""kr_freeable_mail() { :; }
    kr_limit() { awk 'BEGIN { for (i = 0; i < 12000; i++) print (i < 2000 ? "/\351/f" : "/a/f") }'; }
    kr_host_inodes /none | tr '\351' e"""
    assert probe_output(shell, script) == "val\tcrowd\t10000 /a\nval\tcrowd\t2000 /e\n"


def test_a_name_in_latin_1_hides_no_setting_of_the_kubelet(shell: list[str], tmp_path: Path) -> None:
    for name, pods in ((b"10.conf", 1), (b"9-\xe9.conf", 3), (b"20.conf", 2)):
        (tmp_path / os.fsdecode(name)).write_text(f"maxPods: {pods}\n")
    script = f"""KUBELET_CONFIG= KUBELET_SETTINGS= KUBELET_TEXT="$NL--config-dir={tmp_path}$NL"
    kr_setting maxPods; echo $KR_PICK"""
    assert probe_output(shell, script) == "3\n"
