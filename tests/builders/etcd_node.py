"""A control plane node with an etcd member, whose systemctl and etcd only pretend."""

from __future__ import annotations

import os
import shlex
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from builders.confined import confined
from builders.sh_files import sh_text

__all__ = ["FIRST", "FULL", "MANIFEST", "Node", "etcd_node"]

MANIFEST = """apiVersion: v1
kind: Pod
spec:
  containers:
  - command:
    - etcd
    - --name=m2
    - --initial-cluster=m1=https://10.77.0.11:2380,m2=https://10.77.0.12:2380
    - --initial-cluster-state=existing
    - --listen-client-urls=https://127.0.0.1:2379
    image: etcd
"""
FIRST = MANIFEST.replace(",m2=https://10.77.0.12:2380", "").replace("    - --initial-cluster-state=existing\n", "")
FULL = "m1=https://10.77.0.11:2380,m2=https://10.77.0.12:2380,m3=https://10.77.0.13:2380"
# Started by systemctl, it runs an "etcd" while the manifest is there, as a kubelet would.
SYSTEMCTL = """#!/bin/bash
echo "$*" >>{home}/systemctl.log
case $1 in
  is-active) cat {home}/kubelet ;;
  stop) echo inactive >{home}/kubelet ;;
  start | restart)
    echo active >{home}/kubelet
    [ -e {home}/manifests/etcd.yaml ] || exit 0
    {home}/bin/etcd -c 'sleep 20; :' --data-dir={home}/etcd >/dev/null 2>&1 9>&- &
    echo $! >{home}/pid ;;
esac
"""


@dataclass
class Node:
    """A master's directories below one place."""

    home: Path

    def control_plane(self) -> dict[str, str]:
        """The arguments that say how etcd and kube-apiserver are started."""
        return {
            "MANIFEST": f"{self.home}/manifests/etcd.yaml",
            "APISERVER_MANIFEST": f"{self.home}/manifests/kube-apiserver.yaml",
        }

    def run(
        self, shell: list[str], do: str, text: str = "", script: str = "etcd_member.sh", **more: str
    ) -> subprocess.CompletedProcess[str]:
        values = {
            "DO": do,
            "DATA_DIR": f"{self.home}/etcd",
            **self.control_plane(),
            "HELD_DIR": f"{self.home}/kuberevive-held",
            "MEMBER_ID": "42",
            "INITIAL_CLUSTER": FULL,
            "WAL_FILES": "0",
            **more,
        }
        head = ["KR_RUN=try", "KR_STEP=etcd_hold@m2", *(f"KR_ARG_{k}={shlex.quote(v)}" for k, v in values.items())]
        names = (
            "lib.sh",
            "process.sh",
            "unit_hold.sh",
            "etcd_hold.sh",
            "hidden_store.sh",
            "whole_store.sh",
            "image_pin.sh",
            "etcd_user.sh",
            *script.split(),
        )
        parts = [sh_text(name, more.get("RUNTIME", "")) for name in names]
        parts[3] = text or parts[3]
        text = confined("\n".join([*head, *parts, "echo @done"]), self.home, sees_processes=True)
        text = text.replace("/etc/systemd/system", f"{self.home}/units")
        assert "kr_own_pids kube-apiserver static" in text
        text = text.replace(
            "kr_own_pids kube-apiserver static", ":"
        )  # no API server of the machine that runs the tests
        environment = {**os.environ, "PATH": f"{self.home}/bin:{os.environ['PATH']}"}
        return subprocess.run(
            [*shell, "-s"],
            input=text,
            capture_output=True,
            text=True,
            env=environment,
            timeout=120,
            check=False,
        )

    def read(self, path: str) -> str:
        return (self.home / path).read_text(encoding="utf-8")


@contextmanager
def etcd_node(tmp_path: Path, manifest: str) -> Iterator[Node]:
    """With data and a running kubelet."""
    for name in ("bin", "manifests", "etcd/member/snap"):
        (tmp_path / name).mkdir(parents=True)
    systemctl = tmp_path / "bin" / "systemctl"
    systemctl.write_text(SYSTEMCTL.format(home=tmp_path), encoding="utf-8")
    systemctl.chmod(0o755)
    shutil.copy2("/bin/bash", tmp_path / "bin" / "etcd")
    (tmp_path / "kubelet").write_text("active\n", encoding="utf-8")
    (tmp_path / "etcd/member/snap/db").write_text("old", encoding="utf-8")
    (tmp_path / "manifests/etcd.yaml").write_text(manifest, encoding="utf-8")
    (tmp_path / "manifests/etcd.yaml").chmod(0o600)
    (tmp_path / "manifests/kube-apiserver.yaml").write_text("kind: Pod\n", encoding="utf-8")
    yield Node(tmp_path)
    pid = tmp_path / "pid"
    if pid.exists():
        subprocess.run(["kill", pid.read_text(encoding="utf-8").strip()], check=False, capture_output=True)
