"""Copies of admin.conf: whose key goes where, in every shell. What was judged is what is touched, and nothing else."""

from __future__ import annotations

import base64
import hashlib
import os
import pwd
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from builders.pki_host import Host
from builders.rewritten import FORMS

pytestmark = pytest.mark.needs("openssl")

ADMIN = "/O=system:masters/CN=kubernetes-admin"


@pytest.fixture
def host(shell: list[str], public_path: Path) -> Host:
    """A master. Where the tests do not run as root, its files count as root's all the same."""
    made = Host(public_path, shell)
    if os.getuid():
        made.command("stat", f'case "$2" in "%u %g %a") echo 0 0 700 ;; *) exec {shutil.which("stat")} "$@" ;; esac')
    made.kubeconfig(public_path / "admin.conf", *made.sign("new", ADMIN, days="365"))
    return made


def digest(crt: Path) -> str:
    """As the controller names the certificate that it judged."""
    return hashlib.sha256(base64.b64encode(crt.read_bytes())).hexdigest()


def refresh(host: Host, *rows: str) -> subprocess.CompletedProcess[str]:
    return host.run("kubeconfig_refresh", admin=host.root / "admin.conf", ca=host.ca, copies=list(rows))


def key_of_admin(host: Host) -> str:
    return (host.root / "admin.conf").read_text().split("client-key-data: ")[1].strip()


def copy_of(host: Host, name: str = "config", **values: Any) -> tuple[Path, str]:
    """A stale copy, and the hash of its certificate."""
    stale = host.sign("old", ADMIN)
    return host.kubeconfig(host.root / name, *stale, **values), digest(stale[0])


def test_a_copy_is_refreshed_and_nothing_else_in_it(host: Host) -> None:
    foreign = host.kubeconfig(host.root / "x", *host.sign("foreign", "/CN=somebody")).read_text()
    other = foreign.partition("users:\n")[2].replace("name: u", "name: other")
    copy, sha = copy_of(host, extra=other)
    copy.chmod(0o644)
    before = copy.read_text()
    done = refresh(host, f"root|{sha}|{copy}")
    assert done.stdout.splitlines()[-1] == "@done", done
    lines, now = before.splitlines(), copy.read_text().splitlines()
    changed = [n for n, (a, b) in enumerate(zip(lines, now, strict=True)) if a != b]
    assert changed == [len(lines) - 2, len(lines) - 1]
    assert now[-2:] == (host.root / "admin.conf").read_text().splitlines()[-2:]
    assert copy.stat().st_mode & 0o777 == 0o600  # an administrator's key is for nobody else
    assert (host.root / "vault/run/files" / str(copy).lstrip("/")).read_text() == before
    again = refresh(host, f"root|{sha}|{copy}")
    assert again.stdout.splitlines() == ["@done"]


@pytest.mark.parametrize("form", ["json", "flow style"])
def test_a_copy_in_another_form_is_refreshed_where_it_stands(host: Host, form: str) -> None:
    """Among hundreds of users, for each of which no program is started."""
    copy, sha = copy_of(host)
    config = yaml.safe_load(copy.read_text())
    other = host.kubeconfig(host.root / "x", *host.sign("stranger", "/CN=stranger"))
    user = yaml.safe_load(other.read_text())["users"][0]["user"]
    config["users"] = [*({"name": f"u{n}", "user": dict(user)} for n in range(200)), *config["users"]]
    copy.write_text(FORMS[form](yaml.safe_dump(config)) + "\n")
    host.command("openssl", f'echo >>{host.root}/calls; exec {shutil.which("openssl")} "$@"')
    done = refresh(host, f"root|{sha}|{copy}")
    assert done.stdout.splitlines()[-1] == "@done", done
    config["users"][-1]["user"] = yaml.safe_load((host.root / "admin.conf").read_text())["users"][0]["user"]
    assert copy.read_text() == FORMS[form](yaml.safe_dump(config)) + "\n"
    assert len((host.root / "calls").read_text()) < 30


def test_what_was_emptied_since_it_was_looked_at_does_not_receive_admin_conf(host: Host) -> None:
    copy, sha = copy_of(host)
    copy.write_text("")
    done = refresh(host, f"root|{sha}|{copy}")
    assert "@refused changed" in done.stdout
    assert copy.read_text() == ""


