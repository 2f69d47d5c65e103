"""What is signed, for how long and by which CA of its file; and who is asked before and after."""

from __future__ import annotations

import base64
import shutil
import ssl
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
from builders.pki_host import SANS, Host, openssl
from builders.sh_files import sh_text
from cryptography import x509

pytestmark = pytest.mark.needs("openssl")


@pytest.fixture
def host(shell: list[str], tmp_path: Path) -> Host:
    return Host(tmp_path, shell)


NODE = "CN=system:node:w1,O=system:nodes"


def kubelet_request(host: Host, subject: str = "/O=system:nodes/CN=system:node:w1") -> str:
    key = host.pki / "node.key"
    key.write_text(openssl("ecparam", "-genkey", "-name", "prime256v1", "-noout"))
    arguments = ["openssl", "req", "-new", "-key", str(key), "-subj", subject, "-outform", "DER"]
    return base64.b64encode(subprocess.run(arguments, check=True, capture_output=True).stdout).decode()


def signed_for_kubelet(host: Host, **args: Any) -> str:
    """In PEM what the signing master hands out."""
    asked = {"node_name": "w1", "csr": args.get("csr") or kubelet_request(host), "now": int(time.time()), "days": 365}
    signer = {"signer_ca": host.ca, "signer_key": host.pki / "ca.key"}
    done = host.run("request_sign", **{**asked, **signer, **args})
    assert done.stdout.splitlines()[-1] == "@done", done
    value = next(line for line in done.stdout.splitlines() if line.startswith("@value cert ")).split()[2]
    return ssl.DER_cert_to_PEM_cert(base64.b64decode(value))


def old_openssl(host: Host) -> None:
    """Make the host's openssl behave like old releases.

    Before 3.4, x509 has no -not_before. Before 3.0, it turns a certificate only into a request for the same public key,
    which cannot be signed if another key signed the request. Before 1.1, ca chooses no serial itself.
    """
    real = shutil.which("openssl")
    host.command(
        "openssl",
        f"""case " $* " in
          *" -not_before "* | *" -rand_serial "*) exit 1 ;;
          *" -x509toreq "*)
            pem=$(cat)
            for word in "$@"; do [ "$before" != -signkey ] || key=$word; before=$word; done
            [ "$(echo "$pem" | {real} x509 -noout -pubkey)" = "$({real} pkey -in "$key" -pubout)" ] || exit 1
            echo "$pem" | {real} "$@"
            exit ;;
        esac
        exec {real} "$@\"""",
    )


def test_what_is_signed_counts_from_five_minutes_ago(host: Host) -> None:
    """The clock of the node that gets it may be behind by as much as clock_problem lets pass."""
    old_openssl(host)
    pem = signed_for_kubelet(host)
    shown = openssl("x509", "-noout", "-subject", "-nameopt", "RFC2253", "-startdate", "-text", text=pem)
    assert NODE in shown
    assert "TLS Web Client Authentication" in shown
    crt, key = host.sign("apiserver", "/O=system:masters/CN=kube-apiserver", sans=SANS)
    assert host.renew(host.row("apiserver", crt, key)).stdout.splitlines()[-1] == "@done"
    for text, days in ((pem, 365), (crt.read_text(), 365)):
        cert = x509.load_pem_x509_certificate(text.encode())
        ago = time.time() - cert.not_valid_before_utc.timestamp()
        assert 299 <= ago < 360
        assert abs(cert.not_valid_after_utc.timestamp() - time.time() - days * 86400) < 60
    assert not list((host.root / "vault").glob("*/work*"))


def test_a_master_signs_for_two_nodes_at_once(host: Host) -> None:
    """Whichever begins second must not clear away what the first one works with."""
    real = shutil.which("openssl")
    host.command("openssl", f'case "$1" in ca) sleep 1 ;; esac\nexec {real} "$@"')
    asked = [kubelet_request(host) for _ in range(2)]
    with ThreadPoolExecutor(2) as threads:
        made = list(threads.map(lambda csr: signed_for_kubelet(host, csr=csr), asked))
    assert all("BEGIN CERTIFICATE" in pem for pem in made)


