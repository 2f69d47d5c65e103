"""kubeadm with the CSI driver, and a shop that has a workload of each kind."""

from __future__ import annotations

import json

from kr_lab.build import Profile
from kr_lab.cluster import kubectl
from kr_lab.host import LAB_DIR, LabError
from kr_lab.layouts import storage, stored
from kr_lab.layouts.disk import Disk
from kr_lab.layouts.layout import Layout
from kr_lab.node import node_sh
from kr_lab.shop import judge
from kr_lab.state import Lab

__all__ = ["LAYOUT"]

# A container has the boot ID and uptime of the host. Each boot gets its own before systemd and the journal start.
# The uptime begins with this process, whose start time would otherwise be negative, and read as centuries ahead.
_INIT = """#!/bin/sh
cat /proc/sys/kernel/random/uuid >/run/boot_id
mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
monotonic=$(awk '/^now at/ { print int($3 / 1e9); exit }' /proc/timer_list)
began=$(awk '{ print int($22 / 100) }' /proc/$$/stat)
exec unshare --time --boottime "-$began" --monotonic "-$monotonic" /lib/systemd/systemd
"""
_TOLERATIONS = [
    {"key": f"node.kubernetes.io/{state}", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 10}
    for state in ("unreachable", "not-ready")
]


def _reshape(profile: Profile, lab: Lab) -> None:
    storage.reshape(profile, lab)
    for node in lab.nodes:
        disk = Disk(lab, node)
        disk.sh("rm /usr/sbin/init")
        disk.write("/usr/sbin/init", _INIT, 0o755)


def _store(lab: Lab) -> None:
    stored.import_image(lab, "shop", "registry.k8s.io/kuberevive/shop:1", ("shop-1", "busybox-1.35"))
    patch = json.dumps({"spec": {"template": {"spec": {"tolerations": _TOLERATIONS}}}})
    kubectl(lab, "-n", "shop", "patch", "deployment", "web", "-p", patch)
    storage.store(lab)
    kubectl(lab, "label", "node", lab.nodes[lab.masters if lab.workers else 0].name, "rack=one")
    stored.apply(lab, "shop")
    version = "v1" if int(lab.kubernetes.split(".")[1]) >= 21 else "v1beta1"
    report = (LAB_DIR / "addons/shop-report.yaml").read_text(encoding="utf-8")
    kubectl(lab, "apply", "-f", "-", stdin=report.replace("batch/v1", f"batch/{version}"))
    if down := judge(lab, 420).down:
        raise LabError(f"the shop of lab '{lab.name}' does not serve: {'; '.join(down)}")
    for node in lab.nodes:  # or the first power cut would tear the new images
        node_sh(lab, node, "sync -f /")


LAYOUT = Layout(_reshape, _store, needs_services=True)
