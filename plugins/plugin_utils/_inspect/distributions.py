"""Unsupported Kubernetes distributions, which have their own layout and their own recovery tools."""

from __future__ import annotations

__all__ = ["DISTRIBUTIONS", "foreign"]

# The name that the probe reports (platform.sh) -> the display name, and the tools to use instead.
DISTRIBUTIONS: dict[str, tuple[str, str]] = {
    "k3s": ("k3s", "its own `k3s server --cluster-reset` and `k3s certificate rotate`"),
    "rke2": ("RKE2", "its own `rke2 server --cluster-reset` and `rke2 certificate rotate`"),
    "microk8s": ("MicroK8s", "its own `microk8s inspect` and `microk8s refresh-certs`"),
    "canonical": ("Canonical Kubernetes", "its own `k8s inspect` and `k8s refresh-certs`"),
    "k0s": ("k0s", "its own `k0s backup`, `k0s restore` and `k0s reset`"),
    "kind": ("kind", "its own `kind delete cluster` and `kind create cluster`"),
    "talos": ("Talos Linux", "its own `talosctl`"),
    "openshift": ("OpenShift", "its own recovery (`oc`, `cluster-restore.sh`)"),
    "eks": ("EKS", "the node replacement of AWS"),
    "gke": ("GKE", "the node repair of Google Cloud"),
    "aks": ("AKS", "the node repair of Azure"),
}


def foreign(distribution: str) -> str:
    """Return the sentence that refers the operator to the distribution's own tools."""
    name, tools = DISTRIBUTIONS.get(distribution, (distribution, "its own tools"))
    return f"this is {name}, not a kubeadm cluster: use {tools}; nothing was changed"
