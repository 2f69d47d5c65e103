"""The CAs of an old kubeadm have serial number 0, which a future cryptography will reject."""

from __future__ import annotations

import pytest
from builders.captured import captured
from cryptography import x509

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.certificates import load_pems
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.pki import PkiFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import facts_of


def test_a_ca_that_only_the_library_rejects_is_not_called_damaged(monkeypatch: pytest.MonkeyPatch) -> None:
    pki = facts_of(captured("legacy", "healthy").node("m1"), PkiFacts)
    (ca,) = (each.pem for each in pki.certs if each.name == "ca")
    load = x509.load_pem_x509_certificate

    def strict(data: bytes) -> x509.Certificate:
        if load(data).serial_number == 0:
            raise ValueError("not positive")
        return load(data)

    monkeypatch.setattr(x509, "load_pem_x509_certificate", strict)
    with pytest.raises(RuntimeError, match="rejects the serial number 0"):
        load_pems(ca)
    lines = ca.splitlines(keepends=True)
    assert load_pems("".join(lines[:5] + lines[6:])) == ()
