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
from kr_lab.host import LAB_DIR
from kr_lab.node import disk_of, is_on, node_sh
from kr_lab.state import Lab, Node

__all__ = [
    "apply",
    "configure",
    "external_etcd",
    "import_image",
    "substitute",
    "wait",
    "wait_for_daemonset",
    "wait_for_pods",
]

_SECONDS = 420

_IMPORT = "ctr -n k8s.io images import /root/image.tar && rm /root/image.tar"
_LOAD = "docker load -q -i /root/image.tar && rm /root/image.tar"
# A containerd that starts no pod does the work, at the speed of this machine.
_IMPORT_ON_DISK = f"""set -e
mount -t tmpfs run /run
printf 'version = 2\\ndisabled_plugins = ["io.containerd.grpc.v1.cri"]\\n' >/run/containerd.toml
containerd --config /run/containerd.toml --log-level error &
timeout 60 sh -c 'until [ -S /run/containerd/containerd.sock ]; do sleep 0.1; done'
{_IMPORT} || exit
kill $!; wait
"""


def apply(lab: Lab, name: str) -> None:
    """Apply a file of lab/addons, with the name of the lab's last node for LAST_NODE."""
    objects = (LAB_DIR / "addons" / f"{name}.yaml").read_text(encoding="utf-8")
    kubectl(lab, "apply", "-f", "-", stdin=objects.replace("LAST_NODE", lab.nodes[-1].name), timeout=_SECONDS)


def wait(lab: Lab, *arguments: str) -> None:
    """Run a kubectl command that waits, with a time limit that suits a busy host."""
    kubectl(lab, *arguments, f"--timeout={_SECONDS}s", timeout=_SECONDS + 30)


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
    """Build an image from these recipes, and import it on every node. A virtual machine must be off, and Docker on."""
    archive = ensure_image(image, tag, recipes)
    running = _LOAD if lab.runtime == "docker" else _IMPORT
    for node in lab.nodes:
        shutil.copyfile(archive, disk_of(lab, node) / "root/image.tar")
        node_sh(lab, node, running if is_on(lab, node) else _IMPORT_ON_DISK)


def substitute(lab: Lab, namespace: str, name: str, pattern: str, replacement: str) -> None:
    """Replace all matches of a regular expression in the values of a ConfigMap."""
    stored = json.loads(kubectl(lab, "-n", namespace, "get", "configmap", name, "-o", "json"))
    stored["data"] = {key: re.sub(pattern, replacement, text) for key, text in stored["data"].items()}
    kubectl(lab, "replace", "-f", "-", stdin=json.dumps(stored))


def wait_for_daemonset(lab: Lab, name: str) -> None:
    """Wait until the pods of a DaemonSet of kube-system are ready."""
    wait(lab, "-n", "kube-system", "rollout", "status", f"daemonset/{name}")


def wait_for_pods(lab: Lab) -> None:
    """Recreate the pods of the namespace shop on the changed network, and wait until all deployments are available."""
    kubectl(lab, "-n", "shop", "delete", "pods", "--all", timeout=120)
    kubectl(lab, "wait", "deployment", "--all", "-A", "--for=condition=Available", "--timeout=180s", timeout=200)
