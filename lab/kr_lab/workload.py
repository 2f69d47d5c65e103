"""The workload, and the proof that its data was kept."""

from __future__ import annotations

import hashlib
import json
import time
from typing import Any

from kr_lab.cluster import kubectl
from kr_lab.host import LAB_DIR, LabError
from kr_lab.state import Lab

__all__ = ["NAMESPACES", "apply_workload", "fingerprint", "read_objects", "snapshot_data", "snapshot_secrets"]

NAMESPACES = ("shop", "bank")
_KINDS = "secrets,configmaps,services,deployments.apps"
_RIGHTS = (
    ("clusterrole,clusterrolebinding", "shop-auditor", ()),
    ("role,rolebinding", "kubeadm-watcher", ("-n", "kube-system")),
)
_NO_BACKEND = "Unable to connect to the server"


def apply_workload(lab: Lab) -> None:
    """Put the objects of ``workload.yaml`` there and wait until its pods run."""
    kubectl(lab, "apply", "-f", "-", stdin=(LAB_DIR / "workload.yaml").read_text(encoding="utf-8"))
    kubectl(lab, "wait", "deployment", "--all", "-A", "--for=condition=Available", "--timeout=120s", timeout=150)


def fingerprint(item: dict[str, Any]) -> dict[str, str]:
    """Return an object's UID and a hash of the fields that a user sets. Other fields change by themselves."""
    if item["kind"] in ("Secret", "ConfigMap"):
        content = {"type": item.get("type"), "data": item.get("data"), "binaryData": item.get("binaryData")}
    else:
        content = {key: item[key] for key in ("spec", "rules", "roleRef", "subjects") if key in item}
    if "template" in item.get("spec", {}):
        # API servers up to 1.33 show this empty field, and later ones do not. An upgrade changes no object by that.
        template = item["spec"]["template"]
        metadata = {"creationTimestamp": None, **template.get("metadata", {})}
        content["spec"] = {**item["spec"], "template": {**template, "metadata": metadata}}
    text = json.dumps(content, sort_keys=True, separators=(",", ":"))
    return {"uid": item["metadata"]["uid"], "sha256": hashlib.sha256(text.encode()).hexdigest()}


def snapshot_data(lab: Lab) -> dict[str, dict[str, str]]:
    """Map ``kind/namespace/name`` to the fingerprint of each workload object, including its roles and bindings."""
    snapshot = {}
    for kinds, name, where in _RIGHTS:
        for kind in kinds.split(","):
            item = read_objects(lab, kind, name, *where)
            snapshot[f"{item['kind']}/{item['metadata'].get('namespace', '')}/{name}"] = fingerprint(item)
    for space in NAMESPACES:
        items = [read_objects(lab, "namespace", space), *read_objects(lab, _KINDS, "-n", space)["items"]]
        for item in items:
            snapshot[f"{item['kind']}/{space}/{item['metadata']['name']}"] = fingerprint(item)
    return dict(sorted(snapshot.items()))


def snapshot_secrets(lab: Lab) -> dict[str, dict[str, str]]:
    """Map ``namespace/name`` to the fingerprint of each Secret of the cluster, except those that expire."""
    secrets = {}
    for item in read_objects(lab, "secrets", "-A")["items"]:
        name = f"{item['metadata']['namespace']}/{item['metadata']['name']}"
        # kubeadm-certs belongs to a bootstrap token, and goes with it.
        if item["type"] != "bootstrap.kubernetes.io/token" and name != "kube-system/kubeadm-certs":
            secrets[name] = fingerprint(item)
    return secrets


def read_objects(lab: Lab, *arguments: str, seconds: float = 60) -> Any:
    """Return parsed ``kubectl get`` output. Retry while the balancer has no ready apiserver, as on a busy host."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            return json.loads(kubectl(lab, "get", *arguments, "-o", "json"))
        except LabError as error:
            if _NO_BACKEND not in str(error) or time.monotonic() > deadline:
                raise
        time.sleep(0.5)
