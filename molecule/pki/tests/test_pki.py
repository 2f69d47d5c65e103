"""What the role has done, asked without Kuberevive."""

import pytest

testinfra_hosts = ["m1"]


HALF_A_YEAR = 180 * 86400


@pytest.mark.parametrize(
    "name", ["apiserver", "apiserver-etcd-client", "front-proxy-client", "etcd/server", "etcd/peer"]
)
def test_the_certificate_is_renewed(host, name):
    assert host.run(f"openssl x509 -checkend {HALF_A_YEAR} -in /etc/kubernetes/pki/{name}.crt").succeeded


@pytest.mark.parametrize("port", [6443, 2379])
def test_the_server_uses_its_new_certificate(host, port):
    served = f"echo | openssl s_client -connect 127.0.0.1:{port}"
    assert host.run(f"{served} | openssl x509 -checkend {HALF_A_YEAR}").succeeded