def test_only_roots_own_is_filled_where_it_was_empty(host: Host) -> None:
    copy = host.root / "config"
    copy.write_text("")
    assert "@refused changed" in refresh(host, f"nobody|empty|{copy}").stdout
    assert copy.read_text() == ""
    done = refresh(host, f"root|empty|{copy}")
    assert done.stdout.splitlines()[-1] == "@done", done
    assert copy.read_text() == (host.root / "admin.conf").read_text()
    copy.write_text("something\n")
    assert "@refused changed" in refresh(host, f"root|empty|{copy}").stdout


def test_another_certificate_than_the_judged_one_is_left_alone(host: Host) -> None:
    (host.root / "b").mkdir()
    elsewhere = Host(host.root / "b", host.shell)
    old = elsewhere.sign("old", ADMIN)
    copy = elsewhere.kubeconfig(host.root / "config", *old)
    before = copy.read_text()
    for sha in (digest(old[0]), "ab" * 32):  # of another CA; and one that is not there
        assert "@refused changed" in refresh(host, f"root|{sha}|{copy}").stdout
        assert copy.read_text() == before


@pytest.mark.needs("root")
@pytest.mark.parametrize("made", ["directory of another", "writable for all", "link to a directory of another"])
def test_what_others_can_change_by_now_is_not_roots_own(host: Host, made: str) -> None:
    place = host.root / "home"
    place.mkdir()
    stale = host.sign("old", ADMIN)
    copy = host.kubeconfig(place / "config", *stale)
    named = copy
    if made.startswith("writable"):
        place.chmod(0o777)
    else:
        os.chown(place, 65534, 65534)
    if made.startswith("link"):
        (host.root / "kube").symlink_to(place)
        named = host.root / "kube/config"
    done = refresh(host, f"root|{digest(stale[0])}|{named}")
    assert "can now be changed by users other than root" in done.stdout
    assert key_of_admin(host) not in copy.read_text()


def _as_user(host: Host, reported: str) -> str:
    """su: with the rights of nobody, whoever is asked for; told: what is done just before."""
    user = pwd.getpwnam("nobody").pw_name
    drop = f"setpriv --reuid={user} --regid=65534 --clear-groups " if os.getuid() == 0 else ""
    host.command("su", f'{reported}\nshift 4\nexec {drop}/bin/sh -c "$1"')
    return user


@pytest.mark.needs("root", "setpriv")
@pytest.mark.parametrize("swapped", [False, True], ids=["theirs", "a link put there meanwhile"])
def test_a_users_copy_is_read_and_written_with_the_users_rights(host: Host, swapped: bool) -> None:
    home, stale = host.root / "home", host.sign("old", ADMIN)
    home.mkdir()
    copy = host.kubeconfig(home / "config", *stale)
    secret = host.kubeconfig(host.root / "secret.conf", *stale)
    secret.chmod(0o600)
    for path in (home, copy):
        os.chown(path, 65534, 65534)
    before = secret.read_text()
    user = _as_user(host, f"ln -sf {secret} {copy}" if swapped else ":")
    done = refresh(host, f"{user}|{digest(stale[0])}|{copy}")
    assert secret.read_text() == before
    if swapped:
        assert "@refused changed" in done.stdout, done
        assert copy.is_symlink()
        return
    assert done.stdout.splitlines()[-1] == "@done", done
    assert key_of_admin(host) in copy.read_text()
    assert (copy.stat().st_mode & 0o777, copy.stat().st_uid) == (0o600, 65534)
    assert not list(home.glob(".kuberevive*"))


def test_an_expired_admin_conf_refreshes_nothing(host: Host) -> None:
    copy, sha = copy_of(host)
    host.kubeconfig(host.root / "admin.conf", *host.sign("gone", ADMIN))
    done = refresh(host, f"root|{sha}|{copy}")
    assert done.returncode == 3
    assert "@refused admin_conf" in done.stdout


def test_no_key_is_reported(host: Host) -> None:
    copy, sha = copy_of(host)
    done = refresh(host, f"root|{sha}|{copy}")
    assert key_of_admin(host) not in done.stdout + done.stderr
    assert "PRIVATE" not in done.stdout + done.stderr