@pytest.mark.needs("root")
@pytest.mark.parametrize("kind", ["intermediate", "rotation", "namesake", "nameless"])
def test_whatever_a_ca_file_holds_what_its_key_signs_is_proven(host: Host, kind: str) -> None:
    """Covers a lone intermediate, two CAs in a rotation, two with the same name, and one without a key identifier."""
    ca, ca_key = host.ca, host.pki / "ca.key"
    arguments = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "3000"]
    new, new_key = host.pki / "new.crt", host.pki / "new.key"
    if kind == "intermediate":
        ext = host.pki / "ext"
        ext.write_text("basicConstraints=critical,CA:TRUE\nsubjectKeyIdentifier=hash\n")
        request = openssl("req", "-new", *arguments[:-2], "-subj", "/CN=kubernetes-issuing", "-keyout", str(new_key))
        signing = ["-CA", str(ca), "-CAkey", str(ca_key), "-set_serial", "9", "-extfile", str(ext), "-days", "3000"]
        new.write_text(openssl("x509", "-req", *signing, text=request))
        ca.write_text(new.read_text())
    elif kind == "nameless":
        extra = ["-addext", "subjectKeyIdentifier=none", "-addext", "authorityKeyIdentifier=none"]
        openssl("req", "-x509", *arguments, "-subj", "/CN=kubernetes", "-keyout", str(new_key), "-out", str(ca), *extra)
    else:
        name = "/CN=kubernetes" if kind == "namesake" else "/CN=kubernetes-2"
        openssl("req", "-x509", *arguments, "-subj", name, "-keyout", str(new_key), "-out", str(new))
        ca.write_text(ca.read_text() + new.read_text())
    new_key.rename(ca_key)
    crt, key = (
        host.sign("apiserver", "/CN=kube-apiserver") if kind == "nameless" else (host.pki / "a.crt", host.pki / "a.key")
    )
    crt.write_text("")
    done = host.renew(host.row("apiserver", crt, key, "kube-apiserver||DNS:m1|serverAuth||"))
    assert done.stdout.splitlines()[-1] == "@done", done
    assert ": OK" in openssl("verify", "-partial_chain", "-CAfile", str(ca), str(crt))
    pem = host.pki / "node.pem"
    pem.write_text(signed_for_kubelet(host) + (host.pki / "node.key").read_text())
    lib = sh_text("kubelet_lib.sh")
    assert "@value good" in host.run_text(f"{lib}\nkr_credential_good '{pem}' w1 '{ca}' && kr_value good ''").stdout


def test_behind_one_virtual_address_each_master_is_asked_by_itself(host: Host) -> None:
    """What curl is told to connect to is this node's own process, and the other master's own address."""
    crt, key = host.sign("apiserver", "/CN=kube-apiserver", days="20")
    ways = ("10.0.0.1:6443:127.0.0.1", "10.0.0.1:6443:10.0.0.2")
    for silent in (*ways, None):
        before = crt.read_text()
        healthy = "|".join(f"*--resolve' '{way}*" for way in ways if way != silent)
        host.command(
            "curl", f'case "$*" in {healthy} | */v3/kv/range*) echo; echo @code=200 ;; *) echo @code=000 ;; esac'
        )
        asked = {"at": "127.0.0.1", "peers": ["https://10.0.0.1:6443|10.0.0.2"]}
        done = host.renew_working(host.row("apiserver", crt, key), **asked)
        assert ("@refused unhealthy kube-apiserver at https://10.0.0.1:6443" in done.stdout) is (silent is not None), (
            done
        )
        assert (crt.read_text() == before) is (silent is not None)


