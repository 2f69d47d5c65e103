"""EncryptionConfigurations are read without keys, validated as an apiserver would, and compared by meaning."""

from __future__ import annotations

import base64
import hashlib
import subprocess
from dataclasses import replace
from datetime import datetime, timezone
from pathlib import Path

import pytest
from builders.diagnosed import diagnose
from builders.parsed import parsed_apiserver

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.encryption import encryption
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact, Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import script_path
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

KEY = b"0123456789abcdef0123456789abcdef"
B64 = base64.b64encode(KEY).decode()
PRINT = f"sha256-{hashlib.sha256(KEY).hexdigest()}-32"
PATH = "/data/kubernetes/secrets.conf"
GOOD = f"""apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources:
  - secrets
  providers:
  - aescbc:
      keys:
      - name: key1
        secret: {PRINT}
  - identity: {{}}
"""
MANIFEST = """kind: Pod
spec:
  containers:
  - name: kube-apiserver
    livenessProbe: {httpGet: {path: /livez, port: 6443}}
    volumeMounts:
    - mountPath: /etc/kubernetes
      name: conf
    - name: enc
      mountPath: /etc/kubernetes/encryption
      readOnly: true
  volumes:
  - name: conf
    hostPath: {path: /etc/kubernetes}
  - hostPath:
      path: /data/kubernetes
      type: Directory
    name: enc
"""


def sh(shell: list[str], command: str, stdin: str = "") -> str:
    texts = [script_path(name).read_text(encoding="utf-8") for name in ("base.sh", "probe_lib.sh", "encryption.sh")]
    script = "\n".join([*texts, command])
    done = subprocess.run([*shell, "-c", script], input=stdin, capture_output=True, text=True, check=True)
    return done.stdout


@pytest.mark.parametrize(
    ("path", "where"),
    [
        ("/etc/kubernetes/encryption/secrets.conf", "/data/kubernetes/secrets.conf"),
        ("/etc/kubernetes/x.conf", "/etc/kubernetes/x.conf"),
        ("/elsewhere/x.conf", ""),
    ],
)
def test_a_path_in_the_pod_is_found_on_the_node(tmp_path: Path, shell: list[str], path: str, where: str) -> None:
    (tmp_path / "m.yaml").write_text(MANIFEST, encoding="utf-8")
    assert sh(shell, f"kr_mounted {tmp_path}/m.yaml {path}").strip() == where


@pytest.mark.parametrize("quote", ["", '"', "'"])
def test_a_key_leaves_the_node_only_as_its_fingerprint(shell: list[str], quote: str) -> None:
    assert sh(shell, "kr_keyless /dev/stdin", GOOD.replace(PRINT, f"{quote}{B64}{quote}")) == GOOD


@pytest.mark.parametrize(
    "line",
    [
        f"        secret: {B64}-and-more",
        f"      keys: [{{name: key1, secret: {B64}}}]",
        f'{{"secret":"{B64}"}}',
        f"        {B64}",
        f"        - {B64}",
        f"        secret: >-\n          {B64}",
        f"        secret:{B64}",
        f"        comment: {B64}",
    ],
)
def test_what_may_hold_a_key_in_another_form_stays_on_the_node(shell: list[str], line: str) -> None:
    output = sh(shell, "kr_keyless /dev/stdin", f"kind: EncryptionConfiguration\n# old: {B64}\n{line}\n")
    assert B64[:20] not in output
    assert "@withheld " in output


def test_a_configuration_of_a_plugin_leaves_the_node(shell: list[str]) -> None:
    """As kubernetes.io documents it for KMS v2."""
    plugin = (
        "kms:\n      apiVersion: v2\n      name: vault\n      endpoint: unix:///tmp/socketfile.sock\n      timeout: 3s"
    )
    text = GOOD[: GOOD.index("aescbc")] + f"{plugin}\n  - identity: {{}}\n"
    assert sh(shell, "kr_keyless /dev/stdin", text) == text


def facts(text: str = GOOD, state: str = "ok") -> encryption.EncryptionFacts:
    values = {"encryption_path": "/etc/kubernetes/encryption/secrets.conf", "encryption_file": PATH}
    files = {PATH: FileFact(PATH, state, len(text), "600", "root:root", content=text)}
    read = encryption.parse(Section("apiserver", "ok", values=values, files=files))
    assert read is not None
    return read


