"""The repairs of layer pki as sh, on a directory of real certificates, under every shell they must run in."""

from __future__ import annotations

import base64
import os
import shutil
import signal
import subprocess
import time
from pathlib import Path

import pytest
import yaml
from builders.pki_host import SANS, Host, openssl
from builders.rewritten import FORMS
from builders.sh_files import sh_file

pytestmark = pytest.mark.needs("openssl")


@pytest.fixture
def host(shell: list[str], tmp_path: Path) -> Host:
    return Host(tmp_path, shell)


def test_an_expired_pair_keeps_subject_names_and_usages(host: Host) -> None:
    crt, key = host.sign("apiserver", "/O=system:masters/CN=kube-apiserver", sans=SANS)
    before, secret = crt.read_text(), key.read_text()
    done = host.renew(host.row("apiserver", crt, key))
    assert done.stdout.splitlines()[-1] == "@done", done
    assert "@did apiserver: valid until" in done.stdout
    text = openssl("x509", "-in", str(crt), "-noout", "-text")
    assert "O = system:masters, CN = kube-apiserver" in text
    assert "DNS:m1, DNS:extra.example, IP Address:10.0.0.1" in text.replace(
        "DNS:extra.example, DNS:m1", "DNS:m1, DNS:extra.example"
    )
    assert "TLS Web Server Authentication" in text
    assert key.read_text() != secret
    assert "PRIVATE" not in done.stdout + done.stderr
    kept = host.root / "vault" / "run" / "files"
    assert (kept / str(crt).lstrip("/")).read_text() == before
    assert not (host.root / "vault" / "run" / "work").exists()
    again = host.renew(host.row("apiserver", crt, key))
    assert again.stdout.splitlines() == ["@done"]


def test_a_name_that_clients_use_is_added_once(host: Host) -> None:
    crt, key = host.sign("apiserver", "/CN=kube-apiserver", days="300", sans=SANS)
    row = host.row("apiserver", crt, key, "||DNS:lb.example,IP:FD00:0:0:0:0:0:0:1|||")
    assert "@did apiserver: valid until" in host.renew(row).stdout
    text = openssl("x509", "-in", str(crt), "-noout", "-text")
    for name in (
        "DNS:m1",
        "DNS:extra.example",
        "IP Address:10.0.0.1",
        "DNS:lb.example",
        "IP Address:FD00:0:0:0:0:0:0:1",
    ):
        assert name in text
    assert host.renew(row).stdout.splitlines() == ["@done"]


def test_a_certificate_of_another_ca_is_signed_by_this_one(host: Host) -> None:
    crt, key = host.sign("apiserver", "/CN=kube-apiserver", days="300", sans=SANS)
    other = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj", "/CN=kubernetes"]
    openssl("req", "-x509", *other, "-keyout", str(host.pki / "ca.key"), "-out", str(host.ca), "-days", "3000")
    assert "@did apiserver: valid until" in host.renew(host.row("apiserver", crt, key)).stdout
    assert "OK" in openssl("verify", "-CAfile", str(host.ca), str(crt))
    assert "DNS:extra.example" in openssl("x509", "-in", str(crt), "-noout", "-text")


def test_a_wrong_clock_refuses_and_changes_nothing(host: Host) -> None:
    crt, key = host.sign("apiserver", "/CN=kube-apiserver")
    before = crt.read_text()
    done = host.renew(host.row("apiserver", crt, key), now=int(time.time()) + 90)
    assert done.returncode == 3
    assert "@refused clock" in done.stdout
    assert crt.read_text() == before


def test_an_empty_kubeconfig_is_built_and_an_expired_one_gets_a_new_identity(host: Host) -> None:
    empty = host.root / "admin.conf"
    empty.touch()
    old = host.kubeconfig(host.root / "scheduler.conf", *host.sign("s", "/CN=system:kube-scheduler"))
    reported = "kubernetes-admin|kubeadm:cluster-admins||clientAuth|https://lb.example:6443|kubernetes"
    done = host.renew(host.row("admin.conf", empty, empty, reported), host.row("scheduler.conf", old, old))
    assert done.stdout.splitlines()[-1] == "@done", done
    assert "server: https://lb.example:6443" in empty.read_text()
    for path, subject in (
        (empty, "O = kubeadm:cluster-admins, CN = kubernetes-admin"),
        (old, "CN = system:kube-scheduler"),
    ):
        data = path.read_text().partition("client-certificate-data: ")[2].split()[0]
        pem = base64.b64decode(data).decode()
        assert subject in openssl("x509", "-noout", "-subject", text=pem)
        assert "will not expire" in openssl("x509", "-noout", "-checkend", str(300 * 86400), text=pem)


