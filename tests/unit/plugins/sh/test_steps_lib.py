"""Tests the repairs' sh library in every shell: overwritten files are backed up, and nothing is left half done."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest
from builders.confined import confined
from builders.sh_files import sh_text

_ROOTS = "/var/lib/kuberevive\n/run/kuberevive\n/dev/shm/kuberevive"
_LIB = sh_text("lib.sh")


def run(shell: list[str], vault: Path | str, script: str) -> subprocess.CompletedProcess[str]:
    """A repair's text with lib.sh in front; its backups go below a directory of the test."""
    assert _ROOTS in _LIB
    lib, home = _LIB.replace(_ROOTS, str(vault)), Path(str(vault).partition(" ")[0]).parent
    text = confined("\n".join(["KR_RUN=run1", "KR_STEP=try@here", lib, script, "echo @done"]), home)
    return subprocess.run([*shell, "-s"], input=text, capture_output=True, text=True, timeout=30, check=False)


def test_a_backup_keeps_the_first_version_with_its_hash(shell: list[str], tmp_path: Path) -> None:
    file = tmp_path / "etc" / "conf"
    file.parent.mkdir()
    file.write_text("first")
    script = f"kr_backup {file}; echo second >{file}; kr_backup {file}"
    done = run(shell, tmp_path / "vault", script)
    kept = tmp_path / "vault" / "run1"
    assert "@done" in done.stdout, done.stderr
    assert f"@backup {kept}" in done.stdout
    assert (kept / f"files{file}").read_text() == "first"
    assert "a7937b64b8caa58f03721bb6bacf5c78cb235febe0e70b1b84cd99541461a08e" in (kept / "sha256").read_text()
    assert oct((tmp_path / "vault").stat().st_mode)[-3:] == "700"
    assert f"try@here\tbackup {file}" in (kept / "journal").read_text()


def test_a_backup_of_a_link_keeps_what_it_leads_to(shell: list[str], tmp_path: Path) -> None:
    file, link = tmp_path / "key", tmp_path / "link"
    file.write_text("secret")
    link.symlink_to("key")
    run(shell, tmp_path / "vault", f"kr_backup {link}; : >{link}")
    kept = tmp_path / "vault" / "run1" / "files"
    assert (kept / str(link)[1:]).readlink() == Path("key")
    assert (kept / str(file)[1:]).read_text() == "secret"


def test_a_backup_goes_where_there_is_room_and_leaves_no_half_copy(shell: list[str], tmp_path: Path) -> None:
    file = tmp_path / "key"
    file.write_text("secret")
    full, free = tmp_path / "full", tmp_path / "free"
    no_space = f"""cp() {{
      for kr_to in "$@"; do :; done
      case $kr_to in {full}/*) echo half >"$kr_to"; return 1 ;; esac
      command cp "$@"
    }}"""
    done = run(shell, f"{full} {free}", f"{no_space}\nkr_backup {file}; echo new >{file}; kr_backup {file}")
    assert f"@backup {free}/run1" in done.stdout, done.stderr
    assert (free / "run1" / f"files{file}").read_text() == "secret"
    assert not list(full.rglob("key*"))
    # A later step finds the first place writable again, but the first version is kept already.
    run(shell, f"{full} {free}", f"kr_backup {file}")
    assert not list(full.rglob("key*"))
    none = run(shell, full, f"{no_space}\nkr_backup {file}")
    assert none.returncode == 3
    assert "@refused no_room" in none.stdout


@pytest.mark.parametrize("signal", ["HUP", "INT", "TERM", "PIPE"])
def test_a_signal_ends_a_step_by_way_of_its_trap(shell: list[str], tmp_path: Path, signal: str) -> None:
    key = tmp_path / "key"
    key.touch()
    done = run(shell, tmp_path / "vault", f"trap 'rm {key}' EXIT; kr_trap_signals; kill -{signal} $$; echo on")
    assert (done.returncode, done.stdout) == (143, "")
    assert not key.exists()


def test_aside_moves_and_says_where(shell: list[str], tmp_path: Path) -> None:
    data = tmp_path / "data"
    data.mkdir()
    (data / "db").write_text("x")
    done = run(shell, tmp_path / "vault", f'kr_move_away {data}; printf "%s" "$KR_MOVED_TO"')
    kept = tmp_path / "vault" / "run1" / f"files{data}"
    assert str(kept) in done.stdout
    assert (kept / "db").read_text() == "x"
    assert not data.exists()


def test_put_writes_a_whole_file_with_its_mode(shell: list[str], tmp_path: Path) -> None:
    target = tmp_path / "key"
    target.write_text("old")
    done = run(shell, tmp_path / "vault", f"printf new | kr_put {target} 600 $(id -u):$(id -g)")
    assert "@done" in done.stdout, done.stderr
    assert target.read_text() == "new"
    assert oct(target.stat().st_mode)[-3:] == "600"
    assert [path.name for path in tmp_path.iterdir() if path.name.startswith(".kuberevive")] == []


