"""The operator's own kubeconfig: told of only if it is for this cluster and its certificate has ended."""

from __future__ import annotations

import base64
import hashlib
from datetime import datetime, timedelta, timezone
from pathlib import Path

import pytest
import yaml
from builders.parsed import parsed_pki
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding
from cryptography.x509.oid import NameOID

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.certificates import Cert
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.own_kubeconfig import expired_kubeconfigs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

NOW = datetime(2026, 12, 20, 3, 0, tzinfo=timezone.utc)


def certificate(days: int) -> x509.Certificate:
    key, name = ec.generate_private_key(ec.SECP256R1()), x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "x")])
    made = x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number())
    ends = NOW + timedelta(days=days)
    return made.not_valid_before(ends - timedelta(days=365)).not_valid_after(ends).sign(key, hashes.SHA256())


CA = certificate(3000)


def written(path: Path, client: x509.Certificate, authority: x509.Certificate) -> str:
    packed = [base64.b64encode(c.public_bytes(Encoding.PEM)).decode() for c in (authority, client)]
    config = {
        "clusters": [{"name": "c", "cluster": {"certificate-authority-data": packed[0]}}],
        "users": [{"name": "u", "user": {"client-certificate-data": packed[1]}}],
        "contexts": [{"name": "prod", "context": {"cluster": "c", "user": "u"}}],
    }
    path.write_text(yaml.safe_dump(config), encoding="utf-8")
    return str(path)


@pytest.mark.parametrize(("days", "authority", "count"), [(-1, CA, 1), (1, CA, 0), (-1, certificate(3000), 0)])
def test_an_expired_certificate_for_this_cluster_is_told(
    tmp_path: Path, days: int, authority: x509.Certificate, count: int
) -> None:
    ca = Cert("ca", "/x", "ca", "ok", sha256=hashlib.sha256(CA.public_bytes(Encoding.DER)).hexdigest())
    cluster = Cluster((Node("m1", ("masters",), NOW, pki=parsed_pki("/x", certs=(ca,))),), NOW)
    broken = tmp_path / "broken"
    broken.write_text("clusters: [", encoding="utf-8")
    path = written(tmp_path / "config", certificate(days), authority)
    told = expired_kubeconfigs(cluster, {"KUBECONFIG": f"{tmp_path}/none:{broken}:{path}"})
    assert len(told) == count
    assert all(f"{path} on this machine" in line and "expired at 2026-12-19 03:00 UTC" in line for line in told)
