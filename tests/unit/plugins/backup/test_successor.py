"""The files of one machine for another one, and whether the saved keys fit."""

from __future__ import annotations

import base64
import ipaddress
from datetime import datetime, timedelta, timezone

import pytest
from builders.backups import entry
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.pems import (
    certificates_in,
    keys_in,
    pair_problems,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.successor import (
    Successor,
    without_privileged_keys,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.backup import Machine, Pair

NOW = datetime.now(timezone.utc)
PEM = serialization.Encoding.PEM
SWAPS = {"m1": "m2", "192.0.2.11": "192.0.2.12"}
CA = ec.generate_private_key(ec.SECP256R1())


def issued(subject, public, names=(), is_ca=False, by=CA):
    general = [x509.IPAddress(ipaddress.ip_address(n)) if n[0].isdigit() else x509.DNSName(n) for n in names]
    made = x509.CertificateBuilder(
        x509.Name.from_rfc4514_string("CN=ca"),
        x509.Name.from_rfc4514_string(subject),
        public,
        1,
        NOW,
        NOW + timedelta(days=9),
    ).add_extension(x509.BasicConstraints(is_ca, None), True)
    return (made.add_extension(x509.SubjectAlternativeName(general), False) if names else made).sign(
        by, hashes.SHA256()
    )


def pair(subject, *names, key=None, **more):
    key = key or ec.generate_private_key(ec.SECP256R1())
    private = key.private_bytes(PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return issued(subject, key.public_key(), names, **more).public_bytes(PEM), private


def kubeconfig(certificate, key, server="192.0.2.11"):
    data = (base64.b64encode(each).decode() for each in (certificate, key))
    return "    server: https://{}:6443\n    client-certificate-data: {}\n    client-key-data: {}\n".format(
        server, *data
    ).encode()


AUTHORITY = pair("CN=ca", key=CA, is_ca=True)


def sign(request):
    try:
        request.like.verify_directly_issued_by(certificates_in(AUTHORITY[0])[0])
    except Exception:
        return b""
    line = next((each for each in request.extensions if each.startswith("subjectAltName=")), "=")
    names = [each.partition(":")[2] for each in line.partition("=")[2].split(",") if each]
    return issued(request.subject, x509.load_der_x509_csr(request.csr).public_key(), names).public_bytes(
        serialization.Encoding.DER
    )


def adapted(files, server="", **more):
    found = Successor(SWAPS, sign, server).files([(entry(path, data, **more), data) for path, data in files.items()])
    return {each.path: data for each, data in found}


def described(data):
    (certificate,) = certificates_in(data)
    names = (each.value for each in certificate.extensions if isinstance(each.value, x509.SubjectAlternativeName))
    return certificate.subject.rfc4514_string(), [str(name.value) for each in names for name in each]


def test_a_certificate_of_the_model_is_issued_again_with_another_key():
    certificate, key = pair("CN=kube-apiserver", "m1", "m10", "192.0.2.11", "192.0.2.110")
    files = adapted({"/pki/apiserver.crt": certificate, "/pki/apiserver.key": key})
    assert described(files["/pki/apiserver.crt"]) == ("CN=kube-apiserver", ["m2", "m10", "192.0.2.12", "192.0.2.110"])
    assert keys_in(files["/pki/apiserver.crt"]) == keys_in(files["/pki/apiserver.key"]) != keys_in(key)


@pytest.mark.parametrize("form", [kubeconfig, lambda certificate, key: certificate + key], ids=["embedded", "one file"])
def test_the_credential_of_a_kubelet_becomes_that_of_the_other_node(form):
    old = form(*pair("CN=system:node:m1,O=system:nodes"))
    new = adapted({"/login": old})["/login"]
    assert described(new) == ("CN=system:node:m2,O=system:nodes", [])
    assert len(set(keys_in(new))) == 1
    assert not set(keys_in(new)) & set(keys_in(old))


def test_what_all_share_is_copied_as_it_is():
    files = dict(
        zip(("/ca.crt", "/ca.key", "/all.crt", "/all.key"), (*AUTHORITY, *pair("CN=api", "m1", "m2")), strict=True)
    )
    files |= {f"/member-{name}.pem": pair(f"CN=etcd-member-{name}", "m1", "m2")[0] for name in ("m1", "m2")}
    assert adapted(files) == files


def test_settings_name_the_files_of_the_other_node():
    certificate, key = pair("CN=etcd-member-m1", "m1")
    text = b"ETCD_NAME=m1\nETCD_CERT_FILE=/ssl/member-m1.pem\nALL=https://192.0.2.11:2380,https://192.0.2.12:2380\n"
    files = adapted({"/ssl/member-m1.pem": certificate, "/ssl/member-m1-key.pem": key, "/etcd.env": text})
    assert set(files) == {"/ssl/member-m2.pem", "/ssl/member-m2-key.pem", "/etcd.env"}
    assert files["/etcd.env"] == text.replace(b"m1", b"m2")


def test_a_certificate_that_signed_itself_is_left_out_with_its_key():
    own = ec.generate_private_key(ec.SECP256R1())
    assert (
        adapted(dict(zip(("/kubelet.crt", "/kubelet.key"), pair("CN=m1@1700000000", "m1", by=own), strict=True))) == {}
    )


def test_a_kubelet_gets_nothing_that_is_only_true_of_the_model():
    files = {
        "/flags": b'ARGS="--node-labels=gpu=yes --node-ip=192.0.2.11"\n',
        "/config": b"providerID: a://1\nmaxPods: 9\n",
    }
    assert adapted(files, part="kubelet") == {"/flags": b'ARGS=" --node-ip=192.0.2.12"\n', "/config": b"maxPods: 9\n"}


def test_a_worker_keeps_talking_to_the_api_server():
    files = adapted(
        {"/kubelet.conf": b"    server: https://192.0.2.11:6443\n"}, "https://192.0.2.11:6443", form="kubeconfig"
    )
    assert files == {"/kubelet.conf": b"    server: https://192.0.2.11:6443\n"}


@pytest.mark.parametrize("group", ["system:masters", "kubeadm:cluster-admins"])
def test_a_worker_gets_no_key_of_an_administrator_or_a_ca(group):
    files = {
        "/admin.conf": kubeconfig(*pair(f"CN=admin,O={group}")),
        "/ca.crt": AUTHORITY[0],
        "/ca.key": AUTHORITY[1],
        "/sa.key": pair("CN=nobody")[1],
        "/proxy.conf": kubeconfig(*pair("CN=system:kube-proxy")),
    }
    kept = without_privileged_keys([(entry(path, data), data) for path, data in files.items()], Machine("w1"))
    assert [each.path for each, _ in kept] == ["/ca.crt", "/proxy.conf"]


@pytest.mark.parametrize(
    ("key", "signs", "problems", "limits"),
    [
        (AUTHORITY[1], True, [], []),
        (pair("CN=other")[1], False, ["/ca.key of m1 does not match /ca.crt"], []),
        (AUTHORITY[1][:90], False, ["/ca.key of m1 does not match /ca.crt"], []),
        (b"", True, ["/ca.key of m1 is missing or empty"], ["no node has the key of the CA ca"]),
        (b"", False, [], ["no node has the key of the CA ca"]),
    ],
    ids=["fits", "another", "cut", "lost", "kept elsewhere"],
)
def test_each_ca_must_match_its_key(key, signs, problems, limits):
    files = {"/ca.crt": AUTHORITY[0], "/ca.key": key}
    machine = Machine("m1", pairs=(Pair("ca", "/ca.crt", "/ca.key", signs),), entries=tuple(map(entry, files)))
    assert pair_problems([machine], {"m1": files}) == (problems, limits)
