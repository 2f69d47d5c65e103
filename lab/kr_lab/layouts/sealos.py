"""sealos: /etc/hosts maps the API endpoint to a master's own address, and on workers to a virtual address."""

from __future__ import annotations

from kr_lab.build import Profile
from kr_lab.layouts.disk import Disk, local_balancer
from kr_lab.layouts.layout import Layout
from kr_lab.state import Lab

__all__ = ["LAYOUT"]

_VIRTUAL = "10.103.97.2"  # among the addresses of services. A balancer on the loopback interface stands in for IPVS


def _reshape(profile: Profile, lab: Lab) -> None:
    for node in lab.nodes:
        disk = Disk(lab, node)
        address = node.ip if node.role == "master" else _VIRTUAL
        disk.substitute("/etc/hosts", rf"\S+ {lab.endpoint}", f"{address} {lab.endpoint}")
        disk.unit("image-cri-shim", "ExecStart=/bin/sleep infinity")  # the lab pulls no images
        if node.role == "worker":
            disk.unit(
                "virtual-address",
                f"ExecStartPre=-/sbin/ip address add {_VIRTUAL} dev lo",
                "ExecStart=/bin/sleep infinity",
            )
            local_balancer(disk, "kube-sealos-lvscare", _VIRTUAL)


LAYOUT = Layout(_reshape, groups={"master": ("master",), "node": ("worker",)})