@pytest.mark.parametrize("signer", [0, 1, 2])
def test_of_two_cas_an_administrator_is_signed_by_the_keys_own(host: Host, signer: int) -> None:
    """While a CA is replaced both are in --client-ca-file, and either may be the first."""
    cas = [host.ca]
    for name in ("next", "stranger"):
        crt, key = host.pki / f"{name}.crt", host.pki / f"{name}.key"
        arguments = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj", "/CN=kubernetes"]
        openssl("req", "-x509", *arguments, "-keyout", str(key), "-out", str(crt))
        cas.append(crt)
    both = host.pki / "both.crt"
    both.write_text(cas[0].read_text() + cas[1].read_text())
    allowed = """cert=; for word in "$@"; do [ "$before" != --cert ] || cert=$word; before=$word; done
    [ -z "$cert" ] || cat "$cert" >"$SEEN"
    echo '{"allowed":true}'; echo @code=201"""
    host.command("curl", allowed.replace("$SEEN", f"{host.root}/seen.crt"))
    text = "\n".join(sh_text(name) for name in ("process.sh", "api.sh", "admin.sh"))
    args: dict[str, Any] = {
        "address": "10.0.0.1",
        "port": 6443,
        "ca": both,
        "cert": "",
        "key": "",
        "conf_dir": host.root,
        "admin_conf": host.root / "admin.conf",
    }
    waits = 'kr_may_not() { kr_with 8 GET /x; return 1; }\nkr_admin\nkr_wait 1 "what never comes" kr_may_not'
    done = host.run_text(f"{text}\n{waits}", ca_key=cas[signer].with_suffix(".key"), **args)
    if signer == 2:
        assert "@refused no_admin" in done.stdout, done
        assert f"{cas[2].with_suffix('.key')} does not match {both}" in done.stdout
        return
    assert "used a certificate of system:masters" in done.stdout, done
    seen = str(host.root / "seen.crt")
    assert ": OK" in openssl("verify", "-CAfile", str(cas[signer]), seen)
    assert "@did waited 1 s for: what never comes" in done.stdout  # whatever limit each question has


def test_another_host_signs_the_request_of_one_without_the_key(host: Host) -> None:
    crt, key = host.sign("peer", "/CN=e2", sans=SANS)
    old = key.read_text()
    row = host.row("etcd-peer", crt, key).replace("ca.key", "elsewhere.key")
    asked = host.renew(row, requested=["etcd-peer"]).stdout
    assert key.read_text() == old
    csr = next(line for line in asked.splitlines() if line.startswith("@value request.etcd-peer ")).split()[2]
    pem = signed_for_kubelet(host, csr=csr, subject="CN=e2", extensions=[f"subjectAltName={SANS}"])
    done = host.renew(row, signed=[f"etcd-peer|{base64.b64encode(ssl.PEM_cert_to_DER_cert(pem)).decode()}"])
    assert done.stdout.splitlines()[-1] == "@done", done
    assert crt.read_text() == pem
    assert openssl("pkey", "-pubout", "-in", str(key)) == openssl("x509", "-noout", "-pubkey", "-in", str(crt))
    assert list(host.root.rglob("requested.*")) == []


def test_each_certificate_has_its_own_lifetime(host: Host) -> None:
    short, long = (host.sign(name, f"/CN={name}") for name in ("short", "long"))
    host.renew(f"{host.row('short', *short)}|365", f"{host.row('long', *long)}|2000")
    certs = (x509.load_pem_x509_certificate(crt.read_bytes()) for crt, _ in (short, long))
    assert [(each.not_valid_after_utc - each.not_valid_before_utc).days for each in certs] == [365, 2000]


def test_a_written_file_gets_its_selinux_label(host: Host) -> None:
    crt, key = host.sign("server", "/CN=server")
    host.command("restorecon", f'echo "$1" >>{host.root}/labelled')
    host.renew(host.row("server", crt, key))
    assert (host.root / "labelled").read_text().split() == [str(key), str(crt)]