@pytest.mark.needs("root")
def test_a_certificate_beside_its_kubeconfig_is_renewed_there(host: Host) -> None:
    """As kubectl config writes it without --embed-certs, for a component that does not run as root."""
    crt, key = host.sign("cm", "/CN=system:kube-controller-manager")
    conf, before = host.root / "controller-manager.conf", crt.read_text()
    conf.write_text("kind: Config\nusers:\n- user:\n    client-certificate: pki/cm.crt\n    client-key: pki/cm.key\n")
    key.chmod(0o640)
    os.chown(key, 0, 12)
    done = host.renew(host.row("controller-manager.conf", conf, key).replace("|pair|", "|kubeconfig|"))
    assert done.stdout.splitlines()[-1] == "@done", done
    assert crt.read_text() != before
    assert (oct(key.stat().st_mode)[-3:], key.stat().st_gid) == ("640", 12)


@pytest.mark.parametrize("form", ["a mark at the end", "json", "flow style"])
@pytest.mark.parametrize("lies", ["embedded", "beside"])
def test_of_several_users_only_the_current_one_is_renewed(host: Host, form: str, lies: str) -> None:
    other, admin = (host.kubeconfig(host.root / n, *host.sign(n, f"/CN={n}")) for n in ("stranger", "admin"))
    config = yaml.safe_load(other.read_text())
    config["users"] += [{"name": "admin", "user": yaml.safe_load(admin.read_text())["users"][0]["user"]}]
    if lies == "beside":
        config["users"][1]["user"] = {"client-certificate": "pki/admin.crt", "client-key": "pki/admin.key"}
    config |= {"contexts": [{"name": "c", "context": {"cluster": "", "user": "admin"}}], "current-context": "c"}
    path = host.root / "admin.conf"
    path.write_text(FORMS[form](yaml.safe_dump(config)))
    key = path if lies == "embedded" else host.pki / "admin.key"
    done = host.renew(host.row("admin.conf", path, path).replace(f"{path}|{path}", f"{path}|{key}"))
    assert done.stdout.splitlines()[-1] == "@done", done
    now = next(yaml.safe_load_all(path.read_text().replace("\t", " ")))
    if lies == "embedded":
        pem = base64.b64decode(now["users"][1]["user"].pop("client-certificate-data")).decode()
        assert now["users"][1]["user"].pop("client-key-data") != config["users"][1]["user"]["client-key-data"]
        config["users"][1]["user"] = {}
    else:
        pem = (host.pki / "admin.crt").read_text()
    assert now == config
    assert "CN = admin" in openssl("x509", "-noout", "-subject", text=pem)
    assert "will not expire" in openssl("x509", "-noout", "-checkend", str(300 * 86400), text=pem)


def test_what_cannot_be_proven_is_put_back(host: Host) -> None:
    crt, key = host.sign("apiserver", "/CN=kube-apiserver")
    other, other_key = host.sign("etcd", "/CN=m1")
    before, bad = crt.read_text(), other.read_text()
    row = host.row("etcd", other, other_key).replace(str(host.pki / "ca.key"), str(key))
    done = host.renew(host.row("apiserver", crt, key), row)
    assert done.returncode == 4
    assert "@failed not all new certificates are valid, so the old ones were restored: etcd expires" in done.stdout
    assert (crt.read_text(), other.read_text()) == (before, bad)


@pytest.mark.parametrize("room", ["beside", "inside", "none"])
def test_what_a_full_disk_cut_off_is_put_back(host: Host, room: str) -> None:
    (host.pki / "in").mkdir()
    crt, key = host.sign("in/apiserver", "/CN=kube-apiserver")
    before = crt.read_text(), key.read_text()
    host.command("kubeadm", f"rm -r {key.parent}; exit 1" if room == "none" else f": >{key}; exit 1")
    host.no_room_for("chmod")
    if room != "beside":
        host.no_room_for("cp")
    done = host.renew(host.row("apiserver", crt, key), command="kubeadm certs renew", names=["apiserver"])
    assert done.returncode == 4
    if room == "none":
        kept = f"{host.root}/vault/run/files"
        assert f"could not be restored: {crt} (kept as {kept}{crt}) {key} (kept as {kept}{key})" in done.stdout
        assert "were restored" not in done.stdout
        return
    assert "so the old ones were restored: apiserver" in done.stdout
    assert "could not write" in done.stdout
    assert (crt.read_text(), key.read_text()) == before
    assert sorted(p.name for p in key.parent.iterdir()) == ["apiserver.crt", "apiserver.key"]
    assert not (host.root / "vault" / "run" / "work").exists()


