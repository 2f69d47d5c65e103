"""Changes of what kubeadm has stored in the cluster."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Sequence
from typing import Any

import yaml

from kr_lab.build import ensure_image
from kr_lab.cluster import kubectl
from kr_lab.node import node_sh
from kr_lab.state import Lab, Node

__all__ = ["configure", "external_etcd", "import_image", "substitute", "wait_for_pods"]


def configure(lab: Lab, **settings: Any) -> None:
    """Replace top-level settings of the stored ClusterConfiguration."""
    stored = json.loads(kubectl(lab, "-n", "kube-system", "get", "configmap", "kubeadm-config", "-o", "json"))
    configuration = yaml.safe_load(stored["data"]["ClusterConfiguration"]) | settings
    stored["data"]["ClusterConfiguration"] = yaml.safe_dump(configuration)
    kubectl(lab, "replace", "-f", "-", stdin=json.dumps(stored))


def external_etcd(members: Sequence[Node], ca: str, cert: str, key: str) -> dict[str, Any]:
    """Return ClusterConfiguration.etcd for these external members."""
    endpoints = [f"https://{node.ip}:2379" for node in members]
    return {"external": {"endpoints": endpoints, "caFile": ca, "certFile": cert, "keyFile": key}}


def import_image(lab: Lab, image: str, tag: str, recipes: Sequence[str]) -> None:
    """Build an image from these recipes, and import it on every node."""
    archive = ensure_image(image, tag, recipes)
    for node in lab.nodes:
        shutil.copyfile(archive, lab.root(node) / "root/image.tar")
        node_sh(lab, node, "ctr -n k8s.io images import /root/image.tar && rm /root/image.tar")


def substitute(lab: Lab, namespace: str, name: str, pattern: str, replacement: str) -> None:
    """Replace all matches of a regular expression in the values of a ConfigMap."""
    stored = json.loads(kubectl(lab, "-n", namespace, "get", "configmap", name, "-o", "json"))
    stored["data"] = {key: re.sub(pattern, replacement, text) for key, text in stored["data"].items()}
    kubectl(lab, "replace", "-f", "-", stdin=json.dumps(stored))


def wait_for_pods(lab: Lab) -> None:
    """Recreate the pods of the namespace shop on the changed network, and wait until all deployments are available."""
    kubectl(lab, "-n", "shop", "delete", "pods", "--all", timeout=120)
    kubectl(lab, "wait", "deployment", "--all", "-A", "--for=condition=Available", "--timeout=180s", timeout=200)
