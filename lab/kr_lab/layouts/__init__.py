"""Layouts of other installers, reproduced from their templates. To add one, add a file here and a line below."""

from __future__ import annotations

from kr_lab.host import LabError
from kr_lab.layouts import (
    cilium,
    dual_stack,
    external_etcd,
    flannel,
    kubeasz,
    kubekey,
    kubespray,
    node_cache,
    proxy_modes,
    sealos,
    shop,
    site,
)
from kr_lab.layouts.layout import KUBEADM, Layout

__all__ = ["LAYOUTS", "Layout", "layout_of"]

LAYOUTS = {
    "kubeadm": KUBEADM,
    "kubespray": kubespray.LAYOUT,
    "kubeasz": kubeasz.LAYOUT,
    "kubekey": kubekey.LAYOUT,
    "sealos": sealos.LAYOUT,
    "flannel": flannel.HOST_GW,
    "vxlan": flannel.VXLAN,
    "cilium": cilium.LAYOUT,
    "dual-stack": dual_stack.LAYOUT,
    "ipvs": proxy_modes.IPVS,
    "nftables": proxy_modes.NFTABLES,
    "nodelocaldns": node_cache.LAYOUT,
    "shop": shop.LAYOUT,
    "site": site.LAYOUT,
    "etcd-units": external_etcd.UNITS,
    "etcd-pods": external_etcd.PODS,
}


def layout_of(name: str) -> Layout:
    """Return the layout of that name, or raise LabError."""
    if name not in LAYOUTS:
        raise LabError(f"no layout '{name}': {', '.join(LAYOUTS)}")
    return LAYOUTS[name]
