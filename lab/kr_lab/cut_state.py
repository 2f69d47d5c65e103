"""What tells one moment of an upgrade from another: kubeadm's files, the version of etcd's data, and the API."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from kr_lab.etcd_file import bucket
from kr_lab.state import Lab
from kr_lab.workload import fingerprint, read_objects

__all__ = ["EMPTY", "api_state", "differences", "digest", "etcd_version", "file_state", "kubelet_files"]

EMPTY = "empty"
_KINDS = "configmaps,daemonsets,deployments,jobs,services,serviceaccounts,roles,rolebindings"
_CLUSTER_KINDS = "clusterroles,clusterrolebindings,nodes"


def kubelet_files(root: Path) -> list[Path]:
    """Return the files that kubeadm writes for the kubelet."""
    folder = root / "var/lib/kubelet"
    return sorted([*folder.glob("*.yaml"), *folder.glob("*.env")])


def file_state(root: Path) -> dict[str, str]:
    """Map each path that kubeadm may write on this disk to a word for its content."""
    paths = [*sorted((root / "etc/kubernetes").rglob("*")), *kubelet_files(root)]
    return {f"/{path.relative_to(root)}": _content(path) for path in paths}


def _content(path: Path) -> str:
    if not path.is_file():
        return "directory"
    if not path.stat().st_size:
        return EMPTY
    if "member" in path.parts:  # kubeadm's copy of etcd's data is large, and is written only once
        return f"{path.stat().st_size} bytes"
    return hashlib.sha256(path.read_bytes()).hexdigest()[:12]


def etcd_version(root: Path) -> dict[str, str]:
    """Return the versions in etcd's database on a disk that is not in use. A worker has none."""
    path = root / "var/lib/etcd/member/snap/db"
    if not path.exists():
        return {}
    database = path.read_bytes()
    return {
        "etcd's cluster version": bucket(database, "cluster").get(b"clusterVersion", b"").decode(),
        "etcd's storage version": bucket(database, "meta").get(b"storageVersion", b"").decode(),
    }


def api_state(lab: Lab) -> dict[str, str]:
    """Map each object that kubeadm may write to a hash of its content."""
    state = {}
    for item in read_objects(lab, f"{_KINDS},{_CLUSTER_KINDS}", "-A")["items"]:
        metadata = item["metadata"]
        if _is_of_kubeadm(item):
            state[f"{item['kind']}/{metadata.get('namespace', '')}/{metadata['name']}"] = _written(item)
    return state


def _is_of_kubeadm(item: dict[str, Any]) -> bool:
    name = item["metadata"]["name"]
    words = ("kubeadm", "kubelet-config", "cluster-info", "dns", "proxy", "upgrade-health-check")
    return item["kind"] == "Node" or any(word in name for word in words)


def _written(item: dict[str, Any]) -> str:
    if item["kind"] == "Node":
        return " ".join(sorted(name for name in item["metadata"].get("annotations", {}) if "kubeadm" in name))
    return fingerprint(item)["sha256"][:12]


def digest(state: Mapping[str, str]) -> str:
    """Return a short hash of a state."""
    return hashlib.sha256(json.dumps(state, sort_keys=True).encode()).hexdigest()[:12]


def differences(before: Mapping[str, str], after: Mapping[str, str]) -> list[str]:
    """Name what is new (+), gone (-), changed (~) or has become an empty file (0)."""
    found = []
    for name in sorted({*before, *after}):
        if before.get(name) == after.get(name):
            continue
        if name not in after:
            found.append(f"-{name}")
        elif after[name] == EMPTY:
            found.append(f"0{name}")
        else:
            found.append(f"{'~' if name in before else '+'}{name}")
    return found
