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
