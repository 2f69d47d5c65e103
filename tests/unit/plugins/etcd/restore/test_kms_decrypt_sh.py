"""A salvage gets data keys from the KMS plugin of a master."""

from __future__ import annotations

import base64
import json

import pytest
from builders.kms_plugin import WRAPPED, kms_plugin
from builders.salvage_keys import fetched_keys

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.cipher import Wrapped
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.wire import coded

KEYS = {Wrapped("vault", "v1", coded(1, b"v1beta1") + coded(2, WRAPPED + key)): key for key in (b"a" * 32, bytes(32))}
CONFIGURATION = """
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources: [{resources: ["*.*"], providers: [{kms: {name: vault, endpoint: "unix://%s"}}]}]
"""


@pytest.mark.parametrize("is_abstract", [False, True])
@pytest.mark.needs("curl", "openssl")
def test_data_keys_leave_the_node_sealed(tmp_path, shell, is_abstract):
    (tmp_path / "conf").write_text(CONFIGURATION % (f"/@{tmp_path}/s" if is_abstract else f"{tmp_path}/inner/s"))
    spec = {
        "containers": [{"volumeMounts": [{"name": "kms", "mountPath": f"{tmp_path}/inner"}]}],
        "volumes": [{"name": "kms", "hostPath": {"path": str(tmp_path)}}],
    }
    answers = []
    with kms_plugin("\0" * is_abstract + f"{tmp_path}/s"):
        assert fetched_keys(tmp_path / "conf", shell, json.dumps({"spec": spec}), answers).unwrap(KEYS) == KEYS
    said = str([(each.values, each.lines, each.rest) for each in answers])
    assert [word for word in ("a" * 12, base64.b64encode(b"a" * 12).decode()) if word in said] == []


@pytest.mark.parametrize(("has_run", "words"), [(False, "start the KMS plugin"), (True, "does not decrypt")])
@pytest.mark.needs("curl", "openssl")
def test_a_plugin_that_is_down_is_named(tmp_path, shell, has_run, words):
    (tmp_path / "conf").write_text(CONFIGURATION % f"{tmp_path}/s")
    with kms_plugin(tmp_path / ("s" if has_run else "other")):
        keys = fetched_keys(tmp_path / "conf", shell)
    assert (keys.unwrap(KEYS), [words in each for each in keys.problems]) == ({}, [True])
