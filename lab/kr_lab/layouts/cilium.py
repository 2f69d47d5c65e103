"""kubeadm with Cilium in place of the lab's own routes and of kube-proxy."""

from __future__ import annotations

from pathlib import Path

from kr_lab import podman
from kr_lab.build import Profile, ensure_program
from kr_lab.cluster import kubectl
from kr_lab.host import LAB_DIR, LabError
from kr_lab.layouts import stored
from kr_lab.layouts.disk import Disk
from kr_lab.layouts.layout import Layout
from kr_lab.node import node_sh
from kr_lab.state import Lab, Node

__all__ = ["LAYOUT"]

_RECIPE = "cilium-1.19.12"
_IMAGE = "registry.k8s.io/kuberevive/cilium:1.19.12"
_BPF_MOUNT = "[Service]\nExecStartPre=/usr/bin/mount -t bpf bpf /sys/fs/bpf\n"


def _reshape(profile: Profile, lab: Lab) -> None:
    for node in lab.nodes:
        disk = Disk(lab, node)
        disk.replace_network(ensure_program(_RECIPE, "cilium-cni"))
        # systemd mounts this by itself, except in a container.
        disk.write("/etc/systemd/system/shared-mounts.service.d/bpf.conf", _BPF_MOUNT)


def _require_own_cgroup(lab: Lab, node: Node) -> None:
    """Raise LabError unless the node has its own cgroup v2. Cilium redirects the sockets of that whole cgroup."""
    pid, container = podman.podman("inspect", "-f", "{{.State.Pid}} {{.Id}}", lab.container(node)).stdout.split()
    groups = Path(f"/proc/{pid}/cgroup").read_text(encoding="utf-8").splitlines()
    if not any(line.startswith("0::") and container in line for line in groups):
        raise LabError(f"{node.name} shares the host's cgroup v2, so Cilium cannot run: use a host with cgroup v2")


def _store(lab: Lab) -> None:
    for node in lab.nodes:
        _require_own_cgroup(lab, node)
    stored.import_image(lab, "cilium", _IMAGE, (_RECIPE, "clang-19", "xtables-1.8.9"))
    kubectl(
        lab, "-n", "kube-system", "delete", "daemonset,configmap", "kube-proxy", "--cascade=foreground", timeout=180
    )
    for node in lab.nodes:
        node_sh(lab, node, "iptables-save | grep -v KUBE | iptables-restore")
    kubectl(lab, "apply", "-f", str(LAB_DIR / "addons/cilium.yaml"))
    kubectl(lab, "-n", "kube-system", "rollout", "status", "daemonset/cilium", "--timeout=600s", timeout=620)
    stored.wait_for_pods(lab)


LAYOUT = Layout(_reshape, _store, profile="modern")
