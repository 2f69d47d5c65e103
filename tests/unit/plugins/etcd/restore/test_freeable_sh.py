"""On a full disk, only real rotated logs are freed, and open files are left alone. Runs in all three shells."""

from __future__ import annotations

import shlex
import subprocess
import time
from pathlib import Path

import pytest
from builders.confined import confined
from builders.sh_files import sh_text

ROTATED = (
    "vmware-1.log",  # as the scenario disk-full has them
    "vmware-12.log",
    "vmware-vmsvc-root.1.log",
    "vmware-vmsvc-root.log",
    "syslog.1",
    "syslog.2.gz",
    "messages-20250101",
    "messages-20250102.gz",
    "app/app.log.3",
    "app/app.log-20250101.gz",
    "app/app.log.2025-01-01",
    "app/trace.log.gz",
    "httpd/access_log.4",
    "Xorg.0.log.old",
    "pods/kube-system_etcd-m1_1/etcd/0.log.20250101-120000.gz",
    "pods/kube-system_etcd-m1_1/etcd/0.log.20250101-120000",
)
KEPT = (
    "kafka/t-0/00000000000000000000.log",
    "broker/t-0/00000000000000000042.log",
    "broker/t-0/00000000000000000042.index",
    "broker/t-1/part-1.log",
    "broker/t-1/part-2.log",
    "broker/t-1/part-1.timeindex",
    "state.db.old",
    "wal/archive.99",
    "app/wal-1.log",
    "app/wal-2.log",
    "app/redo.log.1",
    "auth.log.1",
    "auth.log.2.gz",
    "secure-20250101",
    "btmp.1",
    "wtmp.1",
    "audit/audit.log.1",
    "mysql/mysqld.log.1",
    "backup/dump-20250101.gz",
    "backup/etc.tar.gz",
    "data.7",
    "lone-7.log",
    "12.log",
)


def candidates(shell: list[str], names: tuple[str, ...], age: int = 0, audit: str = "") -> dict[str, str]:
    """Path below /var/log to level, of files of 1 GB that are so many seconds old (0: of 1970). audit: KR_ARG_AUDIT."""
    written = int(time.time()) - age if age else 0
    found = "\n".join(f"2000000 {written} /var/log/{name}" for name in names)
    awk = 'awk() { busybox awk "$@"; }' if shell[0] == "busybox" else ""
    stand_ins = (
        f"{awk}\nkr_freeable_roots() {{ echo /var/log; }}\nkr_limit() {{ echo {shlex.quote(found)}; }}\n"
        f"KR_ARG_AUDIT={audit}\nkr_freeable / 1"
    )
    text = "\n".join([sh_text("reclaimable.sh"), stand_ins])
    done = subprocess.run([*shell, "-s"], input=text, capture_output=True, text=True, check=True)
    rows = [line.split("\t") for line in done.stdout.splitlines()]
    return {row[3].removeprefix("/var/log/"): row[0] for row in rows}


def take(how: str, log: Path) -> str:
    return f"kr_take {'rotated' if how == 'remove' else 'system'} {int(log.stat().st_mtime)} {log}"


def test_what_rotation_made_is_removed_and_nothing_else(shell: list[str]) -> None:
    found = candidates(shell, ROTATED + KEPT)
    assert {n for n, level in found.items() if level == "1 rotated"} == set(ROTATED) - {"vmware-vmsvc-root.log"}
    assert found["vmware-vmsvc-root.log"] == "5 system"  # the one that is being written is emptied last of all
    assert set(found) & set(KEPT) == {"lone-7.log"}
    assert found["lone-7.log"] == "5 system"  # no others like it: it is a log, not a rotated one


def test_an_audit_log_is_evidence_whatever_it_is_called(shell: list[str]) -> None:
    """A full disk ends kube-apiserver, and then nobody has the file open that --audit-log-path names."""
    log = ("k8s/requests.log", "k8s/requests-2025-01-01T00-00-00.000.log", "k8s/requests.log.1")
    others = ("k8s/requests2.log", "requests.log.1")
    assert set(candidates(shell, log + others)) == set(log + others)
    assert set(candidates(shell, log + others, audit="/var/log/k8s/requests.log")) == set(others)


@pytest.mark.parametrize(("rc", "unfinished"), [(0, False), (1, False), (124, True), (143, True)])
@pytest.mark.parametrize("search", ["kr_freeable / 1", "kr_freeable_mail / 1"])
def test_a_search_that_did_not_end_in_time_says_so(
    shell: list[str], search: str, rc: int, unfinished: bool, tmp_path: Path
) -> None:
    """Exit code 1 means that a file vanished. A busy machine cannot list 300,000 files in a look's two seconds."""
    stand_ins = f"""kr_freeable_roots() {{ echo /var/log; }}
    kr_limit() {{
      case $* in *"df -P"*) printf 'Filesystem\nx 1 1 1 1%% /\n' ;; *) echo '2000000 1 /var/log/syslog.1'; \
return {rc} ;; esac
    }}
    {search}"""
    ladder_sh = sh_text("reclaimable.sh").replace("/var/spool/postfix/maildrop", str(tmp_path))
    text = "\n".join([ladder_sh, stand_ins])
    done = subprocess.run([*shell, "-s"], input=text, capture_output=True, text=True, check=True)
    levels = [line.split("\t")[0] for line in done.stdout.splitlines()]
    assert levels == [
        *(["1 rotated"] if search == "kr_freeable / 1" else []),
        *(["9 unfinished"] if unfinished else []),
    ]


def test_what_was_rotated_today_goes_late(shell: list[str]) -> None:
    assert set(candidates(shell, ("syslog.1", "vmware-1.log", "vmware-2.log"), age=3600).values()) == {"4 recent"}