def test_a_key_behind_a_link_is_put_back_there(host: Host) -> None:
    crt, real = host.sign("apiserver", "/CN=kube-apiserver")
    key = host.root / "link.key"
    key.symlink_to(real)
    secret = real.read_text()
    host.command("kubeadm", f": >{key}; exit 1")
    host.no_room_for("chmod")
    assert (
        host.renew(host.row("apiserver", crt, key), command="kubeadm certs renew", names=["apiserver"]).returncode == 4
    )
    assert key.readlink() == real
    assert real.read_text() == secret


def test_a_certificate_behind_a_link_is_put_back_there(host: Host) -> None:
    """As certbot keeps them: the link stays, the file behind it is what was written and is put back."""
    real, key = host.sign("apiserver", "/CN=kube-apiserver")
    crt = host.root / "live.crt"
    crt.symlink_to(real)
    before = real.read_text(), key.read_text()
    host.command("kubeadm", f"echo broken >{key}; echo other >{real}; exit 1")
    host.no_room_for("chmod")
    assert (
        host.renew(host.row("apiserver", crt, key), command="kubeadm certs renew", names=["apiserver"]).returncode == 4
    )
    assert crt.readlink() == real
    assert (real.read_text(), key.read_text()) == before


@pytest.mark.parametrize(("days", "stays"), [("90", True), ("10", False)])
def test_what_kubeadm_makes_for_as_long_as_the_cluster_wants_is_good(host: Host, days: str, stays: bool) -> None:
    crt, key = host.sign("apiserver", "/CN=kube-apiserver")
    made_crt, made_key = host.sign("made", "/CN=kube-apiserver", days=days)
    host.command("kubeadm", f"cat {made_crt} >{crt}; cat {made_key} >{key}")
    done = host.renew(host.row("apiserver", crt, key), command="kubeadm certs renew", names=["apiserver"])
    assert done.stdout.splitlines()[-1] == "@done", done
    assert (crt.read_text() == made_crt.read_text()) is stays
    assert "will not expire" in openssl("x509", "-in", str(crt), "-noout", "-checkend", str(31 * 86400))


def test_a_certificate_that_kubeadm_cut_off_is_not_signed_without_its_subject(host: Host) -> None:
    crt, key = host.sign("apiserver", "/CN=kube-apiserver")
    before = crt.read_text()
    host.command("kubeadm", f": >{crt}; exit 1")
    done = host.renew(host.row("apiserver", crt, key), command="kubeadm certs renew", names=["apiserver"])
    assert f"{crt} has become unreadable" in done.stdout
    assert crt.read_text() == before


def test_keys_in_the_making_go_when_contact_is_lost_or_was(host: Host) -> None:
    ended = subprocess.Popen(["true"])
    ended.wait()
    for run, pid in (("killed", ended.pid), ("running", os.getpid())):
        (host.root / "vault" / run / f"work.{pid}").mkdir(parents=True)
    done = host.run_text('kr_workplace; echo secret >"$KR_WORK/new.key"; kill -HUP $$')
    assert done.returncode == 143
    assert [p.parent.name for p in (host.root / "vault").glob("*/work*")] == ["running"]


def test_a_renewal_that_a_killed_run_left_at_work_is_waited_for(host: Host) -> None:
    """Nothing is changed while somebody else is at it."""
    crt, key = host.sign("apiserver", "/CN=kube-apiserver", days="1")
    before = crt.read_bytes()
    place = host.root / "run"
    place.mkdir()
    held = ["flock", "-o", f"{place}/control_plane.lock", "sh", "-c", f"touch {place}/held; exec sleep 30"]
    with subprocess.Popen(held, start_new_session=True) as other:
        while not (place / "held").exists():
            time.sleep(0.05)
        text = sh_file("certs_renew.sh").read_text().replace("control_plane 300", "control_plane 1")
        done = host.run_text(text, "certs_renew", rows=[host.row("apiserver", crt, key)], **host.defaults())
        os.killpg(other.pid, signal.SIGKILL)
    assert "@refused busy " in done.stdout
    assert crt.read_bytes() == before
    assert "@changed" in host.renew(host.row("apiserver", crt, key)).stdout


def test_a_living_cluster_is_asked_before_and_after(host: Host) -> None:
    host.answers()
    crt, key = host.sign("apiserver", "/O=system:masters/CN=kube-apiserver", days="20")
    done = host.renew_working(host.row("apiserver", crt, key))
    assert done.stdout.splitlines()[-1] == "@done", done
    assert f"{crt}, subject=O = system:masters, CN = kube-apiserver" in done.stdout
    assert host.renew_working(host.row("apiserver", crt, key)).stdout.splitlines() == ["@done"]


