"""Files that are shared: with other static pods, and the service account keys as the probe reports them."""

from __future__ import annotations

import subprocess
import time
from dataclasses import replace
from pathlib import Path

import pytest
from builders.diagnosed import diagnose
from builders.parsed import parsed_kubelet
from builders.pki_master import CAS, NOW, Authority, Master
from builders.probe_functions import probe_section

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import StaticPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.pki import parse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import load
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

load()
# What loads a renewed file


@pytest.mark.parametrize(
    ("mounts", "began", "found_"),
    [
        (("/etc/kubernetes/admin.conf",), -60, True),
        (("/etc/kubernetes/pki",), -60, True),
        (("/etc/kubernetes/admin.conf",), 60, False),
        (("/etc/ssl/certs",), -60, False),
        (("/",), -60, False),
        (("/etc/kubernetes/admin.conf",), None, False),  # the control plane's own, or it does not run
    ],
)
def test_who_loaded_a_file_before_it_was_renewed(mounts: tuple[str, ...], began: int | None, found_: bool) -> None:
    node = Master({name: Authority(name) for name in CAS}).node()
    written = int(NOW.timestamp()) - 600
    assert node.pki
    certs = tuple(replace(c, mtime=written) for c in node.pki.certs)
    start = 0 if began is None else written + began
    pod = StaticPod("/m/kube-vip.yaml", "", "kube-system/kube-vip", mounts, began=start)
    given = replace(node, pki=replace(node.pki, certs=certs), kubelet=parsed_kubelet(pods=(pod,)))
    findings, _ = diagnose(Cluster((given,), NOW), ("pki",))
    seen = {f.code: (f.severity, f.repair) for f in findings}
    assert seen == ({"pki.loaded_before_renewal": ("warning", "static_pod_restart")} if found_ else {})


def test_the_probe_finds_static_pods_by_their_uid(shell: list[str], tmp_path: Path) -> None:
    uid = "0123456789abcdef0123456789abcdef"
    names = (
        f"kube-system_kube-vip-m1_{uid}",
        f"kube-system_etcd-m1_{uid}",
        "default_web_11111111-2222-3333-4444-555555555555",
    )
    for name in names:
        (tmp_path / name).mkdir()
    stand_in = f'grep() {{ case "$*" in *{uid}*) echo /proc/$$/cgroup ;; esac; }}\n'
    section = probe_section(shell, f"{stand_in}kr_kubelet_pods '{tmp_path}'")
    (row,) = section.all("pod_began")
    name, _, second = row.partition("|")
    assert name == names[0]
    assert abs(int(second) - time.time()) < 120


@pytest.mark.needs("openssl")
def test_the_probe_tells_public_halves_and_no_key(shell: list[str], tmp_path: Path) -> None:
    subprocess.run(["openssl", "genrsa", "-out", "sa.key", "2048"], cwd=tmp_path, check=True, capture_output=True)
    subprocess.run(["openssl", "pkey", "-in", "sa.key", "-pubout", "-out", "sa.pub"], cwd=tmp_path, check=True)
    pub = (tmp_path / "sa.pub").read_text()
    (tmp_path / "two.pub").write_text(pub + pub)
    flags = [
        f"--service-account-key-file={tmp_path}/sa.pub",
        f"--service-account-key-file={tmp_path}/two.pub",
        f"--service-account-signing-key-file={tmp_path}/sa.key",
        f"--service-account-private-key-file {tmp_path}/sa.key",
        "--service-account-issuer=https://x",
    ]
    section = probe_section(shell, f"kr_pki_accounts '{chr(10).join(flags)}'")
    reported = [(k.role, Path(k.path).name, bool(k.public_sha256)) for k in parse(section).accounts]
    assert reported == [
        ("takes", "sa.pub", True),
        ("takes", "two.pub", False),
        ("signs", "sa.key", True),
        ("signs", "sa.key", True),
    ]
    assert len({k.public_sha256 for k in parse(section).accounts if k.public_sha256}) == 1