def found(*each: encryption.EncryptionFacts | None) -> dict[str, str]:
    now = datetime(2026, 1, 2, tzinfo=timezone.utc)
    nodes = tuple(
        Node(
            f"m{i}",
            ("masters",),
            now,
            sections={"apiserver": "ok"},
            apiserver=parsed_apiserver(listening=True, readyz=200, encryption=e),
        )
        for i, e in enumerate(each, 1)
    )
    findings, _ = diagnose(Cluster(nodes, now), ("apiserver",))
    return {f.id: f.summary for f in findings if ".encryption_" in f.code}


def test_the_same_meaning_is_no_difference() -> None:
    other = GOOD.replace("- secrets", "- 'secrets'").replace("identity: {}", "identity:")
    assert found(facts(), facts(other), facts()) == {}
    assert found(None, None, None) == {}


@pytest.mark.parametrize(
    "other",
    [
        GOOD.replace(PRINT, f"sha256-{'0' * 64}-32"),
        GOOD.replace("key1", "key2"),
        GOOD.replace("  - secrets\n", "  - secrets\n  - configmaps\n"),
        GOOD.replace("aescbc", "secretbox"),
    ],
)
def test_another_meaning_is_reported_of_the_one_that_stands_alone(other: str) -> None:
    assert list(found(facts(), facts(other), facts())) == ["apiserver.encryption_key_differs@m2"]


def test_one_that_encrypts_nothing_differs() -> None:
    output = found(facts(), facts(), None)
    assert list(output) == ["apiserver.encryption_key_differs@m3"]
    assert "the records in etcd were not read" in output["apiserver.encryption_key_differs@m3"]


@pytest.mark.parametrize(
    ("text", "why"),
    [
        (
            GOOD.replace("      keys:", "    keys:"),
            "exactly one provider, but contains aescbc, keys: check the indentation",
        ),
        (GOOD.replace("  - identity: {}", " - identity: {}"), "line 11"),
        (GOOD.replace("-32", "-31"), "key key1 has 31 bytes, but aescbc needs 16 or 24 or 32"),
        (GOOD.replace("aescbc", "secretbox").replace("-32", "-16"), "secretbox needs 32"),
        (GOOD.replace("aescbc", "rot13"), "unknown provider 'rot13'"),
        (GOOD.replace("EncryptionConfiguration", "Configuration"), "not an EncryptionConfiguration"),
        ("apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\n", "it has no list 'resources'"),
    ],
)
def test_what_the_apiserver_would_refuse_is_reported_with_its_place(text: str, why: str) -> None:
    output = found(facts(), facts(text), facts())
    assert list(output) == ["apiserver.encryption_config_invalid@m2"]
    assert why in output["apiserver.encryption_config_invalid@m2"]


def test_a_provider_that_holds_no_map_is_reported_and_breaks_nothing() -> None:
    for kind in ("kms", "identity"):
        output = found(facts(), facts(GOOD.replace("identity: {}", f"{kind}: x")), facts())
        assert "must be a map" in output["apiserver.encryption_config_invalid@m2"]


@pytest.mark.parametrize(
    ("state", "code"), [("missing", "missing"), ("dangling", "missing"), ("empty", "invalid"), ("nul", "invalid")]
)
def test_a_file_that_is_not_whole(state: str, code: str) -> None:
    assert list(found(facts(), facts("", state), facts())) == [f"apiserver.encryption_config_{code}@m2"]


def test_what_could_not_be_read_is_neither_good_nor_bad() -> None:
    withheld = facts("kind: EncryptionConfiguration\n@withheld 2\n")
    assert "line 2 of" in withheld.withheld
    assert found(facts(), withheld, facts()) == {}
    assert found(facts(), replace(facts(), file=None, rules=()), facts()) == {}


def test_a_key_that_lost_its_padding_is_no_key(shell: list[str]) -> None:
    text = sh(shell, "kr_keyless /dev/stdin", GOOD.replace(PRINT, B64.rstrip("=")))
    assert "secret: no-base64" in text
    assert "a base64-encoded secret" in facts(text).problem
