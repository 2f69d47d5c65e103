"""What a layout is: how a copy of the golden cluster is changed into what another installer leaves behind."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from kr_lab.build import Profile
from kr_lab.state import Lab

__all__ = ["KUBEADM", "Layout"]


@dataclass(frozen=True)
class Layout:
    """An installer's layout; the defaults are kubeadm's. Paths may have wildcards, and need not exist everywhere."""

    # Changes the disks before the first boot.
    reshape: Callable[[Profile, Lab], None] | None = None
    # Changes API objects after the first boot.
    store: Callable[[Lab], None] | None = None
    # Group of the inventory -> the roles of its machines.
    groups: Mapping[str, tuple[str, ...]] = field(
        default_factory=lambda: {"masters": ("master",), "workers": ("worker",)}
    )
    authorities: tuple[tuple[str, str], ...] = tuple(
        (f"/etc/kubernetes/pki/{name}.crt", f"/etc/kubernetes/pki/{name}.key")
        for name in ("ca", "etcd/ca", "front-proxy-ca")
    )
    # The certificates of the control plane and etcd, without the CAs.
    certificates: tuple[str, ...] = (
        *(f"/etc/kubernetes/pki/{name}.crt" for name in ("apiserver*", "*-client", "etcd/[!c]*")),
        *(f"/etc/kubernetes/{name}.conf" for name in ("*admin", "controller-manager", "scheduler")),
    )
    kubelet_credential: str = "/var/lib/kubelet/pki/kubelet-client-current.pem"
    # The only profile whose nodes can run this layout, or "" for any.
    profile: str = ""
    # The masters and workers of 'lab up', unless its options say otherwise.
    topology: tuple[int, int] = (3, 1)
    fewest_workers: int = 0
    # Whether its nodes can be virtual machines.
    virtual: bool = False
    # Whether it needs kube-proxy and CoreDNS, which the golden clusters with Docker lack.
    needs_services: bool = False


KUBEADM = Layout(virtual=True)