@pytest.mark.parametrize("by", ["other", "logger", "nobody"])
@pytest.mark.parametrize("how", ["remove", "empty"])
def test_what_another_process_has_open_is_left_alone(shell: list[str], tmp_path: Path, by: str, how: str) -> None:
    """By device and inode, for in a container the same file has another path."""
    log, seen = tmp_path / "app.log.1", tmp_path / "seen-in-the-container"
    log.write_text("x" * 999 + "\n")  # the tail of uutils prints only whole lines
    seen.hardlink_to(log)
    text = sh_text("reclaimable.sh").replace("KR_LOGGERS='", "KR_LOGGERS='tail|" if by == "logger" else "KR_LOGGERS='")
    text += sh_text("disk_space.sh").replace("kr_disk_space </dev/null", "").replace("/var/crash/*", f"{tmp_path}/*")
    script = f"KR_KEEP= KR_OPEN=$(kr_open_files 60)\nif {take(how, log)}; then echo $KR_VERB; else echo left; fi"
    lib = sh_text("lib.sh")
    holder = subprocess.Popen(["tail", "-f", str(seen)], stdout=subprocess.PIPE) if by != "nobody" else None
    try:
        assert holder is None or (holder.stdout and holder.stdout.read(1)), "tail has opened the file"
        done = subprocess.run(
            [*shell, "-s"],
            input=confined("\n".join(["KR_RUN=r", "KR_STEP=s", lib, text, script]), tmp_path),
            capture_output=True,
            text=True,
            check=False,
        )
    finally:
        if holder is not None:
            holder.kill()
            holder.communicate()
    verb = {"other": "left", "logger": "emptied", "nobody": "removed" if how == "remove" else "emptied"}[by]
    assert done.stdout.strip() == verb, done
    assert (log.exists() and log.stat().st_size == 1000) is (verb == "left")


@pytest.mark.parametrize("swapped", ["directory", "file", "root"])
@pytest.mark.parametrize("how", ["remove", "empty"])
def test_a_link_that_was_put_there_since_the_search_leads_to_no_loss(
    shell: list[str], tmp_path: Path, swapped: str, how: str
) -> None:
    """An application may write into its own directory below /var/log at any moment."""
    logs, victim = tmp_path / "logs" / "app", tmp_path / "victim"
    for directory in (logs, victim):
        directory.mkdir(parents=True)
        (directory / "app.log.1").write_text("x" * 1000)
    if swapped == "root":  # an administrator has /var/log on another disk
        swap = ""
        (tmp_path / "logs").rename(tmp_path / "disk")
        (tmp_path / "logs").symlink_to("disk")
    elif swapped == "directory":
        swap = f"mv {logs} {tmp_path}/gone; ln -s {victim} {logs}"
    else:
        swap = f"ln -sf {victim}/app.log.1 {logs}/app.log.1"
    text = sh_text("disk_space.sh").replace("kr_disk_space </dev/null", "")
    text = text.replace("/var/crash/*", f"{tmp_path}/*")
    script = f"""KR_LADDER_ROOTS='/nowhere {tmp_path}/logs' KR_KEEP=
    kr_open_by() {{ {swap or ":"}; return 1; }}
    if {take(how, logs / "app.log.1")}; then echo $KR_VERB; else echo left; fi"""
    lib = sh_text("lib.sh")
    text = confined("\n".join(["KR_RUN=r", "KR_STEP=s", lib, text, script]), tmp_path)
    done = subprocess.run([*shell, "-s"], input=text, capture_output=True, text=True, check=False)
    assert (victim / "app.log.1").read_text() == "x" * 1000
    if swapped == "root":
        assert done.stdout.strip() == {"remove": "removed", "empty": "emptied"}[how], done
        there = tmp_path / "disk" / "app" / "app.log.1"
        assert (there.stat().st_size if there.exists() else None) == (None if how == "remove" else 0)
    elif (swapped, how) != ("file", "remove"):  # of a link only itself would go
        assert done.stdout.strip() == "left", done


@pytest.mark.parametrize(("rc", "removed"), [(0, True), (1, True), (124, False), (143, False)])
def test_nothing_is_removed_where_not_all_open_files_are_known(
    shell: list[str], tmp_path: Path, rc: int, removed: bool
) -> None:
    """rc 1 is a process that ended meanwhile; GNU's timeout ends with 124, busybox's with 143."""
    (tmp_path / "app.log.1").write_text("x")
    stand_ins = f"""kr_limit() {{ return {rc}; }}
    kr_free() {{ echo 1; }}
    kr_ifree() {{ echo 1; }}
    kr_name_rest() {{ :; }}
    KR_ARG_FILES='1\t2\t1\t{int((tmp_path / "app.log.1").stat().st_mtime)}\trotated\t{tmp_path}/app.log.1'
    kr_disk_space </dev/null"""
    text = sh_text("disk_space.sh").replace("kr_disk_space </dev/null", stand_ins)
    text = text.replace("/var/crash/*", f"{tmp_path}/*")
    head = ["KR_RUN=r", "KR_STEP=s", "KR_ARG_WANTS='bytes 2 2 0 /'", *map(sh_text, ("lib.sh", "reclaimable.sh"))]
    done = subprocess.run(
        [*shell, "-s"],
        input=confined("\n".join([*head, text]), tmp_path),
        capture_output=True,
        text=True,
        check=False,
    )
    assert (tmp_path / "app.log.1").exists() is not removed, done
    assert ("@failed finding out which files are in use took more than 60 s" in done.stdout) is not removed
