"""When apiserver_manifest.sh restores the old manifest, because the new API server does not become ready."""

from __future__ import annotations

import pytest
from builders.small_steps import AT_ONCE, Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_gateway import coded
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.apiserver.apiserver_manifest import sha256


@pytest.mark.needs("root")
@pytest.mark.parametrize(
    ("lasting", "is_new", "code", "text"),
    [
        pytest.param("it has encrypted", "true", "500", "new", id="it serves, and may have written"),
        pytest.param("it has encrypted", "true", "000", "old", id="it never answers"),
        pytest.param("it has encrypted", "false", "500", "old", id="only the old process answers"),
        pytest.param("", "true", "500", "old", id="another change"),
    ],
)
def test_a_lasting_change_stays_once_the_new_server_has_answered(tmp_path, shell, lasting, is_new, code, text):
    manifest = tmp_path / "manifests/kube-apiserver.yaml"
    manifest.parent.mkdir()
    manifest.write_text("old")
    node = f"""{AT_ONCE}
        kr_alone() {{ :; }}
        kr_urge_kubelet() {{ :; }}
        kr_urge_back() {{ :; }}
        kr_started() {{ echo 1; }}
        kr_newer() {{ {is_new}; }}
        kr_health() {{ printf 'failed\\n@code={code}\\n'; }}"""
    args = dict.fromkeys(("authn_file", "authn", "authn_sha256", "patch_file", "patch"), "")
    args |= {"file": manifest, "sha256": sha256("old"), "content": coded("new"), "new_sha256": sha256("new")}
    answer = Machine(tmp_path, shell).run("apiserver_manifest.sh", node, lasting=lasting, **args)
    assert "is not ready" in answer.failure
    assert manifest.read_text() == text