@pytest.mark.parametrize(
    ("silent", "parts"),
    [
        ("10.0.0.2:6443", "kube-apiserver at https://10.0.0.2:6443 is not ready"),
        ("10.0.0.2:2379", "etcd at https://10.0.0.2:2379 does not reach a quorum"),
    ],
)
def test_nothing_is_touched_while_another_master_is_unhealthy(host: Host, silent: str, parts: str) -> None:
    host.answers(silent)
    crt, key = host.sign("apiserver", "/CN=kube-apiserver", days="20")
    before = crt.read_text(), key.read_text()
    done = host.renew_working(host.row("apiserver", crt, key))
    assert f"@refused unhealthy {parts}" in done.stdout
    assert (crt.read_text(), key.read_text()) == before


def test_certificates_that_nobody_takes_up_go_back(host: Host) -> None:
    host.answers()
    crt, key = host.sign("apiserver", "/CN=kube-apiserver", days="20")
    before = crt.read_text(), key.read_text()
    arguments = ["openssl", "s_server", "-accept", "127.0.0.1:0", "-cert", str(crt), "-key", str(key)]
    with subprocess.Popen(
        arguments, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    ) as server:
        assert server.stdout is not None
        while "ACCEPT" not in (line := server.stdout.readline()):
            assert line, "openssl s_server ended"
        address = line.split()[1]
        done = host.renew_working(host.row("apiserver", crt, key), shown=[f"{address}|{crt}"])
        server.kill()
    assert (
        f"@failed the new certificates are not in use, so the old ones were restored: the process at {address}"
        in done.stdout
    )
    assert (crt.read_text(), key.read_text()) == before


def test_what_is_served_is_compared_with_the_file(host: Host) -> None:
    """The stand-in for kube-apiserver reads its file for every handshake, as the real one does within a minute."""
    host.answers()
    crt, key = host.sign("apiserver", "/CN=kube-apiserver", days="20")
    show = f'case "$*" in s_client*) exec cat {crt} ;; esac\nexec {shutil.which("openssl")} "$@"'
    host.command("openssl", show)
    done = host.renew_working(host.row("apiserver", crt, key), shown=[f"127.0.0.1:1|{crt}"])
    assert done.stdout.splitlines()[-1] == "@done", done


def test_a_certificate_for_every_use_stays_one(host: Host) -> None:
    """As `openssl x509 -req` makes it: the new one was a client's only, and the API server was down."""
    crt, key = host.sign("apiserver", "/CN=kube-apiserver", usage="")
    assert "Extended Key Usage" not in openssl("x509", "-in", str(crt), "-noout", "-text")
    done = host.renew(host.row("apiserver", crt, key))
    assert "@did apiserver: valid until" in done.stdout, done
    assert "OK" in openssl("verify", "-purpose", "sslserver", "-CAfile", str(host.ca), str(crt))


def test_while_a_ca_is_replaced_no_certificate_changes_its_issuer(host: Host) -> None:
    """Who knows the old CA alone would lose the API server."""
    crt, key = host.sign("apiserver", "/CN=kube-apiserver", days="10")
    before, old = crt.read_text(), host.ca.read_text()
    new_key, new = host.pki / "ca.key", host.pki / "new.crt"
    openssl(
        "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", str(new_key), "-out", str(new), "-subj", "/CN=new"
    )
    host.ca.write_text(old + new.read_text())
    done = host.renew_working(host.row("apiserver", crt, key))
    assert "@refused rotation" in done.stdout, done
    assert crt.read_text() == before
    # Where the cluster does not work any more, nobody loses anything.
    assert "@did apiserver: valid until" in host.renew(host.row("apiserver", crt, key)).stdout


@pytest.mark.parametrize(("offline", "asks"), [("yes", [False, False]), ("", [True, False])])
def test_kubeadm_does_not_wait_for_a_cluster_that_is_known_to_be_down(
    host: Host, offline: str, asks: list[bool]
) -> None:
    crt, key = host.sign("apiserver", "/CN=kube-apiserver")
    host.command("kubeadm", f'echo "$*" >>{host.root}/calls; echo "Error reading configuration from the Cluster"')
    host.renew(host.row("apiserver", crt, key), command="kubeadm certs renew", names=["a", "b"], offline=offline)
    assert ["--kubeconfig" not in call for call in (host.root / "calls").read_text().splitlines()] == asks
