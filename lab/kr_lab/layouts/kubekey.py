"""KubeKey 3: etcd as with Kubespray, and a drop-in of the kubelet with the name and address of its node."""

from __future__ import annotations

from kr_lab.build import Profile
from kr_lab.layouts import kubespray_etcd, stored
from kr_lab.layouts.disk import Disk
from kr_lab.layouts.layout import Layout
from kr_lab.state import Lab

__all__ = ["LAYOUT"]

_DROP_IN = "systemd/system/kubelet.service.d/10-kubeadm.conf"


def _reshape(profile: Profile, lab: Lab) -> None:
    for node in lab.nodes:
        disk = Disk(lab, node)
        own = f'Environment="KUBELET_EXTRA_ARGS=--node-ip={node.ip} --hostname-override={node.name}"'
        disk.write(f"/etc/{_DROP_IN}", disk.read(f"/usr/lib/{_DROP_IN}").replace("[Service]", f"[Service]\n{own}"))
        disk.path(f"/usr/lib/{_DROP_IN}").unlink()
    kubespray_etcd.etcd_as_units(profile, lab)


def _store(lab: Lab) -> None:
    stored.configure(lab, etcd=kubespray_etcd.etcd_setting(lab))


LAYOUT = Layout(
    _reshape,
    _store,
    {"kube_control_plane": ("master",), "etcd": ("master",), "kube_worker": ("worker",)},
    (*Layout.authorities, kubespray_etcd.AUTHORITY),
    (*Layout.certificates, kubespray_etcd.CERTIFICATES),
)