def test_put_through_a_link_writes_what_it_leads_to(shell: list[str], tmp_path: Path) -> None:
    (tmp_path / "archive").mkdir()
    real, link = tmp_path / "archive" / "cert1.pem", tmp_path / "cert.pem"
    real.write_text("old")
    link.symlink_to("archive/cert1.pem")
    done = run(shell, tmp_path / "vault", f"printf new | kr_put {link} 600 $(id -u):$(id -g)")
    assert "@done" in done.stdout, done.stderr
    assert (link.readlink(), real.read_text()) == (Path("archive/cert1.pem"), "new")
    assert sorted(p.name for p in tmp_path.rglob("*") if p.name.startswith(".kuberevive")) == []


def test_put_refuses_a_link_to_what_another_program_writes(shell: list[str], tmp_path: Path) -> None:
    (tmp_path / "..2025_01").mkdir()
    real, link = tmp_path / "..2025_01" / "tls.crt", tmp_path / "tls.crt"
    real.write_text("old")
    (tmp_path / "..data").symlink_to("..2025_01")
    link.symlink_to("..data/tls.crt")
    done = run(shell, tmp_path / "vault", f"printf new | kr_put {link} 600 0:0")
    assert f"@failed {link} is a link to {real}, which another program writes" in done.stdout
    assert (link.readlink(), real.read_text()) == (Path("..data/tls.crt"), "old")


def test_a_vault_that_someone_else_made_is_not_used(shell: list[str], tmp_path: Path) -> None:
    """In /dev/shm any user could have made it, to read keys there or to give files of his own as ours."""
    elsewhere, foreign, link, own = (tmp_path / name for name in ("elsewhere", "foreign", "link", "own"))
    for place in (elsewhere, foreign):
        (place / "run1" / "files").mkdir(parents=True)
        (place / "run1" / "files" / "key").write_text("planted")
    link.symlink_to(elsewhere)
    stand_in = 'stat() { case "$*" in *foreign*) echo 4321 ;; *) command stat "$@" ;; esac; }'
    done = run(shell, f"{foreign} {link} {own}", f"{stand_in}\nkr_backup_dir\nkr_kept /key || echo none")
    assert done.stdout.split() == [f"{own}/run1", "none", "@done"], done.stderr
    assert oct(own.stat().st_mode)[-3:] == "700"


def test_steps_side_by_side_have_one_vault(shell: list[str], tmp_path: Path) -> None:
    """A master may sign for two nodes at once: one must not take the other's trial for a full disk."""
    meanwhile = f'printf() {{ command printf "$@"; [ "$1" != x ] || rm -f {tmp_path}/first/run1/.[a-z]*; }}'
    done = run(shell, f"{tmp_path}/first {tmp_path}/second", f"{meanwhile}\nkr_backup_dir")
    assert done.stdout.split() == [f"{tmp_path}/first/run1", "@done"], done.stderr
    assert sorted(p.name for p in (tmp_path / "first" / "run1").iterdir()) == ["format", "journal"]


@pytest.mark.parametrize("lacking", ["bytes", "inodes"])
def test_a_vault_that_takes_nothing_is_passed_over(shell: list[str], tmp_path: Path, lacking: str) -> None:
    (tmp_path / "first" / "run1").mkdir(parents=True)
    stand_in = 'printf() { [ "$1" != x ] || [ -e full ] || { : >full; return 1; }; command printf "$@"; }'
    if lacking == "inodes":
        (tmp_path / "first" / "run1" / "journal").mkdir()  # no file can be made there
        stand_in = ""
    script = f"cd {tmp_path}\n{stand_in}\nkr_backup_dir"
    done = run(shell, f"{tmp_path}/first {tmp_path}/second", script)
    assert done.stdout.split() == [f"{tmp_path}/second/run1", "@done"], done.stderr


def test_where_no_lock_can_be_made_the_work_goes_on(shell: list[str], tmp_path: Path) -> None:
    (tmp_path / "run" / "work.lock").mkdir(parents=True)
    done = run(shell, tmp_path / "vault", "kr_alone work 1; echo on")
    assert done.stdout.split() == ["on", "@done"], done


def test_put_into_a_place_that_is_not_there_fails_and_says_so(shell: list[str], tmp_path: Path) -> None:
    done = run(shell, tmp_path / "vault", f"printf new | kr_put {tmp_path}/none/key 600 0:0")
    assert "@failed could not write" in done.stdout


