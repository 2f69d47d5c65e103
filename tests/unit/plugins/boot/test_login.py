"""The next sshd, by what `sshd -T` of OpenSSH 9.2 prints. The scenario next-boot-site asks the real program."""

from __future__ import annotations

import pytest
from builders.boot_probe import probed
from builders.next_boot import answer, changes, with_boot
from builders.probe_functions import tool

USUAL = {
    "listenaddress": "[::]:22\nlistenaddress 0.0.0.0:22",
    "permitrootlogin": "without-password",
    "pubkeyauthentication": "yes",
    "passwordauthentication": "yes",
    "trustedusercakeys": "none",
    "authorizedkeyscommand": "none",
    "authenticationmethods": "any",
    "authorizedkeysfile": "keys/%u",
}


def with_sshd(home, text, effective=None, said="", options=""):
    """The lab's worker with a new file of sshd. effective: what sshd makes of it, if that is not its own lines.

    said: the complaint with which sshd rejects the file.
    """
    (home / "keys").mkdir()
    (home / "keys" / "root").write_text("a key\n")
    (file := home / "site.conf").write_text(f"{text}\n")
    own = [line.replace("=", " ").strip().split(" ", 1) for line in text.splitlines()]
    merged = {**USUAL, **({key.lower(): value for key, value in own} if effective is None else effective)}
    lines = [f"debug2: load_server_config: filename {file}\r"]
    lines += [f"debug3: reprocess config:{at} setting {key} {value}\r" for at, (key, value) in enumerate(own, 1)]
    lines += [f"{key} {value}" for key, value in merged.items()]
    (home / "said").write_text(f"{said.format(file)}\r\n" if said else "\n".join(lines))
    tool(home / "bin", "sshd", f'printf "%s|" "$@" >{home}/asked; cat {home}/said; exit {255 if said else 0}')
    tool(home / "bin", "getent", f"echo root:x:0:0::{home}:/bin/sh")
    tool(home / "bin", "id", "echo root")
    unit = f'Environment="OPTIONS={options}"\nExecStart={home}/bin/sshd -D $OPTIONS'
    return probed(home, "kr_session() { :; }; kr_boot_sshd", units={"sshd": unit})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "effective"),
    [
        ("PasswordAuthentication no", None),
        ("PermitRootLogin no", {}),  # an earlier line, or a Match, overrules it
        ("AllowGroups ops root", {"allowgroups": "ops\nallowgroups root"}),
        ("AllowUsers ops r*t", None),
        ("Port 22\nPort 2222", {"listenaddress": "0.0.0.0:22\nlistenaddress 0.0.0.0:2222", "port": "22\nport 2222"}),
        ("ListenAddress 10.77.0.21", {"listenaddress": "10.77.0.21:22"}),
        ("AuthorizedKeysFile /etc/ssh/gone/%u %h/keys/%u", None),
        ("AuthorizedKeysFile none\nAuthorizedKeysCommand /bin/true hunter2", None),
    ],
)
def test_a_setting_that_lets_this_login_in_raises_no_alarm(tmp_path, text, effective):
    cluster = with_sshd(tmp_path, text, effective)
    facts = cluster.node("w1").boot
    assert (bool(facts.login["listenaddress"]), answer(cluster)) == (True, [])
    assert "hunter2" not in repr((facts.login, facts.texts))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "effective"),
    [
        ("PermitRootLogin no", None),
        ("AllowGroups sudo ops", None),
        ("DenyGroups root", None),
        ("AllowUsers ops", None),
        ("DenyUsers root", None),
        ("Port 2222", {"listenaddress": "0.0.0.0:2222", "port": "2222"}),
        ("ListenAddress 10.77.0.2", {"listenaddress": "10.77.0.2:22"}),
        ("ListenAddress 0.0.0.0:2222", None),
        ("AuthorizedKeysFile /etc/ssh/gone/%u", None),
        ("PubkeyAuthentication=no", None),
        ("permitrootlogin no", None),
        ("ForceCommand internal-sftp", None),
    ],
)
def test_a_setting_that_shuts_this_login_out_is_named_and_left_to_the_operator(tmp_path, text, effective):
    cluster = with_sshd(tmp_path, text, effective)
    (said,) = answer(cluster)
    start = "critical boot.setting_rejected: sshd does not accept this login any more"
    assert (said, changes(cluster)) == (f"{start}: {text.replace('=', ' ')} in {tmp_path}/site.conf:1", "")


def test_without_keys_a_password_may_be_left(tmp_path):
    said = answer(with_sshd(tmp_path, "PermitRootLogin yes\nPubkeyAuthentication no"))
    assert said[-1].startswith("unknown: sshd may not accept this login any more: PubkeyAuthentication no")


@pytest.mark.parametrize("text", ["ChrootDirectory /srv/%u", "ForceCommand /usr/bin/record hunter2"])
def test_a_login_that_may_get_no_shell_is_unknown(tmp_path, text):
    cluster = with_sshd(tmp_path, text)
    assert answer(cluster)[-1].startswith(f"unknown: sshd may not accept this login any more: {text[:15]}")
    assert "hunter2" not in repr(cluster.node("w1").boot.texts) + repr(cluster.node("w1").boot.login)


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
    assert answer(cluster)[-1].endswith("has changed, and sshd -T says listenaddress 0.0.0.0:2222")


def test_files_with_which_the_node_has_booted_raise_no_alarm(tmp_path):
    cluster = with_sshd(tmp_path, "ForceCommand /usr/bin/record\nAllowUsers ops")
    assert answer(with_boot(cluster, stamps=dict.fromkeys(cluster.node("w1").boot.all("files.sshd"), (1, 1)))) == []
