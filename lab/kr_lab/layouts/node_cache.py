"""kubeadm with NodeLocal DNS: pods ask a cache on their own node, which asks CoreDNS over TCP."""

from __future__ import annotations

from kr_lab.build import Profile
from kr_lab.cluster import kubectl
from kr_lab.host import LAB_DIR
from kr_lab.layouts import stored
from kr_lab.layouts.disk import Disk
from kr_lab.layouts.layout import Layout
from kr_lab.state import Lab

__all__ = ["LAYOUT", "reshape", "store"]

_IMAGE = "registry.k8s.io/kuberevive/k8s-dns-node-cache:1"
_CLUSTER_DNS = (r"(clusterDNS:\n- )\S+", r"\g<1>169.254.25.10")


def reshape(profile: Profile, lab: Lab) -> None:
    """Import the cache's image, and let the kubelets give its address to pods."""
    stored.import_image(lab, "coredns", _IMAGE, ("coredns-1.8.4", "xtables-1.8.9", "busybox-1.35"))
    for node in lab.nodes:
        Disk(lab, node).substitute("/var/lib/kubelet/config.yaml", *_CLUSTER_DNS)


def store(lab: Lab) -> None:
    """Create the cache's DaemonSet, and wait until its pods are ready."""
    stored.substitute(lab, "kube-system", "kubelet-config", *_CLUSTER_DNS)
    kubectl(lab, "apply", "-f", str(LAB_DIR / "addons/nodelocaldns.yaml"))
    stored.wait_for_daemonset(lab, "nodelocaldns")


LAYOUT = Layout(reshape, store, profile="v1.31", virtual=True)
