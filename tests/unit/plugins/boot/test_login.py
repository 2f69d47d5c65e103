"""The next sshd, by what `sshd -T` of OpenSSH 9.2 prints. The scenario next-boot-site asks the real program."""

from __future__ import annotations

import pytest
from builders.boot_probe import probed
from builders.next_boot import answer, changes, with_boot
from builders.probe_functions import tool

USUAL = {"listenaddress": "[::]:22\nlistenaddress 0.0.0.0:22", "authorizedkeysfile": "keys/%u"}
CONFIG, PID = "/etc/ssh/sshd_config.d/site.conf", "/run/sshd.pid"


def with_sshd(home, text, effective=None, said="", options=""):
    """The lab's worker with a new file of sshd. effective: what sshd makes of it, if that is not its own lines.

    said: the error with which sshd rejects the file.
    """
    (home / "keys").mkdir()
    (home / "keys" / "root").write_text("a key\n")
    (file := home / "site.conf").write_text(f"{text}\n")
    own = [line.replace("=", " ").strip().split(" ", 1) for line in text.splitlines()]
    merged = {**USUAL, **({key.lower(): value for key, value in own} if effective is None else effective)}
    lines = [f"debug2: load_server_config: filename {file}\r"]
    (home / "pid").touch()
    lines += [f"debug3: reprocess config:{at} setting {key} {value}\r" for at, (key, value) in enumerate(own, 1)]
    lines += [f"{key} {value}" for key, value in merged.items()] + [f"pidfile {home}/pid"]
    (home / "said").write_text(f"{said.format(file)}\r\n" if said else "\n".join(lines))
    tool(home / "bin", "sshd", f'printf "%s|" "$@" >{home}/asked; cat {home}/said; exit {255 if said else 0}')
    tool(home / "bin", "getent", f"echo root:x:0:0::{home}:/bin/sh")
    unit = f'Environment="OPTIONS={options}"\nExecStart={home}/bin/sshd -D $OPTIONS'
    return probed(home, "kr_session() { :; }; kr_boot_sshd", units={"sshd": unit})


def dated(cluster, changed, read, path=CONFIG):
    """The file of sshd has changed, and sshd has last read its files, so many seconds after the boot."""
    booted = cluster.node("w1").boot.booted
    lists = {"files.sshd": (path,), "sshd_pid_file": (PID,)}
    stamps = {path: (booted + changed, 9), PID: (booted + read if read else 0, 9)}
    return with_boot(cluster, lists=lists, stamps=stamps)


@pytest.mark.parametrize("text", ["AllowUsers ops", "X11Forwarding no", "ForceCommand /usr/bin/record hunter2"])
@pytest.mark.parametrize("read", [5, 0], ids=["read at the boot", "no PID file"])
def test_a_change_that_sshd_has_not_read_is_named_and_left_to_the_operator(tmp_path, text, read):
    cluster = with_sshd(tmp_path, text)
    facts = cluster.node("w1").boot
    assert facts.all("files.sshd")[-1] == f"{tmp_path}/site.conf"
    assert facts.all("sshd_pid_file") == (f"{tmp_path}/pid",)
    assert f"{tmp_path}/pid" in facts.stamps
    assert "hunter2" not in repr((facts.login, facts.texts))
    cluster = dated(cluster, changed=600, read=read)
    assert answer(cluster)[-1].startswith(f"unknown: sshd has not read the change of {CONFIG}")
    assert changes(cluster) == ""


def test_a_change_with_which_sshd_has_accepted_this_login_raises_no_alarm(tmp_path):
    assert answer(dated(with_sshd(tmp_path, "AllowUsers root"), changed=600, read=700)) == []


def test_a_drop_in_that_was_removed_is_noticed_by_its_directory(tmp_path):
    (directory := tmp_path / "site.conf.d").mkdir()
    cluster = with_sshd(tmp_path, "Port 22")
    facts = cluster.node("w1").boot
    assert str(directory) in facts.all("files.sshd")
    assert str(directory) in facts.stamps
    cluster = dated(cluster, changed=600, read=5, path="/etc/ssh/sshd_config.d")
    assert answer(cluster)[-1].startswith("unknown: sshd has not read the change of /etc/ssh/sshd_config.d")


def test_a_file_of_the_package_raises_no_alarm(tmp_path):
    cluster = with_sshd(tmp_path, "AllowUsers root")
    assert answer(dated(cluster, changed=600, read=5, path="/usr/lib/systemd/system/ssh.service")) == []


@pytest.mark.parametrize(
    ("text", "said", "shown"),
    [
        ("Match Groups sftponly\n  ForceCommand internal-sftp", "{} line 1: Bad Match condition", "Groups sftponly in"),
        ("Port 22\nMatch Adress 10.0.0.0/8\nPermitRootLogin yes", "{} line 2: Bad Match", "Adress 10.0.0.0/8 in"),
        ("AllowGroup admins", "{}: line 1: Bad configuration option: AllowGroup", "correct AllowGroup admins in"),
        ("ForceComand login hunter2", "{}: line 1: Bad configuration option", "correct ForceComand login ... in"),
    ],
)
def test_a_line_that_sshd_rejects_is_shown_and_never_edited(tmp_path, text, said, shown):
    cluster = with_sshd(tmp_path, text, said=said)
    (line,) = answer(cluster)
    assert (line.startswith("critical"), f"{shown} {tmp_path}/site.conf:" in line, changes(cluster)) == (True, True, "")


def test_sshd_is_asked_with_the_options_of_its_unit_but_without_its_log(tmp_path):
    cluster = with_sshd(tmp_path, "X11Forwarding no", {"listenaddress": "0.0.0.0:2222"}, options="-p 2222 -E /l -oA=b")
    assert (tmp_path / "asked").read_text().endswith("|-ddd|-p|2222|-oA=b|")
    assert "sshd would listen at 0.0.0.0:2222" in answer(dated(cluster, changed=600, read=700))[-1]


def test_files_with_which_the_node_has_booted_raise_no_alarm(tmp_path):
    cluster = with_sshd(tmp_path, "ForceCommand /usr/bin/record\nAllowUsers ops")
    assert answer(dated(cluster, changed=-60, read=0)) == []
