"""What a layout is: how a copy of the golden cluster is changed into what another installer leaves behind."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from kr_lab.build import Profile
from kr_lab.state import Lab

__all__ = ["KUBEADM", "Layout"]


@dataclass(frozen=True)
class Layout:
    """The defaults are kubeadm's. Paths may contain wildcards, and need not exist on every machine."""

    reshape: Callable[[Profile, Lab], None] | None = None  # on the disks, before the first boot
    store: Callable[[Lab], None] | None = None  # through the API, after it
    # Group of the inventory -> the roles of its machines.
    groups: Mapping[str, tuple[str, ...]] = field(
        default_factory=lambda: {"masters": ("master",), "workers": ("worker",)}
    )
    authorities: tuple[tuple[str, str], ...] = tuple(
        (f"/etc/kubernetes/pki/{name}.crt", f"/etc/kubernetes/pki/{name}.key")
        for name in ("ca", "etcd/ca", "front-proxy-ca")
    )
    # Of the control plane and of etcd, without the CAs.
    certificates: tuple[str, ...] = (
        *(f"/etc/kubernetes/pki/{name}.crt" for name in ("apiserver*", "*-client", "etcd/[!c]*")),
        *(f"/etc/kubernetes/{name}.conf" for name in ("*admin", "controller-manager", "scheduler")),
    )
    kubelet_credential: str = "/var/lib/kubelet/pki/kubelet-client-current.pem"


KUBEADM = Layout()