def test_a_refusal_ends_with_its_own_code(shell: list[str], tmp_path: Path) -> None:
    done = run(shell, tmp_path / "vault", 'kr_refuse no_quorum "two of three are gone"')
    assert done.returncode == 3
    assert done.stdout == "@refused no_quorum two of three are gone\n"


def test_a_failure_ends_with_its_own_code(shell: list[str], tmp_path: Path) -> None:
    done = run(shell, tmp_path / "vault", 'kr_fail "no room"')
    assert done.returncode == 4
    assert "@failed no room" in done.stdout
    assert "@done" not in done.stdout


def test_a_wait_has_a_limit_and_says_for_what(shell: list[str], tmp_path: Path) -> None:
    done = run(shell, tmp_path / "vault", 'kr_wait 1 "the moon" false || echo over; kr_wait 1 "now" true && echo there')
    assert "waited 1 s for: the moon" in done.stdout
    assert "over" in done.stdout
    assert "there" in done.stdout


@pytest.mark.parametrize(("step", "limit"), [(1000, 5), (-1000, 0)], ids=["forward", "backward"])
def test_a_wait_does_not_mind_a_clock_that_is_set(shell: list[str], tmp_path: Path, step: int, limit: int) -> None:
    script = f"""echo 50000 >{tmp_path}/clock
    date() {{ echo $(($(cat {tmp_path}/clock) + {step})) >{tmp_path}/clock; cat {tmp_path}/clock; }}
    sleep() {{ :; }}
    second_time() {{ [ -e {tmp_path}/tried ] || {{ : >{tmp_path}/tried; return 1; }}; }}
    if kr_wait {limit} "it" second_time; then echo there; else echo over; fi"""
    done = run(shell, tmp_path / "vault", script)
    assert ("there" if limit else "over") in done.stdout


def test_one_run_waits_for_the_other_with_a_flock_of_few_words(shell: list[str], tmp_path: Path) -> None:
    """As busybox has it: -s, -x, -u, -n and no more."""
    few = """flock() { case $1 in -[sxun]) command flock "$@" ;; *) return 1 ;; esac; }"""
    hold = f"exec 8>>{tmp_path}/run/work.lock; command flock 8"
    alone = run(shell, tmp_path / "vault", f"{few}\nkr_alone work 1; echo mine")
    assert alone.stdout.split() == ["mine", "@done"], alone.stdout + alone.stderr
    waits = run(
        shell, tmp_path / "vault", f"{few}\n{hold}\n(sleep 1; command flock -u 8) &\nkr_alone work 20; echo mine"
    )
    assert waits.stdout.split() == ["mine", "@done"], waits.stdout + waits.stderr
    busy = run(shell, tmp_path / "vault", f"{few}\n{hold}\nkr_alone work 1; echo mine")
    assert (busy.returncode, "@refused busy" in busy.stdout) == (3, True), busy.stdout + busy.stderr


def test_changed_lines_are_shown_but_for_secrets_and_other_files(shell: list[str], tmp_path: Path) -> None:
    folder = tmp_path / "manifests"
    folder.mkdir()
    manifest, other = folder / "etcd.yaml", tmp_path / "admin.conf"
    for file in (manifest, other):
        file.write_text("same\n- --name=m1\n  value: hunter2\n", encoding="utf-8")
    script = "printf 'same\\n- --name=m2\\n  value: hunter3\\n' | kr_put {} 600 " + f"{os.getuid()}:{os.getgid()}"
    done = run(shell, tmp_path / "vault", f"{script.format(manifest)}\n{script.format(other)}")
    assert "@done" in done.stdout, done
    shown = [line for line in done.stdout.splitlines() if line.startswith("@diff")]
    assert shown == [f"@diff {manifest}", "@diff -- --name=m1", "@diff +- --name=m2"]


def test_a_write_removes_what_a_killed_step_had_staged(shell: list[str], tmp_path: Path) -> None:
    folder = tmp_path / "pki"
    folder.mkdir()
    of_others = {f".kuberevive.{os.getpid()}", ".kuberevive.notes"}
    for name in (*of_others, ".kuberevive.4194305"):  # no process id is that high
        (folder / name).touch()
    run(shell, tmp_path / "vault", f"echo new | kr_put {folder}/key 600 {os.getuid()}")
    assert set(os.listdir(folder)) == {*of_others, "key"}


def test_put_removes_only_the_temporary_files_of_killed_steps(shell: list[str], tmp_path: Path) -> None:
    others = {".kuberevive.conf.20270109", ".kuberevive.notes"}
    for name in (*others, ".kuberevive.99999999"):
        (tmp_path / name).touch()
    run(shell, tmp_path / "vault", f"printf new | kr_put {tmp_path}/key 600 $(id -u):$(id -g)")
    assert {path.name for path in tmp_path.glob(".kuberevive.*")} == others
